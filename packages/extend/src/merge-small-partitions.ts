/**
 * Lets one task read several adjacent partitions of a small shuffle, so that a save writes few files. See "Small results"
 * in docs/guide/formats-reference.md, and Spark's CoalesceShufflePartitions.
 */

import { isExchange } from "@volley/engine/compiler/lineage-traversal.js";
import type { PartitionOperator } from "@volley/engine/compiler/operator.js";
import { REGROUPING_FACTS } from "@volley/engine/compiler/operator-facts.js";
import { defineOperator, factsOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { PrepareTools } from "@volley/engine/compiler/prepare-tools.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { hasDefaultCount } from "@volley/engine/lineage/default-count.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { count } from "@volley/engine/operators/actions/count.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";
import type { LineageServices, RddServices } from "@volley/engine/rdd/rdd-context.js";
import { isOptimized } from "./optimizations.js";
import { awaitMapStage } from "./shuffle-blocks.js";

/** A task reads about this many shuffled bytes at most, unless one partition has more. */
const TASK_BYTES_MAX = 16 << 20;
/** Writing less takes a fraction of a second, so it does not justify a file for each slot. */
const TASK_BYTES_MIN = 4 << 20;

interface Params {
  /** Returns the first partition of each task, followed by the number of partitions. */
  readonly findBounds: NonNullable<PartitionOperator<unknown>["prepare"]>;
  /** Whether functions see the index of the merged partition, instead of running as if each part had its own task. */
  readonly isOneTask?: boolean;
}

/** The bounds are prepared once, so that retries read the same partitions. Each partition keeps its own pipeline. */
const mergeOperator = defineOperator<Params, PartitionOperator<Params>>({
  kind: "extend.mergeSmallPartitions",
  label: "CoalescedRDD",
  shape: "partition",
  facts: REGROUPING_FACTS,
  countsAtRunTime: true,
  codeParams: ({ isOneTask }) => isOneTask,
  prepare: (node, tools) => node.params.findBounds(node, tools),
  partitions: (node, metadata) => metadata.prepared<number[]>(node).length - 1,
  inputs(node, task, metadata) {
    const [from = 0, until = 0] = metadata.prepared<number[]>(node).slice(task, task + 2);
    return [Array.from({ length: until - from }, (_, at) => ({ input: 0, partition: from + at }))];
  },
  emit: (e, next) => (e.params.isOneTask === true ? e.scanInput(0, next) : e.scanInputAsTasks(0, next)),
});

/**
 * Returns an RDD with the same rows in the same order. If they come from shuffles whose number of partitions the user has not
 * chosen, its action first runs their map stages, and then merges partitions by their measured size. A small result becomes
 * one partition on any machine. The functions after the shuffle still run in a task for each partition, which keeps its rows for
 * the merged task. After an asynchronous operator, whose `concurrency` holds for each task, every slot keeps a task instead.
 *
 * @example await saveFiles(mergeSmallPartitions(totals, "save"), "out", write)
 */
export function mergeSmallPartitions<T>(rdd: RDD<T>, method: string): RDD<T> {
  const { services, node: root } = baseOf(rdd);
  const stage = isOptimized(rdd.context, "mergeSmallPartitions") ? lastStage(services.lineage, root) : [];
  const exchanges = stage.filter(isExchange);
  if (exchanges.length === 0) return rdd;
  const slots = services.defaultParallelism;
  const hasCalls = stage.some((node) => factsOf(node).cost === "asyncCalls");
  const tasksMin = hasCalls ? slots : 1;
  if ((services.lineage.knownPartitions(root) ?? Number.POSITIVE_INFINITY) <= tasksMin) return rdd;

  const site = new CallSite(method);
  const findBounds: Params["findBounds"] = async (_, tools) => {
    const partitions = tools.metadata.numPartitions(root);
    const unmerged = Array.from({ length: partitions + 1 }, (_, partition) => partition);
    if (partitions <= tasksMin || !haveCount(exchanges, partitions, tools.metadata)) return unmerged;
    const sizes = await measureShuffle(services, root, exchanges, tools, site);
    if (sizes === undefined) return unmerged;
    const bounds = boundsOf(sizes, tasksMin, slots);
    const filled = [...sizes.keys()].filter((partition) => sizes[partition] !== 0);
    if (!hasCalls && bounds.length - 1 < Math.min(slots, filled.length)) await tools.precompute?.(filled);
    return bounds;
  };
  return derive(rdd, site, (make, parent) => make(mergeOperator.kind, [parent], { findBounds }));
}

/**
 * Like `mergeSmallPartitions`, for an RDD whose partitions have just been cached. Their sizes are known, and no function runs.
 *
 * @internal
 */
export async function mergeCachedPartitions<T>(rdd: RDD<T>): Promise<RDD<T>> {
  const { services, node } = baseOf(rdd);
  const partitions = await rdd.getNumPartitions();
  const sizes = services.plans.cachedSizes(node);
  if (!isOptimized(rdd.context, "mergeSmallPartitions") || sizes.length !== partitions) return rdd;
  const bounds = boundsOf(sizes, 1, services.defaultParallelism);
  if (bounds.length > partitions) return rdd;
  return derive(rdd, node.site, (make, parent) =>
    make(mergeOperator.kind, [parent], { findBounds: async () => bounds }),
  );
}

/**
 * Returns an RDD in which each partition that is marked in `continuesPrevious` is appended to the one before it.
 *
 * @internal
 */
export function joinPartitions<T>(rdd: RDD<T>, continuesPrevious: readonly boolean[]): RDD<T> {
  const starts = [...continuesPrevious.keys()].filter((partition) => partition === 0 || !continuesPrevious[partition]);
  if (starts.length === continuesPrevious.length) return rdd;
  const findBounds = async () => [...starts, continuesPrevious.length];
  return derive(rdd, baseOf(rdd).node.site, (make, parent) =>
    make(mergeOperator.kind, [parent], { findBounds, isOneTask: true }),
  );
}

/** Whether a node is cached or checkpointed, so that its own partitions must be computed. */
export function isStored(lineage: LineageServices, node: RddNode): boolean {
  const { storageLevel, requestedCheckpoint, checkpointed } = lineage.settingsOf(node);
  return storageLevel !== StorageLevel.NONE || requestedCheckpoint !== "no" || checkpointed !== undefined;
}

/**
 * Runs the map stages that `reader` needs, and returns the bytes that `exchanges` have in each partition. Returns undefined if
 * an executor has just been lost.
 */
async function measureShuffle(
  services: Pick<RddServices, "lineage" | "plans">,
  reader: RddNode,
  exchanges: readonly RddNode[],
  tools: PrepareTools,
  site: CallSite,
): Promise<number[] | undefined> {
  await tools.run(awaitMapStage(services.lineage.nodeFactoryAt(site), reader), count(), [0], "measuring a shuffle");
  const sizes = new Array<number>(tools.metadata.numPartitions(reader)).fill(0);
  for (const { id } of exchanges) {
    const bytes = services.plans.shuffleSizes(id, sizes.length);
    if (bytes === undefined) return undefined;
    for (const [partition, size] of bytes.entries()) sizes[partition] = sizes[partition]! + size;
  }
  return sizes;
}

/** Returns the nodes of the last stage, if all its rows come from shuffles and its partitions need not stay as they are. */
function lastStage(lineage: LineageServices, root: RddNode): RddNode[] {
  const nodes = new Set([root]);
  for (const node of nodes) {
    if (isStored(lineage, node)) return [];
    if (isExchange(node)) {
      if (!hasDefaultCount((node.params as { partitioner?: Partitioner }).partitioner)) return [];
    } else if (mayShareTask(node)) {
      for (const input of node.inputs) nodes.add(input);
    } else return [];
  }
  return [...nodes];
}

/** The functions of `mapPartitions` and its variants are left alone, because they often hold a resource until the task ends. */
function mayShareTask(node: RddNode): boolean {
  const { partitionsFrom, yields } = factsOf(node);
  return partitionsFrom === "same" && node.inputs.length > 0 && (yields === "inputRows" || yields === "sharedObjects");
}

function haveCount(nodes: readonly RddNode[], partitions: number, metadata: PlanMetadata): boolean {
  return nodes.every((node) => metadata.numPartitions(node) === partitions);
}

/** Divides the bytes evenly among the tasks. A partition belongs to the task in whose share it begins. */
function boundsOf(sizes: readonly number[], tasksMin: number, slots: number): number[] {
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const forSlots = Math.min(slots, Math.ceil(total / TASK_BYTES_MIN));
  const tasks = Math.max(tasksMin, forSlots, Math.ceil(total / TASK_BYTES_MAX));
  // Merging any of so few partitions would leave a slot without work.
  if (tasks >= sizes.length) return Array.from({ length: sizes.length + 1 }, (_, partition) => partition);
  const share = Math.max(1, total / tasks);
  const bounds = [0];
  let before = 0;
  let task = 0;
  for (const [partition, size] of sizes.entries()) {
    if (size > 0 && Math.floor(before / share) > task) {
      task = Math.floor(before / share);
      bounds.push(partition);
    }
    before += size;
  }
  return [...bounds, sizes.length];
}
