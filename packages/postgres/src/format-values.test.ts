import { expect, it } from "vitest";
import { typeOfSchema, type ZodSchema } from "volley/schema";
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
  ["timestamp without time zone", "2026-01-05 09:00:00.000001+09:00", "2026-01-05T00:00:00.000001Z"],
  ["timestamp with time zone", "1969-12-31T23:59:59.999999", "1969-12-31T23:59:59.999999Z"],
  ["date", "0044-03-15 BC", "0044-03-15T00:00:00.000Z BC"],
  ["date", "-infinity", "-infinity"],
  ["numeric(8,2)", "1.500", "1.500"],
  ["numeric(3,-2)", 1200, "1200"],
  ["real", 0.1, "0.1"],
  ["real", Math.fround(0.1), "0.10000000149011612"],
  ["double precision", 2n ** 70n, "1180591620717411303424"],
  ["character varying(1)", "😀", "😀"],
  ["interval", "1.5 weeks ago", "1.5 weeks ago"],
  ["interval day", "1 year -2 mons +3 days 00:00:00", "1 year -2 mons +3 days 00:00:00"],
  ["interval hour to minute", "-01:02:00", "-01:02:00"],
  ["interval day to second(1)", "P1DT2M0.5S", "P1DT2M0.5S"],
  ["bytea", Uint8Array.of(0, 255), "\\\\x00ff"],
  ["bytea", Uint8Array.of(1).buffer, "\\\\x01"],
  ["text[]", ["NULL", null, 'a"b', ""], '{"NULL",NULL,"a\\\\"b",""}'],
  ["integer[]", [new Set([1]), Int32Array.of(2)], '{{"1"},{"2"}}'],
  ["jsonb", "a", '"a"'],
  ["jsonb", { id: 1n, n: Number.NaN, m: new Map([[1, new Set([2])]]) }, '{"id":1,"n":"NaN","m":[[1,[2]]]}'],
  ["jsonb[]", [[1]], '{"[1]"}'],
])("formats a value for a %s column: %o", (type, value, expected) => {
  expect(copyFormatter(type)(value)).toBe(expected);
});

it.each<[string, unknown, string]>([
  ["integer", [1], "an array needs an array or JSON column"],
  ["text", {}, "an object needs a JSON column"],
  ["text", "\ud83d", "lone surrogate"],
  ["date", new Date(Number.NaN), "the Date is invalid"],
  ["date", new Date("2026-01-05T05:00Z"), "midnight UTC"],
  ["date", "2026-01-05 10:00", "exactly"],
  ["timestamp(0) with time zone", new Date(1), "exactly"],
  ["timestamp without time zone", "2026-01-05T10:00:00.0000001Z", "exactly"],
  ["timestamp without time zone", "Jan 5 2026 10:00 JST", "ISO 8601"],
  ["time without time zone", "10:00+09", "exactly"],
  ["time(0) without time zone", "10:00:00.5", "exactly"],
  ["numeric(8,2)", "0.004", "exactly"],
  ["numeric(8,2)[]", [0.1 + 0.2], "exactly"],
  ["numeric(8,2)[]", "{0.004}", "Pass an array"],
  ["interval day", "1 day 03:00:00", "exactly"],
  ["interval day", "1.5 days", "exactly"],
  ["interval year", "P14M", "exactly"],
  ["interval hour to minute", "01:02:03", "exactly"],
  ["interval(0)", "1.5 seconds", "exactly"],
  ["interval", "PT0.0000001S", "exactly"],
  ['"char"', "ab", "exactly"],
  ["real", 16_777_217, "exactly"],
  ["double precision", 2n ** 53n + 1n, "exactly"],
  ["character varying(2)", "ab ", "exactly"],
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
