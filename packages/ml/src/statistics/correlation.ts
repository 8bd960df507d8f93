import type { ActionOptions } from "volley";
import type { RddLike } from "volley/extend";
import * as z from "zod";
import type { VectorLike } from "../data/vector.js";
import { column, parseParams } from "../model/schemas.js";
import type { Column, RowWith } from "../model/types.js";
import { cacheDataset } from "../tasks/dataset.js";
import { startRun } from "../tasks/run.js";
import { requireFewFeatures, scatterMatrix } from "../tasks/scatter-matrix.js";
import { rankFeatures } from "./ranks.js";

/**
 * Computes the matrix of correlations between the features of a vector column, of which there can be at most 4,096. A
 * constant feature has the correlation NaN with the others. "spearman" correlates ranks, so it sorts all values.
 *
 * @throws INVALID_DATA, with the column and the value, if a row is invalid
 * @throws EMPTY_COLLECTION if there are no rows
 * @example const matrix = await correlation(rows, "features", "spearman")
 * @see Spark's Correlation.corr
 */
export function correlation<Name extends string, Row extends RowWith<Column<Name, VectorLike>>>(
  rows: RddLike<Row>,
  col: Name,
  method: "pearson" | "spearman" = "pearson",
  options: ActionOptions = {},
): Promise<number[][]> {
  return startRun("correlation", rows, options, async (run, rdd) => {
    parseParams("correlation", { col, method }, { col: column, method: z.enum(["pearson", "spearman"]) });
    let dataset = await cacheDataset(run, rdd, { featuresCol: col });
    requireFewFeatures(run, col, dataset);
    if (method === "spearman") dataset = await cacheDataset(run, rankFeatures(run, dataset), { featuresCol: "ranks" });
    const { mean, std } = dataset.features;
    const scatter = await scatterMatrix(run, dataset, mean);
    return scatter.map((row, i) =>
      row.map((product, j) => {
        if (i === j) return 1;
        if (std[i] === 0 || std[j] === 0) return Number.NaN;
        return Math.min(Math.max(product / (Math.sqrt(row[i]!) * Math.sqrt(scatter[j]![j]!)), -1), 1);
      }),
    );
  });
}
