/**
 * Tells the driver what happened: ends of tasks and changes of blocks, in the order in which they happened. A report leaves at once when this
 * executor has no task left or others wait for its slots, else within a moment: what happens until then, or while one is under way, goes together into the next. The same
 * message, under the same number, is sent until the driver has answered it.
 *
 * Tasks that take no time have ended before their launch is answered: their report goes with the answer, which spares both ends a request.
 */

import { VolleyError } from "@volley/engine/wire/errors.js";
import type { BlockChange, LockRelease, OutputMove, ReportRequest, TaskEnd } from "@volley/engine/wire/messages.js";
import type { DriverClient } from "./driver-client.js";

/** Bytes of results in one report: a few large messages move as fast as one huge one, and both ends buffer them whole. */
const REPORT_FRAME_BYTES_MAX = 8 << 20;
const REPORT_TASKS_MAX = 5_000;
const RETRY_AFTER_MS = 100;
/** The small tasks of a stage end together; told one by one, the last would wait for the answer to the first. */
const GATHER_MS = 2;
/** The answer to a launch waits so long for what its tasks end with; until then the driver can send this executor nothing else. */
const ANSWER_WAITS_MS = 10;

/** Numbers of frames in here count from 0 within the one task; the reporter moves them to the task's place in the report. */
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
  /** Tasks are under way here that will have to be told of too, and nobody waits for their slots. */
  moreToCome(): boolean;
  /** The driver will have no more of this executor, or cannot be reached for too long. */
  driverGone(error: VolleyError): void;
}

export class Reporter {
  readonly #client: DriverClient;
  readonly #identity: ReporterIdentity;
  readonly #host: ReporterHost;
  /** How long the driver may be silent; undefined while its process is known to live. */
  readonly #silenceMaxMs: () => number | undefined;
  #tasks: TaskReport[] = [];
  #blocks: BlockChange[] = [];
  #moved: OutputMove[] = [];
  #released: LockRelease[] = [];
  /** When this executor will be gone, by performance.now(). */
  #leavesAt: number | undefined;
  /** To be called when the driver knows that it goes now. */
  #hasLeft: (() => void) | undefined;
  #epoch: number | undefined;
  #seq = 0;
  #busy = false;
  #pumpPlanned = false;
  #gathering: NodeJS.Timeout | undefined;
  #heartbeatDue = false;
  /** The answer to a launch that waits for the next report. */
  #answer: ((report: Report | undefined) => void) | undefined;
  /** The last report that went with an answer, until the driver says that it has arrived. */
  #answered: Report | undefined;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;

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

  /** The driver knows this executor from now on. */
  start(epoch: number, heartbeatIntervalMs: number): void {
    this.#epoch = epoch;
    this.#timer = setInterval(() => this.#beat(), heartbeatIntervalMs);
    this.#pump();
  }

