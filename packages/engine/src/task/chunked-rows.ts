/**
 * Rows one by one that a pipeline hands over many at a time. A generator puts all its variables away at each `yield`, which costs more than most functions do
 * with a row; `next` here is small enough that V8 puts it into the loop that calls it.
 */

/** Enough that the hand-over costs nothing, few enough that rows of a megabyte fit. */
export const CHUNK_ROWS = 128;

const NO_ROWS: readonly unknown[] = Array.from({ length: CHUNK_ROWS });

/** Room for the rows of a chunk, in an array of one kind whatever they are. */
export function emptyChunk(): unknown[] {
  return NO_ROWS.slice();
}

export class ChunkedRows implements IterableIterator<unknown> {
  readonly #chunks: Generator<readonly unknown[], void>;
  #rows = NO_ROWS;
  #at = CHUNK_ROWS;

  /** No chunk is empty. */
  constructor(chunks: Generator<readonly unknown[], void>) {
    this.#chunks = chunks;
  }

  next(): IteratorResult<unknown> {
    const done = this.#at === this.#rows.length && !this.#takeChunk();
    // One literal: V8 makes no object of it.
    return { value: done ? undefined : this.#rows[this.#at++], done } as IteratorResult<unknown>;
  }

  #takeChunk(): boolean {
    const chunk = this.#chunks.next();
    if (chunk.done === true) return false;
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

// As a generator it has `map`, `take` and the other helpers, where Node has them.
Object.setPrototypeOf(ChunkedRows.prototype, Object.getPrototypeOf(Object.getPrototypeOf([].values())));
