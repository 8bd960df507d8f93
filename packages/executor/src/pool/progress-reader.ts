import { IDLE_SHARE_MAX } from "@volley/engine/runtime/stealing/offer-policy.js";
import { PROGRESS, PROGRESS_CELLS, readProgress } from "@volley/engine/runtime/task/task-progress.js";
import type { TaskProgressReport } from "@volley/engine/wire/messages.js";

/** A task that has gone on to a second slow pipeline shows this share, because it still has rows that can be stuck. */
const NEARLY_ALL = 0.999;

/** The main thread's end of the cells in which a slot counts its rows. */
export class ProgressReader {
  readonly cells = new Float64Array(new SharedArrayBuffer(PROGRESS_CELLS * Float64Array.BYTES_PER_ELEMENT));
  #last = { taskId: -1, firstSeenMs: 0, firstIdleMs: 0, position: "", movedMs: 0 };
  #reported = { taskId: -1, rowsDone: 0, share: undefined as number | undefined };
  readonly #idleMs: () => number;

  /** `idleMs` returns the time for which the slot's event loop has had nothing to do. */
  constructor(idleMs: () => number) {
    this.#idleMs = idleMs;
  }

  /** Lets the running task renew its estimate, and notes whether it has moved. */
  tick(taskId: number, nowMs: number, freeSlots: number, offeredRows: number): void {
    this.cells[PROGRESS.freeSlots] = freeSlots;
    this.cells[PROGRESS.tick] = nowMs;
    const position = `${this.cells[PROGRESS.rows]} ${offeredRows} ${readProgress(this.cells).share}`;
    if (this.#last.taskId !== taskId)
      this.#last = { taskId, firstSeenMs: nowMs, firstIdleMs: this.#idleMs(), position, movedMs: nowMs };
    else if (this.#last.position !== position) this.#last = { ...this.#last, position, movedMs: nowMs };
  }

  /** Makes the running task look for its cancellation before its next row. */
  interrupt(): void {
    this.cells[PROGRESS.tick] = performance.now();
  }

  /** Returns undefined for a task that has only just started, whose cells may still be those of the one before it. */
  report(nowMs: number, offeredRows: number, slots: number): TaskProgressReport | undefined {
    const { taskId, firstSeenMs, firstIdleMs, movedMs } = this.#last;
    if (nowMs === firstSeenMs) return undefined;
    const isWaiting = this.#idleMs() - firstIdleMs > IDLE_SHARE_MAX * (nowMs - firstSeenMs);
    return {
      taskId,
      ...this.#risingProgress(taskId, offeredRows),
      slots,
      isWaiting,
      stalledMs: Math.round(nowMs - movedMs),
    };
  }

  /** The size of an input is often an estimate, and rows on their way to the host are briefly subtracted twice. */
  #risingProgress(taskId: number, offeredRows: number): ReturnType<typeof readProgress> {
    const progress = readProgress(this.cells, offeredRows);
    const last = this.#reported;
    if (last.taskId === taskId) {
      progress.rowsDone = Math.max(progress.rowsDone, last.rowsDone);
      if (last.share !== undefined && (progress.share ?? 0) < last.share)
        progress.share = Math.min(last.share, NEARLY_ALL);
    }
    this.#reported = { taskId, rowsDone: progress.rowsDone, share: progress.share };
    return progress;
  }
}
