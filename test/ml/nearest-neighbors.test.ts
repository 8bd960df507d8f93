import { expect, it } from "vitest";
import { kMeans, modelFromJSON, nearestNeighborsJoin } from "volley/ml";
import { differences, errorWith, useContext } from "./kit.ts";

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
