/** Running means and variances of several variables, by Welford's method. Zeros cost nothing, for sparse data. */

/** Statistics of the non-zero values of each variable. */
export interface Moments {
  /** The total weight of the values. */
  readonly nonZeros: Float64Array;
  readonly mean: Float64Array;
  /** The sum of squared deviations from `mean`. */
  readonly squares: Float64Array;
  readonly min: Float64Array;
  readonly max: Float64Array;
}

/** Statistics of a vector column. Each array has one element per feature. */
export interface Summary {
  /** The number of rows. */
  readonly count: number;
  /** The arithmetic mean. */
  readonly mean: number[];
  /** The sample variance, which divides by `count - 1`. It is 0 for a single row, and if the values differ only by rounding. */
  readonly variance: number[];
  /** The square root of `variance`. */
  readonly std: number[];
  /** The smallest value. */
  readonly min: number[];
  /** The largest value. */
  readonly max: number[];
  /** The number of rows in which the feature is not zero. */
  readonly numNonZeros: number[];
}

export function emptyMoments(size: number): Moments {
  const filled = (value: number) => new Float64Array(size).fill(value);
  return { nonZeros: filled(0), mean: filled(0), squares: filled(0), min: filled(Infinity), max: filled(-Infinity) };
}

export function addValue(moments: Moments, variable: number, value: number, weight: number): void {
  if (value === 0) return;
  const { nonZeros, mean, squares, min, max } = moments;
  const deviation = value - mean[variable]!;
  mean[variable]! += deviation * (weight / (nonZeros[variable]! += weight));
  squares[variable]! += weight * deviation * (value - mean[variable]!);
  if (value < min[variable]!) min[variable] = value;
  if (value > max[variable]!) max[variable] = value;
}

/** Adds variable `j` of `b` to variable `targets[j]` of `a`, by default the same one. Returns `a`. */
export function mergeMoments(a: Moments, b: Moments, targets?: ArrayLike<number>): Moments {
  for (let j = 0; j < b.mean.length; j++) {
    if (b.nonZeros[j] === 0) continue;
    const i = targets === undefined ? j : targets[j]!;
    const share = b.nonZeros[j]! / (a.nonZeros[i]! + b.nonZeros[j]!);
    const deviation = b.mean[j]! - a.mean[i]!;
    a.squares[i]! += b.squares[j]! + a.nonZeros[i]! * share * deviation * deviation;
    a.mean[i]! += deviation * share;
    a.nonZeros[i]! += b.nonZeros[j]!;
    a.min[i] = Math.min(a.min[i]!, b.min[j]!);
    a.max[i] = Math.max(a.max[i]!, b.max[j]!);
  }
  return a;
}

/** Values that agree in all but their last 8 bits, such as 0.3 and 0.1 + 0.2, differ only by rounding errors. */
const ROUNDING = 2 ** -44;

export function isConstant(min: number, max: number): boolean {
  return max - min <= ROUNDING * Math.max(Math.abs(min), Math.abs(max));
}

/**
 * Completes the statistics with the zeros among rows of the total weight `count`. Variances are sums of squares divided
 * by `divisor`, and are 0 for variables that are constant up to rounding.
 */
export function toSummary(moments: Moments, count: number, divisor = count - 1): Summary {
  const numNonZeros = Array.from(moments.nonZeros);
  const min = numNonZeros.map((nonZeros, i) => Math.min(moments.min[i]!, nonZeros < count ? 0 : Infinity));
  const max = numNonZeros.map((nonZeros, i) => Math.max(moments.max[i]!, nonZeros < count ? 0 : -Infinity));
  const variance = numNonZeros.map((nonZeros, i) => {
    if (divisor <= 0 || isConstant(min[i]!, max[i]!)) return 0;
    const fromZeros = nonZeros * ((count - nonZeros) / count) * moments.mean[i]! * moments.mean[i]!;
    return (moments.squares[i]! + fromZeros) / divisor;
  });
  const mean = numNonZeros.map((nonZeros, i) => moments.mean[i]! * (nonZeros / count));
  return { count, mean, variance, std: variance.map(Math.sqrt), min, max, numNonZeros };
}
