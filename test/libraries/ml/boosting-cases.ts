/** The boosted models that are compared with those of scikit-learn and LightGBM, prediction by prediction. */

import { DATA } from "./data.ts";

const STEPS = [0.1, 2, 0.001, 0.1, 0.1, 1];

/** With few distinct values, every library tries all splits, however it chooses its bins. */
export const BOOSTING_ROWS = DATA.table
  .filter(({ weight }) => weight > 0)
  .map((row, index) => ({
    ...row,
    features: row.features.map((x, j) => (j === 1 && index % 7 === 0 ? Number.NaN : Math.round(x / STEPS[j]!))),
  }));

const COMMON = { maxIter: 8, stepSize: 0.3, minInstancesPerNode: 20 };

/** LightGBM estimates the rows of a leaf from its curvature, so it has the same trees only where that does not matter. */
export const BOOSTING_CASES = [
  { peer: "scikit-learn", labelCol: "amount", maxLeaves: 12 },
  { peer: "scikit-learn", labelCol: "amount", maxDepth: 3, weightCol: "weight" },
  { peer: "scikit-learn", labelCol: "label", maxLeaves: 6 },
  { peer: "scikit-learn", labelCol: "label", maxLeaves: 6, maxDepth: 3, weightCol: "weight" },
  { peer: "scikit-learn", labelCol: "kind", maxLeaves: 5 },
  { peer: "LightGBM", labelCol: "amount", maxLeaves: 12 },
  { peer: "LightGBM", labelCol: "label", maxLeaves: 3, minInstancesPerNode: 1 },
].map((params) => [JSON.stringify(params), { ...COMMON, ...params }] as const);
