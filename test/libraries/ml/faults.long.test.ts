/** Training with killed executors, and on more data than their memory holds. */

import { expect, it } from "vitest";
import { VolleyContext } from "volley";
import { als, decisionTreeClassifier, fpGrowth, gbtClassifier, kMeans, logisticRegression } from "volley/ml";
import { pidsOf, sharedCluster } from "../../kit/local-cluster.ts";
import { DATA } from "./data.ts";
import { create, differences, type Row } from "./kit.ts";

const cluster = sharedCluster();
const killAt = (vc: VolleyContext, when: number) => ({
  onIteration: ({ iteration }: { iteration: number }) => iteration === when && process.kill(pidsOf(vc)[0]!, "SIGKILL"),
});

it.each<[string, Row, number]>([
  ["logisticRegression", { maxIter: 8, regParam: 0.01, elasticNetParam: 0.5 }, 3],
  ["kMeans", { k: 7, maxIter: 5 }, 2],
  ["randomForestClassifier", { numTrees: 5 }, 2],
  ["gbtClassifier", { maxIter: 9, maxDepth: 2, subsamplingRate: 0.5 }, 7],
])("%s has exactly the same model if an executor is killed", async (stage, params, iteration) => {
  const vc = await cluster();
  const rows = vc.parallelize(DATA.table, 4);
  const expected = await create({ stage, params }).fit(rows);
  const [victim] = pidsOf(vc);
  const model = await create({ stage, params }).fit(rows, killAt(vc, iteration));
  expect(pidsOf(vc)).not.toContain(victim);
  expect(model.toJSON()).toEqual(expected.toJSON());
  expect(vc.getPersistentRDDs().size).toBe(0);
});

it("ALS has exactly the same factors if executors are killed during and after training", async () => {
  const vc = await cluster();
  const [stage, rows] = [als({ rank: 3, maxIter: 4, implicitPrefs: true }), vc.parallelize(DATA.ratings, 3)];
  const expected = await (await stage.fit(rows)).itemFactors.collect();
  const model = await stage.fit(rows, killAt(vc, 2));
  expect(await model.itemFactors.collect()).toEqual(expected);
  for (const pid of pidsOf(await cluster())) process.kill(pid, "SIGKILL");
  expect(await model.itemFactors.collect()).toEqual(expected);
  expect(vc.getPersistentRDDs().size).toBe(0);
}, 180_000);

it("trains on one partition that is larger than the executor's memory", async () => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,128]", progress: false });
  try {
    // 400,000 rows of 64 doubles are 195 MiB.
    const rows = vc.range(0, 400_000, 1, 1).map((index) => {
      const features = new Array<number>(64).fill(0.5).map((_, j) => ((index * (j + 3)) % 17) / 17);
      features[0] = 10 * (index % 2);
      return { features, label: index % 2 };
    });
    const samples = await rows.take(2);
    for (const stage of [logisticRegression({ maxIter: 2 }), decisionTreeClassifier({ maxDepth: 1 })]) {
      const model = await stage.fit(rows);
      expect(samples.map((row) => model.toFunction()(row).prediction)).toEqual([0, 1]);
    }
    const { summary } = await kMeans({ initialCenters: samples.map(({ features }) => features), maxIter: 1 }).fit(rows);
    expect(summary.clusterSizes).toEqual([200_000, 200_000]);
  } finally {
    await vc.stop();
  }
}, 300_000);

it("finds frequent itemsets whose prefix tree is larger than the executor's memory", async () => {
  const vc = await VolleyContext.create({ master: "local-cluster[1,1,128]", progress: false });
  try {
    // Pseudorandom baskets share few prefixes, so the whole tree would have over two million nodes.
    const basket = (index: number) => {
      let state = Math.imul(index + 1, 0x9e3779b1) >>> 1;
      const items = Array.from(
        { length: 12 },
        (_, shelf) => 50 * shelf + ((state = (state * 48271) % 2147483647) % 50),
      );
      return { items: index % 10 === 0 ? [...items, 1000, 1001] : items };
    };
    const expected = new Map([["1000,1001", 25_000]]);
    for (let index = 0; index < 250_000; index++)
      for (const item of basket(index).items) expected.set(`${item}`, (expected.get(`${item}`) ?? 0) + 1);
    const { freqItemsets } = await fpGrowth({ minSupport: 0.01 }).fit(vc.range(0, 250_000, 1, 1).map(basket));
    expect(new Map(freqItemsets.map(({ items, freq }) => [items.join(), freq]))).toEqual(expected);
  } finally {
    await vc.stop();
  }
}, 300_000);

it("boosts the same trees on all executors as in one task, also if one is killed", async () => {
  const stage = gbtClassifier({
    maxIter: 2,
    maxLeaves: 6,
    subsamplingRate: 0.7,
    categoricalFeatures: [0],
    validationIndicatorCol: "isHeldOut",
  });
  const fit = async (master: string, killedAt: number) => {
    const vc = await VolleyContext.create({ master, progress: false });
    try {
      // With 4 classes, the rows take about 70 MB.
      const rows = vc.range(0, 600_000, 1, 4).map((i) => ({
        features: [i % 7, i % 11 === 0 ? Number.NaN : Math.sin(i)],
        label: Math.floor(2 + Math.sin(i) + 0.5 * Math.cos(i % 7) + 0.4 * Math.sin(i * i)),
        isHeldOut: i % 5 === 0,
      }));
      let jobs = 0;
      vc.addListener({ onJobStart: () => void jobs++ });
      const model = await stage.fit(rows, killAt(vc, killedAt));
      expect(vc.getPersistentRDDs().size).toBe(0);
      return { jobs, model: model.toJSON() };
    } finally {
      await vc.stop();
    }
  };
  const [inOneTask, onAll] = [await fit("local-cluster[1,1,1024]", 0), await fit("local-cluster[2,1,128]", 1)];
  expect(onAll.jobs).toBeGreaterThan(inOneTask.jobs + 16);
  expect(differences(onAll.model, inOneTask.model, 1e-9)).toEqual([]);
}, 300_000);
