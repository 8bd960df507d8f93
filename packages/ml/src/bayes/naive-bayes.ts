import * as z from "zod";
import { type Block, copyRow } from "../data/block.js";
import { columnError, MAX_CLASSES } from "../data/columns.js";
import { addInto, argMax, dot, forEachNonZero, sum, toArray, toRows, type Vector } from "../data/vector.js";
import { softmax } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { classifierStep } from "../model/predictions.js";
import { matrix, numbers, parseParams, supervisedColumns } from "../model/schemas.js";
import type { Classifier, Learner, LearnerParams } from "../model/types.js";
import { classSums } from "../tasks/class-sums.js";
import { cacheCompactDataset, type Dataset, expand } from "../tasks/dataset.js";
import { type Aggregator, aggregate, withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";

/** The parameters of `naiveBayes`. */
export interface NaiveBayesParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
> extends LearnerParams<Features, Label, Prediction, Weight> {
  /** Features are counts ("multinomial"), 0 or 1 ("bernoulli"), or any numbers ("gaussian"). Default: "multinomial". */
  readonly modelType?: "multinomial" | "bernoulli" | "gaussian" | undefined;
  /** The count that is added to every class and feature. A Gaussian model ignores it. Default: 1. */
  readonly smoothing?: number | undefined;
}

/** The model of `naiveBayes`. */
export interface NaiveBayesModel<Features extends string, Label extends string, Prediction extends string>
  extends Classifier<Features, Label, Prediction> {
  /** The logarithm of each class's prior probability. */
  readonly pi: number[];
  /** For each class and feature, the logarithm of the conditional probability, or in a Gaussian model the mean. */
  readonly theta: number[][];
  /** For each class and feature, the variance. It is empty unless the model is Gaussian. */
  readonly sigma: number[][];
}

const modelType = z.enum(["multinomial", "bernoulli", "gaussian"]).default("multinomial");
const PARAMS = { ...supervisedColumns, modelType, smoothing: z.number().min(0).default(1) };
const DATA = {
  ...supervisedColumns,
  modelType,
  pi: numbers.refine((pi) => pi.length > 0),
  theta: matrix,
  sigma: matrix,
};

type Settings = z.output<z.ZodObject<typeof PARAMS>>;
type Data = z.output<z.ZodObject<typeof DATA>>;
type FeatureRule = Pick<Data, "featuresCol" | "modelType">;

/** This share of the largest variance of a feature is added to every variance, so that none is zero. */
const VARIANCE_SMOOTHING = 1e-9;

/**
 * A naive Bayes classifier. Its raw prediction is the logarithm of the joint probability of the class and the features.
 *
 * @example const model = await naiveBayes({ featuresCol: "counts", labelCol: "topic" }).fit(documents)
 * @see Spark's NaiveBayes
 */
export function naiveBayes<
  Features extends string = "features",
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: NaiveBayesParams<Features, Label, Prediction, Weight>,
): NoInfer<Learner<Features, Label | Weight, NaiveBayesModel<Features, Label | Weight, Prediction>>> {
  const settings = parseParams("naiveBayes", params, PARAMS);
  return createStage("naiveBayes", async (run, rows) => {
    const columns = { ...settings, maxClasses: MAX_CLASSES, checkFeatures: withArgs(checkFeatures, settings) };
    const dataset = await cacheCompactDataset(run, rows, columns);
    const fit = settings.modelType === "gaussian" ? fitGaussian : fitDiscrete;
    return model({ ...settings, ...(await fit(run, dataset, settings)) });
  });
}

async function fitDiscrete(run: FitRun, dataset: Dataset, settings: Settings): Promise<Omit<Data, keyof Settings>> {
  const { classCounts, weight, fullSize } = dataset;
  const { smoothing } = settings;
  const logShare = (part: number, total: number, outcomes: number) =>
    part + smoothing === 0 ? -Infinity : Math.log(part + smoothing) - Math.log(total + outcomes * smoothing);
  const theta = (await classSums(run, dataset)).map((sums, label) => {
    const [total, outcomes] = settings.modelType === "bernoulli" ? [classCounts[label]!, 2] : [sum(sums), fullSize];
    const shares = sums.map((ofFeature) => logShare(ofFeature, total, outcomes));
    return expand(dataset, shares, logShare(0, total, outcomes));
  });
  // Smoothing must not give a chance to a class without rows, such as 0 if the labels start at 1.
  const numClasses = classCounts.filter((ofClass) => ofClass > 0).length;
  const pi = classCounts.map((ofClass) => (ofClass === 0 ? -Infinity : logShare(ofClass, weight, numClasses)));
  return { pi, theta, sigma: [] };
}

