/**
 * Follows features from column to column. What is known belongs to the RDD that `transform` returns, so it reaches the next
 * stage of a pipeline, and passes through operators such as `filter` and `randomSplit`, but not through the user's `map`.
 */

import type { RDD } from "volley";
import { declaredUpstream, nodeOf } from "volley/internal";
import { type Categories, type Features, singleFeature, unknownColumn, withSize } from "./features.js";
import { kindOf, type ModelData } from "./kinds.js";

type Columns = Map<string, Features>;

const nodeToColumns = new WeakMap<ReturnType<typeof nodeOf>, ReadonlyMap<string, Features>>();

/** After a union, a column is known if all sides describe it alike. */
function columnsOf(rows: RDD<unknown>): Columns {
  const [first = [], ...others] = declaredUpstream(rows, nodeToColumns) ?? [];
  return new Map(
    [...first].filter(([column, features]) =>
      others.every((other) => JSON.stringify(other.get(column)) === JSON.stringify(features)),
    ),
  );
}

export function featuresOf(rows: RDD<unknown>, column: string): Features {
  return columnsOf(rows).get(column) ?? unknownColumn(column);
}

/** Returns the categories of a column of single indices. */
export function categoriesOf(rows: RDD<unknown>, column: string): Categories | undefined {
  const [first, second] = featuresOf(rows, column);
  return second === undefined ? first?.categories : undefined;
}

/** Records that `result` has rows of `source`, with the columns of `model` if there is one. Returns `result`. */
export function inheritFeatures(result: RDD<unknown>, source: RDD<unknown>, model?: ModelData): RDD<unknown> {
  const columns = columnsOf(source);
  if (model !== undefined) addColumns(columns, model);
  nodeToColumns.set(nodeOf(result), columns);
  return result;
}

/** Describes the columns that a model adds, and those that it has measured. */
export function columnsOfModel(model: ModelData): ReadonlyMap<string, Features> {
  const columns: Columns = new Map();
  addColumns(columns, model);
  return columns;
}

function addColumns(columns: Columns, model: ModelData): void {
  const input = (column: string) => columns.get(column) ?? unknownColumn(column);
  for (const [index, stage] of model.stages?.entries() ?? []) {
    for (const [column, size] of model.inputSizes?.[index] ?? []) columns.set(column, withSize(input(column), size));
    addColumns(columns, stage);
  }
  const { outputCol, predictionCol, labelCol } = model;
  if (outputCol !== undefined)
    columns.set(outputCol, kindOf(model).features?.(model, input) ?? unknownColumn(outputCol));
  else if (predictionCol !== undefined) {
    // A predicted class has the categories of the label.
    const categories = labelCol === undefined ? undefined : input(labelCol)[0]?.categories;
    columns.set(predictionCol, singleFeature(unknownColumn(predictionCol), categories));
  }
}
