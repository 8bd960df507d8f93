/**
 * The distributed pass of tree growth. For each node that may split, it sums the statistics of the node's rows: in total,
 * and for every bin of every candidate feature. The statistics are the weight of each class, or for regression the sums
 * of the weights, the targets and the squared targets. If rows have weights, the number of rows follows.
 */

import { isDense } from "../data/block.js";
import { addInto, lowerBound } from "../data/vector.js";
import { createRandom, poissonSampler } from "../math/random.js";
import type { Aggregator } from "../tasks/kernel.js";
import type { BinnedBlock } from "./binning.js";
import { leafOfRow, type Tree } from "./tree.js";

/** The layout of a node's histogram, which starts with the totals. Nodes with the same features share one. */
export interface HistogramLayout {
  /** The candidate features, in ascending order. */
  readonly features: Int32Array;
  /** The position of each feature's first bin. */
  readonly offsets: Int32Array;
  readonly length: number;
}

/** How each tree samples the rows. */
export interface Sampling {
  readonly seed: number;
  readonly rate: number;
  readonly withReplacement: boolean;
}

/** A tree with some of the leaves that may split. */
export interface TreeRequest {
  /** The number of the tree in its ensemble, which selects its sample of the rows. */
  readonly id: number;
  readonly tree: Tree;
  /** For each node, the index of its histogram, or -1. */
  readonly histogramOfNode: Int32Array;
}

export interface HistogramRequest {
  readonly trees: readonly TreeRequest[];
  /** The layout of each histogram, and its position in the result. */
  readonly layouts: readonly HistogramLayout[];
  readonly starts: Int32Array;
  /** 0 for regression. */
  readonly numClasses: number;
  readonly isWeighted: boolean;
  /** Regression subtracts this from each target, so that the sums of squares do not lose precision. */
  readonly center: number;
  readonly zeroBins: Int32Array;
  readonly sampling: Sampling;
}

export function statisticsWidth(numClasses: number): number {
  return numClasses === 0 ? 3 : numClasses;
}

export function layOutHistogram(features: Int32Array, binCounts: Int32Array, width: number): HistogramLayout {
  let length = width;
  const offsets = features.map((feature) => {
    const offset = length;
    length += binCounts[feature]! * width;
    return offset;
  });
  return { features, offsets, length };
}

/** Sparse rows add only their stored values. The split search recovers the bin of zero from the totals. */
export const histogramSums: Aggregator<HistogramRequest, BinnedBlock, Float64Array> = {
  zero: ({ starts, layouts }) => new Float64Array(starts.at(-1)! + layouts.at(-1)!.length),
  add(sums, block, request) {
    for (const tree of request.trees) addRowsOfTree(sums, block, tree, request);
  },
  merge: addInto,
};

function addRowsOfTree(
  sums: Float64Array,
  block: BinnedBlock,
  { id, tree, histogramOfNode }: TreeRequest,
  { layouts, starts, numClasses, isWeighted, center, zeroBins, sampling }: HistogramRequest,
): void {
  const { labels: targets, weights } = block;
  const width = statisticsWidth(numClasses) + Number(isWeighted);
  const drawCopies = rowSampler(sampling, id, block);
  const findBins = isDense(block) ? findDenseBins : findSparseBins;
  // The first position stays 0, which is that of the totals.
  const positions = new Int32Array(Math.min(block.size, block.bins.length) + 1);
  for (let row = 0; row < block.rowCount; row++) {
    const copies = drawCopies();
    if (copies === 0) continue;
    const weight = copies * weights[row]!;
    const histogram = histogramOfNode[leafOfRow(tree, block, row, zeroBins)]!;
    if (histogram < 0) continue;
    const count = findBins(block, row, layouts[histogram]!, width, positions);
    const start = starts[histogram]!;
    if (isWeighted) {
      for (let i = 0; i < count; i++) sums[start + positions[i]! + width - 1]! += copies;
    }
    if (numClasses > 0) {
      const ofClass = start + (targets[row]! | 0);
      for (let i = 0; i < count; i++) sums[ofClass + positions[i]!]! += weight;
      continue;
    }
    const target = targets[row]! - center;
    for (let i = 0; i < count; i++) {
      const at = start + positions[i]!;
      sums[at]! += weight;
      sums[at + 1]! += weight * target;
      sums[at + 2]! += weight * target * target;
    }
  }
}

/** Writes the positions of a row's bins to `positions`, from index 1, and returns the end of the list. */
function findDenseBins(
  { bins, size }: BinnedBlock,
  row: number,
  { features, offsets }: HistogramLayout,
  width: number,
  positions: Int32Array,
): number {
  for (let i = 0; i < features.length; i++) positions[i + 1] = offsets[i]! + bins[row * size + features[i]!]! * width;
  return features.length + 1;
}

function findSparseBins(
  block: BinnedBlock,
  row: number,
  { features, offsets }: HistogramLayout,
  width: number,
  positions: Int32Array,
): number {
  let count = 1;
  for (let at = block.offsets[row]!; at < block.offsets[row + 1]!; at++) {
    const i = lowerBound(features, block.indices[at]!);
    if (features[i] === block.indices[at]) positions[count++] = offsets[i]! + block.bins[at]! * width;
  }
  return count;
}

/** How often each row is in a tree's sample is drawn again in each pass. The same keys yield the same sample. */
export function rowSampler(
  { seed, rate, withReplacement }: Sampling,
  treeId: number,
  block: BinnedBlock,
): () => number {
  if (rate === 1 && !withReplacement) return () => 1;
  const random = createRandom(seed, "rows", treeId, block.partition, block.firstRow);
  return withReplacement ? poissonSampler(random, rate) : () => Number(random() < rate);
}
