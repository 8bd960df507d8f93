/**
 * Reports finished tasks and block changes to the driver, in order. A report is sent immediately if this executor has
 * no tasks left or other tasks are waiting for its slots, and otherwise after a short delay. Events during that delay,
 * or while a report is in flight, are batched into the next report. A report is retried with the same sequence number
 * until the driver acknowledges it.
 *
 * If tasks finish before their launch request is answered, their report is piggybacked on the response, which saves a
 * request.
 */

import { type CallNode, CallTree } from "@volley/engine/lib/call-tree.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import { OutputLimiter } from "@volley/engine/lib/text/output-limiter.js";
import type {
  BlockChange,
  LateFailure,
  LockRelease,
  OutputMove,
  ReportRequest,
  TaskEnd,
  TaskProgressReport,
} from "@volley/engine/wire/messages.js";
import { shiftFrames } from "@volley/engine/wire/shift-frames.js";
import type { DriverClient } from "./driver-client.js";

/**
 * Result bytes per report. Several large messages are as fast as one huge one, and both sides buffer whole messages.
 */
const REPORT_FRAME_BYTES_MAX = 8 << 20;
const REPORT_TASKS_MAX = 5_000;
/** The characters of task output that an executor may send at once, and that it keeps while the driver is busy. */
const OUTPUT_BURST = 512 << 10;
const RETRY_AFTER_MS = 100;
/** How long other events wait while tasks run, which often end right after them. */
const BATCH_DELAY_MS = 2;
/**
 * How long results wait while the slots have a backlog, or run the last tasks. A report and a launch for each short task
 * would take the main thread about as long as the task takes its slot.
 */
const BACKLOG_DELAY_MS = 100;
/**
 * How long a launch response waits for its tasks' results. The driver can send this executor nothing else meanwhile.
 */
const PIGGYBACK_WAIT_MS = 10;

/** Frame indices are relative to this task. The reporter shifts them to the task's position in the report. */
export interface TaskReport {
  readonly end: TaskEnd;
  readonly frames: readonly Uint8Array[];
}

export interface Report {
  readonly request: ReportRequest;
  readonly frames: readonly Uint8Array[];
}

export interface ReporterIdentity {
  readonly executorId: string;
  readonly incarnation: string;
}

export interface ReporterHost {
  status(): NonNullable<ReportRequest["status"]>;
  /** Whether other tasks here have yet to finish, and no tasks are waiting for their slots. */
  expectsMoreResults(): boolean;
  /** Whether so many tasks are queued here that the slots stay busy without new ones. */
  hasBacklog(): boolean;
  /** Called when the driver has rejected this executor or has been unreachable for too long. */
  driverGone(error: VolleyError): void;
}

/** `unregistered -> waiting <-> sending`, and from each of them to `stopped`. Only `waiting` has a timer. */
type State =
  | { readonly kind: "unregistered" | "sending" | "stopped" }
  | { readonly kind: "waiting"; readonly untilMs: number; readonly cancel: () => void };

export class Reporter {
  readonly #client: DriverClient;
  readonly #identity: ReporterIdentity;
  readonly #host: ReporterHost;
  /** How long the driver may be unresponsive. Undefined while its process is known to be alive. */
  readonly #silenceMaxMs: () => number | undefined;
  #tasks: TaskReport[] = [];
  #blocks: BlockChange[] = [];
  #moved: OutputMove[] = [];
  #released: LockRelease[] = [];
  readonly #profiles = new Map<number, CallTree>();
  #progress: TaskProgressReport[] = [];
  #lateFailures: LateFailure[] = [];
  #output = "";
  readonly #outputLimiter = new OutputLimiter(OUTPUT_BURST);
  /** The limiter's clock, which stands still while too much output is waiting. */
  #outputTime = 0;
  /** The decommissioning deadline, as a `performance.now()` timestamp. */
  #decommissionDeadline: number | undefined;
  /** Called when the driver has acknowledged that this executor is exiting. */
  #onExitAcknowledged: (() => void) | undefined;
  #state: State = { kind: "unregistered" };
  #registration = { epoch: 0, heartbeatIntervalMs: 0 };
  #seq = 0;
  /** The first report from this `performance.now()` timestamp on carries the executor's status. */
  #heartbeatDueMs = 0;
  /** Resolves the launch response that is waiting for the next report. */
  #resolvePiggyback: ((report: Report | undefined) => void) | undefined;
  /** The last piggybacked report, kept until the driver acknowledges it. */
  #piggybacked: Report | undefined;

