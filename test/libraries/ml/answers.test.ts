/** Compares results with those recorded from Spark and scikit-learn. */

import { describe, expect, it } from "vitest";
import {
  binaryClassificationEvaluator,
  correlation,
  crossValidator,
  kMeans,
  linearRegression,
  logisticRegression,
  regressionEvaluator,
  summarize,
} from "volley/ml";
import { EVALUATOR_CASES, EXACT_CASES, nameOf, QUALITY_CASES, RECORDED_ROWS } from "./cases.ts";
import { DATA } from "./data.ts";
import { answer, create, differences, type Row, toSparse, useContext } from "./kit.ts";

const context = useContext();
const rddOf = <T extends object>(rows: readonly T[]) => context().parallelize(rows, 2);

/** Sorts itemsets, rules and predictions, whose order is not defined. */
function unordered(value: unknown): unknown {
  if (Array.isArray(value))
    return value.map(unordered).sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, element]) => [key, unordered(element)]));
}

describe("Spark", () => {
  it.each(EXACT_CASES.map((question) => [nameOf(question), question] as const))("%s", async (name, question) => {
    const data: readonly object[] = DATA[question.data];
    const model = await create(question).fit(rddOf(data));
    const expected = answer<{ fields: Row; rows: Row[] }>(name);
    const fields = Object.fromEntries(Object.keys(expected.fields).map((field) => [field, model[field]]));
    const rows = data.slice(0, RECORDED_ROWS).map(model.toFunction());
    const normalize = (result: typeof expected) =>
      question.stage === "fpGrowth" ? { fields: unordered(result.fields), rows: result.rows.map(unordered) } : result;
    expect(differences(normalize({ fields, rows }), normalize(expected), question.tolerance!)).toEqual([]);
  });

  it.each(QUALITY_CASES)("$stage is as good on held-out rows", async (question, evaluatorCase) => {
    const data: readonly object[] = DATA[question.data];
    const part = (isHeldOut: boolean) => rddOf(data.filter((_, i) => (Math.floor(i / 7) % 3 === 0) === isHeldOut));
    const model = await create(question).fit(part(false));
    const evaluator = create(evaluatorCase);
    const metric = await evaluator.evaluate(model.transform(part(true)));
    const ofSpark = answer<number[]>(nameOf(question));
    if (evaluator.isLargerBetter) expect(metric).toBeGreaterThan(0.98 * Math.min(...ofSpark));
    else expect(metric).toBeLessThan(1.05 * Math.max(...ofSpark));
  });

  const weightedR2 = EVALUATOR_CASES.find(({ params }) => params["metricName"] === "r2" && "weightCol" in params)!;

  it("the weighted r2 follows scikit-learn's definition, whereas Spark scales the sum of squares of the labels", async () => {
    const rows = DATA.scored;
    const total = (term: (row: (typeof rows)[number]) => number) =>
      rows.reduce((sum, row) => sum + row.weight * term(row), 0);
    const weights = total(() => 1);
    const mean = total((row) => row.label) / weights;
    const unexplained = total((row) => (row.label - row.score) ** 2) / total((row) => (row.label - mean) ** 2);
    expect(await create(weightedR2).evaluate(rddOf(rows))).toBeCloseTo(1 - unexplained, 9);
    const scale = (weights - 1) / (weights - total((row) => row.weight) / weights);
    expect(answer(nameOf(weightedR2))).toBeCloseTo(1 - unexplained / scale, 9);
  });

  it.each(EVALUATOR_CASES.filter((question) => question !== weightedR2))("$stage $params", async (question) => {
    const data: readonly object[] = DATA[question.data];
    expect(await create(question).evaluate(rddOf(data))).toBeCloseTo(answer(nameOf(question)), 9);
  });

  it.each(["dense", "sparse"])("summarize and correlation of %s vectors", async (form) => {
    const rows = rddOf(DATA.table.map(({ features }) => ({ x: form === "dense" ? features : toSparse(features) })));
    const actual = {
      summary: await summarize(rows, "x"),
      pearson: await correlation(rows, "x"),
      spearman: await correlation(rows, "x", "spearman"),
    };
    expect(differences(actual, answer("statistics"), 1e-9)).toEqual([]);
  });

  it("crossValidator", async () => {
    const model = await crossValidator({
      estimator: (params) => linearRegression({ ...params, labelCol: "amount", tol: 1e-10 }),
      paramGrid: { regParam: [1, 0.01], elasticNetParam: [0, 1] },
      evaluator: regressionEvaluator({ labelCol: "amount" }),
      foldCol: "fold",
    }).fit(rddOf(DATA.table));
    const { avgMetrics, bestModel, bestParams } = model;
    expect(differences({ avgMetrics, ...bestModel }, answer("crossValidator"), 1e-4)).toEqual([]);
    expect(bestParams.regParam).toBe(0.01);
  });
});

describe("scikit-learn", () => {
  const expected = answer<Row>("scikit-learn");

  it("lasso, with exact zeros", async () => {
    const params = { regParam: 0.05, elasticNetParam: 1, standardization: false };
    const model = await linearRegression({ ...params, labelCol: "amount" }).fit(rddOf(DATA.table));
    expect(differences(model, expected.lasso, 1e-6)).toEqual([]);
    const isZero = (value: number) => value === 0;
    expect(model.coefficients.map(isZero)).toEqual((expected.lasso as typeof model).coefficients.map(isZero));
  });

  it("logistic regression", async () => {
    const model = await logisticRegression({ regParam: 0.02, standardization: false, tol: 1e-10 }).fit(
      rddOf(DATA.table),
    );
    expect(differences(model, expected.logistic, 1e-5)).toEqual([]);
  });

  it("k-means from given centers", async () => {
    const initialCenters = DATA.blobs.slice(0, 4).map(({ features }) => features);
    const model = await kMeans({ initialCenters, tol: 0, maxIter: 100 }).fit(rddOf(DATA.blobs));
    expect(differences(model, expected.kMeans, 1e-9)).toEqual([]);
  });

  it("the area under the ROC curve, over many partitions", async () => {
    const evaluator = binaryClassificationEvaluator({ rawPredictionCol: "amount" });
    expect(await evaluator.evaluate(context().parallelize(DATA.table, 7))).toBeCloseTo(
      expected.areaUnderROC as number,
      10,
    );
  });
});
