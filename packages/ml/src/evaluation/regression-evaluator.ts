import * as z from "zod";
import { type Numeric, readNumber, readTarget, readWeight } from "../data/columns.js";
import { learnerColumns, parseParams, weightCol } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { addValue, emptyMoments, type Moments, mergeMoments, toSummary } from "../tasks/moments.js";
import { noRows } from "../tasks/run.js";
import { createEvaluator, type Evaluator } from "./evaluator.js";

/** The parameters of `regressionEvaluator`. */
export interface RegressionEvaluatorParams<
  Label extends string,
  Prediction extends string,
  Weight extends string = never,
> {
  /** The root mean squared error, the mean squared error, the mean absolute error, or R squared. Default: "rmse". */
  readonly metricName?: "rmse" | "mse" | "mae" | "r2" | undefined;
  /** The column of true values. Default: "label". */
  readonly labelCol?: Label | undefined;
  /** The column of row weights. By default, every row has the weight 1. */
  readonly weightCol?: Weight | undefined;
  /** The column of predictions. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
}

const PARAMS = {
  weightCol,
  metricName: z.enum(["rmse", "mse", "mae", "r2"]).default("rmse"),
  labelCol: learnerColumns.labelCol,
  predictionCol: learnerColumns.predictionCol,
};

/**
 * Measures the errors of numeric predictions. "r2" is not finite if all labels are equal.
 *
 * @example await regressionEvaluator({ labelCol: "price", metricName: "mae" }).evaluate(predictions)
 * @see Spark's RegressionEvaluator
 */
export function regressionEvaluator<
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: RegressionEvaluatorParams<Label, Prediction, Weight>,
): NoInfer<Evaluator<Column<Label | Weight, Numeric> & Column<Prediction, Numeric>>> {
  const settings = parseParams("regressionEvaluator", params, PARAMS);
  return createEvaluator("regressionEvaluator", settings.metricName === "r2", async (run, rows) => {
    const { count, squared, absolute, labels } = await aggregate(run, rows, errorSums, settings);
    if (count === 0) throw noRows(run, settings.weightCol);
    const r2 = 1 - squared / toSummary(labels, count, 1).variance[0]!;
    return { rmse: Math.sqrt(squared / count), mse: squared / count, mae: absolute / count, r2 }[settings.metricName];
  });
}

interface Sums {
  /** The total weight. */
  count: number;
  squared: number;
  absolute: number;
  readonly labels: Moments;
}

const errorSums: Aggregator<z.output<z.ZodObject<typeof PARAMS>>, unknown, Sums> = {
  zero: () => ({ count: 0, squared: 0, absolute: 0, labels: emptyMoments(1) }),
  add(sums, row, { labelCol, predictionCol, weightCol }) {
    const label = readTarget(row, labelCol);
    const error = readNumber(row, predictionCol, 'drop such rows, with coldStartStrategy: "drop" in als') - label;
    const weight = readWeight(row, weightCol);
    if (weight === 0) return;
    sums.count += weight;
    sums.squared += weight * error * error;
    sums.absolute += weight * Math.abs(error);
    addValue(sums.labels, 0, label, weight);
  },
  merge: (a, b) => ({
    count: a.count + b.count,
    squared: a.squared + b.squared,
    absolute: a.absolute + b.absolute,
    labels: mergeMoments(a.labels, b.labels),
  }),
};
