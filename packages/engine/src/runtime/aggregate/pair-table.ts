/**
 * The in-memory table for groupByKey and joins. It stores values grouped by key, or only keys, and reports when it has
 * outgrown the task's memory.
 */

import { ColumnBatch } from "../../columnar/column-batch.js";
import type { ColumnType } from "../../columnar/column-type.js";
import type { BatchView, ClassRegistry } from "../../columnar/types.js";
import { KeyIndex } from "../../kernels/hash/key-index.js";
import { groupIdsOf, hasPairs, keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";
import { sampledSize } from "../../lib/memory/row-sampler.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import { MemoryWatch } from "../spill/memory-watch.js";
import type { TaskIo } from "../task/task-io.js";
import { GroupedValues } from "./grouped-values.js";

/** V8 converts an array with more than 2^25 elements to a hash table. */
const ROWS_MAX = 1 << 24;
/** Bytes per buffered value or reference. Until the table is closed, each value also has a 4-byte group id. */
const VALUE_BYTES = 8;
const BUFFERED_ROW_BYTES = VALUE_BYTES + 4;
/** Keys up to this size are found soon enough by sampling the table. */
const LARGE_KEY_BYTES = 256;
/** A smaller table is spilled in one part. */
const DRAIN_PART_BYTES = 8 << 20;
/** Each part costs a pass over all keys. */
const DRAIN_PARTS_MAX = 8;

/** Column kinds that need no heap memory: they are read as typed arrays, or their values are V8 singletons. */
const HEAPLESS: ReadonlySet<ColumnType["kind"]> = new Set(["null", "int32", "float64", "bool"]);

export class PairTable {
  readonly #watch: MemoryWatch;
  readonly #hasValues: boolean;
  readonly #keepsColumns: boolean;
  #keys = new KeyIndex();
  #values = new GroupedValues();
  /** The encoded size of the batches. Unlike a sample, it does not miss a few large values. */
  #encodedBytes = 0;

  /** `site` is the operator's site index. `keepsColumns` defers materializing the values until they are read. */
  constructor(io: TaskIo, site: number, hasValues = true, keepsColumns = false) {
    this.#hasValues = hasValues;
    this.#keepsColumns = keepsColumns;
    this.#watch = new MemoryWatch(io.memory, site, io.spills.table(site));
  }

  /** The keys in first-seen order. */
  get keys(): KeyIndex {
    return this.#keys;
  }

  /** The values, indexed by the group ids of `keys`. Read them only after `close`. */
  get values(): GroupedValues {
    return this.#values;
  }

  /** The estimated size at the last call of `mustSpill` that measured it. */
  get bytes(): number {
    return this.#watch.bytes;
  }

  /** Throws UNSUPPORTED_KEY. */
  add(batch: BatchView): void {
    const groupIds = groupIdsOf(this.#keys, batch);
    if (!this.#hasValues) return this.#watchKeys(batch, groupIds);
    const bytes = bytesOfPairs(batch);
    this.#watch.addBytes(bytes);
    this.#encodedBytes += bytes;
    const values = this.#keepsColumns && hasObjects(batch) ? batch : valuesOf(batch);
    this.#values.add(groupIds, values, this.#keys.size);
  }

  /** Has the keys of a batch measured if they may be far larger than the earlier ones. */
  #watchKeys(batch: BatchView, groupIds: Int32Array): void {
    if (bytesOfPairs(batch) < batch.rowCount * LARGE_KEY_BYTES) return;
    for (const groupId of groupIds.subarray(0, batch.rowCount)) this.#watch.addRow(groupId, this.#keys.sizeAt(groupId));
  }

  /** Whether the table has outgrown its memory. Call it after each batch. */
  mustSpill(): boolean {
    const keys = this.#keys;
    const values = this.#values;
    const rows = this.#hasValues ? values.rows : keys.size;
    if (rows === 0 || rows < this.#watch.next) return false;
    const heapBytes = values.isTyped ? 0 : Math.max(estimateSize(values.sample()), this.#encodedBytes / values.rows);
    const valueBytes = BUFFERED_ROW_BYTES + heapBytes;
    const perKey = (values.rows / keys.size) * valueBytes;
    const isFull = keys.isFull || (values.rows > ROWS_MAX && !values.isTyped);
    return this.#watch.mustSpill(rows, keys.size, (groupId) => keys.sizeAt(groupId) + perKey, isFull);
  }

  /** Groups the values. No pairs may be added afterwards. */
  close(): void {
    if (!this.#hasValues) return;
    this.#values.close(this.#keys.size);
    this.#watch.replace(BUFFERED_ROW_BYTES * this.#values.rows, VALUE_BYTES * this.#values.rows);
  }

  /** An alternative to `close`. Returns a function that returns the next key's values, in the order of `keys`. */
  valuesInOrder(classes: ClassRegistry): () => unknown[] {
    const inOrder = this.#values.inOrder(this.#keys.size, classes);
    if (inOrder !== undefined) return inOrder;
    this.close();
    let groupId = 0;
    return () => this.#values.at(groupId++);
  }

  /**
   * An alternative to `close` for a spill. Passes the values to `write` in parts, in input order, and frees each part
   * before it decodes the next. Decoding all at once would double the table's size just when memory has run out.
   */
  drain(write: (part: GroupedValues) => void): void {
    const values = this.#values;
    const { bytes } = this.#watch;
    const parts = Math.min(DRAIN_PARTS_MAX, Math.ceil(bytes / DRAIN_PART_BYTES));
    if (parts <= 1 || !values.hasBatches) {
      this.close();
      write(values);
      return;
    }
    for (const rows = Math.ceil(values.rows / parts); values.rows > 0;) {
      write(values.takeOldest(rows, this.#keys.size));
      this.#watch.replace(Math.floor(bytes / parts), 0);
    }
  }

  clear(): void {
    [this.#keys, this.#values] = [new KeyIndex(), new GroupedValues()];
    this.#encodedBytes = 0;
    this.#watch.reset();
  }
}

/** Returns the encoded size of a batch, or an estimate if its pairs have never been encoded. */
export function bytesOfPairs(batch: BatchView): number {
  return batch.byteLength || sampledSize(keysOf(batch)) + sampledSize(valuesOf(batch));
}

/** Whether the batch's values use heap memory once they are materialized. */
function hasObjects(batch: BatchView): boolean {
  return (
    batch instanceof ColumnBatch && hasPairs(batch) && !HEAPLESS.has(batch.location.children[1]?.type.kind ?? "null")
  );
}
