/** Trees on rare classes, clustered values, weights, missing values and categories. */

import { expect, it } from "vitest";
import {
  decisionTreeClassifier,
  decisionTreeRegressor,
  gbtClassifier,
  modelFromJSON,
  quantileDiscretizer,
} from "volley/ml";
import { DATA } from "./data.ts";
import { answer, create, differences, errorWith, type Row, toSparse, useContext } from "./kit.ts";

const context = useContext();
const rddOf = <T extends object>(rows: readonly T[], partitions = 2) => context().parallelize(rows, partitions);
const LIMITS = { maxDepth: 3, minInstancesPerNode: 8, maxBins: 2000 };

it("keeps leaves that differ only in their probabilities", async () => {
  const rows = Array.from({ length: 200 }, (_, i) => ({ features: [i % 2], label: i < (i % 2 === 0 ? 4 : 60) }));
  const predict = (await decisionTreeClassifier().fit(rddOf(rows))).toFunction();
  expect([0, 1].map((x) => predict({ features: [x] }).probability[1])).toEqual([0.02, 0.3]);
});

it("finds the quantiles of clustered values, however they are partitioned", async () => {
  const values = Array.from({ length: 40_000 }, (_, i) => 1e12 + (i % 4 === 0 ? -i * 1e7 : i / 100));
  const rows = values.map((x) => ({ x, features: [x], label: x > 1e12 + 150 }));
  const stage = quantileDiscretizer({ inputCol: "x", outputCol: "bucket", numBuckets: 10 });
  const { splits } = await stage.fit(rddOf(rows, 3));
  const ranks = splits.map((split) => values.filter((x) => x <= split).length / values.length);
  expect(
    differences(
      ranks,
      Array.from({ length: 11 }, (_, i) => i / 10),
      0.001,
    ),
  ).toEqual([]);
  expect((await stage.fit(rddOf(rows.toReversed(), 1))).splits).toEqual(splits);
  const predict = (await decisionTreeClassifier({ maxDepth: 1 }).fit(rddOf(rows))).toFunction();
  expect(rows.filter((row) => predict(row).prediction !== Number(row.label)).length).toBeLessThan(rows.length / 32);
});

it("has scikit-learn's trees for weighted rows and for missing values", async () => {
  const params = { ...LIMITS, weightCol: "weight" } as const;
  const head = DATA.table.filter(({ weight }) => weight > 0).slice(0, 40);
  const classify = (await decisionTreeClassifier({ ...params, labelCol: "kind" }).fit(rddOf(DATA.table))).toFunction();
  const regress = (await decisionTreeRegressor({ ...params, labelCol: "amount" }).fit(rddOf(DATA.table))).toFunction();
  const withMissing = (
    await decisionTreeRegressor({ ...LIMITS, labelCol: "amount" }).fit(rddOf(DATA.messy))
  ).toFunction();
  const actual = {
    weightedClassifier: head.map((row) => classify(row).probability),
    weightedRegressor: head.map((row) => regress(row).prediction),
    withMissing: DATA.messy.slice(0, 40).map((row) => withMissing(row).prediction),
  };
  expect(differences(answer("scikit-learn trees"), actual, 1e-9)).toEqual([]);
});

it("has Spark's categorical splits", async () => {
  const rows = DATA.messy.map((row) => ({ ...row, features: [row.features[0]!, row.features[2]!] }));
  const common = { labelCol: "amount", maxDepth: 3, categoricalFeatures: [0] } as const;
  const tree = await decisionTreeRegressor(common).fit(rddOf(rows));
  const actual = rows.slice(0, 40).map((row) => tree.toFunction()(row).prediction);
  expect(differences(actual, answer("categories"), 1e-9)).toEqual([]);
});

