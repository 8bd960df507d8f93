/** Pairs in memory, the values of each key together, or keys alone: what groupByKey and joins hold. Says when they have outgrown the task's memory. */

import { ColumnBatch } from "../columnar/column-batch.js";
import type { ColumnType } from "../columnar/column-type.js";
import { KeyIndex } from "../columnar/key-index.js";
import { hasPairs, slotsOf, valuesOf } from "../columnar/pair-columns.js";
import type { BatchView, ClassRegistry } from "../columnar/types.js";
import { estimateSize } from "../lib/size-estimate.js";
import { GroupedValues } from "./grouped-values.js";
import { MemoryWatch } from "./memory-watch.js";
import type { TaskIo } from "./task-io.js";

/** V8 makes an array of more elements than 2^25 a hash table. */
const ROWS_MAX = 1 << 24;
/** A value that is noted, or its place; and its slot beside it until all are there. */
const VALUE_BYTES = 8;
const NOTE_BYTES = VALUE_BYTES + 4;

/** Columns that are read as typed arrays, or whose values V8 has already. */
const HEAPLESS: ReadonlySet<ColumnType["kind"]> = new Set(["null", "int32", "float64", "bool"]);

export class PairTable {
  readonly #watch: MemoryWatch;
  readonly #hasValues: boolean;
  readonly #keepsColumns: boolean;
  #keys = new KeyIndex();
  #values = new GroupedValues();

  /** `site`: of the operator whose table it is. `keepsColumns`: values are made late, for `valuesInOrder`. */
  constructor(io: TaskIo, site: number, hasValues = true, keepsColumns = false) {
    this.#hasValues = hasValues;
    this.#keepsColumns = keepsColumns;
    this.#watch = new MemoryWatch(io.memory, site, io.spills.table(site));
  }

  /** In the order in which they were first seen. */
  get keys(): KeyIndex {
    return this.#keys;
  }

  /** By the slots of `keys`; to be read once `close` has been called. */
  get values(): GroupedValues {
    return this.#values;
  }

  /** Throws UNSUPPORTED_KEY. */
  add(batch: BatchView): void {
    const slots = slotsOf(this.#keys, batch);
    if (!this.#hasValues) return;
    const values = this.#keepsColumns && hasObjects(batch) ? batch : valuesOf(batch);
    this.#values.add(slots, values, this.#keys.size);
  }

  /** Whether what was added since the last look is too much: to be asked after each batch. */
  mustSpill(): boolean {
    const [keys, values] = [this.#keys, this.#values];
    const rows = this.#hasValues ? values.rows : keys.size;
    if (rows < this.#watch.next) return false;
    const valueBytes = NOTE_BYTES + (values.isTyped ? 0 : estimateSize(values.sample()));
    const perKey = (values.rows / keys.size) * valueBytes;
    const isFull = keys.isFull || (values.rows > ROWS_MAX && !values.isTyped);
    return this.#watch.mustSpill(rows, keys.size, (slot) => keys.sizeAt(slot) + perKey, isFull);
  }

  /** No pair comes after this. */
  close(): void {
    if (!this.#hasValues) return;
    this.#values.close(this.#keys.size);
    this.#watch.replace(NOTE_BYTES * this.#values.rows, VALUE_BYTES * this.#values.rows);
  }

  /** Instead of `close`: what gives the values of one key after the other, in the order of `keys`. */
  valuesInOrder(classes: ClassRegistry): () => unknown[] {
    const inOrder = this.#values.inOrder(this.#keys.size, classes);
    if (inOrder !== undefined) return inOrder;
    this.close();
    let slot = 0;
    return () => this.#values.at(slot++);
  }

  clear(): void {
    [this.#keys, this.#values] = [new KeyIndex(), new GroupedValues()];
    this.#watch.reset();
  }
}

/** Whether the values of pairs take the heap once they are made. */
function hasObjects(batch: BatchView): boolean {
  return batch instanceof ColumnBatch && hasPairs(batch) && !HEAPLESS.has(batch.place.children[1]?.type.kind ?? "null");
}
