import { expect, it } from "vitest";
import type { BlockClient } from "../net/block-client.js";
import { FetchBudget, RemoteSegments } from "./remote-segments.js";
import type { ShuffleLocations } from "./shuffle-location-cache.js";

it("delivers interleaved segments in order when later ones have used up the budget", { timeout: 5_000 }, async () => {
  const executorIds = ["a", "b", "c"];
  const outputs = Array.from({ length: 9 }, (_, mapPartition) => ({
    mapPartition,
    attempt: 0,
    executorId: executorIds[mapPartition % 3] as string,
    offsets: [0, 100],
  }));
  const executors = new Map(executorIds.map((executorId) => [executorId, { executorId, host: "127.0.0.1", port: 1 }]));
  const locations = { executors, outputs } as unknown as ShuffleLocations;
  const client: Pick<BlockClient, "segments"> = {
    segments: async (_, request) => request.outputs.map(({ mapPartition }) => new Uint8Array(100).fill(mapPartition)),
  };
  // A task may have 300 bytes in flight, which is one request to one executor.
  const budget = new FetchBudget(600);
  const read = { shuffleId: 0, reducePartition: 0, outputs, locations, refresh: async () => locations };
  const segments = new RemoteSegments(read, client as BlockClient, budget);
  const order: unknown[] = [];
  for (let done = false; !done; ) {
    const step = await segments.next();
    order.push(...step.chunks.map((chunk) => chunk[0]));
    done = step.done;
  }
  expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  expect(budget.fits(600)).toBe(true);
});
