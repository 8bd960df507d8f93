import { estimateSize } from "volley/internal";
import type { Compare } from "./groups.js";
import type { Pair } from "./options.js";

/** The limit is a constant, so that a retried map task combines the same values and produces the same output. */
const BYTES_MAX = 32 << 20;
/** The size of a Map entry and of an array with some spare capacity. */
const ENTRY_BYTES = 200;

/** A bounded buffer of map output, which is sorted for the combiner. */
export class CombineBuffer {
  /**
   * For each reduce task, the values by key. This leaves one entry to sort for each distinct primitive key. Keys that
   * are equal but not identical get separate entries, which the sort brings together.
   */
  #tables = new Map<number, Map<unknown, unknown[]>>();
  #bytes = 0;

  get isFull(): boolean {
    return this.#bytes >= BYTES_MAX;
  }

  add(partition: number, key: unknown, value: unknown): void {
    let table = this.#tables.get(partition);
    if (table === undefined) {
      table = new Map();
      this.#tables.set(partition, table);
    }
    const values = table.get(key);
    if (values === undefined) table.set(key, [value]);
    else values.push(value);
    this.#bytes += estimateSize(value) + (values === undefined ? ENTRY_BYTES + estimateSize(key) : 0);
  }

  /** Empties the buffer, and returns the pairs of each reduce task in key order. */
  *drain(compare: Compare): Generator<[partition: number, sorted: Iterable<Pair>]> {
    const tables = this.#tables;
    this.#tables = new Map();
    this.#bytes = 0;
    for (const [partition, table] of tables) yield [partition, sortedPairs(table, compare)];
  }
}

function* sortedPairs(table: Map<unknown, unknown[]>, compare: Compare): Generator<Pair> {
  for (const [key, values] of [...table].sort((a, b) => compare(a[0], b[0]))) {
    for (const value of values) yield [key, value];
  }
}
