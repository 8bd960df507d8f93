/** Training on bad, degenerate and larger data, and its progress reports and cancellation. */

import { describe, expect, it } from "vitest";
import { decisionTreeClassifier, decisionTreeRegressor, kMeans, logisticRegression, summarize } from "volley/ml";
import { DATA } from "./data.ts";
import { create, differences, errorWith, type Row, toSparse, useContext } from "./kit.ts";

const context = useContext();
const train = (stage: string, params: Row, rows: object[], partitions = 2) =>
  create({ stage, params }).fit(context().parallelize(rows, partitions));
const GOOD = { features: [1, 2], label: 0 };

describe("bad input", () => {
  const sparse = (indices: number[]) => ({ size: 2, indices: Int32Array.from(indices), values: Float64Array.of(1, 1) });

  it.each<[string, Row, unknown, string[]]>([
    [
      "linearRegression",
      {},
      { features: [1, Number.NaN], label: 0 },
      ['"features"', "NaN at index 1", "imputer", "during linearRegression.fit"],
    ],
    ["linearRegression", {}, { features: [1, 2], label: null }, ['"label"', "null"]],
    ["linearRegression", {}, { features: [1e300, 2], label: 1 }, ['"features"', "1e+300"]],
    ["kMeans", {}, { features: [1, 2, 3] }, ['"features"', "size 2", "size 3"]],
    ["kMeans", {}, { features: "1,2" }, ['"features"', '"1,2"']],
    ["kMeans", {}, { features: sparse([1, 0]) }, ['"features"', "ascend"]],
    ["kMeans", {}, { features: sparse([0, 2]) }, ['"features"', "index 2"]],
    ["kMeans", {}, 5, ["a row must be an object", "5"]],
    ["kMeans", { initialCenters: [[1], [2]] }, GOOD, ['"features"', "size 1"]],
    ["logisticRegression", {}, { ...GOOD, label: 0.5 }, ['"label"', "0.5"]],
    ["logisticRegression", { family: "binomial" }, { ...GOOD, label: 2 }, ['"label"', "has 2"]],
    ["randomForestClassifier", {}, { ...GOOD, label: -1 }, ['"label"', "-1"]],
    [
      "gbtClassifier",
      {},
      { ...GOOD, label: "late" },
      ['"label"', 'row: { features: [1, 2], label: "late" }', "stringIndexer"],
    ],
    ["gbtClassifier", { categoricalFeatures: [1] }, { features: [1, 2.5], label: 1 }, ["2.5", "categoricalFeatures"]],
    ["decisionTreeRegressor", { weightCol: "label" }, { ...GOOD, label: -1 }, ['"label"', "weights", "-1"]],
    ["naiveBayes", {}, { features: [1, -3], label: 1 }, ['"features"', "-3"]],
    ["naiveBayes", { modelType: "bernoulli" }, GOOD, ['"features"', "has 2"]],
    ["pca", { inputCol: "features", outputCol: "out", k: 3 }, GOOD, ['"features"', "k is 3"]],
  ])("%s %j rejects the row %j", async (stage, params, row, parts) => {
    for (const partitions of [1, 2]) {
      const result = train(stage, params, [GOOD, row as object], partitions);
      await expect(result).rejects.toEqual(errorWith("INVALID_DATA", ...parts));
    }
  });

  it.each<[string, Row, string]>([
    ["logisticRegression", { regParam: -1 }, "regParam cannot be -1"],
    ["logisticRegression", { maxIter: 1.5 }, "maxIter cannot be 1.5"],
    ["naiveBayes", { modelType: "normal" }, 'modelType cannot be "normal"'],
    ["tokenizer", { inputCol: "a" }, "outputCol is required"],
    ["bucketizer", { inputCol: "a", outputCol: "b", splits: [0, 2, 1] }, "splits"],
    ["minMaxScaler", { inputCol: "a", outputCol: "b", min: 1 }, "min (1)"],
    ["randomForestRegressor", { featureSubsetStrategy: "half" }, "featureSubsetStrategy"],
    ["kMeans", { k: 3, initialCenters: [[1], [2]] }, "initialCenters"],
    ["kMeans", { initialCenters: [[1], [2, 3]] }, "initialCenters"],
    ["regressionEvaluator", { metricName: "f1" }, "metricName"],
    ["crossValidator", {}, "estimator"],
  ])("%s rejects the parameters %j", (stage, params, text) => {
    expect(() => create({ stage, params })).toThrow(errorWith("INVALID_ARGUMENT", stage, text) as Error);
  });
});

