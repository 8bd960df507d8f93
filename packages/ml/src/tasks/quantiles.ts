/**
 * The distribution of every feature, with a bounded error in rank. One pass sketches all values. Buckets that hold too
 * large a share of the rows are sketched again in further passes, each of which resolves at least three more bits.
 */

import { type Block, forEachValue } from "../data/block.js";
import { lowerBound, sum } from "../data/vector.js";
import {
  addValues,
  crowdedBuckets,
  emptySketch,
  mergeSketches,
  splitBuckets,
  type ValueSketch,
  withZeros,
} from "../math/value-sketch.js";
import type { Dataset } from "./dataset.js";
import { type Aggregator, aggregate, increment, mergeCounts } from "./kernel.js";
import type { FitRun } from "./run.js";

/** Spark samples at least this many rows for its thresholds. Up to this many distinct values, sketches are exact. */
const MAX_BUCKETS = 10_000;
/** With many features each gets fewer buckets, which bounds the memory of a task's sketches. */
const MAX_TOTAL_BUCKETS = 1 << 19;
const BYTES_PER_BUCKET = 24;

/** An interval of a feature's values that gets a sketch. */
interface Range {
  readonly feature: number;
  readonly min: number;
  readonly max: number;
  readonly maxBuckets: number;
}

interface Request {
  /** Ordered by feature, and then by value. */
  readonly ranges: readonly Range[];
  readonly isWeighted: boolean;
}

interface Sketches {
  readonly rangeToSketch: Map<number, { sketch: ValueSketch; readonly maxBuckets: number }>;
  /** The values that are not in a sketch yet. They are added in bulk, because that takes a pass over the sketch. */
  readonly rangeToPending: Map<number, { values: number[]; weights: number[] }>;
  readonly featureToMissingWeight: Map<number, number>;
}

/**
 * Returns a sketch of each feature's values other than NaN, in which a bucket of several values has at most
 * `1 / resolution` of the weight. With thousands of dense features, the bound grows up to `1 / minResolution`.
 */
export async function sketchFeatures(
  run: FitRun,
  dataset: Dataset,
  resolution: number,
  minResolution = resolution,
): Promise<ValueSketch[]> {
  const { blocks, weight, count, size } = dataset;
  const isWeighted = weight !== count || dataset.populationShare !== (count - 1) / count;
  const maxBuckets = Math.max(2 * minResolution, bucketsPerFeature(dataset));
  const maxCount = weight / Math.min(resolution, maxBuckets / 2);
  const whole = Array.from({ length: size }, (_, feature) => ({ feature, min: -Infinity, max: Infinity, maxBuckets }));
  const first = await aggregate(run, blocks, rangeSketches, { ranges: whole, isWeighted });
  let sketches = whole.map((_, feature) => first.rangeToSketch.get(feature)?.sketch ?? emptySketch());
  for (;;) {
    const crowded = sketches.map((sketch) => crowdedBuckets(sketch, maxCount));
    const ranges = crowded.flatMap((buckets, feature) => {
      const { min, max, counts } = sketches[feature]!;
      const bucketsFor = (bucket: number) => Math.ceil((8 * counts[bucket]!) / maxCount);
      return buckets.map((at) => ({ feature, min: min[at]!, max: max[at]!, maxBuckets: bucketsFor(at) }));
    });
    if (ranges.length === 0) break;
    const { rangeToSketch } = await aggregate(run, blocks, rangeSketches, { ranges, isWeighted });
    let range = 0;
    // A range has no sketch if the rows were recomputed with other values. Its bucket is then dropped.
    const next = () => rangeToSketch.get(range++)?.sketch ?? emptySketch();
    sketches = sketches.map((sketch, j) => splitBuckets(sketch, new Map(crowded[j]!.map((at) => [at, next()]))));
  }
  return sketches.map((sketch, j) => withZeros(sketch, weight - (first.featureToMissingWeight.get(j) ?? 0)));
}

function bucketsPerFeature({ features, count, weight }: Dataset): number {
  const rowCounts = features.numNonZeros.map((ofFeature) => (ofFeature * count) / weight);
  let buckets = MAX_BUCKETS;
  while (sum(rowCounts.map((rows) => Math.min(rows, buckets))) > MAX_TOTAL_BUCKETS) buckets >>= 1;
  return buckets;
}

const rangeSketches: Aggregator<Request, Block, Sketches> = {
  zero: () => ({ rangeToSketch: new Map(), rangeToPending: new Map(), featureToMissingWeight: new Map() }),
  maxBytes: ({ ranges }) =>
    BYTES_PER_BUCKET * Math.min(sum(ranges.map((range) => range.maxBuckets)), MAX_TOTAL_BUCKETS),
  add(state, block, { ranges, isWeighted }) {
    const starts = new Int32Array(block.size + 1);
    for (const { feature } of ranges) starts[feature + 1]!++;
    for (let feature = 0; feature < block.size; feature++) starts[feature + 1]! += starts[feature]!;
    const ends = new Float64Array(ranges.map(({ max }) => max));
    forEachValue(block, (feature, value, _position, row) => {
      if (value === 0) return;
      if (Number.isNaN(value)) return increment(state.featureToMissingWeight, feature, block.weights[row]);
      const range = lowerBound(ends, value, starts[feature], starts[feature + 1]);
      if (range === starts[feature + 1] || value < ranges[range]!.min) return;
      let pending = state.rangeToPending.get(range);
      if (pending === undefined) {
        state.rangeToPending.set(range, (pending = { values: [], weights: [] }));
        state.rangeToSketch.set(range, { sketch: emptySketch(), maxBuckets: ranges[range]!.maxBuckets });
      }
      if (isWeighted) pending.weights.push(block.weights[row]!);
      if (pending.values.push(value) >= ranges[range]!.maxBuckets) flush(state, range);
    });
  },
  finish(state) {
    for (const range of state.rangeToPending.keys()) flush(state, range);
    state.rangeToPending.clear();
  },
  merge(a, b) {
    for (const [range, { sketch, maxBuckets }] of b.rangeToSketch) {
      const own = a.rangeToSketch.get(range)?.sketch ?? emptySketch();
      a.rangeToSketch.set(range, { sketch: mergeSketches(own, sketch, maxBuckets), maxBuckets });
    }
    mergeCounts(a.featureToMissingWeight, b.featureToMissingWeight);
    return a;
  },
};

function flush({ rangeToSketch, rangeToPending }: Sketches, range: number): void {
  const { values, weights } = rangeToPending.get(range)!;
  const entry = rangeToSketch.get(range)!;
  entry.sketch = addValues(entry.sketch, values.splice(0), weights.splice(0), entry.maxBuckets);
}
