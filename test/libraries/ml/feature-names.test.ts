/** A feature keeps its name and its categories through a pipeline, and a prediction needs no label. */

import { expect, it } from "vitest";
import * as ml from "volley/ml";
import { errorWith, useContext } from "./kit.ts";

const context = useContext();
const HOMES = ["rent", "rent", "rent", "own", "own", "other"];
const LOANS = Array.from({ length: 600 }, (_, id) => ({
  age: 20 + ((id * 7) % 41),
  home: HOMES[id % 6]!,
  history: [id % 5, id % 11],
  note: id % 4 === 0 ? "late fee" : "fee",
  district: `d${10 + (id % 30)}`,
}));
type Loan = (typeof LOANS)[number];
const loans = (label: (loan: Loan) => number) =>
  context().parallelize(
    LOANS.map((loan) => ({ ...loan, label: label(loan) })),
    3,
  );

it("names each coefficient after the column that it multiplies, also in a loaded model", async () => {
  const weights = { age: 2, "home=rent": 3, "home=own": 5, history_0: 7, history_1: 11, "note=late": 13 };
  const rows = loans(({ age, home, history: [a = 0, b = 0], note }) => {
    const values = [age, home === "rent", home === "own", a, b, note.includes("late")];
    return Object.values(weights).reduce((sum, weight, at) => sum + weight * Number(values[at]), 0);
  });
  const model = await ml
    .pipeline<Loan & { label: number }>()
    .add(ml.imputer({ inputCol: "age", outputCol: "knownAge" }))
    .add(ml.stringIndexer({ inputCol: "home", outputCol: "homeIndex" }))
    .add(ml.oneHotEncoder({ inputCol: "homeIndex", outputCol: "homeVector" }))
    .add(ml.tokenizer({ inputCol: "note", outputCol: "words" }))
    .add(ml.stopWordsRemover({ inputCol: "words", outputCol: "words", stopWords: ["fee"] }))
    .add(ml.countVectorizer({ inputCol: "words", outputCol: "counts" }))
    .add(ml.vectorAssembler({ inputCols: ["knownAge", "homeVector", "history", "counts"], outputCol: "raw" }))
    .add(ml.standardScaler({ inputCol: "raw", outputCol: "features", withStd: false }))
    .add(ml.linearRegression({ tol: 1e-12, maxIter: 500 }))
    .fit(rows);
  const { coefficients } = model.stages[8];
  const named = model.featureNames().map((name, at) => [name, Math.round(coefficients[at]!)]);
  expect(named).toEqual(Object.entries(weights));
  const loaded = ml.modelFromJSON<typeof model>(JSON.stringify(model));
  expect([loaded.featureNames(), loaded.featureNames("homeIndex")]).toEqual([Object.keys(weights), ["home"]]);
  expect(() => model.featureNames("feature")).toThrow(errorWith("INVALID_ARGUMENT", 'did you mean "features"'));
});

it("has a name for every element, whatever the stages", async () => {
  const inner = ml
    .pipeline<Loan>()
    .add(ml.bucketizer({ inputCol: "age", outputCol: "group", splits: [0, 30, Infinity] }))
    .add(ml.oneHotEncoder({ inputCol: "group", outputCol: "ages", dropLast: false }))
    .add(ml.vectorAssembler({ inputCols: ["history", "age"], outputCol: "history" }));
  const model = await ml
    .pipeline<Loan>()
    .add(inner)
    .add(ml.stringIndexer({ inputCol: "home", outputCol: "index", handleInvalid: "keep" }))
    .add(ml.oneHotEncoder({ inputCol: "index", outputCol: "homes", handleInvalid: "keep", dropLast: false }))
    .add(ml.pca({ inputCol: "history", outputCol: "axes", k: 2 }))
    .add(ml.vectorAssembler({ inputCols: ["ages", "history", "homes", "axes"], outputCol: "features" }))
    .fit(loans(() => 0));
  expect(model.featureNames().join(" ")).toBe(
    "age=[0, 30) age=[30, Infinity] history_0 history_1 age home=rent home=own home=other home=__unknown home=__invalid axes_0 axes_1",
  );
  expect(ml.toArray(model.toFunction()(LOANS[0]!).features)).toHaveLength(model.featureNames().length);
});

