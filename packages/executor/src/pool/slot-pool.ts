/**
 * Owns the executor's worker threads: it starts them, handles their messages, and replaces one that exits for any reason, whose
 * task then fails. dispatcher.ts gives them work, task-killer.ts cancels it, and task-endings.ts reports it.
 */

import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import { conditionError } from "@volley/engine/lib/warning-codes.js";
import { readProgress } from "@volley/engine/runtime/task/task-progress.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { CrashReport } from "@volley/engine/wire/crash-report.js";
import { failureOf } from "../shared/failure.js";
import type { FromSlot } from "../shared/slot-messages.js";
import { Dispatcher } from "./dispatcher.js";
import { outOfMemory, sampleOf, slotToKill } from "./out-of-memory.js";
import { type PooledSlot, PoolState, type SlotPoolHost, type SlotPoolOptions } from "./pool-state.js";
import type { ProgramStore } from "./program-store.js";
import { type SlotEvents, type SlotMessage, SlotThread } from "./slot-thread.js";
import { TaskEndings } from "./task-endings.js";
import { TaskKiller } from "./task-killer.js";
import { ThreadGrowth } from "./thread-growth.js";

/** How often a stopping pool looks whether a cancelled task has ended. */
const LEAVE_POLL_MS = 10;

/** When the application stops, a task that is still running has this long to react to its cancellation. */
const STOP_TASK_MS = 400;

/** For each slot, so many replaced threads may be finishing the work that their tasks left pending. */
const RETIRED_PER_SLOT = 4;

const PILED_UP =
  "the work that tasks leave pending piles up, so some of it was cut off. Await it in the task, with foreachAsync or mapAsync, and create clients and long-running programs in vc.setup";

/** The executor gives up after this many consecutive threads exit before they are ready. */
const FAILED_STARTS_MAX = 3;

export class SlotPool {
  readonly #pool: PoolState;
  readonly #dispatcher: Dispatcher;
  readonly #killer: TaskKiller;
  readonly #endings: TaskEndings;
  /** The threads that have been replaced, and end when their pending work has. */
  readonly #retired = new Set<SlotThread>();
  #failedStarts = 0;
  #drained: Promise<unknown> | undefined;

  /** Starts one thread immediately. It receives no tasks until `attach` is called. */
  constructor(options: SlotPoolOptions, programs: ProgramStore) {
    const pool = new PoolState(options);
    this.#pool = pool;
    this.#dispatcher = new Dispatcher(pool, programs, new ThreadGrowth(pool, () => this.#startSlot()));
    this.#killer = new TaskKiller(pool, (slot, why) => this.#terminate(slot, why));
    this.#endings = new TaskEndings(pool, this.#killer);
    this.#startSlot();
  }

  attach(host: SlotPoolHost): void {
    this.#pool.host = host;
    this.#dispatcher.dispatch();
  }

  /** Queues the tasks, ignoring any that are already known. */
  launch(tasks: readonly TaskSpec[]): void {
    for (const task of tasks) this.#pool.tasks.add(task);
    this.#dispatcher.dispatch();
  }

  /** With `isGraceful`, the rows that have begun may end first. */
  kill(taskId: number, reason: string, isGraceful = false): void {
    this.#killer.kill(taskId, reason, isGraceful);
  }

