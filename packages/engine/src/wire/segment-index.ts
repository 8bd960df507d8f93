/**
 * The frame in which a report describes the segments of a map output: the number of segments and whether their partitions are
 * listed in 32 bits each, the offsets as doubles, and then the checksums and the partitions in 32 bits. It is not JSON,
 * because there is an entry for each pair of a map and a reduce partition. Raise WIRE_VERSION when the layout changes.
 */

import { VolleyError } from "../lib/errors.js";

/** See MapOutput. */
export interface SegmentIndex {
  /** The reduce partitions that have a segment. Undefined means all. */
  readonly partitions?: ArrayLike<number> | undefined;
  readonly offsets: ArrayLike<number>;
  readonly checksums: ArrayLike<number>;
}

const HEADER_BYTES = 8;

export function encodeSegmentIndex({ partitions, offsets, checksums }: SegmentIndex): Uint8Array {
  const isSparse = partitions !== undefined;
  const buffer = new ArrayBuffer(byteLengthOf(checksums.length, isSparse));
  new Uint32Array(buffer).set([checksums.length, Number(isSparse)]);
  const views = viewsOf(buffer, checksums.length, isSparse);
  views.offsets.set(offsets);
  views.checksums.set(checksums);
  views.partitions?.set(partitions ?? []);
  return new Uint8Array(buffer);
}

/** `buffer` holds nothing but the frame. Throws PROTOCOL if that is not a valid index. */
export function decodeSegmentIndex(buffer: ArrayBufferLike): SegmentIndex {
  const [count = 0, isSparse] = buffer.byteLength < HEADER_BYTES ? [] : new Uint32Array(buffer, 0, 2);
  if (buffer.byteLength !== byteLengthOf(count, isSparse === 1))
    throw new VolleyError("PROTOCOL", "the index of a map output has the wrong length");
  const index = viewsOf(buffer, count, isSparse === 1);
  if (!index.offsets.every((offset) => Number.isSafeInteger(offset) && offset >= 0))
    throw new VolleyError("PROTOCOL", "the index of a map output has an invalid offset");
  return index;
}

function byteLengthOf(count: number, isSparse: boolean): number {
  return HEADER_BYTES + 8 * (count + 1) + (isSparse ? 8 : 4) * count;
}

function viewsOf(buffer: ArrayBufferLike, count: number, isSparse: boolean) {
  const offsets = new Float64Array(buffer, HEADER_BYTES, count + 1);
  const checksums = new Uint32Array(buffer, HEADER_BYTES + offsets.byteLength, count);
  const partitions = isSparse ? new Uint32Array(buffer, checksums.byteOffset + checksums.byteLength, count) : undefined;
  return { offsets, checksums, partitions };
}
