/** Locality-sensitive hashing, compared with measuring every pair. */

import { expect, it } from "vitest";
import { bucketedRandomProjectionLSH, minHashLSH, modelFromJSON } from "volley/ml";
import { DATA } from "./data.ts";
import { errorWith, toSparse, useContext } from "./kit.ts";

const context = useContext();
const COLUMNS = { inputCol: "features", outputCol: "hashes" } as const;
const POINTS = DATA.blobs.map(({ features }, id) => ({ id, features }));
/** Sets of about 30 elements, of which the nth row of each group of five has lost about 3 n. */
const SETS = Array.from({ length: 300 }, (_, id) => ({
  id,
  features: DATA.wide[Math.floor(id / 5)]!.features.map((value, j) => Number(value !== 0 && j >= 30 * (id % 5))),
}));

const euclidean = (a: number[], b: number[]) => Math.hypot(...a.map((value, j) => value - b[j]!));
const jaccard = (a: number[], b: number[]) =>
  1 - a.filter((x, j) => x && b[j]).length / a.filter((x, j) => x || b[j]).length;

const CASES = [
  { name: "MinHash", model: minHashLSH(COLUMNS), rows: SETS, distance: jaccard, threshold: 0.3 },
  {
    name: "projections",
    model: bucketedRandomProjectionLSH({ ...COLUMNS, bucketLength: 2 }),
    rows: POINTS,
    distance: euclidean,
    threshold: 1,
  },
];

it.each(CASES)("$name joins nearly all close pairs, each once", async ({ model, rows, distance, threshold }) => {
  const others = rows.filter(({ id }) => id % 2 === 0);
  const left = context().parallelize(rows, 3);
  const sparse = context().parallelize(
    others.map(({ id, features }) => ({ id, features: toSparse(features) })),
    2,
  );
  for (const isSelfJoin of [true, false]) {
    const exact = new Map<string, number>();
    for (const a of rows)
      for (const b of isSelfJoin ? rows : others) exact.set(`${a.id} ${b.id}`, distance(a.features, b.features));
    const joined = isSelfJoin
      ? model.approxSimilarityJoin(left, left, threshold)
      : model.approxSimilarityJoin(left, sparse, threshold);
    const pairs = await joined.collect();
    const found = new Map(pairs.map((pair) => [`${pair.datasetA.id} ${pair.datasetB.id}`, pair.distCol]));
    expect(found.size).toBe(pairs.length);
    expect(
      [...found].filter(([pair, value]) => value >= threshold || Math.abs(value - exact.get(pair)!) > 1e-12),
    ).toEqual([]);
    expect(others.filter(({ id }) => !found.has(`${id} ${id}`))).toEqual([]);
    const close = [...exact].filter(([, value]) => value > 0 && value < threshold);
    expect(close.length).toBeGreaterThan(200);
    expect(close.filter(([pair]) => found.has(pair)).length).toBeGreaterThan(0.97 * close.length);
  }
});

it.each(CASES)("$name finds the nearest neighbors, also after loading", async ({ model, rows, distance }) => {
  const key = rows[7]!.features;
  const loaded = modelFromJSON<typeof model>(JSON.stringify(model));
  const nearest = await loaded.approxNearestNeighbors(context().parallelize(rows, 3), key, 4, "gap");
  const exact = rows.map(({ features }) => distance(features, key)).sort((a, b) => a - b);
  expect(nearest.map(({ gap }) => gap)).toEqual(exact.slice(0, 4).map((value) => expect.closeTo(value, 12)));
  expect(loaded.toFunction()(rows[0]!).hashes).toEqual(model.toFunction()(rows[0]!).hashes);
});

it("returns every pair of a bucket that is cut into chunks", async () => {
  const rows = context()
    .range(0, 1100, 1, 2)
    .map((id) => ({ id, features: [1, 0, 1] }));
  const pairs = minHashLSH({ ...COLUMNS, numHashTables: 2 }).approxSimilarityJoin(rows, rows, 0.1);
  const { count, sum } = await pairs.map(({ datasetA, datasetB }) => datasetA.id * datasetB.id).stats();
  expect(count).toBe(1100 ** 2);
  expect(sum / ((1099 * 1100) / 2) ** 2).toBeCloseTo(1, 9);
});

it("rejects empty sets, vectors of different sizes and a wrong threshold", async () => {
  const model = minHashLSH(COLUMNS);
  const of = (features: number[]) => context().parallelize([{ features }], 1);
  await expect(model.approxSimilarityJoin(of([0, 0]), of([1, 0]), 0.5).count()).rejects.toEqual(
    errorWith("INVALID_DATA", "empty set", "filter"),
  );
  await expect(model.approxSimilarityJoin(of([1]), of([0, 1]), 0.5).count()).rejects.toEqual(
    errorWith("INVALID_DATA", "size 1", "size 2"),
  );
  expect(() => model.approxSimilarityJoin(of([1]), of([1]), -1)).toThrow(
    errorWith("INVALID_ARGUMENT", "threshold") as Error,
  );
});
