/**
 * Speculative execution, like Spark's `spark.speculation`. Once a quantile of a stage's tasks has succeeded, any task
 * running longer than a multiple of their median gets a second attempt on another executor. The first attempt to finish
 * wins.
 */

import type { Attempt } from "./attempt.js";
import type { SpeculationLimits } from "./limits.js";

/** Histogram buckets per doubling of the run time. The median is accurate to within 9%. */
const STEPS = 8;
/** Run times are capped at 2^24 ms, about four and a half hours. */
const BUCKETS = 24 * STEPS + 1;

/** A constant-size histogram of the run times of successful tasks. */
export class Runtimes {
  readonly #counts = new Uint32Array(BUCKETS);
  count = 0;
  /** Cached because it is read far more often than tasks end. `add` resets it to undefined. */
  #medianMs: number | undefined = 0;

  add(runMs: number): void {
    const bucket = Math.min(BUCKETS - 1, Math.floor(Math.log2(Math.max(1, runMs)) * STEPS));
    this.#counts[bucket] = this.#counts[bucket]! + 1;
    this.count++;
    this.#medianMs = undefined;
  }

  /** Returns the upper bound of the median's bucket, or 0 if the histogram is empty. */
  medianMs(): number {
    this.#medianMs ??= this.#findMedian();
    return this.#medianMs;
  }

  #findMedian(): number {
    let below = 0;
    for (let bucket = 0; bucket < BUCKETS; bucket++) {
      below += this.#counts[bucket]!;
      if (below * 2 >= this.count && this.count > 0) return 2 ** ((bucket + 1) / STEPS);
    }
    return 0;
  }
}

/** Returns the run time above which a task is slow, or undefined if too few tasks have succeeded. */
export function slowAfterMs(
  limits: SpeculationLimits,
  taskCount: number,
  succeededCount: number,
  runtimes: Runtimes,
): number | undefined {
  if (!limits.enabled || taskCount < 2 || runtimes.count === 0) return undefined;
  if (succeededCount < Math.max(1, Math.floor(limits.quantile * taskCount))) return undefined;
  return slowest(limits, runtimes);
}

/**
 * Like `slowAfterMs`, but for tasks queued on an executor once no tasks are pending. The quantile is ignored, because
 * it might never be reached if many tasks are queued after one that never ends.
 */
export function waitsAfterMs(limits: SpeculationLimits, pendingCount: number, runtimes: Runtimes): number | undefined {
  return limits.enabled && pendingCount === 0 ? slowest(limits, runtimes) : undefined;
}

function slowest({ minMs, multiplier }: SpeculationLimits, runtimes: Runtimes): number {
  return Math.max(minMs, multiplier * runtimes.medianMs());
}

/**
 * Whether the task's executor will be decommissioned before the task finishes, based on the stage's median run time. If
 * so, a speculative attempt can start while this one continues. See Spark's `spark.executor.decommission.killInterval`.
 */
export function willBeCutShort({ executor, startedAt }: Attempt, medianMs: number): boolean {
  if (executor.state !== "decommissioning" || startedAt < 0 || medianMs === 0) return false;
  return startedAt + medianMs > executor.shutdownAt;
}

/**
 * A queued task can be slow too, because it may be stuck after a slow task. It is allowed one extra median run time.
 */
export function isSlow(attempt: Attempt, now: number, slowMs: number, medianMs: number): boolean {
  if (attempt.startedAt >= 0) return now - attempt.startedAt >= slowMs;
  return now - attempt.launchedAt >= slowMs + medianMs;
}
