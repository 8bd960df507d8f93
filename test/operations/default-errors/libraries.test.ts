/** MapReduce, machine learning and the libraries of others fail where their answer would be wrong. */

import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { postEvent } from "volley/extend";
import { mapReduce } from "volley/mapreduce";
import * as ml from "volley/ml";
import { sharedContext } from "volley/testing";
import { expectRefusal, warningsOf, warningWith } from "../../kit/warnings.ts";

const shared = sharedContext({ beforeAll, afterAll }, { master: "local[2]", warnings: {}, logLevel: "silent" });

describe("MapReduce", () => {
  const words = [..."abab"].map((word, at): [number, string] => [at, word]);
  type Compare = (a: string, b: string) => number;
  const count = (comparators: { sortComparator: Compare; groupingComparator?: Compare }) =>
    mapReduce({
      mapper: (_: number, word: string): [string, number][] => [[word, 1]],
      reducer: (word, ones) => [[word, [...ones].length]],
      ...comparators,
    }).dryRun(words).rows;
  const threeWay: Compare = (a, b) => (a < b ? -1 : a > b ? 1 : 0);
  const subtract: Compare = (a, b) => Number(a) - Number(b);

  it("refuses a comparator that gives NaN or never 0", () => {
    expect(() => count({ sortComparator: (a, b) => (a > b ? 1 : -1) })).toThrow("(a < b ? -1 : a > b ? 1 : 0)");
    expect(() => count({ sortComparator: subtract })).toThrow(/comparator.*NaN/);
    expect(() => count({ sortComparator: subtract, groupingComparator: threeWay })).toThrow(/comparator.*NaN/);
    expect(count({ sortComparator: threeWay })).toEqual([
      ["a", 2],
      ["b", 2],
    ]);
  });

  it("copies an object that a mapper or a reducer fills again", async () => {
    const job = mapReduce({
      *mapper(_: number, line: string): Generator<[{ word: string }, number]> {
        const key = { word: "" };
        for (key.word of line.split(" ")) yield [key, 1];
      },
      *reducer({ word }): Generator<[string, { rank: number }]> {
        const value = { rank: 0 };
        for (value.rank of [1, 2]) yield [word, value];
      },
    });
    const { rows } = await job.collect(shared.vc.parallelize([[0, "a b"]] as [number, string][], 1));
    expect(rows.map(([word, { rank }]) => word + rank)).toEqual(["a1", "a2", "b1", "b2"]);
  });
});

describe("machine learning", () => {
  it("refuses folds that number their classes differently", async () => {
    const rows = shared.vc.parallelize(
      [8, 4, 3].flatMap((churners, fold) =>
        Array.from({ length: 10 }, (_, i) => ({
          fold,
          outcome: i < churners ? "churn" : "stay",
          features: [Number(i < churners)],
        })),
      ),
    );
    const indexer = ml.stringIndexer({ inputCol: "outcome", outputCol: "label" });
    const evaluator = ml.multiclassClassificationEvaluator({ metricName: "recallByLabel", metricLabel: 1 });
    const common = { paramGrid: { maxDepth: [1] }, evaluator, foldCol: "fold" } as const;
    const within = ml.crossValidator({
      ...common,
      estimator: () =>
        ml.pipeline<{ outcome: string; features: number[] }>().add(indexer).add(ml.decisionTreeClassifier()),
    });
    await expectRefusal("METRIC_UNDEFINED", within.fit(rows), "index the labels first");
    const indexed = (await indexer.fit(rows)).transform(rows);
    const model = await ml.crossValidator({ ...common, estimator: () => ml.decisionTreeClassifier() }).fit(indexed);
    expect(model.avgMetrics).toEqual([1]);
  });

  it("refuses to choose among candidates without a finite metric", async () => {
    const days = Array.from({ length: 12 }, (_, day) => ({
      fold: day >> 2,
      features: [day],
      label: day < 4 ? 0 : day,
    }));
    const validate = (metricName: "r2" | "rmse") =>
      ml
        .crossValidator({
          estimator: ({ regParam }) => ml.linearRegression({ regParam }),
          paramGrid: { regParam: [100, 0] },
          evaluator: ml.regressionEvaluator({ metricName }),
          foldCol: "fold",
        })
        .fit(shared.vc.parallelize(days));
    await expectRefusal("METRIC_UNDEFINED", validate("r2"), "in fold 0", "use another metric");
    expect((await validate("rmse")).bestParams).toEqual({ regParam: 0 });
  });

  it("refuses a similarity join that would miss many pairs, unless bandSize is stated", async () => {
    const rows = shared.vc.parallelize([{ features: [1, 1, 0] }]);
    const join = async (bandSize?: number) => {
      const model = await ml
        .minHashLSH({ inputCol: "features", outputCol: "hashes", numHashTables: 1, bandSize })
        .fit(rows);
      return model.approxSimilarityJoin(rows, rows, 0.9).count();
    };
    await expectRefusal("LOW_RECALL", join(), "bandSize: 1");
    expect(await join(1)).toBe(1);
  });

  it("says that a learner has not converged", async () => {
    const warnings = warningsOf(shared.vc);
    const rows = shared.vc.range(0, 60).map((n) => ({ features: [n, (n * n) % 11], label: Number(n % 7 < n / 10) }));
    await ml.logisticRegression().fit(rows);
    await ml.kMeans({ k: 3, maxIter: 100 }).fit(rows);
    expect(warnings).toEqual([]);
    await ml.logisticRegression({ maxIter: 1 }).fit(rows);
    await ml.kMeans({ k: 3, maxIter: 1 }).fit(rows);
    expect(warnings).toEqual([
      warningWith("NOT_CONVERGED", "logisticRegression"),
      warningWith("NOT_CONVERGED", "kMeans"),
    ]);
  });
});

it("fails an action whose library has found its result wrong", async () => {
  const checked = async () =>
    postEvent(shared.vc, { kind: "warning", code: "LIBRARY_RESULT", message: "the index is incomplete" });
  await expectRefusal("LIBRARY_RESULT", checked(), "the index is incomplete");
});
