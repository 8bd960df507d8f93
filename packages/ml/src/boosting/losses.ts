/** The losses of boosting, and their derivatives by the margins. */

import type { BlockLayout } from "../data/block.js";
import { softplus } from "../math/functions.js";
import type { Dataset } from "../tasks/dataset.js";

export type LossName = "squared" | "logistic" | "softmax";

/** Margins and derivatives are stored class after class. Only "softmax" has more than one margin for a row. */
interface Loss {
  /** Returns the best constant margins. */
  intercepts(dataset: Dataset): number[];
  /** Writes two numbers for each margin: the negative gradient and the curvature, multiplied by the row's weight. */
  differentiate(block: BlockLayout, margins: Float64Array, derivatives: Float64Array): void;
  /** Returns the squared error of a row, or twice its log loss. */
  valueAt(block: BlockLayout, margins: Float64Array, row: number): number;
  /** The largest absolute value of a leaf. */
  readonly maxStep: number;
  /**
   * `minInfoGain` applies to the variance of the residuals multiplied by this factor, in the first and in later
   * iterations. These are the targets of Spark's trees. Without factors, it applies to that of the Newton steps.
   */
  readonly residualFactors?: readonly [first: number, later: number];
}

/** The Newton step towards a class that is thought unlikely overshoots, because the curvature there is almost 0. */
const MAX_NEWTON_STEP = 20;
/** The loss of a validation row whose class has no training rows: that of the probability 1e-15. */
const MAX_LOG_LOSS = -2 * Math.log(1e-15);

export const LOSSES: Record<LossName, Loss> = {
  squared: {
    intercepts: ({ label }) => [label.mean],
    differentiate({ rowCount, labels, weights }, margins, derivatives) {
      for (let row = 0; row < rowCount; row++) {
        derivatives[2 * row] = weights[row]! * (labels[row]! - margins[row]!);
        derivatives[2 * row + 1] = weights[row]!;
      }
    },
    valueAt: ({ labels }, margins, row) => (labels[row]! - margins[row]!) ** 2,
    maxStep: Infinity,
    residualFactors: [1, 2],
  },

  logistic: {
    intercepts({ classCounts: [zeros = 0, ones = 0], weight }) {
      // The log odds stay finite if all rows have the same class.
      const floor = weight * Number.EPSILON;
      return [Math.log(Math.max(ones, floor) / Math.max(zeros, floor))];
    },
    differentiate({ rowCount, labels, weights }, margins, derivatives) {
      for (let row = 0; row < rowCount; row++) {
        const sign = 2 * labels[row]! - 1;
        const ofOtherClass = 1 / (1 + Math.exp(sign * margins[row]!));
        derivatives[2 * row] = weights[row]! * sign * ofOtherClass;
        derivatives[2 * row + 1] = weights[row]! * ofOtherClass * (1 - ofOtherClass);
      }
    },
    valueAt: ({ labels }, margins, row) =>
      labels[row]! > 1 ? MAX_LOG_LOSS : 2 * softplus((1 - 2 * labels[row]!) * margins[row]!),
    maxStep: MAX_NEWTON_STEP,
    residualFactors: [2, 4],
  },

  softmax: {
    intercepts: ({ classCounts, weight }) => classCounts.map((ofClass) => Math.log(ofClass / weight)),
    differentiate({ rowCount, labels, weights }, margins, derivatives) {
      for (let row = 0; row < rowCount; row++) {
        const logTotal = logSumExp(margins, row, rowCount);
        for (let at = row, k = 0; at < margins.length; at += rowCount, k++) {
          const probability = Math.exp(margins[at]! - logTotal);
          derivatives[2 * at] = weights[row]! * (Number(labels[row] === k) - probability);
          derivatives[2 * at + 1] = weights[row]! * probability * (1 - probability);
        }
      }
    },
    valueAt({ rowCount, labels }, margins, row) {
      const margin = margins[labels[row]! * rowCount + row] ?? -Infinity;
      return Math.min(2 * (logSumExp(margins, row, rowCount) - margin), MAX_LOG_LOSS);
    },
    maxStep: MAX_NEWTON_STEP,
  },
};

function logSumExp(margins: Float64Array, row: number, rowCount: number): number {
  let max = -Infinity;
  let total = 0;
  for (let at = row; at < margins.length; at += rowCount) max = Math.max(max, margins[at]!);
  for (let at = row; at < margins.length; at += rowCount) total += Math.exp(margins[at]! - max);
  return max + Math.log(total);
}
