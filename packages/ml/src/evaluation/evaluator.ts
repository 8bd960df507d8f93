import type { ActionOptions, RDD } from "volley";
import type { RddLike } from "volley/extend";
import { withArgumentCheck } from "volley/internal";
import type { RowWith } from "../model/types.js";
import { type FitRun, startRun } from "../tasks/run.js";

/** Computes a measure of quality from rows that have the columns `Input`. */
export interface Evaluator<Input> {
  /** Carries the types for the compiler. The property does not exist at run time. */
  readonly inputType?: Input;
  /** Whether a larger value of the metric means a better model. */
  readonly isLargerBetter: boolean;
  /**
   * Computes the metric on executors.
   *
   * @throws INVALID_DATA, with the column and the value, if a row is invalid
   * @throws EMPTY_COLLECTION if there are no rows
   * @example await regressionEvaluator({ metricName: "r2" }).evaluate(model.transform(heldOut))
   * @see Spark's Evaluator.evaluate
   */
  evaluate<Row extends RowWith<Input>>(rows: RddLike<Row>, options?: ActionOptions): Promise<number>;
}

export type ComputeMetric = (run: FitRun, rows: RDD<unknown>) => Promise<number>;

/** The class that a metric is about, as a number in a column of labels. */
export interface ScoredClass {
  readonly labelCol: string;
  readonly label: number;
}

const evaluatorToClass = new WeakMap<object, ScoredClass | undefined>();

/** Returns undefined if the metric does not depend on how classes are numbered. */
export function scoredClassOf(evaluator: object): ScoredClass | undefined {
  return evaluatorToClass.get(evaluator);
}

export function createEvaluator<Input>(
  name: string,
  isLargerBetter: boolean,
  compute: ComputeMetric,
  scoredClass?: ScoredClass,
): Evaluator<Input> {
  const evaluator = withArgumentCheck<Evaluator<Input>>({
    isLargerBetter,
    evaluate: (rows, options = {}) => startRun(`${name}.evaluate`, rows, options, compute),
  });
  evaluatorToClass.set(evaluator, scoredClass);
  return evaluator;
}
