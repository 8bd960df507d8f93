/**
 * Drops the references from a checkpointed RDD to its ancestors, so that they and their shuffles can be garbage collected.
 *
 * A stage that was planned before the checkpoint still walks the old lineage whenever it places a task. Truncation
 * therefore waits for running jobs, and first has the retained map stages planned again.
 *
 * `unpersist()` on a local checkpoint recomputes the RDD from its parents. To allow that, a local checkpoint is truncated
 * only when a later checkpoint has been derived from it. An iterative job keeps at most two intervals of lineage.
 */

import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { listingsOf, setListings } from "@volley/engine/lineage/input-listings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { RddSettings } from "@volley/engine/rdd/rdd-context.js";
import type { JobRunner } from "./job-runner.js";

export interface TruncatorHost {
  readonly jobs: Pick<JobRunner, "stages" | "replan">;
  settingsOf(node: RddNode): RddSettings;
  knownPartitions(node: RddNode): number | undefined;
  releaseShuffle(shuffleId: number): void;
}

export class LineageTruncator {
  readonly #host: TruncatorHost;
  /** Keyed by RDD id. Weak, because an RDD may be forgotten before it can be truncated. */
  readonly #pending = new Map<number, WeakRef<RddNode>>();
  readonly #notReplannable = new WeakSet<PlannedStage>();

  constructor(host: TruncatorHost) {
    this.#host = host;
  }

  /** Called when the checkpoint of `node` is complete. */
  checkpointed(node: RddNode): void {
    const checkpointOf = (at: RddNode) => this.#host.settingsOf(at).checkpointed;
    const isReliable = checkpointOf(node)?.path !== undefined;
    const nodes = isReliable ? [node] : parentsFirst(node.inputs, (at) => (checkpointOf(at) ? [] : at.inputs));
    for (const at of nodes) {
      if (checkpointOf(at) !== undefined) this.#pending.set(at.id, new WeakRef(at));
    }
    this.truncatePending();
  }

  /** Truncates the checkpoints whose old lineage no stage needs any more. */
  truncatePending(): void {
    for (const [id, reference] of this.#pending) {
      const node = reference.deref();
      if (node === undefined || this.#truncate(node)) this.#pending.delete(id);
    }
  }

  /** Returns false if the node must be tried again later. */
  #truncate(node: RddNode): boolean {
    const { jobs, settingsOf } = this.#host;
    const settings = settingsOf(node);
    const checkpoint = settings.checkpointed?.node;
    if (checkpoint === undefined || settings.isLineageTruncated) return true;
    const usesOldLineage = ({ rddIds }: PlannedStage) => rddIds.includes(node.id) && !rddIds.includes(checkpoint.id);
    if (jobs.stages.running().some((stage) => usesOldLineage(stage) || stage.shuffleId === node.id)) return false;
    for (const [exchange, plan] of jobs.stages.plans()) {
      if (!usesOldLineage(plan.stage)) continue;
      if (!this.#notReplannable.has(plan.stage) && jobs.replan(exchange, plan)) continue;
      this.#notReplannable.add(plan.stage);
      return false;
    }
    // The number of partitions is derived from the parents, and is remembered once it has been asked for.
    this.#host.knownPartitions(node);
    if (jobs.stages.get(node) !== undefined) this.#host.releaseShuffle(node.id);
    setListings(node, listingsOf(node));
    // The one exception to lineage being immutable. The context gives each node an array of its own.
    (node.inputs as RddNode[]).splice(0, node.inputs.length, checkpoint);
    settings.isLineageTruncated = true;
    return true;
  }
}
