/** Ends the task of a slot, and reports it once no other slot computes its rows. */

import type { ErrorDetails, Failure } from "@volley/engine/lib/errors.js";
import type { Theft } from "@volley/engine/runtime/stealing/stealing-host.js";
import type { TaskSpec } from "@volley/engine/runtime/task/task-spec.js";
import type { PooledSlot, PoolState, TaskEnding } from "./pool-state.js";
import type { TaskKiller } from "./task-killer.js";

export class TaskEndings {
  readonly #pool: PoolState;
  readonly #killer: TaskKiller;
  /** The tasks that have ended, and are reported once the slots that stole their rows have too. */
  readonly #taskIdToEnding = new Map<number, TaskEnding>();

  constructor(pool: PoolState, killer: TaskKiller) {
    this.#pool = pool;
    this.#killer = killer;
  }

  get unreportedTaskIds(): Iterable<number> {
    return this.#taskIdToEnding.keys();
  }

  /** Ends the slot's task or theft, if it has one. The caller must update the slot's state. */
  finish(slot: PooledSlot, ending: TaskEnding): void {
    const pool = this.#pool;
    const { task, theft } = slot;
    if (task === undefined) return;
    if (theft !== undefined) return this.#endTheft(slot, task, theft, ending);
    const isShared = pool.stealing.statusOf(task.taskId).thieves > 0;
    const wasCancelled = pool.isStopping(task);
    this.#killer.cancelThieves(task.taskId, "the task has ended", ending.outcome === "failed" ? pool.rowGraceMs : 0);
    slot.task = undefined;
    pool.tasks.move(task.taskId, { kind: "ended" });
    slot.onTaskEnd?.();
    pool.host?.release(slot.thread.id);
    // An error from a cancelled task does not count as a failure.
    if (ending.outcome === "failed" && wasCancelled) this.#report(task, { outcome: "killed" });
    else this.#report(task, isShared ? withDetails(ending, { isParallel: true }) : ending);
  }

  fail(slot: PooledSlot, failure: Failure): void {
    this.finish(slot, { outcome: "failed", failure, runMs: 0 });
  }

  /** The driver lets an action reject once its tasks are reported, so the report waits for the rows that were stolen. */
  #report(task: TaskSpec, ending: TaskEnding): void {
    const pool = this.#pool;
    const { taskId } = task;
    if (pool.slotsOf(taskId).length === 0) {
      this.#taskIdToEnding.delete(taskId);
      pool.host?.taskEnded(task, ending);
      return;
    }
    if (this.#taskIdToEnding.has(taskId)) return;
    this.#taskIdToEnding.set(taskId, ending);
    if (ending.outcome !== "failed") return;
    pool.after(pool.rowGraceMs, async () => {
      const cutOffRows = this.#taskIdToEnding.has(taskId) ? await pool.host?.rowsOf(taskId) : undefined;
      if (this.#taskIdToEnding.delete(taskId)) pool.host?.taskEnded(task, withDetails(ending, { cutOffRows }));
    });
  }

  #endTheft(slot: PooledSlot, task: TaskSpec, theft: Theft, ending: TaskEnding): void {
    slot.task = undefined;
    slot.theft = undefined;
    slot.hasStolenRows = false;
    const ofOwner = this.#taskIdToEnding.get(task.taskId);
    if (ofOwner !== undefined) this.#report(task, ofOwner);
    slot.onTaskEnd?.();
    this.#pool.host?.release(slot.thread.id);
    this.#pool.stealing.leave(slot.thread.id, theft, {
      ...(ending.outcome === "succeeded" && { report: ending.success }),
      ...(ending.outcome === "failed" && { failure: ending.failure }),
    });
  }
}

function withDetails(ending: TaskEnding, details: ErrorDetails): TaskEnding {
  if (ending.outcome !== "failed") return ending;
  return { ...ending, failure: { ...ending.failure, details: { ...ending.failure.details, ...details } } };
}
