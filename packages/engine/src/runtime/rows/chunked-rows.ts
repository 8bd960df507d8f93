/**
 * A row iterator over a pipeline that yields chunks of rows. A generator saves all its variables at each `yield`, which
 * costs more than most functions spend on a row. This `next` is small enough for V8 to inline into the caller.
 */

import { currentScan, type RowScan } from "../task/task-progress.js";

/** Large enough to amortize the `yield`, and small enough that a chunk of 1 MB rows fits in memory. */
export const CHUNK_ROWS = 128;

const NO_ROWS: readonly unknown[] = Array.from({ length: CHUNK_ROWS });

/** Allocates the array for a chunk, with the same V8 elements kind whatever the rows are. */
export function emptyChunk(): unknown[] {
  return NO_ROWS.slice();
}

export class ChunkedRows implements IterableIterator<unknown> {
  readonly #chunks: Generator<readonly unknown[], void>;
  #rows = NO_ROWS;
  #at = CHUNK_ROWS;
  /** The scan of the pipeline, which runs ahead and so cannot count the rows itself. */
  #scan: RowScan | undefined;

  /** `chunks` must not yield an empty chunk. */
  constructor(chunks: Generator<readonly unknown[], void>) {
    this.#chunks = chunks;
  }

  next(): IteratorResult<unknown> {
    const done = this.#at === this.#rows.length && !this.#takeChunk();
    if (!done) this.#scan?.next();
    // A single object literal lets V8 eliminate the allocation.
    return { value: done ? undefined : this.#rows[this.#at++], done } as IteratorResult<unknown>;
  }

  #takeChunk(): boolean {
    const chunk = this.#chunks.next();
    if (chunk.done === true) return false;
    this.#scan ??= currentScan();
    this.#rows = chunk.value;
    this.#at = 0;
    return true;
  }

  return(): IteratorResult<unknown> {
    this.#at = this.#rows.length;
    return this.#chunks.return();
  }

  [Symbol.iterator](): this {
    return this;
  }
}

// Inherit the iterator helpers (`map`, `take`, ...) as a generator does.
Object.setPrototypeOf(ChunkedRows.prototype, Iterator.prototype);
