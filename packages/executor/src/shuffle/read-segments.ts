/** The slot's side of a shuffle read: the segments of one reduce partition in the order of their map partitions. */

import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { TaskFetchError } from "@volley/engine/runtime/task/task-io.js";
import { segmentChunks } from "../blocks/segment-chunks.js";
import { type FileRange, readBlockFile } from "../io/read-block-file.js";
import { readStream } from "../io/read-stream.js";
import { recordSharedBytes } from "../shared/shared-memory.js";
import type { SlotChannel } from "../shared/slot-channel.js";
import type { LocalOutput, SegmentLocation } from "../shared/slot-messages.js";
import type { LocalOutputCache } from "./local-output-cache.js";
import { OutputTable } from "./output-table.js";

export interface SegmentRead {
  readonly shuffleId: number;
  readonly reducePartition: number;
  /** [from, until) */
  readonly mapRange?: readonly [number, number] | undefined;
  readonly executorId: string;
}

/**
 * For a fully local shuffle, only the output being read is held. Outputs that are evicted during the read can therefore
 * free their memory, and are read from disk instead.
 */
export function* readSegments(channel: SlotChannel, cache: LocalOutputCache, read: SegmentRead): Generator<Uint8Array> {
  for (let next = read.mapRange?.[0] ?? 0; ; ) {
    const step = stepAt(channel, cache, read, next);
    if ("segments" in step) return yield* mixedSegments(channel, step.segments, step.stream, read);
    if (step.output === undefined) return;
    yield* localSegments(step.output, read);
    next = step.output.mapPartition + 1;
  }
}

type Step =
  | { readonly output: LocalOutput | undefined }
  | { readonly segments: readonly SegmentLocation[]; readonly stream?: number | undefined };

/**
 * Returns the first output with rows at or after map partition `next` (undefined at the end). If the shuffle is not
 * fully local, returns the locations of the remaining segments instead.
 */
function stepAt(channel: SlotChannel, cache: LocalOutputCache, read: SegmentRead, next: number): Step {
  const { shuffleId, reducePartition } = read;
  const until = read.mapRange?.[1] ?? Number.POSITIVE_INFINITY;
  let outputs = cache.get(shuffleId);
  if (outputs === undefined) {
    const mapRange = next === 0 && read.mapRange === undefined ? undefined : ([next, until] as const);
    const answer = channel.ask({ op: "segments", shuffleId, reducePartition, mapRange });
    if (!("outputs" in answer)) return answer;
    outputs = new OutputTable(answer.outputs);
    cache.set(shuffleId, outputs, answer.generation);
  }
  const output = outputs.next(reducePartition, next);
  assert(output === undefined || output.mapPartition >= next, "all outputs are present and indexed by map partition");
  return { output: output === undefined || output.mapPartition >= until ? undefined : output };
}

function* localSegments(output: LocalOutput, read: SegmentRead): Generator<Uint8Array> {
  for (const { location } of segmentChunks(output, read.reducePartition))
    yield location.at === "memory" ? location.bytes : fromDisk(location, output.mapPartition, read);
}

function* mixedSegments(
  channel: SlotChannel,
  segments: readonly SegmentLocation[],
  stream: number | undefined,
  read: SegmentRead,
): Generator<Uint8Array> {
  const remote = stream === undefined ? undefined : readStream(channel, stream);
  try {
    for (const segment of segments) {
      if (segment.at === "disk") {
        yield fromDisk(segment, segment.mapPartition, read);
        continue;
      }
      if (segment.at === "memory") {
        recordSharedBytes(segment.bytes.byteLength);
        yield segment.bytes;
        continue;
      }
      for (let bytes = nextOf(remote); bytes.length > 0; bytes = nextOf(remote)) {
        recordSharedBytes(bytes.byteLength);
        yield bytes;
      }
    }
  } finally {
    remote?.return(undefined);
  }
}

function nextOf(remote: Iterator<Uint8Array> | undefined): Uint8Array {
  const next = remote?.next();
  if (next === undefined || next.done === true) {
    throw new VolleyError("INTERNAL", "the stream of remote segments ended before its last segment");
  }
  return next.value;
}

function fromDisk(range: FileRange, mapPartition: number, { shuffleId, executorId }: SegmentRead): Uint8Array {
  try {
    // No other thread reads these bytes, so use unshared memory, which V8 accounts for.
    return readBlockFile(range, (length) => new Uint8Array(length));
  } catch (error) {
    // An unreadable local map output must be recomputed, just like one on a dead executor.
    if (!VolleyError.is(error)) throw error;
    throw new TaskFetchError({ shuffleId, mapPartition, executorId }, error.message);
  }
}
