/**
 * Buffers shuffle pairs whose values are stored in columnar batches. Only each pair's key and row position are
 * recorded, and the value columns are copied to each partition without materializing the values. Values are
 * materialized only if they were already decoded and may have been mutated, or if the batches have incompatible
 * columns.
 *
 * Gain: 2.6x in CPU time on repartitioning or sorting 400,000 cached records of ten fields. Disabling
 * `lateMaterialization` switches it off.
 */

import { BATCH_ROWS, type BlockWriter } from "../../columnar/block-writer.js";
import { ColumnBatch, childOf } from "../../columnar/column-batch.js";
import {
  type ColumnType,
  cloneType,
  depthOf,
  isImmutable,
  mergeTypes,
  type StructType,
  TYPE_DEPTH_MAX,
  widenNulls,
} from "../../columnar/column-type.js";
import { timeAt } from "../../columnar/decode/column-buffers.js";
import { locateColumn } from "../../columnar/decode/column-location.js";
import { type BuiltColumns, InMemorySource } from "../../columnar/decode/column-source.js";
import { ColumnDecoder } from "../../columnar/decode/decode-column.js";
import { analyzeColumn } from "../../columnar/encode/analyze-column.js";
import { BatchTooLarge } from "../../columnar/encode/batch-too-large.js";
import type { ColumnPlan } from "../../columnar/encode/column-plan.js";
import { encodeColumn } from "../../columnar/encode/encode-column.js";
import { hasSharing } from "../../columnar/encode/find-sharing.js";
import { pairType, sharedKeyName } from "../../columnar/shared-keys.js";
import type { ColumnGather, ColumnPiece, GatherOrder } from "../../columnar/take/column-pieces.js";
import { canGather, columnGather } from "../../columnar/take/gather-columns.js";
import { writeTime } from "../../columnar/time-words.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { assert } from "../../lib/assert.js";
import type { TimeClass } from "../../lib/values/time-classes.js";
import { sortByPartition } from "./sort-by-partition.js";

/** Limits on the buffered bytes and rows, high enough that each partition's batch amortizes its header. */
const BUFFERED_BYTES_MAX = 16 << 20;
const BUFFERED_ROWS_MAX = 1 << 17;
const BUFFERED_ROWS_PER_PARTITION = 128;
/** With fewer rows per partition, materializing the values is cheaper than processing the columns. */
const ROWS_PER_PARTITION_MIN = 8;
/** Larger batches are not buffered, which keeps concatenated columns far below the limit of int32 offsets. */
const BATCH_BYTES_MAX = 64 << 20;
const INITIAL_CAPACITY = 1 << 10;
const EMPTY_BYTES = new Uint8Array(0);

/** The path from a batch row to the value: one element of the row, or empty for the row itself. */
export type ValuePath = readonly [] | readonly [number | string];

export interface PairSink {
  readonly numPartitions: number;
  /** The target size of a batch in bytes. */
  readonly batchBytes: number;
  /** Whether an object shared by a key and its value may be deserialized as two objects. */
  readonly separateKeys: boolean;
  /** Whether a key that is a field of its value is stored only once. See shared-keys.ts. */
  readonly sharesKeys?: boolean;
  /** Returns the writer for a partition's next pairs. */
  writerOf(partition: number): BlockWriter;
  /** Returns a writer that takes the pairs of all these partitions in their present order, if there is one. */
  packedWriter?(partitions: Uint32Array): BlockWriter | undefined;
}

export class BufferedPairs {
  readonly #sink: PairSink;
  readonly #classes: ClassRegistry;
  #keys: unknown[] = [];
  /**
   * A typed array with spare capacity. A heap array that grows past a page is copied, and every write to it is checked.
   */
  #partitions = new Uint32Array(INITIAL_CAPACITY);
  /** The row index of each value, counted across all pieces. */
  #rows = new Uint32Array(INITIAL_CAPACITY);
  /** The number of pairs whose batch has been passed to `take`. */
  #taken = 0;
  #pieces: ColumnPiece[] = [];
  #type: ColumnType | undefined;
  /** The field of the values that equals the key in all buffered pairs, if keys are shared. */
  #keyField: string | undefined;
  #pieceRows = 0;
  #bytes = 0;

