/** No library changes the storage level of its input, during a run or after it. */

import { expect, it } from "vitest";
import { type RDD, StorageLevel } from "volley";
import { Graph } from "volley/graph";
import * as ml from "volley/ml";
import { EVALUATOR_CASES, EXACT_CASES, QUALITY_CASES } from "./cases.ts";
import { DATA } from "./data.ts";
import { create, useContext } from "./kit.ts";

const context = useContext("local[1]");

/** A run that persisted the input would fail on the other level, and one that released it would reset the level. */
async function levelAfter<T>(data: readonly T[], use: (rows: RDD<T>) => Promise<unknown>) {
  const rows = context().parallelize(data, 1).persist(StorageLevel.DISK_ONLY);
  try {
    await use(rows);
    return rows.getStorageLevel();
  } finally {
    await rows.unpersist();
  }
}

const all = [...EXACT_CASES, ...QUALITY_CASES.map(([stage]) => stage), ...EVALUATOR_CASES];

it.each(all.filter(({ stage }, at) => all.findIndex((other) => other.stage === stage) === at))(
  "$stage",
  async (each) => {
    const created = create(each);
    const use = (rows: RDD<object>) => ("evaluate" in (created as object) ? created.evaluate(rows) : created.fit(rows));
    expect(await levelAfter<object>(DATA[each.data], use)).toEqual(StorageLevel.DISK_ONLY);
  },
);

const ROWS = Array.from({ length: 30 }, (_, id) => ({
  features: [id, 1 + (id % 4)],
  label: id % 2,
  user: id % 5,
  item: id % 3,
  rating: id,
  items: [id % 3, 7],
}));
const validator = (stratifyCol?: "label") =>
  ml.crossValidator({
    estimator: ({ maxIter }) => ml.logisticRegression({ maxIter }),
    paramGrid: { maxIter: [1] },
    evaluator: ml.binaryClassificationEvaluator(),
    numFolds: 2,
    stratifyCol,
  });

it.each<[string, (rows: RDD<(typeof ROWS)[number]>) => Promise<unknown>]>([
  ["crossValidator", (rows) => validator().fit(rows)],
  ["crossValidator with strata", (rows) => validator("label").fit(rows)],
  [
    "pipeline",
    (rows) =>
      ml
        .pipeline<(typeof ROWS)[number]>()
        .add(ml.kMeans({ k: 2, maxIter: 1 }))
        .fit(rows),
  ],
  ["gbtRegressor", (rows) => ml.gbtRegressor({ maxIter: 2 }).fit(rows)],
  ["als", (rows) => ml.als({ maxIter: 1 }).fit(rows)],
  ["fpGrowth", (rows) => ml.fpGrowth().fit(rows)],
  ["nearestNeighborsJoin", (rows) => ml.nearestNeighborsJoin(rows, rows, { inputCol: "features", k: 1 }).count()],
])("%s", async (_, use) => {
  expect(await levelAfter(ROWS, use)).toEqual(StorageLevel.DISK_ONLY);
});

it("graph algorithms", async () => {
  const edge = { srcId: 1, dstId: 2, attr: 1 };
  const use = async (edges: RDD<typeof edge>) => {
    const graph = Graph.fromEdges(edges, 0);
    for (const result of [await graph.pageRank(0.5), await graph.connectedComponents()]) await result.unpersist();
  };
  expect(await levelAfter([edge], use)).toEqual(StorageLevel.DISK_ONLY);
});
