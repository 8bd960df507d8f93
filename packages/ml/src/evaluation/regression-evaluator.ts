import { z } from "zod";
import { readNumber } from "../data/columns.js";
import { learnerColumns, parseParams } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { addValue, emptyMoments, type Moments, mergeMoments, toSummary } from "../tasks/moments.js";
import { noRows } from "../tasks/run.js";
import { createEvaluator, type Evaluator } from "./evaluator.js";

/** The parameters of `regressionEvaluator`. */
export interface RegressionEvaluatorParams<Label extends string, Prediction extends string> {
  /** The root mean squared error, the mean squared error, the mean absolute error, or R squared. Default: "rmse". */
  readonly metricName?: "rmse" | "mse" | "mae" | "r2" | undefined;
  /** The column of true values. Default: "label". */
  readonly labelCol?: Label | undefined;
  /** The column of predictions. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
}

const PARAMS = {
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
export function regressionEvaluator<Label extends string = "label", Prediction extends string = "prediction">(
  params?: RegressionEvaluatorParams<Label, Prediction>,
): NoInfer<Evaluator<Column<Label, number | boolean> & Column<Prediction, number>>> {
  const settings = parseParams("regressionEvaluator", params, PARAMS);
  return createEvaluator("regressionEvaluator", settings.metricName === "r2", async (run, rows) => {
    const { count, squared, absolute, labels } = await aggregate(run, rows, errorSums, settings);
    if (count === 0) throw noRows(run);
    const r2 = 1 - squared / (toSummary(labels, count).variance[0]! * (count - 1));
    return { rmse: Math.sqrt(squared / count), mse: squared / count, mae: absolute / count, r2 }[settings.metricName];
  });
}

interface Sums {
  count: number;
  squared: number;
  absolute: number;
  readonly labels: Moments;
}

const errorSums: Aggregator<{ labelCol: string; predictionCol: string }, unknown, Sums> = {
  zero: () => ({ count: 0, squared: 0, absolute: 0, labels: emptyMoments(1) }),
  add(sums, row, { labelCol, predictionCol }) {
    const label = readNumber(row, labelCol);
    const error = readNumber(row, predictionCol) - label;
    sums.count++;
    sums.squared += error * error;
    sums.absolute += Math.abs(error);
    addValue(sums.labels, 0, label);
  },
  merge: (a, b) => ({
    count: a.count + b.count,
    squared: a.squared + b.squared,
    absolute: a.absolute + b.absolute,
    labels: mergeMoments(a.labels, b.labels),
  }),
};
