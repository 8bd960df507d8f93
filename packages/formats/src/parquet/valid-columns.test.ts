import { expect, it } from "vitest";
import { isAlwaysValid } from "./valid-columns.js";

const LONGS = { null_count: 0n, min_value: -1n, max_value: 2n ** 53n - 1n };

it.each([
  ["BYTE_ARRAY", "string", "string", true, {}],
  ["BYTE_ARRAY", "string", "string", false, { null_count: 1n }],
  ["BYTE_ARRAY", "string", "boolean", false, {}],
  ["INT32", "number", "number", true, {}],
  ["DOUBLE", "number", "number", false, {}],
  ["INT64", "bigint", "number", true, {}],
  ["INT64", "bigint", "number", false, { max_value: 2n ** 53n }],
  ["INT64", "bigint", "number", false, { min_value: undefined }],
  ["INT64", "bigint", "safeint", true, {}],
  ["INT64", "bigint", "safeint", false, { max_value: 2n ** 53n }],
  ["INT64", "bigint", "int32", false, {}],
  ["DOUBLE", "number", "safeint", false, {}],
  ["INT64", "Date", "date", false, {}],
])("%s decoded as %s is always a valid %s: %s (%#)", (type, decoded, kind, isValid, change) => {
  expect(
    isAlwaysValid(
      { name: "a", type },
      { type: decoded, stored: {} },
      { kind },
      [LONGS, { ...LONGS, ...change }].map((statistics) => ({
        columns: [{ meta_data: { path_in_schema: ["a"], statistics } }],
      })),
    ),
  ).toEqual(isValid);
});
