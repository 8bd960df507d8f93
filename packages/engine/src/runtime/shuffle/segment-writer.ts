/**
 * The shuffle writer: appends each row to the segment of its reduce partition.
 *
 * A segment is one block or, if it grows large, a sequence of blocks (chunks), so that it can be read, sent and
 * verified in bounded memory. Encoded batches count as execution memory and are spilled when that runs out. At the end,
 * the segments are written to the map output in order. Batch and chunk boundaries do not depend on the available
 * memory, so neither do the bytes or the checksums.
 *
 * With many partitions, rows are encoded together while the segments are small, and precede each segment's blocks
 * (packed-segments.ts).
 */

import { BlockWriter, type BlockWriterOptions } from "../../columnar/block-writer.js";
import type { ColumnPlan } from "../../columnar/encode/column-plan.js";
import type { RecordColumns, RecordShape } from "../../columnar/encode/record-columns.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { VolleyError } from "../../lib/errors.js";
import { RowSampler } from "../../lib/memory/row-sampler.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import type { MapOutput, MapOutputSink, SegmentChunks } from "../shuffle/map-output.js";
import type { SpillFile, TaskIo } from "../task/task-io.js";
import { BufferedPairs, type ValuePath } from "./buffered-pairs.js";
import { KeyDigest } from "./key-digest.js";
import { KeySampler } from "./key-sampler.js";
import { PackedRuns } from "./packed-runs.js";
import { isWorthPacking, SegmentPacker } from "./packed-segments.js";

/** The encoded size at which a segment starts a new chunk. A reader holds one chunk in memory at a time. */
export const CHUNK_BYTES = 8 << 20;
/** The budget for rows not yet encoded, across all segments. With few segments, batches reach their usual size. */
const BUFFERED_BYTES = 16 << 20;
/** Smaller batches would consist mostly of headers. */
const BATCH_BYTES_MIN = 8 << 10;
const BATCH_BYTES_MAX = 1 << 20;
/**
 * Rows buffered as values take several times their encoded size on the heap, and the garbage collector copies every
 * live one. With this budget across all segments, most are released before a collection. Below the per-segment minimum,
 * the extra batches cost more than the copying.
 */
const YOUNG_BYTES = 256 << 10;
const YOUNG_BYTES_MIN = 48 << 10;
/** Memory is reserved in steps of this size, because every request that cannot be met evicts cached blocks. */
const RESERVE_BYTES = 1 << 20;
/** Less is not worth a spill. */
const SPILL_BYTES_MIN = 4 << 20;
/** Smaller outputs always stay in memory, because a file would cost more. */
const FILE_BYTES_MIN = 1 << 20;
/** If less than this fraction of the partitions have rows, the index is sparse and lists only those partitions. */
const SPARSE_FRACTION = 0.5;
/** The largest length that a message frame can encode. */
const CHUNK_BYTES_MAX = 2 ** 32 - 1;
/** With fewer partitions, the overhead of an Arrow stream per segment is negligible. */
const PACKED_PARTITIONS_MIN = 32;
/** If the first row is larger, rows are not packed, because the extra copies would cost more than the headers. */
const PACKED_ROW_BYTES_MAX = 16 << 10;
const NO_BYTES = new Uint8Array(0);
const NO_CHUNKS: readonly BlockWriter[] = [];

export class SegmentWriter {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #options: BlockWriterOptions;
  /** The last chunk of each segment; undefined before its first row and after a chunk was full. */
  readonly #writers: (BlockWriter | undefined)[];
  /** Chunks that are full, by partition. */
  readonly #full = new Map<number, BlockWriter[]>();
  /** Partitions that have a writer. */
  readonly #started = new Set<number>();
  /** The target size of a batch in bytes. */
  readonly batchBytes: number;
  readonly #youngBytes: number;
  /** A digest of the keys written from aggregation tables, where each key is one row. */
  readonly keys = new KeyDigest();
  /** Keyed exchanges pass it the key of every row. */
  readonly sampler = new KeySampler();
  readonly #bufferedPairs: BufferedPairs;
  /** The encoded bytes in memory, and the bytes reserved for them from the task's memory. */
  #encodedBytes = 0;
  #reserved = 0;
  #spill: SpillFile | undefined;
  #spilledBatches = 0;
  /** Takes all rows until it is full. Its run is then added to `#packed`. */
  #packer: SegmentPacker | undefined;
  #packed: PackedRuns | undefined;
  #hasRows = false;

