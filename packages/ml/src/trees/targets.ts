/** The values that trees are fitted to: labels, or in boosting the negative gradient of the loss. */

import { addInto, sum } from "../data/vector.js";
import { softplus } from "../math/functions.js";
import type { Aggregator, Consumer } from "../tasks/kernel.js";
import type { BinnedBlock } from "./binning.js";
import { leafOfRow, type Tree } from "./tree.js";

/** An ensemble whose prediction, the margin, is a weighted sum of trees. */
export interface Boosting {
  readonly loss: keyof typeof LOSSES;
  /** The trees that the `margins` of the blocks do not include yet. Their thresholds are bins. */
  readonly trees: readonly Tree[];
  readonly weights: readonly number[];
  readonly zeroBins: Int32Array;
}

/** Spark's losses. The logistic one treats the classes as -1 and 1. */
const LOSSES = {
  squared: {
    first: (label: number) => label,
    value: (label: number, margin: number) => (label - margin) ** 2,
    descent: (label: number, margin: number) => 2 * (label - margin),
  },
  logistic: {
    first: (label: number) => 2 * label - 1,
    value: (label: number, margin: number) => 2 * softplus(-2 * (2 * label - 1) * margin),
    descent: (label: number, margin: number) => (8 * label - 4) / (1 + Math.exp((4 * label - 2) * margin)),
  },
};

export function targetsOf(block: BinnedBlock, boosting: Boosting | undefined): Float64Array {
  if (boosting === undefined) return block.labels;
  const { first, descent } = LOSSES[boosting.loss];
  if (boosting.trees.length === 0 && block.margins.length === 0) return block.labels.map(first);
  return marginsOf(block, boosting).map((margin, row) => descent(block.labels[row]!, margin));
}

function marginsOf(block: BinnedBlock, { trees, weights, zeroBins }: Boosting): Float64Array {
  const margins = new Float64Array(block.rowCount);
  margins.set(block.margins);
  for (const [index, tree] of trees.entries()) {
    const values = tree.value.map(([mean]) => weights[index]! * mean!);
    for (let row = 0; row < margins.length; row++) margins[row]! += values[leafOfRow(tree, block, row, zeroBins)]!;
  }
  return margins;
}

/** A kernel that stores the margins in the blocks. */
export function storeMargins(boosting: Boosting, emit: (block: BinnedBlock) => void): Consumer<BinnedBlock> {
  return { add: (block) => emit({ ...block, margins: marginsOf(block, boosting) }) };
}

/** Sums the loss of all rows, in an array of one element. */
export const boostingLoss: Aggregator<Boosting, BinnedBlock, Float64Array> = {
  zero: () => new Float64Array(1),
  add(total, block, boosting) {
    const { value } = LOSSES[boosting.loss];
    total[0]! += sum(marginsOf(block, boosting).map((margin, row) => value(block.labels[row]!, margin)));
  },
  merge: addInto,
};
