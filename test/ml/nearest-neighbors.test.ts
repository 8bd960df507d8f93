import { expect, it } from "vitest";
import { nearestNeighborsJoin } from "volley/ml";
import { useContext } from "./kit.ts";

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
] as const)("agrees with a search in arrays: %s, k = %s, maxDistance = %s", async (metric, k, maxDistance) => {
  const queries = rows.slice(0, 300);
  const expected = queries.flatMap((a) =>
    rows
      .map((b) => ({ pair: `${a.id} ${b.id}`, distance: DISTANCES[metric](a.v, b.v) }))
      .filter(({ distance }) => distance <= (maxDistance ?? Infinity))
      .sort((x, y) => x.distance - y.distance)
      .slice(0, k),
  );
  const found = await nearestNeighborsJoin(context().parallelize(queries, 1), context().parallelize(rows, 2), {
    inputCol: "v",
    metric,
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
