/** Replaces each feature value by the number of its bin, once, so that growing trees only counts small integers. */

import type { RDD } from "volley";
import { type Block, type BlockLayout, forEachValue } from "../data/block.js";
import { lowerBound, sum } from "../data/vector.js";
import type { Dataset } from "../tasks/dataset.js";
import { type Aggregator, aggregate, applyKernel, type Consumer } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { addValues, chooseThresholds, emptySketch, mergeSketches, type ValueSketch } from "./value-sketch.js";

/** A value is in bin `b` if it is above threshold `b - 1` and at most threshold `b`. */
export interface BinnedBlock extends BlockLayout {
  readonly bins: Uint8Array | Uint16Array;
  /** In boosting, the sum of some of the trees for each row. Empty while there are none. */
  readonly margins: Float64Array;
}

export interface BinnedDataset {
  readonly blocks: RDD<BinnedBlock>;
  readonly thresholds: readonly (readonly number[])[];
  /** The number of bins of each feature. A constant feature has one. */
  readonly binCounts: Int32Array;
  /** The bin of each feature's zero, which sparse rows do not store. */
  readonly zeroBins: Int32Array;
}

/** Spark samples at least this many rows for its thresholds. Up to this many distinct values, ours are exact. */
const MAX_BUCKETS = 10_000;
/** With many features each gets fewer buckets, which bounds the memory of a task's sketches. */
const MAX_TOTAL_BUCKETS = 1 << 19;

/** Returns the binned rows, which are persisted until the run ends. */
export async function binDataset(run: FitRun, dataset: Dataset, maxBins: number): Promise<BinnedDataset> {
  const { count, size } = dataset;
  const maxBuckets = Math.max(4 * maxBins, bucketsPerFeature(dataset.features.numNonZeros));
  const { sketches } = await aggregate(run, dataset.blocks, featureSketches, maxBuckets);
  const thresholds = Array.from({ length: size }, (_, feature) => {
    const sketch = sketches.get(feature);
    return sketch === undefined ? [] : chooseThresholds(sketch, count, Math.min(maxBins, count));
  });
  const blocks = run.persist(applyKernel(run.name, dataset.blocks, binBlocks, { thresholds, maxBins }));
  await blocks.count(run.action);
  await run.unpersist(dataset.blocks);
  return {
    blocks,
    thresholds,
    binCounts: Int32Array.from(thresholds, ({ length }) => length + 1),
    zeroBins: Int32Array.from(thresholds, (ofFeature) => lowerBound(ofFeature, 0)),
  };
}

function bucketsPerFeature(numNonZeros: readonly number[]): number {
  let buckets = MAX_BUCKETS;
  while (sum(numNonZeros.map((count) => Math.min(count, buckets))) > MAX_TOTAL_BUCKETS) buckets >>= 1;
  return buckets;
}

export function binAt(block: BinnedBlock, row: number, feature: number, zeroBins: Int32Array): number {
  const { bins, offsets, indices } = block;
  if (offsets.length === 0) return bins[row * block.size + feature]!;
  const end = offsets[row + 1]!;
  const position = lowerBound(indices, feature, offsets[row], end);
  return position < end && indices[position] === feature ? bins[position]! : zeroBins[feature]!;
}

interface Sketches {
  readonly maxBuckets: number;
  readonly sketches: Map<number, ValueSketch>;
  /** The values that are not in a sketch yet. They are added in bulk, because that takes a pass over the sketch. */
  readonly pending: Map<number, number[]>;
}

const featureSketches: Aggregator<number, Block, Sketches> = {
  zero: (maxBuckets) => ({ maxBuckets, sketches: new Map(), pending: new Map() }),
  add(state, block) {
    forEachValue(block, (feature, value) => {
      if (value === 0) return;
      const values = state.pending.get(feature);
      if (values === undefined) state.pending.set(feature, [value]);
      else if (values.push(value) >= state.maxBuckets) flush(state, feature);
    });
  },
  merge(a, b) {
    for (const [feature, sketch] of b.sketches)
      a.sketches.set(feature, mergeSketches(a.sketches.get(feature) ?? emptySketch(), sketch, a.maxBuckets));
    return a;
  },
  finish(state) {
    for (const feature of state.pending.keys()) flush(state, feature);
  },
};

function flush({ sketches, pending, maxBuckets }: Sketches, feature: number): void {
  sketches.set(feature, addValues(sketches.get(feature) ?? emptySketch(), pending.get(feature)!, maxBuckets));
  pending.delete(feature);
}

function binBlocks(
  { thresholds, maxBins }: { thresholds: readonly number[][]; maxBins: number },
  emit: (block: BinnedBlock) => void,
): Consumer<Block> {
  return {
    add(block) {
      const { values, ...layout } = block;
      const bins = maxBins <= 256 ? new Uint8Array(values.length) : new Uint16Array(values.length);
      forEachValue(block, (feature, value, position) => {
        bins[position] = lowerBound(thresholds[feature]!, value);
      });
      emit({ ...layout, bins, margins: new Float64Array(0) });
    },
  };
}
