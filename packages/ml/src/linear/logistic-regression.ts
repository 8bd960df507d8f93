import * as z from "zod";
import { MAX_CLASSES } from "../data/columns.js";
import { dot, sum, toRows, zeros } from "../data/vector.js";
import { sigmoid, softmax } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { classifierStep } from "../model/predictions.js";
import { fraction, matrix, numbers, parseParams, supervisedColumns } from "../model/schemas.js";
import type { Classifier, Learner } from "../model/types.js";
import { cacheCompactDataset, type Dataset, expand } from "../tasks/dataset.js";
import type { FitRun } from "../tasks/run.js";
import {
  fitElasticNet,
  LINEAR_PARAMS,
  type LinearParams,
  type LinearSettings,
  warnOfConstantFeature,
} from "./elastic-net.js";
import { meanLoss } from "./losses.js";

/** The parameters of `logisticRegression`. */
export interface LogisticRegressionParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
> extends LinearParams<Features, Label, Prediction, Weight> {
  /** "auto" is binomial for up to two classes, and multinomial (softmax) above. Default: "auto". */
  readonly family?: "auto" | "binomial" | "multinomial" | undefined;
  /** A binomial model predicts 1 if its probability is above this. Default: 0.5. */
  readonly threshold?: number | undefined;
}

/** The model of `logisticRegression`. */
export interface LogisticRegressionModel<Features extends string, Label extends string, Prediction extends string>
  extends Classifier<Features, Label, Prediction> {
  /** The weight of each feature in the log-odds of class 1. A multinomial model does not have it. */
  readonly coefficients: number[];
  /** The log-odds of class 1 for a vector of zeros. A multinomial model does not have it. */
  readonly intercept: number;
  /** A row of weights for each class, or a single row if the model is binomial. */
  readonly coefficientMatrix: number[][];
  /** The intercept for each row of `coefficientMatrix`. It is infinite for a class that had all or none of the training rows. */
  readonly interceptVector: number[];
}

const PARAMS = {
  ...LINEAR_PARAMS,
  family: z.enum(["auto", "binomial", "multinomial"]).default("auto"),
  threshold: fraction.default(0.5),
};

/**
 * Binomial or multinomial logistic regression with an elastic net penalty. It minimizes, and reports as the loss, the
 * mean log loss plus `regParam * (a * sum(|s w|) + (1 - a) / 2 * sum((s w)^2))`, where `a` is `elasticNetParam` and `s`
 * the feature's standard deviation (1 without `standardization`).
 *
 * @example const model = await logisticRegression({ labelCol: "churned", regParam: 0.01 }).fit(rows)
 * @see Spark's LogisticRegression
 */
export function logisticRegression<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: LogisticRegressionParams<Features, Label, Prediction, Weight>,
): NoInfer<Learner<Features, Label | Weight, LogisticRegressionModel<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("logisticRegression", params, PARAMS);
  return createStage("logisticRegression", async (run, rows) => {
    const maxClasses = settings.family === "binomial" ? 2 : MAX_CLASSES;
    const dataset = await cacheCompactDataset(run, rows, { ...settings, maxClasses });
    warnOfConstantFeature(run, dataset, settings);
    const isMultinomial = settings.family === "multinomial" || dataset.classCounts.length > 2;
    const weights = await (isMultinomial ? fitMultinomial : fitBinomial)(run, dataset, settings);
    return model({
      ...settings,
      coefficientMatrix: weights.map((row) => expand(dataset, row.slice(0, -1))),
      interceptVector: weights.map((row) => row.at(-1)!),
    });
  });
}

async function fitBinomial(run: FitRun, dataset: Dataset, settings: LinearSettings): Promise<number[][]> {
  const [negatives = 0, positives = 0] = dataset.classCounts;
  const logOdds = Math.log(positives / negatives);
  if (settings.fitIntercept && !Number.isFinite(logOdds)) return [[...zeros(dataset.size), logOdds]];
  const evaluate = (weights: Float64Array) => meanLoss(run, dataset, { loss: "logistic", weights });
  return toRows(
    await fitElasticNet(run, settings, { ...dataset.features, rows: dataset.blocks, evaluate, intercepts: [logOdds] }),
    1,
  );
}

async function fitMultinomial(run: FitRun, dataset: Dataset, settings: LinearSettings): Promise<number[][]> {
  const { weight, size } = dataset;
  const counts = dataset.classCounts.length > 1 ? dataset.classCounts : [weight, 0];
  if (settings.fitIntercept && counts.filter((ofClass) => ofClass > 0).length === 1)
    return counts.map((ofClass) => [...zeros(size), ofClass > 0 ? Infinity : 0]);
  const evaluate = (weights: Float64Array) => meanLoss(run, dataset, { loss: "softmax", weights });
  const intercepts = counts.map((ofClass) => Math.log1p((ofClass * dataset.count) / weight));
  const problem = { ...dataset.features, rows: dataset.blocks, evaluate, intercepts };
  const weights = toRows(await fitElasticNet(run, settings, problem), counts.length);

  // Adding a constant to a weight of every class changes no probability. Like Spark, center those that are not penalized.
  for (let j = settings.regParam === 0 ? 0 : size; j <= size; j++) {
    const mean = sum(weights.map((row) => row[j]!)) / weights.length;
    for (const row of weights) row[j]! -= mean;
  }
  // A class without rows must never be predicted, however far a row is from the training data.
  return weights.map((row, label) => (counts[label] === 0 ? [...zeros(size), -Infinity] : row));
}

const model = defineModel(
  "logisticRegression",
  { ...supervisedColumns, threshold: fraction, coefficientMatrix: matrix.min(1), interceptVector: numbers },
  {
    isConsistent: (data) => data.coefficientMatrix.length === data.interceptVector.length,
    fields: ({ coefficientMatrix, interceptVector }) =>
      interceptVector.length > 1 ? {} : { coefficients: coefficientMatrix[0], intercept: interceptVector[0] },
    step: (data) =>
      classifierStep(data, data.coefficientMatrix[0]!.length, (features) => {
        const margins = data.coefficientMatrix.map((row, k) => dot(features, row) + data.interceptVector[k]!);
        if (margins.length > 1) return { rawPrediction: margins, probability: softmax(margins) };
        const margin = margins[0]!;
        return {
          rawPrediction: [-margin, margin],
          probability: [sigmoid(-margin), sigmoid(margin)],
          prediction: Number(sigmoid(margin) > data.threshold),
        };
      }),
  },
);
