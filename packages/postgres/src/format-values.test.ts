import { expect, it } from "vitest";
import { typeOfSchema, type ZodSchema } from "volley/extend";
import { z } from "zod";
import { copyFormatter, queryParameter, requireStorableField } from "./format-values.js";

it.each<[string, unknown, string]>([
  ["text", null, "\\N"],
  ["text", undefined, "\\N"],
  ["text", "a\tb\n\\N\r", "a\\tb\\n\\\\N\\r"],
  ["double precision", -0, "-0"],
  ["double precision", Number.NEGATIVE_INFINITY, "-Infinity"],
  ["bigint", 2n ** 63n - 1n, "9223372036854775807"],
  ["boolean", false, "false"],
  ["date", new Date("-000043-03-15T00:00Z"), "0044-03-15T00:00:00.000Z BC"],
  ["timestamp", new Date("+012026-03-01T02:30:00.250Z"), "12026-03-01T02:30:00.250Z"],
  ["bytea", Uint8Array.of(0, 255), "\\\\x00ff"],
  ["bytea", Uint8Array.of(1).buffer, "\\\\x01"],
  ["text[]", ["NULL", null, 'a"b', ""], '{"NULL",NULL,"a\\\\"b",""}'],
  ["integer[]", [new Set([1]), Int32Array.of(2)], '{{"1"},{"2"}}'],
  ["jsonb", "a", '"a"'],
  ["jsonb", { id: 1n, n: Number.NaN, m: new Map([[1, new Set([2])]]) }, '{"id":"1","n":"NaN","m":[[1,[2]]]}'],
  ["jsonb[]", [[1]], '{"[1]"}'],
])("formats a value for a %s column: %o", (type, value, expected) => {
  expect(copyFormatter(type)(value)).toBe(expected);
});

it.each<[string, unknown, string]>([
  ["integer", [1], "an array needs an array or JSON column"],
  ["text", {}, "an object needs a JSON column"],
  ["text", "\ud83d", "lone surrogate"],
  ["date", new Date(Number.NaN), "the Date is invalid"],
  ["jsonb", { f: () => 1 }, "JSON cannot hold it"],
  ["jsonb", [new Date(Number.NaN)], "JSON cannot hold it"],
])("rejects a value that a %s column would change: %o", (type, value, message) => {
  expect(() => copyFormatter(type)(value)).toThrow(message);
});

it("passes Dates to queries in UTC", () => {
  expect(queryParameter([new Date(0), 1n])).toEqual(["1970-01-01T00:00:00.000Z", 1n]);
});

it.each<[string, z.ZodType, boolean]>([
  ["integer[]", z.array(z.set(z.int())), true],
  ["text[]", z.tuple([z.string(), z.int()]), true],
  ["jsonb[]", z.array(z.object({ a: z.int() })), true],
  ["integer", z.array(z.int()), false],
  ["text[]", z.array(z.object({ a: z.int() })), false],
  ["jsonb", z.object({ a: z.symbol() }), false],
])("knows whether a %s column can store a zod type (case %#)", (column, schema, isStorable) => {
  const check = () => requireStorableField(typeOfSchema(schema as unknown as ZodSchema, "out"), column, "x");
  if (isStorable) expect(check).not.toThrow();
  else expect(check).toThrow('cannot store field "x');
});
