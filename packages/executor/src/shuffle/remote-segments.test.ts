import { VolleyError } from "@volley/engine/lib/errors.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import { expect, it } from "vitest";
import type { BlockClient } from "../net/block-client.js";
import { FetchBudget } from "../net/fetch-budget.js";
import { RemoteSegments } from "./remote-segments.js";
import type { ShuffleLocations } from "./shuffle-location-cache.js";

const KIB = 1 << 10;

function locationsOf(count: number, meanSegmentBytes: number, attempt = 0): ShuffleLocations {
  const executorIds = ["a", "b", "c"];
  const outputs = Array.from({ length: count }, (_, mapPartition): MapStatus => {
    return { mapPartition, attempt, executorId: executorIds[mapPartition % 3]!, meanSegmentBytes };
  });
  const addresses = executorIds.map((executorId) => ({ executorId, incarnation: "", host: "127.0.0.1", port: 1 }));
  return { complete: true, outputs, executors: new Map(addresses.map((address) => [address.executorId, address])) };
}

/** Serves segments that are filled with their map partition. `sizeOf` returns undefined for a missing chunk. */
function serve(
  sizeOf: (output: { mapPartition: number; attempt: number }, from: number) => number | undefined,
  chunkBytes = Number.POSITIVE_INFINITY,
): BlockClient["segments"] {
  return async (_, { outputs, bytesMax = Number.POSITIVE_INFINITY }) => {
    let bytesLeft = bytesMax;
    return outputs.map(({ from = 0, ...output }) => {
      const segmentBytes = sizeOf(output, from);
      if (segmentBytes === undefined) return undefined;
      const length = Math.min(chunkBytes, segmentBytes - from);
      const chunk = new Uint8Array(length > bytesLeft ? 0 : length).fill(output.mapPartition);
      bytesLeft -= chunk.length;
      return { segmentBytes, chunk };
    });
  };
}

async function readAll(
  locations: ShuffleLocations,
  segments: BlockClient["segments"],
  { fresh = locations, budget = new FetchBudget(600 * KIB), runEnds = new Set<number>() } = {},
): Promise<Uint8Array[]> {
  const { outputs } = locations;
  const read = { shuffleId: 0, reducePartition: 0, outputs, runEnds, locations, refresh: async () => fresh };
  const source = new RemoteSegments(read, { segments } as BlockClient, budget);
  const chunks: Uint8Array[] = [];
  for (let done = false; !done; ) {
    const step = await source.next();
    chunks.push(...step.chunks);
    done = step.done;
  }
  return chunks;
}

it("delivers interleaved segments in order when later ones have used up the budget", async () => {
  // A task may have 300 KiB in flight, which is one request to one executor.
  const budget = new FetchBudget(600 * KIB);
  const chunks = await readAll(
    locationsOf(9, 100 * KIB),
    serve(() => 100 * KIB),
    { budget },
  );
  expect(chunks.map((chunk) => chunk[0])).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8]);
  expect(budget.fits(600 * KIB)).toBe(true);
});

it("skips empty segments, and ends each run with an empty chunk", async () => {
  const segments = serve(({ mapPartition }) => mapPartition % 2);
  const chunks = await readAll(locationsOf(5, 1), segments, { runEnds: new Set([0, 4]) });
  expect(chunks.map((chunk) => [...chunk])).toEqual([[], [1], [3], []]);
});

it("does not fetch the segments of a hot partition all at once", async () => {
  const budget = new FetchBudget(20 << 20);
  const segments = serve(() => 5 << 20);
  let isWithinBudget = true;
  const watched: BlockClient["segments"] = (address, request) => {
    isWithinBudget &&= budget.fits(0);
    return segments(address, request);
  };
  const chunks = await readAll(locationsOf(9, 10), watched, { budget });
  expect(chunks.map((chunk) => [chunk[0], chunk.length])).toEqual(Array.from({ length: 9 }, (_, at) => [at, 5 << 20]));
  expect(isWithinBudget).toBe(true);
  expect(budget.fits(20 << 20)).toBe(true);
});

it.each([0, 50, 200])("reads all of a segment that was recomputed with %i bytes instead of 100", async (size) => {
  const segments = serve(({ attempt }) => (attempt === 0 ? undefined : size), 100);
  const chunks = await readAll(locationsOf(1, 100), segments, { fresh: locationsOf(1, size, 1) });
  expect(Buffer.concat(chunks).length).toBe(size);
});

it("never combines chunks of two attempts", async () => {
  const segments = serve(({ attempt }, from) => (attempt === 0 && from > 0 ? undefined : 200), 100);
  await expect(readAll(locationsOf(1, 200), segments, { fresh: locationsOf(1, 200, 1) })).rejects.toMatchObject({
    code: "FETCH_FAILED",
    fetch: { mapPartition: 0, executorId: "a" },
  });
});

it("tries again after a pause if an executor does not answer", async () => {
  const times: number[] = [];
  const chunks = await readAll(locationsOf(1, 1), async () => {
    if (times.push(performance.now()) > 1) return [{ segmentBytes: 1, chunk: Uint8Array.of(7) }];
    throw new VolleyError("FETCH_FAILED", "not responding", { cause: new Error("EHOSTUNREACH") });
  });
  expect(chunks).toEqual([Uint8Array.of(7)]);
  expect(times[1]! - times[0]!).toBeGreaterThan(400);
});
