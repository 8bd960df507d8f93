/**
 * A mergeable summary of one feature's values, from which quantiles are chosen. It sums the weight of every distinct value
 * until there are too many, and then drops low bits of the values until few enough remain. Unlike a sample, the result
 * depends only on the values, so a tree is the same however the rows are partitioned. Clustered values can end up in one
 * bucket. `crowdedBuckets` finds such buckets, and `splitBuckets` replaces them by sketches of their own values.
 */

import { lowerBound, sum } from "../data/vector.js";

/** Ascending buckets, each with the values that are equal but for their lowest `droppedBits` bits. */
export interface ValueSketch {
  readonly droppedBits: number;
  readonly min: number[];
  readonly max: number[];
  readonly counts: number[];
}

const bits = new DataView(new ArrayBuffer(16));

/** Returns how many low bits must be dropped to make two numbers equal. */
function differingBits(a: number, b: number): number {
  bits.setFloat64(0, a, true);
  bits.setFloat64(8, b, true);
  const high = bits.getInt32(4, true) ^ bits.getInt32(12, true);
  return high !== 0 ? 64 - Math.clz32(high) : 32 - Math.clz32(bits.getInt32(0, true) ^ bits.getInt32(8, true));
}

export function emptySketch(droppedBits = 0): ValueSketch {
  return { droppedBits, min: [], max: [], counts: [] };
}

/** Adds a bucket that does not start below the last one. */
function append(sketch: ValueSketch, min: number, max: number, count: number): void {
  const last = sketch.counts.length - 1;
  if (last >= 0 && differingBits(sketch.min[last]!, min) <= sketch.droppedBits) {
    sketch.max[last] = Math.max(sketch.max[last]!, max);
    sketch.counts[last]! += count;
  } else {
    sketch.min.push(min);
    sketch.max.push(max);
    sketch.counts.push(count);
  }
}

/** `weights` is empty if all are 1. */
export function addValues(
  sketch: ValueSketch,
  values: readonly number[],
  weights: readonly number[],
  maxBuckets: number,
): ValueSketch {
  const added = emptySketch(sketch.droppedBits);
  const sorted = new Float64Array(values).sort();
  const counts = new Float64Array(sorted.length).fill(weights.length === 0 ? 1 : 0);
  for (const [i, weight] of weights.entries()) counts[lowerBound(sorted, values[i]!)]! += weight;
  for (let i = 0; i < sorted.length; i++) append(added, sorted[i]!, sorted[i]!, counts[i]!);
  return mergeSketches(sketch, added, maxBuckets);
}

export function mergeSketches(a: ValueSketch, b: ValueSketch, maxBuckets: number): ValueSketch {
  const merged = emptySketch(Math.max(a.droppedBits, b.droppedBits));
  for (let i = 0, j = 0; i < a.min.length || j < b.min.length;) {
    if (j === b.min.length || (i < a.min.length && a.min[i]! <= b.min[j]!))
      append(merged, a.min[i]!, a.max[i]!, a.counts[i++]!);
    else append(merged, b.min[j]!, b.max[j]!, b.counts[j++]!);
  }
  return merged.counts.length <= maxBuckets ? merged : coarsen(merged, maxBuckets);
}

/** Drops the fewest bits that leave at most `maxBuckets` buckets. */
function coarsen(sketch: ValueSketch, maxBuckets: number): ValueSketch {
  const boundariesByBits = new Int32Array(65);
  for (let i = 1; i < sketch.min.length; i++) boundariesByBits[differingBits(sketch.min[i - 1]!, sketch.min[i]!)]!++;
  let { droppedBits } = sketch;
  for (let buckets = sketch.min.length; buckets > maxBuckets;) buckets -= boundariesByBits[++droppedBits]!;
  return mergeSketches(sketch, emptySketch(droppedBits), maxBuckets);
}

/** Returns the positions of the buckets that have several values and weigh more than `maxCount`. */
export function crowdedBuckets({ min, max, counts }: ValueSketch, maxCount: number): number[] {
  return [...counts.keys()].filter((bucket) => counts[bucket]! > maxCount && min[bucket]! < max[bucket]!);
}

/** Replaces buckets by the buckets of finer sketches. The result cannot be merged any more. */
export function splitBuckets(sketch: ValueSketch, bucketToSketch: ReadonlyMap<number, ValueSketch>): ValueSketch {
  const split = (field: "min" | "max" | "counts") =>
    sketch[field].flatMap((value, bucket) => bucketToSketch.get(bucket)?.[field] ?? value);
  return { ...sketch, min: split("min"), max: split("max"), counts: split("counts") };
}

/** Adds a bucket of zeros to a sketch of non-zero values, so that its weight becomes `total`. */
export function withZeros(sketch: ValueSketch, total: number): ValueSketch {
  const zeroCount = total - sum(sketch.counts);
  // Sums of fractional weights differ by rounding.
  if (zeroCount <= total * 1e-12) return sketch;
  const position = lowerBound(sketch.min, 0);
  const insert = (values: number[], zero: number) => values.toSpliced(position, 0, zero);
  return {
    ...sketch,
    min: insert(sketch.min, 0),
    max: insert(sketch.max, 0),
    counts: insert(sketch.counts, zeroCount),
  };
}

/** Returns the `parts - 1` values that divide the weight into equal parts. Each is the lowest that reaches its share. */
export function chooseQuantiles({ max, counts }: ValueSketch, parts: number): number[] {
  const total = sum(counts);
  let bucket = 0;
  let reached = counts[0]!;
  return Array.from({ length: parts - 1 }, (_, part) => {
    while (reached * parts < (part + 1) * total && bucket < counts.length - 1) reached += counts[++bucket]!;
    return max[bucket]!;
  });
}

/**
 * Returns at most `maxBins - 1` ascending thresholds. Like Spark's, they are the midpoints between all adjacent values,
 * or between those closest to the quantiles.
 */
export function chooseThresholds({ min, max, counts }: ValueSketch, maxBins: number): number[] {
  const thresholds: number[] = [];
  const stride = sum(counts) / maxBins;
  let target = stride;
  let below = 0;
  for (let i = 1; i < counts.length && thresholds.length < maxBins - 1; i++) {
    below += counts[i - 1]!;
    const isClosest = Math.abs(below - target) < Math.abs(below + counts[i]! - target);
    if (counts.length > maxBins && !isClosest) continue;
    const middle = (max[i - 1]! + min[i]!) / 2;
    // The midpoint of two adjacent doubles can round up, which would not separate them.
    thresholds.push(middle < min[i]! ? middle : max[i - 1]!);
    target += stride;
  }
  return thresholds;
}
