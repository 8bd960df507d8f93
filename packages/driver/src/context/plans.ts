/** Answers questions about an RDD's partitions and plan, without running the job of an action. */

import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Partitioner } from "@volley/engine/lineage/partitioner.js";
import { sourcesWithFindings } from "@volley/engine/lineage/source-findings.js";
import { StorageLevel } from "@volley/engine/lineage/storage-level.js";
import { collect } from "@volley/engine/operators/actions/collect.js";
import { PARTITIONER_BINDING, partitioningBindings } from "@volley/engine/operators/shuffle/partitioning.js";
import { debugString } from "@volley/engine/plan/debug-string.js";
import { explainJob } from "@volley/engine/plan/explain.js";
import type { ActionOptions, PlanServices } from "@volley/engine/rdd/rdd-context.js";
import type { JobCapture } from "../job/job-capture.js";
import type { JobRunner } from "../job/job-runner.js";
import { formatBytes } from "../observe/units.js";
import type { Driver } from "../runtime/driver.js";
import type { Closures } from "../shared/closures.js";
import type { MetadataStore } from "../stored/metadata-store.js";
import type { RddSettingsTable } from "../stored/rdd-settings.js";
import type { StoredResults } from "../stored/stored-results.js";

interface PlanParts {
  readonly driver: Driver;
  readonly runner: JobRunner;
  readonly closures: Closures;
  readonly settings: RddSettingsTable;
  readonly metadata: MetadataStore;
  readonly stored: StoredResults<JobCapture>;
}

export class Plans implements PlanServices {
  readonly #parts: PlanParts;

  constructor(parts: PlanParts) {
    this.#parts = parts;
  }

  numPartitions(node: RddNode, options?: ActionOptions): Promise<number> {
    this.#parts.driver.assertRunning();
    return this.#parts.runner.numPartitions({ node, site: node.site, options });
  }

  async preferredLocations(node: RddNode, partition: number): Promise<readonly string[]> {
    const { driver, stored } = this.#parts;
    await this.numPartitions(node);
    const version = stored.records.of(node).origin?.version;
    return version === undefined ? [] : driver.blockLocations({ kind: "rdd", rddId: node.id, partition, version });
  }

  shuffleSizes(shuffleId: number, numPartitions: number): number[] | undefined {
    return this.#parts.driver.shuffleSizes(shuffleId, numPartitions);
  }

  splitsOf(source: RddNode): readonly unknown[] {
    return this.#parts.metadata.prepared<unknown[] | undefined>(source) ?? [];
  }

  cachedSizes(node: RddNode): number[] {
    return this.#parts.driver.cachedBlocks(node.id).map(({ bytes }) => bytes);
  }

  isUnchanged(partitioner: Partitioner, site: CallSite): boolean {
    const { closures, driver, stored } = this.#parts;
    const { origin } = stored.records.of(partitioner);
    if (origin === undefined) return true;
    const envelope = closures.addEnvelope([partitioningBindings({ partitioner })[PARTITIONER_BINDING]], () => site);
    driver.releaseEnvelope(envelope.id);
    return origin.capture.hasPlacedWith(partitioner, { envelope, index: 0 });
  }

  async explain(node: RddNode): Promise<string> {
    this.#parts.driver.assertRunning();
    const job = await this.#parts.runner.explain({ node, sink: collect(), site: new CallSite("explain") });
    const sentences: string[] = [];
    for (const [source, findings] of sourcesWithFindings(node)) {
      const sentence = await findings();
      if (sentence !== undefined) sentences.push(`${source.site}: ${sentence}`);
    }
    return explainJob(job, sentences);
  }

  async toDebugString(node: RddNode): Promise<string> {
    const { metadata, settings } = this.#parts;
    await this.numPartitions(node);
    return debugString(node, {
      numPartitions: (at) => metadata.numPartitions(at),
      name: (at) => settings.of(at).name,
      persistence: (at) => describePersistence(settings.of(at).storageLevel),
      storage: (at) => this.#describeStorage(at),
      checkpoint: (at) => metadata.checkpoint(at),
    });
  }

  #describeStorage(node: RddNode): string | undefined {
    const { driver, stored } = this.#parts;
    if (stored.cacheLevel(node) === StorageLevel.NONE) return undefined;
    const blocks = driver.cachedBlocks(node.id);
    if (blocks.length === 0) return undefined;
    const sum = (where: "memory" | "disk") =>
      blocks.reduce((total, block) => total + (block.where === where ? block.bytes : 0), 0);
    return `CachedPartitions: ${blocks.length}; MemorySize: ${formatBytes(sum("memory"))}; DiskSize: ${formatBytes(sum("disk"))}`;
  }
}

function describePersistence(level: StorageLevel): string {
  if (level === StorageLevel.NONE) return "";
  const where = [level.useDisk ? "Disk" : undefined, level.useMemory ? "Memory" : undefined].filter(
    (text) => text !== undefined,
  );
  return `${where.join(" ")} Serialized ${level.replication}x Replicated`;
}
