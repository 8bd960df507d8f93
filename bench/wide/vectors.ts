/** Common ways to compute a gradient over cached typed arrays, each compared with a single loop that adds in place. */
import type { RDD } from "volley";
import { coordinate } from "../workloads/vectors.ts";
import type { ScanJob } from "./wide-job.ts";

type Vector = Float64Array;

interface Point {
  x: Vector;
  y: number;
}

const DIMENSIONS = 16;
const w = new Float64Array(DIMENSIONS).fill(0.1);

const pointOf = (i: number): Point => ({
  x: Float64Array.from({ length: DIMENSIONS }, (_, d) => coordinate(i, d)),
  y: i % 2,
});
const dot = (a: Vector, b: Vector) => a.reduce((sum, v, d) => sum + v * b[d]!, 0);
const add = (a: Vector, b: Vector): Vector => a.map((v, d) => v + b[d]!);
const times = (a: Vector, k: number): Vector => a.map((v) => v * k);
const math = { dot, add, times };
const errorOf = (z: number, y: number) => 1 / (1 + Math.exp(-z)) - y;
const formatVector = (sum: Vector) => Array.from(sum, (v) => v.toFixed(2));

function addByLoop(a: Vector, b: Vector): Vector {
  const sum = new Float64Array(a.length);
  for (let d = 0; d < a.length; d++) sum[d] = a[d]! + b[d]!;
  return sum;
}

function inPlace(points: Iterable<Point>): Vector[] {
  const sum = new Float64Array(DIMENSIONS);
  for (const { x, y } of points) {
    let z = 0;
    for (let d = 0; d < DIMENSIONS; d++) z += w[d]! * x[d]!;
    const error = errorOf(z, y);
    for (let d = 0; d < DIMENSIONS; d++) sum[d] = sum[d]! + x[d]! * error;
  }
  return [sum];
}

function gradient(name: string, volley: (points: RDD<Point>) => Promise<Vector>): ScanJob<Point> {
  return {
    name: `vector-${name}`,
    rows: 1_000_000,
    rowOf: pointOf,
    volley: async (points) => formatVector(await volley(points)),
    node: (points) => formatVector(inPlace(points).reduce(add)),
  };
}

export const VECTOR_JOBS: readonly ScanJob<Point>[] = [
  gradient("helpers", (points) => points.map((p) => times(p.x, errorOf(dot(w, p.x), p.y))).reduce((a, b) => add(a, b))),
  gradient("members", (points) =>
    points.map((p) => math.times(p.x, errorOf(math.dot(w, p.x), p.y))).reduce((a, b) => math.add(a, b)),
  ),
  gradient("loops", (points) => points.map(({ x, y }) => times(x, errorOf(dot(x, w), y))).reduce(addByLoop)),
  gradient("aggregate", (points) =>
    points.aggregate<Vector>(
      new Float64Array(DIMENSIONS),
      (sum, p) => add(sum, times(p.x, errorOf(dot(w, p.x), p.y))),
      add,
    ),
  ),
  gradient("objects", async (points) => {
    const { sum } = await points
      .map((p) => ({ sum: times(p.x, errorOf(dot(w, p.x), p.y)), count: 1 }))
      .reduce((a, b) => ({ sum: add(a.sum, b.sum), count: a.count + b.count }));
    return sum;
  }),
  gradient("by-key", (points) =>
    points
      .map((p): [number, Vector] => [p.y, times(p.x, errorOf(dot(w, p.x), p.y))])
      .reduceByKey(addByLoop)
      .values()
      .reduce(add),
  ),
  gradient("partitions", (points) => points.mapPartitions(inPlace).reduce(add)),
  {
    ...gradient("sum", (points) => points.map((p) => p.x).reduce(add)),
    node(points) {
      const sum = new Float64Array(DIMENSIONS);
      for (const { x } of points) for (let d = 0; d < DIMENSIONS; d++) sum[d] = sum[d]! + x[d]!;
      return formatVector(sum);
    },
  },
];
