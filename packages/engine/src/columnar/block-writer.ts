/**
 * Encodes rows into a block. Rows are buffered until a batch is full; then its columns are inferred and encoded, and
 * the rows are released. The block is assembled by `finish`, because only then are all its row types known. Until then,
 * encoded batches can be spilled with `spill`, which does not affect the output.
 *
 * Rows must not be mutated between `push` and the end of their batch.
 */
import { assert } from "../lib/assert.js";
import { VolleyError } from "../lib/errors.js";
import { RowSampler, sampledSize } from "../lib/memory/row-sampler.js";
import { estimateSize } from "../lib/memory/size-estimate.js";
import type { ColumnType } from "./column-type.js";
import { BlockDictionaries } from "./dictionary/block-dictionaries.js";
import { analyzeColumn, analyzeKeyed, analyzePairs } from "./encode/analyze-column.js";
import { BatchTooLarge } from "./encode/batch-too-large.js";
import { BlockTypes } from "./encode/block-types.js";
import { type ColumnPlan, planAny, planStruct } from "./encode/column-plan.js";
import { type EncodedColumns, encodeColumn } from "./encode/encode-column.js";
import { EncodedBlock, type WrittenBatch } from "./encode/encoded-block.js";
import { hasSharing } from "./encode/find-sharing.js";
import { RecordColumns, type RecordShape } from "./encode/record-columns.js";
import { ValueBuffer } from "./encode/value-buffer.js";
import { BATCH_ROWS_MAX } from "./ipc/arrow-message.js";
import { bodyOf } from "./ipc/batch-layout.js";
import { withSharedKeys } from "./shared-keys.js";
import { pickedColumns } from "./take/picked-columns.js";
import type { ClassRegistry, RowSource } from "./types.js";

export interface BlockWriterOptions {
  /** Maximum number of rows per batch. */
  readonly batchRows?: number | undefined;
  /** Approximate target size of a batch in bytes. The row count is derived from the size of earlier rows. */
  readonly batchBytes?: number | undefined;
  /** Allocates the output of `finish`: `length` bytes, 8-byte aligned. */
  readonly allocate?: ((length: number) => Uint8Array) | undefined;
  /** Allows an object shared by a pair's key and value to be decoded as two separate objects. */
  readonly separateKeys?: boolean | undefined;
  /** Stores a pair's key only once if its value has it too. Such a block must be read with `restoreKeys`. */
  readonly sharesKeys?: boolean | undefined;
  /** Writers that take turns share a sampler, so that each learns of the large rows that another has seen. */
  readonly sampler?: RowSampler | undefined;
  /** Called for each encoded batch with the number of bytes it occupies until the block is assembled. */
  readonly onBatch?: ((bytes: number) => void) | undefined;
  /** Dictionary-encodes repeated strings, for blocks that are read more than once. Such batches cannot be spilled. */
  readonly hasDictionaries?: boolean | undefined;
}

/** Large enough to amortize the per-batch overhead, and small enough for the columns to stay in a core's cache. */
export const BATCH_ROWS = 8192;
const BATCH_BYTES = 1 << 20;
/** Maximum rows in the first batch, which is used to measure the row size. */
const FIRST_BATCH_ROWS = 256;
/** A batch ends early if its rows take this many times its target size on the heap, and at least `BATCH_BYTES`. */
const OVERSIZE_FACTOR = 8;
/** The buffers of a batch are reused for the next one, unless it has more than this many times its target size. */
const REUSED_BATCH_FACTOR = 2;

export class BlockWriter {
  readonly #classes: ClassRegistry;
  readonly #batchRows: number;
  readonly #batchBytes: number;
  readonly #separateKeys: boolean;
  readonly #sharesKeys: boolean;
  readonly #sampler: RowSampler;
  /** The estimated heap size of the buffered rows. */
  #sampledBytes = 0;
  readonly #allocate: (length: number) => Uint8Array;
  readonly #onBatch: ((bytes: number) => void) | undefined;
  readonly #types = new BlockTypes();
  readonly #dictionaries: BlockDictionaries | undefined;
  #batches: WrittenBatch[] = [];
  /** Batches before this index have been spilled. */
  #spilledCount = 0;
  /** Buffers for the next batch. They hold either rows or the keys and values of pairs, never both. */
  readonly #rows = new ValueBuffer();
  readonly #keys = new ValueBuffer();
  readonly #values = new ValueBuffer();
  #bufferedRows = 0;
  #bufferedPairs = 0;
  /** The source batch of the rows that are buffered by index. */
  #selectionSource: RowSource | undefined;
  #selection: number[] = [];
  #selectionReader: ((index: number) => unknown) | undefined;
  /** The last result of `records`. */
  #lastRecords: RecordColumns | undefined;
  /** Rows of the current batch that are buffered field by field. */
  #records: RecordColumns | undefined;
  /** Rows per batch. Starts at 1 so that the first row can be sampled to estimate the row size. */
  #bufferedMax = 1;
  #writtenRows = 0;
  #writtenBytes = 0;
  /** Set by `close`. */
  #closed: EncodedBlock | undefined;

