import { expect, it } from "vitest";
import { decoderOf, isThreeLevelList } from "./parquet-types.js";

const timestamp = (unit) => ({ type: "INT64", logical_type: { type: "TIMESTAMP", unit, isAdjustedToUTC: true } });
const decimal = (type) => ({ type, converted_type: "DECIMAL", precision: 9, scale: 2 });

it.each([
  [{ type: "INT32", converted_type: "DATE" }, -1, new Date("1969-12-31")],
  [timestamp("MILLIS"), 5n, new Date(5)],
  [timestamp("MICROS"), 5000n, new Date(5)],
  [timestamp("NANOS"), 5_000_000n, new Date(5)],
  [{ type: "INT64", converted_type: "TIMESTAMP_MICROS" }, 5000n, new Date(5)],
  [{ type: "INT96" }, (2_440_589n << 64n) + 5_000_000n, new Date(86_400_005)],
  [decimal("INT32"), -5, "-0.05"],
  [decimal("FIXED_LEN_BYTE_ARRAY"), Uint8Array.of(0xff, 0x38), "-2.00"],
  [decimal("BYTE_ARRAY"), Uint8Array.of(0, 0xc8), "2.00"],
  [{ type: "INT32", widensTo: { kind: "bigint" } }, 7, 7n],
  [{ ...decimal("INT64"), widensTo: { kind: "decimal", precision: 12, scale: 3 } }, 150n, "1.500"],
])("converts a value of %j", (element, stored, value) => {
  const file = { path: "a", checkCalendar: (_node, _tick, read) => read };
  expect(decoderOf({ element, children: [] }, file).convert(stored)).toEqual(value);
});

// These are the "Backward-compatibility rules" of LogicalTypes.md.
it.each([
  ["list", ["OPTIONAL"], true],
  ["array", ["OPTIONAL"], false],
  ["tags_tuple", ["OPTIONAL"], false],
  ["list", ["OPTIONAL", "OPTIONAL"], false],
  ["list", ["REPEATED"], false],
  ["list", [], false],
])("a repeated group %s with the fields %j only wraps the item: %s", (name, fields, wraps) => {
  const children = fields.map((repetition_type) => ({ element: { repetition_type } }));
  const repeated = { element: { name, repetition_type: "REPEATED" }, children };
  expect(isThreeLevelList({ element: { name: "tags", converted_type: "LIST" }, children: [repeated] })).toBe(wraps);
});
