import type { EventOf } from "./events.js";

/** How long the rows of a stage take. The mean leaves out the rows that are still running. */
export class RowTimes {
  readonly #running = new Map<number, { readonly startMs: number; readonly report: EventOf<"taskProgress"> }>();
  #finishedMs = 0;
  #finishedRows = 0;

  add(event: EventOf<"taskProgress" | "taskEnd">): void {
    if (event.kind === "taskProgress") {
      const startMs = this.#running.get(event.taskId)?.startMs ?? event.timeMs - event.stalledMs;
      this.#running.set(event.taskId, { startMs, report: event });
      return;
    }
    this.#running.delete(event.taskId);
    if (event.outcome !== "succeeded") return;
    this.#finishedMs += event.runMs;
    this.#finishedRows += event.metrics["rowsDone"] ?? 0;
  }

  /** Returns 0 for a task that has finished its input, and is sorting or saving it, for example. */
  currentRowMs(taskId: number): number {
    const report = this.#running.get(taskId)?.report;
    return report === undefined || report.share === 1 ? 0 : report.stalledMs;
  }

  /** Returns undefined until a row has finished. */
  meanMs(): number | undefined {
    let totalMs = this.#finishedMs;
    let rows = this.#finishedRows;
    for (const { startMs, report } of this.#running.values()) {
      totalMs += Math.max(0, report.timeMs - report.stalledMs - startMs);
      rows += report.rowsDone;
    }
    return rows === 0 ? undefined : totalMs / rows;
  }
}
