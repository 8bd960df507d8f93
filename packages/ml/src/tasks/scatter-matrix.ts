/** The sums of products of deviations, from which covariances, correlations and least squares are computed. */

import { type Block, isDense } from "../data/block.js";
import { columnError } from "../data/columns.js";
import { addInto } from "../data/vector.js";
import type { Dataset } from "./dataset.js";
import { type Aggregator, aggregate } from "./kernel.js";
import type { FitRun } from "./run.js";

/** The matrix has this many squared elements, and is held by the driver and by each task. */
const MAX_FEATURES = 4096;

interface Sums {
  /** The lower triangle, row after row. */
  readonly products: Float64Array;
  /** Centering would make sparse rows dense. Their products are summed raw, and corrected with their sum and weight. */
  readonly sparseSum: Float64Array;
  sparseCount: number;
}

/**
 * Returns the weighted sum over all rows of `(x - center)(x - center)^T`. If `center` has one element more than there are
 * features, the label is the last element of `x`.
 */
export async function scatterMatrix(run: FitRun, dataset: Dataset, center: readonly number[]): Promise<number[][]> {
  const { products, sparseSum, sparseCount } = await aggregate(run, dataset.blocks, scatterSums, center);
  const element = (i: number, j: number) =>
    products[(i * (i + 1)) / 2 + j]! -
    center[i]! * sparseSum[j]! -
    center[j]! * sparseSum[i]! +
    sparseCount * center[i]! * center[j]!;
  return center.map((_, i) => center.map((_, j) => element(Math.max(i, j), Math.min(i, j))));
}

export function requireFewFeatures(run: FitRun, column: string, { size }: Dataset): void {
  if (size > MAX_FEATURES)
    throw columnError(column, `has vectors of size ${size}, but ${run.name} supports at most ${MAX_FEATURES} features`);
}

const scatterSums: Aggregator<readonly number[], Block, Sums> = {
  zero: ({ length }) => ({
    products: new Float64Array((length * (length + 1)) / 2),
    sparseSum: new Float64Array(length),
    sparseCount: 0,
  }),
  add: (sums, block, center) => (isDense(block) ? addDense(sums, block, center) : addSparse(sums, block)),
  merge: (a, b) => ({
    products: addInto(a.products, b.products),
    sparseSum: addInto(a.sparseSum, b.sparseSum),
    sparseCount: a.sparseCount + b.sparseCount,
  }),
};

function addDense(
  { products }: Sums,
  { values, labels, weights, rowCount, size }: Block,
  center: readonly number[],
): void {
  const deviations = new Float64Array(center.length);
  for (let row = 0; row < rowCount; row++) {
    for (let i = 0, at = 0; i < deviations.length; i++) {
      const deviation = (i < size ? values[row * size + i]! : labels[row]!) - center[i]!;
      deviations[i] = deviation;
      const weighted = weights[row]! * deviation;
      for (let j = 0; j <= i; j++) products[at++]! += weighted * deviations[j]!;
    }
  }
}

function addSparse(sums: Sums, { values, indices, offsets, labels, weights, rowCount, size }: Block): void {
  const { products, sparseSum } = sums;
  /** Adds the products of variable `i` with itself and with the stored values in `[from, to)`. */
  const addProducts = (i: number, value: number, weight: number, from: number, to: number) => {
    const start = (i * (i + 1)) / 2;
    for (let at = from; at < to; at++) products[start + indices[at]!]! += weight * value * values[at]!;
    products[start + i]! += weight * value * value;
    sparseSum[i]! += weight * value;
  };
  for (let row = 0; row < rowCount; row++) {
    const from = offsets[row]!;
    const to = offsets[row + 1]!;
    for (let at = from; at < to; at++) addProducts(indices[at]!, values[at]!, weights[row]!, from, at);
    if (sparseSum.length > size) addProducts(size, labels[row]!, weights[row]!, from, to);
    sums.sparseCount += weights[row]!;
  }
}
