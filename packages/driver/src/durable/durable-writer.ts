/** Runs the job of `durable`, and stores its partitions and their bad records in one directory. */

import { isConditionError } from "@volley/engine/lib/warning-codes.js";
import { saveDurableObjects } from "@volley/engine/operators/actions/save-objects.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import { mapBounded } from "@volley/storage/bounded-concurrency.js";
import { CLOUD_REQUESTS_MAX } from "@volley/storage/cloud/cloud-store.js";
import type { DurableContents, DurableDirectory } from "@volley/storage/commit/durable-directory.js";
import type { Actions } from "../job/actions.js";
import type { JobRunner } from "../job/job-runner.js";
import type { Driver } from "../runtime/driver.js";
import type { BadRecordCounts } from "./bad-record-counts.js";

interface WriterParts {
  readonly driver: Driver;
  readonly runner: JobRunner;
  readonly actions: Actions;
}

type Request = JobRequest & { readonly action: object };

export class DurableWriter {
  readonly #parts: WriterParts;
  readonly #request: Request;
  readonly #directory: DurableDirectory;
  readonly #counts: BadRecordCounts;
  /** The partitions whose tasks have run here, and so have updated the accumulators. Undefined stands for all. */
  readonly #counted = new Set<number | undefined>();

  constructor(parts: WriterParts, request: Request, directory: DurableDirectory, counts: BadRecordCounts) {
    this.#parts = parts;
    this.#request = request;
    this.#directory = directory;
    this.#counts = counts;
  }

  /** Saves all partitions, or none. */
  async writeWhole(): Promise<void> {
    const directory = this.#directory;
    const { runDirectory: path } = directory;
    this.#parts.runner.watchAccumulators(this.#request.action, (updates) => {
      this.#counted.add(undefined);
      this.#counts.add(updates, undefined);
    });
    const sink = (temporary: string) => saveDurableObjects(temporary, directory.labelOf(path));
    await this.#parts.actions.saveOutput({ ...this.#request, path, sink });
    await this.#storeBadRecords(undefined);
    await directory.complete(true);
  }

  /** Publishes each partition as soon as its task is accepted. */
  async writePartitions(partitions: readonly number[]): Promise<void> {
    if (partitions.length > 0) await this.#computePartitions(partitions);
    await this.#directory.complete(false);
  }

  async #computePartitions(partitions: readonly number[]): Promise<void> {
    const { driver, runner, actions } = this.#parts;
    const directory = this.#directory;
    const failed = new AbortController();
    const signal = AbortSignal.any([failed.signal, this.#request.options?.signal ?? []].flat());
    const publish = async (partition: number, row: unknown) => {
      if (failed.signal.aborted) return;
      await this.#storeBadRecords(partition);
      await directory.publish(partition, row);
    };
    // Each of these chains publishes one file at a time.
    const chains = Array.from({ length: CLOUD_REQUESTS_MAX }, () => Promise.resolve());
    const onResult = (partition: number, [row]: readonly unknown[]) => {
      this.#counted.add(partition);
      const published = (chains.shift() as Promise<void>).then(() => publish(partition, row));
      chains.push(published.catch((error: unknown) => failed.abort(error)));
    };
    runner.watchAccumulators(this.#request.action, (updates, partition) => this.#counts.add(updates, partition));
    await directory.openJob();
    const withdraw = driver.config.cluster?.files.allowOutput(directory.jobDirectory);
    const sink = saveDurableObjects(directory.jobDirectory, directory.labelOf(directory.path));
    const request = { ...this.#request, sink, partitions, options: { signal } };
    const [job] = await Promise.allSettled([actions.runJobEach(request, onResult)]);
    withdraw?.();
    // The partitions that were finished before a failure are kept too.
    await Promise.all(chains);
    const failure: unknown = failed.signal.reason ?? (job.status === "rejected" ? job.reason : undefined);
    if (failure === undefined) return;
    await this.cleanUp(directory.closeJob());
    // Some warnings are known only when the job ends, and a rerun that reused its rows would not find them again.
    if (isConditionError(failure)) await directory.withdraw(new Set(partitions));
    throw failure;
  }

  async #storeBadRecords(partition: number | undefined): Promise<void> {
    const bytes = this.#counts.take(partition);
    if (bytes !== undefined) await this.#directory.storeBadRecords(partition, bytes);
  }

  /** Reports the bad records of the partitions that other runs have computed. */
  async restoreBadRecords({ withBadRecords }: DurableContents): Promise<void> {
    const reused = withBadRecords.filter((partition) => !this.#counted.has(partition));
    await mapBounded(reused, CLOUD_REQUESTS_MAX, async (partition) => {
      this.#counts.restore(await this.#directory.readBadRecords(partition));
    });
  }

  /** Temporary files do no harm, and the run that completes the directory removes them. */
  async cleanUp(removal: Promise<void>): Promise<void> {
    await removal.catch((error: Error) => {
      const message = `cannot remove the temporary files in ${this.#directory.path}: ${error.message}`;
      this.#parts.driver.warn("CLEANUP_FAILED", message);
    });
  }
}
