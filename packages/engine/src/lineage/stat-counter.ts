/**
 * Mergeable one-pass statistics (count, mean, variance, minimum and maximum), like Spark's StatCounter. Uses Welford's
 * algorithm for updates and that of Chan et al. for merging.
 */

import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { VolleyError } from "../lib/errors.js";
import { INSPECT } from "../lib/text/inspect-symbol.js";

/** The state of a StatCounter. `m2` is the sum of squared differences from the mean. */
export type StatState = readonly [count: number, mean: number, m2: number, max: number, min: number];

/**
 * Summary statistics of a set of numbers. An empty counter has count 0, sum 0, mean 0, min Infinity, max -Infinity and
 * variance NaN.
 *
 * @see Spark's StatCounter
 */
export class StatCounter {
  protected n = 0;
  protected mu = 0;
  protected m2 = 0;
  protected maxValue = Number.NEGATIVE_INFINITY;
  protected minValue = Number.POSITIVE_INFINITY;

  /** Creates a counter for the given values, or an empty counter by default. */
  constructor(values: Iterable<number> = []) {
    for (const value of values) this.add(value);
  }

  /** @internal */
  static ofState([count, mean, m2, max, min]: StatState): StatCounter {
    const counter = new StatCounter();
    counter.n = count;
    counter.mu = mean;
    counter.m2 = m2;
    counter.maxValue = max;
    counter.minValue = min;
    return counter;
  }

  /** @internal Returns the state in the form that `ofState` accepts. */
  state(): StatState {
    return [this.n, this.mu, this.m2, this.maxValue, this.minValue];
  }

  /** Adds one number. Returns this counter. */
  add(value: number): this {
    const delta = value - this.mu;
    this.n++;
    this.mu += delta / this.n;
    this.m2 += delta * (value - this.mu);
    this.maxValue = Math.max(this.maxValue, value);
    this.minValue = Math.min(this.minValue, value);
    return this;
  }

  /** Merges in a number, an iterable of numbers or another counter. Returns this counter. */
  merge(other: number | Iterable<number> | StatCounter): this {
    if (typeof other === "number") return this.add(other);
    if (!(other instanceof StatCounter)) {
      if (other === null || typeof other !== "object")
        throw new VolleyError("INVALID_ARGUMENT", "merge takes numbers or a StatCounter");
      for (const value of other) this.add(value);
      return this;
    }
    return this.mergeCounter(other === this ? other.copy() : other);
  }

  protected mergeCounter(other: StatCounter): this {
    if (other.n === 0) return this;
    if (this.n === 0) {
      this.mu = other.mu;
      this.m2 = other.m2;
      this.n = other.n;
    } else {
      const delta = other.mu - this.mu;
      // Adjust the mean of the larger side to lose less precision, as Spark does.
      if (other.n * 10 < this.n) this.mu += (delta * other.n) / (this.n + other.n);
      else if (this.n * 10 < other.n) this.mu = other.mu - (delta * this.n) / (this.n + other.n);
      else this.mu = (this.mu * this.n + other.mu * other.n) / (this.n + other.n);
      this.m2 += other.m2 + (delta * delta * this.n * other.n) / (this.n + other.n);
      this.n += other.n;
    }
    this.maxValue = Math.max(this.maxValue, other.maxValue);
    this.minValue = Math.min(this.minValue, other.minValue);
    return this;
  }

  /** Returns a new counter with the same state. */
  copy(): StatCounter {
    return StatCounter.ofState(this.state());
  }

  /** The number of values. */
  get count(): number {
    return this.n;
  }

  /** The mean, or 0 if the counter is empty. */
  get mean(): number {
    return this.mu;
  }

  /** The sum of the values. */
  get sum(): number {
    return this.n * this.mu;
  }

  /** The maximum, or -Infinity if the counter is empty. */
  get max(): number {
    return this.maxValue;
  }

  /** The minimum, or Infinity if the counter is empty. */
  get min(): number {
    return this.minValue;
  }

  /** Alias for `popVariance`. */
  get variance(): number {
    return this.popVariance;
  }

  /** The population variance (dividing by N), or NaN if the counter is empty. */
  get popVariance(): number {
    return this.n === 0 ? Number.NaN : this.m2 / this.n;
  }

  /** The sample variance (dividing by N - 1), or NaN if there are fewer than two values. */
  get sampleVariance(): number {
    return this.n <= 1 ? Number.NaN : this.m2 / (this.n - 1);
  }

  /** Alias for `popStdev`. */
  get stdev(): number {
    return this.popStdev;
  }

  /** The square root of `popVariance`. */
  get popStdev(): number {
    return Math.sqrt(this.popVariance);
  }

  /** The square root of `sampleVariance`. */
  get sampleStdev(): number {
    return Math.sqrt(this.sampleVariance);
  }

  /** Returns the count, mean, stdev, max and min on one line, in Spark's format. */
  toString(): string {
    const mean = digits(this.mean);
    const stdev = digits(this.stdev);
    return `(count: ${this.count}, mean: ${mean}, stdev: ${stdev}, max: ${digits(this.max)}, min: ${digits(this.min)})`;
  }

  /** Returns the statistics for `JSON.stringify`, under Spark's names. */
  toJSON(): Record<"count" | "mean" | "sum" | "min" | "max" | "stdev" | "variance", number> {
    const { count, mean, sum, min, max, stdev, variance } = this;
    return { count, mean, sum, min, max, stdev, variance };
  }

  /** Formats the counter for `console.log`. */
  [INSPECT](): string {
    return `StatCounter ${this.toString()}`;
  }
}

/** Formats a number like Java's `%f`. */
function digits(value: number): string {
  if (!Number.isFinite(value)) return String(value);
  // toFixed uses exponential notation for 1e21 and above.
  return Math.abs(value) < 1e21 ? value.toFixed(6) : `${BigInt(value)}.000000`;
}

rejectSurplusArguments(StatCounter);
