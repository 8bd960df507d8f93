/** The default of `categoricalFeatures`: the features that earlier stages have made category indices, as in Spark. */

import type { RDD } from "volley";
import { sizesInRow } from "../data/columns.js";
import { featuresOf } from "../model/column-features.js";
import { type Features, withSize } from "../model/features.js";
import { withArgs } from "../tasks/kernel.js";
import { type FitRun, warn } from "../tasks/run.js";
import { MAX_VALUE_BINS } from "./binning.js";

interface Columns {
  readonly featuresCol: string;
  readonly categoricalFeatures?: readonly number[] | undefined;
}

export async function withKnownCategories<Settings extends Columns>(
  run: FitRun,
  rows: RDD<unknown>,
  settings: Settings,
): Promise<Settings & { categoricalFeatures: number[] }> {
  const given = settings.categoricalFeatures;
  return {
    ...settings,
    categoricalFeatures: given === undefined ? await findCategories(run, rows, settings) : [...given],
  };
}

async function findCategories(run: FitRun, rows: RDD<unknown>, { featuresCol }: Columns): Promise<number[]> {
  const described = featuresOf(rows, featuresCol);
  if (described.every(({ categories }) => categories === undefined)) return [];
  const features = await withMeasuredSizes(run, rows, featuresCol, described);
  if (features === undefined) {
    warn(
      rows,
      "FEATURE_TREATMENT",
      run.name,
      `cannot find the categories in the column "${featuresCol}"; pass categoricalFeatures, or use a pipeline`,
    );
    return [];
  }
  const indices: number[] = [];
  let index = 0;
  for (const { name, size = 1, categories } of features) {
    const count = categories?.count ?? 0;
    if (count > MAX_VALUE_BINS)
      warn(rows, "FEATURE_TREATMENT", run.name, `"${name}" has ${count} categories, so it is treated as a number`);
    else if (count > 0) indices.push(index);
    index += size;
  }
  return indices;
}

/** Outside a pipeline, the user's columns have not been measured. Returns undefined if they have been replaced since. */
async function withMeasuredSizes(run: FitRun, rows: RDD<unknown>, featuresCol: string, features: Features) {
  const open = features.flatMap(({ name, size }) => (size === undefined ? name : []));
  if (open.length === 0) return features;
  const [measured] = await rows.map(withArgs(sizesInRow, [featuresCol, ...open])).take(1, run.action);
  if (measured === undefined) return [];
  const sizes = new Map(measured);
  const sized = features.flatMap((group) => withSize([group], sizes.get(group.name) ?? "number"));
  return sized.reduce((sum, { size = 1 }) => sum + size, 0) === sizes.get(featuresCol) ? sized : undefined;
}
