import type { ActionOptions } from "volley";
import type { RddLike } from "volley/extend";
import { columnError, type Numeric } from "../data/columns.js";
import { zeros } from "../data/vector.js";
import { parseParams, supervisedColumns } from "../model/schemas.js";
import type { Column, LearnerParams, RowWith } from "../model/types.js";
import { aggregate } from "../tasks/kernel.js";
import { noRows, startRun } from "../tasks/run.js";
import { type ClassMetrics, cellsOf, classMetrics, countConfusion } from "./class-metrics.js";

/** The result of `classificationReport`. */
export interface ClassificationReport extends ClassMetrics {
  /** The number or the weight of the rows, with a row for each true class and a column for each predicted class. */
  readonly confusionMatrix: number[][];
}

const { featuresCol: _, ...PARAMS } = supervisedColumns;

/** The matrix has this many squared elements on the driver. */
const MAX_MATRIX_CLASSES = 4096;

/**
 * Computes the confusion matrix and the precision, recall and F1 score of each class, in one pass.
 *
 * @throws INVALID_DATA, with the column and the row, if a row is invalid
 * @throws EMPTY_COLLECTION if there are no rows
 * @example const { confusionMatrix, recall } = await classificationReport(predictions, { labelCol: "churned" })
 * @see Spark's MulticlassMetrics, and scikit-learn's classification_report
 */
export function classificationReport<
  Row extends RowWith<Column<Label | Prediction | Weight, Numeric>>,
  Label extends string = "label",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  rows: RddLike<Row>,
  params?: Omit<LearnerParams<never, Label, Prediction, Weight>, "featuresCol">,
  options: ActionOptions = {},
): Promise<ClassificationReport> {
  return startRun("classificationReport", rows, options, async (run, rdd) => {
    const columns = parseParams("classificationReport", params, PARAMS);
    const confusion = await aggregate(run, rdd, countConfusion, columns);
    if (confusion.size === 0) throw noRows(run, columns.weightCol);
    const metrics = classMetrics(confusion);
    const { length } = metrics.support;
    if (length > MAX_MATRIX_CLASSES) {
      const problem = `has ${length} classes, but a confusion matrix can have at most ${MAX_MATRIX_CLASSES}`;
      throw columnError(columns.labelCol, problem, undefined, "use multiclassClassificationEvaluator with metricLabel");
    }
    const confusionMatrix = metrics.support.map(() => zeros(length));
    for (const [label, prediction, weight] of cellsOf(confusion)) confusionMatrix[label]![prediction] = weight;
    return { confusionMatrix, ...metrics };
  });
}