async function fitGaussian(run: FitRun, dataset: Dataset): Promise<Omit<Data, keyof Settings>> {
  const { blocks, classCounts, weight, features, populationShare } = dataset;
  const perRow = (sums: number[], label: number) => sums.map((total) => total / (classCounts[label] || 1));
  const theta = (await classSums(run, dataset)).map(perRow);
  const variances = toRows(await aggregate(run, blocks, squaredDeviations, theta), theta.length).map(perRow);
  const largestVariance = features.variance.reduce((a, b) => Math.max(a, b), 0) * populationShare;
  const epsilon = VARIANCE_SMOOTHING * (largestVariance || 1);
  return {
    pi: classCounts.map((ofClass) => Math.log(ofClass / weight)),
    theta: theta.map((means) => expand(dataset, means)),
    sigma: variances.map((ofClass) => expand(dataset, ofClass).map((variance) => variance + epsilon)),
  };
}

function checkFeatures({ featuresCol, modelType }: FeatureRule, values: Vector, row?: unknown): void {
  if (modelType === "gaussian") return;
  forEachNonZero(values, (_, value) => {
    if (modelType === "bernoulli" ? value === 1 : value > 0) return;
    const expected = modelType === "bernoulli" ? "only 0 and 1" : "no negative numbers";
    const problem = `must contain ${expected} for ${modelType} naive Bayes, but a row has ${value}`;
    throw columnError(featuresCol, problem, row, 'modelType: "gaussian" accepts any numbers');
  });
}

const squaredDeviations: Aggregator<number[][], Block, Float64Array> = {
  zero: (means) => new Float64Array(means.length * means[0]!.length),
  add(sums, block, means) {
    const values = new Float64Array(block.size);
    for (const [row, label] of block.labels.entries()) {
      copyRow(block, row, values);
      for (let j = 0; j < values.length; j++)
        sums[label * block.size + j]! += block.weights[row]! * (values[j]! - means[label]![j]!) ** 2;
    }
  },
  merge: addInto,
};

/** For each type of model, returns a function that computes the log-likelihood of features in one class. */
const LIKELIHOODS: Record<Data["modelType"], (theta: number[], sigma: number[]) => (features: Vector) => number> = {
  multinomial: (theta) => (features) => dot(features, theta),
  bernoulli(theta) {
    // Without smoothing a feature can be certain. The lower bound keeps its terms from being Infinity - Infinity.
    const ifAbsent = theta.map((ifPresent) => Math.log(Math.max(-Math.expm1(ifPresent), Number.MIN_VALUE)));
    const changes = theta.map((ifPresent, j) => ifPresent - ifAbsent[j]!);
    const allAbsent = sum(ifAbsent);
    return (features) => allAbsent + dot(features, changes);
  },
  gaussian(theta, sigma) {
    const logVariances = sum(sigma.map(Math.log));
    return (features) => -(logVariances + sum(toArray(features).map((x, j) => (x - theta[j]!) ** 2 / sigma[j]!))) / 2;
  },
};

const model = defineModel("naiveBayes", DATA, {
  isConsistent: ({ pi, theta, sigma, modelType }) =>
    theta.length === pi.length && (modelType !== "gaussian" || sigma.length === pi.length),
  step(data) {
    const likelihoods = data.theta.map((theta, label) => LIKELIHOODS[data.modelType](theta, data.sigma[label] ?? []));
    return classifierStep(data, data.theta[0]!.length, (features, row) => {
      checkFeatures(data, features, row);
      const rawPrediction = likelihoods.map((likelihood, label) => data.pi[label]! + likelihood(features));
      // Without smoothing, a row can be impossible in every class. The priors then decide.
      const scores = rawPrediction.some((score) => score > -Infinity) ? rawPrediction : data.pi;
      return { rawPrediction, probability: softmax(scores), prediction: argMax(scores) };
    });
  },
});
