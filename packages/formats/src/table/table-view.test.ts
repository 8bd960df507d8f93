import { expect, it } from "vitest";
import { tableView } from "./table-view.js";

const read = (name, text, more, stored = []) =>
  tableView({ partitionValues: [["a", text]] }, [{ name: "a", type: { kind: "primitive", name }, ...more }])
    .mapColumns(stored)[0]
    .reader({ kind: "unknown", isNullable: true });

it("takes a column from the partition, the file or the default", () => {
  const stored = [{ name: "a", type: "bigint", reader: () => () => 2n }];
  expect([
    read("long", "1", {}, stored)(),
    read("long", undefined, {}, stored)(),
    read("long", undefined, { initialDefault: "3" })(),
    read("long")(),
  ]).toEqual([1n, 2n, 3n, null]);
  expect(() => read("long", "x")).toThrow("not of the column's type");
  expect(() => read("string", undefined, {}, stored)).toThrow("has the type bigint");
});

it("gives each row its own Date", () => {
  const next = read("date", "1970-01-01");
  expect(next()).not.toBe(next());
});