  /** `separateKeys` and `sharesKeys`: see BlockWriterOptions. */
  constructor(io: TaskIo, classes: ClassRegistry, numPartitions: number, separateKeys = false, sharesKeys = false) {
    this.#options = { separateKeys, sharesKeys, sampler: new RowSampler() };
    this.#io = io;
    this.#classes = classes;
    this.#writers = new Array<BlockWriter | undefined>(numPartitions).fill(undefined);
    this.batchBytes = Math.min(BATCH_BYTES_MAX, Math.max(BATCH_BYTES_MIN, Math.floor(BUFFERED_BYTES / numPartitions)));
    this.#youngBytes = Math.max(YOUNG_BYTES_MIN, Math.floor(YOUNG_BYTES / numPartitions));
    if (numPartitions >= PACKED_PARTITIONS_MIN)
      this.#packer = new SegmentPacker(io, classes, numPartitions, this.#options);
    const writerOf = (partition: number) => this.#writerOf(partition);
    const packedWriter = (partitions: Uint32Array) => this.packedWriter(partitions);
    this.#bufferedPairs = new BufferedPairs(
      { numPartitions, batchBytes: this.batchBytes, separateKeys, sharesKeys, writerOf, packedWriter },
      classes,
    );
  }

  push(partition: number, row: unknown): void {
    if (!this.#hasRows) this.#sampleFirst(row);
    this.#writerOf(partition).push(row);
  }

  /** Writes the row [key, value] without allocating the array. */
  pushPair(partition: number, key: unknown, value: unknown): void {
    if (!this.#bufferedPairs.isEmpty) this.#bufferedPairs.send();
    if (!this.#hasRows) this.#sampleFirst(value);
    this.#writerOf(partition).pushPair(key, value);
  }

  /**
   * Returns columns into which a partition's pairs can be written field by field, valid until the next pair has been
   * added. The same returned object implies the same shape.
   */
  records(partition: number, shape: RecordShape): RecordColumns {
    if (!this.#bufferedPairs.isEmpty) this.#bufferedPairs.send();
    return this.#writerOf(partition).records(shape);
  }

  /**
   * Buffers a pair without materializing its value, which is row `index` (or an element of that row) of the batch that
   * is passed to `takeBatch` next.
   */
  holdPair(partition: number, key: unknown, index: number): void {
    this.#bufferedPairs.hold(partition, key, index);
  }

  /** Completes a batch, once `holdPair` has been called for all its pairs. */
  takeBatch(batch: BatchView, path: ValuePath): void {
    this.#bufferedPairs.take(batch, path);
  }

  /**
   * Writes a batch of pairs, or of keys only, whose keys are already a column. It should be about `batchBytes` in size,
   * or later batches will use too much memory.
   */
  pushKeyed(partition: number, keys: ColumnPlan, values: ArrayLike<unknown> | ColumnPlan | undefined): void {
    this.#endPacking();
    this.#writerOf(partition).pushKeyed(keys, values);
  }

  /**
   * Returns the writer to which the caller must add one row per entry of `partitions`, in that order. Returns undefined
   * if the rows must be written partition by partition.
   */
  packedWriter(partitions: Uint32Array): BlockWriter | undefined {
    const writer = this.#packer?.writerOfAll(partitions) ?? this.#nextPacker()?.writerOfAll(partitions);
    if (writer === undefined) this.#endPacking();
    return writer;
  }

  #writerOf(partition: number): BlockWriter {
    return (
      this.#writers[partition] ??
      this.#packer?.writerOf(partition) ??
      this.#nextPacker()?.writerOf(partition) ??
      this.#start(partition)
    );
  }

  #sampleFirst(row: unknown): void {
    this.#hasRows = true;
    if (this.#packer !== undefined && estimateSize(row) > PACKED_ROW_BYTES_MAX) this.#endPacking();
  }

  #endPacking(): void {
    if (this.#packer === undefined) return;
    const run = this.#packer.finish();
    this.#packer = undefined;
    if (run === undefined) return;
    this.#packed ??= new PackedRuns(this.#writers.length);
    this.#packed.add(run);
    this.#reserveOrSpill(run.bytes.length);
  }

  /** Ends the current run, and starts another one unless packing has ended or no longer pays. */
  #nextPacker(): SegmentPacker | undefined {
    if (this.#packer === undefined) return undefined;
    this.#endPacking();
    const numPartitions = this.#writers.length;
    if (this.#packed !== undefined && isWorthPacking(this.#packed, numPartitions))
      this.#packer = new SegmentPacker(this.#io, this.#classes, numPartitions, this.#options);
    return this.#packer;
  }

  #start(partition: number): BlockWriter {
    this.#endPacking();
    const writer: BlockWriter = new BlockWriter(this.#classes, {
      batchBytes: Math.min(this.batchBytes, this.#youngBytes),
      ...this.#options,
      onBatch: (bytes) => {
        this.#reserveOrSpill(bytes);
        if (writer.encodedBytes < CHUNK_BYTES || this.#writers[partition] !== writer) return;
        this.#writers[partition] = undefined;
        const full = this.#full.get(partition);
        if (full === undefined) this.#full.set(partition, [writer]);
        else full.push(writer);
      },
    });
    this.#writers[partition] = writer;
    this.#started.add(partition);
    return writer;
  }

  /** Reserves memory for newly encoded bytes. If that fails, spills all encoded batches. */
  #reserveOrSpill(bytes: number): void {
    this.#io.checkCancelled();
    this.#encodedBytes += bytes;
    if (this.#encodedBytes <= this.#reserved) return;
    const wanted = Math.max(this.#encodedBytes - this.#reserved, RESERVE_BYTES);
    if (this.#io.memory.reserve(wanted)) this.#reserved += wanted;
    else if (this.#encodedBytes >= SPILL_BYTES_MIN) this.#spillAll();
  }

  #spillAll(): void {
    this.#spill ??= this.#io.createSpill();
    const spill = this.#spill;
    const write = (body: Uint8Array) => {
      spill.write(body);
      return this.#spilledBatches++;
    };
    this.#packed?.spill(write);
    for (const partition of this.#started) {
      for (const writer of this.#chunksOf(partition)) writer.spill(write);
    }
    this.#encodedBytes = 0;
    this.#io.memory.release(this.#reserved);
    this.#reserved = 0;
  }

  /** Returns the segments that are not empty, in ascending order. */
  #partitions(): Uint32Array {
    if (this.#packed === undefined) return Uint32Array.from(this.#started).sort();
    const { lengths } = this.#packed;
    const partitions: number[] = [];
    for (let at = 0; at < lengths.length; at++) {
      if (lengths[at]! > 0 || this.#started.has(at)) partitions.push(at);
    }
    return Uint32Array.from(partitions);
  }

  #chunksOf(partition: number): readonly BlockWriter[] {
    const full = this.#full.get(partition) ?? NO_CHUNKS;
    const last = this.#writers[partition];
    return last === undefined ? full : [...full, last];
  }

  /** Concatenates all segments in memory, or in a file if memory is short or some batches have been spilled. */
  finish(): MapOutput {
    this.#bufferedPairs.send();
    this.#endPacking();
    for (const partition of this.#started) this.#writers[partition]?.flush();
    const output = this.#fitsInMemory() ? this.#toMemory() : this.#toFile();
    this.#spill?.remove();
    this.#io.metrics.shuffleBytesWritten += output.bytes.byteLength;
    let rowCount = 0;
    for (const rows of output.rows) rowCount += rows;
    this.#io.metrics.shuffleRowsWritten += rowCount;
    const { recorded: noted } = this.#io.spills;
    return {
      ...output,
      // The key digest describes the output only if every row came from a table.
      keys: rowCount > 0 && rowCount === this.keys.count ? this.keys.value : undefined,
      frequentKey: this.sampler.mostFrequent(this.#writers.length),
      spills: noted.length > 0 ? noted : undefined,
    };
  }

  #fitsInMemory(): boolean {
    if (this.#spill !== undefined) return false;
    if (this.#io.createMapOutput === undefined || this.#encodedBytes < FILE_BYTES_MIN) return true;
    // The data exists twice while it is being copied, so it is reserved twice.
    if (!this.#io.memory.reserve(this.#encodedBytes)) return false;
    this.#reserved += this.#encodedBytes;
    return true;
  }

  #toMemory(): MapOutput {
    let length = this.#packed?.byteLength ?? 0;
    const lengths = new Map<BlockWriter, number>();
    for (const partition of this.#started) {
      for (const writer of this.#chunksOf(partition)) {
        const bytes = writer.close();
        lengths.set(writer, bytes);
        length += bytes;
      }
    }
    const bytes = this.#io.allocate(length);
    let at = 0;
    return this.#buildOutput(bytes, (packed, writer) => {
      const start = at;
      bytes.set(packed, at);
      at += packed.length;
      if (writer === undefined) return { byteLength: packed.length, checksum: this.#io.crc32(packed) };
      writer.writeTo(bytes.subarray(at, at + lengths.get(writer)!));
      at += lengths.get(writer)!;
      return { byteLength: at - start, checksum: this.#io.crc32(bytes.subarray(start, at)) };
    });
  }

  readonly #readSpilled = (batchIndex: number): Uint8Array => {
    for (const body of (this.#spill as SpillFile).read([batchIndex])) return body;
    throw new Error("assertion failed: a spilled batch is in the spill file");
  };

  #toFile(): MapOutput {
    const sink = (this.#io.createMapOutput as () => MapOutputSink).call(this.#io);
    return this.#buildOutput(sink, (packed, writer) => {
      this.#io.checkCancelled();
      const byteLength = packed.length + (writer?.close() ?? 0);
      let checksum = 0;
      if (packed.length > 0) {
        checksum = this.#io.crc32(packed);
        sink.write(packed);
      }
      for (const piece of writer?.pieces(this.#readSpilled) ?? []) {
        checksum = this.#io.crc32(piece, checksum);
        sink.write(piece);
      }
      return { byteLength, checksum };
    });
  }

  /** Builds the map output and its index. `write` appends the next chunk to `target`: packed rows, then a block. */
  #buildOutput(
    target: Uint8Array | MapOutputSink,
    write: (
      packed: Uint8Array,
      block: BlockWriter | undefined,
    ) => { readonly byteLength: number; readonly checksum: number },
  ): MapOutput {
    const started = this.#partitions();
    const partitions = started.length < this.#writers.length * SPARSE_FRACTION ? started : undefined;
    const count = partitions?.length ?? this.#packed?.rows.length ?? this.#writers.length;
    const offsets = new Float64Array(count + 1);
    const rows = new Float64Array(count);
    const checksums = new Uint32Array(count);
    const chunkOffsets = [0];
    const chunkChecksums: number[] = [];
    for (let segment = 0; segment < count; segment++) {
      const first = chunkChecksums.length;
      let end = offsets[segment]!;
      const partition = partitions === undefined ? segment : partitions[segment]!;
      const packed = this.#packed?.segment(partition, this.#readSpilled) ?? NO_BYTES;
      const blocks = this.#chunksOf(partition);
      rows[segment] = this.#packed?.rows[partition] ?? 0;
      for (let chunk = 0; chunk < blocks.length || (chunk === 0 && packed.length > 0); chunk++) {
        rows[segment]! += blocks[chunk]?.rowCount ?? 0;
        const { byteLength, checksum } = write(chunk === 0 ? packed : NO_BYTES, blocks[chunk]);
        if (byteLength > CHUNK_BYTES_MAX) throw new VolleyError("RECORD_TOO_LARGE", "a record takes more than 4 GiB");
        end += byteLength;
        chunkOffsets.push(end);
        chunkChecksums.push(checksum);
      }
      offsets[segment + 1] = end;
      checksums[segment] =
        blocks.length > 1
          ? this.#io.crc32(new Uint8Array(Uint32Array.from(chunkChecksums.slice(first)).buffer))
          : (chunkChecksums[first] ?? 0);
    }
    const chunks: SegmentChunks | undefined =
      this.#full.size === 0
        ? undefined
        : { offsets: Float64Array.from(chunkOffsets), checksums: Uint32Array.from(chunkChecksums) };
    const bytes = target instanceof Uint8Array ? target : target.close();
    return { bytes, partitions, offsets, rows, checksums, chunks };
  }
}
