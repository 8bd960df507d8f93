/**
 * Rows to a block. Rows wait until a batch is full; then its columns are inferred and encoded, and the rows are let go. The block is laid
 * down by `finish`, since only then all its row types are known. Encoded batches may meanwhile lie elsewhere (`putAway`): the block's bytes are the same.
 *
 * Rows must not be changed between `push` and the end of their batch.
 */
import { assert } from "../lib/assert.js";
import { estimateSize } from "../lib/size-estimate.js";
import { VolleyError } from "../wire/errors.js";
import { analyzeColumn, analyzeKeyed, analyzePairs } from "./analyze-column.js";
import { BATCH_ROWS_MAX } from "./arrow-message.js";
import { bodyOf } from "./batch-layout.js";
import { BatchTooLarge } from "./batch-too-large.js";
import { BlockDictionaries } from "./block-dictionaries.js";
import { BlockTypes } from "./block-types.js";
import { ClosedBlock, type WrittenBatch } from "./closed-block.js";
import { type ColumnPlan, planAny, planParts } from "./column-plan.js";
import type { ColumnType } from "./column-type.js";
import { type EncodedColumns, encodeColumn } from "./encode-column.js";
import { hasSharing } from "./find-sharing.js";
import { pickedColumns } from "./picked-columns.js";
import { RecordColumns, type RecordShape } from "./record-columns.js";
import type { ClassRegistry, RowSource } from "./types.js";
import { WaitingValues } from "./waiting-values.js";

export interface BlockWriterOptions {
  /** Most rows of a batch. */
  readonly batchRows?: number | undefined;
  /** Bytes that a batch should have, roughly; the rows of a batch follow from the size of the rows before. */
  readonly batchBytes?: number | undefined;
  /** Where `finish` puts the block: `length` bytes at a multiple of 8. */
  readonly allocate?: ((length: number) => Uint8Array) | undefined;
  /** An object that the key and the value of a pair share may come back as two. */
  readonly keysApart?: boolean | undefined;
  /** Told of each batch that has been encoded: how many bytes it takes until the block is laid down. */
  readonly onBatch?: ((bytes: number) => void) | undefined;
  /** Texts that repeat are there once, and rows have their numbers: for blocks that are read more than once. No batch of them can be put away. */
  readonly hasDictionaries?: boolean | undefined;
}

/** Large enough that the fixed cost of a batch is nothing, small enough that its columns stay in a core's cache. */
export const BATCH_ROWS = 8192;
const BATCH_BYTES = 1 << 20;
/** Most rows of the first batch: it teaches how large rows are. */
const FIRST_BATCH_ROWS = 256;
export class BlockWriter {
  readonly #classes: ClassRegistry;
  readonly #batchRows: number;
  readonly #batchBytes: number;
  readonly #keysApart: boolean;
  readonly #allocate: (length: number) => Uint8Array;
  readonly #onBatch: ((bytes: number) => void) | undefined;
  readonly #types = new BlockTypes();
  readonly #dictionaries: BlockDictionaries | undefined;
  #batches: WrittenBatch[] = [];
  /** Batches before this one have been put away. */
  #awayCount = 0;
  /** Rows that wait to become a batch, or the keys and values of pairs: there are never both. */
  readonly #rows = new WaitingValues();
  readonly #keys = new WaitingValues();
  readonly #values = new WaitingValues();
  #waitingRows = 0;
  #waitingPairs = 0;
  /** Rows of this batch wait by their indices. */
  #picksOf: RowSource | undefined;
  #picks: number[] = [];
  #pickReader: ((index: number) => unknown) | undefined;
  /** What `records` gave last. */
  #shaped: RecordColumns | undefined;
  /** Rows of this batch wait by their properties. */
  #records: RecordColumns | undefined;
  /** Rows that make a batch. 1 before the first row: it is looked at to guess how large rows are. */
  #waitingMax = 1;
  #writtenRows = 0;
  #writtenBytes = 0;
  /** Set by `close`. */
  #closed: ClosedBlock | undefined;

  constructor(classes: ClassRegistry, options: BlockWriterOptions = {}) {
    this.#classes = classes;
    this.#batchRows = options.batchRows ?? BATCH_ROWS;
    this.#batchBytes = options.batchBytes ?? BATCH_BYTES;
    this.#keysApart = options.keysApart === true;
    this.#allocate = options.allocate ?? ((length) => new Uint8Array(length));
    this.#onBatch = options.onBatch;
    this.#dictionaries = options.hasDictionaries === true ? new BlockDictionaries() : undefined;
    assert(this.#batchRows >= 1 && this.#batchRows <= BATCH_ROWS_MAX, "a batch has from 1 to BATCH_ROWS_MAX rows");
  }

  /** Rows pushed so far. */
  get rowCount(): number {
    return this.#writtenRows + this.#waiting;
  }

  /** No row waits: all that were pushed are written down. */
  get isEmpty(): boolean {
    return this.#waiting === 0;
  }

  get #waiting(): number {
    return this.#waitingRows + this.#waitingPairs + this.#picks.length + (this.#records?.count ?? 0);
  }

