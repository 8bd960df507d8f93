import { expect, it } from "vitest";
import { clusteringEvaluator, kMeans, modelFromJSON, nearestNeighborsJoin, toArray, type Vector } from "volley/ml";
import { differences, errorWith, toSparse, useContext } from "./kit.ts";

const context = useContext();
const rows = Array.from({ length: 600 }, (_, id) => ({
  id,
  v: Float32Array.from({ length: 7 }, (_, at) => Math.sin((id + 1) ** 1.5 * (at + 1))),
}));
const DISTANCES = {
  euclidean: (a: Float32Array, b: Float32Array) => Math.hypot(...Array.from(a, (x, at) => x - b[at]!)),
  cosine: (a: Float32Array, b: Float32Array) =>
    1 - a.reduce((sum, x, at) => sum + x * b[at]!, 0) / Math.hypot(...a) / Math.hypot(...b),
};

it.each([
  ["cosine", 3, undefined],
  ["euclidean", 4, 0.5],
  ["cosine", undefined, 0.02],
] as const)("agrees with a search in arrays: %s, k = %s, maxDistance = %s", async (distanceMeasure, k, maxDistance) => {
  const queries = rows.slice(0, 300);
  const expected = queries.flatMap((a) =>
    rows
      .map((b) => ({ pair: `${a.id} ${b.id}`, distance: DISTANCES[distanceMeasure](a.v, b.v) }))
      .filter(({ distance }) => distance <= (maxDistance ?? Infinity))
      .sort((x, y) => x.distance - y.distance)
      .slice(0, k),
  );
  const found = await nearestNeighborsJoin(context().parallelize(queries, 1), context().parallelize(rows, 2), {
    inputCol: "v",
    distanceMeasure,
    k,
    maxDistance,
  }).collect();
  const pairToDistance = new Map(
    found.map(({ datasetA, datasetB, distCol }) => [`${datasetA.id} ${datasetB.id}`, distCol]),
  );
  expect(found).toHaveLength(expected.length);
  for (const { pair, distance } of expected) expect(pairToDistance.get(pair)).toBeCloseTo(distance, 9);
});

it.each([[[0, 0]], [[1, Number.NaN]], [[1, 2, 3]]])("names the row with the vector %j", async (v) => {
  const [queries, items] = [context().parallelize([{ v: [1, 2] }]), context().parallelize([{ id: "wrong", v }])];
  await expect(nearestNeighborsJoin(queries, items, { inputCol: "v", k: 1 }).count()).rejects.toThrow("wrong");
});

it("keeps the earlier of equally distant items, and tells apart what float32 cannot", async () => {
  const items = Array.from({ length: 900 }, (_, id) => ({ id, v: [1e9 + (id === 700 ? 1e-6 : 2e-6), id % 2] }));
  const queries = context().parallelize([{ v: [1e9, 0] }]);
  const params = { inputCol: "v", distanceMeasure: "euclidean", k: 3 } as const;
  const found = await nearestNeighborsJoin(queries, context().parallelize(items, 3), params).collect();
  expect(found.map(({ datasetB }) => datasetB.id).sort()).toEqual([0, 2, 700]);
});

it("computes the rows of a join with itself once, and finds equal vectors at the distance 0", async () => {
  const random = context()
    .range(0, 300, 1, 2)
    .map((id) => ({ id, v: [Math.random(), Math.random(), Math.random()] }));
  const found = await nearestNeighborsJoin(random, random, { inputCol: "v", maxDistance: 0 }).collect();
  expect(found.map(({ datasetA, datasetB }) => datasetA.id - datasetB.id)).toEqual(new Array(300).fill(0));
});

