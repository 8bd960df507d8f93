import { expect, it } from "vitest";
import { hashState } from "./state-hash.js";

const cycle: unknown[] = [];
cycle.push(cycle);
const STATES = [
  1,
  "1",
  1n,
  null,
  [1, 2],
  [2, 1],
  [[1], 2],
  [1, [2]],
  { a: 1 },
  { a: 2 },
  { b: 1 },
  new Map([[3, 4]]),
  new Map([[3, 5]]),
  new Set([6]),
  new Set([7]),
  new Date(8),
  new Date(9),
  Uint8Array.of(1),
  Uint8Array.of(2),
  Uint8Array.of(1).buffer,
  Uint8Array.of(2).buffer,
  cycle,
];

it("tells states apart, but not a state from its copy", () => {
  expect(new Set(STATES.map(hashState)).size).toBe(STATES.length);
  expect(structuredClone(STATES).map(hashState)).toEqual(STATES.map(hashState));
  expect(hashState({ a: 1, b: 2 })).toBe(hashState({ b: 2, a: 1 }));
});