  constructor(sink: PairSink, classes: ClassRegistry) {
    this.#sink = sink;
    this.#classes = classes;
  }

  get isEmpty(): boolean {
    return this.#keys.length === 0;
  }

  /** Buffers a pair whose value is in row `index` of the batch that is passed to `take` next. */
  hold(partition: number, key: unknown, index: number): void {
    const at = this.#keys.length;
    if (at === this.#rows.length)
      [this.#partitions, this.#rows] = [doubleCapacity(this.#partitions), doubleCapacity(this.#rows)];
    this.#keys.push(key);
    this.#partitions[at] = partition;
    this.#rows[at] = this.#pieceRows + index;
  }

  /** Completes a batch, once `hold` has been called for all its pairs. */
  take(batch: BatchView, path: ValuePath): void {
    if (this.#keys.length === this.#taken) return;
    const piece = this.#canSeparateKeys() ? pieceOf(batch, path) : undefined;
    const type = piece && this.#typeWith(piece.location.type);
    if (piece === undefined || type === undefined) return this.#materializeValues(batch, path);
    const keyField = this.#sink.sharesKeys === true ? this.#findKeyField(batch as ColumnBatch, piece) : undefined;
    this.#keyField = this.#pieces.length === 0 || keyField === this.#keyField ? keyField : undefined;
    this.#pieces.push(piece);
    this.#type = type;
    this.#pieceRows += batch.rowCount;
    this.#bytes += batch.byteLength;
    this.#taken = this.#keys.length;
    const rowsMax = Math.max(BUFFERED_ROWS_MAX, BUFFERED_ROWS_PER_PARTITION * this.#sink.numPartitions);
    if (this.#bytes >= BUFFERED_BYTES_MAX || this.#taken >= rowsMax) this.send();
  }

  /** Writes out the buffered pairs. */
  send(): void {
    const count = this.#taken;
    assert(count === this.#keys.length, "the batch of every buffered pair has been passed to take");
    if (count > 0) this.#writeColumns(count);
    this.#clear();
  }

  #clear(): void {
    this.#keys = [];
    this.#pieces = [];
    this.#taken = 0;
    this.#pieceRows = 0;
    this.#bytes = 0;
    this.#type = undefined;
  }

  /** Whether the current batch's keys and values share no objects, or are allowed to stop sharing them. */
  #canSeparateKeys(): boolean {
    if (this.#sink.separateKeys) return true;
    for (let at = this.#taken; at < this.#keys.length; at++) {
      const key = this.#keys[at];
      if (typeof key === "object" && key !== null) return false;
    }
    return true;
  }

  /** Looks among the columns of strings that the key function has read. */
  #findKeyField({ decoder }: ColumnBatch, { location: { type, children } }: ColumnPiece): string | undefined {
    if (type.kind !== "struct") return undefined;
    const index = children.findIndex((child) => {
      const column = child.type.kind === "utf8" ? decoder.decoded.get(child) : undefined;
      for (let at = this.#taken; column !== undefined && at < this.#keys.length; at++) {
        const key = this.#keys[at];
        if (typeof key !== "string" || key !== column[this.#rows[at]! - this.#pieceRows]) return false;
      }
      return column !== undefined;
    });
    return type.fields[index]?.name;
  }

  /** Returns a type that can hold both the buffered pieces and a piece of `type`, or undefined if there is none. */
  #typeWith(type: ColumnType): ColumnType | undefined {
    const present = this.#type;
    const merged = present === undefined ? cloneType(type) : mergeTypes(present, type);
    if (merged === undefined) return undefined;
    const own = merged === present ? present : cloneType(merged);
    if (!canGather(type, own) || !this.#pieces.every(({ location }) => canGather(location.type, own))) return undefined;
    widenNulls(own, type);
    return own;
  }

  /** Materializes the values of the current batch and writes its pairs. */
  #materializeValues(batch: BatchView, path: ValuePath): void {
    const from = this.#taken;
    const base = this.#pieceRows;
    const keys = this.#keys;
    const partitions = this.#partitions;
    const rows = this.#rows;
    if (from > 0) this.#writeColumns(from);
    this.#clear();
    const read = batch.rowReader();
    for (let at = from; at < keys.length; at++) {
      const row = read(rows[at]! - base);
      const value = path.length === 0 ? row : (row as Record<number | string, unknown>)[path[0]];
      this.#sink.writerOf(partitions[at]!).pushPair(keys[at], value);
    }
  }

  #writeColumns(count: number): void {
    const { batchBytes } = this.#sink;
    const partitions = this.#partitions.subarray(0, count);
    const packed = this.#sink.packedWriter?.(partitions);
    // The packed writer has recorded the partitions, so all pairs are written as if they had the same one.
    if (packed !== undefined) partitions.fill(0);
    const numPartitions = packed === undefined ? this.#sink.numPartitions : 1;
    const { slots, ends } = sortByPartition(partitions, numPartitions);
    const rows = new Uint32Array(count);
    for (let at = 0; at < count; at++) rows[at] = this.#rows[slots[at]!]!;
    const values = new BufferedValues(this.#pieces, this.#type as ColumnType, rows, this.#pieceRows);
    const isWorthIt = count >= ROWS_PER_PARTITION_MIN * numPartitions;
    const step = Math.min(BATCH_ROWS, Math.max(1, Math.floor((batchBytes * this.#pieceRows) / (this.#bytes + 1))));
    let from = 0;
    for (const [partition, end] of ends.entries()) {
      while (from < end) {
        const until = Math.min(end, from + step);
        const keys = new Array<unknown>(until - from);
        for (let at = from; at < until; at++) keys[at - from] = this.#keys[slots[at]!];
        const writer = packed ?? this.#sink.writerOf(partition);
        if (!isWorthIt || !this.#pushColumns(writer, keys, values, from)) {
          const decoded = values.decode(from, until, this.#classes);
          for (const [index, key] of keys.entries()) writer.pushPair(key, decoded[index]);
        }
        from = until;
      }
    }
  }

  /** Returns false if the pairs cannot be written as columns and must be materialized. */
  #pushColumns(writer: BlockWriter, keys: readonly unknown[], values: BufferedValues, from: number): boolean {
    if (this.#keyField !== undefined) return this.#pushValues(writer, this.#keyField, values, from, keys.length);
    const plan = this.#planKeys(keys);
    if (plan === undefined) return false;
    return writer.pushColumns(pairType(plan.type, values.type), keys.length, (as) => {
      const [keyType, valueType] = as.kind === "struct" ? as.fields.map((field) => field.type) : [];
      if (keyType === undefined || valueType === undefined || !canGather(values.type, valueType)) return undefined;
      const columns = encodeColumn(plan, keyType, this.#classes);
      const out = { nodes: [keys.length, 0, ...columns.nodes], buffers: [EMPTY_BYTES, ...columns.buffers] };
      values.gather(valueType, from, from + keys.length, out);
      return out;
    });
  }

  /** Like `#pushColumns`, for pairs whose key is the field `keyField` of their value. */
  #pushValues(writer: BlockWriter, keyField: string, values: BufferedValues, from: number, count: number): boolean {
    const fields = [{ name: sharedKeyName(keyField), type: values.type }];
    const type: StructType = { kind: "struct", form: "object", classId: 0, fields, nulls: "none" };
    return writer.pushColumns(type, count, (as) => {
      const valueType = as.kind === "struct" && as.fields.length === 1 ? as.fields[0]!.type : undefined;
      if (valueType === undefined || !canGather(values.type, valueType)) return undefined;
      const out = { nodes: [count, 0], buffers: [EMPTY_BYTES] };
      values.gather(valueType, from, from + count, out);
      return out;
    });
  }

  #planKeys(keys: readonly unknown[]): ColumnPlan | undefined {
    try {
      const plan = analyzeColumn(keys, keys.length, this.#classes);
      return hasSharing(plan) ? undefined : plan;
    } catch (error) {
      if (error instanceof BatchTooLarge) return undefined;
      throw error;
    }
  }
}

function doubleCapacity(numbers: Uint32Array<ArrayBuffer>): Uint32Array<ArrayBuffer> {
  const larger = new Uint32Array(numbers.length * 2);
  larger.set(numbers);
  return larger;
}

/** The values of all buffered pairs, ordered by partition. */
class BufferedValues {
  readonly type: ColumnType;
  readonly #pieces: readonly ColumnPiece[];
  readonly #rows: Uint32Array;
  readonly #order: GatherOrder | undefined;
  readonly #gathers: { readonly type: ColumnType; readonly gather: ColumnGather }[] = [];

  constructor(pieces: readonly ColumnPiece[], type: ColumnType, rows: Uint32Array, pieceRows: number) {
    this.type = type;
    this.#pieces = pieces;
    this.#rows = rows;
    this.#order = rows.length === pieceRows ? { order: rows } : undefined;
  }

  /** Appends the values in [from, until) to `out` as columns of `type`, which must be able to hold them. */
  gather(type: ColumnType, from: number, until: number, out: BuiltColumns): void {
    let known = this.#gathers.find((each) => hasSameLayout(each.type, type));
    if (known === undefined) {
      known = { type, gather: columnGather(this.#pieces, type, this.#order) };
      this.#gathers.push(known);
    }
    known.gather(this.#rows.subarray(from, until), out, from);
  }

  decode(from: number, until: number, classes: ClassRegistry): ArrayLike<unknown> {
    const source = new InMemorySource([{ node: 0, buffer: 0, make: (to) => this.gather(this.type, from, until, to) }]);
    return new ColumnDecoder(source, classes).decode(locateColumn(this.type, 0, 0), until - from);
  }
}

/** Whether two types have the same column layout, ignoring nullability. */
function hasSameLayout(a: ColumnType, b: ColumnType): boolean {
  return mergeTypes(a, b) === a && mergeTypes(b, a) === b;
}

/** Returns undefined if the values are not stored in a column, or may have been mutated since they were decoded. */
function pieceOf(batch: BatchView, [element]: ValuePath): ColumnPiece | undefined {
  if (!(batch instanceof ColumnBatch) || batch.byteLength > BATCH_BYTES_MAX) return undefined;
  const { decoder, rowCount: count } = batch;
  const location = element === undefined ? batch.location : childOf(batch.shape, batch.location, element);
  // The pair adds a level, and repeated shuffles would otherwise nest the columns without limit.
  if (location === undefined || depthOf(location.type) >= TYPE_DEPTH_MAX) return undefined;
  for (const [{ type, node, buffer }, values] of decoder.decoded) {
    const isUnaffected = node < location.node || node >= location.nextNode || isImmutable(type);
    if (isUnaffected) continue;
    if (type.kind !== "date" && type.kind !== "time") return undefined;
    const words = decoder.parts.array(Int32Array, buffer + 1, count * 2);
    if (!(type.kind === "time" ? areTimesUnchanged(values, words, type.form) : areDatesUnchanged(values, words)))
      return undefined;
  }
  return { parts: decoder.parts, location, count };
}

/** Whether the decoded Dates still have the times stored in their column. Nulls are skipped. */
function areDatesUnchanged(dates: ArrayLike<unknown>, words: Int32Array): boolean {
  for (let i = 0; i < dates.length; i++) {
    const date = dates[i] as Date | null | undefined;
    if (date !== null && date !== undefined && !Object.is(date.getTime(), timeAt(words, i))) return false;
  }
  return true;
}

function areTimesUnchanged(times: ArrayLike<unknown>, words: Int32Array, form: TimeClass): boolean {
  const own = new Int32Array(2);
  // Temporal values have no setters.
  for (let i = 0; form === "Date" && i < times.length; i++) {
    const date = times[i] as Date | null | undefined;
    if (date === null || date === undefined) continue;
    if (!writeTime(own, 0, date, form) || own[0] !== words[i * 2] || own[1] !== words[i * 2 + 1]) return false;
  }
  return true;
}
