import { expect, it } from "vitest";
import {
  isJsonColumn,
  JSON_TYPE,
  jsonTextOf,
  parseDeclaredJson,
  withoutEmptyStructs,
  withoutJsonValues,
} from "./json-columns.js";

const struct = (types) => ({ kind: "struct", fields: Object.entries(types).map(([name, type]) => ({ name, type })) });
const nested = (item) =>
  struct({ a: item, b: { kind: "list", item }, c: { kind: "map", value: item }, d: struct({ item }) });

it("writes only the values that JSON returns unchanged", () => {
  expect([null, "a", true, 5n, { a: [1.5], b: undefined }].map(jsonTextOf)).toEqual([
    "null",
    '"a"',
    "true",
    "5",
    '{"a":[1.5]}',
  ]);
  expect(jsonTextOf([-1e16, 2 ** 53 - 1, "10000000000000000"])).toEqual(
    '[-1e+16,9007199254740991,"10000000000000000"]',
  );
  const circular = {};
  circular.self = circular;
  const others = [
    undefined,
    Number.NaN,
    new Date(0),
    new Map(),
    [undefined],
    [1, 1 / 0],
    { toJSON: () => 1 },
    circular,
  ];
  expect(others.map(jsonTextOf)).toEqual(others.map(() => undefined));
});

it("reads text that is not JSON as a string", () => {
  expect(['{"a":[1]}', "9007199254740993", "{a"].map(parseDeclaredJson)).toEqual([{ a: [1] }, 9007199254740993n, "{a"]);
});

it("finds JSON columns at any depth", () => {
  expect([JSON_TYPE, { kind: "unknown" }, { kind: "string", isJson: true }].map(isJsonColumn)).toEqual([
    true,
    false,
    false,
  ]);
  expect(withoutEmptyStructs(nested(struct({})))).toEqual(nested(JSON_TYPE));
  const row = (item) => ({ a: item, b: [item], c: new Map([["k", item]]), d: { item }, other: 1 });
  expect(withoutJsonValues(row(7), nested(JSON_TYPE))).toEqual(row(null));
  expect(withoutJsonValues({ c: { k: 7 } }, nested(JSON_TYPE))).toEqual({ c: { k: null } });
});
