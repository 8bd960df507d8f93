/** The names of the features in a column of a fitted pipeline. */

import type { RDD } from "volley";
import { nearestName, showValue } from "volley/internal";
import { sizesInRow } from "../data/columns.js";
import { columnsOfModel, featuresOf } from "../model/column-features.js";
import type { ColumnSize } from "../model/features.js";
import { leavesOf, type ModelData } from "../model/kinds.js";
import { isLocal, rowFunction } from "../model/row-function.js";
import { invalidOption } from "../model/schemas.js";
import { withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";

/** Hashed features can be too many for an array. */
const NAMES_MAX = 2 ** 24;

/** @throws INVALID_ARGUMENT unless the model knows the features of the column */
export function featureNames(model: ModelData, column: string = "features"): string[] {
  const columns = columnsOfModel(model);
  const features = columns.get(column);
  if (features === undefined) {
    const nearest = nearestName(String(column), columns.keys());
    const advice =
      nearest === undefined
        ? `its columns are ${[...columns.keys()].join(", ")}. If another model has made the column, ask that one`
        : `did you mean "${nearest}"?`;
    throw invalidOption("featureNames", `the model has no column ${showValue(column)}; ${advice}`);
  }
  return features.flatMap(({ name, size, nameAt = () => name }) => {
    if (size === undefined)
      throw invalidOption(
        "featureNames",
        `the size of the column "${name}" is not known; fit a pipeline in which vectorAssembler or a learner reads it`,
      );
    if (size > NAMES_MAX)
      throw invalidOption("featureNames", `the column "${name}" has ${size} features, which are too many to name`);
    return Array.from({ length: size }, (_, index) => nameAt(index));
  });
}

/**
 * Returns the sizes of those input columns of a stage that no earlier stage has described. Only a row can tell whether a
 * column of the user's holds numbers or vectors.
 */
export async function measureInputs(
  run: FitRun,
  stage: ModelData,
  rows: RDD<unknown>,
): Promise<[string, ColumnSize][]> {
  if (stage.kind === "pipeline" || !isLocal(stage)) return [];
  const [first] = leavesOf(stage);
  const inputs = first?.inputCols ?? (first?.featuresCol === undefined ? [] : [first.featuresCol]);
  const columns = inputs.filter((column) => featuresOf(rows, column).some(({ size }) => size === undefined));
  if (first === undefined || columns.length === 0) return [];
  const dropping = first.handleInvalid === "skip" ? first : undefined;
  const [sizes = []] = await rows.flatMap(withArgs(measureRow, { columns, dropping })).take(1, run.action);
  return sizes;
}

/** A row that the stage drops may have null in place of a vector. */
function measureRow(
  { columns, dropping }: { columns: readonly string[]; dropping: ModelData | undefined },
  row: unknown,
) {
  return dropping !== undefined && rowFunction(dropping)(row) === undefined ? [] : [sizesInRow(columns, row)];
}
