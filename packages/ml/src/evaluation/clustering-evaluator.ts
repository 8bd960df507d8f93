import { z } from "zod";
import { type Block, squaredDistanceOfRow } from "../data/block.js";
import { columnError, MAX_CLASSES } from "../data/columns.js";
import { addInto, dot, type Vector } from "../data/vector.js";
import { learnerColumns, parseParams } from "../model/schemas.js";
import type { Column } from "../model/types.js";
import { classSums } from "../tasks/class-sums.js";
import { cacheDataset } from "../tasks/dataset.js";
import { type Aggregator, aggregate } from "../tasks/kernel.js";
import { createEvaluator, type Evaluator } from "./evaluator.js";

/** The parameters of `clusteringEvaluator`. */
export interface ClusteringEvaluatorParams<Features extends string, Prediction extends string> {
  /** The only metric is "silhouette". */
  readonly metricName?: "silhouette" | undefined;
  /** The column of points. Default: "features". */
  readonly featuresCol?: Features | undefined;
  /** The column of cluster indices. Default: "prediction". */
  readonly predictionCol?: Prediction | undefined;
}

const PARAMS = {
  metricName: z.literal("silhouette").default("silhouette"),
  featuresCol: learnerColumns.featuresCol,
  predictionCol: learnerColumns.predictionCol,
};

/** A point's mean squared distance to a cluster's points is its squared distance to the center, plus the spread. */
interface Cluster {
  readonly size: number;
  readonly center: Float64Array;
  readonly squaredNorm: number;
  /** The mean squared distance of the cluster's points to its center. */
  spread: number;
}

/**
 * Measures the mean silhouette with squared Euclidean distances, from -1 to 1. It takes linear time, and needs at least
 * two clusters.
 *
 * @example await clusteringEvaluator().evaluate(model.transform(points))
 * @see Spark's ClusteringEvaluator
 */
export function clusteringEvaluator<Features extends string = "features", Prediction extends string = "prediction">(
  params?: ClusteringEvaluatorParams<Features, Prediction>,
): NoInfer<Evaluator<Column<Features, Vector> & Column<Prediction, number>>> {
  const { featuresCol, predictionCol } = parseParams("clusteringEvaluator", params, PARAMS);
  return createEvaluator("clusteringEvaluator", true, async (run, rows) => {
    const dataset = await cacheDataset(run, rows, { featuresCol, labelCol: predictionCol, maxClasses: MAX_CLASSES });
    const { blocks, classCounts, count } = dataset;
    if (classCounts.includes(count))
      throw columnError(predictionCol, `has only the cluster ${classCounts.length - 1}, but the silhouette needs two`);
    const clusters = (await classSums(run, dataset)).map((sums, index): Cluster => {
      const size = classCounts[index]!;
      const center = Float64Array.from(sums, (total) => total / Math.max(size, 1));
      return { size, center, squaredNorm: dot(center, center), spread: 0 };
    });
    const spreads = await aggregate(run, blocks, clusterSpreads, clusters);
    for (const [index, cluster] of clusters.entries()) cluster.spread = spreads[index]!;
    const [total] = await aggregate(run, blocks, silhouetteSum, clusters);
    return total! / count;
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
      spreads[index]! += squaredDistanceOfRow(block, row, center, squaredNorm) / size;
    }
  },
  merge: addInto,
};

const silhouetteSum: Aggregator<readonly Cluster[], Block, Float64Array> = {
  zero: () => new Float64Array(1),
  add(total, block, clusters) {
    for (const [row, index] of block.labels.entries()) {
      const own = clusters[index]!;
      if (own.size === 1) continue;
      // The point's distance to itself does not count.
      const inside = (meanDistance(block, row, own) * own.size) / (own.size - 1);
      let outside = Infinity;
      for (const other of clusters) {
        if (other !== own && other.size > 0) outside = Math.min(outside, meanDistance(block, row, other));
      }
      if (inside !== outside) total[0]! += (outside - inside) / Math.max(inside, outside);
    }
  },
  merge: addInto,
};
