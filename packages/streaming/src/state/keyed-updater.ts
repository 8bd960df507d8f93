/** Runs the operators that have one value per key, and applies the time to live. */

import { ABSENT, createEntry, type Entry, isEntryOf, type Maybe, NEVER } from "./entry.js";
import type { Changes, KeyInput, StateUpdater } from "./state-tasks.js";

/** The behavior of such an operator in one batch. A key has state `S`, and at most one input `I` per batch. */
export interface StateLogic<K = unknown, S = unknown, I = unknown> {
  /** Yields the key's output rows, and returns its new state. */
  update(key: K, state: Maybe<S>, input: Maybe<I>): Generator<unknown, Maybe<S>>;
  /** Whether a key without input needs an update. It is false by default, and until `eventTimer` or `clockTimer` is reached. */
  isDue?(key: K, state: S): boolean;
  /** The watermark from which the key may be due. The default is Infinity. */
  eventTimer?(key: K, state: S): number;
  /** The processing time from which the key may be due. The default is Infinity. */
  clockTimer?(state: S): number;
  /** Returns the output row of a key that is not updated. Without this method, such a key has no output. */
  unchangedRow?(key: K, state: S): unknown;
  /** Whether an update with this input may modify the state in place. By default, every update may. */
  isChangedBy?(input: I): boolean;
  /** The key's contribution to `numStateRows`. The default is 1. */
  rowCount?(state: S): number;
}

export interface Expiry {
  readonly clockMs: number;
  /** Infinity if keys do not expire. */
  readonly timeToLiveMs: number;
  /** Whether the stored keys were written with another time to live. Theirs then starts again. */
  readonly hasNewTimeToLive: boolean;
}

export function keyedUpdater(createLogic: () => StateLogic, expiry: Expiry): StateUpdater {
  const logic = createLogic();
  const { clockMs, timeToLiveMs, hasNewTimeToLive } = expiry;
  const rowsOf = (state: unknown) => (state === ABSENT ? 0 : (logic.rowCount?.(state) ?? 1));
  const isDue = (key: unknown, state: unknown) => state !== ABSENT && logic.isDue?.(key, state);

  function* visitKey(hash: number, key: unknown, old: Entry | undefined, input: unknown, changes: Changes) {
    const before = old === undefined ? ABSENT : old.value;
    let state = before;
    changes.addedRows -= rowsOf(before);
    const oldExpiresAt = old === undefined || hasNewTimeToLive ? clockMs + timeToLiveMs : old.expiresAt;
    if (state !== ABSENT && oldExpiresAt < clockMs) {
      // A timeout that ran out while the query was down still fires.
      if (isDue(key, state)) yield* logic.update(key, state, ABSENT);
      state = ABSENT;
    }
    const isUpdated = input !== ABSENT || isDue(key, state);
    if (isUpdated) state = yield* logic.update(key, state, input);
    else if (state !== ABSENT && logic.unchangedRow !== undefined) yield logic.unchangedRow(key, state);
    changes.addedRows += rowsOf(state);

    const expiresAt = input === ABSENT ? oldExpiresAt : clockMs + timeToLiveMs;
    // An update may have modified an object in place, as `state.count++` does.
    const mayBeModified = isUpdated && typeof state === "object" && (logic.isChangedBy?.(input) ?? true);
    if (mayBeModified || !isStored(state, expiresAt, old))
      changes.entries.push(entryOf(hash, key, state, expiresAt, old));
  }

  function entryOf(hash: number, key: unknown, state: unknown, expiresAt: number, old: Entry | undefined): Entry {
    const entry = createEntry(hash, key, state);
    entry.isRounded = old?.isRounded ?? 0;
    if (state === ABSENT) return entry;
    entry.eventTimer = logic.eventTimer?.(key, state) ?? NEVER;
    entry.clockTimer = logic.clockTimer?.(state) ?? NEVER;
    entry.expiresAt = expiresAt;
    return entry;
  }

  function* visitKeys(hash: number, inputs: readonly KeyInput[], stored: Entry[], changes: Changes) {
    const unvisited = new Set(stored);
    const first = changes.entries.length;
    for (const [key, input] of inputs) {
      const at = stored.findIndex((entry) => isEntryOf(entry, key));
      const old = stored[at];
      const count = changes.entries.length;
      yield* visitKey(hash, old === undefined ? key : old.key, old, input, changes);
      if (old === undefined) continue;
      unvisited.delete(old);
      if (changes.entries.length === count) continue;
      // A rounded key may match a later input too, which continues from this version and replaces it.
      stored[at] = changes.entries.at(-1)!;
      if (changes.entries.includes(old, first)) changes.entries.splice(changes.entries.indexOf(old, first), 1);
    }
    for (const old of unvisited) yield* visitKey(hash, old.key, old, ABSENT, changes);
  }

  return {
    visitsAllKeys: hasNewTimeToLive || logic.unchangedRow !== undefined,
    visit(hash, inputs, state, changes) {
      const stored = state.read(hash);
      const input = inputs[0];
      const old = stored[0];
      // Few keys share a hash, and another level of generators is a large part of the cost of a key.
      if (inputs.length === 1 && stored.length <= 1 && (old === undefined || isEntryOf(old, input![0])))
        return visitKey(hash, old === undefined ? input![0] : old.key, old, input![1], changes);
      return visitKeys(hash, inputs, stored, changes);
    },
  };
}

/** Whether the store already has this state with this expiry. */
function isStored(state: unknown, expiresAt: number, old: Entry | undefined): boolean {
  if (old === undefined) return state === ABSENT;
  return Object.is(state, old.value) && (state === ABSENT || expiresAt === old.expiresAt);
}