it.each([ml.decisionTreeRegressor, ml.randomForestRegressor, ml.gbtRegressor])(
  "%o splits on sets of indexed categories",
  async (learner) => {
    const rows = loans(({ district }) => 300 * (Number(district.slice(1)) % 3));
    const indexer = await ml.stringIndexer({ inputCol: "district", outputCol: "index" }).fit(rows);
    const assembler = ml.vectorAssembler({ inputCols: ["history", "index"], outputCol: "features" });
    const forest = learner === ml.randomForestRegressor ? { featureSubsetStrategy: "all", numTrees: 2 } : {};
    const create = (params = {}) => (learner as typeof ml.decisionTreeRegressor)({ maxDepth: 2, ...forest, ...params });
    const evaluator = ml.regressionEvaluator({ metricName: "r2" });
    const piped = await ml.pipeline<Loan & { label: number }>().add(indexer).add(assembler).add(create()).fit(rows);
    expect(await evaluator.evaluate(piped.transform(rows))).toBeGreaterThan(0.99);
    const assembled = assembler.transform(indexer.transform(rows));
    const score = async (params: object) =>
      evaluator.evaluate((await create(params).fit(assembled)).transform(assembled));
    expect(await score({})).toBeGreaterThan(0.99);
    expect(await score({ categoricalFeatures: [] })).toBeLessThan(0.99);
  },
);

it("ranks by probability, unless it is given a column", async () => {
  const rows = context().parallelize([
    { label: 0, rawPrediction: [900, 100], probability: [0.9, 0.1] },
    { label: 1, rawPrediction: [1, 9], probability: [0.1, 0.9] },
  ]);
  expect(await ml.binaryClassificationEvaluator().evaluate(rows)).toBe(1);
  expect(await ml.binaryClassificationEvaluator({ rawPredictionCol: "rawPrediction" }).evaluate(rows)).toBe(0);
  const scores = rows.map(({ label, rawPrediction }) => ({ label, rawPrediction }));
  expect(await ml.binaryClassificationEvaluator().evaluate(scores)).toBe(0);
});

it("scores rows whose label is null, absent or unknown, and leaves them out of a cross-validation", async () => {
  type Row = { age: number; home: string | null; outcome: string | null };
  const known = LOANS.map(
    ({ age, home }, id): Row => ({ age, home, outcome: id % 10 === 0 ? null : String(age > 40) }),
  );
  const estimator = ({ maxDepth }: { maxDepth: number }) =>
    ml
      .pipeline<Row>()
      .add(ml.stringIndexer({ inputCol: "outcome", outputCol: "label", handleInvalid: "skip" }))
      .add(ml.stringIndexer({ inputCol: "home", outputCol: "index", handleInvalid: "keep" }))
      .add(ml.vectorAssembler({ inputCols: ["age", "index"], outputCol: "features" }))
      .add(ml.decisionTreeClassifier({ maxDepth, maxBins: 64 }));
  const tuning = { estimator, paramGrid: { maxDepth: [1] }, evaluator: ml.binaryClassificationEvaluator() };
  const model = await ml.crossValidator(tuning).fit(context().parallelize(known, 2));
  expect([model.avgMetrics, model.featureNames()]).toEqual([[1], ["age", "home"]]);
  const open = [{ outcome: null }, { outcome: "pending" }, {}].map((row) => ({ age: 55, home: null, ...row }));
  const predict = model.toFunction();
  const { probability } = predict({ age: 55, home: null })!;
  expect(await model.transform(context().parallelize(open)).collect()).toMatchObject(open.map(() => ({ probability })));
  expect(predict({ age: 55 } as Row)).toMatchObject({ index: 3, probability });
  const misspelled = ml.stringIndexer({ inputCol: "hom" as "home", outputCol: "index", handleInvalid: "keep" });
  await expect(misspelled.fit(context().parallelize(known))).rejects.toThrow(
    errorWith("INVALID_DATA", '"hom" is missing'),
  );
});

it("keeps categories through operators that pass rows on", async () => {
  const rows = loans(({ district }) => Number(district.slice(1)) % 2);
  const prepared = await ml
    .pipeline<Loan & { label: number }>()
    .add(ml.stringIndexer({ inputCol: "district", outputCol: "index" }))
    .add(ml.vectorAssembler({ inputCols: ["index"], outputCol: "features" }))
    .fit(rows);
  const all = prepared.transform(rows);
  const [train = all] = all.randomSplit([0.8, 0.2], 1);
  for (const some of [train, all.filter(() => true).repartition(2), all.union(prepared.transform(rows))]) {
    const stump = await ml.decisionTreeRegressor({ maxDepth: 1 }).fit(some);
    expect(
      await stump
        .transform(all)
        .filter(({ label, prediction }) => label !== prediction)
        .count(),
    ).toBe(0);
  }
});
