import { expect, it } from "vitest";
import { dateStyleOf, formatPartitionValue } from "./column-text.js";
import { checkPartitionValue, inferPartitionKey } from "./partition-keys.js";

it.each([
  [["2026-01-05", null, "", "NULL"], "date", "2026-02-01", "2026-02-01T10:00:00.000Z"],
  [["2026-01-05", "2026-01-05 10:30:00"], "timestamp", "2026-02-01T10:00:00.000Z", "7"],
  [["1", "-20"], "integer", "3", "1.5"],
  [["2024.0", "0.5"], undefined, "2025", "2024"],
])("a key with the values %j has the type %s, takes %s and refuses %s", (values, type, good, bad) => {
  const key = inferPartitionKey("k", values);
  expect(key.type).toBe(type);
  checkPartitionValue(key, good, false);
  expect(() => checkPartitionValue(key, bad, false)).toThrow("cannot save");
});

it("codes and nulls give a key no type", () => {
  expect([["1", "02"], [null]].map((values) => inferPartitionKey("k", values).type)).toEqual([undefined, undefined]);
});

it.each([
  ["2026-01-01", "2026-01-10T00:00:00Z", "2026-01-10"],
  ["2026-01-01", "2026-01-10T10:30:00Z", "2026-01-10T10:30:00.000Z"],
  ["2026-01-01 08:00:00", "2026-01-10T10:30:00Z", "2026-01-10 10:30:00"],
  ["2026-01-01 08:00:00", "2026-01-10T10:30:00.120Z", "2026-01-10 10:30:00.12"],
  ["2026-01-01T08:00:00.000Z", "2026-01-10T00:00:00Z", "2026-01-10T00:00:00.000Z"],
])("beside the directory %s, %s is spelled %s", (existing, time, text) => {
  const style = dateStyleOf("k", { kind: "date" }, [{ partitionValues: [["k", existing]] }]);
  expect(formatPartitionValue(new Date(time), style)).toBe(text);
});
