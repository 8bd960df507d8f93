import { expect, it } from "vitest";
import type { ServicesDependencies } from "./dependencies.js";
import { Locations } from "./locations.js";

it("builds a shuffle's table once for all executors, and again after an output has changed", () => {
  const state = { step: 1, executorId: "a" };
  const core = {
    isShuffleComplete: () => true,
    mapOutputsChangedStep: () => state.step,
    mapOutputs: () => [{ mapPartition: 0, attempt: 0, executorId: state.executorId, meanSegmentBytes: 1 }],
    blockLocations: () => ["c"],
  };
  const registry = { get: (executorId: string) => ({ client: { address: { executorId } } }) };
  const locations = new Locations({ core, registry } as unknown as ServicesDependencies);
  const find = (...blocks: string[]) => locations.find({ executorId: "x", epoch: 1, shuffleIds: [7], blocks });
  const first = find();
  expect(find("block").executors).toEqual([{ executorId: "c" }, { executorId: "a" }]);
  expect(find()).toBe(first);
  Object.assign(state, { step: 2, executorId: "b" });
  expect(find()).toMatchObject({ executors: [{ executorId: "b" }], shuffles: [{ outputs: [{ executorId: "b" }] }] });
});
