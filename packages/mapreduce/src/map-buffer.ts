import { estimateSize } from "volley/internal";
import type { Run } from "./options.js";

/** The limit is a constant, so that a retried map task combines the same values and produces the same output. */
const BYTES_MAX = 32 << 20;
/** The size of a Map entry and of an array with some spare capacity. */
const ENTRY_BYTES = 200;

/** A bounded buffer of map output, which gathers the values of each key. */
export class MapBuffer {
  /** For each reduce task, the values by key. Keys that are equal but not identical get separate entries. */
  #tables: Map<unknown, unknown[]>[] = [];
  #bytes = 0;

  get isFull(): boolean {
    return this.#bytes >= BYTES_MAX;
  }

  add(partition: number, key: unknown, value: unknown): void {
    this.#tables[partition] ??= new Map();
    const table = this.#tables[partition];
    const values = table.get(key);
    if (values === undefined) table.set(key, [value]);
    else values.push(value);
    this.#bytes += estimateSize(value) + (values === undefined ? ENTRY_BYTES + estimateSize(key) : 0);
  }

  /** Empties the buffer, and returns the runs of each reduce task that has any. */
  drain(): [partition: number, runs: Iterable<Run>][] {
    const tables = this.#tables;
    this.#tables = [];
    this.#bytes = 0;
    return tables.flatMap((table, partition) => [[partition, table]]);
  }
}
