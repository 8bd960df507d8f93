/**
 * Caches the planning metadata of RDD nodes: splits, ranges and partition counts. Each value is computed once and lives
 * as long as its node, unless only failed actions have used it (see "dropCounts" in transitions.ts).
 */

import { narrowParents, parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { operatorOf } from "@volley/engine/compiler/operator-registry.js";
import type { PlanMetadata } from "@volley/engine/compiler/plan-metadata.js";
import type { PrepareTools } from "@volley/engine/compiler/prepare-tools.js";
import { assert } from "@volley/engine/lib/assert.js";
import { withCallSite } from "@volley/engine/lib/call-sites/call-site-errors.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { setListings } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { knownPartitions } from "@volley/engine/plan/known-partitions.js";
import type { JobRequest, RddSettings } from "@volley/engine/rdd/rdd-context.js";
import { untilAborted } from "../runtime/signal-fan-out.js";
import type { RddSettingsTable } from "./rdd-settings.js";

/** Returns the tools with which a node is prepared. */
export type ToolsFor = (node: RddNode) => PrepareTools;

interface NodeMetadata {
  readonly numPartitions: number;
  readonly epoch: number;
}

export class MetadataStore implements PlanMetadata {
  readonly #cached = new WeakMap<RddNode, NodeMetadata>();
  /** Stored separately from the counts, because `partitions` reads the prepared value to compute a count. */
  readonly #prepared = new WeakMap<RddNode, unknown>();
  readonly #inProgress = new WeakMap<RddNode, Promise<unknown>>();
  readonly #settings: RddSettingsTable;
  /** The number of times that counts were dropped, after which any RDD may have another number of partitions. */
  #epoch = 0;

  constructor(settings: RddSettingsTable) {
    this.#settings = settings;
  }

  numPartitions(node: RddNode): number {
    const known = this.#cached.get(node);
    assert(known !== undefined, `RDD ${node.id} (${node.kind}) is prepared`);
    return known.numPartitions;
  }

  prepared<T>(node: RddNode): T {
    assert(this.#prepared.has(node), `RDD ${node.id} (${node.kind}) is prepared`);
    return this.#prepared.get(node) as T;
  }

  storageLevel(node: RddNode): StorageLevel {
    return this.#settings.of(node).storageLevel;
  }

  checkpoint(node: RddNode): RddNode | undefined {
    return this.#settings.of(node).checkpointed?.node;
  }

  /** Returns the functions that recover the RDDs which `root` is computed from. */
  recoveries(root: RddNode): NonNullable<RddSettings["recover"]>[] {
    const recoverOf = (node: RddNode) => this.#settings.of(node).recover;
    const parentsOf = (node: RddNode) => (recoverOf(node) === undefined ? node.inputs : []);
    return parentsFirst([root], parentsOf).flatMap((node) => recoverOf(node) ?? []);
  }

  isPrepared(node: RddNode): boolean {
    return this.#cached.get(node)?.epoch === this.#epoch;
  }

  hasPreparedValue(node: RddNode): boolean {
    return this.#prepared.has(node);
  }

  /** Forgets what a node's extra job has found, so that the next action runs it again. */
  forget(node: RddNode): void {
    if (!this.#prepared.has(node)) return;
    this.#prepared.delete(node);
    this.#epoch++;
  }

  /** Returns the partitions that a job on a prepared node computes. */
  requestedPartitions({ node, partitions, site }: JobRequest): readonly number[] {
    const count = this.numPartitions(node);
    if (partitions === undefined) return Array.from({ length: count }, (_, index) => index);
    const wanted = typeof partitions === "function" ? partitions(count) : partitions;
    for (const partition of wanted) {
      const exists = Number.isInteger(partition) && partition >= 0 && partition < count;
      if (!exists)
        throw new VolleyError("INVALID_ARGUMENT", `${site}: there is no partition ${partition}; the RDD has ${count}`);
    }
    return wanted;
  }

  /** Returns the number of partitions if it can be determined without reading files, rows or samples. */
  knownPartitions(root: RddNode): number | undefined {
    return knownPartitions(root, (node) => this.#cached.get(node)?.numPartitions);
  }

  /** Computes the metadata needed to plan a job on `root`, parents first. Failed steps are retried on the next call. */
  async prepareAll(root: RddNode, toolsFor: ToolsFor): Promise<void> {
    const parentsOf = (node: RddNode) => {
      if (this.isPrepared(node)) return [];
      const replacement = this.checkpoint(node);
      return replacement === undefined ? node.inputs : narrowParents(node, () => replacement);
    };
    for (const node of parentsFirst([root], parentsOf)) {
      if (this.isPrepared(node)) continue;
      try {
        await this.#prepareNode(node, toolsFor);
      } catch (error) {
        throw withCallSite(error, node.site);
      }
    }
  }

  async #prepareNode(node: RddNode, toolsFor: ToolsFor): Promise<void> {
    const operator = operatorOf(node);
    if (operator.prepare !== undefined && !this.#prepared.has(node))
      this.#prepared.set(node, await this.#prepareOnce(node, toolsFor(node)));
    const replacement = this.checkpoint(node);
    const numPartitions =
      replacement !== undefined
        ? this.numPartitions(replacement)
        : (operator.partitions?.(node, this) ?? this.numPartitions(node.inputs[0]!));
    this.#cached.set(node, { numPartitions, epoch: this.#epoch });
  }

  /** Concurrent jobs share one preparation. If the job running it is cancelled, another job runs it again. */
  async #prepareOnce(node: RddNode, tools: PrepareTools): Promise<unknown> {
    for (let others = this.#inProgress.get(node); others !== undefined; others = this.#inProgress.get(node)) {
      try {
        return await untilAborted(others, tools.signal);
      } catch (error) {
        if (tools.signal?.aborted || !VolleyError.is(error, "CANCELLED")) throw error;
      }
    }
    const { prepare } = operatorOf(node);
    assert(prepare !== undefined, `${node.kind} has a prepare step`);
    const run: PrepareTools["run"] = (parent, sink, partitions, purpose = `preparing ${node.site}`) =>
      tools.run(parent, sink, partitions, purpose);
    const listFiles: PrepareTools["listFiles"] = async (paths, options) => {
      const splits = await tools.listFiles(paths, options);
      const subdirectories = options.combineSmall ? "skip" : "reject";
      setListings(node, [{ paths, subdirectories, includeHidden: options.includeHidden, files: splits.flat() }]);
      return splits;
    };
    const own = prepare(node, { ...tools, run, listFiles }).finally(() => this.#inProgress.delete(node));
    this.#inProgress.set(node, own);
    return await own;
  }
}
