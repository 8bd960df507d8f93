/** Replaces each feature value by the number of its bin, once, so that growing trees only counts small integers. */

import type { RDD } from "volley";
import { type Block, type BlockLayout, forEachValue } from "../data/block.js";
import { lowerBound } from "../data/vector.js";
import { chooseThresholds } from "../math/value-sketch.js";
import type { Dataset } from "../tasks/dataset.js";
import { applyKernel, type Consumer } from "../tasks/kernel.js";
import { sketchFeatures } from "../tasks/quantiles.js";
import type { FitRun } from "../tasks/run.js";

/**
 * Bin 0 holds missing values. Category `c` is in bin `c + 1`. An ordered value is in bin `b + 1` if it is above
 * threshold `b - 1` and at most threshold `b`.
 */
export interface BinnedBlock extends BlockLayout {
  readonly bins: Uint8Array | Uint16Array;
}

export interface Binning {
  /** Null for a categorical feature. */
  readonly thresholds: readonly (readonly number[] | null)[];
  /** The number of bins of each feature, including that of missing values. */
  readonly binCounts: Int32Array;
  /** The bin of each feature's zero, which sparse rows do not store. */
  readonly zeroBins: Int32Array;
}

export interface BinnedDataset extends Binning {
  readonly blocks: RDD<BinnedBlock>;
}

export const MISSING_BIN = 0;
/** Bins are 16-bit integers, one of which is for missing values. */
export const MAX_VALUE_BINS = 65_535;
/** A threshold misses its quantile by at most the rows of one bin divided by this. */
const BUCKETS_PER_BIN = 8;

export async function chooseBins(
  run: FitRun,
  dataset: Dataset,
  { maxBins, categoricalFeatures }: { maxBins: number; categoricalFeatures: readonly number[] },
): Promise<Binning> {
  const { count, featureIds, features } = dataset;
  const categorical = new Set(categoricalFeatures);
  const sketches = await sketchFeatures(run, dataset, BUCKETS_PER_BIN * maxBins, 2 * maxBins);
  const thresholds = sketches.map((sketch, j) =>
    categorical.has(featureIds?.[j] ?? j) ? null : chooseThresholds(sketch, Math.min(maxBins, count, MAX_VALUE_BINS)),
  );
  return {
    thresholds,
    binCounts: Int32Array.from(thresholds, (ofFeature, j) => (ofFeature?.length ?? features.max[j]!) + 2),
    zeroBins: Int32Array.from(thresholds, (ofFeature) => lowerBound(ofFeature ?? [], 0) + 1),
  };
}

/** Returns the binned rows, which are persisted until the run ends. */
export async function binBlocks(run: FitRun, source: RDD<Block>, binning: Binning): Promise<BinnedDataset> {
  const blocks = run.persist(applyKernel(run.name, source, binValues, binning));
  await blocks.count(run.action);
  return { ...binning, blocks };
}

export function binAt(block: BinnedBlock, row: number, feature: number, zeroBins: Int32Array): number {
  const { bins, offsets, indices } = block;
  if (offsets.length === 0) return bins[row * block.size + feature]!;
  const end = offsets[row + 1]!;
  const position = lowerBound(indices, feature, offsets[row], end);
  return position < end && indices[position] === feature ? bins[position]! : zeroBins[feature]!;
}

function binValues({ thresholds, binCounts }: Binning, emit: (block: BinnedBlock) => void): Consumer<Block> {
  const fitsInBytes = binCounts.every((count) => count <= 256);
  return {
    add(block) {
      const { values, ...layout } = block;
      const bins = fitsInBytes ? new Uint8Array(values.length) : new Uint16Array(values.length);
      forEachValue(block, (feature, value, position) => {
        const ofFeature = thresholds[feature]!;
        const bin = 1 + (ofFeature === null ? value : lowerBound(ofFeature, value));
        // Validation rows can have categories that the training rows lack.
        bins[position] = Number.isNaN(value) || bin >= binCounts[feature]! ? MISSING_BIN : bin;
      });
      emit({ ...layout, bins });
    },
  };
}