  constructor(classes: ClassRegistry, options: BlockWriterOptions = {}) {
    this.#classes = classes;
    this.#batchRows = options.batchRows ?? BATCH_ROWS;
    this.#batchBytes = options.batchBytes ?? BATCH_BYTES;
    this.#separateKeys = options.separateKeys === true;
    this.#sharesKeys = options.sharesKeys === true;
    this.#sampler = options.sampler ?? new RowSampler();
    this.#allocate = options.allocate ?? ((length) => new Uint8Array(length));
    this.#onBatch = options.onBatch;
    this.#dictionaries = options.hasDictionaries === true ? new BlockDictionaries() : undefined;
    assert(this.#batchRows >= 1 && this.#batchRows <= BATCH_ROWS_MAX, "a batch has from 1 to BATCH_ROWS_MAX rows");
  }

  /** Rows pushed so far. */
  get rowCount(): number {
    return this.#writtenRows + this.#bufferedCount;
  }

  /** Whether the buffer is empty, meaning that all pushed rows have been encoded. */
  get isEmpty(): boolean {
    return this.#bufferedCount === 0;
  }

  get #bufferedCount(): number {
    return this.#bufferedRows + this.#bufferedPairs + this.#selection.length + (this.#records?.count ?? 0);
  }

  /** Size in bytes of the batches encoded so far, before dictionary encoding. Excludes buffered rows. */
  get encodedBytes(): number {
    return this.#writtenBytes;
  }