it("k-means with the cosine distance clusters directions, whatever their lengths", async () => {
  const angles = [-0.1, 0.1, 1.3, 1.7];
  const points = [1e-3, 1, 1e3].flatMap((length) =>
    angles.map((angle) => ({ features: [length * Math.cos(angle), length * Math.sin(angle)] })),
  );
  const stage = kMeans({
    distanceMeasure: "cosine",
    initialCenters: [
      [9, 1],
      [0, 0.1],
    ],
  });
  const model = await stage.fit(context().parallelize(points, 2));
  expect(
    differences(
      model.clusterCenters,
      [
        [1, 0],
        [Math.cos(1.5), Math.sin(1.5)],
      ],
      1e-12,
    ),
  ).toEqual([]);
  expect(model.summary.trainingCost).toBeCloseTo(6 * (2 - Math.cos(0.1) - Math.cos(0.2)), 12);
  const predict = modelFromJSON(JSON.stringify(model)).toFunction();
  expect(points.map((point) => predict(point).prediction)).toEqual(points.map((_, i) => Number(i % 4 > 1)));
  const zero = { id: "wrong", features: [0, 0] };
  expect(() => predict(zero)).toThrow("zero vector");
  await expect(stage.fit(context().parallelize([zero]))).rejects.toEqual(
    errorWith("INVALID_DATA", "zero vector", "wrong"),
  );
});

it.each(["cosine", "euclidean"] as const)(
  "compares sparse vectors by their stored values: %s",
  async (distanceMeasure) => {
    const stored = rows.slice(0, 40).map(({ id, v }) => ({ id, v: Array.from(v, (x, at) => ((id + at) % 3 ? x : 0)) }));
    const spread = (size: number, isSparse: (id: number) => boolean) =>
      stored.map(({ id, v }) => {
        const { indices, values } = toSparse(v);
        return { id, v: isSparse(id) ? { size, indices, values } : toArray({ size, indices, values }) };
      });
    const pairs = async (points: { id: number; v: Vector }[]) => {
      const side = context().parallelize(points, 2);
      const found = await nearestNeighborsJoin(side, side, { inputCol: "v", k: 3, distanceMeasure }).collect();
      return found
        .map(({ datasetA, datasetB, distCol }) => `${datasetA.id} ${datasetB.id} ${distCol.toFixed(9)}`)
        .sort();
    };
    const expected = await pairs(stored);
    // Dense copies of these would take 8 GB each.
    expect(await pairs(spread(2 ** 30, () => true))).toEqual(expected);
    expect(await pairs(spread(1000, (id) => id < 20))).toEqual(expected);
  },
);

it("keeps the limit and the order of ties under the cosine, despite rounding", async () => {
  const sets = Array.from({ length: 127 }, (_, id) => ({
    id,
    v: Array.from({ length: 7 }, (_, at) => ((id + 1) >> at) & 1),
  }));
  const side = context().parallelize(sets, 2);
  const shared = (a: number[], b: number[]) => a.filter((x, at) => x * b[at]! > 0).length;
  // A ratio of small integers, so equal similarities are equal numbers.
  const squaredCosine = (a: number[], b: number[]) => shared(a, b) ** 2 / (shared(a, a) * shared(b, b));
  const expected = sets.flatMap((a) =>
    sets
      .filter((b) => squaredCosine(a.v, b.v) >= 0.25)
      .sort((x, y) => squaredCosine(a.v, y.v) - squaredCosine(a.v, x.v))
      .slice(0, 50)
      .map((b) => `${a.id} ${b.id}`),
  );
  const found = await nearestNeighborsJoin(side, side, { inputCol: "v", k: 50, maxDistance: 0.5 }).collect();
  expect(found.map(({ datasetA, datasetB }) => `${datasetA.id} ${datasetB.id}`).sort()).toEqual(expected.sort());
});

it("measures the silhouette under the cosine", async () => {
  const points = rows.slice(0, 30).map(({ id, v }) => ({ features: v.map((x) => x * (id + 1)), prediction: id % 2 }));
  const scores = points.map((a) => {
    const [inside, outside] = [true, false].map((isOwn) => {
      const others = points.filter((b) => b !== a && (b.prediction === a.prediction) === isOwn);
      return others.reduce((sum, b) => sum + DISTANCES.cosine(a.features, b.features), 0) / others.length;
    });
    return (outside! - inside!) / Math.max(inside!, outside!);
  });
  const silhouette = await clusteringEvaluator({ distanceMeasure: "cosine" }).evaluate(
    context().parallelize(points, 2),
  );
  expect(silhouette).toBeCloseTo(scores.reduce((a, b) => a + b) / points.length, 9);
});
