import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { gbtClassifier, gbtRegressor, modelFromJSON } from "volley/ml";
import { BOOSTING_CASES, BOOSTING_ROWS } from "./boosting-cases.ts";
import { create, differences, useContext } from "./kit.ts";

const context = useContext();
const rddOf = <T extends object>(rows: readonly T[]) => context().parallelize(rows, 2);
const answers = JSON.parse(readFileSync(new URL("oracle/boosting.json", import.meta.url), "utf8"));

it.each(BOOSTING_CASES)("predicts the same as %s", async (name, { peer: _, ...params }) => {
  const stage = params.labelCol === "amount" ? "gbtRegressor" : "gbtClassifier";
  const predict = (await create({ stage, params }).fit(rddOf(BOOSTING_ROWS))).toFunction();
  const actual = BOOSTING_ROWS.slice(0, answers[name].length).map(
    (row) => predict(row).probability ?? predict(row).prediction,
  );
  // Both libraries keep gradients in float32.
  expect(differences(actual, answers[name], 1e-5)).toEqual([]);
});

it("has the same model whether or not a callback sees every iteration", async () => {
  const stage = gbtClassifier({ labelCol: "kind", maxIter: 34, maxLeaves: 3, subsamplingRate: 0.5 });
  const observed = await stage.fit(rddOf(BOOSTING_ROWS), { onIteration: () => {} });
  expect(observed.toJSON()).toEqual((await stage.fit(rddOf(BOOSTING_ROWS))).toJSON());
});

it("compares minInfoGain with the decrease in the variance of the labels", async () => {
  // As -1 and 1, the labels have the means -1 and -0.6 on the two sides, so the split gains 0.04. As 0 and 1, it gains 0.01.
  const rows = rddOf(Array.from({ length: 100 }, (_, i) => ({ features: [i % 2], label: Number(i % 10 === 1) })));
  const importances = [];
  for (const stage of [
    ...[0.039, 0.041].map((minInfoGain) => gbtClassifier({ maxIter: 1, minInfoGain })),
    ...[0.009, 0.011].map((minInfoGain) => gbtRegressor({ maxIter: 1, minInfoGain })),
  ])
    importances.push((await stage.fit(rows)).featureImportances[0]);
  expect(importances).toEqual([1, 0, 1, 0]);
});

it("limits the leaves to 31, unless maxDepth is given", async () => {
  const rows = Array.from({ length: 1280 }, (_, i) => ({ features: [i % 64], label: i % 64 }));
  const leavesWith = async (params: object) => {
    const predict = (await gbtRegressor({ maxIter: 1, ...params }).fit(rddOf(rows))).toFunction();
    return new Set(rows.map((row) => predict(row).prediction)).size;
  };
  expect([await leavesWith({}), await leavesWith({ maxDepth: 6 }), await leavesWith({ maxLeaves: 5 })]).toEqual([
    31, 64, 5,
  ]);
});

it("learns from a small table, and from one with a single class", async () => {
  const rows = Array.from({ length: 8 }, (_, i) => ({ features: [i], label: Number(i > 2) }));
  const predict = (await gbtClassifier().fit(rddOf(rows))).toFunction();
  expect(rows.map((row) => predict(row).prediction)).toEqual(rows.map(({ label }) => label));
  const constant = (await gbtClassifier().fit(rddOf(rows.slice(3)))).toFunction();
  expect(constant(rows[0]!).probability[1]).toBeCloseTo(1, 9);
});

it("loads a model whose first tree has the weight 1, and which has no intercepts", () => {
  const tree = { feature: [0, -1, -1], threshold: [0.5, 0, 0], left: [1, 0, 0], value: [[0], [-1], [1]] };
  const model = { kind: "gbtClassifier", trees: [tree, tree], treeWeights: [1, 0.1], featureImportances: [1] };
  const predict = modelFromJSON({ format: "volley-ml", version: 1, model }).toFunction();
  expect(differences(predict({ features: [1] }).rawPrediction, [-1.1, 1.1], 1e-12)).toEqual([]);
});

it("stops at the same tree whatever the unit of the label", async () => {
  const treeCount = async (unit: number) => {
    const rows = Array.from({ length: 300 }, (_, id) => ({
      features: [id % 10],
      label: unit * ((id % 10) + Math.cos(id)),
      isHeld: id % 3 === 0,
    }));
    const stage = gbtRegressor({ validationIndicatorCol: "isHeld", validationTol: 0.05, stepSize: 0.5, patience: 1 });
    return (await stage.fit(context().parallelize(rows, 1))).numTrees;
  };
  const count = await treeCount(1);
  expect(count).toBeGreaterThan(1);
  expect(await treeCount(2 ** -12)).toBe(count);
});
