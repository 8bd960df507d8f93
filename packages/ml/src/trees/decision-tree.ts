import { normalize } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { parseParams } from "../model/schemas.js";
import type { Classifier, Learner, Regressor } from "../model/types.js";
import {
  CLASSIFICATION_TREE_PARAMS,
  ENSEMBLE_DATA,
  type EnsembleData,
  hasWellFormedTrees,
  REGRESSION_TREE_PARAMS,
  type TreeEnsembleFields,
  type TreeParams,
  treeClassifierStep,
} from "./ensemble.js";
import { fitForest, forestRegressorStep } from "./forest.js";
import { depthOf, predictWithTree } from "./tree.js";

/** The fields of a decision tree's model. */
export interface DecisionTreeFields extends TreeEnsembleFields {
  /** The number of splits on the longest path from the root. */
  readonly depth: number;
  /** The number of splits and leaves. */
  readonly numNodes: number;
}

/** The model of `decisionTreeClassifier`. Its raw prediction is the weight of the training rows of each class in the leaf. */
export interface DecisionTreeClassificationModel<
  Features extends string,
  Label extends string,
  Prediction extends string,
> extends Classifier<Features, Label, Prediction>,
    DecisionTreeFields {}

/** The model of `decisionTreeRegressor`. */
export interface DecisionTreeRegressionModel<Features extends string, Label extends string, Prediction extends string>
  extends Regressor<Features, Label, Prediction>,
    DecisionTreeFields {}

const ONE_TREE = {
  numTrees: 1,
  sampling: { seed: 0, rate: 1, withReplacement: false },
  featuresPerNode: (numFeatures: number) => numFeatures,
};

/**
 * A classification tree. Features may be NaN, for missing values. An iteration is a level of the tree, and the loss is the
 * mean impurity of the leaves.
 *
 * @example const { depth, featureImportances } = await decisionTreeClassifier({ maxDepth: 4 }).fit(rows)
 * @see Spark's DecisionTreeClassifier
 */
export function decisionTreeClassifier<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: TreeParams<Features, Label, Prediction, "gini" | "entropy", Weight>,
): NoInfer<Learner<Features, Label | Weight, DecisionTreeClassificationModel<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("decisionTreeClassifier", params, CLASSIFICATION_TREE_PARAMS);
  return createStage("decisionTreeClassifier", async (run, rows) =>
    classifier(await fitForest(run, rows, settings, ONE_TREE)),
  );
}

/**
 * A regression tree. Features may be NaN, for missing values. An iteration is a level of the tree, and the loss is the mean
 * squared error.
 *
 * @example const model = await decisionTreeRegressor({ labelCol: "price", minInstancesPerNode: 20 }).fit(rows)
 * @see Spark's DecisionTreeRegressor
 */
export function decisionTreeRegressor<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: TreeParams<Features, Label, Prediction, "variance", Weight>,
): NoInfer<Learner<Features, Label | Weight, DecisionTreeRegressionModel<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("decisionTreeRegressor", params, REGRESSION_TREE_PARAMS);
  return createStage("decisionTreeRegressor", async (run, rows) =>
    regressor(await fitForest(run, rows, settings, ONE_TREE)),
  );
}

function fields({ trees }: EnsembleData): object {
  return { depth: depthOf(trees[0]!), numNodes: trees[0]!.feature.length };
}

const classifier = defineModel("decisionTreeClassifier", ENSEMBLE_DATA, {
  isConsistent: hasWellFormedTrees,
  fields,
  step: (data) =>
    treeClassifierStep(data, (features) => {
      const counts = predictWithTree(data.trees[0]!, features);
      return { rawPrediction: [...counts], probability: normalize(counts) };
    }),
});

const regressor = defineModel("decisionTreeRegressor", ENSEMBLE_DATA, {
  isConsistent: hasWellFormedTrees,
  fields,
  step: forestRegressorStep,
});
