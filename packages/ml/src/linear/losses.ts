/** The distributed pass of linear models: one job computes the mean loss and its gradient. */

import { addRow, type Block, dotRow } from "../data/block.js";
import { addInto } from "../data/vector.js";
import type { Evaluation } from "../math/minimize.js";
import type { Dataset } from "../tasks/dataset.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";

/** Returns the loss of one row, and replaces each output by the derivative of the loss with respect to it. */
type Loss = (outputs: Float64Array, label: number) => number;

const LOSSES = {
  squared(outputs, label) {
    const error = (outputs[0]! -= label);
    return (error * error) / 2;
  },
  logistic(outputs, label) {
    const sign = 2 * label - 1;
    const margin = sign * outputs[0]!;
    const odds = Math.exp(-Math.abs(margin));
    outputs[0] = (-sign * (margin > 0 ? odds : 1)) / (1 + odds);
    return Math.max(-margin, 0) + Math.log1p(odds);
  },
  softmax(outputs, label) {
    let max = -Infinity;
    for (const output of outputs) max = Math.max(max, output);
    const ofLabel = outputs[label]! - max;
    let total = 0;
    for (let k = 0; k < outputs.length; k++) total += outputs[k] = Math.exp(outputs[k]! - max);
    for (let k = 0; k < outputs.length; k++) outputs[k]! /= total;
    outputs[label]! -= 1;
    return Math.log(total) - ofLabel;
  },
} satisfies Record<string, Loss>;

interface Args {
  readonly loss: keyof typeof LOSSES;
  readonly weights: Float64Array;
}

export async function meanLoss(run: FitRun, { blocks, weight }: Dataset, args: Args): Promise<Evaluation> {
  const means = (await aggregate(run, blocks, lossSums, args)).map((total) => total / weight);
  return { loss: means.at(-1)!, gradient: means.subarray(0, -1) };
}

/** The sums are the gradient, followed by the loss. */
const lossSums: Aggregator<Args, Block, Float64Array> = {
  zero: ({ weights }) => new Float64Array(weights.length + 1),
  add(sums, block, { loss, weights }) {
    const lossOfRow: Loss = LOSSES[loss];
    const { size, labels } = block;
    const outputs = new Float64Array(weights.length / (size + 1));
    let total = 0;
    for (let row = 0; row < block.rowCount; row++) {
      for (let k = 0, from = 0; k < outputs.length; k++, from += size + 1)
        outputs[k] = dotRow(block, row, weights, from) + weights[from + size]!;
      const weight = block.weights[row]!;
      total += weight * lossOfRow(outputs, labels[row]!);
      for (let k = 0, from = 0; k < outputs.length; k++, from += size + 1) {
        addRow(block, row, weight * outputs[k]!, sums, from);
        sums[from + size]! += weight * outputs[k]!;
      }
    }
    sums[weights.length]! += total;
  },
  merge: addInto,
};
