/** Makes the calls of an asynchronous operator, with its rate limit, timeout, retries and `onError`. */

import { assert } from "../../lib/assert.js";
import { VolleyError } from "../../lib/errors.js";
import { type RetryPolicy, withRetries } from "../../lib/retry.js";
import { showValue } from "../../lib/show-value.js";
import { isCreationError } from "../resource.js";
import { RowFailure } from "../row-failure.js";
import type { TaskIo } from "../task-io.js";
import { isTaskError } from "../user-failure.js";
import type { CallSession, CountInput, RateLimit } from "./call-host.js";
import { mapInOrder } from "./map-in-order.js";

/** `mapValues` passes the value of a pair to the user's functions, and keeps its key. */
export type CallKind = "map" | "mapValues" | "flatMap" | "filter" | "foreach";

export interface CallSettings {
  readonly kind: CallKind;
  readonly concurrency: number;
  /** Set if the function takes an array of rows. */
  readonly chunkSize?: number | undefined;
  readonly retry?: RetryPolicy | undefined;
  readonly timeoutMs?: number | undefined;
  readonly rateLimit?: RateLimit | undefined;
  readonly onError?: ((error: unknown, row: unknown) => unknown) | undefined;
}

/** The result of a call: one value per row, or the error of the last attempt. */
export type Outcome =
  | { readonly values: ArrayLike<unknown> }
  | { readonly values?: undefined; readonly error: unknown };

/** While a call backs off, this many times `concurrency` others can finish. Their results wait in memory. */
const OVERTAKING_FACTOR = 32;

export class Caller {
  readonly #f: (argument: unknown) => unknown;
  readonly #settings: CallSettings;
  readonly #io: TaskIo;
  readonly #session: CallSession | undefined;

  constructor(f: (argument: unknown) => unknown, settings: CallSettings, io: TaskIo, countInput?: CountInput) {
    this.#f = f;
    this.#settings = settings;
    this.#io = io;
    this.#session = io.startCalls?.(countInput);
  }

  get session(): CallSession {
    assert(this.#session !== undefined, "the host has timers");
    return this.#session;
  }

  count(...args: Parameters<CallSession["count"]>): void {
    this.#session?.count(...args);
  }

  close(): void {
    this.#session?.close();
  }

  /** Applies `f`, which makes one call, to all items, and yields the results in order. */
  inOrder<T, U>(items: Iterable<T> | AsyncIterable<T>, f: (item: T) => Promise<U>, mayOvertake = false) {
    const { concurrency, retry, timeoutMs } = this.#settings;
    const hasSlowCalls = mayOvertake || retry !== undefined || timeoutMs !== undefined;
    const window = hasSlowCalls ? concurrency * OVERTAKING_FACTOR : concurrency;
    return mapInOrder(items, f, { concurrency, window }, this.#io, () => this.close());
  }

  /** Calls the function for one row or one chunk. Rejects if the failure is not one for `onError`. */
  async call(rows: readonly unknown[]): Promise<Outcome> {
    const { retry, onError } = this.#settings;
    try {
      const values = await (retry === undefined ? this.#attempt(rows) : this.#attemptWithRetries(rows, retry));
      this.count("rowsDone", rows.length);
      return { values };
    } catch (error) {
      if (RowFailure.is(error)) throw error;
      if (onError === undefined || endsTask(error)) throw this.#failure(rows[0], error);
      this.count("rowsFailed", rows.length);
      return { error };
    }
  }

  /** Returns the result of `onError` for a row whose call has failed. */
  async recover(error: unknown, row: unknown): Promise<unknown> {
    const { onError, kind } = this.#settings;
    try {
      return await this.#normalized(await onError!(error, argumentOf(kind, row)));
    } catch (thrown) {
      throw this.#failure(row, thrown);
    }
  }

  #failure(row: unknown, error: unknown): RowFailure {
    // Retrying the task would multiply the attempts, and repeat the calls that have succeeded.
    return new RowFailure(row, error, this.#settings.retry !== undefined && !endsTask(error));
  }

  #attemptWithRetries(rows: readonly unknown[], retry: RetryPolicy): Promise<ArrayLike<unknown>> {
    const { when = () => true } = retry;
    const mayRetry = async (error: unknown): Promise<unknown> => {
      try {
        return !endsTask(error) && (await when(error));
      } catch (thrown) {
        // `onError` would hide this defect, and turn a temporary failure into a lost result.
        throw this.#failure(rows[0], thrown);
      }
    };
    return withRetries(() => this.#attempt(rows), { ...retry, when: mayRetry }, this.session);
  }

  #attempt(rows: readonly unknown[]): Promise<ArrayLike<unknown>> {
    const { rateLimit } = this.#settings;
    const call = () => this.#invokeWithTimeout(rows);
    return rateLimit === undefined ? call() : this.session.withPermit(rateLimit, call);
  }

  #invokeWithTimeout(rows: readonly unknown[]): Promise<ArrayLike<unknown>> {
    const { timeoutMs } = this.#settings;
    if (timeoutMs === undefined) return this.#invoke(rows);
    return new Promise((resolve, reject) => {
      const cancel = this.session.deadline(timeoutMs, () =>
        reject(new VolleyError("CALL_TIMED_OUT", `the call timed out after ${timeoutMs} ms (timeoutMs)`)),
      );
      void this.#invoke(rows).then(resolve, reject).finally(cancel);
    });
  }

  async #invoke(rows: readonly unknown[]): Promise<ArrayLike<unknown>> {
    const { kind, chunkSize } = this.#settings;
    const f = this.#f;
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
function argumentOf(kind: CallKind, row: unknown): unknown {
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
