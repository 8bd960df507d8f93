import { expect, it } from "vitest";
import { checkFormatOptions } from "./options.js";

it.each([
  ["read", "csv", "sep", [";"], [";;", "é", "\n", 1]],
  ["read", "csv", "skip", [0], [-1, 0.5]],
  ["read", "csv", "header", [false], ["true"]],
  ["read", "csv", "dateFormat", ["%Y"], ["yyyy", "%Y\0"]],
  ["read", "json", "encoding", ["utf-16"], ["utf-9"]],
  ["read", "json", "badRecords", ["fail", "skip"], ["drop"]],
  ["read", "json", "minPartitions", [1], [0]],
  ["read", "parquet", "columns", [["a", "b"]], ["a", ["a", "a"], [1]]],
  ["read", "delta", "version", [0], [-1]],
  ["read", "delta", "allowedRoots", [["/a", new URL("file:///a")]], ["/a", [""]]],
  ["read", "iceberg", "snapshotId", ["-12", 12], ["1e3", 2 ** 53]],
  ["save", "csv", "partitionBy", ["a", ["a"]], ["", ["a", "a"]]],
  ["save", "delta", "replaceWhere", [{ a: [1, null, new Date(0)] }], [{}, { a: {} }, "a = 1"]],
])("%s %s takes as %s %j, but not %j", (direction, format, name, valid, invalid) => {
  const check = (value) => () => checkFormatOptions(direction, format, { [name]: value }, "f");
  for (const value of valid) expect(check(value)).not.toThrow();
  for (const value of invalid) expect(check(value)).toThrow(name);
});

it("checks options together, and as a route changes them", () => {
  expect(() => checkFormatOptions("read", "delta", { version: 0, timestamp: "2026-01-05" }, "f")).toThrow("not both");
  expect(() => checkFormatOptions("save", "csv", { header: true }, "f", { without: ["header"] })).toThrow("header");
  expect(() => checkFormatOptions("save", "csv", { x: 1 }, "f", { own: { x: undefined } })).not.toThrow();
});
