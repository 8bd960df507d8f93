/** The progress of a stage's asynchronous calls in rows, which the progress line and the web UI show. */

import type { EventOf } from "./events.js";
import { formatCount, formatDuration } from "./units.js";

/** The rate is that of about this much recent time, because a resumed job starts with a burst of reused rows. */
const RATE_WINDOW_MS = 20_000;
const SAMPLE_INTERVAL_MS = 1_000;
const COUNTS = ["rowsDone", "rowsFailed", "rowsReused"] as const;

type Counts = Record<(typeof COUNTS)[number], number>;

export interface RowSummary extends Counts {
  readonly perSecond: number;
  /** Undefined until the size of some partition is known. */
  readonly leftMs: number | undefined;
}

export class RowProgress {
  readonly #tasks: number;
  readonly #running = new Map<number, Counts & { readonly rows?: number | undefined }>();
  readonly #finished: Counts = { rowsDone: 0, rowsFailed: 0, rowsReused: 0 };
  #finishedTasks = 0;
  readonly #samples: { readonly timeMs: number; readonly rows: number }[];
  #latestMs: number | undefined;

  constructor({ tasks, timeMs }: EventOf<"stageSubmitted">) {
    this.#tasks = tasks;
    this.#samples = [{ timeMs, rows: 0 }];
  }

  add(event: EventOf<"taskProgress" | "taskEnd">): void {
    const { timeMs } = event;
    if (event.kind === "taskProgress") this.#running.set(event.taskId, event);
    else {
      this.#running.delete(event.taskId);
      if (event.outcome !== "succeeded") return;
      this.#finishedTasks++;
      if (!COUNTS.some((name) => name in event.metrics)) return;
      for (const name of COUNTS) this.#finished[name] += event.metrics[name] ?? 0;
    }
    this.#latestMs = timeMs;
    if (timeMs - this.#samples.at(-1)!.timeMs >= SAMPLE_INTERVAL_MS)
      this.#samples.push({ timeMs, rows: sum(this.#counts()) });
    while (this.#samples.length > 2 && timeMs - this.#samples[1]!.timeMs > RATE_WINDOW_MS) this.#samples.shift();
  }

  /** Returns undefined if the stage has made no asynchronous calls. */
  summary(): RowSummary | undefined {
    if (this.#latestMs === undefined) return undefined;
    const counts = this.#counts();
    const oldest = this.#samples[0]!;
    const perMs = Math.max(0, sum(counts) - oldest.rows) / Math.max(1, this.#latestMs - oldest.timeMs);
    const sizes = [...this.#running.values()].flatMap(({ rows }) => rows ?? []);
    const knownTasks = this.#finishedTasks + sizes.length;
    const total = (sizes.reduce((a, b) => a + b, sum(this.#finished)) / knownTasks) * this.#tasks;
    const isKnown = knownTasks > 0 && perMs > 0 && this.#finishedTasks < this.#tasks;
    return {
      ...counts,
      perSecond: 1_000 * perMs,
      leftMs: isKnown ? Math.max(0, total - sum(counts)) / perMs : undefined,
    };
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

/** `1,200 done, 3 failed, 800 reused, 95 rows/s, 2 min 5 s left`. Counts of zero other than the first are left out. */
export function formatRows({ rowsDone, rowsFailed, rowsReused, perSecond, leftMs }: RowSummary): string {
  return [
    `${formatCount(rowsDone)} done`,
    ...(rowsFailed > 0 ? [`${formatCount(rowsFailed)} failed`] : []),
    ...(rowsReused > 0 ? [`${formatCount(rowsReused)} reused`] : []),
    `${perSecond.toFixed(perSecond < 10 ? 1 : 0)} rows/s`,
    ...(leftMs === undefined ? [] : [`${formatDuration(leftMs)} left`]),
  ].join(", ");
}
