/** Decides when a streaming sink compacts a partition, without reading the table's list of files for every batch. */

import { type DataFile, unpackFiles } from "../table/table-snapshot.js";
import type { FileAction } from "./log-actions.js";
import { partitionTexts, snapshotOf } from "./snapshot.js";
import { accessOf } from "./table-log.js";
import { readLatestState } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";
import { isClustered } from "./writer-features.js";

/** Larger files are left alone, so that a growing file is not rewritten for every hundred batches. */
const SMALL_FILE_BYTES = 16 << 20;
const SMALL_FILES_MAX = 100;

/** Counts the small files of each partition of one table. */
export class SmallFiles {
  /** It has the partitions whose files have been counted, but not the files that other writers have added since. */
  readonly #partitionToCount = new Map<string, number>();
  /** One new file of each partition. */
  readonly #partitionToWritten = new Map<string, FileAction>();

  /** Records the files of a commit. */
  add(adds: readonly FileAction[]): void {
    for (const add of adds.filter(isSmall)) {
      const key = partitionKey(add);
      this.#partitionToWritten.set(key, add);
      const count = this.#partitionToCount.get(key);
      if (count !== undefined) this.#partitionToCount.set(key, count + 1);
    }
  }

  /**
   * Returns the test of whether a file should be compacted now, or undefined if none should. Only the partitions that were
   * written since the last call are considered. Their count starts again, whether the compaction succeeds or not.
   */
  async takeDue(call: DeltaCall): Promise<((file: DataFile) => boolean) | undefined> {
    const mayBeFull = (key: string) => (this.#partitionToCount.get(key) ?? SMALL_FILES_MAX) >= SMALL_FILES_MAX;
    const written = [...this.#partitionToWritten].filter(([key]) => mayBeFull(key));
    this.#partitionToWritten.clear();
    if (written.length === 0) return undefined;
    for (const [key] of written) this.#partitionToCount.set(key, 1);
    const table = accessOf(call);
    const state = await readLatestState(table, "statistics");
    if (isClustered(state)) return undefined;
    const valuesOf = (add: FileAction) => JSON.stringify(partitionTexts(table.path, state.partitionColumns, add));
    const valuesToCount = new Map(written.map(([, add]) => [valuesOf(add), 0]));
    const isChosen = (file: DataFile) => isSmall(file) && valuesToCount.has(JSON.stringify(file.partitionValues));
    for (const file of unpackFiles(snapshotOf(table, state, { withStatistics: true }).files, isChosen)) {
      const values = JSON.stringify(file.partitionValues);
      valuesToCount.set(values, (valuesToCount.get(values) ?? 0) + 1);
    }
    for (const [key, add] of written) {
      const count = valuesToCount.get(valuesOf(add)) ?? 0;
      if (count >= SMALL_FILES_MAX) continue;
      this.#partitionToCount.set(key, count);
      valuesToCount.delete(valuesOf(add));
    }
    return valuesToCount.size === 0 ? undefined : isChosen;
  }
}

function isSmall({ size = 0 }: FileAction | DataFile): boolean {
  return size < SMALL_FILE_BYTES;
}

function partitionKey({ partitionValues = {} }: FileAction): string {
  return JSON.stringify(Object.entries(partitionValues).sort());
}
