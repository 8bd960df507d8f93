/** Methods that store computed partitions: caching, persistence and checkpoints. */

import { checkOptions, type OptionRule, SIGNAL_RULE } from "../lib/arguments/check-options.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { StorageLevel, withDisk } from "../lineage/storage-level.js";
import { throwInvalid } from "./arguments.js";
import type { RDD } from "./rdd.js";
import { derive, RddBase } from "./rdd-base.js";
import type { DurableOptions } from "./rdd-context.js";
import { directoryPath } from "./saving.js";

const REVISION_RULE: OptionRule = [(value) => typeof value === "string" && value !== "", "a non-empty string"];

function requireLevel(level: unknown): asserts level is StorageLevel {
  const known = Object.values(StorageLevel);
  if (known.includes(level as StorageLevel)) return;
  throwInvalid(`persist takes a StorageLevel: one of ${known.map(({ name }) => `StorageLevel.${name}`).join(", ")}`);
}

export abstract class Persistence<T> extends RddBase {
  /**
   * Caches the partitions in executor memory once an action has computed them. Equivalent to
   * `persist(StorageLevel.MEMORY_ONLY)`. Returns this RDD.
   *
   * @example const links = lines.map(parse).cache()
   * @see Spark's RDD.cache
   */
  cache(): RDD<T> {
    return this.persist(StorageLevel.MEMORY_ONLY);
  }

  /**
   * Stores the partitions at the given storage level once an action has computed them. Returns this RDD. A partition
   * has one value for as long as it is stored: concurrent tasks wait for the first computation and use its result.
   *
   * @example rows.persist(StorageLevel.MEMORY_AND_DISK)
   * @throws STORAGE_LEVEL_SET if a different level is already set; call `unpersist` first
   * @see Spark's RDD.persist
   */
  persist(level: StorageLevel = StorageLevel.MEMORY_ONLY): RDD<T> {
    requireLevel(level);
    this.services.assertRunning();
    const settings = this.services.lineage.settingsOf(this.node);
    const self = this as unknown as RDD<T>;
    if (settings.storageLevel === level) return self;
    if (settings.storageLevel !== StorageLevel.NONE) {
      throwInvalid(
        `this RDD already has the storage level ${settings.storageLevel.name}; await unpersist() before setting ${level.name}`,
        "STORAGE_LEVEL_SET",
      );
    }
    settings.storageLevel = level;
    if (level !== StorageLevel.NONE) this.services.persistence.onPersisted(this.node, this);
    return self;
  }

  /**
   * Clears the storage level and removes the cached partitions from all executors, then resolves with this RDD.
   *
   * RDDs that were derived before the call keep their rows. An action on this RDD, or on one that is derived from it later,
   * reads the variables again and draws new random numbers. A local checkpoint has no other copy of its rows, so its
   * partitions stay until no RDD that needs them is reachable. See docs/guide/caching.md.
   *
   * @example await links.unpersist()
   * @see Spark's RDD.unpersist
   */
  async unpersist(): Promise<RDD<T>> {
    const settings = this.services.lineage.settingsOf(this.node);
    settings.storageLevel = StorageLevel.NONE;
    if (settings.requestedCheckpoint === "local") settings.requestedCheckpoint = "no";
    await this.services.persistence.unpersist(this.node);
    return this as unknown as RDD<T>;
  }

  /**
   * Returns the storage level set by `cache` or `persist`, or StorageLevel.NONE if there is none.
   *
   * @example links.getStorageLevel() === StorageLevel.MEMORY_ONLY
   * @see Spark's RDD.getStorageLevel
   */
  getStorageLevel(): StorageLevel {
    return this.services.lineage.settingsOf(this.node).storageLevel;
  }

