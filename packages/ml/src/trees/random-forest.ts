import type { RDD } from "volley";
import * as z from "zod";
import { sum, zeros } from "../data/vector.js";
import { normalize } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { parseParams } from "../model/schemas.js";
import type { Learner } from "../model/types.js";
import type { FitRun } from "../tasks/run.js";
import {
  CLASSIFICATION_TREE_PARAMS,
  ENSEMBLE_DATA,
  type EnsembleData,
  hasWellFormedTrees,
  REGRESSION_TREE_PARAMS,
  subsamplingRate,
  type TreeEnsembleClassifier,
  type TreeEnsembleRegressor,
  type TreeParams,
  type TreeSettings,
  treeClassifierStep,
} from "./ensemble.js";
import { fitForest, forestRegressorStep } from "./forest.js";
import { predictWithTree } from "./tree.js";

/** The parameters of a random forest. */
export interface RandomForestParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Impurity,
  Weight extends string = never,
> extends TreeParams<Features, Label, Prediction, Impurity, Weight> {
  /** The number of trees. Default: 20. */
  readonly numTrees?: number | undefined;
  /**
   * How many features each node considers: a rule, a count, or a share below 1. "auto" is "sqrt" for classification,
   * "onethird" for regression, and "all" for a single tree. Default: "auto".
   */
  readonly featureSubsetStrategy?: "auto" | "all" | "sqrt" | "log2" | "onethird" | number | `${number}` | undefined;
  /** The size of each tree's sample, which is drawn with replacement, as a share of the rows. Default: 1. */
  readonly subsamplingRate?: number | undefined;
}

const SUBSET_RULES = new Map<unknown, (numFeatures: number) => number>([
  ["all", (numFeatures) => numFeatures],
  ["sqrt", Math.sqrt],
  ["log2", Math.log2],
  ["onethird", (numFeatures) => numFeatures / 3],
]);

const FOREST_PARAMS = {
  numTrees: z.int().min(1).default(20),
  featureSubsetStrategy: z
    .union([z.string(), z.number()])
    .refine(
      (strategy) => strategy === "auto" || SUBSET_RULES.has(strategy) || isCountOrShare(Number(strategy)),
      'expected "auto", "all", "sqrt", "log2", "onethird", a count or a share',
    )
    .default("auto"),
  subsamplingRate,
};

type ForestSettings = TreeSettings & z.output<z.ZodObject<typeof FOREST_PARAMS>>;

/**
 * A random forest for classification, whose probabilities are the mean of those of its trees. The trees grow together.
 * An iteration is a level, and the loss is the mean impurity of the leaves.
 *
 * @example const model = await randomForestClassifier({ numTrees: 50, maxDepth: 8, seed: 1 }).fit(rows)
 * @see Spark's RandomForestClassifier
 */
export function randomForestClassifier<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: RandomForestParams<Features, Label, Prediction, "gini" | "entropy", Weight>,
): NoInfer<Learner<Features, Label | Weight, TreeEnsembleClassifier<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("randomForestClassifier", params, { ...CLASSIFICATION_TREE_PARAMS, ...FOREST_PARAMS });
  return createStage("randomForestClassifier", async (run, rows) => classifier(await fit(run, rows, settings)));
}

/**
 * A random forest for regression, which predicts the mean of its trees. The trees grow together. An iteration is a
 * level, and the loss is the mean squared error of a tree on its sample.
 *
 * @example const model = await randomForestRegressor({ labelCol: "price", numTrees: 50 }).fit(rows)
 * @see Spark's RandomForestRegressor
 */
export function randomForestRegressor<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: RandomForestParams<Features, Label, Prediction, "variance", Weight>,
): NoInfer<Learner<Features, Label | Weight, TreeEnsembleRegressor<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("randomForestRegressor", params, { ...REGRESSION_TREE_PARAMS, ...FOREST_PARAMS });
  return createStage("randomForestRegressor", async (run, rows) => regressor(await fit(run, rows, settings)));
}

function fit(run: FitRun, rows: RDD<unknown>, settings: ForestSettings): Promise<EnsembleData> {
  return fitForest(run, rows, settings, {
    numTrees: settings.numTrees,
    sampling: { seed: settings.seed, rate: settings.subsamplingRate, withReplacement: true },
    featuresPerNode: (numFeatures) => Math.max(Math.ceil(subsetSize(settings, numFeatures)), 1),
  });
}

function isCountOrShare(value: number): boolean {
  return value > 0 && (value < 1 || Number.isInteger(value));
}

function subsetSize({ featureSubsetStrategy, numTrees, impurity }: ForestSettings, numFeatures: number): number {
  const automatic = impurity === "variance" ? "onethird" : "sqrt";
  const strategy = featureSubsetStrategy === "auto" ? (numTrees === 1 ? "all" : automatic) : featureSubsetStrategy;
  const rule = SUBSET_RULES.get(strategy);
  if (rule !== undefined) return rule(numFeatures);
  // As in Spark, "1" is one feature and "1.0" is all of them.
  const isCount = /^\d+$/.test(String(strategy));
  return isCount ? Number(strategy) : Number(strategy) * numFeatures;
}

const classifier = defineModel("randomForestClassifier", ENSEMBLE_DATA, {
  isConsistent: hasWellFormedTrees,
  step: (data) =>
    treeClassifierStep(data, (features) => {
      const votes = zeros(data.trees[0]!.value[0]!.length);
      for (const tree of data.trees) {
        const counts = predictWithTree(tree, features);
        // A tree's sample of very few rows can be empty.
        const total = sum(counts) || 1;
        for (let label = 0; label < votes.length; label++) votes[label]! += counts[label]! / total;
      }
      return { rawPrediction: votes, probability: normalize(votes) };
    }),
});

const regressor = defineModel("randomForestRegressor", ENSEMBLE_DATA, {
  isConsistent: hasWellFormedTrees,
  step: forestRegressorStep,
});
