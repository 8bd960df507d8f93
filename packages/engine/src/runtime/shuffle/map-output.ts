/** What a map task writes for a shuffle. */

import type { FrequentKey } from "./key-sampler.js";

/** The output of a map task: one segment per reduce partition, concatenated in memory or in a file. */
export interface MapOutput {
  /**
   * All segments. Each is packed rows (packed-segments.ts), independent blocks (Arrow IPC streams), or both. An output
   * with packed rows has an extra, last segment for their schemas. Slots use a SharedArrayBuffer.
   */
  readonly bytes: Uint8Array | MapOutputFile;
  /**
   * The reduce partitions that have rows, in ascending order. Set only when there are few of them, in which case
   * `offsets`, `rows` and `checksums` cover only these. Otherwise, thousands of small files shuffled to as many
   * partitions would produce millions of empty segments.
   */
  readonly partitions?: Uint32Array | undefined;
  /** Byte offsets into `bytes`, one more than there are segments; an empty segment has no bytes. */
  readonly offsets: Float64Array;
  /** Rows of each segment. */
  readonly rows: Float64Array;
  /**
   * The crc32 of each segment or, for a segment with several chunks, the crc32 of the chunks' checksums. If a later
   * attempt has a different checksum, it produced different rows.
   */
  readonly checksums: Uint32Array;
  /** The locations of the blocks that make up the segments. Set only if some segment has more than one block. */
  readonly chunks?: SegmentChunks | undefined;
  /** An order-independent digest of the keys. Set only if every row has a distinct key. */
  readonly keys?: number | undefined;
  readonly frequentKey?: FrequentKey | undefined;
  /** The points at which the task's tables spilled, if any, as recorded by SpillHistory. */
  readonly spills?: readonly number[] | undefined;
}

/** The blocks of all segments of a map output. A block is the unit of reading and checksum verification. */
export interface SegmentChunks {
  /** Byte offsets into the output, one more than there are chunks. */
  readonly offsets: Float64Array;
  /** crc32 of each. */
  readonly checksums: Uint32Array;
}

/** A map output on the disk of the executor whose task wrote it. */
export interface MapOutputFile {
  readonly path: string;
  readonly byteLength: number;
  /** The checksum of the whole file. */
  readonly crc32: number;
}

/** Writes a map output sequentially. If it has not been closed when the task ends, the file is removed. */
export interface MapOutputSink {
  write(bytes: Uint8Array): void;
  close(): MapOutputFile;
}
