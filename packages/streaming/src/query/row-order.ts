/** Which streams have an order, and which consumers depend on it. */

import { RangePartitioner, type RDD, VolleyError } from "volley";
import { invalidArgument } from "../core/arguments.js";
import type { StreamNode } from "./stream-plan.js";

/** What tells the later of two rows: their place in a source's partition, or their window. Plain totals have one row per key. */
export type RowOrder = "rows" | "windows" | "totals";

/** What the RDD code of a `transform` does to the order of its rows. */
type Effect = "keeps" | "sorts" | "loses";

/**
 * Returns the order of the input of `toTable`, and throws INVALID_ARGUMENT if it has none. A `transform` can be judged only
 * by the `rdds` of a batch.
 */
export function requireOrder(node: StreamNode, rdds?: ReadonlyMap<StreamNode, RDD<unknown>>): RowOrder {
  if (node.kind === "source") return "rows";
  const [first, second] = node.parents as [StreamNode, StreamNode?];
  if (node.kind === "stateful" && node.operator.isAggregation) return node.delayMs === undefined ? "totals" : "windows";
  if (node.kind === "stateful" && !node.operator.passesRowsOn) throw noOrder(node.operator.name);
  const isTransform = node.kind === "stateless" && node.transformSite !== undefined;
  if (isTransform) {
    const effect = rdds === undefined ? "sorts" : effectOf(rdds.get(node)!, rdds.get(first)!);
    if (effect === "sorts") return "rows";
    if (effect !== "keeps") throw noOrder(`the shuffle, the union or the DataFrame of ${node.transformSite}`);
  }
  const order = requireOrder(first, rdds);
  if (node.kind === "stateless" && second !== undefined) {
    const left = originsOf(first);
    if (originsOf(second).some((other) => left.includes(other))) throw noOrder("a union of two streams of one source");
    if (order !== "rows" || requireOrder(second, rdds) !== "rows") throw noOrder("a union with totals");
  }
  if (order === "windows" && node.delayMs === undefined) throw noOrder("a window, once its event time is lost,");
  return order;
}

/** Whether the rows of a node are in the order of their arrival, or in one that a `transform` has sorted them into. */
export function hasRowOrder(node: StreamNode, rdds: ReadonlyMap<StreamNode, RDD<unknown>>): boolean {
  try {
    return requireOrder(node, rdds) === "rows";
  } catch (error) {
    if (VolleyError.is(error, "INVALID_ARGUMENT")) return false;
    throw error;
  }
}

/** Returns the sources of a node's rows, without those of the tables that they have looked up. */
function originsOf(node: StreamNode): StreamNode[] {
  if (node.kind === "source") return [node];
  const isTableJoin = node.kind === "stateful" && node.operator.joinsTable;
  return (isTableJoin ? node.parents.slice(0, 1) : node.parents).flatMap(originsOf);
}

function noOrder(cause: string): Error {
  return invalidArgument(
    `toTable keeps the last value of each key, but the rows after ${cause} have no order. Sort each batch first, ` +
      "with transform((rdd) => rdd.sortBy(...)), or call toTable earlier",
  );
}

/** Returns undefined if `rdd` is not derived from `input`. */
function effectOf(rdd: RDD<unknown>, input: RDD<unknown>): Effect | undefined {
  if (rdd.id <= input.id) return rdd.id === input.id ? "keeps" : undefined;
  const { dependencies } = rdd;
  const isShuffle = dependencies.some(({ kind }) => kind === "shuffle");
  if (isShuffle && rdd.partitioner instanceof RangePartitioner) return "sorts";
  const effects = dependencies.flatMap((dependency) => effectOf(dependency.rdd, input) ?? []);
  if (effects.length === 0) return undefined;
  return isShuffle || effects.length > 1 ? "loses" : effects[0];
}

/** Returns the nodes whose order can change the query's output. `nodes` has each node after its parents. */
export function nodesWhoseOrderMatters(nodes: readonly StreamNode[]): Set<StreamNode> {
  const matters = new Set(nodes.slice(-1));
  for (const node of nodes.toReversed()) {
    const isTransform = node.kind === "stateless" && node.transformSite !== undefined;
    const readsOrder = node.kind === "stateful" ? !node.operator.ignoresOrder : isTransform || matters.has(node);
    if (readsOrder) {
      for (const parent of node.parents) matters.add(parent);
    }
  }
  return matters;
}
