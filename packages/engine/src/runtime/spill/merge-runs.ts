/** Merges sorted runs of pairs. The merge is stable: for equal keys, the earliest run comes first. */

import { PairsBatch } from "../../columnar/pairs-batch.js";
import type { BatchView } from "../../columnar/types.js";
import { keysOf, valuesOf } from "../../kernels/hash/pair-columns.js";

/** Whether a key comes after another one. */
export type IsAfter = (a: unknown, b: unknown) => boolean;

/** The limits of an output batch. Its pairs are heap values, so small batches let the young generation collect them. */
const MERGED_ROWS = 1024;
const MERGED_BYTES = 1 << 20;

/** The read position in a run. */
class RunCursor {
  readonly run: number;
  readonly #batches: Iterator<BatchView>;
  #keys: ArrayLike<unknown> = [];
  #values: ArrayLike<unknown> = [];
  #at = -1;
  key: unknown;
  /** The mean encoded size of a pair in the current batch. */
  pairBytes = 0;

  constructor(batches: Iterator<BatchView>, run: number) {
    this.#batches = batches;
    this.run = run;
  }

  get value(): unknown {
    return this.#values[this.#at];
  }

  /** Moves to the next pair (the first pair on the first call). Returns false at the end of the run. */
  advance(): boolean {
    for (this.#at++; this.#at === this.#keys.length; this.#at = 0) {
      const batch = this.#batches.next();
      if (batch.done === true) return false;
      this.#keys = keysOf(batch.value);
      this.#values = valuesOf(batch.value);
      this.pairBytes = batch.value.byteLength / batch.value.rowCount;
    }
    this.key = this.#keys[this.#at];
    return true;
  }
}

export function* mergeRuns(runs: readonly Iterator<BatchView>[], isAfter: IsAfter): Generator<BatchView> {
  const heap = runs.map((batches, run) => new RunCursor(batches, run)).filter((cursor) => cursor.advance());
  for (let at = (heap.length >> 1) - 1; at >= 0; at--) siftDown(heap, at, isAfter);
  while (heap.length > 0) yield takeLeast(heap, isAfter);
}

function takeLeast(heap: RunCursor[], isAfter: IsAfter): BatchView {
  const keys: unknown[] = [];
  const values: unknown[] = [];
  for (let bytes = 0; keys.length < MERGED_ROWS && bytes < MERGED_BYTES;) {
    const least = heap[0]!;
    bytes += least.pairBytes;
    keys.push(least.key);
    values.push(least.value);
    if (!least.advance()) {
      const last = heap.pop() as RunCursor;
      if (heap.length === 0) break;
      heap[0] = last;
    }
    siftDown(heap, 0, isAfter);
  }
  return new PairsBatch(keys, values);
}

function siftDown(heap: RunCursor[], from: number, isAfter: IsAfter): void {
  const cursor = heap[from]!;
  let at = from;
  for (let child = 2 * at + 1; child < heap.length; child = 2 * at + 1) {
    if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!, isAfter)) child++;
    if (!isBefore(heap[child]!, cursor, isAfter)) break;
    heap[at] = heap[child]!;
    at = child;
  }
  heap[at] = cursor;
}

/** Needs only one comparison, even to break a tie by run. */
function isBefore(a: RunCursor, b: RunCursor, isAfter: IsAfter): boolean {
  return a.run < b.run ? !isAfter(a.key, b.key) : isAfter(b.key, a.key);
}
