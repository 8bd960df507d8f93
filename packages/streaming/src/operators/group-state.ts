/** `flatMapGroupsWithState`: state and timeouts that a user function manages. */

import { type RDD, VolleyError } from "volley";
import { deserialize, serialize, userFunctionError } from "volley/extend";
import { showValue } from "volley/internal";
import { invalidArgument } from "../core/arguments.js";
import { type Duration, parsePositiveDuration } from "../core/duration.js";
import { ABSENT, NEVER } from "../state/entry.js";
import { keyedUpdater, type StateLogic } from "../state/keyed-updater.js";
import { dropLateRows, type RowFunction, toMilliseconds } from "./event-time.js";
import { byPosition, keyPositionedRows, type Positioned } from "./positions.js";
import type { BatchInfo, StatefulOperator } from "./stateful-operator.js";

/**
 * One key's state during a call of the function given to `flatMapGroupsWithState`. Each call starts without a timeout,
 * so set the timeout again if the key should still have one. A key has at most one timeout.
 *
 * @see Spark's GroupState
 */
export interface GroupState<S> {
  /** The key's state, or undefined if it has none. */
  readonly value: S | undefined;
  /** Whether this call is for a timeout, in which case there are no rows. */
  readonly hasTimedOut: boolean;
  /** Replaces the state, which must be plain data: no functions or class instances. */
  update(state: S): void;
  /** Removes the state. A timeout does not do that by itself. */
  remove(): void;
  /** Sets a timeout that fires when the watermark is later than `time`. The stream needs `withWatermark`. */
  setTimeoutTimestamp(time: number | Date): void;
  /** Sets a timeout that fires in the first batch that starts more than `duration` after the current one did. */
  setTimeoutDuration(duration: Duration): void;
}

export type GroupFunction = (key: unknown, rows: unknown[], state: GroupState<unknown>) => Iterable<unknown>;

/** The value is serialized by itself, so that two keys never share an object that the user's function modifies. */
type StoredGroup = [value: Uint8Array | undefined, eventTimeout: number, clockTimeout: number];

export function groupsWithState(
  key: RowFunction,
  f: GroupFunction,
  hasEventTime: boolean,
  timeToLiveMs: number,
): StatefulOperator {
  return {
    name: "flatMapGroupsWithState",
    signature: "flatMapGroupsWithState",
    isAggregation: false,
    returnsInputRows: false,
    needsEventTime: false,
    timeToLiveMs,
    outputModes: ["append", "update", "complete"],
    shuffle([parent], tools) {
      const rows = hasEventTime ? dropLateRows(parent as RDD<unknown>, tools).values() : (parent as RDD<unknown>);
      return keyPositionedRows(rows, key, false).groupByKey(tools.partitioner) as RDD<[unknown, unknown]>;
    },
    updater: (batch) => keyedUpdater.bind(undefined, groupLogic.bind(undefined, f, hasEventTime, batch), batch),
  };
}

function groupLogic(
  f: GroupFunction,
  hasEventTime: boolean,
  { watermark, clockMs }: BatchInfo,
): StateLogic<unknown, StoredGroup, Positioned[]> {
  const hasExpired = ([, eventTimeout, clockTimeout]: StoredGroup) =>
    eventTimeout < watermark || clockTimeout < clockMs;

  /** A key that has timed out has no rows. */
  function* call(key: unknown, [bytes]: StoredGroup, rows: unknown[]): Generator<unknown, StoredGroup> {
    const state = new CallState(bytes && deserialize(bytes), rows.length === 0, hasEventTime, clockMs);
    try {
      yield* requireIterable(f(key, rows, state));
    } catch (error) {
      throw userFunctionError("flatMapGroupsWithState", error);
    }
    return state.toStored();
  }

  return {
    *update(key, state, rows) {
      let group: StoredGroup = state === ABSENT ? [undefined, NEVER, NEVER] : state;
      if (rows !== ABSENT)
        group = yield* call(
          key,
          group,
          rows.toSorted(byPosition).map(([, row]) => row),
        );
      if (hasExpired(group)) group = yield* call(key, group, []);
      const [value, eventTimeout, clockTimeout] = group;
      return value === undefined && eventTimeout === NEVER && clockTimeout === NEVER ? ABSENT : group;
    },
    isDue: (_key, group) => hasExpired(group),
    eventTimer: (_key, [, eventTimeout]) => eventTimeout,
    clockTimer: ([, , clockTimeout]) => clockTimeout,
  };
}

function requireIterable(result: unknown): Iterable<unknown> {
  const subject = "the function given to flatMapGroupsWithState";
  if (result instanceof Promise) {
    // The task fails with the error below, whether or not the promise rejects later.
    result.catch(() => {});
    throw new VolleyError("PROMISE_IN_SYNC_FUNCTION", `${subject} returned a promise. Use mapAsync before or after it`);
  }
  if (typeof result === "object" && result !== null && Symbol.iterator in result) return result as Iterable<unknown>;
  throw new VolleyError("NOT_ITERABLE", `${subject} returned ${showValue(result)}. Return an array of rows, or []`);
}

class CallState implements GroupState<unknown> {
  readonly hasTimedOut: boolean;
  readonly #hasEventTime: boolean;
  readonly #clockMs: number;
  #value: unknown;
  #eventTimeout = NEVER;
  #clockTimeout = NEVER;

  constructor(value: unknown, hasTimedOut: boolean, hasEventTime: boolean, clockMs: number) {
    this.#value = value;
    this.hasTimedOut = hasTimedOut;
    this.#hasEventTime = hasEventTime;
    this.#clockMs = clockMs;
  }

  get value(): unknown {
    return this.#value;
  }

  update(state: unknown): void {
    if (state === undefined) throw invalidArgument("state.update takes the new state. Use state.remove() to remove it");
    this.#value = state;
  }

  remove(): void {
    this.#value = undefined;
  }

  setTimeoutTimestamp(time: number | Date): void {
    if (!this.#hasEventTime)
      throw invalidArgument("setTimeoutTimestamp needs event time. Call withWatermark before groupByKey");
    const milliseconds = toMilliseconds(time);
    if (Number.isNaN(milliseconds))
      throw invalidArgument(`setTimeoutTimestamp takes epoch milliseconds or a valid Date, not ${showValue(time)}`);
    this.#eventTimeout = milliseconds;
    this.#clockTimeout = NEVER;
  }

  setTimeoutDuration(duration: Duration): void {
    this.#clockTimeout = this.#clockMs + parsePositiveDuration(duration, "setTimeoutDuration");
    this.#eventTimeout = NEVER;
  }

  toStored(): StoredGroup {
    return [this.#value === undefined ? undefined : serialize(this.#value), this.#eventTimeout, this.#clockTimeout];
  }
}
