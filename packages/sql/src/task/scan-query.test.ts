import { expect, it } from "vitest";
import { scalarType } from "../types/sql-type.js";
import { partitionValue, scanQuery } from "./scan-query.js";

const column = { name: "k", type: scalarType("DATE") };
const file = (...values) => ({ partitionValues: values.map((value) => ["K", value]) });

it("takes the innermost directory of each file", () => {
  expect(partitionValue([file("a", "b'"), file("b'")], column)).toEqual("CAST('b''' AS DATE)");
  expect(partitionValue([file("a"), file(null)], column)).toMatch(/\['a', NULL\].*file_index AS BIGINT\) \+ 1/);
});

it("reads runs of rows without the skipped ones, and checks NOT NULL", () => {
  const selected = [{ column: { ...column, notNull: true }, isStored: true }];
  const scan = {
    reader: { runs: [{ firstRow: 2, endRow: 9 }] },
    files: [{ localPath: "/a", part: { skippedRows: [3] } }],
  };
  expect(scanQuery({ layout: { format: "parquet" }, selected }, scan)).toMatch(
    /"not null".* >= 2 AND \w+ < 9 AND \w+ NOT IN \(3\) OFFSET 0/,
  );
});
