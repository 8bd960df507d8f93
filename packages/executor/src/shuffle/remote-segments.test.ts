import { VolleyError } from "@volley/engine/lib/errors.js";
import { expect, it } from "vitest";
import type { BlockClient } from "../net/block-client.js";
import { FetchBudget } from "../net/fetch-budget.js";
import { RemoteSegments } from "./remote-segments.js";
import type { ShuffleLocations } from "./shuffle-location-cache.js";

it("delivers interleaved segments in order when later ones have used up the budget", { timeout: 5_000 }, async () => {
  const executorIds = ["a", "b", "c"];
  const outputs = Array.from({ length: 9 }, (_, mapPartition) => ({
    mapPartition,
    attempt: 0,
    executorId: executorIds[mapPartition % 3]!,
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

it.each([50, 200])("reads all of a segment that was recomputed with %i bytes instead of 100", async (size) => {
  const locationsOf = (attempt: number, bytes: number) =>
    ({
      executors: new Map([["a", { executorId: "a", host: "127.0.0.1", port: 1 }]]),
      outputs: [{ mapPartition: 0, attempt, executorId: "a", offsets: [0, bytes] }],
    }) as unknown as ShuffleLocations;
  const client: Pick<BlockClient, "segments"> = {
    // The first attempt is gone. The second is served in chunks of at most 100 bytes.
    segments: async (_, request) =>
      request.outputs.map(({ attempt, from = 0 }) =>
        attempt === 0 ? undefined : new Uint8Array(Math.min(100, size - from)),
      ),
  };
  const locations = locationsOf(0, 100);
  const refresh = async () => locationsOf(1, size);
  const read = { shuffleId: 0, reducePartition: 0, outputs: locations.outputs, locations, refresh };
  const segments = new RemoteSegments(read, client as BlockClient, new FetchBudget(600));
  let bytes = 0;
  for (let done = false; !done; ) {
    const step = await segments.next();
    for (const chunk of step.chunks) bytes += chunk.byteLength;
    done = step.done;
  }
  expect(bytes).toBe(size);
});

it("tries again after a pause if an executor does not answer", async () => {
  const outputs = [{ mapPartition: 0, attempt: 0, executorId: "a", offsets: [0, 1] }];
  const locations = { executors: new Map([["a", {}]]), outputs } as unknown as ShuffleLocations;
  const times: number[] = [];
  const client: Pick<BlockClient, "segments"> = {
    async segments() {
      if (times.push(performance.now()) > 1) return [Uint8Array.of(7)];
      throw new VolleyError("FETCH_FAILED", "not responding", { cause: new Error("EHOSTUNREACH") });
    },
  };
  const read = { shuffleId: 0, reducePartition: 0, outputs, locations, refresh: async () => locations };
  const { chunks } = await new RemoteSegments(read, client as BlockClient, new FetchBudget(600)).next();
  expect(chunks).toEqual([Uint8Array.of(7)]);
  expect(times[1]! - times[0]!).toBeGreaterThan(400);
});
