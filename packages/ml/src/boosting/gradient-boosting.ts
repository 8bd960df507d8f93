import type { RDD } from "volley";
import * as z from "zod";
import { columnError, MAX_CLASSES, readIndex, wrongSize } from "../data/columns.js";
import type { Vector } from "../data/vector.js";
import { sigmoid, softmax } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { column, numbers, parseParams } from "../model/schemas.js";
import type { Learner } from "../model/types.js";
import { cacheDataset, type Dataset, type DatasetColumns, restrictBlocks } from "../tasks/dataset.js";
import { applyKernel, type Consumer, increment, withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { type BinnedBlock, type Binning, binBlocks } from "../trees/binning.js";
import {
  ENSEMBLE_DATA,
  hasWellFormedTrees,
  REGRESSION_TREE_PARAMS,
  subsamplingRate,
  type TreeEnsembleClassifier,
  type TreeEnsembleRegressor,
  type TreeParams,
  toEnsemble,
  treeClassifierStep,
  treeRegressorStep,
} from "../trees/ensemble.js";
import type { GrownTree } from "../trees/growing-tree.js";
import { withKnownCategories } from "../trees/known-categories.js";
import { LEAF, predictWithTree, type Tree } from "../trees/tree.js";
import { prepareRows, treeColumns } from "../trees/tree-input.js";
import { LOSSES } from "./losses.js";
import { type BoostedTree, histogramOffsets, type InputBlock } from "./plan.js";
import { train } from "./train.js";

/** The parameters of gradient-boosted trees. Even for classification, each tree is a regression tree. */
export interface GbtParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
  Validation extends string = never,
> extends TreeParams<Features, Label, Prediction, "variance", Weight> {
  /** The largest number of iterations. Each adds a tree, or with more than two classes one for each. Default: 100. */
  readonly maxIter?: number | undefined;
  /** The weight of each tree, also known as the learning rate. Default: 0.1. */
  readonly stepSize?: number | undefined;
  /** The largest number of leaves of a tree. The best splits come first. Default: 31, or no limit if `maxDepth` is given. */
  readonly maxLeaves?: number | undefined;
  /** The largest number of splits on a path from the root, at most 30. Default: 30. */
  readonly maxDepth?: number | undefined;
  /** Each feature is cut into this many ranges. With no more distinct values, every split is tried. Default: 255. */
  readonly maxBins?: number | undefined;
  /** The smallest number of rows in each child of a split. Default: 20, or a twentieth of the rows if that is less. */
  readonly minInstancesPerNode?: number | undefined;
  /** The share of the rows that each tree is fitted to, drawn without replacement. Default: 1. */
  readonly subsamplingRate?: number | undefined;
  /** A boolean column. Its true rows are not trained on, and decide when training stops. By default, it never stops early. */
  readonly validationIndicatorCol?: Validation | undefined;
  /** An iteration is an improvement if it lowers the best validation loss by more than this share. Default: 0. */
  readonly validationTol?: number | undefined;
  /** Training stops after this many iterations without improvement. The model ends at the last improvement. Default: 10. */
  readonly patience?: number | undefined;
}

/** The fields of a boosted model. */
export interface GbtFields {
  /** The number of trees. */
  readonly numTrees: number;
  /** The validation loss after each iteration that ran. It is empty without `validationIndicatorCol`. */
  readonly validationLosses: number[];
}

const PARAMS = {
  ...REGRESSION_TREE_PARAMS,
  maxLeaves: z.int().min(2).optional(),
  maxDepth: REGRESSION_TREE_PARAMS.maxDepth.unwrap().optional(),
  maxBins: REGRESSION_TREE_PARAMS.maxBins.unwrap().default(255),
  minInstancesPerNode: REGRESSION_TREE_PARAMS.minInstancesPerNode.unwrap().optional(),
  maxIter: z.int().min(1).default(100),
  stepSize: z.number().gt(0).max(1).default(0.1),
  subsamplingRate,
  validationIndicatorCol: column.optional(),
  validationTol: z.number().min(0).default(0),
  patience: z.int().min(1).default(10),
};
const DATA = {
  ...ENSEMBLE_DATA,
  validationIndicatorCol: PARAMS.validationIndicatorCol,
  treeWeights: numbers,
  intercepts: numbers.refine(({ length }) => length > 0).default([0]),
  validationLosses: numbers.default([]),
};

type Settings = z.output<z.ZodObject<typeof PARAMS>>;
type Data = z.output<z.ZodObject<typeof DATA>>;

/** The defaults of LightGBM and scikit-learn. */
const DEFAULT_LEAVES = 31;
const DEFAULT_ROWS_PER_LEAF = 20;
const MAX_DEPTH = 30;

/**
 * Gradient-boosted trees for classification. Features may be NaN, for missing values. Training starts from the
 * share of each class, and takes Newton steps. The loss is twice the mean log loss.
 *
 * @example const model = await gbtClassifier({ labelCol: "churned", maxIter: 50, maxDepth: 3 }).fit(rows)
 * @see scikit-learn's HistGradientBoostingClassifier, and LightGBM
 */
export function gbtClassifier<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
  Validation extends string = never,
>(
  params?: GbtParams<Features, Label, Prediction, Weight, Validation>,
): NoInfer<
  Learner<
    Features,
    Label | Weight | Validation,
    TreeEnsembleClassifier<Features, Label | Weight | Validation, Prediction> & GbtFields
  >
> {
  const settings = parseParams("gbtClassifier", params, PARAMS);
  return createStage("gbtClassifier", async (run, rows) => classifier(await boost(run, rows, settings, MAX_CLASSES)));
}

/**
 * Gradient-boosted trees for regression. Training starts from the mean label, and the loss is the mean squared error.
 *
 * @example const model = await gbtRegressor({ labelCol: "price", maxIter: 50 }).fit(rows)
 * @see scikit-learn's HistGradientBoostingRegressor, and LightGBM
 */
export function gbtRegressor<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
  Validation extends string = never,
>(
  params?: GbtParams<Features, Label, Prediction, Weight, Validation>,
): NoInfer<
  Learner<
    Features,
    Label | Weight | Validation,
    TreeEnsembleRegressor<Features, Label | Weight | Validation, Prediction> & GbtFields
  >
> {
  const settings = parseParams("gbtRegressor", params, PARAMS);
  return createStage("gbtRegressor", async (run, rows) => regressor(await boost(run, rows, settings, undefined)));
}

async function boost(run: FitRun, rows: RDD<unknown>, given: Settings, maxClasses: number | undefined): Promise<Data> {
  const settings = await withKnownCategories(run, rows, given);
  const { validationIndicatorCol: indicator, maxDepth } = settings;
  const columns = { ...settings, maxClasses };
  const side = (wanted: number) =>
    indicator === undefined ? rows : rows.filter(withArgs(isOnSide, { indicator, wanted }));
  if (indicator !== undefined) await requireBothSides(run, indicator, [side(0), side(1)]);
  const { dataset, binned } = await prepareRows(run, side(0), columns);
  const { blocks, ...binning } = binned;
  let input = applyKernel(run.name, blocks, markBlocks, false);
  if (indicator !== undefined) {
    const validation = await prepareValidation(run, side(1), treeColumns(columns), dataset, binning);
    input = input.union(applyKernel(run.name, validation, markBlocks, true));
  }
  const loss = maxClasses === undefined ? "squared" : dataset.classCounts.length > 2 ? "softmax" : "logistic";
  const intercepts = LOSSES[loss].intercepts(dataset);
  // With the usual minimum, a small table would get no splits at all.
  const rowsPerLeaf = Math.max(1, Math.min(DEFAULT_ROWS_PER_LEAF, Math.floor(dataset.count / DEFAULT_ROWS_PER_LEAF)));
  const { trees, validationLosses } = await train(run, input, {
    ...settings,
    loss,
    intercepts,
    maxLeaves: settings.maxLeaves ?? (maxDepth === undefined ? DEFAULT_LEAVES : 2 ** maxDepth),
    maxDepth: maxDepth ?? MAX_DEPTH,
    minInstancesPerNode: settings.minInstancesPerNode ?? rowsPerLeaf,
    hasValidation: indicator !== undefined,
    isObserved: run.isObserved,
    offsets: histogramOffsets(binning.binCounts),
    zeroBins: binning.zeroBins,
    isCategorical: binning.thresholds.map((ofFeature) => ofFeature === null),
  });
  // As in Spark, the margin of a model for two classes is half the log odds.
  const scale = loss === "logistic" ? 0.5 : 1;
  const grown = trees.map((tree) => flatten(tree, scale));
  return {
    ...settings,
    ...toEnsemble(grown, dataset, binning, () => 1),
    treeWeights: trees.map(() => settings.stepSize),
    intercepts: intercepts.map((intercept) => scale * intercept),
    validationLosses,
  };
}

function markBlocks(isValidation: boolean, emit: (block: InputBlock) => void): Consumer<BinnedBlock> {
  return { add: (block) => emit({ ...block, isValidation }) };
}

function flatten({ splits, values }: BoostedTree, scale: number): GrownTree {
  const tree: Tree = {
    feature: values.map(() => LEAF),
    threshold: values.map(() => 0),
    left: values.map(() => 0),
    missing: values.map(() => 0),
    categories: values.map(() => null),
    value: values.map((value) => [scale * value]),
  };
  const importances = new Map<number, number>();
  for (const [index, { node, rule, gain }] of splits.entries()) {
    tree.feature[node] = rule.feature;
    tree.threshold[node] = rule.bin;
    tree.left[node] = 2 * index + 1;
    tree.missing[node] = rule.missing;
    tree.categories[node] = rule.categories;
    increment(importances, rule.feature, gain);
  }
  return { tree, importances };
}

function isOnSide({ indicator, wanted }: { indicator: string; wanted: number }, row: unknown): boolean {
  return readIndex(row, indicator, 2, "booleans or flags", "mark the validation rows with true") === wanted;
}

async function requireBothSides(run: FitRun, indicator: string, sides: readonly RDD<unknown>[]): Promise<void> {
  const isEmpty = await Promise.all(sides.map((side) => side.isEmpty(run.action)));
  if (isEmpty[0] === isEmpty[1]) return;
  const advice = "validationIndicatorCol needs both training rows (false) and validation rows (true)";
  throw columnError(indicator, `is ${isEmpty[0]} in every row`, undefined, advice);
}

async function prepareValidation(
  run: FitRun,
  rows: RDD<unknown>,
  columns: DatasetColumns,
  training: Dataset,
  binning: Binning,
): Promise<RDD<BinnedBlock>> {
  const { blocks, size } = await cacheDataset(run, rows, columns);
  if (size !== training.fullSize) throw wrongSize(columns.featuresCol, training.fullSize, size);
  const binned = await binBlocks(run, restrictBlocks(run, blocks, training.featureIds), binning);
  await run.unpersist(blocks);
  return binned.blocks;
}

function marginsOf({ trees, treeWeights, intercepts }: Data, features: Vector): number[] {
  const margins = [...intercepts];
  for (const [index, tree] of trees.entries())
    margins[index % margins.length]! += treeWeights[index]! * predictWithTree(tree, features)[0]!;
  return margins;
}

const COMMON = {
  isConsistent: (data: Data) => hasWellFormedTrees(data) && data.trees.length === data.treeWeights.length,
  fields: ({ trees }: Data) => ({ numTrees: trees.length }),
};

const classifier = defineModel("gbtClassifier", DATA, {
  ...COMMON,
  step: (data) =>
    treeClassifierStep(data, (features) => {
      const margins = marginsOf(data, features);
      if (margins.length > 1) return { rawPrediction: margins, probability: softmax(margins) };
      const margin = margins[0]!;
      return { rawPrediction: [-margin, margin], probability: [sigmoid(-2 * margin), sigmoid(2 * margin)] };
    }),
});

const regressor = defineModel("gbtRegressor", DATA, {
  ...COMMON,
  step: (data) => treeRegressorStep(data, (features) => marginsOf(data, features)[0]!),
});
