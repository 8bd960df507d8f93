/** The parameters and the model data that decision trees, forests and boosted trees share. */

import * as z from "zod";
import { type Vector, zeros } from "../data/vector.js";
import { normalize } from "../math/functions.js";
import type { RowTransform } from "../model/kinds.js";
import { type Classification, classifierStep, regressorStep } from "../model/predictions.js";
import { numbers, seed, supervisedColumns } from "../model/schemas.js";
import type { Classifier, LearnerParams, Regressor } from "../model/types.js";
import { type Dataset, expand } from "../tasks/dataset.js";
import type { Binning } from "./binning.js";
import type { GrownTree } from "./growing-tree.js";
import { isWellFormed, LEAF, type Tree, treeSchema } from "./tree.js";
import { checkCategories } from "./tree-input.js";

/** The parameters of every tree learner. `Impurity` lists the impurities that the learner supports. */
export interface TreeParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Impurity,
  Weight extends string = never,
> extends LearnerParams<Features, Label, Prediction, Weight> {
  /** The largest number of splits on a path from the root, at most 30. Default: 5. */
  readonly maxDepth?: number | undefined;
  /** Each feature is cut into this many ranges. With no more distinct values, every split is tried. Default: 32. */
  readonly maxBins?: number | undefined;
  /**
   * The indices of the features that are categories without an order, numbered from 0 as by `stringIndexer`. A split
   * sends any subset of them to each side, whatever `maxBins` is. Default: the features that come from a
   * `stringIndexer` or a bucketizer. Pass `[]` to treat them as numbers.
   */
  readonly categoricalFeatures?: readonly number[] | undefined;
  /** The smallest number of rows in each child of a split. Default: 1. */
  readonly minInstancesPerNode?: number | undefined;
  /** The smallest decrease in impurity for which a node is split. Default: 0. */
  readonly minInfoGain?: number | undefined;
  /** The measure that splits decrease. Default: "gini" for classification trees, and otherwise "variance". */
  readonly impurity?: Impurity | undefined;
  /** The seed for sampling rows and features. A single decision tree does not sample. Default: 0. */
  readonly seed?: number | undefined;
}

/** The fields of every tree model. */
export interface TreeEnsembleFields {
  /** Each feature's share of the decrease in impurity. The sum is 1, or 0 if no tree has a split. */
  readonly featureImportances: number[];
}

/** The model of `randomForestClassifier` and `gbtClassifier`. */
export interface TreeEnsembleClassifier<Features extends string, Label extends string, Prediction extends string>
  extends Classifier<Features, Label, Prediction>,
    TreeEnsembleFields {}

/** The model of `randomForestRegressor` and `gbtRegressor`. */
export interface TreeEnsembleRegressor<Features extends string, Label extends string, Prediction extends string>
  extends Regressor<Features, Label, Prediction>,
    TreeEnsembleFields {}

const categoricalFeatures = z.array(z.int().min(0));

const TREE_PARAMS = {
  ...supervisedColumns,
  categoricalFeatures: categoricalFeatures.optional(),
  maxDepth: z.int().min(0).max(30).default(5),
  maxBins: z.int().min(2).max(65_536).default(32),
  minInstancesPerNode: z.int().min(1).default(1),
  minInfoGain: z.number().min(0).default(0),
  seed,
};

export const CLASSIFICATION_TREE_PARAMS = { ...TREE_PARAMS, impurity: z.enum(["gini", "entropy"]).default("gini") };
export const REGRESSION_TREE_PARAMS = { ...TREE_PARAMS, impurity: z.literal("variance").default("variance") };
export const subsamplingRate = z.number().gt(0).max(1).default(1);

export type TreeSettings = z.output<z.ZodObject<typeof CLASSIFICATION_TREE_PARAMS | typeof REGRESSION_TREE_PARAMS>>;

export const ENSEMBLE_DATA = {
  ...supervisedColumns,
  categoricalFeatures: categoricalFeatures.default([]),
  trees: z.array(treeSchema).min(1),
  featureImportances: numbers,
};

export type EnsembleData = z.output<z.ZodObject<typeof ENSEMBLE_DATA>>;

export function hasWellFormedTrees({ trees, featureImportances }: EnsembleData): boolean {
  return trees.every((tree) => isWellFormed(tree, featureImportances.length));
}

/** Converts bins to values and features to the user's, and sums the importances, each tree's multiplied by its weight. */
export function toEnsemble(
  grown: readonly GrownTree[],
  dataset: Dataset,
  { thresholds }: Binning,
  weightOf: (tree: GrownTree) => number,
): { trees: Tree[]; featureImportances: number[] } {
  const totals = zeros(thresholds.length);
  for (const tree of grown) {
    const weight = weightOf(tree);
    for (const [feature, importance] of tree.importances) totals[feature]! += weight * importance;
  }
  const trees = grown.map(({ tree }) => ({
    ...tree,
    feature: tree.feature.map((feature) => (feature === LEAF ? LEAF : (dataset.featureIds?.[feature] ?? feature))),
    threshold: tree.feature.map((feature, node) => {
      const ofFeature = thresholds[feature];
      const bin = tree.threshold[node]!;
      // After the first or the last bin, a split separates the missing values from all others.
      return ofFeature ? (ofFeature[bin - 1] ?? (bin === 0 ? -Infinity : Infinity)) : 0;
    }),
    categories: tree.categories.map((bins) => bins?.map((bin) => bin - 1) ?? null),
  }));
  return { trees, featureImportances: expand(dataset, normalize(totals)) };
}

export function treeRegressorStep(data: EnsembleData, predict: (features: Vector) => number): RowTransform {
  return regressorStep({ ...data, allowsMissing: true }, data.featureImportances.length, checked(data, predict));
}

export function treeClassifierStep(data: EnsembleData, classify: (features: Vector) => Classification): RowTransform {
  return classifierStep({ ...data, allowsMissing: true }, data.featureImportances.length, checked(data, classify));
}

function checked<T>(data: EnsembleData, predict: (features: Vector) => T): (features: Vector, row: unknown) => T {
  return (features, row) => {
    checkCategories(data, features, row);
    return predict(features);
  };
}

/** Centering matters only for labels far from zero. Others are left alone, so that sums of integers stay exact. */
export function regressionCenter({ mean, std }: { mean: number; std: number }): number {
  return Math.abs(mean) > 10 * std ? mean : 0;
}
