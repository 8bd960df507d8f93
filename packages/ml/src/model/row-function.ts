/** Turns a model's data into a function of one row, and into a transformation of an RDD. */

import type { RDD } from "volley";
import { asRow, type Row } from "../data/columns.js";
import { withArgs } from "../tasks/kernel.js";
import { kindOf, leavesOf, type ModelData, type Step } from "./kinds.js";

/** The prepared steps of each model. They are kept apart from the data, so that closures capture only the data. */
const preparedSteps = new WeakMap<ModelData, readonly Step[]>();

export function isLocal(data: ModelData): boolean {
  return leavesOf(data).every((leaf) => kindOf(leaf).step !== undefined);
}

export function rowFunction(data: ModelData): (row: unknown) => Row | undefined {
  return withArgs(applyModel, data);
}

export function transformRows(data: ModelData, rows: RDD<unknown>): RDD<unknown> {
  if (isLocal(data)) return rows.map(rowFunction(data)).filter(isKept);
  if (data.stages === undefined) return kindOf(data).transform!(data, rows);
  return data.stages.reduce((result, stage) => transformRows(stage, result), rows);
}

function applyModel(data: ModelData, row: unknown): Row | undefined {
  let steps = preparedSteps.get(data);
  if (steps === undefined) preparedSteps.set(data, (steps = prepareSteps(data)));
  // Adding properties to the result of a spread is several times slower in V8.
  const result: Row = Object.assign({}, asRow(row));
  for (const step of steps) if (step(result) === false) return undefined;
  return result;
}

function isKept(row: Row | undefined): boolean {
  return row !== undefined;
}

/**
 * A stage that only prepares a label, such as an indexer of class names, is skipped for rows that lack its input.
 * Predictions therefore need no label. `PipelineInput` does the same analysis on types.
 */
function prepareSteps(data: ModelData): Step[] {
  const needed = new Set<string | undefined>();
  const labels = new Set<string>();
  const steps = leavesOf(data)
    .toReversed()
    .map((leaf): Step => {
      const step = kindOf(leaf).step!(leaf);
      const { inputCol, inputCols = [], outputCol, featuresCol, labelCol } = leaf;
      if (inputCol !== undefined && labels.has(outputCol!) && !needed.has(outputCol)) {
        labels.add(inputCol);
        return (row) => row[inputCol] === undefined || step(row);
      }
      needed.delete(outputCol);
      for (const column of [inputCol, featuresCol, ...inputCols]) needed.add(column);
      if (labelCol !== undefined) labels.add(labelCol);
      return step;
    });
  return steps.reverse();
}
