/**
 * Where an action of an RDD enters the driver. Each method runs a job (job-runner.ts), decodes the blocks that its tasks
 * return, and then writes the checkpoints that were requested in its lineage.
 */

import { decodeRows } from "@volley/engine/columnar/block-reader.js";
import type { ClassRegistry } from "@volley/engine/columnar/types.js";
import type { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { checkedAt } from "@volley/engine/lib/call-sites/call-site-errors.js";
import type { RddNode } from "@volley/engine/lineage/node.js";
import type { Formats } from "@volley/engine/rdd/file-formats.js";
import type { JobRequest, JobServices, SaveRequest } from "@volley/engine/rdd/rdd-context.js";
import type { SaveResult } from "@volley/engine/rdd/save-result.js";
import type { DriverFileSystem } from "@volley/storage/driver-file-system.js";
import type * as Arrow from "apache-arrow";
import type { Driver } from "../runtime/driver.js";
import type { CheckpointJobs, Checkpoints } from "../stored/checkpoints.js";
import type { ActionFailures, JobRunner } from "./job-runner.js";
import { ResultDecoder } from "./result-decoder.js";
import { runSave } from "./run-save.js";

/** The modules that are loaded on first use. */
export interface LazyModules {
  readonly formats: () => Formats;
  /** Loads the ES module build of `apache-arrow`, or returns undefined if the application is CommonJS. */
  readonly importArrow: () => Promise<typeof Arrow> | undefined;
}

interface ActionParts {
  readonly driver: Driver;
  readonly runner: JobRunner;
  readonly checkpoints: Checkpoints;
  readonly classes: ClassRegistry;
  readonly fileSystem: DriverFileSystem;
  readonly modules: LazyModules;
  readonly events: ActionFailures;
  readonly stored: { prunedShuffles(): readonly RddNode[] };
}

export class Actions implements JobServices, CheckpointJobs {
  readonly #parts: ActionParts;

  constructor(parts: ActionParts) {
    this.#parts = parts;
  }

  /** Runs the job of most actions, such as `collect` and `count`. */
  async runJob(request: JobRequest): Promise<readonly (readonly unknown[])[]> {
    const decode = (bytes: Uint8Array) => this.decodeResult(bytes, request.site);
    // An explicit list may name a partition twice, and each occurrence needs its own copy of the rows.
    if (request.partitions !== undefined) return (await this.runJobBlocks(request)).map(decode);
    const results = new ResultDecoder(decode);
    const partitions = await this.#run(request, (partition, bytes) => results.add(partition, bytes));
    return partitions.map((partition) => results.take(partition));
  }

  async #run(
    request: JobRequest,
    onResult: (partition: number, bytes: Uint8Array) => void,
  ): Promise<readonly number[]> {
    const { driver, runner, checkpoints } = this.#parts;
    driver.assertRunning();
    const partitions = await runner.run(request, onResult);
    await checkpoints.afterJob(request.node, this);
    return partitions;
  }

  decodeResult(bytes: Uint8Array, site: CallSite): unknown[] {
    return checkedAt(site, () => decodeRows(bytes, this.#parts.classes));
  }

  async runJobBlocks(request: JobRequest): Promise<readonly Uint8Array[]> {
    const results = new Map<number, Uint8Array>();
    const partitions = await this.#run(request, (partition, bytes) => results.set(partition, bytes));
    return partitions.map((partition) => results.get(partition) as Uint8Array);
  }

  async runJobEach(
    request: JobRequest,
    onResult: (partition: number, rows: readonly unknown[]) => void,
  ): Promise<void> {
    const each = { ...request, isFinal: true };
    await this.#run(each, (partition, bytes) => onResult(partition, this.decodeResult(bytes, request.site)));
  }

  async runJobAsTable(request: JobRequest, schema: unknown, rdd: object): Promise<Arrow.Table> {
    const { formats, importArrow } = this.#parts.modules;
    // The job is submitted at once, because that captures its variables, but starts only if the schema is valid.
    const source = { rdd, site: request.site, signal: request.options?.signal };
    const builder = formats().tableBuilder(schema, importArrow, source);
    const [build, blocks] = await Promise.all([builder, this.runJobBlocks({ ...request, after: builder })]);
    const decode = (bytes: Uint8Array) => this.decodeResult(bytes, request.site);
    function* partitions(): Generator<unknown[]> {
      for (const block of blocks) yield decode(block);
    }
    return checkedAt(request.site, () => build(partitions));
  }

  saveOutput(request: SaveRequest): Promise<SaveResult> {
    const { driver, fileSystem, events, stored } = this.#parts;
    return runSave(request, this, driver, fileSystem, () => stored.prunedShuffles()).catch((error: unknown) => {
      events.actionFailed(request.site, error);
      throw error;
    });
  }

  numPartitions(request: Omit<JobRequest, "sink">): Promise<number> {
    this.#parts.driver.assertRunning();
    return this.#parts.runner.numPartitions(request);
  }

  slotCount(): number {
    return this.#parts.driver.executors().reduce((sum, { slots }) => sum + slots, 0);
  }
}