describe("degenerate data", () => {
  const CLASSIFIERS: [string, Row][] = [
    ["logisticRegression", { maxIter: 30 }],
    ["logisticRegression", { maxIter: 30, family: "multinomial" }],
    ["naiveBayes", { modelType: "gaussian" }],
    ["naiveBayes", { smoothing: 0 }],
    ["decisionTreeClassifier", {}],
    ["randomForestClassifier", { numTrees: 9 }],
    ["gbtClassifier", { maxIter: 2 }],
    ["linearRegression", {}],
  ];
  const rowsOf = (create: (index: number) => [number[], number]) =>
    Array.from({ length: 12 }, (_, index) => ({ features: create(index)[0], label: create(index)[1] }));
  const SETS = {
    "only class 0": rowsOf((index) => [[index, 1], 0]),
    "only class 1": rowsOf((index) => [[index, 1], 1]),
    "constant features": rowsOf((index) => [[0.1, 0], Number(index > 0)]),
    "separable classes": rowsOf((index) => [[index % 2, 1 - (index % 2)], index % 2]),
    "one row": [{ features: [1, 2], label: 1 }],
  };

  it.each(CLASSIFIERS)("%s %j predicts without NaN", async (stage, params) => {
    for (const [name, rows] of Object.entries(SETS)) {
      const model = await train(stage, params, rows, 1);
      expect(JSON.stringify(model), name).not.toContain("NaN");
      const { prediction, probability = [1] } = model.toFunction()(rows.at(-1)!);
      expect(Math.round(prediction), name).toBe(rows.at(-1)!.label);
      expect(
        probability.reduce((a: number, b: number) => a + b),
        name,
      ).toBeCloseTo(1);
    }
  });

  it.each(["k-means||", "random"] as const)(
    "k-means with %s finds as many clusters as there are points",
    async (initMode) => {
      const rows = context().parallelize(rowsOf((index) => [[Number(index > 0) + Number(index > 1)], 0]));
      const { clusterCenters, summary } = await kMeans({ k: 5, initMode }).fit(rows);
      expect(clusterCenters.flat().sort()).toEqual([0, 1, 2]);
      expect(summary.trainingCost).toBe(0);
    },
  );

  it("keeps its precision for values far from zero", async () => {
    const rows = rowsOf((index) => [[1e9 + index], 1e9 + 2 * index]);
    expect((await train("linearRegression", {}, rows)).coefficients[0]).toBeCloseTo(2, 5);
    const predict = (await train("decisionTreeRegressor", {}, rows)).toFunction();
    expect(rows.map((row) => predict(row).prediction)).toEqual(rows.map(({ label }) => label));
  });
});

describe("larger data", () => {
  // Several blocks, more distinct values than a sketch holds, and a rare value that decides the label.
  const rows = Array.from({ length: 30_000 }, (_, index) => {
    const x = Math.sin(index) * 1000;
    return { features: [x, Number(index === 777)], label: index === 777 ? 1e6 : Math.abs(x) };
  });

  it("has the same tree however it is partitioned, also when executors merge the sums", async () => {
    const tree = decisionTreeRegressor({ maxDepth: 3 });
    const [few, many] = [
      await tree.fit(context().parallelize(rows, 1)),
      await tree.fit(context().parallelize(rows, 19)),
    ];
    expect(differences(many.toJSON(), few.toJSON(), 1e-7)).toEqual([]);
    expect(few.toFunction()(rows[777]!).prediction).toBeCloseTo(1e6);
  });

  it("reads rows from an asynchronous operator and from a cache", async () => {
    const plain = context().parallelize(rows, 2);
    const expected = await summarize(plain, "features");
    const cached = plain.mapAsync(async ({ features }) => ({ features: Float64Array.from(features) })).cache();
    expect(await summarize(cached, "features")).toEqual(expected);
    expect(await summarize(cached, "features")).toEqual(expected);
    await cached.unpersist();
  });

  it("keeps wide sparse rows sparse", async () => {
    const wide = DATA.table.map(({ features, label }) => ({
      features: { ...toSparse(features), size: 100_000 },
      label,
    }));
    for (const stage of [decisionTreeClassifier({ maxDepth: 2 }), logisticRegression({ maxIter: 4 })]) {
      const [a, b] = [
        await stage.fit(context().parallelize(wide, 2)),
        await stage.fit(context().parallelize(DATA.table, 2)),
      ];
      expect(a.toFunction()(wide[0]!).probability[0]).toBeCloseTo(b.toFunction()(DATA.table[0]!).probability[0]!, 9);
    }
  });
});

describe.each<[string, Row]>([
  ["linearRegression", { maxIter: 3 }],
  ["logisticRegression", { maxIter: 3 }],
  ["kMeans", { k: 9, maxIter: 3 }],
  ["randomForestClassifier", { numTrees: 2, maxDepth: 3 }],
  ["gbtClassifier", { maxIter: 3, maxDepth: 1 }],
])("the iterations of %s", (stage, params) => {
  const table = () => context().parallelize(DATA.table, 2);

  it("are reported with a falling loss", async () => {
    const reports: { iteration: number; loss: number }[] = [];
    await create({ stage, params }).fit(table(), { onIteration: (report) => reports.push(report) });
    expect(reports.map(({ iteration }) => iteration)).toEqual([1, 2, 3]);
    expect(reports[1]!.loss).toBeLessThan(reports[0]!.loss);
    expect(reports[2]!.loss).toBeLessThan(reports[1]!.loss);
  });

  it("end when the signal is aborted or the callback throws", async () => {
    const controller = new AbortController();
    const options = { signal: controller.signal, onIteration: () => controller.abort() };
    await expect(create({ stage, params }).fit(table(), options)).rejects.toEqual(errorWith("CANCELLED"));
    const failing = create({ stage, params }).fit(table(), { onIteration: () => Promise.reject(new Error("stop")) });
    await expect(failing).rejects.toEqual(errorWith("USER_FUNCTION_FAILED", "onIteration", "stop"));
  });
});

it("cancels a job that is running", async () => {
  const controller = new AbortController();
  const endless = context()
    .range(0, 1e12, 1, 2)
    .filter((index) => index < 10_000 || index % 1e6 === 0)
    .map((index) => ({ features: [index] }));
  const listener = { onTaskStart: () => controller.abort() };
  context().addListener(listener);
  await expect(kMeans().fit(endless, { signal: controller.signal })).rejects.toEqual(errorWith("CANCELLED"));
  context().removeListener(listener);
});
