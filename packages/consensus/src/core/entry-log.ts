import { assert } from "../errors.js";
import type { Entry, Snapshot, Tuning } from "./consensus-node.js";

/** Consecutive entries in memory, and the snapshot that replaces the entries before them. */
export class EntryLog<E extends Entry, Snap extends Snapshot> {
  #snapshot: Snap | undefined;
  #entries: E[] = [];
  #firstIndex = 1;

  get snapshot(): Snap | undefined {
    return this.#snapshot;
  }

  get snapshotIndex(): number {
    return this.#snapshot?.index ?? 0;
  }

  /** The lowest index that is still in memory. It can be below `snapshotIndex`; see `compact`. */
  get firstIndex(): number {
    return this.#firstIndex;
  }

  get lastIndex(): number {
    return this.#firstIndex + this.#entries.length - 1;
  }

  at(index: number): E | undefined {
    return this.#entries[index - this.#firstIndex];
  }

  /** Returns the entries from `first` through `last`. */
  slice(first: number, last = this.lastIndex): E[] {
    assert(first >= this.#firstIndex, `entry ${first} has been compacted`);
    return this.#entries.slice(first - this.#firstIndex, last - this.#firstIndex + 1);
  }

  /** Returns as many entries from `first` on as fit in one message. */
  batch(first: number, tuning: Tuning): E[] {
    return firstBatch(this.slice(first, first + tuning.maxBatchEntries - 1), tuning);
  }

  /** Stores an entry at its index, and discards any entries at or after that index. */
  put(entry: E): void {
    assert(entry.index > this.snapshotIndex && entry.index <= this.lastIndex + 1, `entry ${entry.index} does not fit`);
    this.#entries.length = entry.index - this.#firstIndex;
    this.#entries.push(entry);
  }

  /**
   * Adopts a snapshot of this log. The entries since the previous snapshot stay in memory, so that a follower that is
   * only slightly behind does not need the whole snapshot.
   */
  compact(snapshot: Snap): void {
    const firstIndex = Math.max(this.#firstIndex, this.snapshotIndex);
    this.#entries = this.slice(firstIndex);
    this.#firstIndex = firstIndex;
    this.#snapshot = snapshot;
  }

  /** Replaces the whole log with a snapshot. */
  restore(snapshot: Snap): void {
    this.#entries = [];
    this.#firstIndex = snapshot.index + 1;
    this.#snapshot = snapshot;
  }
}

/** Returns the longest prefix that fits in one message. The first entry always fits. */
export function firstBatch<E extends Entry>(entries: Iterable<E>, { maxBatchEntries, maxBatchBytes }: Tuning): E[] {
  const batch: E[] = [];
  let bytes = 0;
  for (const entry of entries) {
    bytes += entry.data?.length ?? 0;
    if (batch.length === maxBatchEntries || (batch.length > 0 && bytes > maxBatchBytes)) break;
    batch.push(entry);
  }
  return batch;
}
