import { estimateSize } from "../../lib/memory/size-estimate.js";
import type { TaskMemory } from "../task/task-io.js";

/** A larger partition is not counted until the rest of it fits. */
const AHEAD_BYTES_MAX = 32 << 20;
const RESERVATION_BYTES = 1 << 20;
/** The cost of a row's place in the queue. */
const ROW_OVERHEAD_BYTES = 16;

/** An operator's input, which can be read ahead to count its rows. That lets a slow task estimate its remaining time. */
export class CountedInput implements IterableIterator<unknown> {
  readonly #rows: Iterator<unknown>;
  readonly #memory: TaskMemory;
  #ahead: unknown[] = [];
  #position = 0;
  #aheadBytes = 0;
  #reservedBytes = 0;
  #readRows = 0;
  #hasEnded = false;
  /** An error from reading ahead, which is thrown after the rows that precede it. */
  #failure: { readonly error: unknown } | undefined;

  constructor(rows: Iterable<unknown>, memory: TaskMemory) {
    this.#rows = rows[Symbol.iterator]();
    this.#memory = memory;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<unknown> {
    if (this.#position < this.#ahead.length) return { done: false, value: this.#ahead[this.#position++] };
    if (this.#reservedBytes > 0) this.#release();
    if (this.#failure !== undefined) throw this.#failure.error;
    return this.#hasEnded ? { done: true, value: undefined } : this.#read();
  }

  return(): IteratorResult<unknown> {
    this.#release();
    this.#hasEnded = true;
    this.#rows.return?.();
    return { done: true, value: undefined };
  }

  /** Implements `CountInput`. */
  count(hasTime: () => boolean): number | undefined {
    try {
      while (!this.#hasEnded && hasTime() && this.#hasRoom()) {
        const { done, value } = this.#read();
        if (done) break;
        this.#ahead.push(value);
        this.#aheadBytes += ROW_OVERHEAD_BYTES + estimateSize(value);
      }
    } catch (error) {
      this.#failure = { error };
      this.#hasEnded = true;
    }
    return this.#hasEnded ? this.#readRows : undefined;
  }

  #read(): IteratorResult<unknown> {
    const next = this.#rows.next();
    if (next.done) this.#hasEnded = true;
    else this.#readRows++;
    return next;
  }

  #hasRoom(): boolean {
    while (this.#reservedBytes <= this.#aheadBytes) {
      if (this.#aheadBytes >= AHEAD_BYTES_MAX || !this.#memory.reserve(RESERVATION_BYTES)) return false;
      this.#reservedBytes += RESERVATION_BYTES;
    }
    return true;
  }

  #release(): void {
    if (this.#reservedBytes > 0) this.#memory.release(this.#reservedBytes);
    this.#ahead = [];
    this.#position = this.#aheadBytes = this.#reservedBytes = 0;
  }
}
