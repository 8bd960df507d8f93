/**
 * The format of small segments. An Arrow stream per segment costs about 470 bytes and as much time as a thousand rows,
 * which dominates a wide shuffle. So a map task encodes runs of rows together, sorts the columns by partition, and
 * gives each segment its slice of each run (column-slices.ts). A reducer joins consecutive slices into one batch.
 *
 * The schemas are stored once, in an extra segment after that of the last partition. A slice names its schema by a
 * hash, so a slot reads that segment only when it meets a new schema.
 *
 * A segment is a sequence of slices, followed by Arrow streams if the task had more rows. Each slice is padded to 8
 * bytes and starts with its row count, the map partition and the index of the schema segment as uint32s, and the hash.
 */

import { countRows, readBatches } from "../../columnar/block-reader.js";
import { BATCH_ROWS, BlockWriter, type BlockWriterOptions } from "../../columnar/block-writer.js";
import { ColumnBatch, shapeOf, VALUE_SHAPE } from "../../columnar/column-batch.js";
import type { ColumnType } from "../../columnar/column-type.js";
import { locateColumn } from "../../columnar/decode/column-location.js";
import { type BuiltColumns, InMemorySource } from "../../columnar/decode/column-source.js";
import { ColumnDecoder } from "../../columnar/decode/decode-column.js";
import { BATCH_ROWS_MAX, CONTINUATION, padded, readMessage } from "../../columnar/ipc/arrow-message.js";
import { isFlatType } from "../../columnar/ipc/arrow-schema.js";
import { corruptBlock } from "../../columnar/ipc/flatbuffer-reader.js";
import { decodeSchema } from "../../columnar/ipc/read-schema.js";
import { schemaBytes } from "../../columnar/ipc/schema-bytes.js";
import { type ColumnPiece, rowsOf } from "../../columnar/take/column-pieces.js";
import { ByteCursor, SliceJoiner, SliceWriter } from "../../columnar/take/column-slices.js";
import { columnGather } from "../../columnar/take/gather-columns.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { hashKey } from "../../lib/keys/hash.js";
import type { TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { sortByPartition } from "./sort-by-partition.js";

const HEADER_BYTES = 20;
/** Beyond these averages per partition, an Arrow stream amortizes its overhead. */
const SEGMENT_BYTES_MAX = 16 << 10;
const SEGMENT_ROWS_MAX = 1 << 10;
/** A run is sorted in memory, so its size is limited too. A segment's slices are one chunk, and have the same limit. */
const RUN_BYTES_MAX = 4 << 20;
/** Small enough that the limits above are noticed in time. */
const ENCODED_BATCH_BYTES = 256 << 10;
const JOINED_BATCH_BYTES = 1 << 20;
const SCHEMAS_MAX = 256;
const hashToType = new Map<number, ColumnType>();

/** One run, with its slices of every segment. Segment `numPartitions` holds the schemas. */
export interface PackedSegments {
  readonly bytes: Uint8Array;
  /** Byte offsets into `bytes`, one more than there are segments. */
  readonly offsets: Uint32Array;
  readonly rows: Uint32Array;
}

/** Whether the segments are still small enough for another run to be packed. */
export function isWorthPacking(
  packed: { readonly rowCount: number; readonly byteLength: number; readonly segmentBytesMax: number },
  numPartitions: number,
): boolean {
  return (
    packed.rowCount < numPartitions * SEGMENT_ROWS_MAX &&
    packed.byteLength < numPartitions * SEGMENT_BYTES_MAX &&
    packed.segmentBytesMax < RUN_BYTES_MAX
  );
}

/** Encodes the rows of all partitions in one block, and remembers the partition of each row. */
export class SegmentPacker {
  readonly #io: TaskIo;
  readonly #classes: ClassRegistry;
  readonly #numPartitions: number;
  readonly #writer: BlockWriter;
  readonly #rowsMax: number;
  readonly #bytesMax: number;
  #partitions = new Uint32Array(256);

  constructor(io: TaskIo, classes: ClassRegistry, numPartitions: number, keys: BlockWriterOptions) {
    this.#io = io;
    this.#classes = classes;
    this.#numPartitions = numPartitions;
    this.#rowsMax = Math.min(BATCH_ROWS_MAX, numPartitions * SEGMENT_ROWS_MAX);
    this.#bytesMax = Math.min(RUN_BYTES_MAX, numPartitions * SEGMENT_BYTES_MAX);
    const onBatch = () => io.checkCancelled();
    this.#writer = new BlockWriter(classes, { ...keys, batchBytes: ENCODED_BATCH_BYTES, onBatch });
  }

  /** Returns the writer for one row of `partition`, or undefined if the packer is full. */
  writerOf(partition: number): BlockWriter | undefined {
    const at = this.#writer.rowCount;
    if (!this.#makeRoom(at + 1)) return undefined;
    this.#partitions[at] = partition;
    return this.#writer;
  }

  /** Like `writerOf`, for one row per entry of `partitions`. */
  writerOfAll(partitions: Uint32Array): BlockWriter | undefined {
    const at = this.#writer.rowCount;
    if (!this.#makeRoom(at + partitions.length)) return undefined;
    this.#partitions.set(partitions, at);
    return this.#writer;
  }

  #makeRoom(rowCount: number): boolean {
    if (rowCount > this.#rowsMax || this.#writer.encodedBytes >= this.#bytesMax) return false;
    if (rowCount > this.#partitions.length) {
      const larger = new Uint32Array(rowCount * 2);
      larger.set(this.#partitions);
      this.#partitions = larger;
    }
    return true;
  }

  /** Returns undefined if there are no rows. */
  finish(): PackedSegments | undefined {
    if (this.#writer.rowCount === 0) return undefined;
    const runs = this.#sortedRuns();
    const schemas = new Set(runs.map(({ schema }) => schema));
    let bytesMax = 0;
    for (const { slices, rowCount } of runs) {
      const count = Math.min(rowCount, this.#numPartitions + Math.ceil(rowCount / BATCH_ROWS));
      bytesMax += slices.bytesMax(count) + count * (HEADER_BYTES + 8);
    }
    for (const schema of schemas) bytesMax += schema.length;
    const out = new ByteCursor(new Uint8Array(bytesMax));
    const offsets = new Uint32Array(this.#numPartitions + 2);
    const rows = new Uint32Array(this.#numPartitions + 1);
    for (let partition = 0; partition < this.#numPartitions; partition++) {
      for (const run of runs) {
        const from = partition === 0 ? 0 : run.ends[partition - 1]!;
        const end = run.ends[partition]!;
        for (let at = from; at < end; at += BATCH_ROWS) this.#writeSlice(run, at, Math.min(end, at + BATCH_ROWS), out);
        rows[partition]! += end - from;
      }
      offsets[partition + 1] = out.at;
    }
    for (const schema of schemas) out.copy(new ByteCursor(schema), 0, schema.length);
    offsets[this.#numPartitions + 1] = out.at;
    return { bytes: out.bytes.subarray(0, out.at), offsets, rows };
  }

  #writeSlice({ slices, hash }: SortedRun, from: number, until: number, out: ByteCursor): void {
    const { view } = out;
    const at = out.skip(HEADER_BYTES);
    view.setUint32(at, until - from, true);
    view.setUint32(at + 4, this.#io.partition, true);
    view.setUint32(at + 8, this.#numPartitions, true);
    view.setFloat64(at + 12, hash, true);
    slices.write(from, until, out);
    out.at = padded(out.at);
  }

  /** Sorts each run of batches that have the same type. There is usually one run. */
  #sortedRuns(): SortedRun[] {
    const runs: ColumnPiece[][] = [];
    for (const batch of readBatches(this.#writer.finish(), this.#classes)) {
      const { location, decoder, rowCount: count } = batch as ColumnBatch;
      if (runs.at(-1)?.[0]?.location !== location) runs.push([]);
      runs.at(-1)!.push({ parts: decoder.parts, location, count });
    }
    let from = 0;
    return runs.map((pieces) => {
      const { type } = pieces[0]!.location;
      const rowCount = rowsOf(pieces);
      const { slots, ends } = sortByPartition(this.#partitions.subarray(from, from + rowCount), this.#numPartitions);
      from += rowCount;
      const columns: BuiltColumns = { nodes: [], buffers: [] };
      columnGather(pieces, type, { order: slots })(slots, columns, 0);
      const schema = schemaBytes([type], isFlatType(type));
      return { slices: new SliceWriter(type, columns), rowCount, ends, schema, hash: hashOf(schema, this.#io) };
    });
  }
}

interface SortedRun {
  readonly slices: SliceWriter;
  readonly rowCount: number;
  /** The end row of each partition. */
  readonly ends: Uint32Array;
  readonly schema: Uint8Array;
  readonly hash: number;
}

/** Returns 53 bits. A slot holds at most SCHEMAS_MAX schemas, so a collision is less likely than an undetected bit error. */
function hashOf(schema: Uint8Array, io: TaskIo): number {
  return (io.crc32(schema) >>> 0) * 2 ** 21 + (hashKey(schema) >>> 11);
}

export interface ReducePartition {
  readonly shuffleId: number;
  readonly partition: number;
  /** Set if only the rows of the map partitions [from, until) are read. */
  readonly mapRange?: readonly [number, number] | undefined;
}

/** Yields the batches of a reduce partition's segments in order. Throws BLOCK_CORRUPT. */
export function* readSegmentBatches(
  io: TaskIo,
  classes: ClassRegistry,
  { shuffleId, partition, mapRange }: ReducePartition,
  zeroCopy: boolean,
): Generator<BatchView> {
  let joiner: SliceJoiner | undefined;
  let joinerHash = 0;
  for (const bytes of io.readSegments(shuffleId, partition, mapRange)) {
    io.checkCancelled();
    io.metrics.shuffleBytesRead += bytes.byteLength;
    const source = new ByteCursor(bytes);
    while (source.at + HEADER_BYTES <= bytes.length && source.view.getUint32(source.at, true) !== CONTINUATION) {
      const at = source.skip(HEADER_BYTES);
      const rowCount = source.view.getUint32(at, true);
      const hash = source.view.getFloat64(at + 12, true);
      if (rowCount > BATCH_ROWS) throw corruptBlock("too many rows in a batch");
      if (
        joiner === undefined ||
        hash !== joinerHash ||
        joiner.rowCount + rowCount > BATCH_ROWS ||
        joiner.byteLength >= JOINED_BATCH_BYTES
      ) {
        if (joiner !== undefined) yield joinedBatch(joiner, classes, zeroCopy);
        const mapPartition = source.view.getUint32(at + 4, true);
        const segment = source.view.getUint32(at + 8, true);
        if (!hashToType.has(hash))
          loadSchemas(io, io.readSegments(shuffleId, segment, [mapPartition, mapPartition + 1]));
        const type = hashToType.get(hash);
        if (type === undefined) throw corruptBlock("its map output does not have its schema");
        joiner = new SliceJoiner(type);
        joinerHash = hash;
      }
      joiner.add(source, rowCount);
      source.at = padded(source.at);
    }
    if (source.at >= bytes.length) continue;
    if (joiner !== undefined) yield joinedBatch(joiner, classes, zeroCopy);
    joiner = undefined;
    const block = bytes.subarray(source.at);
    currentScan().startBlock(countRows(block));
    yield* readBatches(block, classes, zeroCopy);
  }
  if (joiner !== undefined) yield joinedBatch(joiner, classes, zeroCopy);
}

function loadSchemas(io: TaskIo, segments: Iterable<Uint8Array>): void {
  if (hashToType.size >= SCHEMAS_MAX) hashToType.clear();
  for (const bytes of segments) {
    const { view } = new ByteCursor(bytes);
    for (let at = 0; at < bytes.length;) {
      const message = readMessage(bytes, view, at);
      const type = message && decodeSchema(message.metadata).variants[0];
      if (message === undefined || type === undefined) throw corruptBlock("it has no schema");
      hashToType.set(hashOf(bytes.subarray(at, message.bodyStart), io), type);
      at = message.bodyStart;
    }
  }
}

function joinedBatch(joiner: SliceJoiner, classes: ClassRegistry, zeroCopy: boolean): BatchView {
  const { type, rowCount } = joiner;
  // Copy now, so that a batch that is kept does not keep the segments in memory.
  const columns: BuiltColumns = { nodes: [], buffers: [] };
  joiner.finish(columns);
  const decoder = new ColumnDecoder(InMemorySource.of(columns), classes, zeroCopy);
  const location = locateColumn(type, 0, 0);
  return new ColumnBatch(rowCount, decoder.parts.hasNulls(location) ? VALUE_SHAPE : shapeOf(type), location, decoder);
}
