/** The confusion of predicted and true classes, and the metrics of each class that follow from it. */

import { MAX_CLASSES, readIndex, readWeight } from "../data/columns.js";
import { zeros } from "../data/vector.js";
import { type Aggregator, increment, mergeCounts } from "../tasks/kernel.js";

/** The weight of the rows for each pair of classes that occurs, under the key `label * MAX_CLASSES + prediction`. */
export type Confusion = Map<number, number>;

/** Each array has one element per class. A ratio whose divisor is 0 is 0. */
export interface ClassMetrics {
  /** The share of the predictions of the class that are right. */
  readonly precision: number[];
  /** The share of the rows of the class that are predicted right. */
  readonly recall: number[];
  /** The harmonic mean of `precision` and `recall`. */
  readonly f1: number[];
  /** The number of rows of the class, or their weight. */
  readonly support: number[];
  /** The share of all rows that are predicted right. */
  readonly accuracy: number;
}

interface Columns {
  readonly labelCol: string;
  readonly predictionCol: string;
  readonly weightCol?: string | undefined;
}

export const countConfusion: Aggregator<Columns, unknown, Confusion> = {
  zero: () => new Map(),
  add(confusion, row, { labelCol, predictionCol, weightCol }) {
    const label = readIndex(row, labelCol, MAX_CLASSES, "classes");
    const prediction = readIndex(row, predictionCol, MAX_CLASSES, "classes");
    const weight = readWeight(row, weightCol);
    if (weight > 0) increment(confusion, label * MAX_CLASSES + prediction, weight);
  },
  merge: mergeCounts,
};

export function cellsOf(confusion: Confusion): [label: number, prediction: number, weight: number][] {
  return Array.from(confusion, ([key, weight]) => [Math.floor(key / MAX_CLASSES), key % MAX_CLASSES, weight]);
}

export function classMetrics(confusion: Confusion): ClassMetrics {
  const cells = cellsOf(confusion);
  const numClasses = cells.reduce((count, [label, prediction]) => Math.max(count, label + 1, prediction + 1), 0);
  const support = zeros(numClasses);
  const predicted = zeros(numClasses);
  const correct = zeros(numClasses);
  let total = 0;
  let totalCorrect = 0;
  for (const [label, prediction, weight] of cells) {
    support[label]! += weight;
    predicted[prediction]! += weight;
    total += weight;
    if (label === prediction) totalCorrect += correct[label] = weight;
  }
  return {
    precision: correct.map((hits, label) => hits / (predicted[label] || 1)),
    recall: correct.map((hits, label) => hits / (support[label] || 1)),
    f1: correct.map((hits, label) => (2 * hits) / (support[label]! + predicted[label]! || 1)),
    support,
    accuracy: totalCorrect / total,
  };
}
