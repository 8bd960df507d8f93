/** Measures the losses after an iteration, and decides when boosting stops. */

import { addInto } from "../data/vector.js";
import type { Aggregator } from "../tasks/kernel.js";
import { LOSSES } from "./losses.js";
import type { BoostedBlock, BoostingPlan, Iteration } from "./plan.js";

export interface Progress {
  readonly iterationCount: number;
  /** The last iteration that was an improvement, from 1. Without validation rows, every iteration is one. */
  readonly bestIteration: number;
  readonly bestLoss: number;
}

export const NO_PROGRESS: Progress = { iterationCount: 0, bestIteration: 0, bestLoss: Infinity };

export function advance(progress: Progress, { validationLoss }: Iteration, plan: BoostingPlan): Progress {
  const iterationCount = progress.iterationCount + 1;
  const isBetter = !plan.hasValidation || progress.bestLoss - validationLoss > plan.validationTol * validationLoss;
  return isBetter
    ? { iterationCount, bestIteration: iterationCount, bestLoss: validationLoss }
    : { ...progress, iterationCount };
}

export function isFinished({ iterationCount, bestIteration }: Progress, { maxIter, patience }: BoostingPlan): boolean {
  return iterationCount >= maxIter || iterationCount - bestIteration >= patience;
}

/** Sums the weighted losses and the weights of the training rows, and then those of the validation rows. */
export const lossSums: Aggregator<BoostingPlan, BoostedBlock, Float64Array> = {
  zero: () => new Float64Array(4),
  add(sums, block, { loss, isObserved }) {
    if (!block.isValidation && !isObserved) return;
    const { valueAt } = LOSSES[loss];
    const at = block.isValidation ? 2 : 0;
    for (let row = 0; row < block.rowCount; row++) {
      sums[at]! += block.weights[row]! * valueAt(block, block.margins, row);
      sums[at + 1]! += block.weights[row]!;
    }
  },
  merge: addInto,
};

export function meanLosses(sums: Float64Array): Pick<Iteration, "loss" | "validationLoss"> {
  return { loss: sums[0]! / sums[1]!, validationLoss: sums[2]! / sums[3]! };
}
