/** Turns the ends of tasks into scheduler events, and fetches the results that are too large for a report. */

import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import { blockName } from "@volley/engine/wire/block-id.js";
import type { TaskEnd } from "@volley/engine/wire/messages.js";
import { decodeSegmentIndex } from "@volley/engine/wire/segment-index.js";
import type { TaskDescription } from "../../core/events.js";
import type { QueuedEvent } from "../core-loop.js";
import type { ExecutorLink } from "../executors/executor-link.js";

import type { ServicesDependencies } from "./dependencies.js";

/** The limit on concurrent result fetches across all executors, since each result may be large. */
const RESULT_FETCHES_MAX = 8;

type Succeeded = TaskEnd & { outcome: "succeeded" };

export class TaskResults {
  readonly #dependencies: ServicesDependencies;
  readonly #fetchQueue: (() => Promise<void>)[] = [];
  #fetching = 0;

  constructor(dependencies: ServicesDependencies) {
    this.#dependencies = dependencies;
  }

  /** Appends the task's event to `events`, or posts it later if the result must be fetched first. */
  taskEnded(link: ExecutorLink, end: TaskEnd, frames: readonly Uint8Array[], events: QueuedEvent[]): void {
    const { executorId, incarnation } = link.identity;
    const task = link.taskDescriptions.get(end.taskId);
    const now = this.#dependencies.now();
    const common = { executorId, incarnation, taskId: end.taskId, now };
    if (end.outcome === "killed") {
      link.taskDescriptions.delete(end.taskId);
      events.push({ event: { type: "taskKilled", ...common } });
    } else if (end.outcome === "failed") {
      link.taskDescriptions.delete(end.taskId);
      const { runMs, metrics, taskId } = end;
      events.push({
        event: { type: "taskFailed", ...common, failure: end.failure as Failure },
        end: { taskId, runMs, metrics },
      });
    } else if (end.result.at === "executor") {
      this.#fetchResult(link, end, end.result.bytes, task, frames);
    } else {
      link.taskDescriptions.delete(end.taskId);
      const result = end.result.at === "frame" ? frameOf(frames, end.result.frame) : undefined;
      const job = result === undefined ? undefined : this.#dependencies.jobs.jobOfResult(task);
      if (job !== undefined && result !== undefined) this.#dependencies.jobs.countResult(job, result.byteLength);
      events.push(this.#succeeded(link, end, result, frames));
    }
  }

  #succeeded(
    link: ExecutorLink,
    end: Succeeded,
    result: Uint8Array | undefined,
    frames: readonly Uint8Array[],
  ): QueuedEvent {
    const { executorId, incarnation } = link.identity;
    const { taskId, runMs, metrics, frequentKey, warnings, findings, keyTypes } = end;
    const mapOutput = end.mapOutput && {
      ...end.mapOutput,
      ...decodeSegmentIndex(frameOf(frames, end.mapOutput.index).buffer),
    };
    const accumulators = end.accumulators === undefined ? undefined : frameOf(frames, end.accumulators);
    return {
      event: {
        type: "taskSucceeded",
        executorId,
        incarnation,
        taskId,
        mapOutput,
        runMs,
        now: this.#dependencies.now(),
      },
      end: { taskId, result, accumulators, runMs, metrics, frequentKey, warnings, findings, keyTypes },
    };
  }

  /**
   * Fetches a large result before reporting the task's success to the core. An accepted partition is never recomputed,
   * so its result must not depend on an executor that could die.
   */
  #fetchResult(
    link: ExecutorLink,
    end: Succeeded,
    bytes: number,
    task: TaskDescription | undefined,
    frames: readonly Uint8Array[],
  ): void {
    const { executorId, incarnation } = link.identity;
    const name = blockName({ kind: "result", taskId: end.taskId });
    const job = this.#dependencies.jobs.jobOfResult(task);
    const wanted = job !== undefined && this.#dependencies.jobs.countResult(job, bytes);
    this.#enqueueFetch(async () => {
      let posted: QueuedEvent;
      try {
        const result = wanted ? await link.client.fetchBlock(name, bytes) : undefined;
        posted = this.#succeeded(link, end, result, frames);
      } catch (error) {
        if (!VolleyError.is(error)) throw error;
        if (job !== undefined) job.resultBytes -= bytes;
        const failure: Failure = {
          code: error.code,
          message: error.message,
          details: { executorId, partition: task?.partition, attempt: task?.attempt, stageId: task?.stageId },
        };
        posted = {
          event: {
            type: "taskFailed",
            executorId,
            incarnation,
            taskId: end.taskId,
            failure,
            now: this.#dependencies.now(),
          },
        };
      }
      link.taskDescriptions.delete(end.taskId);
      void link.remove({ blocks: [name] });
      this.#dependencies.post([posted]);
    });
  }

  #enqueueFetch(fetch: () => Promise<void>): void {
    this.#fetchQueue.push(fetch);
    if (this.#fetching < RESULT_FETCHES_MAX) void this.#runFetches();
  }

  async #runFetches(): Promise<void> {
    this.#fetching++;
    try {
      for (let next = this.#fetchQueue.shift(); next !== undefined; next = this.#fetchQueue.shift()) await next();
    } finally {
      this.#fetching--;
    }
  }
}

function frameOf(frames: readonly Uint8Array[], index: number): Uint8Array {
  const frame = frames[index];
  if (frame === undefined) throw new VolleyError("PROTOCOL", `a report names frame ${index} of ${frames.length}`);
  // Copy (Buffer's slice() does not): a small result must not retain the whole report, and its columns need alignment.
  return new Uint8Array(frame);
}
