/**
 * Dynamic allocation, as in Spark's ExecutorAllocationManager. While tasks are waiting, the number of executors grows by
 * 1, 2, 4 and so on. Executors that have been idle for a while are decommissioned, which migrates their blocks.
 */

import type { CoreState } from "./core-state.js";
import type { Executor } from "./executors.js";
import type { AllocationLimits } from "./limits.js";

export interface Allocation {
  /** The number of executors to keep alive. */
  readonly target: number;
  /** Idle executors to decommission. */
  readonly release: readonly Executor[];
  /** How long a request for an executor may exceed the target before it is withdrawn. */
  readonly graceMs: number;
}

/** Bridges the pause between two jobs, but ends before a cluster's autoscaler has bought nodes for the requests. */
const REQUEST_GRACE_MS = 5_000;

export class DynamicAllocation {
  readonly #state: CoreState;
  readonly #limits: AllocationLimits;
  /** When the target may next grow. Undefined while there are enough executors. */
  #growAt: number | undefined;
  #step = 1;
  #hasSeenJob = false;

  constructor(state: CoreState, limits: AllocationLimits) {
    this.#state = state;
    this.#limits = limits;
  }

  /** Called on every tick with the current target. */
  decide(target: number): Allocation {
    const active = this.#state.executors.all.filter((executor) => executor.state !== "decommissioning");
    const needed = this.#needed();
    const { idleTimeoutMs } = this.#limits;
    this.#hasSeenJob ||= this.#state.jobs.size > 0;
    return {
      target: this.#nextTarget(Math.max(target, active.length), needed),
      release: this.#idle(active, needed),
      // The initial executors are requested before the program has had time to start a job.
      graceMs: this.#hasSeenJob ? Math.min(idleTimeoutMs, REQUEST_GRACE_MS) : idleTimeoutMs,
    };
  }

  /** Returns the number of executors that could run all current tasks at once, within the limits. */
  #needed(): number {
    const { attempts, pools } = this.#state;
    const { minExecutors, maxExecutors, slotsPerExecutor } = this.#limits;
    let tasks = attempts.size;
    for (const stage of pools.ordered()) tasks += stage.tasks?.pendingCount ?? 0;
    // A job may have no tasks for a moment, for example while a stage waits to be resubmitted.
    const forJobs = Math.max(Math.ceil(tasks / slotsPerExecutor), Math.min(this.#state.jobs.size, 1));
    return Math.min(maxExecutors, Math.max(minExecutors, forJobs));
  }

  #nextTarget(current: number, needed: number): number {
    const { now } = this.#state;
    const { backlogMs, minExecutors } = this.#limits;
    if (needed <= current) {
      this.#growAt = undefined;
      this.#step = 1;
      return needed;
    }
    this.#growAt ??= now + backlogMs;
    // Without any executor, waiting cannot make the backlog go away.
    if (now < this.#growAt) return Math.max(current, minExecutors, 1);
    this.#growAt = now + backlogMs;
    const target = Math.min(needed, current + this.#step);
    this.#step *= 2;
    return target;
  }

  #idle(active: readonly Executor[], needed: number): Executor[] {
    const { now, blocks } = this.#state;
    // Cached partitions need an executor to migrate to, and those of a local checkpoint cannot be recomputed.
    const kept = Math.max(needed, blocks.isEmpty ? 0 : 1);
    return active
      .filter(({ attempts, idleSince }) => attempts.size === 0 && now - idleSince >= this.#limits.idleTimeoutMs)
      .sort((a, b) => a.idleSince - b.idleSince)
      .slice(0, Math.max(0, active.length - kept));
  }
}
