/** Runs the job of `durable`, and stores its partitions and the notes on them in one directory. */

import { isConditionError } from "@volley/engine/lib/warning-codes.js";
import { saveDurableObjects } from "@volley/engine/operators/actions/save-objects.js";
import type { JobRequest } from "@volley/engine/rdd/rdd-context.js";
import { DREW_RANDOM, READ_PARTITION_ID } from "@volley/engine/runtime/task/task-accumulators.js";
import { CLOUD_REQUESTS_MAX } from "@volley/storage/cloud/cloud-store.js";
import type { DurableDirectory } from "@volley/storage/commit/durable-directory.js";
import type { Actions } from "../job/actions.js";
import type { JobRunner } from "../job/job-runner.js";
import type { Driver } from "../runtime/driver.js";
import type { StoredCounts } from "./stored-counts.js";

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
  readonly #counts: StoredCounts;

  constructor(parts: WriterParts, request: Request, directory: DurableDirectory, counts: StoredCounts) {
    this.#parts = parts;
    this.#request = request;
    this.#directory = directory;
    this.#counts = counts;
  }

  /** Saves all partitions, or none. */
  async writeWhole(): Promise<void> {
    const directory = this.#directory;
    const { runDirectory: path } = directory;
    this.#parts.runner.watchAccumulators(this.#request.action, (updates) => this.#counts.add(updates, undefined));
    const sink = (temporary: string) => saveDurableObjects(temporary, directory.labelOf(path));
    await this.#parts.actions.saveOutput({ ...this.#request, path, sink });
    await this.#counts.store(directory, undefined);
  }

  /** Publishes each partition as soon as its task is accepted. With `areAllByIndex`, none will serve other inputs. */
  async writePartitions(partitions: readonly number[], areAllByIndex: boolean): Promise<void> {
    const { driver, runner, actions } = this.#parts;
    const directory = this.#directory;
    const failed = new AbortController();
    const signal = AbortSignal.any([failed.signal, this.#request.options?.signal ?? []].flat());
    const byIndex = new Set(areAllByIndex ? partitions : []);
    const publish = async (partition: number, row: unknown) => {
      if (failed.signal.aborted) return;
      if (byIndex.has(partition)) await directory.storeNote("by-index", partition, new Uint8Array(0));
      await this.#counts.store(directory, partition);
      await directory.publish(partition, row);
    };
    // Each of these chains publishes one file at a time.
    const chains = Array.from({ length: CLOUD_REQUESTS_MAX }, () => Promise.resolve());
    const onResult = (partition: number, [row]: readonly unknown[]) => {
      this.#counts.add([], partition);
      const published = (chains.shift() as Promise<void>).then(() => publish(partition, row));
      chains.push(published.catch((error: unknown) => failed.abort(error)));
    };
    runner.watchAccumulators(this.#request.action, (updates, partition) => {
      // Without the option `seed`, no two runs draw the same numbers.
      if (updates.some(([id]) => id === READ_PARTITION_ID || (id === DREW_RANDOM && driver.config.seed !== undefined)))
        byIndex.add(partition);
      this.#counts.add(updates, partition);
    });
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
    await cleanUp(driver, directory, directory.closeJob());
    // Some warnings are known only when the job ends, and a rerun that reused its rows would not find them again.
    if (isConditionError(failure)) await directory.withdraw(new Set(partitions));
    throw failure;
  }
}

/** Temporary files do no harm, and the run that completes the directory removes them. */
export async function cleanUp(driver: Driver, directory: DurableDirectory, removal: Promise<void>): Promise<void> {
  await removal.catch((error: Error) => {
    driver.warn("CLEANUP_FAILED", `cannot remove the temporary files in ${directory.path}: ${error.message}`);
  });
}
