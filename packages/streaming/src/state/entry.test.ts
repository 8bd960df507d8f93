import { expect, it } from "vitest";
import { ABSENT, createEntry, isLive, newestVersions } from "./entry.js";

const entry = (key, value, more) => ({ ...createEntry(1, key, value), ...more });

it("orders entries by hash, side, time and batch", () => {
  const entries = [{ hash: 2 }, { side: 1 }, { time: 1 }, { batchId: 1 }, {}].map((more, at) => entry("k", at, more));
  expect(newestVersions(entries).map(({ value }) => value)).toEqual([4, 3, 2, 1, 0]);
});

it("keeps the newest version of each key, also if hashes collide", () => {
  const newest = newestVersions([entry(["a"], ABSENT), entry("b", undefined), entry(["a"], 1), entry("b", 2)]);
  expect(newest.map(isLive)).toEqual([false, true]);
});
