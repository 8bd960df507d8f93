/**
 * After the first action on an RDD marked for checkpointing, saves its rows and truncates its lineage (Spark's
 * doCheckpoint). A reliable checkpoint is a directory committed like any saved output. A local checkpoint consists of
 * the cached partitions themselves.
 */

import { parentsFirst } from "@volley/engine/compiler/lineage-traversal.js";
import { assert } from "@volley/engine/lib/assert.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { NodeFactory, RddNode } from "@volley/engine/lineage/node.js";
import { count } from "@volley/engine/operators/actions/count.js";
import { saveObjects } from "@volley/engine/operators/actions/save-objects.js";
import { cachedOnly } from "@volley/engine/operators/narrow/cached-only.js";
import { checkpointFile } from "@volley/engine/operators/sources/files.js";
import type { JobRequest, RddSettings, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import { joinPath } from "@volley/storage/listing/input-paths.js";
import { dirname } from "@volley/storage/paths.js";
import type { LineageTruncator } from "./lineage-truncator.js";

export interface CheckpointHost {
  /** `<directory>/<application>`; undefined when no directory is set. */
  readonly directory: () => string | undefined;
  settingsOf(node: RddNode): RddSettings;
  nodeFactoryAt(site: CallSite): NodeFactory;
  numPartitions(node: RddNode): Promise<number>;
  run(request: JobRequest): Promise<unknown>;
  save(request: SaveRequest): Promise<void>;
  /** Tells the scheduler that the node's cached partitions no longer have a lineage to be recomputed from. */
  cut(node: RddNode): void;
  readonly truncator: LineageTruncator;
  /** Removes files that crashed applications left in the shared checkpoint directory. */
  sweep(root: string): Promise<void>;
}

export class Checkpoints {
  readonly #host: CheckpointHost;
  /** Nodes marked for checkpointing. While this is empty, jobs skip the lineage search. */
  readonly #requested = new Set<WeakRef<RddNode>>();
  readonly #inProgress = new WeakMap<RddNode, Promise<void>>();
  /** For local checkpoints: resolves when executors no longer drop the partitions that were already cached. */
  readonly #secured = new WeakMap<RddNode, Promise<void>>();
  readonly #swept = new Map<string, Promise<void>>();

  constructor(host: CheckpointHost) {
    this.#host = host;
  }

  /** A local checkpoint relies on the cached partitions only after `secured` has resolved. */
  ask(node: RddNode, secured?: Promise<void>): void {
    this.#requested.add(new WeakRef(node));
    if (secured !== undefined) this.#secured.set(node, secured);
  }

  /** Writes the requested checkpoints in the lineage of `root`, after a job on `root` has finished. */
  async afterJob(root: RddNode): Promise<void> {
    this.#host.truncator.truncatePending();
    if (this.#requested.size === 0) return;
    for (const reference of this.#requested) {
      if (reference.deref() === undefined) this.#requested.delete(reference);
    }
    const settings = (node: RddNode) => this.#host.settingsOf(node);
    // Stop at checkpoints, because they cut off their ancestors.
    const isEnd = (node: RddNode) =>
      settings(node).checkpointed !== undefined || settings(node).requestedCheckpoint !== "no";
    const nodes = parentsFirst([root], (node) => (isEnd(node) ? [] : node.inputs));
    for (const node of nodes) {
      if (settings(node).checkpointed !== undefined || settings(node).requestedCheckpoint === "no") continue;
      let writing = this.#inProgress.get(node);
      // The job that writes the checkpoint also gets here, and must not wait for itself.
      if (writing !== undefined) continue;
      writing = this.#write(node).finally(() => this.#inProgress.delete(node));
      this.#inProgress.set(node, writing);
      await writing;
    }
  }

  async #write(node: RddNode): Promise<void> {
    const { settingsOf, numPartitions } = this.#host;
    const settings = settingsOf(node);
    const site = new CallSite("checkpoint");
    const partitions = await numPartitions(node);
    const { replacement, path } =
      settings.requestedCheckpoint === "local"
        ? await this.#local(node, site, partitions)
        : await this.#reliable(node, site);
    assert((await numPartitions(replacement)) === partitions, "a checkpoint has the partitions of its RDD");
    // If the RDD was unpersisted in the meantime, there is no stored data to replace it with.
    if (settings.requestedCheckpoint !== "no") settings.checkpointed = { node: replacement, path };
    settings.requestedCheckpoint = "no";
    for (const reference of this.#requested) {
      if (reference.deref() === node) this.#requested.delete(reference);
    }
    // Until it is resolved, a call site holds stack frames, and through them the handles of other RDDs.
    for (const each of [site, node.site]) void each.place;
    if (settings.checkpointed !== undefined) this.#host.truncator.checkpointed(node);
  }

  async #reliable(node: RddNode, site: CallSite): Promise<{ replacement: RddNode; path: string }> {
    const directory = this.#host.directory();
    assert(directory !== undefined, "checkpoint() requires a checkpoint directory");
    await this.#sweepOnce(dirname(directory));
    const path = joinPath(directory, `rdd-${node.id}`);
    await this.#host.save({ node, path, sink: (temporary) => saveObjects(temporary, true), site });
    return { replacement: checkpointFile(this.#host.nodeFactoryAt(site), path), path };
  }

  /** Failing to clean up after other applications only causes a warning. */
  #sweepOnce(root: string): Promise<void> {
    let swept = this.#swept.get(root);
    if (swept === undefined) {
      swept = this.#host.sweep(root).catch((error: unknown) => {
        const why = error instanceof Error ? error.message : String(error);
        process.emitWarning(`cannot remove the files that an earlier application left in ${root}: ${why}`);
      });
      this.#swept.set(root, swept);
    }
    return swept;
  }

  /** Computes the partitions that the action skipped, so that all partitions are cached. */
  async #local(node: RddNode, site: CallSite, partitions: number): Promise<{ replacement: RddNode; path: undefined }> {
    await this.#secured.get(node);
    await this.#host.run({ node, sink: count(), site });
    this.#host.cut(node);
    return { replacement: cachedOnly(this.#host.nodeFactoryAt(site), node.id, partitions), path: undefined };
  }
}
