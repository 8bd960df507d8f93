/** Decides when a streaming sink compacts a partition, without reading the table's list of files for every batch. */

import type { DataFile } from "../table/table-snapshot.js";
import type { FileAction } from "./log-actions.js";
import { accessOf } from "./table-log.js";
import { readLatestState, type TableState } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";

/** Larger files are left alone, so that a growing file is not rewritten for every hundred batches. */
const SMALL_FILE_BYTES = 16 << 20;
const SMALL_FILES_MAX = 100;

/** Counts the small files of each partition of one table. */
export class SmallFiles {
  /** Undefined until the table's files have been counted. It lacks those that other writers have added since. */
  #partitionToCount: Map<string, number> | undefined;
  readonly #written = new Set<string>();

  /** Records the files of a commit. */
  add(adds: readonly FileAction[]): void {
    for (const add of adds.filter(isSmall)) {
      const key = partitionKey(add);
      this.#written.add(key);
      this.#partitionToCount?.set(key, (this.#partitionToCount.get(key) ?? 0) + 1);
    }
  }

  /**
   * Returns the test of whether a file should be compacted now, or undefined if none should. Only the partitions that were
   * written since the last call are considered. Their count starts again, whether the compaction succeeds or not.
   */
  async takeDue(call: DeltaCall): Promise<((file: DataFile) => boolean) | undefined> {
    const written = [...this.#written];
    this.#written.clear();
    const isFull = (key: string) => (this.#partitionToCount?.get(key) ?? 0) >= SMALL_FILES_MAX;
    if (written.length === 0 || (this.#partitionToCount !== undefined && !written.some(isFull))) return undefined;
    this.#partitionToCount = new Map();
    const partitionToPaths = smallFilesOf(await readLatestState(accessOf(call), "statistics"));
    for (const [key, paths] of partitionToPaths) this.#partitionToCount.set(key, paths.length);
    const due = written.filter(isFull);
    for (const key of due) this.#partitionToCount.set(key, 1);
    const paths = new Set(due.flatMap((key) => partitionToPaths.get(key) ?? []));
    return paths.size === 0 ? undefined : ({ path }) => paths.has(path);
  }
}

function smallFilesOf({ files }: TableState): Map<string, string[]> {
  const partitionToPaths = new Map<string, string[]>();
  for (const [path, add] of files) {
    if (!isSmall(add)) continue;
    const key = partitionKey(add);
    const paths = partitionToPaths.get(key) ?? [];
    paths.push(path);
    partitionToPaths.set(key, paths);
  }
  return partitionToPaths;
}

function isSmall({ size = 0 }: FileAction): boolean {
  return size < SMALL_FILE_BYTES;
}

function partitionKey({ partitionValues = {} }: FileAction): string {
  return JSON.stringify(Object.entries(partitionValues).sort());
}
