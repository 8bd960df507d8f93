/**
 * Computes the bounds of roughly equal ranges from a sample of keys, as Spark's RangePartitioner does: oversample each
 * partition, weight each key by the number of rows it represents, and divide the total weight evenly.
 */

import type { PrepareTools } from "../../compiler/prepare-tools.js";
import type { CallSite } from "../../lib/call-sites/call-site.js";
import { compareValues } from "../../lib/keys/ordering.js";
import type { RddNode } from "../../lineage/node.js";
import { comparatorOnDriver } from "../../lineage/on-driver.js";
import type { Compare, RangePartitioner } from "../../lineage/partitioner.js";
import { sampleKeys } from "../actions/sample-keys.js";

/** Keys sampled per range, as in Spark. This keeps range sizes within a few percent of each other. */
const SAMPLE_PER_RANGE = 20;
const SAMPLE_MAX = 1_000_000;
/** The minimum total sample size, if there are enough keys. It balances a small number of ranges at negligible cost. */
const SAMPLE_MIN = 2000;
/** Partitions vary in size, so each is oversampled by this factor, as in Spark. */
const OVERSAMPLING = 3;

export async function sampleRangeBounds(
  partitioner: RangePartitioner,
  tools: PrepareTools,
  site: CallSite,
): Promise<void> {
  const source = partitioner.source();
  const node = source?.node as RddNode;
  const parts = await tools.prepared(node);
  const ranges = source?.sameCount === true ? parts : partitioner.numPartitions;
  if (ranges <= 1) {
    partitioner.setBounds([]);
    return;
  }
  const sampleSize = Math.max(Math.min(SAMPLE_PER_RANGE * ranges, SAMPLE_MAX), SAMPLE_MIN);
  const sketches = await tools.run(node, {
    ...sampleKeys(source?.keyOf, Math.ceil((OVERSAMPLING * sampleSize) / Math.max(1, parts))),
    isUncounted: true,
    keepsRows: true,
  });
  const weighted = weigh(sketches.map(([row]) => row as Sketch));
  const compare =
    partitioner.compare === undefined ? undefined : (comparatorOnDriver(partitioner.compare, site) as Compare);
  // No more ranges than sampled keys, as in Spark: two rows never make three partitions.
  partitioner.setBounds(determineBounds(weighted, Math.min(ranges, weighted.length), compare));
}

type Sketch = [rowCount: number, keys: readonly unknown[]];

/** Weights each sampled key by the number of rows it represents. */
function weigh(sketches: readonly Sketch[]): { key: unknown; weight: number }[] {
  return sketches.flatMap(([seen, keys]) => {
    const weight = seen / keys.length;
    return keys.map((key) => ({ key, weight }));
  });
}

/** Returns at most `ranges - 1` distinct keys, in ascending order, that divide the total weight evenly. */
function determineBounds(
  weighted: { readonly key: unknown; readonly weight: number }[],
  ranges: number,
  compare: RangePartitioner["compare"],
): readonly unknown[] {
  const order = (compare ?? compareValues) as (a: unknown, b: unknown) => number;
  weighted.sort((a, b) => order(a.key, b.key));
  const step = weighted.reduce((sum, item) => sum + item.weight, 0) / ranges;
  const bounds: unknown[] = [];
  let cumulativeWeight = 0;
  let target = step;
  for (const { key, weight } of weighted) {
    if (bounds.length >= ranges - 1) break;
    cumulativeWeight += weight;
    if (cumulativeWeight < target) continue;
    if (bounds.length > 0 && order(bounds[bounds.length - 1], key) === 0) continue;
    bounds.push(key);
    target += step;
  }
  return bounds;
}
