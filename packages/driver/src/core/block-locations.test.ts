import { expect, it } from "vitest";
import { BlockLocations } from "./block-locations.js";
import { Executors } from "./executors.js";

const registry = new Executors();
const a = registry.add("a", "1", 1, "a", 0);
const b = registry.add("b", "1", 1, "b", 0);
const IN_MEMORY = { where: "memory", bytes: 8 } as const;

it("tracks cached partitions by block and by executor", () => {
  const blocks = new BlockLocations();
  blocks.add("rdd_1_0", a, IN_MEMORY);
  blocks.add("rdd_1_0", b, IN_MEMORY);
  blocks.add("rdd_1_0", b, IN_MEMORY);
  blocks.add("rdd_2_5", b, IN_MEMORY);
  expect(blocks.holdersOf("rdd_1_0")).toEqual([a, b]);
  expect(blocks.holdersOfRdd(1)).toEqual([a, b]);
  blocks.removeHolder(b);
  blocks.validate();
  expect(blocks.holdersOf("rdd_1_0")).toEqual([a]);
  expect(blocks.holdersOf("rdd_2_5")).toEqual([]);
  blocks.remove("rdd_1_0", a);
  blocks.validate();
  expect(blocks.isEmpty).toBe(true);
});

it("removes an RDD", () => {
  const blocks = new BlockLocations();
  blocks.add("rdd_1_0", a, IN_MEMORY);
  blocks.add("rdd_2_0", a, IN_MEMORY);
  blocks.removeRdd(1);
  blocks.validate();
  expect(blocks.holdersOf("rdd_1_0")).toEqual([]);
  expect(blocks.holdersOf("rdd_2_0")).toEqual([a]);
});

it("ignores non-RDD blocks and invalid block names", () => {
  const blocks = new BlockLocations();
  for (const name of ["shuffle_1_0_0", "broadcast_3", "../../etc", "rdd_1", ""]) {
    blocks.add(name, a, IN_MEMORY);
    blocks.remove(name, a);
    expect(blocks.holdersOf(name)).toEqual([]);
  }
  expect(blocks.isEmpty).toBe(true);
});

it("describes the partitions of an RDD by the latest state of their first remaining copy", () => {
  const blocks = new BlockLocations();
  blocks.add("rdd_1_10", a, IN_MEMORY);
  blocks.add("rdd_1_2", a, IN_MEMORY);
  blocks.add("rdd_1_2", b, { where: "memory", bytes: 9 });
  blocks.add("rdd_1_2", a, { where: "disk", bytes: 5 });
  expect(blocks.ofRdd(1)).toEqual([
    { partition: 2, executorIds: ["a", "b"], where: "disk", bytes: 5 },
    { partition: 10, executorIds: ["a"], where: "memory", bytes: 8 },
  ]);
  blocks.removeHolder(a);
  expect(blocks.ofRdd(1)).toEqual([{ partition: 2, executorIds: ["b"], where: "memory", bytes: 9 }]);
});
