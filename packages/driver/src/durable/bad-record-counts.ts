/** Keeps what tasks add to the accumulators of `badRecords`, so that a rerun reports the records of the rows that it reuses. */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import { encodeRows } from "@volley/engine/columnar/block-writer.js";
import type { AccumulatorUpdate } from "@volley/engine/runtime/task/task-accumulators.js";
import type { Closures } from "../shared/closures.js";

/** An accumulator, and its fields at the end of one task. */
type Update = [accumulator: number, fields: object];

export class BadRecordCounts {
  readonly #ids: readonly number[];
  readonly #closures: Closures;
  /** The accumulators are numbered by their place in `#ids`. */
  readonly #partitionToUpdates = new Map<number | undefined, Update[]>();

  constructor(accumulatorIds: readonly number[], closures: Closures) {
    this.#ids = accumulatorIds;
    this.#closures = closures;
  }

  /** Notes the updates of an accepted task. `partition` is undefined for an RDD that is stored whole. */
  add(counted: readonly AccumulatorUpdate[], partition: number | undefined): void {
    if (this.#ids.length === 0) return;
    const updates = this.#partitionToUpdates.get(partition) ?? [];
    for (const [id, fields] of counted) {
      if (this.#ids.includes(id)) updates.push([this.#ids.indexOf(id), fields]);
    }
    if (updates.length > 0) this.#partitionToUpdates.set(partition, updates);
  }

  /** Returns the bytes to store with a partition, or undefined if it had no bad records. */
  take(partition: number | undefined): Uint8Array | undefined {
    const updates = this.#partitionToUpdates.get(partition);
    this.#partitionToUpdates.delete(partition);
    return updates && encodeRows(updates, this.#closures.classes);
  }

  /** Adds what an earlier run has stored to this run's accumulators. */
  restore(bytes: Uint8Array): void {
    const { classes, shared } = this.#closures;
    const updates = (decodeRows(bytes, classes) as Update[]).map(([index, fields]) => [this.#ids[index], fields]);
    shared.merge(encodeRows(updates, classes));
  }
}
