/**
 * `sortBy(...).take(n)` without a sort: each partition gives the rows with its n smallest keys, and the driver puts them together. That spares the job that finds
 * the ranges, the shuffle and the order of all other rows, and gives what the sort would: equal keys stay in their order.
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

/** Beyond it a sort, most of which runs on the executors, is the better way: the driver gets so many rows from each partition. */
const HEAD_ROWS_MAX = 1000;

/** The first `n` rows, or undefined where they are to be read from the sorted partitions. The job begins at once: it reads what functions have captured. */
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

/** Its partitions are to be there after the action, or are there already. */
function isKept(context: RddContext, node: RddNode): boolean {
  const { storageLevel, checkpointWanted, checkpointed } = context.settingsOf(node);
  return storageLevel !== StorageLevel.NONE || checkpointWanted !== "no" || checkpointed !== undefined;
}
