import type { ActionOptions } from "volley";
import type { RddLike } from "volley/extend";
import type { VectorLike } from "../data/vector.js";
import { column, parseParams } from "../model/schemas.js";
import type { Column, RowWith } from "../model/types.js";
import { summarizeColumn } from "../tasks/dataset.js";
import type { Summary } from "../tasks/moments.js";
import { startRun } from "../tasks/run.js";

/**
 * Computes the statistics of each feature of a vector column, in one pass.
 *
 * @throws INVALID_DATA, with the column and the value, if a row is invalid
 * @throws EMPTY_COLLECTION if there are no rows
 * @example const { mean, std } = await summarize(rows, "features")
 * @see Spark's Summarizer
 */
export function summarize<Name extends string, Row extends RowWith<Column<Name, VectorLike>>>(
  rows: RddLike<Row>,
  col: Name,
  options: ActionOptions = {},
): Promise<Summary> {
  return startRun("summarize", rows, options, (run, rdd) => {
    parseParams("summarize", { col }, { col: column });
    return summarizeColumn(run, rdd, col);
  });
}
