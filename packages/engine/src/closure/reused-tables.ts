/**
 * Every task compares its captured data with a snapshot. For a large table, decoding a copy and taking the snapshot cost
 * several times as much as the comparison. So a copy that a task has left unchanged serves the slot's next task that
 * captures the same bytes, also in a later action.
 */

import { BoundedMap } from "../lib/bounded-map.js";
import { compareBytes } from "../lib/keys/ordering.js";
import { type DataChange, DataSnapshot } from "./data-snapshot.js";

/** A smaller table is as quick to decode as to look up. */
const TABLE_BYTES_MIN = 16 << 10;

const TABLES_MAX = 64;

/** A table that no envelope holds any longer lasts until the next full collection, so it takes no memory from other jobs. */
const sizeToTable = new BoundedMap<number, WeakRef<ReusedTable>>(TABLES_MAX);
const valueToTable = new WeakMap<object, ReusedTable>();

/** One copy of plain data, which has no functions and no instances of classes. */
export class ReusedTable {
  readonly value: object;
  /** What it was decoded from. */
  readonly bytes: Uint8Array;
  /** Whether no task is using it. */
  isFree = false;
  #snapshot: DataSnapshot | undefined;
  #shapes: unknown[] | undefined;

  constructor(value: object, bytes: Uint8Array) {
    this.value = value;
    this.bytes = bytes;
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
    this.#shapes = shapesOf(this.#snapshot);
    return this;
  }

  /** Whether it is still as it was decoded, also in what a snapshot does not compare, such as the names of fields. */
  hasItsShapes(): boolean {
    const before = this.#shapes;
    const now = before && this.#snapshot && shapesOf(this.#snapshot);
    return now !== undefined && now.length === before?.length && now.every((part, at) => part === before[at]);
  }

  get valueCount(): number {
    return this.#snapshot?.valueCount ?? 0;
  }

  hasChange(counts: (change: DataChange) => boolean): boolean {
    return this.#snapshot?.hasChange(counts) ?? false;
  }
}

/**
 * Returns the prototype of each object, whether it is extensible, and its keys, which for an array are only counted. Returns
 * undefined for a table with vectors of numbers, whose keys take longer to list than the numbers to decode.
 */
function shapesOf(snapshot: DataSnapshot): unknown[] | undefined {
  const shapes: unknown[] = [];
  for (const object of snapshot.objects()) {
    const isArray = Array.isArray(object);
    if (ArrayBuffer.isView(object) || (isArray && typeof object[0] === "number")) return undefined;
    const keys = Reflect.ownKeys(object);
    shapes.push(Object.isExtensible(object) && Object.getPrototypeOf(object), keys.length);
    if (!isArray) for (const key of keys) shapes.push(key);
  }
  return shapes;
}

/** The latest copies of the tables of one envelope. */
export class ReusedTables {
  readonly #nodeToTable = new Map<number, ReusedTable>();

  copyOf(node: number, bytes: Uint8Array, decode: () => object): object {
    if (bytes.length < TABLE_BYTES_MIN) return decode();
    const known = this.#nodeToTable.get(node);
    const table = known?.isFree === true ? known : freeTableOf(bytes, decode);
    table.isFree = false;
    this.#nodeToTable.set(node, table);
    return table.value;
  }
}

function freeTableOf(bytes: Uint8Array, decode: () => object): ReusedTable {
  const known = sizeToTable.get(bytes.length)?.deref();
  if (known?.isFree === true && compareBytes(known.bytes, bytes) === 0 && known.hasItsShapes()) return known;
  const table = new ReusedTable(decode(), bytes);
  sizeToTable.set(bytes.length, new WeakRef(table));
  return table;
}
