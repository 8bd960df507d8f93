/**
 * Every task compares its captured data with a snapshot. For a large table, decoding a copy and taking the snapshot cost
 * several times as much as the comparison. So a copy that a task has left unchanged serves the slot's next task of the stage.
 */

import { type DataChange, DataSnapshot } from "./data-snapshot.js";

/** A smaller table is as quick to decode as to look up. */
const TABLE_BYTES_MIN = 16 << 10;

const valueToTable = new WeakMap<object, ReusedTable>();

/** One copy of plain data, which has no functions and no instances of classes. */
export class ReusedTable {
  readonly value: object;
  /** Whether no task is using it. */
  isFree = false;
  #snapshot: DataSnapshot | undefined;

  constructor(value: object) {
    this.value = value;
    valueToTable.set(value, this);
  }

  static of(value: object): ReusedTable | undefined {
    return valueToTable.get(value);
  }

  /** Takes the snapshot, unless an earlier task has. Call it before any user code has run. */
  watched(): this {
    if (this.#snapshot !== undefined) return this;
    this.#snapshot = new DataSnapshot({ includes: () => true, includesWithFunctions: () => true });
    this.#snapshot.add(this.value, new Set());
    return this;
  }

  get valueCount(): number {
    return this.#snapshot?.valueCount ?? 0;
  }

  hasChange(counts: (change: DataChange) => boolean): boolean {
    return this.#snapshot?.hasChange(counts) ?? false;
  }
}

/** The latest copies of the tables of one envelope. */
export class ReusedTables {
  readonly #nodeToTable = new Map<number, ReusedTable>();

  copyOf(node: number, bytes: number, decode: () => object): object {
    if (bytes < TABLE_BYTES_MIN) return decode();
    const known = this.#nodeToTable.get(node);
    const table = known?.isFree === true ? known : new ReusedTable(decode());
    table.isFree = false;
    this.#nodeToTable.set(node, table);
    return table.value;
  }
}
