/** Turns a model's data into a function of one row, and into a transformation of an RDD. */

import type { RDD } from "volley";
import { asRow, isMissing, type Row } from "../data/columns.js";
import { withArgs } from "../tasks/kernel.js";
import { inheritFeatures } from "./column-features.js";
import { kindOf, leavesOf, type ModelData, type RowTransform } from "./kinds.js";

/** The prepared steps of each model. They are kept apart from the data, so that closures capture only the data. */
const preparedSteps = new WeakMap<ModelData, readonly RowTransform[]>();

export function isLocal(data: ModelData): boolean {
  return leavesOf(data).every((leaf) => kindOf(leaf).step !== undefined);
}

export function rowFunction(data: ModelData): (row: unknown) => Row | undefined {
  return withArgs(applyModel, data);
}

export function transformRows(data: ModelData, rows: RDD<unknown>): RDD<unknown> {
  if (isLocal(data)) return inheritFeatures(rows.map(rowFunction(data)).filter(isKept), rows, data);
  if (data.stages === undefined) return inheritFeatures(kindOf(data).transform!(data, rows), rows, data);
  return inheritFeatures(
    data.stages.reduce((result, stage) => transformRows(stage, result), rows),
    rows,
    data,
  );
}

function applyModel(data: ModelData, row: unknown): Row | undefined {
  let steps = preparedSteps.get(data);
  if (steps === undefined) preparedSteps.set(data, (steps = prepareSteps(data)));
  // Adding properties to the result of a spread is several times slower in V8.
  const result: Row = Object.assign({}, asRow(row));
  for (const step of steps) {
    if (step(result) === false) return undefined;
  }
  return result;
}

function isKept(row: Row | undefined): boolean {
  return row !== undefined;
}

/**
 * A stage that only prepares a label or a weight, such as an indexer of class names, never drops a row, and is
 * skipped for rows whose input is absent or null. Predictions therefore need no label. `PipelineInput` does the same analysis
 * on types.
 */
function prepareSteps(data: ModelData): RowTransform[] {
  const needed = new Set<string | undefined>();
  const labels = new Set<string>();
  const steps = leavesOf(data)
    .toReversed()
    .map((leaf): RowTransform => {
      const step = kindOf(leaf).step!(leaf);
      const { inputCol, outputCol, featuresCol, labelCol, weightCol, validationIndicatorCol } = leaf;
      const inputs = leaf.inputCols ?? (inputCol === undefined ? [] : [inputCol]);
      if (outputCol !== undefined && labels.has(outputCol) && !needed.has(outputCol)) {
        for (const column of inputs) labels.add(column);
        const acceptsNull = leaf.handleInvalid === "keep" || kindOf(leaf).fillsMissing === true;
        return (row) => {
          if (inputs.some((column) => row[column] === undefined)) return;
          const lacksInput = !acceptsNull && inputs.some((column) => isMissing(row[column]));
          if (lacksInput || step(row) === false) row[outputCol] = null;
        };
      }
      needed.delete(outputCol);
      for (const column of [featuresCol, ...inputs]) needed.add(column);
      for (const column of [labelCol, weightCol, validationIndicatorCol]) {
        if (column !== undefined) labels.add(column);
      }
      return step;
    });
  return steps.reverse();
}
