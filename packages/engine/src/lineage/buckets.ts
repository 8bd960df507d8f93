/**
 * Histogram counts, as in Spark's DoubleRDDFunctions.histogram. Each bucket includes its lower boundary and excludes
 * its upper boundary, except that the last includes both. NaN and out-of-range values are not counted.
 */
export class Buckets {
  readonly counts: number[];
  readonly #boundaries: readonly number[];
  readonly #min: number;
  readonly #max: number;
  readonly #even: boolean;

  /** `even` means that all buckets have the same width, so a value's bucket can be computed without a search. */
  constructor(boundaries: readonly number[], even: boolean) {
    this.#boundaries = boundaries;
    this.counts = new Array<number>(boundaries.length - 1).fill(0);
    this.#min = boundaries[0]!;
    this.#max = boundaries.at(-1) as number;
    this.#even = even;
  }

  add(value: number): void {
    if (!(value >= this.#min && value <= this.#max)) return;
    const bucket = this.#even ? this.#computed(value) : this.#searched(value);
    this.counts[bucket] = this.counts[bucket]! + 1;
  }

  #computed(value: number): number {
    const min = this.#min;
    const max = this.#max;
    const last = this.counts.length - 1;
    return max === min ? last : Math.min(Math.floor(((value - min) / (max - min)) * this.counts.length), last);
  }

  #searched(value: number): number {
    const boundaries = this.#boundaries;
    let low = 0;
    let high = boundaries.length - 1;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if (boundaries[middle]! <= value) low = middle;
      else high = middle;
    }
    return low;
  }
}
