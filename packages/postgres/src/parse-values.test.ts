import { expect, it } from "vitest";
import { createParsers } from "./parse-values.js";

/** The OIDs of PostgreSQL's catalog pg_type. */
const OIDS = {
  ...{
    bool: 16,
    bytea: 17,
    int8: 20,
    int4: 23,
    float8: 701,
    date: 1082,
    timestamptz: 1184,
    numeric: 1700,
    jsonb: 3802,
  },
  ...{ "int8[]": 1016, "numeric[]": 1231 },
};
const parsers = createParsers([
  { array: OIDS["int8[]"], element: OIDS.int8 },
  { array: OIDS["numeric[]"], element: OIDS.numeric },
]);

it.each<[keyof typeof OIDS, string, unknown]>([
  ["bool", "f", false],
  ["bytea", "\\x00ff", Uint8Array.of(0, 255)],
  ["int4", "-7", -7],
  ["int8", "9007199254740993", 9007199254740993n],
  ["float8", "-Infinity", Number.NEGATIVE_INFINITY],
  ["date", "0044-03-15 BC", new Date("-000043-03-15T00:00Z")],
  ["date", "0050-01-02", new Date("0050-01-02T00:00Z")],
  ["timestamptz", "2026-03-01 02:30:00.25+00", new Date("2026-03-01T02:30:00.250Z")],
  ["timestamptz", "1969-12-31 23:59:59.999999+00", new Date(-1)],
  ["jsonb", '{"a": [1]}', { a: [1] }],
  ["int8[]", "{{1,NULL}}", [[1n, null]]],
  ["numeric[]", "{0.10000000000000000001}", ["0.10000000000000000001"]],
])("parses the %s %s", (type, text, expected) => {
  expect(parsers.get(OIDS[type])?.(text)).toStrictEqual(expected);
});

it("leaves a numeric as its exact text", () => {
  expect(parsers.has(OIDS.numeric)).toBe(false);
});

it.each(["infinity", "294276-01-01"])("rejects the date %s, which a Date cannot represent", (text) => {
  expect(() => parsers.get(OIDS.date)?.(text)).toThrow(RangeError);
});
