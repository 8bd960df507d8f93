/**
 * Warns before a job calls an asynchronous function more often than its user expects: for a partition that has been
 * computed already, or for rows that the action does not return.
 */

import { isExchange, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { factsOf, operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { consumerToKeptRows } from "@volley/engine/lineage/kept-rows.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import type { Warnings } from "../warnings.js";
import type { JobListener, ObservedJob } from "./job-listeners.js";

export interface Shuffles {
  isShuffleComplete(shuffleId: number): boolean;
  cachedBlocks(rddId: number): readonly { readonly partition: number; readonly version?: number | undefined }[];
}

export class RepeatedCalls implements JobListener {
  readonly #metadata: PlanMetadata;
  readonly #shuffles: Shuffles;
  readonly #warnings: Warnings;
  /** The partitions that jobs have computed, of asynchronous operators, persisted RDDs and shuffles. */
  readonly #computed = new WeakMap<RddNode, Set<number>>();
  /** What each running job has added to `#computed`. */
  readonly #jobToAdded = new WeakMap<ObservedJob, readonly [Set<number>, number][]>();
  #hasAsyncNodes = false;

  constructor(metadata: PlanMetadata, shuffles: Shuffles, warnings: Warnings) {
    this.#metadata = metadata;
    this.#shuffles = shuffles;
    this.#warnings = warnings;
  }

  /** Applications without asynchronous operators skip the walk of the lineage. */
  onNodeCreated(node: RddNode): void {
    this.#hasAsyncNodes ||= makesCalls(node);
    if (node.kind === "limit") this.#onTake(node.inputs[0]!, node.site, undefined);
  }

  onJobStart(job: ObservedJob): undefined {
    const { node, sink, site } = job.request;
    // Libraries call isEmpty before they read all rows.
    if (sink.operator.kind === "take" && site.operator !== "isEmpty") this.#onTake(node, site, this.#shuffles);
    this.#jobToAdded.set(job, this.#record(node, job.partitions, site));
  }

  /** The partitions of a failed job are expected to be computed again. */
  onJobEnd(job: ObservedJob, hasSucceeded: boolean): void {
    if (hasSucceeded) return;
    for (const [computed, partition] of this.#jobToAdded.get(job) ?? []) computed.delete(partition);
  }

  /** Records the partitions that a job computes, and returns those that are new. */
  #record(root: RddNode, partitions: readonly number[], action: CallSite): [Set<number>, number][] {
    const leadsToCalls = this.#nodesAfterCalls(root);
    const added: [Set<number>, number][] = [];
    const isFirstTime = (node: RddNode, partition: number): boolean => {
      const computed = this.#computed.get(node) ?? new Set();
      if (computed.has(partition)) return false;
      this.#computed.set(node, computed.add(partition));
      added.push([computed, partition]);
      return true;
    };
    const nodeToKept = new Map([...leadsToCalls].map((node) => [node, this.#keptInputsOf(node)]));
    const tasks = leadsToCalls.has(root) ? [...new Set(partitions)].map((partition) => [root, partition] as const) : [];
    /** The first reader of a shuffle causes its map tasks. */
    const addMapTasks = (exchange: RddNode): void => {
      const input = exchange.inputs[0]!;
      const count = isFirstTime(exchange, 0) ? this.#metadata.numPartitions(input) : 0;
      for (let index = 0; index < count; index++) {
        if (!nodeToKept.get(exchange)?.has(index)) tasks.push([input, index]);
      }
    };
    /** Records one partition, and returns whether its parents are computed for it. */
    const compute = (node: RddNode, partition: number): boolean => {
      const isPersisted = this.#metadata.storageLevel(node) !== StorageLevel.NONE;
      // A cached partition is recorded under a negative number, because it may have been computed before it was persisted.
      if (isPersisted && !isFirstTime(node, -1 - partition)) return false;
      if (makesCalls(node) && !isFirstTime(node, partition)) this.#warnOfRepetition(node, action);
      return nodeToKept.get(node)?.has(partition) !== true;
    };
    for (let task = tasks.pop(); task !== undefined; task = tasks.pop()) {
      this.#walkTask(task, (node, partition) => {
        if (!leadsToCalls.has(node)) return false;
        if (!isExchange(node)) return compute(node, partition);
        addMapTasks(node);
        return false;
      });
    }
    return added;
  }

  /** Visits each partition that a task reads once, because its operators share it. `visit` says whether to go on to its parents. */
  #walkTask(last: readonly [RddNode, number], visit: (node: RddNode, partition: number) => boolean): void {
    const seen = new Set<string>();
    const stack = [last];
    for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
      const [node, partition] = next;
      if (seen.has(`${node.id} ${partition}`)) continue;
      seen.add(`${node.id} ${partition}`);
      if (!visit(node, partition)) continue;
      for (const parent of parentPartitionsOf(node, partition, this.#metadata)) stack.push(parent);
    }
  }

  /** Returns the partitions of a node's input that an extra job has kept. */
  #keptInputsOf(node: RddNode): ReadonlySet<number> {
    const kept = consumerToKeptRows.get(node);
    const blocks = kept === undefined ? [] : this.#shuffles.cachedBlocks(kept.rddId);
    return new Set(blocks.filter(({ version = 0 }) => version === 0).map(({ partition }) => partition));
  }

  /** Called for a job that reads only the first rows of `root`. The shuffle of `memoize` computes all of them. */
  #onTake(root: RddNode, action: CallSite, shuffles: Shuffles | undefined): void {
    const endsStage = (node: RddNode) => isExchange(node) || this.#metadata.checkpoint(node) !== undefined;
    for (const node of parentsFirst([root], (at) => (endsStage(at) ? [] : at.inputs))) {
      const shufflesCalls = isExchange(node) && node.inputs[0]!.kind === "memoize.call";
      if (!shufflesCalls || shuffles?.isShuffleComplete(node.id)) continue;
      this.#warnings.once(
        "CALLS_REPEATED",
        `${action} calls the function passed to ${node.site} for all rows that have no stored result, not only for the rows that it returns, because memoize shuffles the rows. To try the function on a few rows, reduce its input first, for example with input.limit(5)`,
      );
    }
  }

  #nodesAfterCalls(root: RddNode): ReadonlySet<RddNode> {
    const found = new Set<RddNode>();
    if (!this.#hasAsyncNodes) return found;
    const isCheckpointed = (node: RddNode) => this.#metadata.checkpoint(node) !== undefined;
    for (const node of parentsFirst([root], (at) => (isCheckpointed(at) ? [] : at.inputs))) {
      if (!isCheckpointed(node) && (makesCalls(node) || node.inputs.some((input) => found.has(input)))) found.add(node);
    }
    return found;
  }

  #warnOfRepetition(node: RddNode, action: CallSite): void {
    const site = String(node.site);
    const remedy =
      node.kind === "mapAsync"
        ? "Call cache() on its result, or pass the option memoize"
        : "Call cache() on its result";
    this.#warnings.once(
      "CALLS_REPEATED",
      `the function passed to ${site} is called twice for the same rows, because ${action} evaluates them again. ${remedy}`,
      `repeated calls of ${site}`,
    );
  }
}

/** Returns the partitions that a partition of a narrow operator is computed from. */
function parentPartitionsOf(node: RddNode, partition: number, metadata: PlanMetadata): (readonly [RddNode, number])[] {
  const operator = operatorOf(node);
  let parents = [{ input: 0, partition }];
  if (operator.shape === "partition") parents = operator.inputs?.(node, partition, metadata).flat() ?? parents;
  else if (operator.shape === "alias" && operator.parent !== undefined)
    parents = [operator.parent(node, partition, metadata)];
  else if (operator.shape === "alias") {
    const parent = parents[0]!;
    while (parent.partition >= metadata.numPartitions(node.inputs[parent.input]!))
      parent.partition -= metadata.numPartitions(node.inputs[parent.input++]!);
  }
  return parents.map((parent) => [node.inputs[parent.input]!, parent.partition]);
}

function makesCalls(node: RddNode): boolean {
  return factsOf(node).cost === "asyncCalls";
}
