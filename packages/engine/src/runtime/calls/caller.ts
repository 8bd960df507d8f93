/** Makes the calls of an asynchronous operator, with its rate limit, timeout, retries and `onError`. */

import { assert } from "../../lib/assert.js";
import { VolleyError } from "../../lib/errors.js";
import { type RetryPolicy, withRetries } from "../../lib/retry.js";
import { showValue } from "../../lib/text/show-value.js";
import { isCreationError } from "../slot/resource.js";
import { RowFailure } from "../task/row-failure.js";
import { type DriverRows, watchRows } from "../task/row-watch.js";
import type { TaskIo } from "../task/task-io.js";
import { currentScan, PROGRESS, type RowScan } from "../task/task-progress.js";
import { isTaskError } from "../task/user-failure.js";
import { type CallFailures, FailuresOfTask } from "./call-failures.js";
import type { CallSession, LimitUse, RateLimit } from "./call-host.js";
import { isProgrammingError, statusOf } from "./http-errors.js";
import { mapInOrder } from "./map-in-order.js";
import type { PendingCalls } from "./pending-calls.js";
import { slowStart } from "./slow-start.js";

/** `mapValues` passes the value of a pair to the user's functions, and keeps its key. */
export type CallKind = "map" | "mapValues" | "flatMap" | "filter" | "foreach";

export interface CallSettings {
  readonly kind: CallKind;
  readonly concurrency: number;
  readonly hasOwnConcurrency?: boolean | undefined;
  /** The operator and its source line, for messages. */
  readonly site: string;
  /** Whether the function's second parameter receives `{ signal }`. */
  readonly takesSignal: boolean;
  readonly maxConsecutiveFailures: number;
  /** Whether `memoize` has a `key`, which may be the same for different rows. */
  readonly hasOwnKey?: boolean | undefined;
  /** What a `foreachAsync` must not modify. */
  readonly driverRows?: DriverRows | undefined;
  readonly budget?: { readonly operatorId: number; readonly maxCalls: number } | undefined;
  /** Set if the function takes an array of rows. */
  readonly chunkSize?: number | undefined;
  readonly retry?: RetryPolicy | undefined;
  readonly timeoutMs?: number | undefined;
  readonly rateLimit?: readonly RateLimit[] | undefined;
  readonly onError?: ((error: unknown, row: unknown) => unknown) | undefined;
}

/** The result of a call: one value per row, or the error of the last attempt. */
export type Outcome =
  { readonly values: ArrayLike<unknown> } | { readonly values?: undefined; readonly error: unknown };

/** A row and its position among the task's rows. */
export interface PlacedRow {
  readonly row: unknown;
  readonly position: number;
}

/** These statuses concern the client or the moment, not the rows of a request. */
const GENERAL_STATUSES: ReadonlySet<number | undefined> = new Set([401, 403, 408, 429]);

/** The pause after a status 429 that names no delay. */
const PAUSE_MS = 200;

/** While a call is slow or backs off, this many times `concurrency` others can finish. Their results wait in memory. */
const OVERTAKING_FACTOR = 32;

/** What the callers of one operator in one task have in common. There are several while its rows are offered. */
export interface CallScope {
  failures?: CallFailures | undefined;
  /** The `concurrency` that the user has set, or a chunk's part of it. */
  concurrency?: number | undefined;
  scan?: RowScan;
  /** Receives each change of the number of rows whose calls have begun and not ended. */
  readonly onPending?: ((change: number) => void) | undefined;
  /** Set if rows may be stolen. See `slowStart`. */
  readonly idleMs?: (() => number) | undefined;
}

export class Caller {
  readonly scan: RowScan;
  readonly #f: (argument: unknown, attempt?: { signal: AbortSignal }) => unknown;
  readonly #settings: CallSettings;
  readonly #io: TaskIo;
  readonly #session: CallSession | undefined;
  readonly #scope: CallScope;
  readonly #failures: CallFailures;
  readonly #pending: PendingCalls;

