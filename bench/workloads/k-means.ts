import type { Workload } from "../kit/workload.ts";
import { rounded, sized } from "../kit/workload.ts";
import { coordinate } from "./vectors.ts";

const COORDINATES = 16_000_000;
const CENTERS = 8;
const ITERATIONS = 4;

function pointOf(i: number, dimensions: number): number[] {
  const point: number[] = [];
  for (let d = 0; d < dimensions; d++) point.push(coordinate(i, d) + (i % CENTERS));
  return point;
}

function closest(point: readonly number[], centers: readonly (readonly number[])[]): number {
  let best = 0;
  let least = Number.POSITIVE_INFINITY;
  for (let c = 0; c < centers.length; c++) {
    const center = centers[c]!;
    let distance = 0;
    for (let d = 0; d < point.length; d++) {
      const difference = point[d]! - center[d]!;
      distance += difference * difference;
    }
    if (distance < least) {
      least = distance;
      best = c;
    }
  }
  return best;
}

/** W10: k-means over cached points, as in Spark's own example. */
const kMeansOf = (dimensions: number, names: Pick<Workload, "id" | "name" | "title">): Workload => ({
  ...names,
  goal: { load: 5, iteration: 1.2 },
  async volley({ vc, scale, time }) {
    const points = vc
      .range(0, sized(COORDINATES / dimensions, scale), 1, 2)
      .map((i) => pointOf(i, dimensions))
      .cache();
    await time("load", () => points.count());
    const centers = Array.from({ length: CENTERS }, (_, c) => pointOf(c, dimensions));
    for (let i = 0; i < ITERATIONS; i++) {
      const sums = await time("iteration", () =>
        points
          .map((p) => [closest(p, centers), [p, 1]] as [number, [number[], number]])
          .reduceByKey(([a, m], [b, n]) => [a.map((v, d) => v + b[d]!), m + n])
          .collect(),
      );
      for (const [c, [sum, count]] of sums) centers[c] = sum.map((v) => v / count);
    }
    await points.unpersist();
    return centers.map((center) => center.map(rounded).join(" ")).join(" ");
  },
  async node({ scale, time }) {
    const points = await time("load", () =>
      Array.from({ length: sized(COORDINATES / dimensions, scale) }, (_, i) => pointOf(i, dimensions)),
    );
    const centers = Array.from({ length: CENTERS }, (_, c) => pointOf(c, dimensions));
    for (let i = 0; i < ITERATIONS; i++) {
      await time("iteration", () => {
        const sums = centers.map(() => new Array<number>(dimensions).fill(0));
        const counts = centers.map(() => 0);
        for (const point of points) {
          const c = closest(point, centers);
          const sum = sums[c]!;
          for (let d = 0; d < dimensions; d++) sum[d] = sum[d]! + point[d]!;
          counts[c] = counts[c]! + 1;
        }
        sums.forEach((sum, c) => {
          if (counts[c] !== 0) centers[c] = sum.map((v) => v / counts[c]!);
        });
      });
    }
    return centers.map((center) => center.map(rounded).join(" ")).join(" ");
  },
});

export const kMeans = kMeansOf(8, { id: "w10", name: "k-means", title: "W10 k-means, 2 M x 8" });
/** V8 keeps at most eight doubles of a typed array on its heap, so longer vectors cost more for each row. */
export const kMeans16 = kMeansOf(16, { id: "w10b", name: "k-means-16", title: "W10 k-means, 1 M x 16" });
export const kMeans128 = kMeansOf(128, { id: "w10c", name: "k-means-128", title: "W10 k-means, 125 K x 128" });
