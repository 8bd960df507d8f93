/** New categories, absent classes, rounding noise, 64-bit integers and wide sparse vectors. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type RDD, VolleyContext, type VolleyListener } from "volley";
import * as ml from "volley/ml";
import { asPrinted, expectRefusal, warningWith } from "../../kit/warnings.ts";
import { DATA } from "./data.ts";
import { answer, create, differences, errorWith, type Row, toSparse, useContext } from "./kit.ts";

const context = useContext();
const rddOf = <T extends object>(rows: readonly T[], partitions = 2) => context().parallelize(rows, partitions);
const times = <T>(length: number, make: (index: number) => T) => Array.from({ length }, (_, index) => make(index));
const directory = mkdtempSync(join(tmpdir(), "volley-ml-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("encodes the index that an indexer reserves, and decodes predictions", async () => {
  const rows = times(30, (i) => ({ city: ["a", "b", "c"][i % 3]!, size: i % 3 === 0 ? "large" : "small" }));
  const model = await ml
    .pipeline<(typeof rows)[number]>()
    .add(ml.stringIndexer({ inputCol: "size", outputCol: "label" }))
    .add(ml.stringIndexer({ inputCol: "city", outputCol: "index", handleInvalid: "keep" }))
    .add(ml.oneHotEncoder({ inputCol: "index", outputCol: "features" }))
    .add(ml.decisionTreeClassifier())
    .add(ml.indexToString({ inputCol: "prediction", outputCol: "guess" }))
    .fit(rddOf(rows));
  const results = ["a", "c", "new"].map((city) => model.toFunction()({ city }));
  expect(results.map(({ features }) => ml.toArray(features).join(""))).toEqual(["100", "001", "000"]);
  expect(results.map(({ guess }) => guess)).toEqual(["large", "small", "small"]);
});

it.each<[string, Row]>([
  ["naiveBayes", {}],
  ["naiveBayes", { smoothing: 0 }],
  ["logisticRegression", { maxIter: 5, fitIntercept: false }],
  ["gbtClassifier", { maxIter: 2 }],
])("%s %j gives no chance to a class without rows", async (stage, params) => {
  const rows = times(20, (i) => ({ features: i % 2 ? [4, 1, 0] : [1, 4, 0], label: 1 + 2 * (i % 2) }));
  const { prediction, probability } = (await create({ stage, params }).fit(rddOf(rows))).toFunction()({
    features: [1, 1, 9],
  });
  expect([1, 3]).toContain(prediction);
  expect([probability[0], probability[2]]).toEqual([0, 0]);
});

it("treats a column that differs only by rounding as constant", async () => {
  const rows = rddOf(times(40, (i) => ({ features: [i, i % 2 ? 0.7 + 0.1 : 0.8], label: Number(i % 4 > 0) })));
  for (const stage of [ml.linearRegression(), ml.logisticRegression({ maxIter: 5 })])
    expect((await stage.fit(rows)).coefficients[1]).toBe(0);
  const columns = { inputCol: "features", outputCol: "scaled" } as const;
  const row = { features: [0, 0.9] };
  expect(ml.toArray((await ml.standardScaler(columns).fit(rows)).toFunction()(row).scaled)[1]).toBe(0);
  expect((await ml.minMaxScaler(columns).fit(rows)).toFunction()(row).scaled[1]).toBe(0.5);
});

it("accepts bigints as features, labels, weights, ids and items", async () => {
  const rows = times(12, (i) => ({ x: BigInt(i), list: [BigInt(i % 3)], label: BigInt(2 * i - (i % 3)), weight: 2n }));
  const { stages } = await ml
    .pipeline<(typeof rows)[number]>()
    .add(ml.vectorAssembler({ inputCols: ["x", "list"], outputCol: "features" }))
    .add(ml.linearRegression({ weightCol: "weight" }))
    .fit(rddOf(rows));
  expect(differences(stages[1].coefficients, [2, -1], 1e-6)).toEqual([]);

  const ratings = times(12, (i) => ({ user: 2n ** 62n + BigInt(i % 4), item: BigInt(i % 3), rating: BigInt(i) }));
  await (await ml.als({ rank: 2, maxIter: 1 }).fit(rddOf(ratings))).save(join(directory, "als"));
  const model = await ml.loadModel(context(), join(directory, "als"));
  expect((await model.itemFactors.collect()).map(({ id }: Row) => id).sort()).toEqual([0n, 1n, 2n]);
  expect(await model.userFactors.count()).toBe(4);
  const predicted = await model.transform(rddOf([ratings[1]!, { ...ratings[1]!, item: 1 }])).collect();
  expect(predicted[0]!.prediction - predicted[1]!.prediction).toBe(0);

  const rules = await ml.fpGrowth().fit(rddOf([{ items: [1n, 2n ** 60n] }]));
  expect(ml.modelFromJSON(JSON.stringify(rules)).toFunction()({ items: [1n] }).prediction).toEqual([2n ** 60n]);
});

it("skips or keeps missing values in the assembler, or names the option", () => {
  const columns = { inputCols: ["a", "b"], outputCol: "v" } as const;
  const row = { a: null, b: [2] };
  expect(ml.vectorAssembler({ ...columns, handleInvalid: "keep" }).toFunction()(row).v).toEqual([Number.NaN, 2]);
  expect(ml.vectorAssembler({ ...columns, handleInvalid: "skip" }).toFunction()(row)).toBeUndefined();
  // @ts-expect-error a may be null
  const assemble = () => ml.vectorAssembler(columns).toFunction()(row);
  expect(assemble).toThrow(errorWith("INVALID_DATA", '"a"', "{ a: null, b: [2] }", "handleInvalid") as Error);
});

it.each<[string, Row, string]>([
  ["naiveBayes", { modelType: "gaussian" }, "probability"],
  ["logisticRegression", { labelCol: "kind", maxIter: 3 }, "probability"],
  ["kMeans", { k: 3, maxIter: 2 }, "prediction"],
])("%s has the same results if most features never occur", async (stage, params, output) => {
  const spread = (features: number[]) => toSparse(features.flatMap((value) => [0, 0, value]));
  const results = [];
  for (const rows of [DATA.table, DATA.table.map((row) => ({ ...row, features: spread(row.features) }))]) {
    const predict = (await create({ stage, params }).fit(rddOf<object>(rows))).toFunction();
    results.push(rows.map((row) => predict(row)[output]));
  }
  expect(differences(results[1], results[0], 1e-9)).toEqual([]);
});

it("sends the driver little for wide sparse rows, and few of the large partial results", async () => {
  const vc = await VolleyContext.create({ master: "local[2]", progress: false, maxResultSizeMiB: 40 });
  try {
    const documents = vc.range(0, 400, 1, 16).map((i) => ({ words: [`topic${i % 20}`, `word${i}`], label: i % 20 }));
    const rows = ml.hashingTF({ inputCol: "words", outputCol: "features" }).transform(documents);
    expect((await ml.kMeans({ k: 20, maxIter: 1 }).fit(rows)).clusterCenters[19]).toHaveLength(262_144);
    const predictions = (await ml.logisticRegression({ maxIter: 2 }).fit(rows)).toFunction();
    expect((await rows.take(20)).map((row) => predictions(row).prediction)).toEqual(times(20, (i) => i));
    // All 10,000 features occur, so the sums of a partition take 8 MB.
    const full = vc.range(0, 100, 1, 8).map((label) => {
      const indices = new Int32Array(100).map((_, j) => 100 * label + j);
      return { label, features: { size: 10_000, indices, values: new Float64Array(100).fill(1) } };
    });
    expect((await ml.naiveBayes().fit(full)).theta[99]![9999]).toBeCloseTo(Math.log(2 / 10_100), 12);
  } finally {
    await vc.stop();
  }
});

it("has scikit-learn's confusion matrix and metrics per class", async () => {
  const report = await ml.classificationReport(rddOf(DATA.scored), { labelCol: "kind", weightCol: "weight" });
  expect(differences(report, answer("scikit-learn report"), 1e-9)).toEqual([]);
});

it("spreads a rare class evenly over stratified folds", async () => {
  const rows = times(103, (i) => ({ features: [i], label: Number(i % 26 === 0) }));
  const counts: number[][] = [];
  const evaluator: ml.Evaluator<{ label: number; prediction: number }> = {
    isLargerBetter: true,
    evaluate: async (fold) => counts.push((await ml.classificationReport(fold)).support),
  };
  const estimator = () => ml.decisionTreeClassifier({ maxDepth: 0 });
  await ml
    .crossValidator({ estimator, paramGrid: {}, evaluator, numFolds: 4, stratifyCol: "label" })
    .fit(rddOf(rows, 5));
  expect(counts.sort()).toEqual([
    [24, 1],
    [25, 1],
    [25, 1],
    [25, 1],
  ]);
});

it.each([
  ["huge", () => 1e200],
  ["dominant", (i: number) => (i === 1 ? 1e17 : 1)],
])("%s weights do not make features look constant", async (_, weightOf) => {
  const rows = times(4, (i) => ({ features: [i + 1], label: 2 * i + 2, weight: weightOf(i) }));
  const { coefficients } = await ml.linearRegression({ weightCol: "weight" }).fit(rddOf(rows));
  expect(coefficients[0]).toBeCloseTo(2, 4);
});

it("boosting accepts a class that occurs only in validation rows", async () => {
  const rows = times(12, (i) => ({ features: [i % 2], label: i % 2, isHeldOut: i > 7 }));
  const stage = ml.gbtClassifier({ maxIter: 2, validationIndicatorCol: "isHeldOut" });
  const model = await stage.fit(rddOf([...rows, { features: [0], label: 2, isHeldOut: true }]));
  expect(model.numTrees).toBe(2);
  expect(rows.map((row) => model.toFunction()(row).prediction)).toEqual(rows.map(({ label }) => label));
});

it("the state of a user's stage tells undefined from null", async () => {
  const frequency = ml.defineStage({
    name: "frequency",
    fit: (values: RDD<string | null | undefined>) => values.countByValue(),
    transform: (value, counts) => counts.get(value) ?? 0,
  });
  const rows = [undefined, undefined, null, "a"].map((city) => ({ city }));
  const model = await frequency({ inputCol: "city", outputCol: "count" }).fit(rddOf(rows));
  const restored = ml.modelFromJSON<typeof model>(JSON.stringify(model), { stages: [frequency] });
  expect(rows.map((row) => restored.toFunction()(row).count)).toEqual([2, 2, 1, 1]);
});

it("errors for labels and weights give advice that applies to them", async () => {
  const fit = (row: object) =>
    ml.linearRegression({ weightCol: "w" }).fit(rddOf([{ features: [1], label: 1, w: 1, ...row }]));
  await expect(fit({ label: null })).rejects.toThrow(/"label".*; drop such rows with filter\n {2}row:/);
  for (const w of [-1, Number.NaN, "2"]) await expect(fit({ w })).rejects.toThrow(/"w".*; weightCol takes/);
});

it("refuses results that are not what they seem, and warns of a constant feature", async () => {
  const warnings: string[] = [];
  const listener: VolleyListener = {
    onEvent: (event) => void (event.kind === "log" && event.level === "warn" && warnings.push(asPrinted(event))),
  };
  context().addListener(listener);
  const rows = rddOf(times(4, (i) => ({ features: [1, i], label: 0, rawPrediction: i })));
  const projections = (bucketLength: number) =>
    ml.bucketedRandomProjectionLSH({ inputCol: "features", outputCol: "hashes", bucketLength });
  const joined = async (bucketLength: number) => void projections(bucketLength).approxSimilarityJoin(rows, rows, 2);
  await expectRefusal("LOW_RECALL", joined(0.01), "raise bucketLength");
  await joined(2);
  for (const fitIntercept of [false, true]) await ml.linearRegression({ fitIntercept }).fit(rows);
  await expectRefusal("METRIC_UNDEFINED", ml.binaryClassificationEvaluator().evaluate(rows), "only the class 0");
  await expect.poll(() => warnings).toEqual([warningWith("FEATURE_TREATMENT", "constant at index 0")]);
  context().removeListener(listener);
});
