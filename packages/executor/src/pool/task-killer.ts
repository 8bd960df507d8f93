/**
 * Kills tasks. A thread in native code cannot be stopped, so a kill escalates:
 *
 * 1. If the kill is graceful, as after the failure of another task, the rows that have begun get `rowGraceMs` to end.
 * 2. The task's signal is aborted, and it gets `killGraceMs` to react.
 * 3. Its thread is terminated, as soon as that is outside native code.
 */

import { type Failure, VolleyError } from "@volley/engine/lib/errors.js";
import { failureOf } from "../shared/failure.js";
import type { PooledSlot, PoolState } from "./pool-state.js";

/** After its grace period, a row runs for this much longer, so that the driver can ask which row it is. */
const INSPECTION_MS = 1_000;

export class TaskKiller {
  readonly #pool: PoolState;
  readonly #terminate: (slot: PooledSlot, why: Failure) => void;

  constructor(pool: PoolState, terminate: (slot: PooledSlot, why: Failure) => void) {
    this.#pool = pool;
    this.#terminate = terminate;
  }

  kill(taskId: number, reason: string, isGraceful: boolean): void {
    const pool = this.#pool;
    const state = pool.tasks.stateOf(taskId);
    if (state?.kind === "queued") {
      pool.endAsKilled(pool.tasks.taskOf(taskId));
    } else if (state?.kind === "running" || state?.kind === "ahead") {
      const slot = pool.slots.get(state.slotId) as PooledSlot;
      if (state.kind === "ahead" && pool.reclaim(slot)) return this.kill(taskId, reason, false);
      pool.tasks.move(taskId, { ...state, kind: "stopping", reason });
      const graceMs = isGraceful ? pool.rowGraceMs : 0;
      this.#cancel(slot, state.run, reason, graceMs);
      this.cancelThieves(taskId, reason, graceMs);
    } else if (!isGraceful) {
      // The task is already stopping, and this kill ends its time of grace.
      for (const slot of pool.slotsOf(taskId)) this.#cancel(slot, slot.run, reason, 0);
    }
  }

  cancelThieves(taskId: number, reason: string, graceMs: number): void {
    for (const slotId of this.#pool.stealing.withdraw(taskId)) {
      const slot = this.#pool.slots.get(slotId);
      if (slot === undefined) continue;
      slot.hasStolenRows = graceMs > 0;
      this.#cancel(slot, slot.run, reason, graceMs);
    }
  }

  #cancel(slot: PooledSlot, run: number, reason: string, graceMs: number): void {
    slot.thread.cancel(run, graceMs > 0);
    const abort = () => slot.run === run && slot.task !== undefined && this.#cancel(slot, run, reason, 0);
    if (graceMs > 0) this.#pool.after(graceMs + INSPECTION_MS, abort);
    else this.#terminateLater(slot, run, reason);
  }

  #terminateLater(slot: PooledSlot, run: number, reason: string): void {
    this.#pool.after(this.#pool.options.killGraceMs, () => {
      if (slot.run !== run || slot.task === undefined || slot.state !== "busy") return;
      // The driver gives up on the executor if the call never returns.
      if (slot.thread.isInNativeCall) this.#terminateLater(slot, run, reason);
      else this.#terminate(slot, failureOf(new VolleyError("CANCELLED", reason)));
    });
  }
}
