/**
 * Values that wait to become a column, filled anew for each batch. While all are numbers they lie in a typed array: in an array of the heap V8 would put each
 * fraction into an object of its own, as soon as the same code has seen a string in any job.
 */

import { intsOf } from "./plan-values.js";

const NO_NUMBERS = new Float64Array(0);
/** So few lie in the heap, where they cost little: a shuffle may have thousands of segments of a row or two. */
const FIRST_NUMBERS = 8;

export class WaitingValues {
  #numbers = NO_NUMBERS;
  /** From the first value on that is no number. */
  #values: unknown[] | undefined;

  /** Puts a value behind the `at` that are there. */
  put(at: number, value: unknown): void {
    const numbers = this.#numbers;
    if (typeof value === "number" && at < numbers.length) numbers[at] = value;
    else this.#putOther(at, value);
  }

  #putOther(at: number, value: unknown): void {
    const values = this.#values;
    if (values === undefined) this.#makeRoom(at, value);
    // V8 gives up on a store that now changes an array and now makes it longer: each is then a look-up.
    else if (at === values.length) values.push(value);
    else values[at] = value;
  }

  #makeRoom(at: number, value: unknown): void {
    const numbers = this.#numbers.subarray(0, at);
    if (typeof value === "number") {
      this.#numbers = new Float64Array(Math.max(FIRST_NUMBERS, at * 2));
      this.#numbers.set(numbers);
      this.#numbers[at] = value;
    } else {
      this.#numbers = NO_NUMBERS;
      this.#values = [...numbers, value];
    }
  }

  get first(): unknown {
    return (this.#values ?? this.#numbers)[0];
  }

  /** The first `count`. Numbers are a copy, which a column may keep; other values are good until the next one is put. */
  take(count: number): ArrayLike<unknown> {
    const values = this.#values;
    if (values === undefined) return intsOf(this.#numbers, count) ?? this.#numbers.slice(0, count);
    if (values.length > count) values.length = count;
    return values;
  }

  /** Lets go of all. */
  clear(): void {
    this.#numbers = NO_NUMBERS;
    this.#values = undefined;
  }
}
