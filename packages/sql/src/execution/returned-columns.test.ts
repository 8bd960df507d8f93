import { expect, it } from "vitest";
import { withReturnedColumns } from "./returned-columns.js";

const column = (name, sql = "INTEGER", isPlaced = false) => ({ name, type: { sql }, isPlaced });
const scan = { input: { reader: { kind: "files", layout: { format: "parquet" } } } };

it.each([
  [column("b", "DOUBLE"), true, ["a"]],
  [column("b", "INTEGER", true), false, ["a", "b"]],
  [column("c"), false, ["a"]],
])("tells a scan which columns the result has unchanged (%#)", (second, isWhole, columns) => {
  expect(
    withReturnedColumns(scan, { columns: [column("a"), column("b")] }, [column("A"), second]).input.reader.returned,
  ).toEqual({ isWhole, columns });
});
