import type { RDD } from "volley";
import { z } from "zod";
import { columnError, MAX_CLASSES, readIndex, wrongSize } from "../data/columns.js";
import type { Vector } from "../data/vector.js";
import { sigmoid, softmax } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { column, numbers, parseParams } from "../model/schemas.js";
import type { Learner } from "../model/types.js";
import { cacheDataset, type Dataset, type DatasetColumns, restrictBlocks } from "../tasks/dataset.js";
import { withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { type Binning, binBlocks } from "./binning.js";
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
  treeClassifierStep,
  treeRegressorStep,
} from "./ensemble.js";
import { growTrees } from "./grow-trees.js";
import type { GrownTree } from "./growing-tree.js";
import { MarginCache } from "./margin-cache.js";
import type { Boosting } from "./targets.js";
import { predictWithTree } from "./tree.js";
import { prepareRows, treeColumns } from "./tree-input.js";

/** The parameters of gradient-boosted trees. Even for classification, each tree is a regression tree. */
export interface GbtParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
  Validation extends string = never,
> extends TreeParams<Features, Label, Prediction, "variance", Weight> {
  /** The largest number of iterations. Each adds a tree, or with more than two classes one for each. Default: 20. */
  readonly maxIter?: number | undefined;
  /** The weight of a tree. In regression, the first has the weight 1, as in Spark. Default: 0.1. */
  readonly stepSize?: number | undefined;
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
  maxIter: z.int().min(1).default(20),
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

/** As in Spark, `validationTol` is a share of at least this loss. */
const MIN_REFERENCE_LOSS = 0.01;

/**
 * Gradient-boosted trees for classification. Features may be NaN, for missing values. Training starts from the
 * share of each class, and takes Newton steps. The loss is twice the mean log loss.
 *
 * @example const model = await gbtClassifier({ labelCol: "churned", maxIter: 50, maxDepth: 3 }).fit(rows)
 * @see Spark's GBTClassifier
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
 * Gradient-boosted trees for regression. An iteration adds a tree, and the loss is the mean squared error.
 *
 * @example const model = await gbtRegressor({ labelCol: "price", maxIter: 50 }).fit(rows)
 * @see Spark's GBTRegressor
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

async function boost(
  run: FitRun,
  rows: RDD<unknown>,
  settings: Settings,
  maxClasses: number | undefined,
): Promise<Data> {
  const { validationIndicatorCol: indicator, validationTol, patience } = settings;
  const columns = { ...settings, maxClasses };
  const side = (wanted: number) =>
    indicator === undefined ? rows : rows.filter(withArgs(isOnSide, { indicator, wanted }));
  if (indicator !== undefined) await requireBothSides(run, indicator, [side(0), side(1)]);
  const { dataset, binned } = await prepareRows(run, side(0), columns);
  const training = new MarginCache(run, binned.blocks);
  const { blocks: _, ...binning } = binned;
  const isMulticlass = dataset.classCounts.length > 2;
  const validation =
    indicator === undefined ? undefined : await prepareValidation(run, side(1), treeColumns(columns), dataset, binning);

  const loss = maxClasses === undefined ? "squared" : isMulticlass ? "softmax" : "logistic";
  const intercepts = isMulticlass
    ? dataset.classCounts.map((ofClass) => Math.log(ofClass / dataset.weight))
    : [loss === "squared" ? 0 : baseMargin(dataset)];
  let ensemble: Boosting = { loss, intercepts, trees: [], weights: [], zeroBins: binned.zeroBins };
  const grown: GrownTree[] = [];
  const validationLosses: number[] = [];
  let best = { iteration: 0, loss: Infinity };
  for (let iteration = 1; iteration <= settings.maxIter && iteration - best.iteration <= patience; iteration++) {
    await training.update(ensemble);
    await validation?.update(ensemble);
    const added = await growTrees(
      run,
      { ...binning, blocks: training.blocks },
      {
        ...settings,
        treeIds: intercepts.map((_, k) => grown.length + k),
        numClasses: 0,
        isWeighted: loss !== "squared" || settings.weightCol !== undefined,
        center: iteration === 1 && loss === "squared" ? regressionCenter(dataset.label) : 0,
        featuresPerNode: dataset.size,
        sampling: { seed: settings.seed, rate: settings.subsamplingRate, withReplacement: false },
        boosting: training.pending(ensemble),
      },
    );
    grown.push(...added);
    const weights = added.map(() => (iteration === 1 && loss === "squared" ? 1 : settings.stepSize));
    ensemble = { ...ensemble, trees: grown.map(({ tree }) => tree), weights: [...ensemble.weights, ...weights] };

    const validationLoss = await validation?.meanLoss(ensemble);
    if (validationLoss !== undefined) validationLosses.push(validationLoss);
    if (
      validationLoss === undefined ||
      best.loss - validationLoss > validationTol * Math.max(validationLoss, MIN_REFERENCE_LOSS)
    )
      best = { iteration, loss: validationLoss ?? Infinity };
    if (!run.isObserved) continue;
    await run.report({
      iteration,
      loss: await training.meanLoss(ensemble),
      ...(validationLoss === undefined ? {} : { validationLoss }),
    });
  }
  const kept = grown.slice(0, best.iteration * intercepts.length);
  const treeWeights = ensemble.weights.slice(0, kept.length);
  return { ...settings, ...toEnsemble(kept, dataset, binning, () => 1), treeWeights, intercepts, validationLosses };
}

/** Returns half the log odds of class 1. It stays finite if all rows have the same class. */
function baseMargin({ classCounts: [zeros = 0, ones = 0], weight }: Dataset): number {
  const floor = weight * Number.EPSILON;
  return Math.log(Math.max(ones, floor) / Math.max(zeros, floor)) / 2;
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
): Promise<MarginCache> {
  const { blocks, size } = await cacheDataset(run, rows, columns);
  if (size !== training.fullSize) throw wrongSize(columns.featuresCol, training.fullSize, size);
  const binned = await binBlocks(run, restrictBlocks(run, blocks, training.featureIds), binning);
  await run.unpersist(blocks);
  return new MarginCache(run, binned.blocks);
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
