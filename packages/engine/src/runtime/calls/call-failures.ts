/** Keeps track of the rows of one asynchronous operator in one task that have ended in `onError`. */

import { VolleyError } from "../../lib/errors.js";
import { describeThrown } from "../../lineage/describe-thrown.js";
import { RowFailure } from "../task/row-failure.js";
import { PROGRESS, type TaskProgress } from "../task/task-progress.js";
import type { CallSession } from "./call-host.js";
import { FailureSeries } from "./failure-series.js";

export interface CallFailures {
  /** Numbers the next rows, and returns the position of the first. */
  takePositions(rows: number): number;
  succeeded(): void;
  /** Throws if too many consecutive rows have failed. */
  failed(position: number, row: unknown, error: unknown): void;
  /** `onError` is called for a row. Several rows can share one memoized call. */
  recovered(): void;
  /** Tells the driver the count so far. */
  report(): void;
}

interface Settings {
  readonly site: string;
  readonly maxConsecutiveFailures: number;
  readonly onError?: unknown;
}

export class FailuresOfTask implements CallFailures {
  readonly #settings: Settings;
  readonly #session: CallSession | undefined;
  readonly #cells: Float64Array;
  readonly #series = new FailureSeries();
  #firstError: string | undefined;
  #rows = 0;
  #recovered = 0;
  #reported = 1;
  #hasSucceeded = false;

  constructor(settings: Settings, session: CallSession | undefined, { cells }: TaskProgress) {
    this.#settings = settings;
    this.#session = session;
    this.#cells = cells;
  }

  takePositions(rows: number): number {
    this.#rows += rows;
    return this.#rows - rows;
  }

  succeeded(): void {
    if (this.#hasSucceeded) return;
    this.#hasSucceeded = true;
    this.#reportSeries(0);
  }

  failed(position: number, row: unknown, error: unknown): void {
    const { site, maxConsecutiveFailures } = this.#settings;
    if (this.#firstError === undefined) {
      this.#firstError = describeThrown(error);
      this.#session?.reportFailures(site, 1, this.#firstError);
    }
    const before = this.#series.leadingLength;
    const isBelowInTask = this.#series.add(position) < maxConsecutiveFailures;
    // Only the first rows count across tasks, because failures tend to arrive sooner than the results between them.
    const leading = this.#series.leadingLength;
    if (isBelowInTask && (this.#hasSucceeded || leading <= before || this.#reportSeries(leading))) return;
    const message = `${maxConsecutiveFailures} consecutive rows failed, most recently with ${describeThrown(error)}. If that is expected, raise maxConsecutiveFailures`;
    throw new RowFailure(row, new VolleyError("TOO_MANY_FAILED_CALLS", message, { cause: error }), {
      isPermanent: true,
    });
  }

  recovered(): void {
    this.#recovered++;
    this.#cells[PROGRESS.rowsFailed] = (this.#cells[PROGRESS.rowsFailed] as number) + 1;
  }

  report(): void {
    if (this.#firstError === undefined || this.#recovered <= this.#reported) return;
    this.#reported = this.#recovered;
    this.#session?.reportFailures(this.#settings.site, this.#recovered, this.#firstError);
  }

  /** Returns whether the action is still below `maxConsecutiveFailures`. */
  #reportSeries(rows: number): boolean {
    const { site, onError, maxConsecutiveFailures } = this.#settings;
    if (onError === undefined || maxConsecutiveFailures === Infinity) return true;
    return this.#session?.reportSeries(site, rows, maxConsecutiveFailures) ?? true;
  }
}

export interface CallJournal {
  rows: number;
  hasSucceeded: boolean;
  readonly failures: [position: number, error: string][];
}

/** Records the outcomes of a stolen chunk, which only its owner can judge together with the other rows. */
export class JournalOfCalls implements CallFailures {
  readonly entries: CallJournal = { rows: 0, hasSucceeded: false, failures: [] };

  takePositions(rows: number): number {
    this.entries.rows += rows;
    return this.entries.rows - rows;
  }

  succeeded(): void {
    this.entries.hasSucceeded = true;
  }

  failed(position: number, _row: unknown, error: unknown): void {
    this.entries.failures.push([position, describeThrown(error)]);
  }

  recovered(): void {}

  report(): void {}
}

export function replayCalls({ rows, hasSucceeded, failures }: CallJournal, target: CallFailures): void {
  const first = target.takePositions(rows);
  if (hasSucceeded) target.succeeded();
  for (const [position, error] of failures) {
    target.failed(first + position, undefined, error);
    target.recovered();
  }
}
