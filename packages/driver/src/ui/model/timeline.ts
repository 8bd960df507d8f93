/** Places task attempts in the lanes of a timeline, one lane per slot. */

import type { EventOf } from "../../observe/events.js";
import type { Bar, State } from "../page-data.js";

/** An event log is untrusted, so its number of slots must not decide the size of an array. */
const LANES_MAX = 1_024;

type Launch = EventOf<"taskStart">;

interface ExecutorLanes {
  /** The attempt in each lane, with the time at which it entered the lane. */
  readonly running: (Launch | undefined)[];
  /** The attempts that wait on the executor for a free slot, by task id, oldest first. */
  readonly queued: Map<number, Launch>;
}

/** Events do not name the slot of a task, so this class replays how an executor assigns tasks to its slots. */
export class Lanes {
  readonly #executors = new Map<string, ExecutorLanes>();
  /** The attempts of a lost executor end just after its removal, and still need their lanes. */
  #lastRemoved: { readonly executorId: string; readonly lanes: ExecutorLanes | undefined } | undefined;

  addExecutor(executorId: string, slots: number): void {
    const running = Array.from({ length: Math.min(slots, LANES_MAX) }, () => undefined);
    this.#executors.set(executorId, { running, queued: new Map() });
  }

  removeExecutor(executorId: string): void {
    this.#lastRemoved = { executorId, lanes: this.#executors.get(executorId) };
    this.#executors.delete(executorId);
  }

  /** Forgets all running and queued attempts. */
  clear(): void {
    for (const { running, queued } of this.#executors.values()) {
      running.fill(undefined);
      queued.clear();
    }
  }

  taskStarted(task: Launch): void {
    const lanes = this.#executors.get(task.executorId);
    if (lanes === undefined) return;
    const slot = lanes.running.indexOf(undefined);
    if (slot >= 0) lanes.running[slot] = task;
    else lanes.queued.set(task.taskId, task);
  }

  taskEnded({ executorId, taskId, stageId, partition, timeMs, runMs, metrics }: EventOf<"taskEnd">, state: State): Bar {
    const bar: Bar & { slot: number; startMs: number } = {
      executorId,
      slot: 0,
      stageId,
      partition,
      startMs: timeMs - runMs,
      endMs: timeMs,
      count: 1,
      state,
    };
    if (metrics["stolenMs"] !== undefined) bar.stolenMs = metrics["stolenMs"];
    const removed = this.#lastRemoved?.executorId === executorId ? this.#lastRemoved.lanes : undefined;
    const lanes = this.#executors.get(executorId) ?? removed;
    if (lanes === undefined || lanes.queued.delete(taskId)) return bar;
    const slot = lanes.running.findIndex((task) => task?.taskId === taskId);
    if (slot < 0) return bar;
    bar.slot = slot;
    bar.startMs = lanes.running[slot]!.timeMs;
    const [next] = lanes.queued.values();
    lanes.running[slot] = next && { ...next, timeMs };
    if (next !== undefined) lanes.queued.delete(next.taskId);
    return bar;
  }

  /** Counts the attempts that have been sent to an executor, and wait there for a slot. */
  countQueued(matches: (task: Launch) => boolean): number {
    return [...this.#executors.values()].flatMap(({ queued }) => [...queued.values()]).filter(matches).length;
  }

  /** Returns the attempts that occupy a slot. */
  running(): Launch[] {
    return [...this.#executors.values()].flatMap(({ running }) => running.filter((task) => task !== undefined));
  }

  /** Returns a bar that ends at `nowMs` for each attempt that occupies a slot. */
  runningBars(nowMs: number, state: State): Bar[] {
    return [...this.#executors.values()].flatMap(({ running }) =>
      running.flatMap((task, slot) => {
        if (task === undefined) return [];
        const { executorId, stageId, partition, timeMs } = task;
        return { executorId, slot, stageId, partition, startMs: timeMs, endMs: nowMs, count: 1, state };
      }),
    );
  }
}

/**
 * Merges consecutive bars of the same lane and stage, so that about `target` bars remain, and at most twice as many plus
 * one per lane and stage. A merged bar is `failed` if any of its attempts failed.
 */
export function mergeBars(bars: readonly Bar[], target: number): Bar[] {
  if (bars.length <= target) return [...bars];
  const attemptsPerBar = Math.ceil(bars.reduce((sum, { count }) => sum + count, 0) / target);
  const merged: Bar[] = [];
  const lastOfLane = new Map<string, Bar>();
  for (const bar of bars) {
    const lane = `${bar.stageId} ${bar.slot} ${bar.executorId}`;
    const last = lastOfLane.get(lane);
    if (last !== undefined && last.count + bar.count <= attemptsPerBar) {
      last.count += bar.count;
      last.endMs = bar.endMs;
      if (bar.stolenMs !== undefined) last.stolenMs = (last.stolenMs ?? 0) + bar.stolenMs;
      if (bar.state === "failed") last.state = "failed";
    } else {
      const copy = { ...bar };
      lastOfLane.set(lane, copy);
      merged.push(copy);
    }
  }
  return merged;
}
