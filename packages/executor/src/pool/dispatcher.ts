/**
 * Gives work to slots. An idle slot gets a waiting task, or else rows that a running task has offered. While all are busy, each
 * gets its next task in advance. The dispatcher also reads the progress of running tasks, which is when they begin to offer rows.
 */

import { ROW_GRACE_MS, type TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { TaskProgressReport } from "@volley/engine/wire/messages.js";
import { ProcessSettings } from "../shared/task-environment.js";
import type { PooledSlot, PoolState, SentTask, SlotPoolHost } from "./pool-state.js";
import type { ProgramStore } from "./program-store.js";
import type { ThreadGrowth } from "./thread-growth.js";

/** While tasks run, their counts are read at each tick, and some of the ticks report them. */
const TICK_MS = 50;
const TICKS_PER_REPORT = 8;

export class Dispatcher {
  readonly #pool: PoolState;
  readonly #programs: ProgramStore;
  readonly #growth: ThreadGrowth;
  readonly #settings = new ProcessSettings();
  #isTicking = false;

  constructor(pool: PoolState, programs: ProgramStore, growth: ThreadGrowth) {
    this.#pool = pool;
    this.#programs = programs;
    this.#growth = growth;
  }

  /** Call it whenever a task has arrived or a slot has become idle. */
  dispatch(): void {
    const { host, isStopped, slots, tasks, stealing } = this.#pool;
    if (host === undefined || isStopped) return;
    const idle = [...slots.values()].filter(({ state }) => state === "idle");
    while (idle.length > 0) {
      const task = this.#takeRunnable() ?? this.#takeFromBusy();
      if (task === undefined) break;
      // A slot that has run the stage has optimized its code. Otherwise the oldest slot is the most likely to be warm.
      const warm = idle.findIndex(({ thread }) => thread.hasStage(task.stageKey));
      for (const slot of idle.splice(Math.max(0, warm), 1)) this.markRunning(slot, this.#send(host, slot, task, false));
    }
    // A thief leaves after its current chunk if a task is waiting.
    stealing.wake();
    if (tasks.waitingCount === 0) {
      for (const slot of idle) this.#startTheft(slot);
    }
    if (idle.some(({ state }) => state === "idle")) return;
    this.#sendAhead(host);
    this.#growth.schedule();
  }

  markRunning(slot: PooledSlot, { task, run }: SentTask): void {
    const pool = this.#pool;
    slot.state = "busy";
    slot.task = task;
    slot.run = run;
    if (!this.#isTicking) pool.after(TICK_MS, () => this.#tick(1));
    this.#isTicking = true;
    if (!pool.isStopping(task)) pool.tasks.move(task.taskId, { kind: "running", slotId: slot.thread.id, run });
  }

  #tick(count: number): void {
    const { options, slots, tasks, stealing, host } = this.#pool;
    const nowMs = performance.now();
    const reports: TaskProgressReport[] = [];
    const freeSlots = Math.max(0, options.slots - tasks.size);
    for (const { task, theft, thread } of slots.values()) {
      if (task === undefined || theft !== undefined) continue;
      const { unfinishedRows, thieves } = stealing.statusOf(task.taskId);
      thread.progress.tick(task.taskId, nowMs, freeSlots, unfinishedRows);
      const report =
        count % TICKS_PER_REPORT === 0 ? thread.progress.report(nowMs, unfinishedRows, 1 + thieves) : undefined;
      if (report !== undefined) reports.push(report);
    }
    if (reports.length > 0) host?.progressed(reports);
    this.#isTicking = tasks.size > 0;
    if (this.#isTicking) this.#pool.after(TICK_MS, () => this.#tick(count + 1));
    if (stealing.slotsWanted > 0) this.dispatch();
  }

  #startTheft(slot: PooledSlot): void {
    const recruited = this.#pool.stealing.recruit(slot.thread.id, ({ stageKey }) => this.#programs.has(stageKey));
    if (recruited === undefined) return;
    const { task, theft } = recruited;
    const envelopeOf = (id: number) => this.#programs.envelope(id);
    const run = slot.thread.start(task, this.#programs.stage(task.stageKey), envelopeOf, [], false, theft);
    Object.assign(slot, { state: "busy", task, theft, run });
  }

  #send(host: SlotPoolHost, slot: PooledSlot, task: TaskSpec, ahead: boolean): SentTask {
    const envelopeOf = (id: number) => this.#programs.envelope(id);
    const stage = this.#programs.stage(task.stageKey);
    return { task, run: slot.thread.start(task, stage, envelopeOf, host.localInputBlocks(task), ahead) };
  }

  /** While all slots are busy, sends each its next task in advance, since a round trip can outlast a short task. */
  #sendAhead(host: SlotPoolHost): void {
    const { tasks, options } = this.#pool;
    if (tasks.waitingCount === 0 || this.#pool.slots.size < options.slots) return;
    const slots = [...this.#pool.slots.values()];
    if (slots.some(({ state, theft }) => state !== "busy" || theft !== undefined)) return;
    for (const slot of slots) {
      if (slot.next !== undefined || slot.thread.isAhead(slot.run)) continue;
      const task = this.#takeRunnable();
      if (task === undefined) return;
      slot.next = this.#send(host, slot, task, true);
      tasks.move(task.taskId, { kind: "ahead", slotId: slot.thread.id, run: slot.next.run });
    }
  }

  /** Takes back a task that was sent ahead to a busy slot, to run it on an idle one. */
  #takeFromBusy(): TaskSpec | undefined {
    for (const slot of this.#pool.slots.values()) {
      if (this.#pool.reclaim(slot)) return this.#takeRunnable();
    }
    return undefined;
  }

  /** Returns the next task to run. Tasks whose program the driver has released belong to finished jobs and are killed. */
  #takeRunnable(): TaskSpec | undefined {
    for (;;) {
      const task = this.#pool.tasks.takeNext();
      if (task === undefined) return undefined;
      if (this.#programs.has(task.stageKey)) return this.#adoptSettings(task) ? task : undefined;
      this.#pool.endAsKilled(task);
    }
  }

  /** A task that needs another time zone or working directory goes back to the queue until the running tasks end. */
  #adoptSettings(task: TaskSpec): boolean {
    const { environment } = this.#programs.stage(task.stageKey);
    if (environment === undefined) return true;
    this.#pool.rowGraceMs = environment.rowGraceMs ?? ROW_GRACE_MS;
    const isBusy = (slot: PooledSlot) => slot.task !== undefined || slot.next !== undefined;
    if (this.#settings.conflictWith(environment) && [...this.#pool.slots.values()].some(isBusy)) {
      this.#pool.tasks.putBack(task.taskId);
      return false;
    }
    this.#settings.adopt(environment);
    return true;
  }
}