  /** Reports all tasks that have not started as killed, which returns them to the driver. */
  drain(): void {
    for (const slot of this.#pool.slots.values()) this.#pool.reclaim(slot);
    for (const taskId of this.#pool.tasks.ids()) {
      if (this.#pool.tasks.stateOf(taskId)?.kind === "queued") this.kill(taskId, "");
    }
  }

  forgetPrograms(stages: readonly number[], envelopes: readonly number[]): void {
    for (const slot of this.#pool.slots.values()) {
      if (slot.next !== undefined && stages.includes(slot.next.task.stageKey)) this.#pool.reclaim(slot);
      if (slot.state !== "ending") slot.thread.forget(stages, envelopes);
    }
  }

  /** Tells the threads to clear their cached map outputs. */
  forgetOutputs(): void {
    for (const slot of this.#pool.slots.values()) {
      if (slot.state !== "ending") slot.thread.forgetOutputs();
    }
  }

  get hasTasks(): boolean {
    return this.#pool.tasks.size > 0;
  }

  /** The number of tasks that have not been given to a slot. */
  get waitingCount(): number {
    return this.#pool.tasks.waitingCount;
  }

  /** Returns the tasks that no slot has started, in the order of their arrival. */
  waitingTasks(): Iterable<TaskSpec> {
    return this.#pool.tasks.unstarted();
  }

  get taskIds(): number[] {
    return [...this.#pool.tasks.ids(), ...this.#endings.unreportedTaskIds];
  }

  /** Returns the threads that work for a task. While its rows are shared, the one with the oldest chunk comes first. */
  threadsOf(taskId: number): SlotThread[] {
    const computing = this.#pool.stealing
      .statusOf(taskId)
      .slotIds.flatMap((slotId) => this.#pool.slots.get(slotId) ?? []);
    return (computing.length > 0 ? computing : this.#pool.slotsOf(taskId)).map(({ thread }) => thread);
  }

  /** Returns the rows that all threads of a task have finished. */
  rowsDoneBy(taskId: number): number {
    const owner = [...this.#pool.slots.values()].find(
      ({ task, theft }) => task?.taskId === taskId && theft === undefined,
    );
    const { unfinishedRows } = this.#pool.stealing.statusOf(taskId);
    return owner === undefined ? 0 : readProgress(owner.thread.progress.cells, unfinishedRows).rowsDone;
  }

  /** Returns the latest heap samples of the busy slots. */
  samples(): CrashReport["slots"] {
    return [...this.#pool.slots.values()].flatMap((slot) => sampleOf(slot) ?? []);
  }

  get heapLimitBytes(): number {
    return this.#pool.options.heapMiB * 2 ** 20;
  }

  /**
   * The first step of an orderly stop: cancels all tasks, then waits for the writes, requests and timers that tasks left
   * pending. Resolves with the kinds of work that have not finished within `waitMs`. A further call goes on waiting.
   */
  async finishPendingWork(waitMs: number): Promise<string[]> {
    this.#drained ??= this.#drain();
    await Promise.race([this.#drained, this.#pool.sleep(waitMs)]);
    const threads = [...this.#retired, ...Array.from(this.#pool.slots.values(), ({ thread }) => thread)];
    return [...new Set(threads.flatMap((thread) => thread.pendingWork))];
  }

  #drain(): Promise<unknown> {
    this.#pool.isStopped = true;
    for (const taskId of this.taskIds) this.kill(taskId, "the application is stopping");
    const exits = [...this.#pool.slots.values()].map(async (slot) => {
      if (slot.task !== undefined) {
        await new Promise<void>((resolve) => {
          slot.onTaskEnd = resolve;
          this.#pool.after(STOP_TASK_MS, resolve);
        });
      }
      // Pending work cannot be told apart from a task that ignores its cancellation.
      if (slot.task === undefined && slot.state !== "ending") await slot.thread.exitWhenIdle();
    });
    return Promise.all([...exits, ...Array.from(this.#retired, (thread) => thread.exitWhenIdle())]);
  }

  async stop(): Promise<void> {
    this.#pool.isStopped = true;
    this.#pool.clearTimers();
    const why = failureOf(new VolleyError("EXECUTOR_LOST", "the executor is stopping"));
    const retired = [...this.#retired].map((thread) => thread.terminate(why));
    await Promise.all([...retired, ...[...this.#pool.slots.values()].map((slot) => this.#leave(slot, why))]);
  }

  /**
   * Terminating a thread that a native library works for, or calls back into, aborts the process with a C++ error. Such a
   * task is cancelled first. If it does not end, the executor's time limit for stopping ends the process.
   */
  async #leave(slot: PooledSlot, why: Failure): Promise<void> {
    const { thread } = slot;
    while (thread.hasCalledNative && slot.task !== undefined) {
      thread.cancel(slot.run);
      await this.#pool.sleep(LEAVE_POLL_MS);
    }
    await thread.leave(why);
  }

  validate(): void {
    this.#pool.tasks.validate();
  }

  #startSlot(): void {
    const events: SlotEvents = {
      message: (_, message) => this.#receive(slot, message),
      call: (thread, request) => {
        // A thread that is being terminated can still ask, but its task has ended and holds no locks any more.
        if (slot.task === undefined) throw new VolleyError("CANCELLED", "the task has ended");
        if (request.op === "stealing")
          return this.#pool.stealing.serve(thread.id, slot.task, request.request).then((answer) => ({ answer }));
        return (this.#pool.host as SlotPoolHost).serve(thread.id, slot.task, request);
      },
      gone: (thread, failure) => this.#retired.delete(thread) || this.#onThreadExit(slot, failure),
    };
    const thread = new SlotThread(this.#pool.options, events);
    const slot: PooledSlot = { thread, state: "starting", task: undefined, run: 0, next: undefined };
    this.#pool.slots.set(thread.id, slot);
  }

  #receive(slot: PooledSlot, message: SlotMessage): void {
    switch (message.type) {
      case "ready":
        this.#failedStarts = 0;
        if (slot.state === "starting") slot.state = "idle";
        return this.#dispatcher.dispatch();
      case "closeStream":
        return this.#pool.host?.closeStream(slot.thread.id, message.stream);
      case "lostBlock":
        return this.#pool.host?.lostBlock(message.name);
      case "profiled":
        return this.#pool.host?.profiled(message.stageId, message.nodes);
      case "printed":
        return this.#pool.host?.printed(message.text);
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

  #ended(slot: PooledSlot, message: FromSlot & { run: number }): void {
    if (slot.run !== message.run || slot.state !== "busy") return;
    if (message.type === "succeeded") {
      const { outcome, metrics, runMs } = message;
      this.#endings.finish(slot, { outcome: "succeeded", success: outcome, metrics, runMs });
    } else if (message.type === "failed") {
      const { failure, metrics, runMs } = message;
      this.#endings.finish(slot, { outcome: "failed", failure, metrics, runMs });
    } else {
      this.#endings.finish(slot, { outcome: "killed" });
    }
    const { next } = slot;
    slot.next = undefined;
    if (next === undefined) slot.state = "idle";
    else this.#dispatcher.markRunning(slot, next);
    this.#dispatcher.dispatch();
  }

  #lateError(slot: PooledSlot, failure: Failure): void {
    if (slot.state === "ending" && !this.#retired.has(slot.thread)) return;
    this.#reportIfLate(slot, failure);
    this.#endings.fail(slot, failure);
    this.#terminate(slot, failure);
  }

  /** A failure is also late if it only ends a theft, whose owner may never hear of it. */
  #reportIfLate({ task, theft, thread }: PooledSlot, failure: Failure): void {
    if (task === undefined || (theft !== undefined && failure.details.isPermanent === true))
      this.#pool.host?.failedLate({ jobId: thread.jobId, failure });
  }

  /** The slot has refused to start its task, because an earlier one changed the thread. The task runs on another. */
  #tainted(slot: PooledSlot, { run, what, hasPendingWork }: FromSlot & { type: "tainted" }): void {
    if (slot.run !== run || slot.task === undefined) return;
    const { task } = slot;
    if (slot.theft !== undefined) {
      this.#endings.finish(slot, { outcome: "killed" });
    } else {
      slot.task = undefined;
      if (this.#pool.isStopping(task)) this.#pool.endAsKilled(task);
      else this.#pool.tasks.requeueFirst(task.taskId);
    }
    const why = failureOf(new VolleyError("SLOT_LOST", `user code changed ${what}`));
    if (hasPendingWork) this.#retire(slot, why);
    else this.#terminate(slot, why);
    this.#dispatcher.dispatch();
  }

  /** Replaces a thread, and lets it finish what its tasks left pending, such as a write that nothing awaits. */
  #retire(slot: PooledSlot, why: Failure): void {
    const { thread } = slot;
    this.#requeueNext(slot, why);
    slot.state = "ending";
    this.#pool.slots.delete(thread.id);
    this.#retired.add(thread);
    void thread.exitWhenIdle();
    if (!this.#pool.isStopped) this.#startSlot();
    const [oldest = thread] = this.#retired;
    if (this.#retired.size <= RETIRED_PER_SLOT * this.#pool.options.slots) return;
    const failure = failureOf(conditionError("PENDING_WORK_CUT_OFF", PILED_UP));
    this.#pool.host?.failedLate({ jobId: thread.jobId, failure });
    void oldest.terminate(failure);
  }

  #onThreadExit(slot: PooledSlot, failure: Failure): void {
    if (slot.state === "starting" && ++this.#failedStarts >= FAILED_STARTS_MAX) return this.#stuck(failure);
    slot.state = "ending";
    this.#pool.slots.delete(slot.thread.id);
    const reported = failure.code === "OUT_OF_MEMORY" ? this.#outOfMemory(slot, failure.message) : { ...failure };
    this.#endings.fail(slot, reported);
    this.#requeueNext(slot, reported);
    if (!this.#pool.isStopped) this.#startSlot();
  }

  #outOfMemory(slot: PooledSlot, what: string): Failure {
    return outOfMemory(what, (this.#pool.host as SlotPoolHost).words(), slot);
  }

  /** Kills one task because the process has exceeded its memory limit. */
  killForMemory(report: CrashReport): void {
    const slot = slotToKill([...this.#pool.slots.values()], report);
    if (slot === undefined) return;
    const failure = this.#outOfMemory(slot, "the task was killed because its process exceeded the memory limit");
    this.#endings.fail(slot, failure);
    this.#terminate(slot, failure);
  }

  #terminate(slot: PooledSlot, why: Failure): void {
    this.#requeueNext(slot, why);
    slot.state = "ending";
    const late = () =>
      this.#stuck(failureOf(new VolleyError("SLOT_LOST", "a worker thread in native code did not terminate")));
    const cancelTimer = this.#pool.after(this.#pool.options.terminateLimitMs, late);
    slot.thread.terminate(why).then(cancelTimer, (error: unknown) => this.#stuck(failureOf(error)));
  }

  #stuck(failure: Failure): void {
    if (!this.#pool.isStopped) this.#pool.host?.stuck(failure);
  }

  /** Requeues the task that was sent ahead to a terminating slot. If that task has already started, it fails too. */
  #requeueNext(slot: PooledSlot, why: Failure): void {
    const { next } = slot;
    if (next === undefined || this.#pool.reclaim(slot)) return;
    slot.next = undefined;
    this.#endings.fail(slot, why);
    this.#dispatcher.markRunning(slot, next);
    this.#endings.fail(slot, why);
  }
}
