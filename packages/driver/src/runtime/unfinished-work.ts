/**
 * What still runs on executors after the driver has had its answer: the rows of a job that has failed, and the writes, requests
 * and timers that tasks did not await. See "Work that a task leaves pending" in docs/guide/tasks.md.
 */

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { BoundedMap } from "@volley/engine/lib/bounded-map.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { Warn, WarningCode } from "@volley/engine/lib/warning-codes.js";
import { ROW_GRACE_MS } from "@volley/engine/runtime/task/task-spec.js";
import type { LateFailure } from "@volley/engine/wire/messages.js";
import { describeRunningRows } from "@volley/engine/wire/running-rows.js";
import { failureReport } from "../errors/failure-report.js";
import { addCutOffRows } from "../errors/print-failure.js";
import type { EventLog } from "../observe/event-log.js";
import type { DriverConfig } from "./driver.js";
import type { ExecutorLink } from "./executors/executor-link.js";
import type { ExecutorRegistry } from "./executors/executor-registry.js";
import type { TaskInspector } from "./executors/task-inspector.js";
import { within } from "./executors/within.js";
import type { JobTable } from "./job-table.js";

const ROW_POLL_MS = 5;
/** Even with a `stopTimeoutMs` of 0, an idle thread needs some time to end. It is also the length of one request. */
const DRAIN_MS = 500;
/** An executor that takes this much longer to reply is frozen or unreachable. */
const REPLY_MS = 1_000;
const WAITING_LOG_MS = 2_000;
const FAILED_JOBS_MAX = 10_000;

interface Dependencies {
  readonly config: Pick<DriverConfig, "stopTimeoutMs" | "mapLocation">;
  readonly registry: ExecutorRegistry;
  readonly inspector: TaskInspector;
  readonly jobs: JobTable;
  readonly events: EventLog;
  readonly warn: Warn;
}

export class UnfinishedWork {
  readonly #dependencies: Dependencies;
  /** For each job that has failed, whether its rows may end. */
  readonly #failedJobIdToIsGraceful = new BoundedMap<number, boolean>(FAILED_JOBS_MAX);
  readonly #dropping = new AbortController();
  #lateError: VolleyError | undefined;

  constructor(dependencies: Dependencies) {
    this.#dependencies = dependencies;
  }

  /** Call it before the kills of the job's tasks are sent. */
  onJobFailed(jobId: number, { code }: VolleyError): void {
    this.#failedJobIdToIsGraceful.set(jobId, code !== "CANCELLED" && code !== "TASK_TIMEOUT");
  }

  letsRowsEnd(jobId: number): boolean {
    return this.#failedJobIdToIsGraceful.get(jobId) === true;
  }

  /** Waits for the rows that a failed job has begun, unless `isInterrupted`. Adds those that are cut off to its error. */
  async awaitRows(jobId: number, error: VolleyError, isInterrupted: () => boolean): Promise<void> {
    const { config, registry, inspector } = this.#dependencies;
    const running = () =>
      [...registry.links()].flatMap((link) => [...link.taskDescriptions.values()].filter((it) => it.jobId === jobId));
    const deadline = performance.now() + (config.stopTimeoutMs ?? ROW_GRACE_MS);
    while (this.letsRowsEnd(jobId) && !isInterrupted() && running().length > 0) {
      if (performance.now() < deadline) {
        await sleep(ROW_POLL_MS);
        continue;
      }
      const stacks = Promise.all(running().map(({ taskId }) => inspector.stacksOf(taskId)));
      const known = (await within(stacks, REPLY_MS)) ? (await stacks).flat() : [];
      if (running().length > 0) addCutOffRows(error, describeRunningRows(known));
      return;
    }
  }

  /** Fails the job if it is still running, and else `stop()`. The failure of a job stands for those of its pending work. */
  onLateFailure({ jobId, failure }: LateFailure): void {
    const { config, jobs, events, registry } = this.#dependencies;
    if (this.#failedJobIdToIsGraceful.has(jobId)) return;
    const job = jobs.get(jobId);
    const message = `work that a task did not await has failed: ${failure.message}\nAwait it, with foreachAsync or mapAsync.`;
    const error =
      failure.details.warning === undefined
        ? failureReport(
            { ...failure, message },
            { action: job?.plan.description ?? "", mapLocation: config.mapLocation },
          )
        : this.#errorOf(failure.details.warning as WarningCode, failure.message);
    if (error === undefined) return;
    if (job !== undefined) return jobs.cancel(job, error);
    // A program that runs for days should not hear of it only at its end.
    if (this.#lateError === undefined && !registry.isStopping)
      events.append({ kind: "log", level: "error", message: error.message });
    this.#lateError ??= error;
  }

  /** Returns the first error that no action has rejected with, once. */
  takeLateError(): VolleyError | undefined {
    const error = this.#lateError;
    this.#lateError = undefined;
    return error;
  }

  /** Makes `finish` return at once, as Node waits for nothing when a signal ends a script. */
  drop(): void {
    this.#dropping.abort();
  }

  /** Waits until the executors have finished the work that tasks left pending, or until a stated `stopTimeoutMs` has passed. */
  async finish(): Promise<void> {
    const { config, registry, warn } = this.#dependencies;
    const { stopTimeoutMs = Number.POSITIVE_INFINITY } = config;
    const { signal } = this.#dropping;
    const dropped = once(signal, "abort");
    const startMs = performance.now();
    let links = [...registry.links()];
    for (let hasLogged = false; links.length > 0 && !signal.aborted;) {
      const replies = Promise.all(links.map((link) => this.#pendingWorkOf(link)));
      await Promise.race([replies, dropped]);
      if (signal.aborted) return;
      const pending = await replies;
      links = links.filter((_, index) => pending[index]?.length !== 0);
      const what = `work that tasks left pending (${[...new Set(pending.flat())].join(", ")})`;
      const waitedMs = performance.now() - startMs;
      if (links.length === 0) return;
      if (waitedMs >= stopTimeoutMs) {
        const remedy = `Await it in the task, with foreachAsync or mapAsync, or remove stopTimeoutMs (${stopTimeoutMs} ms)`;
        const error = this.#errorOf("PENDING_WORK_CUT_OFF", `stop() cut off ${what}. ${remedy}`);
        this.#lateError ??= error;
        return;
      }
      if (hasLogged || waitedMs < WAITING_LOG_MS) continue;
      hasLogged = true;
      warn(
        "WAITING",
        `stop() is waiting for ${what}, as Node would. Await or cancel it in the task, or set stopTimeoutMs`,
      );
    }
  }

  async #pendingWorkOf({ client, identity }: ExecutorLink): Promise<readonly string[]> {
    // The loss of an executor is reported elsewhere.
    const reply = client.drain({ epoch: identity.epoch, waitMs: DRAIN_MS }).catch(() => undefined);
    const { pending = [], lateFailures = [] } = ((await within(reply, DRAIN_MS + REPLY_MS)) && (await reply)) || {};
    for (const late of lateFailures) this.onLateFailure(late);
    return pending;
  }

  /** Returns undefined if the option `warnings` has lowered the condition, which is then logged. */
  #errorOf(code: WarningCode, message: string): VolleyError | undefined {
    try {
      this.#dependencies.warn(code, message);
      return undefined;
    } catch (error) {
      if (VolleyError.is(error)) return error;
      throw error;
    }
  }
}
