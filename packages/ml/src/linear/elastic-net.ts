/**
 * The optimization that linear models share. The optimizer works on the weights of centered and scaled features, where
 * the problem is well conditioned. They are converted to and from the weights of the raw features on the driver, so the
 * rows are never rescaled and sparse rows stay sparse.
 */

import type { RDD } from "volley";
import * as z from "zod";
import { type Evaluation, minimize } from "../math/minimize.js";
import { fraction, supervisedColumns } from "../model/schemas.js";
import type { LearnerParams } from "../model/types.js";
import type { Dataset } from "../tasks/dataset.js";
import { adviseMoreIterations, type FitRun, warn } from "../tasks/run.js";

/** The parameters that linear and logistic regression share. */
export interface LinearParams<
  Features extends string,
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
> extends LearnerParams<Features, Label, Prediction, Weight> {
  /** The strength of the penalty on the coefficients. The intercept is never penalized. Default: 0. */
  readonly regParam?: number | undefined;
  /** The mix of penalties, from 0 (L2, ridge) to 1 (L1, lasso). Default: 0. */
  readonly elasticNetParam?: number | undefined;
  /** The largest number of iterations. Default: 100. */
  readonly maxIter?: number | undefined;
  /** The convergence tolerance, relative to the loss. Default: 1e-6. */
  readonly tol?: number | undefined;
  /** Whether the model has an intercept. Default: true. */
  readonly fitIntercept?: boolean | undefined;
  /** Penalizes each coefficient as if its feature had a standard deviation of 1. Default: true. */
  readonly standardization?: boolean | undefined;
}

export const LINEAR_PARAMS = {
  ...supervisedColumns,
  regParam: z.number().min(0).default(0),
  elasticNetParam: fraction.default(0),
  maxIter: z.int().min(0).default(100),
  tol: z.number().min(0).default(1e-6),
  fitIntercept: z.boolean().default(true),
  standardization: z.boolean().default(true),
};

export type LinearSettings = z.output<z.ZodObject<typeof LINEAR_PARAMS>>;

/** Weights are stored as one row per output, each with a coefficient per feature followed by the intercept. */
export interface LinearProblem {
  /** The training rows, whose context gets the advice. */
  readonly rows: Pick<RDD<unknown>, "context">;
  /** Returns the mean loss and its gradient for the weights of the raw features. */
  readonly evaluate: (weights: Float64Array) => Evaluation | Promise<Evaluation>;
  readonly mean: readonly number[];
  readonly std: readonly number[];
  /** The best intercept of each output while all coefficients are zero. */
  readonly intercepts: readonly number[];
  /** The typical size of an output, by which the problem is scaled and the L2 penalty is divided. Default: 1. */
  readonly outputScale?: number;
  readonly historySize?: number;
}

/** A column of ones is a common substitute for an intercept, but constant features get the coefficient 0. */
export function warnOfConstantFeature(
  run: FitRun,
  dataset: Dataset,
  { fitIntercept, featuresCol }: LinearSettings,
): void {
  const { mean, std } = dataset.features;
  const index = std.findIndex((deviation, j) => deviation === 0 && mean[j] !== 0);
  if (fitIntercept || index < 0) return;
  const problem = `the column "${featuresCol}" is constant at index ${dataset.featureIds?.[index] ?? index}, which gets the coefficient 0`;
  warn(dataset.blocks, "FEATURE_TREATMENT", run.name, `${problem}; set fitIntercept to true to fit a constant term`);
}

/** Spark's number of corrections for L-BFGS. */
const HISTORY_SIZE = 10;

/** Returns the weights of the raw features that minimize the loss plus the penalty. Constant features get 0. */
export async function fitElasticNet(
  run: FitRun,
  settings: LinearSettings,
  problem: LinearProblem,
): Promise<Float64Array> {
  const { regParam, elasticNetParam, fitIntercept, standardization } = settings;
  const { std, intercepts, outputScale = 1, historySize = HISTORY_SIZE } = problem;
  const scaling = new Scaling(problem, fitIntercept, outputScale);
  const width = std.length + 1;
  const start = new Float64Array(intercepts.length * width);
  if (fitIntercept) {
    for (const [row, value] of intercepts.entries()) start[(row + 1) * width - 1] = value / outputScale;
  }

  // The penalty applies to a scaled weight times this factor.
  const penalized = start.map((_, index) => {
    const deviation = std[index % width] ?? 0;
    if (deviation === 0) return 0;
    return standardization ? 1 : 1 / deviation;
  });
  const strength = regParam / outputScale;
  const l2 = penalized.map((factor) => strength * (1 - elasticNetParam) * factor * factor);

  const solution = await minimize({
    async evaluate(point) {
      const raw = await problem.evaluate(scaling.toRawWeights(point));
      const gradient = scaling.toScaledGradient(raw.gradient);
      let loss = raw.loss / outputScale ** 2;
      for (let i = 0; i < point.length; i++) {
        loss += (l2[i]! * point[i]! ** 2) / 2;
        gradient[i]! += l2[i]! * point[i]!;
      }
      return { loss, gradient };
    },
    start,
    l1: penalized.map((factor) => strength * elasticNetParam * factor),
    maxIter: settings.maxIter,
    onUnconverged: () => adviseMoreIterations(problem.rows, run, settings.maxIter),
    tol: settings.tol,
    historySize,
    onIteration: (iteration, loss) => run.report({ iteration, loss: loss * outputScale ** 2 }),
  });
  return scaling.toRawWeights(solution);
}

/** The linear map between the optimizer's variables and the weights of the raw features. */
class Scaling {
  readonly #center: readonly number[];
  /** The raw weight per unit of each variable in a row. It is 0 for the weights that must stay 0. */
  readonly #factors: readonly number[];
  readonly #outputScale: number;

  constructor({ mean, std }: LinearProblem, fitIntercept: boolean, outputScale: number) {
    this.#center = fitIntercept ? mean : mean.map(() => 0);
    const ofFeatures = std.map((deviation) => (deviation === 0 ? 0 : outputScale / deviation));
    this.#factors = [...ofFeatures, fitIntercept ? outputScale : 0];
    this.#outputScale = outputScale;
  }

  toRawWeights(point: Float64Array): Float64Array {
    const size = this.#center.length;
    // Adding zero turns -0 into 0.
    const weights = point.map((value, index) => value * this.#factors[index % (size + 1)]! + 0);
    for (let from = 0; from < weights.length; from += size + 1) {
      for (let j = 0; j < size; j++) weights[from + size]! -= weights[from + j]! * this.#center[j]!;
    }
    return weights;
  }

  toScaledGradient(gradient: Float64Array): Float64Array {
    const size = this.#center.length;
    return gradient.map((slope, index) => {
      const j = index % (size + 1);
      const centered = j === size ? slope : slope - this.#center[j]! * gradient[index - j + size]!;
      return (centered * this.#factors[j]!) / this.#outputScale ** 2;
    });
  }
}
