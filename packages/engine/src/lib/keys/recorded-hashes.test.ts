/**
 * Streams and `memoize` store the hashes of their keys. These values were recorded with bd6317e3, and must never change.
 * 87ee2fae has the same ones, except for arrays that `isSparseArray` accepts.
 */

import { expect, it } from "vitest";
import { TEMPORAL_TYPES } from "../values/temporal.js";
import { hashKey } from "./hash.js";

function withEntries(length: number, entries: object): unknown[] {
  return Object.assign(new Array(length), entries);
}

const HASHES: readonly (readonly [key: unknown, hash: number])[] = [
  [undefined, 528734635],
  [null, 1541459225],
  [true, 1013904242],
  [false, 2773480762],
  [0, 0],
  [-0, 0],
  [7, 415870660],
  [-1, 2180083513],
  [2 ** 31, 2356945890],
  [2 ** 53, 3624267715],
  [0.5, 3090080164],
  [Number.NaN, 2146959360],
  [Number.POSITIVE_INFINITY, 1028469109],
  ["", 167010153],
  ["a", 3071436378],
  ["ab", 2402927694],
  ["é𝄞", 2478794474],
  ["\ud800", 3162091151],
  [0n, 3571373541],
  [-7n, 808059894],
  [2n ** 63n, 121207778],
  [-(2n ** 70n), 1635789694],
  [new Date(7), 3693075907],
  [new Date(2 ** 41), 479783087],
  [new Date(Number.NaN), 3056249130],
  [new Uint8Array(0), 143254125],
  [new Uint8Array([1, 2, 3, 4, 5]), 795305985],
  [Buffer.from("abcd"), 4067834365],
  [[], 3132021899],
  [[1, "a", null, undefined], 1493236092],
  [[[0.5], 7n, new Date(7)], 369308260],
  [withEntries(3, { 1: "a" }), 244467261],
  [withEntries(1023, { 5: "a" }), 3477009875],
  [withEntries(1024, { 5: "a" }), 2002136901],
  [withEntries(5000, { 5: "a", 4999: [1] }), 309944792],
  [new Array(1024).fill(1), 2236208952],
  [withEntries(1024, new Array(200).fill(1)), 63071004],
  [withEntries(1024, new Array(300).fill(1)), 633035814],
  [{}, 3885543],
  [{ a: 1, b: "x" }, 3694500996],
  [{ a: undefined }, 682359456],
  [{ a: { b: [true] } }, 1816956442],
  [Object.assign(Object.create(null), { a: 1 }), 1873448713],
];

const TEMPORAL_HASHES = [
  ["Instant", "2026-01-02T03:04:05.000000006Z", 83097925],
  ["ZonedDateTime", "2026-01-02T03:04+01:00[Europe/Paris]", 2786477694],
  ["PlainDate", "2026-01-02", 3089979819],
  ["PlainDateTime", "2026-01-02T03:04:05", 2185143833],
  ["PlainTime", "03:04:05", 1363818162],
  ["PlainYearMonth", "2026-01", 2174450615],
  ["PlainMonthDay", "01-02", 2148867278],
  ["Duration", "P1DT2H", 1443258010],
] as const;

it("every kind of key has its recorded hash", () => {
  expect(HASHES.map(([key]) => hashKey(key))).toEqual(HASHES.map(([, hash]) => hash));
});

it("every type of Temporal has a recorded hash", () => {
  expect(TEMPORAL_HASHES.map(([type]) => type)).toEqual(TEMPORAL_TYPES);
});

it.each(TEMPORAL_HASHES)("a Temporal.%s has its recorded hash", (type, text, hash) => {
  expect(hashKey(Reflect.get(Temporal, type).from(text))).toBe(hash);
});
