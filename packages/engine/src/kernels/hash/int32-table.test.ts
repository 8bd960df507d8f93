import { expect, it } from "vitest";
import { Prng } from "../../lib/math/prng.js";
import { Int32Table } from "./int32-table.js";

const COUNT = 150_000;
const LEAST = -(2 ** 31);
const GREATEST = 2 ** 31 - 1;

it.each<[string, (i: number, random: Prng) => number]>([
  ["rise", (i) => i >> 1],
  ["fall", (i) => -3 * i],
  ["spread to both sides", (i) => (i % 2 === 0 ? i : -i)],
  ["fill a range in any order", (_, random) => 1e9 + random.nextInt(COUNT)],
  ["wrap around from the largest int32 to the smallest", (i) => GREATEST - COUNT / 2 + i],
  ["fall below the smallest int32", (i) => LEAST + COUNT / 2 - i],
  ["are dense except for a few outliers", (i, random) => (i % 5000 === 4999 ? random.nextUint32() : i)],
  ["are dense at first only", (i, random) => (i < 9000 ? i : random.nextUint32() >> (i % 24))],
])("keys that %s get the same group ids as with a Map", (_, keyOf) => {
  const random = new Prng(3);
  const keys = Int32Array.from({ length: COUNT }, (_, i) => keyOf(i, random));
  const oracle = new Map([...new Set(keys)].map((key, slot) => [key, slot]));
  const oneByOne = new Int32Table();
  const atOnce = new Int32Table();
  const slots = new Int32Array(COUNT);
  atOnce.groupIdsOf(keys, slots, true);
  expect(keys.find((key, i) => slots[i] !== oracle.get(key) || oneByOne.groupIdOf(key) !== slots[i])).toBeUndefined();

  const others = keys.map((key, i) => key + [1, -COUNT, 2 ** 31][i % 3]!);
  atOnce.groupIdsOf(others, slots, false);
  expect(others.find((key, i) => slots[i] !== (oracle.get(key) ?? -1))).toBeUndefined();
  expect(atOnce.keys().join()).toBe([...oracle.keys()].join());
});
