/** The counts of a running stage, which the progress line and the job log both show. */

import type { EventOf } from "./events.js";
import { formatTimeLeft, RowProgress } from "./row-progress.js";

export class StageProgress {
  readonly stageId: number;
  readonly name: string;
  readonly tasks: number;
  readonly startedMs: number;
  readonly rows: RowProgress;
  active = 0;
  done = 0;

  constructor(event: EventOf<"stageSubmitted">) {
    this.stageId = event.stageId;
    this.name = event.name;
    this.tasks = event.tasks;
    this.startedMs = event.timeMs;
    this.rows = new RowProgress(event);
  }

  add(event: EventOf<"taskStart" | "taskProgress" | "taskEnd">): void {
    if (event.kind === "taskStart") this.active++;
    else this.rows.add(event);
    if (event.kind !== "taskEnd") return;
    this.active--;
    if (event.outcome === "succeeded") this.done++;
  }

  /** Returns the average rate in tasks and the time left at that rate, or undefined before the first success. */
  estimate(now: number): { readonly rate: string; readonly left: string } | undefined {
    if (this.done === 0) return undefined;
    const perSecond = this.done / ((now - this.startedMs) / 1_000);
    const rate =
      perSecond < 0.1 ? `${(perSecond * 60).toFixed(1)}/min` : `${perSecond.toFixed(perSecond < 10 ? 1 : 0)}/s`;
    return { rate, left: formatTimeLeft((1_000 * Math.max(0, this.tasks - this.done)) / perSecond) };
  }
}
