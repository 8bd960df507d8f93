/** A fitted decision tree, as flat arrays that are indexed by node. Node 0 is the root. */

import * as z from "zod";
import { elementAt, lowerBound, type Vector } from "../data/vector.js";
import { matrix, numbers } from "../model/schemas.js";
import { type BinnedBlock, binAt, MISSING_BIN } from "./binning.js";

export interface Tree {
  /** The feature that each node tests, or LEAF. */
  readonly feature: number[];
  /** A row goes to the left child if its value is at most this. During training, values and thresholds are bins. */
  readonly threshold: number[];
  /** The left child, which comes after its parent. The right child is the next node. */
  readonly left: number[];
  /** The child for missing values: 0 for the left and 1 for the right. */
  readonly missing: number[];
  /** For a categorical split, the ascending categories that go to the other child than missing values. Otherwise null. */
  readonly categories: (number[] | null)[];
  /** The weight of the node's training rows in each class, or their mean label. */
  readonly value: number[][];
}

export const LEAF = -1;

export const treeSchema = z
  .object({
    feature: numbers,
    threshold: numbers,
    left: numbers,
    missing: z.array(z.int().min(0).max(1)).optional(),
    categories: z.array(numbers.nullable()).optional(),
    value: matrix.min(1),
  })
  .transform(
    ({ missing, categories, ...tree }): Tree => ({
      ...tree,
      missing: missing ?? tree.left.map(() => 0),
      categories: categories ?? tree.left.map(() => null),
    }),
  );

/** Whether every path through a loaded tree ends in a leaf. */
export function isWellFormed(
  { feature, threshold, left, missing, categories, value }: Tree,
  numFeatures: number,
): boolean {
  const isSplit = (node: number) =>
    Number.isInteger(feature[node]) &&
    feature[node]! >= 0 &&
    feature[node]! < numFeatures &&
    Number.isInteger(left[node]) &&
    left[node]! > node &&
    left[node]! + 1 < value.length;
  return (
    [feature, threshold, left, missing, categories].every(({ length }) => length === value.length) &&
    feature.every((tested, node) => tested === LEAF || isSplit(node))
  );
}

function childOf(tree: Tree, node: number, value: number, isMissing: boolean): number {
  const left = tree.left[node]!;
  if (isMissing) return left + tree.missing[node]!;
  const categories = tree.categories[node]!;
  if (categories === null) return left + +(value > tree.threshold[node]!);
  const position = lowerBound(categories, value);
  return left + (tree.missing[node]! ^ +(position < categories.length && categories[position] === value));
}

export function predictWithTree(tree: Tree, features: Vector): number[] {
  let node = 0;
  while (tree.feature[node] !== LEAF) {
    const value = elementAt(features, tree.feature[node]!);
    node = childOf(tree, node, value, Number.isNaN(value));
  }
  return tree.value[node]!;
}

/** Returns the leaf of a binned row, in a tree whose thresholds and categories are bins. */
export function leafOfRow(tree: Tree, block: BinnedBlock, row: number, zeroBins: Int32Array): number {
  let node = 0;
  while (tree.feature[node] !== LEAF) {
    const bin = binAt(block, row, tree.feature[node]!, zeroBins);
    node = childOf(tree, node, bin, bin === MISSING_BIN);
  }
  return node;
}

export function depthOf({ feature, left }: Tree): number {
  const below = (node: number): number =>
    feature[node] === LEAF ? 0 : 1 + Math.max(below(left[node]!), below(left[node]! + 1));
  return below(0);
}
