import { z } from "zod";
import { type Block, copyRow } from "../data/block.js";
import { columnError, MAX_CLASSES } from "../data/columns.js";
import { addInto, dot, forEachNonZero, sum, toArray, toRows, type Vector } from "../data/vector.js";
import { softmax } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { classifierStep } from "../model/predictions.js";
import { learnerColumns, matrix, numbers, parseParams } from "../model/schemas.js";
import type { Classifier, Learner, LearnerParams } from "../model/types.js";
import { classSums } from "../tasks/class-sums.js";
import { cacheDataset, type Dataset } from "../tasks/dataset.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";

/** The parameters of `naiveBayes`. */
export interface NaiveBayesParams<Features extends string, Label extends string, Prediction extends string>
  extends LearnerParams<Features, Label, Prediction> {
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
const PARAMS = { ...learnerColumns, modelType, smoothing: z.number().min(0).default(1) };
const DATA = { ...learnerColumns, modelType, pi: numbers.refine((pi) => pi.length > 0), theta: matrix, sigma: matrix };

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
>(
  params?: NaiveBayesParams<Features, Label, Prediction>,
): NoInfer<Learner<Features, Label, NaiveBayesModel<Features, Label, Prediction>>> {
  const settings = parseParams("naiveBayes", params, PARAMS);
  return createStage("naiveBayes", async (run, rows) => {
    const dataset = await cacheDataset(run, rows, { ...settings, maxClasses: MAX_CLASSES });
    const fit = settings.modelType === "gaussian" ? fitGaussian : fitDiscrete;
    return model({ ...settings, ...(await fit(run, dataset, settings)) });
  });
}

async function fitDiscrete(run: FitRun, dataset: Dataset, settings: Settings): Promise<Omit<Data, keyof Settings>> {
  const { classCounts, count, size } = dataset;
  const { smoothing } = settings;
  await aggregate(run, dataset.blocks, featureCheck, settings);
  const logShare = (part: number, total: number, outcomes: number) =>
    part + smoothing === 0 ? -Infinity : Math.log(part + smoothing) - Math.log(total + outcomes * smoothing);
  const theta = (await classSums(run, dataset)).map((sums, label) => {
    const [total, outcomes] = settings.modelType === "bernoulli" ? [classCounts[label]!, 2] : [sum(sums), size];
    return sums.map((ofFeature) => logShare(ofFeature, total, outcomes));
  });
  return { pi: classCounts.map((ofClass) => logShare(ofClass, count, classCounts.length)), theta, sigma: [] };
}

async function fitGaussian(run: FitRun, dataset: Dataset): Promise<Omit<Data, keyof Settings>> {
  const { blocks, classCounts, count, features } = dataset;
  const perRow = (sums: number[], label: number) => sums.map((total) => total / Math.max(classCounts[label]!, 1));
  const theta = (await classSums(run, dataset)).map(perRow);
  const variances = toRows(await aggregate(run, blocks, squaredDeviations, theta), theta.length).map(perRow);
  const largestVariance = (features.variance.reduce((a, b) => Math.max(a, b), 0) * (count - 1)) / count;
  const epsilon = VARIANCE_SMOOTHING * (largestVariance || 1);
  return {
    pi: classCounts.map((ofClass) => Math.log(ofClass / count)),
    theta,
    sigma: variances.map((ofClass) => ofClass.map((variance) => variance + epsilon)),
  };
}

function checkFeatures(values: Vector, { featuresCol, modelType }: FeatureRule): void {
  if (modelType === "gaussian") return;
  forEachNonZero(values, (_, value) => {
    if (modelType === "bernoulli" ? value === 1 : value > 0) return;
    const expected = modelType === "bernoulli" ? "only 0 and 1" : "no negative numbers";
    throw columnError(featuresCol, `must contain ${expected} for ${modelType} naive Bayes, but a row has ${value}`);
  });
}

const featureCheck: Aggregator<FeatureRule, Block, null> = {
  zero: () => null,
  add: (_, block, rule) => checkFeatures(block.values, rule),
  merge: () => null,
};

const squaredDeviations: Aggregator<number[][], Block, Float64Array> = {
  zero: (means) => new Float64Array(means.length * means[0]!.length),
  add(sums, block, means) {
    const values = new Float64Array(block.size);
    for (const [row, label] of block.labels.entries()) {
      copyRow(block, row, values);
      for (let j = 0; j < values.length; j++) sums[label * block.size + j]! += (values[j]! - means[label]![j]!) ** 2;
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
    return classifierStep(data, data.theta[0]!.length, (features) => {
      checkFeatures(features, data);
      const rawPrediction = likelihoods.map((likelihood, label) => data.pi[label]! + likelihood(features));
      return { rawPrediction, probability: softmax(rawPrediction) };
    });
  },
});
