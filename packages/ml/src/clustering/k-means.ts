import * as z from "zod";
import { directionOf, readVector, wrongSize } from "../data/columns.js";
import {
  argMax,
  dot,
  isSparse,
  scaleToUnitLength,
  sizeOf,
  toArray,
  type Vector,
  type VectorLike,
} from "../data/vector.js";
import { squaredDistance } from "../math/functions.js";
import { defineModel } from "../model/kinds.js";
import { createStage } from "../model/model.js";
import { regressorStep } from "../model/predictions.js";
import { invalidOption, learnerColumns, matrix, numbers, parseParams, seed } from "../model/schemas.js";
import type { Column, FeatureModel, Stage } from "../model/types.js";
import { cacheCompactDataset, type Dataset, expand } from "../tasks/dataset.js";
import { aggregate } from "../tasks/kernel.js";
import { adviseMoreIterations, type FitRun } from "../tasks/run.js";
import { parallelCenters, randomCenters } from "./initial-centers.js";
import { assignRows } from "./nearest-center.js";

/** The parameters of `kMeans`. */
export interface KMeansParams<Features extends string, Prediction extends string> {
  /** The column of points. Default: "features". */
  readonly featuresCol?: Features | undefined;
  /** The column to add, with the index of the nearest center. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The number of clusters. The model has fewer if there are fewer distinct points. Default: 2. */
  readonly k?: number | undefined;
  /** The cosine distance is 1 minus the cosine similarity. With it, centers have the length 1. Default: "euclidean". */
  readonly distanceMeasure?: "euclidean" | "cosine" | undefined;
  /** The largest number of iterations. Default: 20. */
  readonly maxIter?: number | undefined;
  /** Training ends when no center moves farther than this. Default: 1e-4. */
  readonly tol?: number | undefined;
  /** How the first centers are chosen. Default: "k-means||". */
  readonly initMode?: "k-means||" | "random" | undefined;
  /** The first centers, instead of `initMode`. `k` defaults to their number. */
  readonly initialCenters?: readonly Vector[] | undefined;
  /** The seed for choosing the first centers. Default: 0. */
  readonly seed?: number | undefined;
}

/** The outcome of training a k-means model. */
export interface KMeansSummary {
  /** The sum of the squared or the cosine distances to the nearest centers. As in Spark, it is that of the last iteration. */
  readonly trainingCost: number;
  /** The number of training rows that are nearest to each center. */
  readonly clusterSizes: number[];
  /** The number of iterations. */
  readonly numIter: number;
}

/** The model of `kMeans`. */
export interface KMeansModel<Features extends string, Prediction extends string>
  extends FeatureModel<Features, VectorLike, Prediction, number> {
  /** The center of each cluster. */
  readonly clusterCenters: number[][];
  /** The outcome of training. */
  readonly summary: KMeansSummary;
}

const SAVED_PARAMS = {
  featuresCol: learnerColumns.featuresCol,
  predictionCol: learnerColumns.predictionCol,
  distanceMeasure: z.enum(["euclidean", "cosine"]).default("euclidean"),
};
const PARAMS = {
  ...SAVED_PARAMS,
  k: z.int().min(1).optional(),
  maxIter: z.int().min(0).default(20),
  tol: z.number().min(0).default(1e-4),
  initMode: z.enum(["k-means||", "random"]).default("k-means||"),
  initialCenters: z.array(z.unknown()).min(1).optional(),
  seed,
};

/**
 * K-means (Lloyd's algorithm). The loss is the sum of the squared Euclidean distances to the nearest centers, or that of
 * the cosine distances, under which a zero vector is INVALID_DATA. A center without rows stays where it is.
 *
 * @example const { clusterCenters, summary } = await kMeans({ k: 8, seed: 1 }).fit(points)
 * @see Spark's KMeans
 */
