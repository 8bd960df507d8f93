import { expect, it } from "vitest";
import { fromJs } from "./from-js.js";
import { decimalOf, INSTANT, listType, scalarType } from "./sql-type.js";
import { stateCodec } from "./state-values.js";
import { toJs } from "./to-js.js";
import { sqlTypeOf, valueTypeOf } from "./value-types.js";

const typeOf = (id) => (id === "TIMESTAMP_TZ" ? INSTANT : scalarType(id));
const read = (type, value, options = {}) => toJs(type, { label: "a", ...options })(value);

it.each([
  ["TINYINT", [-128, 127], [-129, 128, 1.5, "1"]],
  ["USMALLINT", [0, 65_535], [-1, 65_536]],
  ["INTEGER", [2 ** 31 - 1], [2 ** 31]],
  ["UINTEGER", [2 ** 32 - 1], [2 ** 32]],
  ["BIGINT", [-(2n ** 63n), 2n ** 63n - 1n], [2n ** 63n]],
  ["UBIGINT", [2n ** 64n - 1n], [-1n]],
  ["DOUBLE", [0.1, -0], [1n, "1"]],
  ["BOOLEAN", [false], [0]],
  ["VARCHAR", ["", "😀"], ["\ud83d", 1]],
  ["BLOB", [Uint8Array.of(0, 255)], ["a"]],
  ["DATE", [new Date("1969-12-31")], [0, new Date(Number.NaN)]],
  ["TIMESTAMP", [new Date(-1)], [5, "2026-01-05 10:00:00+01:00"]],
  ["TIMESTAMP_TZ", [new Date(1)], ["2026-01-05 10:00:00"]],
])("a %s keeps its values, also in a stream's state and in a schema, and refuses others", (id, values, refused) => {
  const type = typeOf(id);
  const list = listType(type);
  const state = stateCodec(list);
  const stored = state.write(state.read(fromJs(list, "a")([...values, undefined])));
  expect(read(list, stored, { bigints: true })).toEqual([...values, null]);
  expect(sqlTypeOf(valueTypeOf(list), "a", true).sql).toBe(list.sql);
  for (const value of refused) expect(() => fromJs(type, "a")(value)).toThrow("must be of type");
});

it("rounds times down, also before 1970", () => {
  expect(fromJs(typeOf("DATE"), "a")(new Date(-1)).days).toBe(-1);
  expect(fromJs(INSTANT, "a")("1969-12-31T23:59:59.9999985Z").micros).toBe(-2n);
  expect(read(INSTANT, { micros: -1n })).toEqual(new Date(-1));
});

it("never rounds an integer, and keeps digits where it is asked to", () => {
  const money = decimalOf({ precision: 38, scale: 2 });
  const keep = { keepsDigits: true };
  expect(() => read(typeOf("BIGINT"), 2n ** 53n)).toThrow("bigints: true");
  expect([2n ** 53n - 1n, 2n ** 53n].map((value) => read(typeOf("BIGINT"), value, keep))).toEqual([
    2 ** 53 - 1,
    2n ** 53n,
  ]);
  expect(["1.50", "12345678901234567.89"].map((text) => read(money, text, keep))).toEqual([
    1.5,
    "12345678901234567.89",
  ]);
  expect(String((read(INSTANT, { micros: 1n }) as Date).toTemporalInstant())).toBe("1970-01-01T00:00:00.000001Z");
  expect(stateCodec(money).write(stateCodec(money).read("-0.05"))).toBe("-0.05");
});
