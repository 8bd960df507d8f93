import * as z from "zod";
import { dot, zeros } from "../data/vector.js";
import type { Evaluation } from "../math/minimize.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { regressorStep } from "../model/predictions.js";
import { numbers, parseParams, supervisedColumns } from "../model/schemas.js";
import type { Learner, Regressor } from "../model/types.js";
import { cacheCompactDataset, type Dataset, expand } from "../tasks/dataset.js";
import type { FitRun } from "../tasks/run.js";
import { scatterMatrix } from "../tasks/scatter-matrix.js";
import {
  fitElasticNet,
  LINEAR_PARAMS,
  type LinearParams,
  type LinearSettings,
  warnOfConstantFeature,
} from "./elastic-net.js";
import { meanLoss } from "./losses.js";

/** The model of `linearRegression`. */
export interface LinearRegressionModel<Features extends string, Label extends string, Prediction extends string>
  extends Regressor<Features, Label, Prediction> {
  /** The weight of each feature. */
  readonly coefficients: number[];
  /** The prediction for a vector of zeros. */
  readonly intercept: number;
}

/** Up to this many features, one pass for the scatter matrix costs less than a pass for each iteration. */
const MAX_FEATURES_FOR_ONE_PASS = 256;
/** Spark's penalty uses population deviations up to this many features, and sample deviations above. */
const MAX_FEATURES_FOR_POPULATION_STD = 4096;

/**
 * Least squares with an elastic net penalty. It minimizes, and reports as the loss, half the mean squared error plus
 * `regParam * (a * sum(|s w|) + (1 - a) / 2 * sum((s w)^2) / t)`, where `a` is `elasticNetParam`, `s` the feature's
 * standard deviation (1 without `standardization`) and `t` the label's.
 *
 * @example const { coefficients, intercept } = await linearRegression({ labelCol: "price", regParam: 0.1 }).fit(rows)
 * @see Spark's LinearRegression
 */
export function linearRegression<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: LinearParams<Features, Label, Prediction, Weight>,
): NoInfer<Learner<Features, Label | Weight, LinearRegressionModel<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("linearRegression", params, LINEAR_PARAMS);
  return createStage("linearRegression", async (run, rows) => {
    const dataset = await cacheCompactDataset(run, rows, settings);
    warnOfConstantFeature(run, dataset, settings);
    const weights = await fitWeights(run, dataset, settings);
    return model({ ...settings, coefficients: expand(dataset, weights.slice(0, -1)), intercept: weights.at(-1)! });
  });
}

async function fitWeights(run: FitRun, dataset: Dataset, settings: LinearSettings): Promise<number[]> {
  const { size, fullSize, features, label, populationShare } = dataset;
  if (label.std === 0 && (settings.fitIntercept || label.mean === 0)) return [...zeros(size), label.mean];
  const correction = fullSize <= MAX_FEATURES_FOR_POPULATION_STD ? Math.sqrt(populationShare) : 1;
  const problem = {
    rows: dataset.blocks,
    mean: features.mean,
    std: features.std.map((deviation) => deviation * correction),
    intercepts: [label.mean],
    outputScale: label.std * correction || Math.abs(label.mean),
  };
  if (size > MAX_FEATURES_FOR_ONE_PASS) {
    const evaluate = (weights: Float64Array) => meanLoss(run, dataset, { loss: "squared", weights });
    return Array.from(await fitElasticNet(run, settings, { ...problem, evaluate }));
  }
  // Iterations on the driver cost almost nothing, so they go on to the precision of Spark's direct solver.
  const evaluate = await lossFromScatterMatrix(run, dataset);
  const precise = { ...settings, tol: settings.tol ** 2 };
  return Array.from(await fitElasticNet(run, precise, { ...problem, evaluate, historySize: 100 }));
}

/** Returns a function that computes the loss without the rows: the error's variance plus its squared mean, halved. */
async function lossFromScatterMatrix(run: FitRun, dataset: Dataset): Promise<(weights: Float64Array) => Evaluation> {
  const { weight, size } = dataset;
  const means = [...dataset.features.mean, dataset.label.mean];
  const scatter = await scatterMatrix(run, dataset, means);
  return (weights) => {
    // The error is the intercept plus the product of these factors with the features and the label.
    const factors = weights.with(size, -1);
    const meanError = dot(factors, means) + weights[size]!;
    const covariances = scatter.map((row) => dot(factors, row) / weight);
    return {
      loss: Math.max(dot(factors, covariances) + meanError ** 2, 0) / 2,
      gradient: weights.map((_, j) => (j === size ? meanError : covariances[j]! + meanError * means[j]!)),
    };
  };
}

const model = defineModel(
  "linearRegression",
  { ...supervisedColumns, coefficients: numbers, intercept: z.number() },
  {
    step: (data) => regressorStep(data, data.coefficients.length, (x) => dot(x, data.coefficients) + data.intercept),
  },
);