  constructor(f: (argument: unknown) => unknown, settings: CallSettings, io: TaskIo, scope: CallScope = {}) {
    this.#f = settings.driverRows === undefined ? f : watchRows(f, settings.driverRows);
    this.#settings = settings;
    this.#io = io;
    this.#session = io.startCalls?.();
    if (settings.hasOwnConcurrency === true) scope.concurrency ??= settings.concurrency;
    scope.failures ??= new FailuresOfTask(settings, this.#session, io.progress);
    scope.scan ??= currentScan();
    this.scan = scope.scan;
    this.#failures = scope.failures;
    this.#scope = scope;
    this.#pending = io.state.pendingCalls;
  }

  get session(): CallSession {
    assert(this.#session !== undefined, "the host has timers");
    return this.#session;
  }

  /** Counts rows whose call begins now, and returns them with their positions among the calls of the operator. */
  begin(rows: readonly unknown[]): PlacedRow[] {
    this.scan.skip(rows.length);
    this.scan.finish(0);
    this.#scope.onPending?.(rows.length);
    const first = this.#failures.takePositions(rows.length);
    return rows.map((row, index) => ({ row, position: first + index }));
  }

  count(outcome: "rowsDone" | "rowsFailed" | "rowsReused", rows: number): void {
    const { cells } = this.#io.progress;
    if (outcome === "rowsReused") cells[PROGRESS[outcome]] = (cells[PROGRESS[outcome]] as number) + rows;
    this.scan.finish(rows);
    this.#scope.onPending?.(-rows);
    if (outcome !== "rowsFailed" && rows > 0) this.#failures.succeeded();
  }

  close(): void {
    this.#session?.close();
    this.#failures.report();
  }

  /** Applies `f`, which makes one call, to all items, and yields the results in order. */
  inOrder<T, U>(items: Iterable<T> | AsyncIterable<T>, f: (item: T) => Promise<U>) {
    const { concurrency = this.#settings.concurrency, idleMs } = this.#scope;
    const pace = idleMs && this.#session && slowStart({ now: this.#io.now, idleMs, deadline: this.#session.deadline });
    const window = concurrency * OVERTAKING_FACTOR;
    return mapInOrder(items, f, { concurrency, window, pace }, this.#io, () => this.close());
  }

  /**
   * Calls the function for one row or one chunk, and passes the outcome to `settle`: once, or for each part of a chunk
   * that had to be halved, in order. Rejects if the failure is not one for `onError`.
   */
  async call<T extends PlacedRow>(
    chunk: readonly T[],
    settle: (part: readonly T[], outcome: Outcome) => unknown,
  ): Promise<void> {
    const { retry, onError } = this.#settings;
    const rows = chunk.map(({ row }) => row);
    let outcome: Outcome;
    this.#pending.rows.add(rows);
    try {
      outcome = { values: await (retry === undefined ? this.#attempt(rows) : this.#attemptWithRetries(rows, retry)) };
      this.#pending.rows.delete(rows);
      this.count("rowsDone", rows.length);
    } catch (error) {
      this.#pending.rows.delete(rows);
      if (RowFailure.is(error)) throw error;
      if (onError === undefined || endsTask(error)) throw this.#failure(rows[0], error);
      if (this.#isSplit(rows, error, rows.length > 1 && retry?.when !== undefined && !(await retry.when(error)))) {
        const middle = rows.length >> 1;
        await this.call(chunk.slice(0, middle), settle);
        return this.call(chunk.slice(middle), settle);
      }
      this.count("rowsFailed", chunk.length);
      for (const { position, row } of chunk) this.#failures.failed(position, row, error);
      outcome = { error };
    }
    await settle(chunk, outcome);
  }

  /** Whether a chunk is halved, because the error blames some of its rows. `isFinal` means that `retry.when` rejects it. */
  #isSplit(rows: readonly unknown[], error: unknown, isFinal: boolean): boolean {
    if (rows.length === 1 || this.#settings.onError === undefined) return false;
    const status = statusOf(error) ?? 0;
    return !GENERAL_STATUSES.has(status) && (isFinal || (status >= 400 && status < 500));
  }

  /** Returns the result of `onError` for a row whose call has failed. */
  async recover(error: unknown, row: unknown): Promise<unknown> {
    const { onError, kind } = this.#settings;
    this.#failures.recovered();
    try {
      return await this.#normalized(await onError!(error, argumentOf(kind, row)));
    } catch (thrown) {
      throw this.#failure(row, thrown);
    }
  }

  #failure(row: unknown, error: unknown): RowFailure {
    if (endsTask(error)) return new RowFailure(row, error);
    // Retrying the task would multiply the attempts, and repeat the calls that have succeeded.
    return new RowFailure(row, error, { isCall: true, isPermanent: this.#settings.retry !== undefined });
  }

  #attemptWithRetries(rows: readonly unknown[], retry: RetryPolicy): Promise<ArrayLike<unknown>> {
    const { when = (error: unknown) => !isProgrammingError(error) } = retry;
    const mayRetry = async (error: unknown): Promise<unknown> => {
      try {
        if (RowFailure.is(error) || endsTask(error)) return false;
        // The halves of a rejected chunk are tried instead.
        return !this.#isSplit(rows, error, false) && (await when(error));
      } catch (thrown) {
        // `onError` would hide this defect, and turn a temporary failure into a lost result.
        throw this.#failure(rows[0], thrown);
      }
    };
    return withRetries(() => this.#attempt(rows), { ...retry, when: mayRetry }, this.session);
  }

  #attempt(rows: readonly unknown[]): Promise<ArrayLike<unknown>> {
    const { rateLimit, budget } = this.#settings;
    if (budget !== undefined && !this.session.spend(budget.operatorId, budget.maxCalls)) {
      const message = `the action has used all ${budget.maxCalls} attempts that maxCalls allows. Raise it, or run the action again if memoize has stored the results so far`;
      throw new RowFailure(rows[0], new VolleyError("CALL_BUDGET_EXCEEDED", message), { isPermanent: true });
    }
    const call = () => this.#invokeWithTimeout(rows);
    if (rateLimit === undefined) return call();
    const result =
      rateLimit.length === 1 && rateLimit[0]!.weight === undefined
        ? this.session.withPermit(rateLimit[0]!, call)
        : this.session.withBooking(
            rateLimit.map((limit) => this.#useOf(limit, rows)),
            call,
          );
    return result.catch((error: unknown) => {
      if (statusOf(error) === 429) this.session.pause(rateLimit, this.session.retryAfterMs?.(error) ?? PAUSE_MS);
      throw error;
    });
  }

  #useOf({ weight: weigh, ...limit }: RateLimit, rows: readonly unknown[]): LimitUse {
    if (weigh === undefined) return { ...limit, weight: 1 };
    let weight = 0;
    for (const row of rows) {
      try {
        const own = weigh(argumentOf(this.#settings.kind, row) as never);
        if (typeof own !== "number" || !(own >= 0))
          throw new VolleyError(
            "INVALID_ARGUMENT",
            `rateLimit: weight must return a number from 0, not ${showValue(own)}`,
          );
        weight += own;
        if (weight > limit.calls)
          throw new VolleyError(
            "INVALID_ARGUMENT",
            `rateLimit: a call weighs at least ${weight}, which is more than its limit of ${limit.calls}. Use smaller rows or chunks`,
          );
      } catch (error) {
        throw new RowFailure(row, error, { isPermanent: true });
      }
    }
    return { ...limit, weight };
  }

  #invokeWithTimeout(rows: readonly unknown[]): Promise<ArrayLike<unknown>> {
    const { timeoutMs, takesSignal } = this.#settings;
    const cancellation = takesSignal ? this.#session?.signal : undefined;
    if (timeoutMs === undefined) return this.#invoke(rows, cancellation);
    const controller = takesSignal ? new AbortController() : undefined;
    const abort = () => controller?.abort(cancellation?.reason);
    cancellation?.addEventListener("abort", abort);
    return new Promise<ArrayLike<unknown>>((resolve, reject) => {
      const cancel = this.session.deadline(timeoutMs, () => {
        const error = new VolleyError("CALL_TIMED_OUT", `the call timed out after ${timeoutMs} ms (timeoutMs)`);
        reject(error);
        controller?.abort(error);
      });
      void this.#invoke(rows, controller?.signal).then(resolve, reject).finally(cancel);
    }).finally(() => cancellation?.removeEventListener("abort", abort));
  }

  async #invoke(rows: readonly unknown[], signal: AbortSignal | undefined): Promise<ArrayLike<unknown>> {
    const { kind, chunkSize } = this.#settings;
    const own = this.#f;
    const f = (argument: unknown) => (signal === undefined ? own(argument) : own(argument, { signal }));
    if (chunkSize === undefined) {
      const value = await f(argumentOf(kind, rows[0]));
      return [kind === "map" ? value : await this.#normalized(value)];
    }
    // The function gets a copy, because it may empty the array, which a retry needs again.
    const values = await f([...rows]);
    const isList = Array.isArray(values) || ArrayBuffer.isView(values);
    const list = values as ArrayLike<unknown>;
    if (isList && list.length === rows.length) return Promise.all(Array.from(list));
    throw new VolleyError(
      "INVALID_DATA",
      `the function passed to mapChunksAsync must return an array with one result per row, but returned ${isList ? `an array of length ${list.length}` : showValue(values)} for a chunk of length ${rows.length}`,
    );
  }

  /** Reduces a result to what the operator uses. A generator is drained here, so that it runs as part of its attempt. */
  async #normalized(value: unknown): Promise<unknown> {
    const { kind } = this.#settings;
    if (kind === "filter") return Boolean(value);
    if (kind === "foreach") return null;
    if (kind !== "flatMap" || typeof value !== "object" || value === null || Array.isArray(value)) return value;
    if (Symbol.iterator in value) return [...(value as Iterable<unknown>)];
    if (!(Symbol.asyncIterator in value)) return value;
    const all: unknown[] = [];
    for await (const item of value as AsyncIterable<unknown>) all.push(item);
    return all;
  }
}

/** Returns what the user's functions receive for a row. */
export function argumentOf(kind: CallKind, row: unknown): unknown {
  return kind === "mapValues" ? (row as readonly unknown[])[1] : row;
}

/** Returns what the operator passes on for a row that it keeps. */
export function outputOf(kind: CallKind, row: unknown, value: unknown): unknown {
  if (kind === "mapValues") return [(row as readonly unknown[])[0], value];
  return kind === "filter" ? row : value;
}

/** Whether an error says nothing about the row, so that neither `retry` nor `onError` may hide it. */
function endsTask(error: unknown): boolean {
  return isTaskError(error) || isCreationError(error);
}
