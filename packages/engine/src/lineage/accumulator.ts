/** Values that tasks add to and the driver reads: Spark's AccumulatorV2. */

import { copyRow } from "../columnar/values/row-copier.js";
import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { VolleyError } from "../lib/errors.js";

/**
 * The base class of accumulators. Each task adds to its own copy, which starts at zero. When a task attempt is
 * accepted, the driver merges that copy into the registered accumulator. An action counts a partition once,
 * regardless of retries. A shuffle or a cache that is computed again after a loss or an eviction adds nothing.
 *
 * A subclass keeps its state in ordinary fields, which are sent to the driver like a row; private fields (`#x`) are
 * rejected. Register it with `vc.register(accumulator, name)` before a function uses it.
 *
 * @example
 * class Longest extends Accumulator<string, string> {
 *   text = "";
 *   get isZero() { return this.text === ""; }
 *   get value() { return this.text; }
 *   add(text: string) { if (text.length > this.text.length) this.text = text; }
 *   merge(other: Longest) { this.add(other.text); }
 *   reset() { this.text = ""; }
 *   copy() { const same = new Longest(); same.text = this.text; return same; }
 * }
 * @see Spark's AccumulatorV2
 */
export abstract class Accumulator<In, Out = In> {
  /** Set by `register`. */
  declare id?: number | undefined;
  /** Set by `register`. */
  declare name?: string | undefined;

  /** The current value. On the driver, it includes the updates from accepted tasks and from the driver itself. */
  abstract get value(): Out;
  /** Whether nothing has been added. */
  abstract get isZero(): boolean;
  /** Adds a value. This is the method that functions call on executors. */
  abstract add(value: In): void;
  /** Merges another accumulator of the same class into this one. */
  abstract merge(other: Accumulator<In, Out>): void;
  /** Resets the accumulator to its zero value. */
  abstract reset(): void;
  /** Returns a new accumulator with the same state. */
  abstract copy(): Accumulator<In, Out>;

  /** Returns the class, name and value for logging, such as `LongAccumulator(name: bad lines, value: 3)`. */
  toString(): string {
    return `${this.constructor.name}(${this.name === undefined ? "" : `name: ${this.name}, `}value: ${String(this.value)})`;
  }
}

/** The base class of the numeric accumulators. */
abstract class NumberAccumulator extends Accumulator<number, number> {
  /** The sum of the added values. */
  sum = 0;
  /** How many numbers were added. */
  count = 0;

  /** The sum. */
  get value(): number {
    return this.sum;
  }

  /** Whether nothing was added. */
  get isZero(): boolean {
    return this.sum === 0 && this.count === 0;
  }

  /** `sum / count`; NaN when nothing was added. */
  get avg(): number {
    return this.sum / this.count;
  }

  /** Adds the sum and count of another numeric accumulator. */
  merge(other: Accumulator<number, number>): void {
    if (!(other instanceof NumberAccumulator))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        "a numeric accumulator can only be merged with another numeric accumulator",
      );
    this.sum += other.sum;
    this.count += other.count;
  }

  /** Resets the sum and count to zero. */
  reset(): void {
    this.sum = 0;
    this.count = 0;
  }

  protected copyTo<A extends NumberAccumulator>(other: A): A {
    other.sum = this.sum;
    other.count = this.count;
    return other;
  }
}

/**
 * An accumulator that sums integers.
 *
 * @see Spark's LongAccumulator
 */
export class LongAccumulator extends NumberAccumulator {
  /**
   * Adds an integer.
   *
   * @throws INVALID_ARGUMENT if `value` is not an integer
   */
  add(value: number): void {
    if (!Number.isInteger(value))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `a longAccumulator takes whole numbers, not ${typeof value === "number" ? `${value}; use a doubleAccumulator` : `${typeof value}s`}`,
      );
    this.sum += value;
    this.count++;
  }

  /** Returns a new accumulator with the same sum and count. */
  copy(): LongAccumulator {
    return this.copyTo(new LongAccumulator());
  }
}

/**
 * An accumulator that sums floating-point numbers.
 *
 * @see Spark's DoubleAccumulator
 */
export class DoubleAccumulator extends NumberAccumulator {
  /**
   * Adds a number.
   *
   * @throws INVALID_ARGUMENT if `value` is not a number
   */
  add(value: number): void {
    if (typeof value !== "number")
      throw new VolleyError("INVALID_ARGUMENT", `a doubleAccumulator takes numbers, not ${typeof value}s`);
    this.sum += value;
    this.count++;
  }

  /** Returns a new accumulator with the same sum and count. */
  copy(): DoubleAccumulator {
    return this.copyTo(new DoubleAccumulator());
  }
}

/**
 * An accumulator that collects the added values in a list. The order across tasks is unspecified.
 *
 * @see Spark's CollectionAccumulator
 */
export class CollectionAccumulator<T> extends Accumulator<T, readonly T[]> {
  protected items: T[] = [];

  /** A copy of the list, which does not reflect later additions. */
  get value(): readonly T[] {
    return [...this.items];
  }

  /** Whether the list is empty. */
  get isZero(): boolean {
    return this.items.length === 0;
  }

  /** Appends a copy of a value, so later changes to it have no effect. */
  add(value: T): void {
    this.items.push(copyRow(value));
  }

  /** Appends the values of another accumulator. */
  merge(other: Accumulator<T, readonly T[]>): void {
    for (const item of other.value) this.items.push(item);
  }

  /** Empties the list. */
  reset(): void {
    this.items = [];
  }

  /** Returns a new accumulator with the same values. */
  copy(): CollectionAccumulator<T> {
    const same = new CollectionAccumulator<T>();
    same.items = [...this.items];
    return same;
  }
}

rejectSurplusArguments(Accumulator, NumberAccumulator, LongAccumulator, DoubleAccumulator, CollectionAccumulator);
