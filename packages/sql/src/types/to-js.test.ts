import { expect, it } from "vitest";
import { decimalOf, INSTANT, listType, mapType, scalarType } from "./sql-type.js";
import { toJs } from "./to-js.js";

const LONG = scalarType("BIGINT");
const read = (type, value, options = {}, declared) => toJs(type, options, declared)(value);

it("returns numbers, unless bigints or all digits are asked for", () => {
  expect([read(LONG, 1n), read(LONG, 1n, { bigints: true }), read(LONG, 2n ** 53n, { keepsDigits: true })]).toEqual([
    1,
    1n,
    2n ** 53n,
  ]);
  expect(() => read(LONG, 2n ** 53n)).toThrow("cannot hold exactly");
  expect(
    ["1.50000000000000000", "1.00000000000000001"].map((text) =>
      read(decimalOf({ precision: 20, scale: 17 }), text, { keepsDigits: true }),
    ),
  ).toEqual([1.5, "1.00000000000000001"]);
  expect([read(scalarType("DATE"), { days: 1 }), read(INSTANT, { micros: 2000n })]).toEqual([
    new Date(86_400_000),
    new Date(2),
  ]);
});

it("follows a declared type", () => {
  expect(
    [{ isOptional: true }, { isOptional: true, isNullable: true }].map((type) => read(LONG, null, {}, type)),
  ).toEqual([undefined, null]);
  expect(read(mapType(LONG, LONG), { entries: [{ key: 1n, value: 2n }] }, {}, { kind: "map", isObject: true })).toEqual(
    { 1: 2 },
  );
  expect(() => read(listType(LONG), { items: [1n, 1n] }, {}, { kind: "list", isSet: true })).toThrow("duplicates");
});
