/** Reads the rows of tree learners and models, whose features may be missing or categorical. */

import type { RDD } from "volley";
import { showValue } from "volley/internal";
import { columnError } from "../data/columns.js";
import { elementAt, sizeOf, type Vector } from "../data/vector.js";
import { cacheCompactDataset, type Dataset, type DatasetColumns } from "../tasks/dataset.js";
import { withArgs } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { type BinnedDataset, binBlocks, chooseBins, MAX_VALUE_BINS } from "./binning.js";

interface CategoricalColumn {
  readonly featuresCol: string;
  readonly categoricalFeatures: readonly number[];
}

type TreeColumns = DatasetColumns & CategoricalColumn;

export function checkCategories(
  { featuresCol, categoricalFeatures }: CategoricalColumn,
  features: Vector,
  row: unknown,
): void {
  for (const index of categoricalFeatures) {
    if (index >= sizeOf(features))
      throw columnError(
        featuresCol,
        `has a vector of size ${sizeOf(features)}, but categoricalFeatures has the index ${index}`,
        row,
      );
    const value = elementAt(features, index);
    if (Number.isNaN(value) || (Number.isInteger(value) && value >= 0 && value < MAX_VALUE_BINS)) continue;
    const problem = `has ${showValue(value)} at index ${index}, but categoricalFeatures must be integers from 0 to ${MAX_VALUE_BINS - 1}`;
    throw columnError(featuresCol, problem, row, "convert categories with stringIndexer");
  }
}

export function treeColumns(columns: TreeColumns): DatasetColumns {
  return { ...columns, allowsMissing: true, checkFeatures: withArgs(checkCategories, columns) };
}

/** Returns the summary of the rows, and the binned rows, which are persisted until the run ends. */
export async function prepareRows(
  run: FitRun,
  rows: RDD<unknown>,
  settings: TreeColumns & { readonly maxBins: number },
): Promise<{ dataset: Dataset; binned: BinnedDataset }> {
  const dataset = await cacheCompactDataset(run, rows, treeColumns(settings));
  const binned = await binBlocks(run, dataset.blocks, await chooseBins(run, dataset, settings));
  await run.unpersist(dataset.blocks);
  return { dataset, binned };
}
