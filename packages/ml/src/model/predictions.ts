/** The row functions of supervised models. */

import { type Row, readVector } from "../data/columns.js";
import { argMax, type Vector } from "../data/vector.js";
import type { RowTransform } from "./kinds.js";

interface PredictionColumns {
  readonly featuresCol: string;
  readonly predictionCol: string;
  /** Whether features may be NaN. */
  readonly allowsMissing?: boolean;
}

export interface Classification {
  readonly rawPrediction: number[];
  readonly probability: number[];
  /** By default, the class with the highest raw prediction. */
  readonly prediction?: number;
}

export function regressorStep(
  columns: PredictionColumns,
  size: number,
  predict: (features: Vector, row: Row) => number,
): RowTransform {
  return (row) => {
    row[columns.predictionCol] = predict(readVector(row, columns.featuresCol, size, columns.allowsMissing), row);
  };
}

export function classifierStep(
  columns: PredictionColumns,
  size: number,
  classify: (features: Vector, row: Row) => Classification,
): RowTransform {
  return (row) => {
    const features = readVector(row, columns.featuresCol, size, columns.allowsMissing);
    const { rawPrediction, probability, prediction } = classify(features, row);
    row.rawPrediction = rawPrediction;
    row.probability = probability;
    row[columns.predictionCol] = prediction ?? argMax(rawPrediction);
  };
}
