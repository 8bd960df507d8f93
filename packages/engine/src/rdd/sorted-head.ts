/**
 * The top-k optimization for `sortBy(...).take(n)`. Each partition returns the rows with its n smallest keys, and the
 * driver merges them. This avoids the range sampling job, the shuffle and the full sort. The result is the same as with
 * the stable sort.
 */

import { smallestKeys } from "../actions/smallest-keys.js";
import { joinArrays } from "../lib/join-arrays.js";
import { compareValues } from "../lib/ordering.js";
import { isValues } from "../operators/keys-values.js";
import { sortOf } from "../operators/partition-by.js";
import { StorageLevel } from "../task/storage-level.js";
import type { CallSite } from "./call-site.js";
import type { RddNode } from "./node.js";
import type { RddBase } from "./rdd-base.js";
import type { ActionOptions, RddContext } from "./rdd-context.js";

/** The driver receives up to n rows per partition, so above this limit a distributed sort is the better choice. */
const HEAD_ROWS_MAX = 1000;

/**
 * Returns the first `n` rows, or undefined if they must be read from the sorted partitions. The job is submitted
 * synchronously, because submitting it reads the functions' captured variables.
 */
export function sortedHead(
  { context, node }: RddBase,
  n: number,
  site: CallSite,
  options?: ActionOptions,
): Promise<readonly unknown[]> | undefined {
  if (!context.optimizations.has("topK") || n < 1 || n > HEAD_ROWS_MAX) return undefined;
  const valuesOnly = isValues(node);
  const sorted = valuesOnly ? (node.inputs[0] as RddNode) : node;
  const sort = sortOf(sorted);
  if (sort === undefined || isKept(context, node) || isKept(context, sorted)) return undefined;
  const settings = context.settingsOf(sorted);
  if (settings.headTaken) return undefined;
  settings.headTaken = true;
  const sink = smallestKeys(n, sort.descending, sorted.site);
  const request = { node: sorted.inputs[0] as RddNode, sink, site, options };
  return context.runJob(request).then((parts) => {
    const pairs = joinArrays(parts) as [unknown, unknown][];
    pairs.sort(sort.descending ? ([a], [b]) => compareValues(b, a) : ([a], [b]) => compareValues(a, b));
    return valuesOnly ? pairs.slice(0, n).map(([, row]) => row) : pairs.slice(0, n);
  });
}

/** Returns whether the node is persisted or checkpointed, or is marked to be. */
function isKept(context: RddContext, node: RddNode): boolean {
  const { storageLevel, checkpointWanted, checkpointed } = context.settingsOf(node);
  return storageLevel !== StorageLevel.NONE || checkpointWanted !== "no" || checkpointed !== undefined;
}
