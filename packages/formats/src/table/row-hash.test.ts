import { expect, it } from "vitest";
import { RowHash } from "./row-hash.js";

it("gives equal rows one hash, and different rows different ones", () => {
  const hash = new RowHash([1, 2, 3, 4]);
  const hashOf = (row, group = 0) => hash.compute(group, row) ?? hash.words.join();
  const scalars = [
    null,
    0,
    -0,
    1,
    1n,
    2n ** 64n,
    true,
    false,
    "",
    "1",
    "ab",
    "ba",
    "abc",
    "abd",
    new Date(1),
    new Date(2),
  ];
  const nested = [
    [],
    [1],
    [[1], 2],
    [[1, 2]],
    { a: 1 },
    { b: 1 },
    new Map([["a", 1]]),
    Uint8Array.of(1),
    Uint8Array.of(2),
  ];
  const rows = [...[...scalars, ...nested].map((value) => [value]), ["a", "bc"], ["ab", "c"], [1, null], [null, 1]];
  expect(new Set([...rows.map((row) => hashOf(row)), hashOf(rows[0], 1)]).size).toBe(rows.length + 1);
  expect(structuredClone(rows).map((row) => hashOf(row))).toEqual(rows.map((row) => hashOf(row)));
});
