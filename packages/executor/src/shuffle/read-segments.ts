/** The slot's side of a shuffle read: the segments of one reduce partition in the order of their map partitions. */

import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { segmentOf } from "@volley/engine/runtime/shuffle/segment-of.js";
import { TaskFetchError } from "@volley/engine/runtime/task/task-io.js";
import { currentScan } from "@volley/engine/runtime/task/task-progress.js";
import type { MapStatus } from "@volley/engine/wire/messages.js";
import { segmentChunks } from "../blocks/segment-chunks.js";
import { type FileRange, readBlockFile } from "../io/read-block-file.js";
import { recordDiskBytes } from "../shared/shared-memory.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { FetchFailure } from "../shared/slot-messages.js";
import type { OutputCache } from "./output-cache.js";
import { OutputTable } from "./output-table.js";
import { RemoteSegments } from "./remote-segments.js";

export interface SegmentRead {
  readonly shuffleId: number;
  readonly reducePartition: number;
  /** [from, until) */
  readonly mapRange?: readonly [number, number] | undefined;
  readonly executorId: string;
}

type Channel = Pick<SlotChannel, "ask" | "post">;

/**
 * Of the local outputs, only the one being read is held. Outputs that are evicted during the read can therefore free their
 * memory, and are read from disk instead.
 */
export function* readSegments(channel: Channel, cache: OutputCache, read: SegmentRead): Generator<Uint8Array> {
  let from: number | undefined = read.mapRange?.[0] ?? 0;
  while (from !== undefined) from = yield* readFrom(channel, cache, read, from);
}

/** Reads from map partition `from` on. If an output turns out to have moved, returns its map partition. */
function* readFrom(
  channel: Channel,
  cache: OutputCache,
  read: SegmentRead,
  from: number,
): Generator<Uint8Array, number | undefined> {
  const { order, remote } = planRead(channel, tableOf(channel, cache, read), read, from);
  try {
    remote.prefetch();
    const scan = read.mapRange === undefined ? currentScan() : undefined;
    for (const [index, step] of order.entries()) {
      scan?.reach((index + 1) / order.length);
      if (typeof step === "number") {
        const output = tableOf(channel, cache, read).outputs[step];
        if (output === undefined || !("location" in output)) return step;
        for (const { location } of segmentChunks(output, read.reducePartition))
          yield location.at === "memory" ? location.bytes : fromDisk(location, step, read);
        continue;
      }
      const failure = yield* remote.nextSegment();
      if (failure === undefined) continue;
      // A segment cannot be assembled from chunks of two different attempts.
      if (failure.isBegun) throw lost(step, read, failure, "cannot be read to its end");
      // The cached locations may predate a recomputed or migrated output.
      if (channel.ask({ op: "hasMoved", shuffleId: read.shuffleId, status: step })) return step.mapPartition;
      throw lost(step, read, failure, "is no longer at its reported location");
    }
    return undefined;
  } finally {
    remote.close();
  }
}

/** Lists the outputs that may have rows. A local one is given by its map partition, so that the list holds no bytes. */
function planRead(channel: Channel, table: OutputTable, read: SegmentRead, from: number) {
  const { shuffleId, reducePartition } = read;
  const until = read.mapRange?.[1] ?? Number.POSITIVE_INFINITY;
  const order: (number | MapStatus)[] = [];
  const outputs: MapStatus[] = [];
  for (let next = from; ;) {
    const output = table.next(reducePartition, next);
    if (output === undefined || output.mapPartition >= until) break;
    assert(output.mapPartition >= next, "all outputs are present and indexed by map partition");
    next = output.mapPartition + 1;
    if (segmentOf(output.partitions, reducePartition) < 0) continue;
    if ("location" in output) {
      order.push(output.mapPartition);
    } else if (output.meanSegmentBytes > 0) {
      order.push(output);
      outputs.push(output);
    }
  }
  const { executors, fetchBytes } = table.shuffle;
  return { order, remote: new RemoteSegments(channel, { shuffleId, reducePartition, outputs, executors, fetchBytes }) };
}

function tableOf(channel: Channel, cache: OutputCache, { shuffleId }: SegmentRead): OutputTable {
  const cached = cache.get(shuffleId);
  if (cached !== undefined) return cached;
  const table = new OutputTable(channel.ask({ op: "mapOutputs", shuffleId }));
  cache.set(shuffleId, table);
  return table;
}

function lost(status: MapStatus, { shuffleId }: SegmentRead, failure: FetchFailure, what: string): TaskFetchError {
  const { mapPartition, executorId } = status;
  const why = failure.error === undefined ? `on executor ${executorId} ${what}` : `cannot be fetched: ${failure.error}`;
  const fetch = { shuffleId, mapPartition, executorId, ...(failure.isUnreachable && { isUnreachable: true }) };
  return new TaskFetchError(fetch, `map output ${mapPartition} of shuffle ${shuffleId} ${why}`);
}

function fromDisk(range: FileRange, mapPartition: number, { shuffleId, executorId }: SegmentRead): Uint8Array {
  recordDiskBytes(range.length);
  try {
    // No other thread reads these bytes, so use unshared memory, which V8 accounts for.
    return readBlockFile(range, (length) => new Uint8Array(length));
  } catch (error) {
    // An unreadable local map output must be recomputed, just like one on a dead executor.
    if (!VolleyError.is(error)) throw error;
    throw new TaskFetchError({ shuffleId, mapPartition, executorId }, error.message);
  }
}
