/** The values that trees are fitted to: labels, or in boosting the steps that reduce the loss. */

import { addInto } from "../data/vector.js";
import { sigmoid, softmax, softplus } from "../math/functions.js";
import type { Aggregator, Consumer } from "../tasks/kernel.js";
import type { BinnedBlock } from "./binning.js";
import { leafOfRow, type Tree } from "./tree.js";

/** An ensemble whose predictions, the margins, are weighted sums of trees. The trees add to each margin in turn. */
export interface Boosting {
  readonly loss: keyof typeof LOSSES | "softmax";
  /** The margins before the first tree: one for each class with "softmax", and otherwise a single one. */
  readonly intercepts: readonly number[];
  /** The trees that the `margins` of the blocks do not include yet. Their thresholds are bins. */
  readonly trees: readonly Tree[];
  readonly weights: readonly number[];
  readonly zeroBins: Int32Array;
}

/** The target and the weight of each row of a block. */
export interface Targets {
  readonly targets: Float64Array;
  readonly weights: Float64Array;
}

/** The margin of the logistic loss is half the log odds. */
const LOSSES = {
  squared: (label: number, margin: number) => (label - margin) ** 2,
  logistic: (label: number, margin: number) => 2 * softplus(-2 * (2 * label - 1) * margin),
};

/** The Newton step of a row whose class is thought unlikely is huge. Its curvature is raised to limit the step to this. */
const MAX_NEWTON_STEP = 20;
const MIN_CURVATURE = 1e-12;

/** Returns the targets of each margin. */
export function targetsOf(block: BinnedBlock, boosting: Boosting | undefined): Targets[] {
  const { labels, weights } = block;
  if (boosting === undefined) return [{ targets: labels, weights }];
  const margins = marginsOf(block, boosting);
  if (boosting.loss === "softmax") return newtonSteps(block, margins, boosting.intercepts.length);
  if (boosting.loss === "logistic") return [binaryNewtonSteps(block, margins)];
  const isFirst = boosting.trees.length === 0 && block.margins.length === 0;
  for (let row = 0; row < margins.length; row++)
    margins[row] = isFirst ? labels[row]! : 2 * (labels[row]! - margins[row]!);
  return [{ targets: margins, weights }];
}

/**
 * With the targets -g / h and the weights h, for gradients g and curvatures h, a regression tree has the gains and the
 * leaves of second-order boosting (Friedman, Hastie and Tibshirani, 2000).
 */
function newtonSteps({ rowCount, labels, weights }: BinnedBlock, margins: Float64Array, numClasses: number): Targets[] {
  const steps = Array.from({ length: numClasses }, () => ({
    targets: new Float64Array(rowCount),
    weights: new Float64Array(rowCount),
  }));
  const odds = new Float64Array(numClasses);
  for (let row = 0, at = 0; row < rowCount; row++, at += numClasses) {
    let [max, total] = [-Infinity, 0];
    for (let k = 0; k < numClasses; k++) max = Math.max(max, margins[at + k]!);
    for (let k = 0; k < numClasses; k++) total += odds[k] = Math.exp(margins[at + k]! - max);
    for (let k = 0; k < numClasses; k++) {
      const probability = odds[k]! / total;
      const descent = Number(labels[row] === k) - probability;
      const curvature = Math.max(probability * (1 - probability), Math.abs(descent) / MAX_NEWTON_STEP, MIN_CURVATURE);
      steps[k]!.targets[row] = descent / curvature;
      steps[k]!.weights[row] = weights[row]! * curvature;
    }
  }
  return steps;
}

/** Like `newtonSteps`, for two classes. The targets replace the margins. */
function binaryNewtonSteps({ rowCount, labels, weights }: BinnedBlock, margins: Float64Array): Targets {
  const curvatures = new Float64Array(rowCount);
  for (let row = 0; row < rowCount; row++) {
    const probability = sigmoid(2 * margins[row]!);
    const descent = labels[row]! - probability;
    const curvature = Math.max(probability * (1 - probability), Math.abs(descent) / MAX_NEWTON_STEP, MIN_CURVATURE);
    margins[row] = descent / curvature / 2;
    curvatures[row] = weights[row]! * curvature;
  }
  return { targets: margins, weights: curvatures };
}

function marginsOf(block: BinnedBlock, { intercepts, trees, weights, zeroBins }: Boosting): Float64Array {
  const width = intercepts.length;
  const margins = new Float64Array(block.rowCount * width);
  if (block.margins.length > 0) margins.set(block.margins);
  else for (let at = 0; at < margins.length; at++) margins[at] = intercepts[at % width]!;
  for (const [index, tree] of trees.entries()) {
    const values = tree.value.map(([mean]) => weights[index]! * mean!);
    for (let row = 0, at = index % width; row < block.rowCount; row++, at += width)
      margins[at]! += values[leafOfRow(tree, block, row, zeroBins)]!;
  }
  return margins;
}

/** A kernel that stores the margins in the blocks. */
export function storeMargins(boosting: Boosting, emit: (block: BinnedBlock) => void): Consumer<BinnedBlock> {
  return { add: (block) => emit({ ...block, margins: marginsOf(block, boosting) }) };
}

/** A validation row whose class has no training rows has at most the loss of this probability. */
const MIN_PROBABILITY = 1e-15;

/** Sums the weighted losses and the weights of all rows. */
export const boostingLoss: Aggregator<Boosting, BinnedBlock, Float64Array> = {
  zero: () => new Float64Array(2),
  add(totals, block, boosting) {
    const { loss, intercepts } = boosting;
    const margins = marginsOf(block, boosting);
    const lossOf = (label: number, row: number) => {
      if (loss === "logistic" && label > 1) return -2 * Math.log(MIN_PROBABILITY);
      if (loss !== "softmax") return LOSSES[loss](label, margins[row]!);
      const probabilities = softmax(intercepts.map((_, k) => margins[row * intercepts.length + k]!));
      return -2 * Math.log(Math.max(probabilities[label] ?? 0, MIN_PROBABILITY));
    };
    for (let row = 0; row < block.rowCount; row++) {
      totals[0]! += block.weights[row]! * lossOf(block.labels[row]!, row);
      totals[1]! += block.weights[row]!;
    }
  },
  merge: addInto,
};