  /**
   * Marks this RDD for checkpointing. After the next action on it, its rows are written to the checkpoint directory,
   * its lineage is truncated, and later jobs read the files. Persist the RDD as well, or it is computed twice.
   *
   * @example vc.setCheckpointDir("checkpoints"); ranks.cache().checkpoint(); await ranks.count()
   * @throws CHECKPOINT_DIR_UNSET
   * @see Spark's RDD.checkpoint
   */
  checkpoint(): void {
    this.services.assertRunning();
    if (this.services.persistence.checkpointDir === undefined)
      throwInvalid("call setCheckpointDir before checkpoint()", "CHECKPOINT_DIR_UNSET");
    const settings = this.services.lineage.settingsOf(this.node);
    if (settings.checkpointed !== undefined) return;
    settings.requestedCheckpoint = "reliable";
    this.services.persistence.onCheckpointRequested(this.node);
  }

  /**
   * Marks this RDD for local checkpointing, which truncates its lineage after the next action and stores the rows on
   * the executors. This is faster than `checkpoint`, but the data is lost if an executor is lost. A memory-only storage
   * level is changed to memory and disk, so partitions spill when memory is short. Returns this RDD.
   *
   * @example ranks = ranks.localCheckpoint(); await ranks.count()
   * @see Spark's RDD.localCheckpoint
   */
  localCheckpoint(): RDD<T> {
    this.services.assertRunning();
    const settings = this.services.lineage.settingsOf(this.node);
    const level = withDisk(settings.storageLevel);
    const wasMemoryOnly = settings.storageLevel.useMemory && !settings.storageLevel.useDisk;
    if (settings.storageLevel !== level) {
      settings.storageLevel = level;
      this.services.persistence.onPersisted(this.node, this);
    }
    if (settings.checkpointed === undefined) {
      settings.requestedCheckpoint = "local";
      this.services.persistence.onCheckpointRequested(this.node, wasMemoryOnly);
    }
    return this as unknown as RDD<T>;
  }

  /**
   * Stores the rows in the directory `path`, and resolves with an RDD that reads them, with the same partitions and column
   * types. If an earlier run with the same code and the same inputs has stored some or all of them there, only the rest is
   * computed. If files have changed, and only steps such as `map` and `filter` follow their readers, the rows of the other
   * files are kept. Otherwise all rows are computed again, after a warning that names the first difference and the earlier
   * revision. Accumulators also get what the reused partitions added. Rows follow the rules of `saveAsObjectFile`, and Volley
   * never removes any. Not in Spark.
   *
   * `revision` identifies the code, and defaults to a fingerprint of what executors receive. Single partitions are kept if
   * the RDD comes from files, tables, `range`, `parallelize` or other durable RDDs without a shuffle. Any other RDD is
   * stored whole or not at all. See docs/recipes/nightly-job.md.
   *
   * @example const squares = await vc.range(0, 100).map((x) => x * x).durable("out/squares")
   * @throws OUTPUT_EXISTS if the directory has files that `durable` did not write
   * @throws FILE_DAMAGED from an action of the result, if a stored file is incomplete or belongs elsewhere
   * @experimental
   */
  async durable(path: string | URL, options: DurableOptions = {}): Promise<RDD<T>> {
    const directory = directoryPath(path, "durable");
    checkOptions(options, "durable", { signal: SIGNAL_RULE, revision: REVISION_RULE });
    const site = new CallSite("durable");
    const { revision, signal } = options;
    const request = { node: this.node, site, options: { signal }, path: directory, revision };
    const stored = await this.services.files.durable(request);
    return derive(this, site, () => stored);
  }

  /**
   * Whether a checkpoint has been written.
   *
   * @see Spark's RDD.isCheckpointed
   */
  get isCheckpointed(): boolean {
    return this.services.lineage.settingsOf(this.node).checkpointed !== undefined;
  }

  /**
   * Returns the checkpoint's directory, or undefined if the checkpoint is local or has not been written yet.
   *
   * @example ranks.getCheckpointFile()
   * @see Spark's RDD.getCheckpointFile
   */
  getCheckpointFile(): string | undefined {
    return this.services.lineage.settingsOf(this.node).checkpointed?.path;
  }
}
