import { expect, it } from "vitest";
import { hasMoved, ShuffleLocationCache } from "./shuffle-location-cache.js";

it("keeps only complete locations, and none for a later version of the shuffle", async () => {
  const cache = new ShuffleLocationCache(() => {});
  const replies = [
    Promise.resolve({ complete: true }),
    Promise.resolve({ complete: false }),
    Promise.reject(new Error()),
  ];
  for (const [id, reply] of replies.entries()) cache.set(id, 2, reply);
  await Promise.allSettled(replies);
  const found = [cache.get(0, 1), cache.get(0, 2), cache.get(0, 3), cache.get(1, 2), cache.get(2, 2)];
  expect(found.map(Boolean)).toEqual([true, true, false, false, false]);
});

it("an output has moved if another executor or attempt has it", () => {
  const status = { mapPartition: 1, executorId: "a", attempt: 0 };
  const changes = [{}, { executorId: "b" }, { attempt: 1 }, { mapPartition: 2 }];
  expect(changes.map((change) => hasMoved(status, { outputs: [{ ...status, ...change }] }))).toEqual([
    false,
    true,
    true,
    undefined,
  ]);
});
