/** The progress of a stage in rows and in percent, which the progress line, the log and the web UI show. */

import type { EventOf } from "./events.js";
import { formatCount, formatDuration } from "./units.js";

/** The rate is that of the recent samples, because a resumed job starts with a burst of reused rows. */
const SAMPLES_MAX = 30;
const SAMPLE_INTERVAL_MS = 750;
const REPORT_GAP_MS = 5;
/** A stage that stands still for this long, and for this many of its usual gaps between rows, gets no estimate. */
const STALL_MS = 10_000;
const STALL_GAPS = 10;
const COUNTS = ["rowsDone", "rowsFailed", "rowsReused"] as const;

type Counts = Record<(typeof COUNTS)[number], number>;

export interface RowSummary extends Counts {
  readonly perSecond: number;
  /** From 0 to 1. This and `leftMs` are undefined until the size of some partition is known. */
  readonly share: number | undefined;
  readonly leftMs: number | undefined;
  /** Set if no task has moved for unusually long. */
  readonly stalledMs?: number | undefined;
}

interface Sample {
  readonly timeMs: number;
  readonly rows: number;
}

export class RowProgress {
  readonly #tasks: number;
  readonly #callsFunctions: boolean;
  readonly #start: Sample;
  readonly #running = new Map<number, EventOf<"taskProgress">>();
  readonly #finished: Counts = { rowsDone: 0, rowsFailed: 0, rowsReused: 0 };
  #finishedTasks = 0;
  #finishedMs = 0;
  #lastEndMs = 0;
  #samples: Sample[] = [];
  #latestMs: number | undefined;
  /** The highest share since a task has failed. The weights of the tasks are estimates, so a later share can be lower. */
  #highestShare: number | undefined;

  constructor({ tasks, timeMs, callsFunctions = false }: EventOf<"stageSubmitted">) {
    this.#callsFunctions = callsFunctions;
    this.#tasks = tasks;
    this.#start = { timeMs, rows: 0 };
  }

  add(event: EventOf<"taskProgress" | "taskEnd">): void {
    this.#sampleBefore(event.timeMs);
    if (event.kind === "taskProgress") this.#running.set(event.taskId, event);
    else {
      this.#running.delete(event.taskId);
      if (event.outcome === "failed" || event.outcome === "lost") this.#highestShare = undefined;
      if (event.outcome !== "succeeded") return;
      this.#finishedTasks++;
      this.#finishedMs += event.runMs;
      this.#lastEndMs = event.timeMs;
      if (!COUNTS.some((name) => name in event.metrics)) return;
      for (const name of COUNTS) this.#finished[name] += event.metrics[name] ?? 0;
    }
    this.#latestMs = event.timeMs;
  }