  /** The next report, if this executor has no task left within a moment. */
  withAnswer(): Promise<Report | undefined> {
    if (this.#answered !== undefined) return Promise.resolve(undefined);
    return new Promise((resolve) => {
      this.#answer = resolve;
      setTimeout(() => {
        if (this.#answer === resolve) this.#answerWith(undefined);
      }, ANSWER_WAITS_MS);
    });
  }

  /** Reports numbered below this have arrived. A later one that went with an answer was lost with it. */
  heard(seq: number): void {
    if (this.#answered === undefined) return;
    if (this.#answered.request.seq < seq) this.#answered = undefined;
    else this.#beat();
  }

  #beat(): void {
    this.#heartbeatDue = true;
    this.#pump();
  }

  task(report: TaskReport): void {
    this.#tasks.push(report);
    this.#pumpSoon();
  }

  block(change: BlockChange): void {
    this.#blocks.push(change);
    this.#pumpSoon();
  }

  /** The driver's slots for this executor are over; said in every report from now on. */
  leaving(graceMs: number): void {
    this.#leavesAt = performance.now() + graceMs;
    this.#heartbeatDue = true;
    this.#pump();
  }

  released(release: LockRelease): void {
    this.#released.push(release);
    this.#pumpSoon();
  }

  moved(move: OutputMove): void {
    this.#moved.push(move);
    this.#pumpSoon();
  }

  /** Resolves when the driver has been told of all there was to tell, and that this executor goes now. */
  left(): Promise<void> {
    return new Promise((resolve) => {
      this.#hasLeft = resolve;
      this.#pump();
    });
  }

  stop(): void {
    this.#stopped = true;
    clearInterval(this.#timer);
  }

  #pumpSoon(): void {
    if (this.#pumpPlanned) return;
    if (this.#host.moreToCome()) {
      this.#gathering ??= setTimeout(() => this.#pump(), GATHER_MS);
      return;
    }
    this.#pumpPlanned = true;
    setImmediate(() => {
      this.#pumpPlanned = false;
      this.#pump();
    });
  }

  #pump(): void {
    clearTimeout(this.#gathering);
    this.#gathering = undefined;
    if (this.#busy || this.#stopped || this.#epoch === undefined) return;
    const isQuiet = this.#tasks.length + this.#blocks.length + this.#moved.length + this.#released.length === 0;
    if (isQuiet && !this.#heartbeatDue && this.#hasLeft === undefined) return;
    if (this.#answer !== undefined) {
      const report = this.#host.moreToCome() || this.#leavesAt !== undefined ? undefined : this.#compose(this.#epoch);
      this.#answerWith(report);
      if (report !== undefined) return;
    }
    this.#busy = true;
    this.#send(this.#epoch).then(
      () => {
        this.#busy = false;
        this.#pump();
      },
      (error: unknown) => {
        this.#busy = false;
        if (this.#stopped) return;
        const gone = VolleyError.is(error) ? error : new VolleyError("INTERNAL", String(error), { cause: error });
        this.#host.driverGone(gone);
      },
    );
  }

  #answerWith(report: Report | undefined): void {
    this.#answered = report ?? this.#answered;
    this.#answer?.(report);
    this.#answer = undefined;
  }

  async #send(epoch: number): Promise<void> {
    const report = this.#compose(epoch);
    // Nothing says that it has arrived, and reports come in order.
    if (this.#answered !== undefined) await this.#deliver(this.#answered);
    this.#answered = undefined;
    await this.#deliver(report);
    if (report.request.leaving?.hasLeft === true) this.#leftWell();
  }

  #compose(epoch: number): Report {
    const { tasks, frames } = this.#takeTasks();
    const leavesAt = this.#leavesAt;
    const hasLeft = this.#hasLeft !== undefined && this.#tasks.length === 0;
    const request: ReportRequest = {
      ...this.#identity,
      epoch,
      seq: this.#seq++,
      tasks,
      blocks: this.#blocks,
      ...(this.#heartbeatDue ? { status: this.#host.status() } : {}),
      ...(this.#moved.length > 0 ? { moved: this.#moved } : {}),
      ...(this.#released.length > 0 ? { released: this.#released } : {}),
      ...(leavesAt === undefined
        ? {}
        : { leaving: { graceMs: Math.max(0, Math.round(leavesAt - performance.now())), hasLeft } }),
    };
    this.#blocks = [];
    this.#moved = [];
    this.#released = [];
    this.#heartbeatDue = false;
    return { request, frames };
  }

  async #deliver({ request, frames }: Report): Promise<void> {
    const firstTry = performance.now();
    while (!this.#stopped) {
      try {
        await this.#client.report(request, frames);
        return;
      } catch (error) {
        const silence = this.#silenceMaxMs();
        const lasting = silence !== undefined && performance.now() - firstTry > silence;
        if (!VolleyError.is(error, "FETCH_FAILED") || lasting) throw error;
        await new Promise((resolve) => setTimeout(resolve, RETRY_AFTER_MS));
      }
    }
  }

  #leftWell(): void {
    this.#stopped = true;
    clearInterval(this.#timer);
    this.#hasLeft?.();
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

function shiftFrames(end: TaskEnd, by: number): TaskEnd {
  if (end.outcome !== "succeeded" || by === 0) return end;
  const { result, accumulators } = end;
  return {
    ...end,
    result: result.at === "frame" ? { at: "frame", frame: result.frame + by } : result,
    ...(accumulators === undefined ? {} : { accumulators: accumulators + by }),
  };
}
