import * as z from "zod";
import { type Numeric, readIndex, readVector, readWeight } from "../data/columns.js";
import { addInto, dot, elementAt, sizeOf, sum, type Vector } from "../data/vector.js";
import { column, learnerColumns, parseParams, weightCol } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { noRows } from "../tasks/run.js";
import { classMetrics, countConfusion } from "./class-metrics.js";
import { type ComputeMetric, createEvaluator, type Evaluator } from "./evaluator.js";

/** A metric of `multiclassClassificationEvaluator`. "f1" and the "weighted" metrics average the classes by their sizes. */
export type MulticlassMetric =
  | "f1"
  | "accuracy"
  | "weightedPrecision"
  | "weightedRecall"
  | "precisionByLabel"
  | "recallByLabel"
  | "fMeasureByLabel"
  | "logLoss";

/** The parameters of `multiclassClassificationEvaluator`. */
export interface MulticlassClassificationEvaluatorParams<
  Label extends string,
  Prediction extends string,
  Probability extends string,
  Metric extends MulticlassMetric,
  Weight extends string = never,
> {
  /** The metric. Default: "f1". */
  readonly metricName?: Metric | undefined;
  /** The column of true classes. Default: "label". */
  readonly labelCol?: Label | undefined;
  /** The column of row weights. By default, every row has the weight 1. */
  readonly weightCol?: Weight | undefined;
  /** The class whose precision, recall or F1 score the metrics that end in "ByLabel" measure. Default: 0. */
  readonly metricLabel?: number | undefined;
  /** The column of predicted classes, which "logLoss" does not read. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The column of probabilities, which only "logLoss" reads. Default: "probability". */
  readonly probabilityCol?: Probability | undefined;
}

const PARAMS = {
  metricName: z
    .enum([
      "f1",
      "accuracy",
      "weightedPrecision",
      "weightedRecall",
      "precisionByLabel",
      "recallByLabel",
      "fMeasureByLabel",
      "logLoss",
    ])
    .default("f1"),
  metricLabel: z.int().min(0).default(0),
  weightCol,
  labelCol: learnerColumns.labelCol,
  predictionCol: learnerColumns.predictionCol,
  probabilityCol: column.default("probability"),
};

/** Probabilities are clipped to this distance from 0 and 1, so that one confident mistake has a finite loss. */
const EPSILON = 1e-15;

/**
 * Measures the quality of predicted classes, or with "logLoss" of their probabilities.
 *
 * @example await multiclassClassificationEvaluator({ metricName: "accuracy" }).evaluate(predictions)
 * @see Spark's MulticlassClassificationEvaluator
 */
export function multiclassClassificationEvaluator<
  Label extends string = "label",
  Prediction extends string = "prediction",
  Probability extends string = "probability",
  Metric extends MulticlassMetric = "f1",
  Weight extends string = never,
>(
  params?: MulticlassClassificationEvaluatorParams<Label, Prediction, Probability, Metric, Weight>,
): NoInfer<
  Evaluator<
    Column<Label | Weight, Numeric> &
      (Metric extends "logLoss" ? Column<Probability, Vector> : Column<Prediction, Numeric>)
  >
> {
  const settings = parseParams("multiclassClassificationEvaluator", params, PARAMS);
  const { metricName, metricLabel } = settings;
  const compute: ComputeMetric = async (run, rows) => {
    if (metricName === "logLoss") {
      const [loss, weight] = await aggregate(run, rows, logLossSums, settings);
      if (weight === 0) throw noRows(run, settings.weightCol);
      return loss! / weight!;
    }
    const confusion = await aggregate(run, rows, countConfusion, settings);
    if (confusion.size === 0) throw noRows(run, settings.weightCol);
    const { precision, recall, f1, support, accuracy } = classMetrics(confusion);
    const weighted = (ofClasses: number[]) => dot(ofClasses, support) / sum(support);
    return {
      accuracy,
      f1: weighted(f1),
      weightedPrecision: weighted(precision),
      weightedRecall: accuracy,
      precisionByLabel: precision[metricLabel] ?? 0,
      recallByLabel: recall[metricLabel] ?? 0,
      fMeasureByLabel: f1[metricLabel] ?? 0,
    }[metricName];
  };
  const scoredClass = metricName.endsWith("ByLabel") ? { labelCol: settings.labelCol, label: metricLabel } : undefined;
  return createEvaluator("multiclassClassificationEvaluator", metricName !== "logLoss", compute, scoredClass);
}

/** Sums the weighted losses and the weights. */
const logLossSums: Aggregator<z.output<z.ZodObject<typeof PARAMS>>, unknown, Float64Array> = {
  zero: () => new Float64Array(2),
  add(sums, row, { labelCol, probabilityCol, weightCol }) {
    const probabilities = readVector(row, probabilityCol);
    const probability = elementAt(probabilities, readIndex(row, labelCol, sizeOf(probabilities), "classes"));
    const weight = readWeight(row, weightCol);
    sums[0]! -= weight * Math.log(Math.min(Math.max(probability, EPSILON), 1 - EPSILON));
    sums[1]! += weight;
  },
  merge: addInto,
};