  /** Adds a row. May throw ROW_NOT_TRANSFERABLE or RECORD_TOO_LARGE for any row of the current batch. */
  push(row: unknown): void {
    if (this.#selection.length > 0) this.#flushSelection();
    if (this.#bufferedPairs > 0) this.flush();
    if (this.#records !== undefined) this.#materializeRecords(this.#records);
    this.#rows.put(this.#bufferedRows, row);
    if (++this.#bufferedRows >= this.#bufferedMax) this.#onFull();
    else if (--this.#sampler.countdown === 0) this.#onSample(sampledSize(row));
  }

  /** Adds the row [key, value] without allocating the pair. */
  pushPair(key: unknown, value: unknown): void {
    if (this.#bufferedPairs === 0 || this.#selection.length > 0) this.flush();
    const at = this.#bufferedPairs++;
    this.#keys.put(at, key);
    this.#values.put(at, value);
    if (at + 1 >= this.#bufferedMax) this.#onFull();
    else if (--this.#sampler.countdown === 0) this.#onSample(sampledSize(key) + sampledSize(value));
  }

  /** Returns column buffers that accept rows field by field. They are reused for the same `shape` object. */
  records(shape: RecordShape): RecordColumns {
    if (this.#lastRecords?.shape !== shape) this.#lastRecords = this.#recordsOf(shape);
    return this.#lastRecords;
  }

  #recordsOf(shape: RecordShape): RecordColumns {
    const full = (records: RecordColumns) => {
      if (records === this.#records) return this.#onFull();
      // The buffered rows have a different shape, so combine them all in one batch.
      if (this.#bufferedRows > 0 || this.#records !== undefined) return this.#materializeRecords(records);
      this.flush();
      this.#records = records;
      if (this.#bufferedMax === 1) this.#onFull();
      if (records === this.#records) records.room = this.#bufferedMax;
    };
    const sampling = { sampler: this.#sampler, onSample: (bytes: number) => this.#onSample(bytes) };
    return new RecordColumns(shape, full, this.#dictionaries !== undefined, sampling);
  }

  /** Falls back to materializing the records as ordinary rows. */
  #materializeRecords(records: RecordColumns): void {
    const rows = records.rows();
    records.clear();
    if (records === this.#records) this.#records = undefined;
    this.pushAll(rows);
  }

  /**
   * Adds a row of `batch` by index. If many unmodified rows are added this way, their columns are copied without
   * materializing the rows.
   */
  pushRow(batch: RowSource, index: number): void {
    if (batch !== this.#selectionSource) {
      this.#flushSelection();
      this.#selectionSource = batch;
      this.#selectionReader = undefined;
    }
    this.#selection.push(index);
  }

  /**
   * Adds a batch of [key, value] rows, or of keys alone, from an existing key column. The values may be a column plan,
   * an array or, for numbers, a typed array.
   */
  pushKeyed(keys: ColumnPlan, values: ArrayLike<unknown> | ColumnPlan | undefined): void {
    this.flush();
    if (values === undefined) this.#writePlan(keys);
    else if ("type" in values) this.#writePlan(planStruct(undefined, [keys, values], keys.count));
    else this.#writePairs(keys, values, () => analyzeKeyed(keys, values, this.#classes));
    this.#written(keys.count);
  }

  /**
   * Adds a batch that is already stored in columns of `type`. `copyAs` copies them as a compatible type or returns
   * undefined. Returns false, having added nothing, if the rows must be pushed as values instead.
   */
  pushColumns(type: ColumnType, rowCount: number, copyAs: (type: ColumnType) => EncodedColumns | undefined): boolean {
    if (!this.#types.takes(type)) return false;
    this.flush();
    const variant = this.#types.indexFor(type);
    const columns = copyAs(this.#types.all[variant]!);
    if (columns === undefined) return false;
    this.#add(rowCount, variant, columns);
    this.#written(rowCount);
    return true;
  }

  /** Adds an array of rows. */
  pushAll(rows: readonly unknown[]): void {
    for (let i = 0; i < rows.length; i++) this.push(rows[i]);
  }

  /** Returns the block. The writer cannot be used afterwards. */
  finish(): Uint8Array {
    const block = this.#allocate(this.close());
    this.writeTo(block);
    return block;
  }

  /**
   * Closes the block without writing it and returns its length in bytes, a multiple of 8. Lets the caller pack many
   * blocks into one buffer.
   */
  close(): number {
    assert(this.#closed === undefined, "a block is finished once");
    this.flush();
    this.#clearBuffers();
    this.#selectionSource = undefined;
    this.#selectionReader = undefined;
    this.#closed = new EncodedBlock(this.#types.all, this.#batches, this.#dictionaries);
    this.#batches = [];
    return this.#closed.length;
  }

  /**
   * Spills and releases the batches encoded so far. `write` receives each batch body and returns the handle that
   * `pieces` uses to read it back.
   */
  spill(write: (body: Uint8Array) => number): void {
    assert(
      this.#dictionaries === undefined,
      "a block with dictionaries is not spilled, because its indices are finalized on close",
    );
    for (; this.#spilledCount < this.#batches.length; this.#spilledCount++) {
      const batch = this.#batches[this.#spilledCount]!;
      const { nodes, buffers } = batch.columns;
      batch.spillHandle = write(bodyOf(buffers as readonly ArrayBufferView[]));
      batch.columns = { nodes, buffers: buffers.map(({ byteLength }) => ({ byteLength })) };
    }
  }

  /** Writes the closed block to `target`. See EncodedBlock. */
  writeTo(target: Uint8Array): void {
    assert(this.#closed !== undefined, "a block is closed before it is written");
    this.#closed.writeTo(target);
  }

  /** Yields the closed block in chunks. See EncodedBlock. */
  pieces(read: (spillHandle: number) => Uint8Array): Generator<Uint8Array> {
    assert(this.#closed !== undefined, "a block is closed before its chunks are read");
    return this.#closed.pieces(read);
  }

  #onFull(): void {
    if (this.#writtenRows > 0 || this.#bufferedMax > 1) return this.flush();
    const waits = this.#bufferedRows > 0 ? [this.#rows.first] : this.#records?.rows();
    const first = waits === undefined ? [this.#keys.first, this.#values.first] : waits[0];
    this.#bufferedMax = this.#rowsOfBatch(estimateSize(first), FIRST_BATCH_ROWS);
    if (this.#bufferedMax === 1) this.flush();
  }

  #onSample(rowBytes: number): void {
    this.#sampledBytes += rowBytes * this.#sampler.record(rowBytes);
    if (this.#sampledBytes >= Math.max(BATCH_BYTES, OVERSIZE_FACTOR * this.#batchBytes)) this.flush();
  }

  #rowsOfBatch(bytesPerRow: number, most: number): number {
    return Math.min(most, this.#batchRows, Math.max(1, Math.floor(this.#batchBytes / Math.max(1, bytesPerRow))));
  }

  /** Encodes the buffered rows or pairs as batches. */
  flush(): void {
    this.#flushSelection();
    const rows = this.#bufferedRows;
    const pairs = this.#bufferedPairs;
    const bytesBefore = this.#writtenBytes;
    this.#bufferedRows = 0;
    this.#bufferedPairs = 0;
    this.#sampledBytes = 0;
    if (rows > 0) this.#writeBatch(this.#rows.take(rows) as readonly unknown[]);
    if (pairs > 0) {
      const keys = this.#keys.take(pairs);
      const values = this.#values.take(pairs);
      this.#writePairs({ values: keys }, values, () => analyzePairs(keys, values, pairs, this.#classes));
    }
    const records = this.#records;
    this.#records = undefined;
    if (records !== undefined)
      this.#writeParts(
        () => records.analyze(this.#classes),
        () => records.rows(),
      );
    const count = rows + pairs + (records?.count ?? 0);
    records?.clear();
    if (count > 0) this.#written(count);
    // The buffers keep their last rows alive, which no budget counts, and a shuffle has a writer for each of its chunks.
    if (this.#writtenBytes - bytesBefore > REUSED_BATCH_FACTOR * this.#batchBytes) this.#clearBuffers();
  }

  #clearBuffers(): void {
    for (const buffer of [this.#rows, this.#keys, this.#values]) buffer.clear();
  }

  #flushSelection(): void {
    const batch = this.#selectionSource;
    const picks = this.#selection;
    if (batch === undefined || picks.length === 0) return;
    this.#selection = [];
    const picked = pickedColumns(batch, picks);
    if (picked !== undefined && this.pushColumns(picked.type, picks.length, (type) => picked.copyAs(type))) return;
    this.#selectionReader ??= batch.rowReader();
    for (const index of picks) this.push(this.#selectionReader(index));
  }

  #written(rows: number): void {
    this.#writtenRows += rows;
    this.#bufferedMax = this.#rowsOfBatch(this.#writtenBytes / this.#writtenRows, this.#batchRows);
  }

  #writePlan(plan: ColumnPlan): void {
    if (this.#fits(plan)) this.#write(plan);
    else this.#writeBatch(plan.values);
  }

  #writePairs(keys: { values: ArrayLike<unknown> }, values: ArrayLike<unknown>, analyze: () => ColumnPlan): void {
    this.#writeParts(analyze, () => Array.from(values, (value, index) => [keys.values[index], value]));
  }

  /** Writes rows that were never materialized. `rows` materializes them if the columns cannot be used. */
  #writeParts(analyze: () => ColumnPlan, rows: () => readonly unknown[]): void {
    try {
      const plan = this.#sharesKeys ? withSharedKeys(analyze()) : analyze();
      if (this.#fits(plan)) return this.#write(plan);
    } catch (error) {
      if (!(error instanceof BatchTooLarge)) throw error;
    }
    this.#writeBatch(rows());
  }

  #writeBatch(rows: readonly unknown[]): void {
    try {
      const plan = analyzeColumn(rows, rows.length, this.#classes);
      this.#write(this.#fits(plan) ? plan : planAny(rows, rows.length, true));
    } catch (error) {
      if (!(error instanceof BatchTooLarge)) throw error;
      this.#writeHalves(rows);
    }
  }

  #write(plan: ColumnPlan): void {
    const variant = this.#types.indexFor(plan.type);
    this.#add(plan.count, variant, encodeColumn(plan, this.#types.all[variant]!, this.#classes));
  }

  #add(rowCount: number, variant: number, columns: EncodedColumns): void {
    this.#batches.push({ rowCount, variant, columns, spillHandle: undefined });
    const bytes = this.#dictionaries?.encode(this.#types.all[variant]!, variant, columns);
    this.#writtenBytes += bytes ?? byteLengthOf(columns);
    this.#onBatch?.(byteLengthOf(columns));
  }

  #writeHalves(rows: readonly unknown[]): void {
    if (rows.length === 1) throw new VolleyError("RECORD_TOO_LARGE", "a record exceeds 2 GiB in one of its columns");
    const half = rows.length >> 1;
    this.#writeBatch(rows.slice(0, half));
    this.#writeBatch(rows.slice(half));
  }

  /** Whether the batch can be written with its inferred columns instead of as kind `any`. */
  #fits(plan: ColumnPlan): boolean {
    return this.#types.takes(plan.type) && !hasSharing(plan, this.#separateKeys);
  }
}

function byteLengthOf({ buffers }: EncodedColumns): number {
  let bytes = 0;
  for (const buffer of buffers) bytes += buffer.byteLength;
  return bytes;
}

/** Encodes rows as a single block. */
export function encodeRows(
  rows: Iterable<unknown>,
  classes: ClassRegistry,
  options: BlockWriterOptions = {},
): Uint8Array {
  const writer = new BlockWriter(classes, options);
  if (Array.isArray(rows)) {
    writer.pushAll(rows);
  } else {
    for (const row of rows) writer.push(row);
  }
  return writer.finish();
}
