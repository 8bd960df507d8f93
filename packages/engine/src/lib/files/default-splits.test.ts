import { expect, it } from "vitest";
import { defaultSplitCount } from "./default-splits.js";

it.each([
  { mib: 0.01, slots: 1, count: 1 },
  { mib: 0.01, slots: 16, count: 2 },
  { mib: 0.0625, slots: 2, count: 4 },
  { mib: 1, slots: 1, count: 8 },
  { mib: 1, slots: 16, count: 8 },
  { mib: 31, slots: 16, count: 8 },
  { mib: 200, slots: 16, count: 16 },
])("$mib MiB on $slots slots are split $count ways", ({ mib, slots, count }) => {
  expect(defaultSplitCount(mib * 2 ** 20, { slots, executors: 1 })).toBe(count);
});

it("gives each executor a partition, unless there are fewer slots", () => {
  expect([16, 3].map((slots) => defaultSplitCount(100, { slots, executors: 4 }))).toEqual([4, 3]);
});