  /** Bytes of the batches encoded so far, as if no text had a code; rows that wait are not counted. */
  get encodedBytes(): number {
    return this.#writtenBytes;
  }

  /** Takes a row. Throws, for a row of the batch, ROW_NOT_TRANSFERABLE or RECORD_TOO_LARGE. */
  push(row: unknown): void {
    if (this.#picks.length > 0) this.#takePicks();
    if (this.#waitingPairs > 0) this.flush();
    if (this.#records !== undefined) this.#takeRecords(this.#records);
    this.#rows.put(this.#waitingRows, row);
    if (++this.#waitingRows >= this.#waitingMax) this.#full();
  }

  /** Takes the row [key, value] without making it. */
  pushPair(key: unknown, value: unknown): void {
    if (this.#waitingPairs === 0 || this.#picks.length > 0) this.flush();
    const at = this.#waitingPairs++;
    this.#keys.put(at, key);
    this.#values.put(at, value);
    if (at + 1 >= this.#waitingMax) this.#full();
  }

  /** Where rows can be put value by value. The same for the same object. */
  records(shape: RecordShape): RecordColumns {
    if (this.#shaped?.shape !== shape) this.#shaped = this.#recordsOf(shape);
    return this.#shaped;
  }

  #recordsOf(shape: RecordShape): RecordColumns {
    const full = (records: RecordColumns) => {
      if (records === this.#records) return this.#full();
      // Rows that wait are of other properties: all become one batch.
      if (this.#waitingRows > 0 || this.#records !== undefined) return this.#takeRecords(records);
      this.flush();
      this.#records = records;
      if (this.#waitingMax === 1) this.#full();
      if (records === this.#records) records.room = this.#waitingMax;
    };
    return new RecordColumns(shape, full, this.#dictionaries !== undefined);
  }

  /** Takes them as rows after all. */
  #takeRecords(records: RecordColumns): void {
    const rows = records.rows();
    records.clear();
    if (records === this.#records) this.#records = undefined;
    this.pushAll(rows);
  }

  /** Takes a row of a batch by its index. Where it is one of many that nobody has changed, columns are copied, and it is never made. */
  pushRow(batch: RowSource, index: number): void {
    if (batch !== this.#picksOf) {
      this.#takePicks();
      [this.#picksOf, this.#pickReader] = [batch, undefined];
    }
    this.#picks.push(index);
  }

  /** Takes a batch: rows [key, value], or keys alone, whose keys are a column already. Values that are numbers may be a typed array, any values a column. */
  pushKeyed(keys: ColumnPlan, values: ArrayLike<unknown> | ColumnPlan | undefined): void {
    this.flush();
    if (values === undefined) this.#writePlan(keys);
    else if ("type" in values) this.#writePlan(planParts(undefined, [keys, values], keys.count));
    else this.#writePairs(keys, values, () => analyzeKeyed(keys, values, this.#classes));
    this.#written(keys.count);
  }

  /** Takes a batch whose rows lie in columns of `type`; `copyAs` gives them as a type that holds it, or undefined. False where they must come as values: nothing is taken then. */
  pushColumns(type: ColumnType, rowCount: number, copyAs: (type: ColumnType) => EncodedColumns | undefined): boolean {
    if (!this.#types.takes(type)) return false;
    this.flush();
    const variant = this.#types.indexFor(type);
    const columns = copyAs(this.#types.all[variant] as ColumnType);
    if (columns === undefined) return false;
    this.#add(rowCount, variant, columns);
    this.#written(rowCount);
    return true;
  }

  /** Takes rows that are an array already. */
  pushAll(rows: readonly unknown[]): void {
    for (let i = 0; i < rows.length; i++) this.push(rows[i]);
  }

  /** The block. The writer is of no use afterwards. */
  finish(): Uint8Array {
    const block = this.#allocate(this.close());
    this.layDown(block);
    return block;
  }

  /** Ends the block without writing it down; returns its length in bytes, a multiple of 8. For who puts many blocks into one buffer. */
  close(): number {
    assert(this.#closed === undefined, "a block is finished once");
    this.flush();
    for (const waiting of [this.#rows, this.#keys, this.#values]) waiting.clear();
    [this.#picksOf, this.#pickReader] = [undefined, undefined];
    this.#closed = new ClosedBlock(this.#types.all, this.#batches, this.#dictionaries);
    this.#batches = [];
    return this.#closed.length;
  }

  /**
   * Lets go of the batches encoded so far: `write` takes the body of each, which is gone afterwards, and says under which number `pieces` gets it
   * back.
   */
  putAway(write: (body: Uint8Array) => number): void {
    assert(this.#dictionaries === undefined, "codes are put into their last form when the block is closed");
    for (; this.#awayCount < this.#batches.length; this.#awayCount++) {
      const batch = this.#batches[this.#awayCount] as WrittenBatch;
      const { nodes, buffers } = batch.columns;
      batch.place = write(bodyOf(buffers as readonly ArrayBufferView[]));
      batch.columns = { nodes, buffers: buffers.map(({ byteLength }) => ({ byteLength })) };
    }
  }

  /** Writes the closed block down: see ClosedBlock. */
  layDown(target: Uint8Array): void {
    assert(this.#closed !== undefined, "a block is closed before it is written down");
    this.#closed.layDown(target);
  }

  /** The closed block piece by piece: see ClosedBlock. */
  pieces(read: (place: number) => Uint8Array): Generator<Uint8Array> {
    assert(this.#closed !== undefined, "a block is closed before it is given out");
    return this.#closed.pieces(read);
  }

  #full(): void {
    if (this.#writtenRows > 0 || this.#waitingMax > 1) return this.flush();
    const waits = this.#waitingRows > 0 ? [this.#rows.first] : this.#records?.rows();
    const first = waits === undefined ? [this.#keys.first, this.#values.first] : waits[0];
    this.#waitingMax = this.#rowsOfBatch(estimateSize(first), FIRST_BATCH_ROWS);
    if (this.#waitingMax === 1) this.flush();
  }

  #rowsOfBatch(bytesPerRow: number, most: number): number {
    return Math.min(most, this.#batchRows, Math.max(1, Math.floor(this.#batchBytes / Math.max(1, bytesPerRow))));
  }

  /** The rows or the pairs that wait become batches. */
  flush(): void {
    this.#takePicks();
    const [rows, pairs] = [this.#waitingRows, this.#waitingPairs];
    [this.#waitingRows, this.#waitingPairs] = [0, 0];
    if (rows > 0) this.#writeBatch(this.#rows.take(rows) as readonly unknown[]);
    if (pairs > 0) {
      const [keys, values] = [this.#keys.take(pairs), this.#values.take(pairs)];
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
  }

  #takePicks(): void {
    const [batch, picks] = [this.#picksOf, this.#picks];
    if (batch === undefined || picks.length === 0) return;
    this.#picks = [];
    const picked = pickedColumns(batch, picks);
    if (picked !== undefined && this.pushColumns(picked.type, picks.length, (type) => picked.copyAs(type))) return;
    this.#pickReader ??= batch.rowReader();
    for (const index of picks) this.push(this.#pickReader(index));
  }

  #written(rows: number): void {
    this.#writtenRows += rows;
    this.#waitingMax = this.#rowsOfBatch(this.#writtenBytes / this.#writtenRows, this.#batchRows);
  }

  #writePlan(plan: ColumnPlan): void {
    if (this.#fits(plan)) this.#write(plan);
    else this.#writeBatch(plan.values);
  }

  #writePairs(keys: { values: ArrayLike<unknown> }, values: ArrayLike<unknown>, analyze: () => ColumnPlan): void {
    this.#writeParts(analyze, () => Array.from(values, (value, index) => [keys.values[index], value]));
  }

  /** Writes rows that were never made; `rows` makes them, where columns will not do. */
  #writeParts(analyze: () => ColumnPlan, rows: () => readonly unknown[]): void {
    try {
      const plan = analyze();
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
    this.#add(plan.count, variant, encodeColumn(plan, this.#types.all[variant] as ColumnType, this.#classes));
  }

  #add(rowCount: number, variant: number, columns: EncodedColumns): void {
    this.#batches.push({ rowCount, variant, columns, place: undefined });
    const bytes = this.#dictionaries?.encode(this.#types.all[variant] as ColumnType, variant, columns);
    this.#writtenBytes += bytes ?? byteLengthOf(columns);
    this.#onBatch?.(byteLengthOf(columns));
  }

  #writeHalves(rows: readonly unknown[]): void {
    if (rows.length === 1)
      throw new VolleyError("RECORD_TOO_LARGE", "a record takes more than 2 GiB in one of its columns");
    const half = rows.length >> 1;
    this.#writeBatch(rows.slice(0, half));
    this.#writeBatch(rows.slice(half));
  }

  /** May a batch be written as the columns that were found, and not as kind any? */
  #fits(plan: ColumnPlan): boolean {
    return this.#types.takes(plan.type) && !hasSharing(plan, this.#keysApart);
  }
}

function byteLengthOf({ buffers }: EncodedColumns): number {
  let bytes = 0;
  for (const buffer of buffers) bytes += buffer.byteLength;
  return bytes;
}

/** The block of some rows. */
export function encodeRows(
  rows: Iterable<unknown>,
  classes: ClassRegistry,
  options: BlockWriterOptions = {},
): Uint8Array {
  const writer = new BlockWriter(classes, options);
  if (Array.isArray(rows)) writer.pushAll(rows);
  else for (const row of rows) writer.push(row);
  return writer.finish();
}
