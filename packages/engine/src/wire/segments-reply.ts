/**
 * The body of the reply to a `SegmentsRequest`: the number of entries, the entries, and then the chunks that are included,
 * in the same order. Every number has 32 bits and is little-endian. It is not JSON, because there is an entry for each pair
 * of a map and a reduce partition. With `readAhead`, the body has the length of each partition's reply, and then those replies.
 * Raise WIRE_VERSION when the layout changes.
 */

import { VolleyError } from "../lib/errors.js";

/** Describes the segment of one map output that the executor holds. */
export interface SegmentEntry {
  readonly mapPartition: number;
  readonly attempt: number;
  /** The number of chunks of the whole segment, which is 0 if it is empty. */
  readonly chunkCount: number;
  /** The size of the requested chunk, and the checksum that the map task computed for it. */
  readonly length: number;
  readonly crc32: number;
  /** False if the segment has no such chunk, or if this or an earlier chunk would have taken the reply beyond its limit. */
  readonly isIncluded: boolean;
}

export interface ReceivedSegment extends SegmentEntry {
  /** Empty if the chunk is not included. Its checksum has not been verified. */
  readonly bytes: Uint8Array;
}

const COUNT_BYTES = 4;
const ENTRY_BYTES = 24;
/** A segment with more chunks would have 8 TiB. */
const CHUNKS_MAX = 1 << 20;

/** Returns the part of the body that precedes the chunks. */
export function encodeSegmentEntries(entries: readonly SegmentEntry[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(COUNT_BYTES + entries.length * ENTRY_BYTES));
  view.setUint32(0, entries.length, true);
  let at = COUNT_BYTES;
  for (const entry of entries) {
    view.setUint32(at, entry.mapPartition, true);
    view.setUint32(at + 4, entry.attempt, true);
    view.setUint32(at + 8, entry.chunkCount, true);
    view.setUint32(at + 12, entry.length, true);
    view.setUint32(at + 16, entry.crc32, true);
    view.setUint32(at + 20, Number(entry.isIncluded), true);
    at += ENTRY_BYTES;
  }
  return new Uint8Array(view.buffer);
}

/** Splits a body into segments without copying. Throws PROTOCOL if the body is malformed. */
export function decodeSegmentsReply(body: Uint8Array): ReceivedSegment[] {
  if (body.byteLength < COUNT_BYTES) throw malformed();
  const view = new DataView(body.buffer, body.byteOffset, body.byteLength);
  const entriesEnd = COUNT_BYTES + view.getUint32(0, true) * ENTRY_BYTES;
  if (entriesEnd > body.byteLength) throw malformed();
  const segments: ReceivedSegment[] = [];
  let start = entriesEnd;
  for (let at = COUNT_BYTES; at < entriesEnd; at += ENTRY_BYTES) {
    const length = view.getUint32(at + 12, true);
    const isIncluded = view.getUint32(at + 20, true) !== 0;
    const chunkCount = view.getUint32(at + 8, true);
    if (chunkCount > CHUNKS_MAX) throw malformed();
    const end = isIncluded ? start + length : start;
    segments.push({
      mapPartition: view.getUint32(at, true),
      attempt: view.getUint32(at + 4, true),
      chunkCount,
      length,
      crc32: view.getUint32(at + 16, true),
      isIncluded,
      bytes: body.subarray(start, end),
    });
    start = end;
  }
  if (start !== body.byteLength) throw malformed();
  return segments;
}

/** Returns the part of a body with `readAhead` that precedes the replies. */
export function encodeReplyLengths(lengths: readonly number[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(lengths.length * COUNT_BYTES));
  for (const [at, length] of lengths.entries()) view.setUint32(at * COUNT_BYTES, length, true);
  return new Uint8Array(view.buffer);
}

/** Splits a body with `readAhead` into its replies without copying. Throws PROTOCOL if the body is malformed. */
export function splitSegmentsReplies(body: Uint8Array, count: number): Uint8Array[] {
  let end = count * COUNT_BYTES;
  if (end > body.byteLength) throw malformed();
  const view = new DataView(body.buffer, body.byteOffset, body.byteLength);
  const replies = Array.from({ length: count }, (_, at) => {
    const start = end;
    end += view.getUint32(at * COUNT_BYTES, true);
    return body.subarray(start, end);
  });
  if (end !== body.byteLength) throw malformed();
  return replies;
}

function malformed(): VolleyError {
  return new VolleyError("PROTOCOL", "a reply with segments is malformed");
}
