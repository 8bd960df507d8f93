/**
 * Writes the checkpoint of an RDD after the first action on it (Spark's doCheckpoint). A reliable checkpoint is a directory
 * committed like any saved output. A local checkpoint consists of the cached partitions themselves.
 */

import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { assert } from "@volley/engine/lib/assert.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { isRemote } from "@volley/engine/lib/files/locations.js";
import { warnInProcess } from "@volley/engine/lib/process-warnings.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { saveObjects } from "@volley/engine/operators/actions/save-objects.js";
import { cachedOnly } from "@volley/engine/operators/narrow/cached-only.js";
import { checkpointFile } from "@volley/engine/operators/sources/files.js";
import type { JobRequest, LineageServices, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import { sweepCheckpoints } from "@volley/storage/commit/sweep-checkpoints.js";
import { absolutePath, joinPath } from "@volley/storage/listing/input-paths.js";
import type { StoredResults } from "./stored-results.js";

/** Runs the jobs that write a checkpoint. */
export interface CheckpointJobs {
  numPartitions(request: Pick<JobRequest, "node" | "site">): Promise<number>;
  runJobBlocks(request: JobRequest): Promise<unknown>;
  saveOutput(request: SaveRequest): Promise<unknown>;
}

interface Checkpoint {
  readonly node: RddNode;
  readonly path: string | undefined;
}

export class Checkpoints {
  /** The directory of `setCheckpointDir`. Each application writes to a subdirectory of its own. */
  directory: string | undefined;
  readonly #applicationId: string;
  readonly #lineage: LineageServices;
  readonly #stored: StoredResults;
  /** Nodes marked for checkpointing. While this is empty, jobs skip the lineage search. */
  readonly #rddIdToRequested = new Map<number, WeakRef<RddNode>>();
  readonly #inProgress = new WeakSet<RddNode>();
  /** For local checkpoints: resolves when executors no longer drop the partitions that were already cached. */
  readonly #secured = new WeakMap<RddNode, Promise<void>>();
  readonly #directoryToSweep = new Map<string, Promise<void>>();

  constructor(applicationId: string, lineage: LineageServices, stored: StoredResults) {
    this.#applicationId = applicationId;
    this.#lineage = lineage;
    this.#stored = stored;
  }

  /** A local checkpoint relies on the cached partitions only after `secured` has resolved. */
  request(node: RddNode, secured?: Promise<void>): void {
    this.#rddIdToRequested.set(node.id, new WeakRef(node));
    if (secured !== undefined) this.#secured.set(node, secured);
  }

  /** Writes the requested checkpoints in the lineage of `root`, after a job on `root` has succeeded. */
  async afterJob(root: RddNode, jobs: CheckpointJobs): Promise<void> {
    this.#stored.finishCuts();
    for (const [rddId, reference] of this.#rddIdToRequested) {
      const node = reference.deref();
      if (node === undefined || !this.#isRequested(node)) this.#rddIdToRequested.delete(rddId);
    }
    if (this.#rddIdToRequested.size === 0) return;
    // A checkpoint cuts off its ancestors, so theirs are not needed.
    const isEnd = (node: RddNode) =>
      this.#isRequested(node) || this.#lineage.settingsOf(node).checkpointed !== undefined;
    for (const node of parentsFirst([root], (at) => (isEnd(at) ? [] : this.#stored.records.currentInputs(at)))) {
      // The job that writes the checkpoint also gets here, and must not wait for itself.
      if (!this.#isRequested(node) || this.#inProgress.has(node)) continue;
      this.#inProgress.add(node);
      await this.#write(node, jobs).finally(() => this.#inProgress.delete(node));
    }
  }

  #isRequested(node: RddNode): boolean {
    return this.#lineage.settingsOf(node).requestedCheckpoint !== "no";
  }

  async #write(node: RddNode, jobs: CheckpointJobs): Promise<void> {
    const settings = this.#lineage.settingsOf(node);
    const site = new CallSite("checkpoint");
    const isLocal = settings.requestedCheckpoint === "local";
    const result = this.#stored.records.of(node);
    const partitions = await jobs.numPartitions({ node, site });
    const checkpoint = isLocal
      ? await this.#cacheAll(node, site, partitions, jobs)
      : await this.#saveFiles(node, site, jobs);
    const found = await jobs.numPartitions({ node: checkpoint.node, site });
    assert(found === partitions, "a checkpoint has the partitions of its RDD");
    // `unpersist` withdraws the request for a local checkpoint, and removes the partitions that it would consist of.
    const isWithdrawn = settings.requestedCheckpoint !== (isLocal ? "local" : "reliable");
    if (isWithdrawn || result.state !== "stored") return;
    settings.checkpointed = checkpoint;
    settings.requestedCheckpoint = "no";
    // Until it is resolved, a call site holds stack frames, and through them the handles of other RDDs.
    for (const each of [site, node.site]) void each.place;
    void this.#stored.apply(result, isLocal ? "localCheckpointWritten" : "checkpointWritten");
  }

  async #saveFiles(node: RddNode, site: CallSite, jobs: CheckpointJobs): Promise<Checkpoint> {
    const { directory } = this;
    assert(directory !== undefined, "checkpoint() requires a checkpoint directory");
    await this.#sweepOnce(directory);
    const path = joinPath(joinPath(directory, this.#applicationId), `rdd-${node.id}`);
    await jobs.saveOutput({ node, path, sink: (temporary) => saveObjects(temporary, true), site });
    return { node: checkpointFile(this.#lineage.nodeFactoryAt(site), path), path };
  }

  /** Removes the files of crashed applications. Failing to do so only causes a warning. */
  async #sweepOnce(directory: string): Promise<void> {
    if (isRemote(directory)) return;
    let sweep = this.#directoryToSweep.get(directory);
    if (sweep === undefined) {
      sweep = sweepCheckpoints(absolutePath(directory)).catch((error: unknown) => {
        const why = error instanceof Error ? error.message : String(error);
        warnInProcess(
          "CLEANUP_FAILED",
          `cannot remove the files that an earlier application left in ${directory}: ${why}`,
        );
      });
      this.#directoryToSweep.set(directory, sweep);
    }
    await sweep;
  }

  /** Computes the partitions that the action skipped, so that all partitions are cached. */
  async #cacheAll(node: RddNode, site: CallSite, numPartitions: number, jobs: CheckpointJobs): Promise<Checkpoint> {
    await this.#secured.get(node);
    await jobs.runJobBlocks({ node, sink: count(), site });
    const version = this.#stored.records.of(node).origin?.version ?? 0;
    const reader = cachedOnly(this.#lineage.nodeFactoryAt(site), { rddId: node.id, version, numPartitions });
    return { node: reader, path: undefined };
  }
}