  constructor(
    client: DriverClient,
    identity: ReporterIdentity,
    host: ReporterHost,
    silenceMaxMs: () => number | undefined,
  ) {
    this.#client = client;
    this.#identity = identity;
    this.#host = host;
    this.#silenceMaxMs = silenceMaxMs;
  }

  /** Starts reporting, once the executor has registered with the driver. */
  start(epoch: number, heartbeatIntervalMs: number): void {
    this.#registration = { epoch, heartbeatIntervalMs };
    this.#heartbeatDueMs = performance.now() + heartbeatIntervalMs;
    if (this.#state.kind === "unregistered") this.#flush();
  }

  /** Resolves with a report to piggyback on a launch response, if all tasks finish within `PIGGYBACK_WAIT_MS`. */
  piggybackReport(): Promise<Report | undefined> {
    if (this.#piggybacked !== undefined) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.#resolvePiggyback = resolve;
      setTimeout(() => {
        if (this.#resolvePiggyback === resolve) this.#piggyback(undefined);
      }, PIGGYBACK_WAIT_MS);
    });
  }

  /** Acknowledges all reports below `seq`. A piggybacked report not covered by this was lost and is sent again. */
  acknowledge(seq: number): void {
    if (this.#piggybacked === undefined) return;
    if (this.#piggybacked.request.seq < seq) this.#piggybacked = undefined;
    else this.#heartbeat();
  }

  #heartbeat(): void {
    this.#heartbeatDueMs = 0;
    if (this.#state.kind === "waiting") this.#flush();
  }

  task(report: TaskReport): void {
    this.#tasks.push(report);
    const mayWait = this.#host.hasBacklog() || this.#host.expectsMoreResults();
    if (report.end.outcome === "succeeded" && mayWait) this.#flushWithin(BACKLOG_DELAY_MS);
    else this.#flushSoon();
  }

  block(change: BlockChange): void {
    this.#blocks.push(change);
    this.#flushSoon();
  }

  /** Marks this executor as decommissioning in all further reports, so that the driver stops using its slots. */
  leaving(graceMs: number): void {
    this.#decommissionDeadline = performance.now() + graceMs;
    this.#heartbeat();
  }

  released(release: LockRelease): void {
    this.#released.push(release);
    this.#flushSoon();
  }

  failedLate(late: LateFailure): void {
    this.#lateFailures.push(late);
    this.#flushWithin(0);
  }

  /** Output is sent no later than the end of the task that printed it. */
  output(text: string): void {
    if (this.#output.length < OUTPUT_BURST) this.#outputTime = performance.now();
    this.#output += this.#outputLimiter.take(text, this.#outputTime);
    this.#flushSoon();
  }

  /** Replaces any progress that has not been sent yet. */
  progress(reports: TaskProgressReport[]): void {
    this.#progress = reports;
    this.#flushWithin(BACKLOG_DELAY_MS);
  }

  /** The profile is sent with the end of its task. */
  profile(stageId: number, nodes: readonly CallNode[]): void {
    this.#profiles.set(stageId, (this.#profiles.get(stageId) ?? new CallTree()).merge(nodes));
  }

  moved(move: OutputMove): void {
    this.#moved.push(move);
    this.#flushSoon();
  }

  /** Resolves when all pending events have been delivered and the driver knows that this executor is exiting. */
  left(): Promise<void> {
    return new Promise((resolve) => {
      this.#onExitAcknowledged = resolve;
      this.#flushWithin(0);
    });
  }

  stop(): void {
    this.#enter({ kind: "stopped" });
  }

  #flushSoon(): void {
    this.#flushWithin(this.#host.expectsMoreResults() ? BATCH_DELAY_MS : 0);
  }

  /** In any other state than `waiting`, the next transition sends what has been collected. */
  #flushWithin(delayMs: number): void {
    const state = this.#state;
    if (state.kind === "waiting" && performance.now() + delayMs < state.untilMs) this.#wait(delayMs);
  }

  #wait(delayMs: number): void {
    const cancel = after(delayMs, () => this.#flush());
    this.#enter({ kind: "waiting", untilMs: performance.now() + delayMs, cancel });
  }

  #enter(state: State): void {
    if (this.#state.kind === "waiting") this.#state.cancel();
    this.#state = state;
  }

  /** Sends the next report, or waits for the next heartbeat if there is nothing to report. */
  #flush(): void {
    if (this.#hasNews && this.#resolvePiggyback !== undefined) {
      const fits = !this.#host.expectsMoreResults() && this.#decommissionDeadline === undefined;
      this.#piggyback(fits ? this.#compose() : undefined);
    }
    if (!this.#hasNews) return this.#wait(this.#heartbeatDueMs - performance.now());
    this.#enter({ kind: "sending" });
    this.#send().then(
      () => {
        if (this.#state.kind === "sending") this.#flush();
      },
      (error: unknown) => {
        if (this.#state.kind === "stopped") return;
        this.stop();
        const gone = VolleyError.is(error) ? error : new VolleyError("INTERNAL", String(error), { cause: error });
        this.#host.driverGone(gone);
      },
    );
  }

  get #hasNews(): boolean {
    if (this.#onExitAcknowledged !== undefined || performance.now() >= this.#heartbeatDueMs) return true;
    return [
      this.#tasks,
      this.#blocks,
      this.#moved,
      this.#released,
      this.#progress,
      this.#lateFailures,
      this.#output,
    ].some(({ length }) => length > 0);
  }

  #piggyback(report: Report | undefined): void {
    this.#piggybacked = report ?? this.#piggybacked;
    this.#resolvePiggyback?.(report);
    this.#resolvePiggyback = undefined;
  }

  async #send(): Promise<void> {
    const report = this.#compose();
    // The piggybacked report is unacknowledged, so resend it first to keep reports in order.
    if (this.#piggybacked !== undefined) await this.#deliver(this.#piggybacked);
    this.#piggybacked = undefined;
    await this.#deliver(report);
    if (report.request.leaving?.hasLeft === true) this.#finishExit();
  }

  #compose(): Report {
    const { epoch, heartbeatIntervalMs } = this.#registration;
    const isHeartbeat = performance.now() >= this.#heartbeatDueMs;
    if (isHeartbeat) this.#heartbeatDueMs = performance.now() + heartbeatIntervalMs;
    const { tasks, frames } = this.#takeTasks();
    const deadline = this.#decommissionDeadline;
    const hasLeft = this.#onExitAcknowledged !== undefined && this.#tasks.length === 0;
    const request: ReportRequest = {
      ...this.#identity,
      epoch,
      seq: this.#seq++,
      tasks,
      blocks: this.#blocks,
      ...(isHeartbeat ? { status: this.#host.status() } : {}),
      ...(this.#moved.length > 0 ? { moved: this.#moved } : {}),
      ...(this.#released.length > 0 ? { released: this.#released } : {}),
      ...(this.#progress.length > 0 ? { progress: this.#progress } : {}),
      ...(this.#lateFailures.length > 0 ? { lateFailures: this.#lateFailures.splice(0) } : {}),
      ...(this.#output === "" ? {} : { output: this.#output }),
      ...(this.#profiles.size === 0
        ? {}
        : { profiles: Array.from(this.#profiles, ([stageId, { nodes }]) => ({ stageId, nodes })) }),
      ...(deadline === undefined
        ? {}
        : { leaving: { graceMs: Math.max(0, Math.round(deadline - performance.now())), hasLeft } }),
    };
    this.#blocks = [];
    this.#moved = [];
    this.#released = [];
    this.#progress = [];
    this.#profiles.clear();
    this.#output = "";
    return { request, frames };
  }

  async #deliver({ request, frames }: Report): Promise<void> {
    const firstTry = performance.now();
    while (this.#state.kind !== "stopped") {
      try {
        await this.#client.report(request, frames);
        return;
      } catch (error) {
        const silence = this.#silenceMaxMs();
        const timedOut = silence !== undefined && performance.now() - firstTry > silence;
        if (!VolleyError.is(error, "FETCH_FAILED") || timedOut) throw error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_AFTER_MS));
      }
    }
  }

  #finishExit(): void {
    this.stop();
    this.#onExitAcknowledged?.();
  }

  #takeTasks(): { tasks: TaskEnd[]; frames: Uint8Array[] } {
    const tasks: TaskEnd[] = [];
    const frames: Uint8Array[] = [];
    let bytes = 0;
    let taken = 0;
    for (const report of this.#tasks) {
      if (tasks.length === REPORT_TASKS_MAX || (tasks.length > 0 && bytes > REPORT_FRAME_BYTES_MAX)) break;
      tasks.push(shiftFrames(report.end, frames.length));
      frames.push(...report.frames);
      for (const frame of report.frames) bytes += frame.byteLength;
      taken++;
    }
    this.#tasks = this.#tasks.slice(taken);
    return { tasks, frames };
  }
}

/** Returns a function that cancels the call. A timer would wait a millisecond even for no delay. */
function after(delayMs: number, call: () => void): () => void {
  if (delayMs > 0) {
    const timer = setTimeout(call, delayMs);
    return () => clearTimeout(timer);
  }
  const immediate = setImmediate(call);
  return () => clearImmediate(immediate);
}