export function kMeans<Features extends string = "features", Prediction extends string = "prediction">(
  params?: KMeansParams<Features, Prediction>,
): NoInfer<Stage<Column<Features, VectorLike>, KMeansModel<Features, Prediction>>> {
  const settings = parseParams("kMeans", params, PARAMS);
  const isCosine = settings.distanceMeasure === "cosine";
  const given = settings.initialCenters && parseCenters(settings.initialCenters, isCosine);
  const k = settings.k ?? given?.length ?? 2;
  if (given !== undefined && given.length !== k)
    throw invalidOption("kMeans", `k is ${k}, but initialCenters has ${given.length} centers`);
  return createStage("kMeans", async (run, rows) => {
    const inCenters = given?.flatMap((center) => [...center.keys()].filter((j) => center[j] !== 0));
    const dataset = await cacheCompactDataset(run, rows, { ...settings, isNormalized: isCosine }, inCenters);
    const { featureIds, fullSize } = dataset;
    if (given !== undefined && given[0]!.length !== fullSize)
      throw wrongSize(settings.featuresCol, given[0]!.length, fullSize);
    const initialize = settings.initMode === "random" ? randomCenters : parallelCenters;
    const restrict = (center: Float64Array) => (featureIds ? Float64Array.from(featureIds, (j) => center[j]!) : center);
    const centers = given?.map(restrict) ?? (await initialize(run, dataset, k, settings.seed));
    if (isCosine) {
      for (const center of centers) scaleToUnitLength(center);
    }
    return model({ ...settings, ...(await iterate(run, dataset, centers, { ...settings, isCosine })) });
  });
}

function parseCenters(centers: readonly unknown[], isCosine: boolean): Float64Array[] {
  const read = (center: unknown, size?: number) => readVector({ initialCenters: center }, "initialCenters", size);
  try {
    const size = sizeOf(read(centers[0]));
    return centers
      .map((center) => read(center, size))
      .map((center) =>
        Float64Array.from(toArray(isCosine ? directionOf(center, "initialCenters", undefined) : center)),
      );
  } catch (error) {
    throw invalidOption("kMeans", (error as Error).message);
  }
}

async function iterate(
  run: FitRun,
  dataset: Dataset,
  centers: readonly Float64Array[],
  { maxIter, tol, isCosine }: { maxIter: number; tol: number; isCosine: boolean },
): Promise<{ clusterCenters: number[][]; summary: KMeansSummary }> {
  const { blocks, size } = dataset;
  // The cosine distance of two unit vectors is half of their squared distance.
  const [costFactor, maxSquaredMove] = isCosine ? [0.5, 2 * tol] : [1, tol ** 2];
  let numIter = 0;
  let trainingCost: number | undefined;
  let isMoving = true;
  while (isMoving && numIter < maxIter) {
    const { sizes, sums, cost } = await aggregate(run, blocks, assignRows, { centers, withSums: true });
    const moved = centers.map((center, index) => {
      if (sizes[index] === 0) return center;
      const mean = center.map((_, j) => sums[index * size + j]! / sizes[index]!);
      return !isCosine || scaleToUnitLength(mean) ? mean : center;
    });
    isMoving = centers.some((center, index) => squaredDistance(center, moved[index]!) > maxSquaredMove);
    centers = moved;
    trainingCost = cost;
    await run.report({ iteration: ++numIter, loss: costFactor * cost });
  }
  if (isMoving) adviseMoreIterations(blocks, run, maxIter);
  const { sizes, cost } = await aggregate(run, blocks, assignRows, { centers, withSums: false });
  return {
    clusterCenters: centers.map((center) => expand(dataset, center)),
    summary: { trainingCost: costFactor * (trainingCost ?? cost), clusterSizes: Array.from(sizes), numIter },
  };
}

const model = defineModel(
  "kMeans",
  {
    ...SAVED_PARAMS,
    clusterCenters: matrix.min(1),
    summary: z.object({ trainingCost: z.number(), clusterSizes: numbers, numIter: z.int() }),
  },
  {
    step({ clusterCenters, distanceMeasure, ...columns }) {
      const norms = clusterCenters.map((center) => dot(center, center));
      // For a sparse vector, its own squared norm is left out of the distance, since it is the same for all centers.
      const closeness = (features: Vector, center: number[], index: number) =>
        isSparse(features) ? 2 * dot(features, center) - norms[index]! : -squaredDistance(features, center);
      return regressorStep(columns, clusterCenters[0]!.length, (features, row) => {
        const point = distanceMeasure === "cosine" ? directionOf(features, columns.featuresCol, row) : features;
        return argMax(clusterCenters.map((center, index) => closeness(point, center, index)));
      });
    },
  },
);
