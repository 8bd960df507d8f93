/**
 * Determines the order in which stages get slots. FIFO mode orders by job, then by stage. In FAIR mode, each pool gets
 * its minimum share and the rest is divided by weight; within a pool, jobs either queue (FIFO) or share evenly (FAIR).
 * This is Spark's FairSchedulingAlgorithm.
 */

import { assert } from "@volley/engine/lib/assert.js";
import type { CoreLimits, PoolLimits } from "./limits.js";
import { DEFAULT_POOL } from "./limits.js";
import { ownerOf, type Stage } from "./stage.js";

interface Pool {
  readonly name: string;
  readonly limits: PoolLimits;
  /** Stages with tasks to launch, in FIFO order. */
  readonly stages: Stage[];
  runningCount: number;
}

export class Pools {
  readonly #isFair: boolean;
  readonly #limits: Readonly<Record<string, PoolLimits>>;
  readonly #pools = new Map<string, Pool>();
  /** In FIFO mode, all queued stages regardless of pool. */
  readonly #stages: Stage[] = [];
  /** The queued stages that are barrier stages. */
  readonly barriers = new Set<Stage>();

  constructor(limits: Pick<CoreLimits, "schedulingMode" | "pools">) {
    this.#isFair = limits.schedulingMode === "FAIR";
    this.#limits = limits.pools;
  }

  get queuedCount(): number {
    if (!this.#isFair) return this.#stages.length;
    let count = 0;
    for (const pool of this.#pools.values()) count += pool.stages.length;
    return count;
  }

  /** In FAIR mode, the number of running tasks across all pools. */
  get runningCount(): number {
    let count = 0;
    for (const pool of this.#pools.values()) count += pool.runningCount;
    return count;
  }

  add(stage: Stage): void {
    if (stage.isQueued) return;
    stage.isQueued = true;
    insertInOrder(this.#listOf(stage), stage);
    if (stage.isBarrier) this.barriers.add(stage);
  }

  remove(stage: Stage): void {
    if (!stage.isQueued) return;
    stage.isQueued = false;
    this.barriers.delete(stage);
    const list = this.#listOf(stage);
    // The first stage usually runs out of tasks first, so this search is short.
    const position = list.indexOf(stage);
    assert(position >= 0, "a queued stage is in its list");
    list.splice(position, 1);
  }

  /** Applies a change of the stage's owning job, which determines its position in the queue. */
  reorder(stage: Stage, change: () => void): void {
    const wasQueued = stage.isQueued;
    this.remove(stage);
    change();
    if (wasQueued) this.add(stage);
  }

  countLaunched(pool: string, by: 1 | -1): void {
    if (!this.#isFair) return;
    const counted = this.#pool(pool);
    counted.runningCount += by;
    assert(counted.runningCount >= 0, "a pool's running tasks are counted");
  }

  /** Returns the stages with tasks to launch, highest priority first. The result is valid until the next launch. */
  ordered(): readonly Stage[] {
    if (!this.#isFair) return this.#stages;
    const pools = [...this.#pools.values()].filter((pool) => pool.stages.length > 0);
    const first = pools[0];
    if (first === undefined) return [];
    // This runs for every task, and usually there is nothing to sort.
    if (pools.length === 1 && (first.limits.mode === "FIFO" || first.stages.length === 1)) return first.stages;
    pools.sort(comparePools);
    return pools.flatMap((pool) => (pool.limits.mode === "FIFO" ? pool.stages : [...pool.stages].sort(compareJobs)));
  }

  #listOf(stage: Stage): Stage[] {
    return this.#isFair ? this.#pool(ownerOf(stage).job.pool).stages : this.#stages;
  }

  #pool(name: string): Pool {
    let pool = this.#pools.get(name);
    if (pool === undefined) {
      const limits = Object.hasOwn(this.#limits, name) ? this.#limits[name]! : DEFAULT_POOL;
      pool = { name, limits, stages: [], runningCount: 0 };
      this.#pools.set(name, pool);
    }
    return pool;
  }

  validate(): void {
    const lists = this.#isFair ? [...this.#pools.values()].map((pool) => pool.stages) : [this.#stages];
    for (const list of lists) {
      for (const [position, stage] of list.entries()) {
        assert(stage.isQueued && stage.state === "running", "only running stages are queued");
        if (position > 0) assert(compareStages(list[position - 1]!, stage) < 0, "queued stages are in order");
      }
    }
    for (const stage of this.barriers)
      assert(stage.isQueued && stage.isBarrier, "barrier stages are listed while queued");
  }
}

/** FIFO: by job, then by stage. */
export function compareStages(a: Stage, b: Stage): number {
  return ownerOf(a).job.jobId - ownerOf(b).job.jobId || a.stageId - b.stageId;
}

function compareJobs(a: Stage, b: Stage): number {
  return ownerOf(a).job.runningCount - ownerOf(b).job.runningCount || compareStages(a, b);
}

/**
 * Orders pools below their minimum share first, starting with the furthest below; then by running tasks per unit of
 * weight; then by name.
 */
function comparePools(a: Pool, b: Pool): number {
  const aNeeds = a.runningCount < a.limits.minShare;
  const bNeeds = b.runningCount < b.limits.minShare;
  if (aNeeds !== bNeeds) return aNeeds ? -1 : 1;
  const ratio = aNeeds
    ? a.runningCount / Math.max(1, a.limits.minShare) - b.runningCount / Math.max(1, b.limits.minShare)
    : a.runningCount / a.limits.weight - b.runningCount / b.limits.weight;
  return ratio || (a.name < b.name ? -1 : 1);
}

function insertInOrder(list: Stage[], stage: Stage): void {
  let low = 0;
  let high = list.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (compareStages(list[middle]!, stage) < 0) low = middle + 1;
    else high = middle;
  }
  list.splice(low, 0, stage);
}
