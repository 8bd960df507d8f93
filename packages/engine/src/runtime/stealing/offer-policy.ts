/** Decides from measured time when a task begins to offer its rows, and when it stops. */

/** Rows are judged by their mean time over at least this long. */
const WINDOW_MS = 40;
/** Quicker rows cost more to hand over than they gain. */
const ROW_MS_MIN = 0.02;
/**
 * A thread that waits for a core for a larger share of its own time would compete with its thieves, and its code stays cold for
 * longer. Its rows are judged by the quickest of several windows and by a higher limit, unless they are plainly slow.
 */
const QUEUED_SHARE_MAX = 0.25;
const CONTENDED_WINDOWS = 3;
const CONTENDED_ROW_MS_MIN = 0.2;
const PLAINLY_SLOW_ROW_MS = 100;
/** Slower rows are offered even while no slot is free, because one may become free while the owner is inside a row. */
const SLOW_ROW_MS = 1;
/** An asynchronous operator whose thread waits for more of its time needs more calls, and not more threads. */
export const IDLE_SHARE_MAX = 0.25;
/** The functions must take this many times as long as one side's encoding and decoding. */
const WORK_PER_TRANSFER = 4;
/** The time that offering may lose before it stops: at first, and after any number of slow rows. */
const CREDIT_MS = 10;
const CREDIT_MS_MAX = 200;
/** The pause after offering has not paid. It doubles each time. */
const PAUSE_MS = 500;

export interface Moment {
  readonly ms: number;
  readonly idleMs: number;
  readonly runQueueMs: number;
  /** The rows before this moment. */
  readonly rows: number;
}

export class OfferPolicy {
  /** The first window, and the mean time of a row in the latest. */
  warmUp: { readonly ms: number; readonly rows: number } | undefined;
  rowMs = 0;
  #start: Moment | undefined;
  #recentRowMs = new Array<number>(CONTENDED_WINDOWS).fill(0);
  #creditMs = CREDIT_MS;
  #pauseMs = PAUSE_MS;
  #pausedUntilMs = 0;

  /** Call it before the first row, and then now and again while the task computes its rows itself. */
  shouldOffer(now: Moment, hasFreeSlot: boolean): boolean {
    this.#start ??= now;
    const queuedMs = now.runQueueMs - this.#start.runQueueMs;
    // Waiting for a core says nothing about the rows.
    const ms = now.ms - this.#start.ms - queuedMs;
    const rows = now.rows - this.#start.rows;
    if (ms < WINDOW_MS) return false;
    const isBusy = now.idleMs - this.#start.idleMs <= IDLE_SHARE_MAX * ms;
    this.#start = now;
    this.warmUp ??= { ms, rows };
    this.rowMs = ms / rows;
    this.#recentRowMs = [...this.#recentRowMs.slice(1), this.rowMs];
    if (!isBusy || now.ms < this.#pausedUntilMs) return false;
    const rowMsMin = hasFreeSlot ? ROW_MS_MIN : SLOW_ROW_MS;
    if (queuedMs <= QUEUED_SHARE_MAX * ms || this.rowMs >= PLAINLY_SLOW_ROW_MS) return this.rowMs >= rowMsMin;
    return Math.min(...this.#recentRowMs) >= Math.max(rowMsMin, CONTENDED_ROW_MS_MIN);
  }

  /** Returns whether offering still pays after this chunk. It does not if a slow source or sink has made the rows look slow. */
  record(rows: number, workMs: number, transferMs: number): boolean {
    const gainMs = workMs - WORK_PER_TRANSFER * transferMs - ROW_MS_MIN * rows;
    this.#creditMs = Math.min(CREDIT_MS_MAX, this.#creditMs + gainMs);
    return this.#creditMs > 0;
  }

  pause(nowMs: number): void {
    this.#pausedUntilMs = Math.max(this.#pausedUntilMs, nowMs + this.#pauseMs);
    this.#pauseMs *= 2;
    this.#creditMs = CREDIT_MS;
    this.#start = undefined;
  }

  giveUp(): void {
    this.#pausedUntilMs = Number.POSITIVE_INFINITY;
  }
}