  /** Returns undefined if no task has reported anything yet. */
  summary(): RowSummary | undefined {
    if (this.#latestMs === undefined) return undefined;
    const counts = this.#counts();
    const rows = sum(counts);
    const isOver = this.#finishedTasks >= this.#tasks;
    // The first sample is after the start of the slots and their packages, which says nothing about the rest.
    const [first = this.#start] = this.#samples;
    const oldest = isOver || this.#samples.length < 2 ? this.#start : first;
    const perMs = Math.max(0, rows - oldest.rows) / Math.max(1, this.#latestMs - oldest.timeMs);
    const estimate = this.#share(rows);
    if (estimate !== undefined) this.#highestShare = Math.max(estimate, this.#highestShare ?? 0);
    const share = this.#highestShare;
    if (rows === 0 && share === undefined) return undefined;
    const stalledMs = this.#stalledMs(rows, this.#latestMs);
    if (stalledMs !== undefined) return { ...counts, perSecond: 1_000 * perMs, share, leftMs: undefined, stalledMs };
    // A query has no rows to show while it runs.
    const msSoFar = rows > 0 ? rows / perMs : this.#latestMs - this.#start.timeMs;
    const leftMs = estimate === undefined ? 0 : (msSoFar * (1 - estimate)) / estimate;
    return { ...counts, perSecond: 1_000 * perMs, share, leftMs: leftMs > 0 && leftMs < Infinity ? leftMs : undefined };
  }

  /** Returns the latest report of a running task. */
  reportOf(taskId: number): EventOf<"taskProgress"> | undefined {
    return this.#running.get(taskId);
  }

  /** Returns the longest time that a task has spent on its current row, if that is unusual. The other tasks may be moving. */
  slowRowMs(): number | undefined {
    const tasks = [...this.#running.values()].filter(({ share }) => share !== 1);
    const rowMs = Math.max(0, ...tasks.map(({ stalledMs }) => stalledMs));
    const rows = sum(this.#counts());
    if (rowMs < STALL_MS) return undefined;
    // A query reports a share, but no rows.
    if (rows === 0) return this.#callsFunctions && tasks.every(({ share }) => !share) ? rowMs : undefined;
    const busyMs = tasks.reduce(
      (all, task) => all + task.timeMs - task.stalledMs - this.#start.timeMs,
      this.#finishedMs,
    );
    return rowMs >= (STALL_GAPS * busyMs) / rows ? rowMs : undefined;
  }

  #stalledMs(rows: number, nowMs: number): number | undefined {
    const times = Array.from(this.#running.values(), (task) => (task.share === 1 ? 0 : task.stalledMs));
    if (rows === 0 || times.length === 0) return undefined;
    const stalledMs = Math.min(nowMs - this.#lastEndMs, ...times);
    const gapMs = ((nowMs - stalledMs - this.#start.timeMs) * times.length) / rows;
    return stalledMs >= Math.max(STALL_MS, STALL_GAPS * gapMs) ? stalledMs : undefined;
  }

  /** Tasks weigh by their rows. One whose size is not known counts as an average one. */
  #share(rows: number): number | undefined {
    const known = [...this.#running.values()].flatMap(({ share, ...task }) =>
      share ? { share, rows: sum(task) } : [],
    );
    const knownTasks = this.#finishedTasks + known.length;
    // Empty partitions finish first, and say nothing about the others.
    if (knownTasks === 0 || (rows === 0 && known.length === 0 && knownTasks < this.#tasks)) return undefined;
    if (rows === 0 || known.some((task) => task.rows === 0))
      return Math.min(1, known.reduce((all, { share }) => all + share, this.#finishedTasks) / this.#tasks);
    const knownRows = known.reduce((all, task) => all + task.rows / task.share, sum(this.#finished));
    const share = rows / ((knownRows / knownTasks) * this.#tasks);
    return share < 1.1 ? Math.min(1, share) : undefined;
  }

  /** Takes a sample between two reports, because the tasks of one report arrive as separate events. */
  #sampleBefore(timeMs: number): void {
    const latestMs = this.#latestMs;
    const last = this.#samples.at(-1);
    if (latestMs === undefined || timeMs - latestMs < REPORT_GAP_MS) return;
    if (last !== undefined && latestMs - last.timeMs < SAMPLE_INTERVAL_MS) return;
    const rows = sum(this.#counts());
    // The count starts again after a retry, and when a task reads the cache that it has just filled.
    if (last !== undefined && rows < last.rows) this.#samples = [];
    if (rows > 0 && rows !== last?.rows) this.#samples.push({ timeMs: latestMs, rows });
    if (this.#samples.length > SAMPLES_MAX) this.#samples.shift();
  }

  #counts(): Counts {
    const counts = { ...this.#finished };
    for (const task of this.#running.values()) {
      for (const name of COUNTS) counts[name] += task[name];
    }
    return counts;
  }
}

function sum({ rowsDone, rowsFailed, rowsReused }: Counts): number {
  return rowsDone + rowsFailed + rowsReused;
}

/** `37%, 1,200 done, 3 failed, 800 reused, 95 rows/s, 2 min 5 s left`, without what is zero or not known. */
export function formatRows({ share, perSecond, leftMs, stalledMs, ...counts }: RowSummary, width = Infinity): string {
  const percent = share === undefined ? [] : [`${Math.floor(100 * share)}%`];
  const left = leftMs === undefined ? [] : [formatTimeLeft(leftMs)];
  const rate = `${perSecond < 10 ? perSecond.toPrecision(2) : formatCount(Math.round(perSecond))} rows/s`;
  const pace = stalledMs === undefined ? rate : `no row for ${formatDuration(stalledMs)}`;
  const done = [
    `${formatCount(counts.rowsDone)} done`,
    ...(counts.rowsFailed > 0 ? [`${formatCount(counts.rowsFailed)} failed`] : []),
    ...(counts.rowsReused > 0 ? [`${formatCount(counts.rowsReused)} reused`] : []),
  ];
  const details = sum(counts) === 0 ? [] : [[...done, pace], [pace]];
  const strings = details.map((middle) => [...percent, ...middle, ...left].join(", "));
  return strings.find(({ length }) => length <= width) ?? [...percent, ...left].join(", ");
}

export function formatTimeLeft(leftMs: number): string {
  const seconds = Math.ceil(leftMs / 1_000);
  return `${seconds < 60 ? `${seconds} s` : formatDuration(seconds * 1_000)} left`;
}
