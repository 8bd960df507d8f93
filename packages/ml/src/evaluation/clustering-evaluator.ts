import * as z from "zod";
import { type Block, squaredDistanceOfRow } from "../data/block.js";
import { columnError, MAX_CLASSES, type Numeric } from "../data/columns.js";
import { addInto, dot, type VectorLike } from "../data/vector.js";
import { learnerColumns, parseParams, weightCol } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { classSums } from "../tasks/class-sums.js";
import { cacheCompactDataset } from "../tasks/dataset.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { createEvaluator, type Evaluator } from "./evaluator.js";

/** The parameters of `clusteringEvaluator`. */
export interface ClusteringEvaluatorParams<
  Features extends string,
  Prediction extends string,
  Weight extends string = never,
> {
  /** The only metric is "silhouette". */
  readonly metricName?: "silhouette" | undefined;
  /** Under the cosine, a zero vector is INVALID_DATA. Default: "squaredEuclidean". */
  readonly distanceMeasure?: "squaredEuclidean" | "cosine" | undefined;
  /** The column of points. Default: "features". */
  readonly featuresCol?: Features | undefined;
  /** The column of cluster indices. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
  /** The column of row weights. By default, every row has the weight 1. */
  readonly weightCol?: Weight | undefined;
}

const PARAMS = {
  weightCol,
  metricName: z.literal("silhouette").default("silhouette"),
  distanceMeasure: z.enum(["squaredEuclidean", "cosine"]).default("squaredEuclidean"),
  featuresCol: learnerColumns.featuresCol,
  predictionCol: learnerColumns.predictionCol,
};

/** A point's mean squared distance to a cluster's points is its squared distance to the center, plus the spread. */
interface Cluster {
  /** The total weight of the points. */
  readonly size: number;
  readonly center: Float64Array;
  readonly squaredNorm: number;
  /** The mean squared distance of the cluster's points to its center. */
  spread: number;
}

/**
 * Measures the mean silhouette with squared Euclidean or cosine distances, from -1 to 1. It takes linear time, and needs
 * at least two clusters.
 *
 * @example await clusteringEvaluator().evaluate(model.transform(points))
 * @see Spark's ClusteringEvaluator
 */
export function clusteringEvaluator<
  Features extends string = "features",
  Prediction extends string = "prediction",
  Weight extends string = never,
>(
  params?: ClusteringEvaluatorParams<Features, Prediction, Weight>,
): NoInfer<Evaluator<Column<Features, VectorLike> & Column<Prediction | Weight, Numeric>>> {
  const { featuresCol, predictionCol, weightCol, distanceMeasure } = parseParams("clusteringEvaluator", params, PARAMS);
  return createEvaluator("clusteringEvaluator", true, async (run, rows) => {
    const dataset = await cacheCompactDataset(run, rows, {
      featuresCol,
      weightCol,
      labelCol: predictionCol,
      maxClasses: MAX_CLASSES,
      // The squared distance of unit vectors is twice their cosine distance, and the silhouette is a ratio.
      isNormalized: distanceMeasure === "cosine",
    });
    const { blocks, classCounts, weight } = dataset;
    if (classCounts.filter((size) => size > 0).length === 1)
      throw columnError(predictionCol, `has only the cluster ${classCounts.length - 1}, but the silhouette needs two`);
    const clusters = (await classSums(run, dataset)).map((sums, index): Cluster => {
      const size = classCounts[index]!;
      const center = Float64Array.from(sums, (total) => total / (size || 1));
      return { size, center, squaredNorm: dot(center, center), spread: 0 };
    });
    const spreads = await aggregate(run, blocks, clusterSpreads, clusters);
    for (const [index, cluster] of clusters.entries()) cluster.spread = spreads[index]!;
    const [total] = await aggregate(run, blocks, silhouetteSum, clusters);
    return total! / weight;
  });
}

function meanDistance(block: Block, row: number, { center, squaredNorm, spread }: Cluster): number {
  return squaredDistanceOfRow(block, row, center, squaredNorm) + spread;
}

const clusterSpreads: Aggregator<readonly Cluster[], Block, Float64Array> = {
  zero: (clusters) => new Float64Array(clusters.length),
  add(spreads, block, clusters) {
    for (const [row, index] of block.labels.entries()) {
      const { center, squaredNorm, size } = clusters[index]!;
      spreads[index]! += (block.weights[row]! * squaredDistanceOfRow(block, row, center, squaredNorm)) / size;
    }
  },
  merge: addInto,
};

const silhouetteSum: Aggregator<readonly Cluster[], Block, Float64Array> = {
  zero: () => new Float64Array(1),
  add(total, block, clusters) {
    for (const [row, index] of block.labels.entries()) {
      const own = clusters[index]!;
      const weight = block.weights[row]!;
      if (own.size === weight) continue;
      // The point's distance to itself does not count.
      const inside = (meanDistance(block, row, own) * own.size) / (own.size - weight);
      let outside = Infinity;
      for (const other of clusters) {
        if (other !== own && other.size > 0) outside = Math.min(outside, meanDistance(block, row, other));
      }
      if (inside !== outside) total[0]! += (weight * (outside - inside)) / Math.max(inside, outside);
    }
  },
  merge: addInto,
};
