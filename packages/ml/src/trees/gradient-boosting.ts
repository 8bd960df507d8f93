import type { RDD } from "volley";
import { z } from "zod";
import { sum, type Vector } from "../data/vector.js";
import { sigmoid } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { classifierStep, regressorStep } from "../model/predictions.js";
import { numbers, parseParams } from "../model/schemas.js";
import type { Learner } from "../model/types.js";
import { cacheDataset } from "../tasks/dataset.js";
import { aggregate, applyKernel } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { binDataset } from "./binning.js";
import {
  ENSEMBLE_DATA,
  hasWellFormedTrees,
  REGRESSION_TREE_PARAMS,
  regressionCenter,
  subsamplingRate,
  type TreeEnsembleClassifier,
  type TreeEnsembleRegressor,
  type TreeParams,
  toEnsemble,
} from "./ensemble.js";
import { growTrees } from "./grow-trees.js";
import type { GrownTree } from "./growing-tree.js";
import { type Boosting, boostingLoss, storeMargins } from "./targets.js";
import { predictWithTree } from "./tree.js";

/** The parameters of gradient-boosted trees. Even for classification, each tree is a regression tree. */
export interface GbtParams<Features extends string, Label extends string, Prediction extends string>
  extends TreeParams<Features, Label, Prediction, "variance"> {
  /** The number of trees. Default: 20. */
  readonly maxIter?: number | undefined;
  /** The weight of every tree but the first, which has the weight 1. Default: 0.1. */
  readonly stepSize?: number | undefined;
  /** The share of the rows that each tree is fitted to, drawn without replacement. Default: 1. */
  readonly subsamplingRate?: number | undefined;
}

const PARAMS = {
  ...REGRESSION_TREE_PARAMS,
  maxIter: z.int().min(1).default(20),
  stepSize: z.number().gt(0).max(1).default(0.1),
  subsamplingRate,
};
const DATA = { ...ENSEMBLE_DATA, treeWeights: numbers };

type Settings = z.output<z.ZodObject<typeof PARAMS>>;
type Data = z.output<z.ZodObject<typeof DATA>>;

/**
 * The margins of the rows are cached again after this many trees, and tasks evaluate the newer trees. Each copy derives
 * from the binned rows and not from the previous copy, so the lineage stays short however many trees there are.
 */
const TREES_PER_CACHED_MARGIN = 5;

/**
 * Gradient-boosted trees for two classes. An iteration adds a tree, and the loss is twice the mean log loss.
 *
 * @example const model = await gbtClassifier({ labelCol: "churned", maxIter: 50, maxDepth: 3 }).fit(rows)
 * @see Spark's GBTClassifier
 */
export function gbtClassifier<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
>(
  params?: GbtParams<Features, Label, Prediction>,
): NoInfer<Learner<Features, Label, TreeEnsembleClassifier<Features, Label, Prediction>>> {
  const settings = parseParams("gbtClassifier", params, PARAMS);
  return createStage("gbtClassifier", async (run, rows) => classifier(await boost(run, rows, settings, "logistic")));
}

/**
 * Gradient-boosted trees for regression. An iteration adds a tree, and the loss is the mean squared error.
 *
 * @example const model = await gbtRegressor({ labelCol: "price", maxIter: 50 }).fit(rows)
 * @see Spark's GBTRegressor
 */
export function gbtRegressor<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
>(
  params?: GbtParams<Features, Label, Prediction>,
): NoInfer<Learner<Features, Label, TreeEnsembleRegressor<Features, Label, Prediction>>> {
  const settings = parseParams("gbtRegressor", params, PARAMS);
  return createStage("gbtRegressor", async (run, rows) => regressor(await boost(run, rows, settings, "squared")));
}

async function boost(run: FitRun, rows: RDD<unknown>, settings: Settings, loss: Boosting["loss"]): Promise<Data> {
  const dataset = await cacheDataset(run, rows, { ...settings, maxClasses: loss === "logistic" ? 2 : undefined });
  const binned = await binDataset(run, dataset, settings.maxBins);
  const grown: GrownTree[] = [];
  const treeWeights: number[] = [];
  const treesFrom = (first: number): Boosting => ({
    loss,
    trees: grown.slice(first).map(({ tree }) => tree),
    weights: treeWeights.slice(first),
    zeroBins: binned.zeroBins,
  });

  let { blocks } = binned;
  for (let id = 0; id < settings.maxIter; id++) {
    const cachedTrees = id - (id % TREES_PER_CACHED_MARGIN);
    if (id > 0 && id === cachedTrees) {
      if (blocks !== binned.blocks) await run.unpersist(blocks);
      blocks = run.persist(applyKernel(run.name, binned.blocks, storeMargins, treesFrom(0)));
    }
    const growth = {
      ...settings,
      treeIds: [id],
      numClasses: 0,
      center: id === 0 && loss === "squared" ? regressionCenter(dataset.label) : 0,
      featuresPerNode: dataset.size,
      sampling: { seed: settings.seed, rate: settings.subsamplingRate, withReplacement: false },
      boosting: treesFrom(cachedTrees),
    };
    grown.push(...(await growTrees(run, { ...binned, blocks }, growth)));
    treeWeights.push(id === 0 ? 1 : settings.stepSize);
    // The loss takes a pass of its own.
    if (run.onProgress === undefined) continue;
    const [total] = await aggregate(run, blocks, boostingLoss, treesFrom(cachedTrees));
    await run.report({ iteration: id + 1, loss: total! / dataset.count });
  }
  return { ...settings, ...toEnsemble(grown, binned, () => 1), treeWeights };
}

function marginOf({ trees, treeWeights }: Data, features: Vector): number {
  return sum(trees.map((tree, index) => treeWeights[index]! * predictWithTree(tree, features)[0]!));
}

function isConsistent(data: Data): boolean {
  return hasWellFormedTrees(data) && data.trees.length === data.treeWeights.length;
}

const classifier = defineModel("gbtClassifier", DATA, {
  isConsistent,
  step: (data) =>
    classifierStep(data, data.featureImportances.length, (features) => {
      const margin = marginOf(data, features);
      return { rawPrediction: [-margin, margin], probability: [sigmoid(-2 * margin), sigmoid(2 * margin)] };
    }),
});

const regressor = defineModel("gbtRegressor", DATA, {
  isConsistent,
  step: (data) => regressorStep(data, data.featureImportances.length, (features) => marginOf(data, features)),
});
