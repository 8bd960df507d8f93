/**
 * What models know about the columns that they add, like Spark's column metadata. It belongs to the RDD that `transform`
 * returns, so it reaches the next stage of a pipeline, but does not pass through the user's own operators.
 */

import type { RDD } from "volley";
import { type Categories, kindOf, leavesOf, type ModelData } from "./kinds.js";

const rddToColumns = new WeakMap<RDD<unknown>, ReadonlyMap<string, Categories>>();

export function categoriesOf(rows: RDD<unknown>, column: string): Categories | undefined {
  return rddToColumns.get(rows)?.get(column);
}

/** Records that `result` has rows of `source`, with the columns of `model` if there is one. Returns `result`. */
export function inheritCategories(result: RDD<unknown>, source: RDD<unknown>, model?: ModelData): RDD<unknown> {
  const columns = new Map(rddToColumns.get(source));
  for (const leaf of model === undefined ? [] : leavesOf(model)) {
    const { outputCol, predictionCol, labelCol } = leaf;
    const categories = labelCol === undefined ? kindOf(leaf).categories?.(leaf) : columns.get(labelCol);
    const added = (outputCol ?? predictionCol)!;
    if (categories === undefined) columns.delete(added);
    else columns.set(added, categories);
  }
  rddToColumns.set(result, columns);
  return result;
}
