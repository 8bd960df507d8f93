import { expect, it } from "vitest";
import { needsMorePartitions, shufflePartitionsFor } from "./context.js";

const MIB = 2 ** 20;

it.each([
  [1, 2, {}],
  [17, 5, {}],
  [4, 4, { maxPartitionBytes: MIB }],
  [641, 11, {}],
  [100, 25, { slotMemory: 32 * MIB }],
  [100, 50, { slotMemory: 1 }],
  [1e9, 2000, {}],
  [641, 3, { shufflePartitions: 3 }],
])("shuffles %d MiB into %d partitions with %j", (size, count, settings) => {
  expect(shufflePartitionsFor(size * MIB, { settings: { slots: 8, ...settings } })).toEqual(count);
});

it("shuffles again only for partitions of more than twice the size", () => {
  const needs = (size, settings) => needsMorePartitions(size * MIB, 2, { settings: { slots: 8, ...settings } });
  expect([needs(256), needs(257), needs(257, { shufflePartitions: 9 })]).toEqual([false, true, false]);
});
