import { z } from "zod";
import { MAX_CLASSES, readIndex, readVector } from "../data/columns.js";
import { elementAt, sizeOf, sum, type Vector } from "../data/vector.js";
import { column, learnerColumns, parseParams } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { type Aggregator, aggregate, increment, mergeCounts } from "../tasks/kernel.js";
import { noRows } from "../tasks/run.js";
import { createEvaluator, type Evaluator } from "./evaluator.js";

/** A metric of `multiclassClassificationEvaluator`. F1, precision and recall are weighted by the sizes of the classes. */
export type MulticlassMetric = "f1" | "accuracy" | "weightedPrecision" | "weightedRecall" | "logLoss";

/** The parameters of `multiclassClassificationEvaluator`. */
export interface MulticlassClassificationEvaluatorParams<
  Label extends string,
  Prediction extends string,
  Probability extends string,
  Metric extends MulticlassMetric,
> {
  /** The metric. Default: "f1". */
  readonly metricName?: Metric | undefined;
  /** The column of true classes. Default: "label". */
  readonly labelCol?: Label | undefined;
  /** The column of predicted classes, which "logLoss" does not read. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The column of probabilities, which only "logLoss" reads. Default: "probability". */
  readonly probabilityCol?: Probability | undefined;
}

const PARAMS = {
  metricName: z.enum(["f1", "accuracy", "weightedPrecision", "weightedRecall", "logLoss"]).default("f1"),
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
>(
  params?: MulticlassClassificationEvaluatorParams<Label, Prediction, Probability, Metric>,
): NoInfer<
  Evaluator<
    Column<Label, number | boolean> &
      (Metric extends "logLoss" ? Column<Probability, Vector> : Column<Prediction, number>)
  >
> {
  const settings = parseParams("multiclassClassificationEvaluator", params, PARAMS);
  const { metricName } = settings;
  return createEvaluator("multiclassClassificationEvaluator", metricName !== "logLoss", async (run, rows) => {
    const { actual, predicted, correct, logLoss } = await aggregate(run, rows, classOutcomes, settings);
    const count = sum(actual.values());
    if (count === 0) throw noRows(run);
    if (metricName === "logLoss") return logLoss / count;
    // Classes without a correct prediction contribute 0 to every metric.
    const weighted = Array.from(correct, ([label, hits]) => {
      const [size, guesses] = [actual.get(label)!, predicted.get(label)!];
      if (metricName === "f1") return (2 * hits * size) / (size + guesses);
      return metricName === "weightedPrecision" ? (hits * size) / guesses : hits;
    });
    return sum(weighted) / count;
  });
}

interface Outcomes {
  /** The numbers of rows by class. */
  readonly actual: Map<number, number>;
  readonly predicted: Map<number, number>;
  readonly correct: Map<number, number>;
  logLoss: number;
}

const classOutcomes: Aggregator<z.output<z.ZodObject<typeof PARAMS>>, unknown, Outcomes> = {
  zero: () => ({ actual: new Map(), predicted: new Map(), correct: new Map(), logLoss: 0 }),
  add(outcomes, row, { metricName, labelCol, predictionCol, probabilityCol }) {
    const label = readIndex(row, labelCol, MAX_CLASSES, "classes");
    increment(outcomes.actual, label);
    if (metricName === "logLoss") {
      const probabilities = readVector(row, probabilityCol);
      const probability = elementAt(probabilities, readIndex(row, labelCol, sizeOf(probabilities), "classes"));
      outcomes.logLoss -= Math.log(Math.min(Math.max(probability, EPSILON), 1 - EPSILON));
      return;
    }
    const prediction = readIndex(row, predictionCol, MAX_CLASSES, "classes");
    increment(outcomes.predicted, prediction);
    if (prediction === label) increment(outcomes.correct, label);
  },
  merge: (a, b) => ({
    actual: mergeCounts(a.actual, b.actual),
    predicted: mergeCounts(a.predicted, b.predicted),
    correct: mergeCounts(a.correct, b.correct),
    logLoss: a.logLoss + b.logLoss,
  }),
};
