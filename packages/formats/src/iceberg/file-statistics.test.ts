import { expect, it } from "vitest";
import { fileStatistics } from "./file-statistics.js";

function statisticsOf(name, metrics, spec = [], partition = []) {
  const type = name === "decimal" ? { kind: name, precision: 9, scale: 2 } : { kind: "primitive", name };
  const idToPath = new Map([[1, [{ physicalName: "a", type }]]]);
  return JSON.parse(fileStatistics({ record_count: 9n, ...metrics }, spec, partition, idToPath));
}

it.each([
  ["long", "identity", 7n, "7", "7"],
  ["integer", "truncate", -10, "-10", "-1"],
  ["integer", "truncate", 2_147_483_640, undefined, undefined],
  ["long", "bucket", 3, undefined, undefined],
  ["date", "year", 54, "2024-01-01", "2024-12-31"],
  ["date", "month", 649, "2024-02-01", "2024-02-29"],
  ["timestamp", "day", 1, "1970-01-02T00:00:00Z", "1970-01-02T23:59:59.999999Z"],
  ["timestamp_ntz", "hour", 25, "1970-01-02T01:00:00", "1970-01-02T01:59:59.999999"],
  // Old writers put the times before 1970 into the following partition.
  ["date", "year", 0, "1969-01-01", "1970-12-31"],
])("a %s in the %s partition %s is between %s and %s", (name, transform, value, min, max) => {
  const spec = [{ sourceId: 1, transform, parameter: 10 }];
  const { minValues, maxValues, nullCount } = statisticsOf(name, {}, spec, [value]);
  expect([minValues.a, maxValues.a, nullCount.a]).toEqual([min, max, "0"]);
  expect(statisticsOf(name, {}, spec, [null])).toEqual({ numRecords: "9", nullCount: { a: "9" } });
});

it("the void transform says nothing about nulls", () => {
  expect(statisticsOf("long", {}, [{ sourceId: 1, transform: "void" }], [null])).toEqual({ numRecords: "9" });
});

it.each([
  ["integer", "feffffff", "-2"],
  ["long", "0100000000002000", "9007199254740993"],
  ["double", "0000c03f", "1.5"],
  ["decimal", "fa74", "-14.20"],
  ["boolean", "01", "true"],
  ["date", "02000000", "1970-01-03"],
  ["timestamp", "0100000000000000", "1970-01-01T00:00:00.000001Z"],
  ["timestamp_ntz", "02000000", "1970-01-03T00:00:00"],
  ["string", "c3a9", "é"],
  ["string", "61c3", undefined],
  ["binary", "01020304", undefined],
])("reads the %s bound %s as %s", (name, hex, text) => {
  const bounds = [{ key: 1, value: Buffer.from(hex, "hex") }];
  expect(statisticsOf(name, { lower_bounds: bounds })).toEqual({ numRecords: "9", minValues: { a: text } });
  expect(statisticsOf(name, { upper_bounds: bounds })).toEqual({ numRecords: "9", maxValues: { a: text } });
});
