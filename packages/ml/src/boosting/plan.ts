/** The plain data that the driver and the tasks of boosting exchange. */

import type { BinnedBlock } from "../trees/binning.js";
import type { LossName } from "./losses.js";

/** What stays the same during one `fit`. */
export interface BoostingPlan {
  readonly loss: LossName;
  /** The margins before the first tree. An iteration adds a tree to each. */
  readonly intercepts: readonly number[];
  readonly maxIter: number;
  readonly stepSize: number;
  readonly maxLeaves: number;
  readonly maxDepth: number;
  readonly minInstancesPerNode: number;
  readonly minInfoGain: number;
  readonly subsamplingRate: number;
  readonly seed: number;
  readonly hasValidation: boolean;
  readonly validationTol: number;
  readonly patience: number;
  /** Whether the loss of the training rows is computed. */
  readonly isObserved: boolean;
  /** The position of each feature's first bin in a histogram, followed by the length of a histogram. */
  readonly offsets: Int32Array;
  readonly zeroBins: Int32Array;
  readonly isCategorical: readonly boolean[];
}

/** A histogram has these sums for all rows of a node, and then for each bin of each feature. */
export const DESCENT = 0;
export const CURVATURE = 1;
export const WEIGHT = 2;
export const COUNT = 3;
export const WIDTH = 4;

export interface InputBlock extends BinnedBlock {
  readonly isValidation: boolean;
}

/** A block with the state of its rows after some iterations. See `Loss` for the layout. */
export interface BoostedBlock extends InputBlock {
  readonly margins: Float64Array;
  /** Empty for validation rows. */
  readonly derivatives: Float64Array;
}

/** A test of a feature's bin. The fields mean the same as in `Tree`. */
export interface Rule {
  readonly feature: number;
  readonly bin: number;
  readonly missing: number;
  readonly categories: number[] | null;
}

/** Node 0 is the root, and the children of a tree's split `i` are the nodes `2 * i + 1` and `2 * i + 2`. */
export interface NodeSplit {
  readonly node: number;
  readonly rule: Rule;
  readonly gain: number;
}

export interface BoostedTree {
  readonly splits: readonly NodeSplit[];
  /** The Newton step of each node. */
  readonly values: readonly number[];
}

export interface Iteration {
  readonly trees: readonly BoostedTree[];
  /** The mean losses after the iteration, or NaN if they are not computed. */
  readonly loss: number;
  readonly validationLoss: number;
}

export function histogramOffsets(binCounts: Int32Array): Int32Array {
  const offsets = new Int32Array(binCounts.length + 1).fill(WIDTH);
  for (const [feature, count] of binCounts.entries()) offsets[feature + 1] = offsets[feature]! + count * WIDTH;
  return offsets;
}

export function histogramBytes({ offsets }: BoostingPlan): number {
  return offsets.at(-1)! * Float64Array.BYTES_PER_ELEMENT;
}
