/**
 * Builds the reply to another executor's request for segments. This is the only code of a shuffle read that runs on the main
 * thread for each pair of a map and a reduce partition, so it must do no more than look up and copy.
 */

import { Readable } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { SegmentsRequest } from "@volley/engine/wire/messages.js";
import { encodeReplyLengths, encodeSegmentEntries, type SegmentEntry } from "@volley/engine/wire/segments-reply.js";
import type { HeldOutput } from "../blocks/block-manager.js";
import { streamOf } from "../blocks/block-stream.js";
import { segmentChunks } from "../blocks/segment-chunks.js";
import { readBlockFile } from "../io/read-block-file.js";
import type { BlockLocation } from "../shared/slot-messages.js";

/** Small chunks are copied into pieces of about this size, because one write for many is much cheaper than one for each. */
const PIECE_BYTES = 512 << 10;
/** A larger chunk is sent from where it is stored, without a copy. */
const COPIED_CHUNK_BYTES_MAX = 64 << 10;
/** Small chunks are read synchronously, which takes a tenth of the time. Other requests get a turn after this many files. */
const PIECE_FILES_MAX = 32;

export interface SegmentsBody {
  readonly length: number;
  readonly content: Buffer | Readable;
}

/** `outputs` are those that the executor holds of the requested shuffle, in the order of their map partitions. */
export function serveSegments(outputs: readonly HeldOutput[], request: SegmentsRequest): SegmentsBody {
  const { reducePartition, readAhead } = request;
  const replies = [reducePartition, ...(readAhead ?? [])].map((partition) => replyOf(outputs, request, partition));
  const head: BlockLocation[] = readAhead
    ? [{ at: "memory", bytes: encodeReplyLengths(replies.map(totalLength)) }]
    : [];
  const locations = head.concat(...replies);
  const length = totalLength(locations);
  if (length <= PIECE_BYTES && locations.every(({ at }) => at === "memory"))
    return { length, content: concatenate(locations, length) };
  return { length, content: Readable.from(pieces(locations), { objectMode: false }) };
}

/** Returns the parts of the reply for one reduce partition: its entries, and then its chunks. */
function replyOf(outputs: readonly HeldOutput[], request: SegmentsRequest, reducePartition: number): BlockLocation[] {
  const { mapRange, chunk: wanted = 0 } = request;
  const entries: SegmentEntry[] = [];
  const locations: BlockLocation[] = [];
  let bytesLeft = request.bytesMax ?? Number.POSITIVE_INFINITY;
  for (let at = firstAtOrAfter(outputs, mapRange[0]); at < outputs.length; at++) {
    const output = outputs[at]!;
    const { mapPartition, attempt } = output;
    if (mapPartition >= mapRange[1]) break;
    if (output.partitions === undefined && reducePartition + 1 >= output.offsets.length) continue;
    const chunks = segmentChunks(output, reducePartition);
    const chunk = chunks[wanted];
    const length = chunk === undefined ? 0 : lengthOf(chunk.location);
    const isIncluded = chunk !== undefined && length <= bytesLeft;
    entries.push({ mapPartition, attempt, chunkCount: chunks.length, length, crc32: chunk?.crc32 ?? 0, isIncluded });
    // Once a chunk is left out, so are all later ones. The reader can then ask for the rest as a range.
    bytesLeft -= length;
    if (isIncluded) locations.push(chunk.location);
  }
  return [{ at: "memory", bytes: encodeSegmentEntries(entries) }, ...locations];
}

async function* pieces(locations: readonly BlockLocation[]): AsyncGenerator<Uint8Array> {
  let small: BlockLocation[] = [];
  let bytes = 0;
  let files = 0;
  for (const location of locations) {
    const isLarge = lengthOf(location) > COPIED_CHUNK_BYTES_MAX;
    if (bytes > 0 && (isLarge || bytes >= PIECE_BYTES || files === PIECE_FILES_MAX)) {
      yield concatenate(small, bytes);
      if (files > 0) await setImmediate();
      [small, bytes, files] = [[], 0, 0];
    }
    if (!isLarge) {
      small.push(location);
      bytes += lengthOf(location);
      if (location.at === "disk") files++;
    } else if (location.at === "memory") yield location.bytes;
    else yield* streamOf(location);
  }
  if (bytes > 0) yield concatenate(small, bytes);
}

function concatenate(locations: readonly BlockLocation[], length: number): Buffer {
  const piece = Buffer.alloc(length);
  let at = 0;
  for (const location of locations) {
    try {
      if (location.at === "memory") piece.set(location.bytes, at);
      else readBlockFile(location, (size) => piece.subarray(at, at + size));
    } catch (error) {
      // The chunk of a missing or damaged file fails its checksum in the reader, which then reports the output as lost.
      if (!VolleyError.is(error)) throw error;
    }
    at += lengthOf(location);
  }
  return piece;
}

function totalLength(locations: readonly BlockLocation[]): number {
  return locations.reduce((sum, location) => sum + lengthOf(location), 0);
}

function lengthOf(location: BlockLocation): number {
  return location.at === "memory" ? location.bytes.byteLength : location.length;
}

function firstAtOrAfter(outputs: readonly HeldOutput[], mapPartition: number): number {
  let low = 0;
  let high = outputs.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (outputs[middle]!.mapPartition < mapPartition) low = middle + 1;
    else high = middle;
  }
  return low;
}
