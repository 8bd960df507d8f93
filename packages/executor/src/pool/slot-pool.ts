/**
 * Assigns tasks to slots and kills them. The pool owns all of the executor's worker threads.
 *
 * A thread in native code cannot be stopped, so killing a task escalates: after a failure, first time for the rows that have
 * begun, then its signal, then `terminate`, and if that does not return, `stuck`, which ends the process. A slot that exits for any reason is
 * replaced, and its task fails.
 */

import type { CallNode } from "@volley/engine/lib/call-tree.js";
import { type ErrorDetails, type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import { conditionError } from "@volley/engine/lib/warning-codes.js";
import type { Theft } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { TaskMetrics } from "@volley/engine/runtime/task/task-io.js";
import { readProgress } from "@volley/engine/runtime/task/task-progress.js";
import { ROW_GRACE_MS, type TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import type { LateFailure, TaskProgressReport } from "@volley/engine/wire/messages.js";
import { TaskTable } from "../core/task-table.js";
import { failureOf } from "../shared/failure.js";
import type { FromSlot, LocalInputBlocks, ServiceRequest, SlotReply, TaskSuccess } from "../shared/slot-messages.js";
import { ProcessSettings } from "../shared/task-environment.js";
import { outOfMemory, sampleOf, slotToKill } from "./out-of-memory.js";
import type { ProgramStore } from "./program-store.js";
import { type SlotEvents, type SlotMessage, type SlotOptions, SlotThread } from "./slot-thread.js";
import { WorkStealing } from "./work-stealing.js";

export type TaskEnding =
  | {
      readonly outcome: "succeeded";
      readonly success: TaskSuccess;
      readonly metrics: TaskMetrics;
      readonly runMs: number;
    }
  | {
      readonly outcome: "failed";
      readonly failure: Failure;
      readonly metrics?: TaskMetrics | undefined;
      readonly runMs: number;
    }
  | { readonly outcome: "killed" };

/** The interface through which the slot pool calls the executor. */
export interface SlotPoolHost {
  taskEnded(task: TaskSpec, ending: TaskEnding): void;
  /** Work that a task had left pending has failed, or has been cut off. */
  failedLate(late: LateFailure): void;
  /** Describes the rows that a task is running. */
  rowsOf(taskId: number): Promise<string>;
  localInputBlocks(task: TaskSpec): LocalInputBlocks;
  serve(slotId: number, task: TaskSpec, request: ServiceRequest): SlotReply | Promise<SlotReply>;
  closeStream(slotId: number, stream: number): void;
  progressed(reports: TaskProgressReport[]): void;
  /** User code has printed this text, and the driver wants it. */
  printed(text: string): void;
  /** A task of this stage has ended with this CPU profile. */
  profiled(stageId: number, nodes: readonly CallNode[]): void;
  /** A cached partition's file turned out to be gone or damaged. */
  lostBlock(name: string): void;
  /** The slot's task has ended, so its resources must be released. */
  release(slotId: number): void;
  /** Returns the executor's current memory usage. */
  words(): CrashReport;
  /** The pool cannot continue, because a thread will not terminate or none will start. The process must exit. */
  stuck(failure: Failure): void;
}

export interface SlotPoolOptions extends SlotOptions {
  /** The time between setting the cancellation flag and calling terminate(). */
  readonly killGraceMs: number;
  /** The time between calling terminate() and giving up on the process. */
  readonly terminateLimitMs: number;
}

/**
 * More threads start once tasks have waited this long. A small first job is mostly done by then, and starting a second
 * thread (40 ms of CPU time) would only have slowed it down.
 */
const WAIT_FOR_SLOT_MS = 10;
/**
 * At most this many threads are starting for each one that is ready. Many tiny tasks then finish on a few threads, while
 * slow tasks have 64 threads after four rounds.
 */
const STARTING_PER_READY = 2;
/** While tasks run, their counts are read at each tick, and some of the ticks report them. */
const TICK_MS = 50;
const TICKS_PER_REPORT = 8;
/** How often a stopping pool looks whether a cancelled task has ended. */
const LEAVE_POLL_MS = 10;

/** When the application stops, a task that is still running has this long to react to its cancellation. */
const STOP_TASK_MS = 400;

/** After its grace period, a row runs for this much longer, so that the driver can ask which row it is. */
const INSPECTION_MS = 1_000;
/** For each slot, so many replaced threads may be finishing the work that their tasks left pending. */
const RETIRED_PER_SLOT = 4;
const PILED_UP =
  "the work that tasks leave pending piles up, so some of it was cut off. Await it in the task, with foreachAsync or mapAsync, and create clients and long-running programs in vc.setup";

/** For each slot, offered rows may take this share of a heap, up to the given size. Their outputs may take as much. */
const OFFERED_SHARE = 1 / 16;
const OFFERED_MIB_MAX = 32;

/** The executor gives up after this many consecutive threads exit before they are ready. */
const FAILED_STARTS_MAX = 3;

interface Slot {
  readonly thread: SlotThread;
  state: "starting" | "idle" | "busy" | "ending";
  task: TaskSpec | undefined;
  /** Set while the slot computes rows of `task`, which another slot owns. */
  theft?: Theft | undefined;
  /** Set while it finishes rows of a theft whose task has failed or has been killed. */
  hasStolenRows?: boolean;
  run: number;
  /** The task sent ahead while the slot was busy. The slot starts it without waiting for the main thread. */
  next: PipelinedTask | undefined;
  /** Called when the current task has ended. */
  onTaskEnd?: () => void;
}

interface PipelinedTask {
  readonly task: TaskSpec;
  readonly run: number;
}

export class SlotPool {
  readonly #options: SlotPoolOptions;
  readonly #programs: ProgramStore;
  readonly #tasks = new TaskTable();
  readonly #slots = new Map<number, Slot>();
  /** The threads that have been replaced, and end when their pending work has. */
  readonly #retired = new Set<SlotThread>();
  /** The tasks that have ended, and are reported once the slots that stole their rows have too. */
  readonly #taskIdToEnding = new Map<number, TaskEnding>();
  readonly #stealing: WorkStealing;
  readonly #settings = new ProcessSettings();
  readonly #timers = new Set<NodeJS.Timeout>();
  #host: SlotPoolHost | undefined;
  #failedStarts = 0;
  /** It is the same for all stages, which may be forgotten before their tasks are killed. */
  #rowGraceMs = ROW_GRACE_MS;
  #growScheduled = false;
  #ticker: NodeJS.Timeout | undefined;
  #stopped = false;
  #drained: Promise<unknown> | undefined;

  /** Starts one thread immediately. It receives no tasks until `attach` is called. */
  constructor(options: SlotPoolOptions, programs: ProgramStore) {
    this.#options = options;
    this.#programs = programs;
    const offeredMiB = options.slots * Math.min(OFFERED_MIB_MAX, OFFERED_SHARE * options.heapMiB);
    this.#stealing = new WorkStealing(offeredMiB * 2 ** 20, () => this.#tasks.waitingCount > 0);
    this.#startSlot();
  }

  attach(host: SlotPoolHost): void {
    this.#host = host;
    this.#dispatch();
  }

  /** Queues the tasks, ignoring any that are already known. */
  launch(tasks: readonly TaskSpec[]): void {
    for (const task of tasks) this.#tasks.add(task);
    this.#dispatch();
  }

  /** With `isGraceful`, the rows that have begun may end first. */
  kill(taskId: number, reason: string, isGraceful = false): void {
    const state = this.#tasks.stateOf(taskId);
    if (state?.kind === "queued") {
      const task = this.#tasks.taskOf(taskId);
      this.#tasks.move(taskId, { kind: "ended" });
      this.#host?.taskEnded(task, { outcome: "killed" });
    } else if (state?.kind === "running" || state?.kind === "ahead") {
      const slot = this.#slots.get(state.slotId) as Slot;
      if (state.kind === "ahead" && this.#reclaim(slot)) return this.kill(taskId, reason);
      this.#tasks.move(taskId, { ...state, kind: "stopping", reason });
      const graceMs = isGraceful ? this.#rowGraceMs : 0;
      this.#cancel(slot, state.run, reason, graceMs);
      this.#cancelThieves(taskId, reason, graceMs);
    } else if (!isGraceful) {
      for (const slot of this.#slotsOf(taskId)) this.#cancel(slot, slot.run, reason, 0);
    }
  }

  #cancel(slot: Slot, run: number, reason: string, graceMs: number): void {
    slot.thread.cancel(run, graceMs > 0);
    const abort = () => slot.run === run && slot.task !== undefined && this.#cancel(slot, run, reason, 0);
    if (graceMs > 0) this.#after(graceMs + INSPECTION_MS, abort);
    else this.#after(this.#options.killGraceMs, () => this.#terminateIfStillRunning(slot, run, reason));
  }

  #cancelThieves(taskId: number, reason: string, graceMs: number): void {
    for (const slotId of this.#stealing.withdraw(taskId)) {
      const slot = this.#slots.get(slotId);
      if (slot === undefined) continue;
      slot.hasStolenRows = graceMs > 0;
      this.#cancel(slot, slot.run, reason, graceMs);
    }
  }

  /** Returns the slot that owns a task, and those that are finishing its rows after it has been cancelled. */
  #slotsOf(taskId: number): Slot[] {
    return [...this.#slots.values()].filter(
      ({ task, theft, hasStolenRows }) => task?.taskId === taskId && (theft === undefined || hasStolenRows === true),
    );
  }

  /** Reports all tasks that have not started as killed, which returns them to the driver. */
  drain(): void {
    for (const slot of this.#slots.values()) this.#reclaim(slot);
    for (const taskId of this.#tasks.ids()) {
      if (this.#tasks.stateOf(taskId)?.kind === "queued") this.kill(taskId, "");
    }
  }

  forgetPrograms(stages: readonly number[], envelopes: readonly number[]): void {
    for (const slot of this.#slots.values()) {
      if (slot.next !== undefined && stages.includes(slot.next.task.stageKey)) this.#reclaim(slot);
      if (slot.state !== "ending") slot.thread.forget(stages, envelopes);
    }
  }

  /** Tells the threads to clear their cached map outputs. */
  forgetOutputs(): void {
    for (const slot of this.#slots.values()) {
      if (slot.state !== "ending") slot.thread.forgetOutputs();
    }
  }

  get hasTasks(): boolean {
    return this.#tasks.size > 0;
  }

  /** The number of tasks that have not been given to a slot. */
  get waitingCount(): number {
    return this.#tasks.waitingCount;
  }

  /** Returns the tasks that no slot has started, in the order of their arrival. */
  waitingTasks(): Iterable<TaskSpec> {
    return this.#tasks.unstarted();
  }

  get taskIds(): number[] {
    return [...this.#tasks.ids(), ...this.#taskIdToEnding.keys()];
  }

  /** Returns the threads that work for a task. While its rows are shared, the one with the oldest chunk comes first. */
  threadsOf(taskId: number): SlotThread[] {
    const computing = this.#stealing.statusOf(taskId).slotIds.flatMap((slotId) => this.#slots.get(slotId) ?? []);
    return (computing.length > 0 ? computing : this.#slotsOf(taskId)).map(({ thread }) => thread);
  }

  /** Returns the rows that all threads of a task have finished. */
  rowsDoneBy(taskId: number): number {
    const owner = [...this.#slots.values()].find(({ task, theft }) => task?.taskId === taskId && theft === undefined);
    const { unfinishedRows } = this.#stealing.statusOf(taskId);
    return owner === undefined ? 0 : readProgress(owner.thread.progress.cells, unfinishedRows).rowsDone;
  }

  /** Returns the latest heap samples of the busy slots. */
  samples(): CrashReport["slots"] {
    return [...this.#slots.values()].flatMap((slot) => sampleOf(slot) ?? []);
  }

  get heapLimitBytes(): number {
    return this.#options.heapMiB * 2 ** 20;
  }

  /**
   * The first step of an orderly stop: cancels all tasks, then waits for the writes, requests and timers that tasks left
   * pending. Resolves with the kinds of work that have not finished within `waitMs`. A further call goes on waiting.
   */
  async finishPendingWork(waitMs: number): Promise<string[]> {
    this.#drained ??= this.#drain();
    await Promise.race([this.#drained, new Promise<void>((resolve) => this.#after(waitMs, resolve))]);
    const threads = [...this.#retired, ...Array.from(this.#slots.values(), ({ thread }) => thread)];
    return [...new Set(threads.flatMap((thread) => thread.pendingWork))];
  }

  #drain(): Promise<unknown> {
    this.#stopped = true;
    for (const taskId of this.taskIds) this.kill(taskId, "the application is stopping");
    const exits = [...this.#slots.values()].map(async (slot) => {
      if (slot.task !== undefined) {
        await new Promise<void>((resolve) => {
          slot.onTaskEnd = resolve;
          this.#after(STOP_TASK_MS, resolve);
        });
      }
      // Pending work cannot be told apart from a task that ignores its cancellation.
      if (slot.task === undefined && slot.state !== "ending") await slot.thread.exitWhenIdle();
    });
    return Promise.all([...exits, ...Array.from(this.#retired, (thread) => thread.exitWhenIdle())]);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    for (const timer of this.#timers) clearTimeout(timer);
    const why = failureOf(new VolleyError("EXECUTOR_LOST", "the executor is stopping"));
    const retired = [...this.#retired].map((thread) => thread.terminate(why));
    await Promise.all([...retired, ...[...this.#slots.values()].map((slot) => this.#leave(slot, why))]);
  }

  /**
   * Terminating a thread that a native library works for, or calls back into, aborts the process with a C++ error. Such a
   * task is cancelled first. If it does not end, the executor's time limit for stopping ends the process.
   */
  async #leave(slot: Slot, why: Failure): Promise<void> {
    const { thread } = slot;
    while (thread.hasCalledNative && slot.task !== undefined) {
      thread.cancel(slot.run);
      await new Promise<void>((resolve) => this.#after(LEAVE_POLL_MS, resolve));
    }
    await thread.leave(why);
  }

  validate(): void {
    this.#tasks.validate();
  }

  #startSlot(): void {
    const events: SlotEvents = {
      message: (_, message) => this.#receive(slot, message),
      call: (thread, request) => {
        // A thread that is being terminated can still ask, but its task has ended and holds no locks any more.
        if (slot.task === undefined) throw new VolleyError("CANCELLED", "the task has ended");
        if (request.op === "stealing")
          return this.#stealing.serve(thread.id, slot.task, request.request).then((answer) => ({ answer }));
        return (this.#host as SlotPoolHost).serve(thread.id, slot.task, request);
      },
      gone: (thread, failure) => this.#retired.delete(thread) || this.#onThreadExit(slot, failure),
    };
    const thread = new SlotThread(this.#options, events);
    const slot: Slot = { thread, state: "starting", task: undefined, run: 0, next: undefined };
    this.#slots.set(thread.id, slot);
  }

  #receive(slot: Slot, message: SlotMessage): void {
    switch (message.type) {
      case "ready":
        this.#failedStarts = 0;
        if (slot.state === "starting") slot.state = "idle";
        return this.#dispatch();
      case "closeStream":
        return this.#host?.closeStream(slot.thread.id, message.stream);
      case "lostBlock":
        return this.#host?.lostBlock(message.name);
      case "profiled":
        return this.#host?.profiled(message.stageId, message.nodes);
      case "printed":
        return this.#host?.printed(message.text);
      case "exiting":
        return this.#reportIfLate(slot, message.failure);
      case "lateError":
        return this.#lateError(slot, message.failure);
      case "tainted":
        return this.#tainted(slot, message);
      default:
        return this.#ended(slot, message);
    }
  }

  #ended(slot: Slot, message: FromSlot & { run: number }): void {
    if (slot.run !== message.run || slot.state !== "busy") return;
    if (message.type === "succeeded") {
      const { outcome, metrics, runMs } = message;
      this.#finish(slot, { outcome: "succeeded", success: outcome, metrics, runMs });
    } else if (message.type === "failed") {
      const { failure, metrics, runMs } = message;
      this.#finish(slot, { outcome: "failed", failure, metrics, runMs });
    } else {
      this.#finish(slot, { outcome: "killed" });
    }
    const { next } = slot;
    slot.next = undefined;
    if (next === undefined) slot.state = "idle";
    else this.#markRunning(slot, next);
    this.#dispatch();
  }

  #markRunning(slot: Slot, { task, run }: PipelinedTask): void {
    slot.state = "busy";
    slot.task = task;
    slot.run = run;
    this.#ticker ??= this.#after(TICK_MS, () => this.#tick(1));
    if (this.#tasks.stateOf(task.taskId)?.kind !== "stopping")
      this.#tasks.move(task.taskId, { kind: "running", slotId: slot.thread.id, run });
  }

  #tick(count: number): void {
    const nowMs = performance.now();
    const reports: TaskProgressReport[] = [];
    const freeSlots = Math.max(0, this.#options.slots - this.#tasks.size);
    for (const { task, theft, thread } of this.#slots.values()) {
      if (task === undefined || theft !== undefined) continue;
      const { unfinishedRows, thieves } = this.#stealing.statusOf(task.taskId);
      thread.progress.tick(task.taskId, nowMs, freeSlots, unfinishedRows);
      const report =
        count % TICKS_PER_REPORT === 0 ? thread.progress.report(nowMs, unfinishedRows, 1 + thieves) : undefined;
      if (report !== undefined) reports.push(report);
    }
    if (reports.length > 0) this.#host?.progressed(reports);
    this.#ticker = this.hasTasks ? this.#after(TICK_MS, () => this.#tick(count + 1)) : undefined;
    if (this.#stealing.slotsWanted > 0) this.#dispatch();
  }

  /** Ends the slot's task. The caller must update the slot's state. */
  #finish(slot: Slot, ending: TaskEnding): void {
    const task = slot.task;
    if (task === undefined) return;
    if (slot.theft !== undefined) return this.#endTheft(slot, slot.theft, ending);
    const isShared = this.#stealing.statusOf(task.taskId).thieves > 0;
    const wasCancelled = this.#tasks.stateOf(task.taskId)?.kind === "stopping";
    this.#cancelThieves(task.taskId, "the task has ended", ending.outcome === "failed" ? this.#rowGraceMs : 0);
    slot.task = undefined;
    this.#tasks.move(task.taskId, { kind: "ended" });
    slot.onTaskEnd?.();
    this.#host?.release(slot.thread.id);
    // An error from a cancelled task does not count as a failure.
    if (ending.outcome === "failed" && wasCancelled) this.#report(task, { outcome: "killed" });
    else this.#report(task, isShared ? withDetails(ending, { isParallel: true }) : ending);
  }

  /** The driver lets an action reject once its tasks are reported, so the report waits for the rows that were stolen. */
  #report(task: TaskSpec, ending: TaskEnding): void {
    const { taskId } = task;
    if (this.#slotsOf(taskId).length === 0) {
      this.#taskIdToEnding.delete(taskId);
      this.#host?.taskEnded(task, ending);
      return;
    }
    if (this.#taskIdToEnding.has(taskId)) return;
    this.#taskIdToEnding.set(taskId, ending);
    if (ending.outcome !== "failed") return;
    this.#after(this.#rowGraceMs, async () => {
      const cutOffRows = this.#taskIdToEnding.has(taskId) ? await this.#host?.rowsOf(taskId) : undefined;
      if (this.#taskIdToEnding.delete(taskId)) this.#host?.taskEnded(task, withDetails(ending, { cutOffRows }));
    });
  }

  #endTheft(slot: Slot, theft: Theft, ending: TaskEnding): void {
    const task = slot.task as TaskSpec;
    slot.task = undefined;
    slot.theft = undefined;
    slot.hasStolenRows = false;
    const ofOwner = this.#taskIdToEnding.get(task.taskId);
    if (ofOwner !== undefined) this.#report(task, ofOwner);
    slot.onTaskEnd?.();
    this.#host?.release(slot.thread.id);
    this.#stealing.leave(slot.thread.id, theft, {
      ...(ending.outcome === "succeeded" && { report: ending.success }),
      ...(ending.outcome === "failed" && { failure: ending.failure }),
    });
  }

  #lateError(slot: Slot, failure: Failure): void {
    if (slot.state === "ending" && !this.#retired.has(slot.thread)) return;
    this.#reportIfLate(slot, failure);
    this.#finish(slot, { outcome: "failed", failure, runMs: 0 });
    this.#terminate(slot, failure);
  }

  /** A failure is also late if it only ends a theft, whose owner may never hear of it. */
  #reportIfLate({ task, theft, thread }: Slot, failure: Failure): void {
    if (task === undefined || (theft !== undefined && failure.details.isPermanent === true))
      this.#host?.failedLate({ jobId: thread.jobId, failure });
  }

  #tainted(slot: Slot, { run, what, hasPendingWork }: FromSlot & { type: "tainted" }): void {
    if (slot.run !== run || slot.task === undefined) return;
    const task = slot.task;
    if (slot.theft === undefined) slot.task = undefined;
    if (slot.theft !== undefined) {
      this.#endTheft(slot, slot.theft, { outcome: "killed" });
    } else if (this.#tasks.stateOf(task.taskId)?.kind === "stopping") {
      this.#tasks.move(task.taskId, { kind: "ended" });
      this.#host?.taskEnded(task, { outcome: "killed" });
    } else {
      this.#tasks.requeueFirst(task.taskId);
    }
    const why = failureOf(new VolleyError("SLOT_LOST", `user code changed ${what}`));
    if (hasPendingWork) this.#retire(slot, why);
    else this.#terminate(slot, why);
    this.#dispatch();
  }

  #retire(slot: Slot, why: Failure): void {
    const { thread } = slot;
    this.#requeueNext(slot, why);
    slot.state = "ending";
    this.#slots.delete(thread.id);
    this.#retired.add(thread);
    void thread.exitWhenIdle();
    if (!this.#stopped) this.#startSlot();
    const [oldest = thread] = this.#retired;
    if (this.#retired.size <= RETIRED_PER_SLOT * this.#options.slots) return;
    const failure = failureOf(conditionError("PENDING_WORK_CUT_OFF", PILED_UP));
    this.#host?.failedLate({ jobId: thread.jobId, failure });
    void oldest.terminate(failure);
  }

  #onThreadExit(slot: Slot, failure: Failure): void {
    if (slot.state === "starting" && ++this.#failedStarts >= FAILED_STARTS_MAX) return this.#stuck(failure);
    slot.state = "ending";
    this.#slots.delete(slot.thread.id);
    const reported = failure.code === "OUT_OF_MEMORY" ? this.#outOfMemory(slot, failure.message) : { ...failure };
    this.#finish(slot, { outcome: "failed", failure: reported, runMs: 0 });
    this.#requeueNext(slot, reported);
    if (!this.#stopped) this.#startSlot();
  }

  #outOfMemory(slot: Slot, what: string): Failure {
    return outOfMemory(what, (this.#host as SlotPoolHost).words(), slot);
  }

  /** Kills one task because the process has exceeded its memory limit. */
  killForMemory(report: CrashReport): void {
    const slot = slotToKill([...this.#slots.values()], report);
    if (slot === undefined) return;
    const failure = this.#outOfMemory(slot, "the task was killed because its process exceeded the memory limit");
    this.#finish(slot, { outcome: "failed", failure, runMs: 0 });
    this.#terminate(slot, failure);
  }

  #terminateIfStillRunning(slot: Slot, run: number, reason: string): void {
    if (slot.run !== run || slot.task === undefined || slot.state !== "busy") return;
    // The driver gives up on the executor if the call never returns.
    if (slot.thread.isInNativeCall)
      this.#after(this.#options.killGraceMs, () => this.#terminateIfStillRunning(slot, run, reason));
    else this.#terminate(slot, failureOf(new VolleyError("CANCELLED", reason)));
  }

  #terminate(slot: Slot, why: Failure): void {
    this.#requeueNext(slot, why);
    slot.state = "ending";
    const late = () =>
      this.#stuck(failureOf(new VolleyError("SLOT_LOST", "a worker thread in native code did not terminate")));
    const timer = this.#after(this.#options.terminateLimitMs, late);
    slot.thread.terminate(why).then(
      () => this.#clear(timer),
      (error: unknown) => this.#stuck(failureOf(error)),
    );
  }

  #stuck(failure: Failure): void {
    if (!this.#stopped) this.#host?.stuck(failure);
  }

  #dispatch(): void {
    if (this.#host === undefined || this.#stopped) return;
    const idle = [...this.#slots.values()].filter(({ state }) => state === "idle");
    while (idle.length > 0) {
      const task = this.#takeRunnable() ?? this.#takeFromBusy();
      if (task === undefined) break;
      // A slot that has run the stage has optimized its code. Otherwise the oldest slot is the most likely to be warm.
      const warm = idle.findIndex(({ thread }) => thread.hasStage(task.stageKey));
      for (const slot of idle.splice(Math.max(0, warm), 1))
        this.#markRunning(slot, this.#send(this.#host, slot, task, false));
    }
    // A thief leaves after its current chunk if a task is waiting.
    this.#stealing.wake();
    if (this.#tasks.waitingCount === 0) {
      for (const slot of idle) this.#startTheft(slot);
    }
    if (idle.some(({ state }) => state === "idle")) return;
    this.#sendAhead(this.#host);
    if (this.#growScheduled || this.#missingThreads() <= 0) return;
    this.#growScheduled = true;
    this.#after(WAIT_FOR_SLOT_MS, () => this.#grow());
  }

  #startTheft(slot: Slot): void {
    const recruited = this.#stealing.recruit(slot.thread.id, ({ stageKey }) => this.#programs.has(stageKey));
    if (recruited === undefined) return;
    const { task, theft } = recruited;
    const envelopeOf = (id: number) => this.#programs.envelope(id);
    const run = slot.thread.start(task, this.#programs.stage(task.stageKey), envelopeOf, [], false, theft);
    Object.assign(slot, { state: "busy", task, theft, run });
  }

  #send(host: SlotPoolHost, slot: Slot, task: TaskSpec, ahead: boolean): PipelinedTask {
    const envelopeOf = (id: number) => this.#programs.envelope(id);
    const stage = this.#programs.stage(task.stageKey);
    return { task, run: slot.thread.start(task, stage, envelopeOf, host.localInputBlocks(task), ahead) };
  }

  /** While all slots are busy, sends each its next task in advance, since a round trip can outlast a short task. */
  #sendAhead(host: SlotPoolHost): void {
    if (this.#tasks.waitingCount === 0 || this.#slots.size < this.#options.slots) return;
    const slots = [...this.#slots.values()];
    if (slots.some(({ state, theft }) => state !== "busy" || theft !== undefined)) return;
    for (const slot of slots) {
      if (slot.next !== undefined || slot.thread.isAhead(slot.run)) continue;
      const task = this.#takeRunnable();
      if (task === undefined) return;
      slot.next = this.#send(host, slot, task, true);
      this.#tasks.move(task.taskId, { kind: "ahead", slotId: slot.thread.id, run: slot.next.run });
    }
  }

  /** Takes back a task that was sent ahead to a busy slot, to run it on an idle one. */
  #takeFromBusy(): TaskSpec | undefined {
    for (const slot of this.#slots.values()) {
      if (this.#reclaim(slot)) return this.#takeRunnable();
    }
    return undefined;
  }

  /** Requeues the task that was sent ahead to a slot. Returns false if there is none or it has already started. */
  #reclaim(slot: Slot): boolean {
    const { next } = slot;
    if (next === undefined || !slot.thread.takeBack(next.run)) return false;
    slot.next = undefined;
    this.#tasks.requeueFirst(next.task.taskId);
    return true;
  }

  /** Requeues the task that was sent ahead to a terminating slot. If that task has already started, it fails too. */
  #requeueNext(slot: Slot, why: Failure): void {
    const { next } = slot;
    if (next === undefined || this.#reclaim(slot)) return;
    slot.next = undefined;
    this.#finish(slot, { outcome: "failed", failure: why, runMs: 0 });
    this.#markRunning(slot, next);
    this.#finish(slot, { outcome: "failed", failure: why, runMs: 0 });
  }

  /**
   * Returns the next task to run. Tasks whose program the driver has released belong to finished jobs and are killed.
   */
  #takeRunnable(): TaskSpec | undefined {
    for (;;) {
      const task = this.#tasks.takeNext();
      if (task === undefined) return undefined;
      if (this.#programs.has(task.stageKey)) return this.#adoptSettings(task) ? task : undefined;
      this.#tasks.move(task.taskId, { kind: "ended" });
      this.#host?.taskEnded(task, { outcome: "killed" });
    }
  }

  /** A task that needs another time zone or working directory goes back to the queue until the running tasks end. */
  #adoptSettings(task: TaskSpec): boolean {
    const { environment } = this.#programs.stage(task.stageKey);
    if (environment === undefined) return true;
    this.#rowGraceMs = environment.rowGraceMs ?? ROW_GRACE_MS;
    const isBusy = (slot: Slot) => slot.task !== undefined || slot.next !== undefined;
    if (this.#settings.conflictWith(environment) && [...this.#slots.values()].some(isBusy)) {
      this.#tasks.putBack(task.taskId);
      return false;
    }
    this.#settings.adopt(environment);
    return true;
  }

  /** Starts threads for the waiting tasks and rows, up to the slot limit. */
  #grow(): void {
    this.#growScheduled = false;
    if (this.#stopped) return;
    for (let missing = this.#missingThreads(); missing > 0; missing--) this.#startSlot();
  }

  #missingThreads(): number {
    let starting = 0;
    for (const slot of this.#slots.values()) {
      if (slot.state === "starting") starting++;
    }
    const startingMax = STARTING_PER_READY * Math.max(1, this.#slots.size - starting);
    const wanted = Math.min(this.#tasks.waitingCount + this.#stealing.slotsWanted, startingMax) - starting;
    return Math.min(wanted, this.#options.slots - this.#slots.size);
  }

  #after(ms: number, action: () => void): NodeJS.Timeout {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      action();
    }, ms);
    this.#timers.add(timer);
    return timer;
  }

  #clear(timer: NodeJS.Timeout): void {
    clearTimeout(timer);
    this.#timers.delete(timer);
  }
}

function withDetails(ending: TaskEnding, details: ErrorDetails): TaskEnding {
  if (ending.outcome !== "failed") return ending;
  return { ...ending, failure: { ...ending.failure, details: { ...ending.failure.details, ...details } } };
}