it.each([
  ["gbtClassifier", "label", "multiclassClassificationEvaluator", "logLoss"],
  ["gbtClassifier", "kind", "multiclassClassificationEvaluator", "logLoss"],
  ["gbtRegressor", "amount", "regressionEvaluator", "mse"],
])("%s predicts %s as well as scikit-learn's histogram boosting", async (stage, labelCol, evaluator, metricName) => {
  const params = { labelCol, maxIter: 30, maxDepth: 3, minInstancesPerNode: 20, categoricalFeatures: [0] };
  const model = await create({ stage, params }).fit(rddOf(DATA.messy.filter(({ isHeldOut }) => !isHeldOut)));
  const heldOut = modelFromJSON(JSON.stringify(model)).transform(
    rddOf(DATA.messy.filter(({ isHeldOut }) => isHeldOut)),
  );
  const loss = await create({ stage: evaluator, params: { labelCol, metricName } }).evaluate(heldOut);
  expect(loss).toBeLessThan(1.05 * answer<Record<string, number>>("scikit-learn trees")[labelCol]!);
});

it("ends at the lowest validation loss, and sends unknown categories where missing values go", async () => {
  const params = { labelCol: "kind", maxIter: 50, stepSize: 0.5, patience: 2, categoricalFeatures: [0] } as const;
  const stage = gbtClassifier({ ...params, validationIndicatorCol: "isHeldOut" });
  const model = await stage.fit(rddOf(DATA.messy));
  const { numTrees, validationLosses: losses } = model;
  expect(losses.length).toBe(numTrees / 3 + 2);
  const restored = modelFromJSON(JSON.stringify(model));
  const evaluator = create({
    stage: "multiclassClassificationEvaluator",
    params: { labelCol: "kind", metricName: "logLoss" },
  });
  const heldOut = DATA.messy.filter(({ isHeldOut }) => isHeldOut);
  expect(2 * (await evaluator.evaluate(restored.transform(rddOf(heldOut))))).toBeCloseTo(Math.min(...losses), 9);
  const [unknown, missing] = [99, Number.NaN].map((x) => restored.toFunction()({ features: [x, 0, 0] }).probability);
  expect(unknown).toEqual(missing);
  await expect(stage.fit(rddOf(heldOut))).rejects.toEqual(
    errorWith("INVALID_DATA", '"isHeldOut"', "true in every row"),
  );
});

it.each<[string, Row]>([
  ["gbtClassifier", { labelCol: "kind", maxIter: 3, maxDepth: 2, minInstancesPerNode: 1 }],
  ["gbtRegressor", { labelCol: "amount", maxIter: 3, maxDepth: 2, minInstancesPerNode: 1 }],
])("%s treats weights as repeated rows, also in wide sparse vectors", async (stage, params) => {
  const rows = DATA.messy.slice(0, 300).map((row, index) => ({ ...row, copies: index % 3 }));
  const repeated = rows.flatMap((row) => new Array<typeof row>(row.copies).fill(row));
  const expected = (
    await create({ stage, params: { ...params, categoricalFeatures: [0] } }).fit(rddOf(repeated))
  ).toFunction();
  const wide = rows.map((row) => ({ ...row, features: { ...toSparse([0, 0, ...row.features]), size: 1000 } }));
  const model = await create({ stage, params: { ...params, categoricalFeatures: [2], weightCol: "copies" } }).fit(
    rddOf(wide),
  );
  const outputs = ({ prediction, probability = [] }: Row) => [prediction, probability];
  expect(differences(wide.map(model.toFunction()).map(outputs), rows.map(expected).map(outputs), 1e-9)).toEqual([]);
});

it("boosts two classes from the base rate, with Newton steps", async () => {
  // One row in 10 is positive, and all of those are among the half whose feature is 1.
  const rows = Array.from({ length: 100 }, (_, i) => ({ features: [i % 2], label: Number(i % 10 === 1) }));
  const predict = (await gbtClassifier({ maxIter: 1, stepSize: 0.5 }).fit(rddOf(rows))).toFunction();
  for (const [feature, rate] of [0, 0.2].entries()) {
    const logOdds = Math.log(0.1 / 0.9) + (0.5 * (rate - 0.1)) / (0.1 * 0.9);
    expect(predict({ features: [feature] }).probability[1]).toBeCloseTo(1 / (1 + Math.exp(-logOdds)), 9);
  }
});
