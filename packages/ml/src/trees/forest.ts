/** Ensembles whose trees are grown independently and averaged. A decision tree is such an ensemble of one. */

import type { RDD } from "volley";
import { MAX_CLASSES } from "../data/columns.js";
import { sum } from "../data/vector.js";
import type { RowTransform } from "../model/kinds.js";
import type { FitRun } from "../tasks/run.js";
import { type EnsembleData, regressionCenter, type TreeSettings, toEnsemble, treeRegressorStep } from "./ensemble.js";
import { growTrees } from "./grow-trees.js";
import type { Sampling } from "./histograms.js";
import { withKnownCategories } from "./known-categories.js";
import { predictWithTree } from "./tree.js";
import { prepareRows } from "./tree-input.js";

interface ForestShape {
  readonly numTrees: number;
  readonly sampling: Sampling;
  readonly featuresPerNode: (numFeatures: number) => number;
}

export async function fitForest(
  run: FitRun,
  rows: RDD<unknown>,
  given: TreeSettings,
  { numTrees, sampling, featuresPerNode }: ForestShape,
): Promise<EnsembleData> {
  const settings = await withKnownCategories(run, rows, given);
  const maxClasses = settings.impurity === "variance" ? undefined : MAX_CLASSES;
  const { dataset, binned } = await prepareRows(run, rows, { ...settings, maxClasses });
  const grown = await growTrees(run, binned, {
    ...settings,
    treeIds: Array.from({ length: numTrees }, (_, id) => id),
    numClasses: maxClasses === undefined ? 0 : Math.max(dataset.classCounts.length, 2),
    isWeighted: settings.weightCol !== undefined,
    center: regressionCenter(dataset.label),
    featuresPerNode: featuresPerNode(dataset.size),
    sampling,
    onLevel: (level, impurity) => run.report({ iteration: level, loss: impurity }),
  });
  // Every tree has the same share of the importances.
  return { ...settings, ...toEnsemble(grown, dataset, binned, ({ importances }) => 1 / sum(importances.values())) };
}

export function forestRegressorStep(data: EnsembleData): RowTransform {
  return treeRegressorStep(
    data,
    (features) => sum(data.trees.map((tree) => predictWithTree(tree, features)[0]!)) / data.trees.length,
  );
}
