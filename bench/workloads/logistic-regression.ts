import { mapBatches, packVectors, type VectorBlock } from "volley";
import type { Bench, VolleyBench, Workload } from "../kit/workload.ts";
import { rounded, sized } from "../kit/workload.ts";
import { coordinate } from "./vectors.ts";

const ROWS = 1_000_000;
const DIMENSIONS = 16;
const ITERATIONS = 5;
const STEP = 0.5;

interface Point {
  x: number[];
  y: number;
}

function pointOf(i: number): Point {
  const y = i % 2 === 0 ? 1 : -1;
  const x: number[] = [];
  for (let d = 0; d < DIMENSIONS; d++) x.push(coordinate(i, d) + y * 0.3);
  return { x, y };
}

async function cachedPoints({ vc, scale, time }: VolleyBench) {
  const rows = sized(ROWS, scale);
  const points = vc
    .range(0, rows, 1, 2)
    .map((i) => pointOf(i))
    .cache();
  await time("load", () => points.count());
  return { rows, points };
}

function updateWeights(w: readonly number[], gradient: readonly number[], rows: number): number[] {
  return w.map((v, d) => v + (STEP * gradient[d]!) / rows);
}

/** W8: computes the gradient over cached points. `map` creates a vector per point, and `reduce` adds the vectors. */
export const logisticRegression: Workload = {
  id: "w8",
  name: "logistic-regression",
  title: "W8 logistic regression, 1 M x 16, map and reduce",
  goal: { load: 3, iteration: 1.5 },
  async volley(bench) {
    const { rows, points } = await cachedPoints(bench);
    let w = new Array<number>(DIMENSIONS).fill(0);
    for (let i = 0; i < ITERATIONS; i++) {
      const gradient = await bench.time("iteration", () =>
        points
          .map(({ x, y }) => {
            let dot = 0;
            for (let d = 0; d < x.length; d++) dot += x[d]! * w[d]!;
            const scale = y / (1 + Math.exp(y * dot));
            return x.map((v) => v * scale);
          })
          .reduce((a, b) => a.map((v, d) => v + b[d]!)),
      );
      w = updateWeights(w, gradient, rows);
    }
    await points.unpersist();
    return w.map(rounded).join(" ");
  },
  node: trainInNode,
};

/** The same by adding in place. */
export const logisticRegressionInPlace: Workload = {
  id: "w8b",
  name: "logistic-regression-in-place",
  title: "W8 logistic regression, 1 M x 16, aggregate in place",
  goal: { load: 3, iteration: 1 },
  async volley(bench) {
    const { rows, points } = await cachedPoints(bench);
    let w = new Array<number>(DIMENSIONS).fill(0);
    for (let i = 0; i < ITERATIONS; i++) {
      const gradient = await bench.time("iteration", () =>
        points.aggregate(
          new Array<number>(DIMENSIONS).fill(0),
          (sum, { x, y }) => {
            let dot = 0;
            for (let d = 0; d < x.length; d++) dot += x[d]! * w[d]!;
            const scale = y / (1 + Math.exp(y * dot));
            for (let d = 0; d < x.length; d++) sum[d] = sum[d]! + x[d]! * scale;
            return sum;
          },
          (a, b) => a.map((v, d) => v + b[d]!),
        ),
      );
      w = updateWeights(w, gradient, rows);
    }
    await points.unpersist();
    return w.map(rounded).join(" ");
  },
  node: trainInNode,
};

/** The same with a typed array for each vector. */
export const logisticRegressionTyped: Workload = {
  id: "w8c",
  name: "logistic-regression-typed",
  title: "W8 logistic regression, 1 M x 16, map and reduce of typed arrays",
  goal: { load: 3, iteration: 2.5 },
  async volley({ vc, scale, time }) {
    const rows = sized(ROWS, scale);
    const points = vc
      .range(0, rows, 1, 2)
      .map((i) => {
        const { x, y } = pointOf(i);
        return { x: Float64Array.from(x), y };
      })
      .cache();
    await time("load", () => points.count());
    let w = new Float64Array(DIMENSIONS);
    for (let i = 0; i < ITERATIONS; i++) {
      const gradient = await time("iteration", () =>
        points
          .map(({ x, y }) => {
            let dot = 0;
            for (let d = 0; d < x.length; d++) dot += x[d]! * w[d]!;
            const scale = y / (1 + Math.exp(y * dot));
            return x.map((v) => v * scale);
          })
          .reduce((a, b) => a.map((v, d) => v + b[d]!)),
      );
      w = w.map((v, d) => v + (STEP * gradient[d]!) / rows);
    }
    await points.unpersist();
    return Array.from(w, rounded).join(" ");
  },
  node: trainInNode,
};

/** The same on blocks of vectors. Spark runs its version that aggregates in place, which also allocates nothing per row. */
export const logisticRegressionOnBlocks: Workload = {
  id: "w8d",
  name: "logistic-regression-blocks",
  title: "W8 logistic regression, 1 M x 16, on blocks",
  goal: { load: 3, iteration: 0.85 },
  async volley({ vc, scale, time }) {
    const rows = sized(ROWS, scale);
    const points = vc.range(0, rows, 1, 2).map((i): [number, number[]] => {
      const { x, y } = pointOf(i);
      return [y, x];
    });
    const blocks = packVectors(points).cache();
    await time("load", () => blocks.count());
    let w = new Array<number>(DIMENSIONS).fill(0);
    for (let i = 0; i < ITERATIONS; i++) {
      const weights = Float64Array.from(w);
      const gradients = mapBatches(blocks, (batches) => {
        const sum = new Float64Array(DIMENSIONS);
        for (const batch of batches) for (const block of batch.rows()) addGradient(block, weights, sum);
        return [Array.from(sum)];
      });
      const gradient = await time("iteration", () => gradients.reduce((a, b) => a.map((v, d) => v + b[d]!)));
      w = updateWeights(w, gradient, rows);
    }
    await blocks.unpersist();
    return w.map(rounded).join(" ");
  },
  node: trainInNode,
};

function addGradient({ rowCount, size, values, labels }: VectorBlock, w: Float64Array, sum: Float64Array): void {
  for (let row = 0, at = 0; row < rowCount; row++, at += size) {
    let dot = 0;
    for (let d = 0; d < size; d++) dot += values[at + d]! * w[d]!;
    const scale = labels[row]! / (1 + Math.exp(labels[row]! * dot));
    for (let d = 0; d < size; d++) sum[d]! += values[at + d]! * scale;
  }
}

async function trainInNode({ scale, time }: Bench): Promise<string> {
  const rows = sized(ROWS, scale);
  const points = await time("load", () => Array.from({ length: rows }, (_, i) => pointOf(i)));
  let w = new Array<number>(DIMENSIONS).fill(0);
  for (let i = 0; i < ITERATIONS; i++) {
    const gradient = await time("iteration", () => {
      const sum = new Array<number>(DIMENSIONS).fill(0);
      for (const { x, y } of points) {
        let dot = 0;
        for (let d = 0; d < DIMENSIONS; d++) dot += x[d]! * w[d]!;
        const scale = y / (1 + Math.exp(y * dot));
        for (let d = 0; d < DIMENSIONS; d++) sum[d] = sum[d]! + x[d]! * scale;
      }
      return sum;
    });
    w = updateWeights(w, gradient, rows);
  }
  return w.map(rounded).join(" ");
}
