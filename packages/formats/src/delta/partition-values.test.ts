import { expect, it } from "vitest";
import { loggedValues, parseSelection, partitionOfStrings, selectsLogged } from "./partition-values.js";

const columnOf = (name) => {
  const type = name === "decimal" ? { kind: name, precision: 5, scale: 2 } : { kind: "primitive", name };
  return { name: "k", physicalName: "k", type };
};

it.each([
  ["integer", ["7", "07", "+7"], "7", ["7.5", "2147483648", "x"]],
  ["long", ["9007199254740993"], "9007199254740993", ["9223372036854775808"]],
  ["byte", ["-128"], "-128", ["128"]],
  ["double", ["1.0E10", "10000000000.0"], "10000000000", ["1,5"]],
  ["double", ["-inf", "-Infinity"], "-Infinity", []],
  ["decimal", ["1.5", "1.500", "15e-1"], "1.50", ["1.505", "1000"]],
  ["boolean", ["TRUE", "true"], "true", ["yes"]],
  ["boolean", ["False"], "false", ["0"]],
  ["date", ["2026-01-05"], "2026-01-05", ["2026-02-30", "2026-01-05 10:00:00"]],
  ["timestamp", ["2026-01-05 10:30:00", "2026-01-05T11:30:00+01:00"], "2026-01-05T10:30:00.000000Z", []],
  ["timestamp_ntz", ["2026-01-05T10:30:00.000001"], "2026-01-05 10:30:00.000001", []],
  ["string", ["07"], "07", [""]],
])("the %s values %j are the partition %s", (name, spellings, canonical, invalid) => {
  const partitionOf = (text) =>
    partitionOfStrings({ partitionColumns: [columnOf(name)], allowed: [] }, [text]).values[0];
  for (const text of spellings) expect(partitionOf(text)).toBe(canonical);
  for (const text of invalid) expect(() => partitionOf(text), text).toThrow("cannot hold");
});

it("a selection compares values and not their spellings, and bounds what a save may write", () => {
  const columns = [columnOf("integer"), { ...columnOf("string"), name: "other" }];
  const allowed = parseSelection("partitions", { K: [7, null] }, columns, "INVALID_ARGUMENT");
  expect(["07", null, "8"].map((text) => selectsLogged("t", columns, allowed, [text, "x"]))).toEqual([
    true,
    true,
    false,
  ]);
  expect(() => partitionOfStrings({ partitionColumns: columns, allowed }, ["8", "x"])).toThrow("replaceWhere");
});

it("the log's empty string is null, and its names may have another case", () => {
  const valueOfLog = (partitionValues) => loggedValues([columnOf("string")], { partitionValues })[0];
  expect([{ k: "" }, { K: "a" }, {}].map(valueOfLog)).toEqual([null, "a", null]);
});
