/**
 * Adapts the last stage of a save to the measured size of its shuffles: it broadcasts a small side of a join, or else merges
 * small partitions. See "Small results and small joins" in docs/guide/formats.md, and Spark's adaptive query execution.
 */

import { hasSideEffects } from "@volley/engine/analysis/effects.js";
import { stageNodes } from "@volley/engine/compiler/lineage-traversal.js";
import { bindingsOf, defineOperator, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { PrepareTools } from "@volley/engine/compiler/prepare-tools.js";
import { CallSite } from "@volley/engine/lib/call-site.js";
import { listingsOf } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { broadcastShuffledSide, type JoinParams } from "@volley/engine/operators/shuffle/cogroup.js";
import { hasDefaultCount } from "@volley/engine/rdd/default-partitioner.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";
import type { RddServices } from "@volley/engine/rdd/rdd-context.js";
import { isStored, measureShuffle, mergeSmallPartitions } from "./merge-small-partitions.js";
import { isOptimized } from "./optimizations.js";
import { postEvent } from "./post-event.js";

/** Every task builds its own table, so a side is broadcast only if it is also small next to the input of one task. */
const BROADCAST_BYTES_MAX = 10 << 20;
const TASK_INPUT_FRACTION = 1 / 4;
/** A table of this size costs a task too little to matter. */
const BROADCAST_BYTES_ALWAYS = 256 << 10;
/** Every task reads each of the small side's partitions. */
const PARTITIONS_MAX = 256;

/** The rows of a join and the functions after it, computed by broadcasting one side. */
interface Candidate {
  readonly root: RddNode;
  readonly join: RddNode;
  readonly smallExchange: RddNode;
  readonly largeExchange: RddNode;
  /** The nodes after the join. */
  readonly following: readonly RddNode[];
}

/** The candidates are among its inputs, so that their functions are captured when the action is called. */
const choiceOperator = defineOperator<{ readonly choose: (tools: PrepareTools) => Promise<RddNode> }>({
  kind: "extend.adaptToSizes",
  label: "AdaptiveRDD",
  shape: "row",
  isChoice: true,
  countsAtRunTime: true,
  prepare: (node, tools) => node.params.choose(tools),
  lower: (_, row) => row,
});

/** Shows the decision among the operators of its stage. */
const markOperator = defineOperator<object>({
  kind: "extend.markBroadcast",
  label: "MapPartitionsRDD",
  decision: "automatic broadcast join: every task reads the whole small side, and the large side is not shuffled",
  shape: "row",
  lower: (_, row) => row,
});

/**
 * Returns an RDD with the same rows, for one save. Their order changes only if a side of a join is broadcast. The decision is
 * made once, so that retries compute the same partitions.
 *
 * @example await saveFiles(adaptToSizes(joined, "save"), "out", write)
 */
export function adaptToSizes<T>(rdd: RDD<T>, method: string): RDD<T> {
  const { services, node: root } = baseOf(rdd);
  const merged = mergeSmallPartitions(rdd, method);
  const candidates = isOptimized(rdd.context, "broadcastSmallSide") ? candidatesOf(services, root) : [];
  if (candidates.length === 0) return merged;
  const site = new CallSite(method);
  const choose = async (tools: PrepareTools) => {
    const sizeOf = ({ largeExchange }: Candidate) =>
      inputBytes(largeExchange) || tools.metadata.numPartitions(largeExchange.inputs[0]!);
    const candidate = candidates.reduce((best, other) => (sizeOf(other) > sizeOf(best) ? other : best));
    const bytes = await broadcastBytes(services, candidate, tools, site);
    if (bytes === undefined) {
      await tools.prepared(baseOf(merged).node);
      return baseOf(merged).node;
    }
    const message = `${method} broadcasts a side of ${candidate.join.site}, which has ${bytes} bytes, instead of shuffling the other`;
    postEvent(rdd.context, { kind: "log", level: "info", message });
    return candidate.root;
  };
  const inputs = [root, ...candidates.map((candidate) => candidate.root)];
  return derive(rdd, site, (make) => make(choiceOperator.kind, inputs, { choose }));
}

/** Returns one candidate for each side that a join need not preserve, if only functions of single rows follow that join. */
function candidatesOf(services: RddServices, root: RddNode): Candidate[] {
  const following: RddNode[] = [];
  let join = root;
  for (; operatorOf(join).shape === "row" && !isStored(services, join); join = join.inputs[0]!) following.push(join);
  if (join.kind !== "join" || isStored(services, join) || !following.every(ignoresPartitions)) return [];
  const { partitioner, keepLeft, keepRight } = join.params as JoinParams;
  // A side that was already partitioned has no shuffle of the join's own.
  const isShuffled = join.inputs.every((input) => input.kind === "partitionBy" && input.site === join.site);
  if (!hasDefaultCount(partitioner) || !isShuffled) return [];
  const smallSides = ([1, 0] as const).filter((side) => !(side === 0 ? keepLeft : keepRight));
  return smallSides.map((side) => {
    let node = broadcastShuffledSide(services.nodeFactoryAt(join.site), join, side);
    node = services.nodeFactoryAt(new CallSite("automatic broadcast join"))(markOperator.kind, [node], {});
    for (const { kind, params, site } of following.toReversed())
      node = services.nodeFactoryAt(site)(kind, [node], params);
    return { root: node, join, smallExchange: join.inputs[side]!, largeExchange: join.inputs[1 - side]!, following };
  });
}

/** Samples and indexes depend on the partitions of their input. */
function ignoresPartitions({ kind }: RddNode): boolean {
  return ["map", "filter", "flatMap", "mapValues", "flatMapValues", "keyBy", "keys", "values"].includes(kind);
}

/** Writes the small side's shuffle, and returns its size if it should be broadcast. */
async function broadcastBytes(
  services: RddServices,
  { smallExchange, largeExchange, following }: Candidate,
  tools: PrepareTools,
  site: CallSite,
): Promise<number | undefined> {
  const { metadata } = tools;
  const large = largeExchange.inputs[0]!;
  const [tasks, partitions] = [metadata.numPartitions(large), metadata.numPartitions(smallExchange)];
  const isWritten = services.shuffleSizes(largeExchange.id, partitions) !== undefined;
  if (tasks < services.defaultParallelism || partitions > PARTITIONS_MAX || partitions === 0 || isWritten)
    return undefined;
  // Rows share the small side's values, so nothing may modify them. Without its shuffle, the large side may run again.
  const isPure = (node: RddNode) => bindingsOf(node).every((_, index) => !hasSideEffects(tools.describe(node, index)));
  const canRepeat = (node: RddNode) => {
    const { shape } = operatorOf(node);
    if (shape === "row") return isPure(node);
    // `createSource`, and so every reader of records, is a function of its splits.
    return shape !== "partition" || (node.kind === "mapBatches" && node.inputs[0]!.kind === "extend.splits");
  };
  if (!following.every(isPure) || !stageNodes(large, (node) => metadata.checkpoint(node)).every(canRepeat))
    return undefined;
  const sizes = await measureShuffle(services, smallExchange, [smallExchange], tools, site);
  const bytes = sizes?.reduce((sum, size) => sum + size, 0) ?? Number.POSITIVE_INFINITY;
  const limit = Math.min(BROADCAST_BYTES_MAX, (TASK_INPUT_FRACTION * inputBytes(large)) / tasks);
  return bytes <= Math.max(BROADCAST_BYTES_ALWAYS, limit) ? bytes : undefined;
}

/** Returns the size of the files that a node's rows come from, or 0 if it is not known. */
function inputBytes(node: RddNode): number {
  const files = listingsOf(node).flatMap((listing) => listing.files);
  return files.reduce((sum, file) => sum + (file.length ?? file.size ?? 0), 0);
}
