/** The initial centers of k-means. There are fewer than k if the data has fewer distinct points. */

import { type Block, copyRow } from "../data/block.js";
import { createRandom } from "../math/random.js";
import type { Dataset } from "../tasks/dataset.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import type { FitRun } from "../tasks/run.js";
import { clusterLocally } from "./local-k-means.js";
import { assignRows, forEachNearest } from "./nearest-center.js";

/** Spark's number of sampling rounds, each of which draws about `2 * k` candidates. */
const ROUNDS = 2;

/** Draws k rows uniformly. Duplicates are replaced, because equal centers would never separate. */
export async function randomCenters(run: FitRun, dataset: Dataset, k: number, seed: number): Promise<Float64Array[]> {
  return topUp(run, dataset, await draw(run, dataset, { centers: [], count: k, seed }), k, seed);
}

/**
 * K-means|| (Bahmani et al., 2012) draws candidates in proportion to their squared distance from the earlier ones,
 * weights each by the rows that are nearest to it, and clusters the candidates on the driver.
 */
export async function parallelCenters(run: FitRun, dataset: Dataset, k: number, seed: number): Promise<Float64Array[]> {
  let centers = await draw(run, dataset, { centers: [], count: 1, seed });
  for (let round = 0; round < ROUNDS; round++) centers = await draw(run, dataset, { centers, count: 2 * k, seed });
  centers = await topUp(run, dataset, centers, k, seed);
  if (centers.length <= k) return centers;
  const { sizes } = await aggregate(run, dataset.blocks, assignRows, { centers, withSums: false });
  // Sparse candidates have few features between them, and the driver needs to compare only those.
  const used = [...centers[0]!.keys()].filter((j) => centers.some((center) => center[j] !== 0));
  const points = centers.map((center) => Float64Array.from(used, (j) => center[j]!));
  return clusterLocally(points, sizes, k, createRandom(seed, "local")).map((point) => {
    const center = new Float64Array(dataset.size);
    for (const [position, j] of used.entries()) center[j] = point[position]!;
    return center;
  });
}

async function topUp(
  run: FitRun,
  dataset: Dataset,
  centers: Float64Array[],
  k: number,
  seed: number,
): Promise<Float64Array[]> {
  if (centers.length >= k) return centers;
  const more = await draw(run, dataset, { centers, count: k - centers.length, seed });
  return more.length === centers.length ? centers : topUp(run, dataset, more, k, seed);
}

interface Draw {
  /** Rows are weighted by their squared distance from these, or equally if there are none. */
  readonly centers: readonly Float64Array[];
  readonly count: number;
  readonly seed: number;
}

/** Returns the earlier centers, followed by the distinct points among `count` sampled rows. */
async function draw(run: FitRun, { blocks }: Dataset, args: Draw): Promise<Float64Array[]> {
  const { entries } = await aggregate(run, blocks, weightedSample, args);
  const centers = [...args.centers];
  for (const { point } of entries) {
    if (!centers.some((center) => center.every((value, j) => value === point[j]))) centers.push(point);
  }
  return centers;
}

interface Sample {
  readonly count: number;
  /** In ascending order of key. */
  readonly entries: { readonly key: number; readonly point: Float64Array }[];
}

/** The rows with the smallest exponential keys are a weighted sample (Efraimidis and Spirakis), found in one pass. */
const weightedSample: Aggregator<Draw, Block, Sample> = {
  zero: ({ count }) => ({ count, entries: [] }),
  maxBytes: ({ count, centers }) => count * (centers[0]?.byteLength ?? 8),
  add({ count, entries }, block, { centers, seed }) {
    const random = createRandom(seed, "centers", centers.length, block.partition, block.firstRow);
    const offer = (row: number, weight: number) => {
      const key = -Math.log(1 - random()) / weight;
      if (!(key < (entries[count - 1]?.key ?? Infinity))) return;
      entries.splice(entries.findLastIndex((entry) => entry.key <= key) + 1, 0, { key, point: copyRow(block, row) });
      entries.length = Math.min(entries.length, count);
    };
    if (centers.length > 0) {
      forEachNearest(block, centers, (row, _, cost) => offer(row, cost));
    } else {
      for (let row = 0; row < block.rowCount; row++) offer(row, 1);
    }
  },
  merge: ({ count, entries }, other) => ({
    count,
    entries: [...entries, ...other.entries].sort((a, b) => a.key - b.key).slice(0, count),
  }),
};
