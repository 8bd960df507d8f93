import { CallSite } from "../lib/call-sites/call-site.js";
import { packVectorsNode } from "../operators/narrow/pack-vectors.js";
import type { VectorBlock } from "../runtime/rows/vector-packer.js";
import { requireRdd } from "./arguments.js";
import type { RDD } from "./rdd.js";
import { derive } from "./rdd-base.js";

/**
 * Packs vectors of one length, or `[label, vector]` pairs, into blocks of up to 4,096 rows, in order. Cache the blocks
 * and loop over them with `mapBatches`, which allocates nothing per row. See docs/guide/tuning.md. Not in Spark.
 *
 * @throws INVALID_DATA from the action, if a value is not a number or the vectors of a partition differ in length
 * @example packVectors(vc.parallelize([[1, 2, 3], [4, 5, 6]], 1)).map((block) => block.values.length)
 */
export function packVectors<T extends ArrayLike<number> | readonly [label: number, vector: ArrayLike<number>]>(
  rows: RDD<T>,
): RDD<VectorBlock> {
  requireRdd(rows, "packVectors");
  return derive(rows, new CallSite("packVectors", packVectors), packVectorsNode);
}
