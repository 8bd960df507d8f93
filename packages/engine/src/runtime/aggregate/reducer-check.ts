/**
 * The three checks that refuse a reducer whose answer depends on the partitions. The driver and the tasks both use them.
 *
 * - `countingFault` reads its source, for a count of its own calls.
 * - `ZeroCheck` merges partial results into the zero of a fold, which must not change them.
 * - `ReducerCheck` compares `f(f(a, b), c)` with `f(a, f(b, c))` on copies of three real values of one key.
 */

import { countsInField, countsItsCalls } from "../../analysis/merge-functions.js";
import { copyRow } from "../../columnar/values/row-copier.js";
import type { KeyIndex } from "../../kernels/hash/key-index.js";
import { KeyMap } from "../../lib/keys/key-map.js";
import { estimateSize } from "../../lib/memory/size-estimate.js";
import { resultsAgree } from "../../lib/results-agree.js";
import { showValue } from "../../lib/text/show-value.js";
import { isSimple } from "../rows/value-copier.js";
import type { AggregateStates } from "./aggregate-states.js";

type Reducer = (a: unknown, b: unknown) => unknown;

export const MERGE_REMEDY =
  "summarizeByKey and summarize need no reducer, and groupByKey gives a loop all values of a key";

/** Why a function cannot merge, as the end of a sentence about it. */
export interface CountingFault {
  /** Whether it counts in a field, so that it is right for a loop over rows that each have the count 1. */
  readonly isInField: boolean;
  readonly problem: string;
}

/** Finds the fault of `(n) => n + 1` and of `(a, b) => ({ n: a.n + 1 })`. `method` is the one that has been given the function. */
export function countingFault(f: Function, method: string): CountingFault | undefined {
  const instead = `${method.includes("ByKey") ? "aggregateByKey" : "aggregate"}(0, (n) => n + 1, (a, b) => a + b)`;
  const cause = "which can be the total of many rows, so the result depends on the partitions";
  if (countsInField(f)) {
    const problem = `adds a constant to a field, as in a.n + 1, and ignores that field of its second argument, ${cause}. Give each row the count 1, and write a.n + b.n`;
    return { isInField: true, problem };
  }
  if (!countsItsCalls(f)) return undefined;
  return { isInField: false, problem: `ignores its second argument, ${cause}. To count, use ${instead}` };
}

/** Partial results can be large, and a wrong function shows in nearly any of them. */
const ZERO_RESULTS_MAX = 8;

export class ZeroCheck {
  readonly #mergeIntoZero: (result: unknown) => unknown;
  #checked = 0;

  /** `mergeIntoZero` must modify neither the zero nor its argument. */
  constructor(mergeIntoZero: (result: unknown) => unknown) {
    this.#mergeIntoZero = mergeIntoZero;
  }

  /** Returns what a partial result has become, if the merge has changed it. */
  changeOf(result: unknown): { readonly merged: unknown } | undefined {
    this.#checked++;
    if (this.#checked > ZERO_RESULTS_MAX) return undefined;
    const merged = this.#mergeIntoZero(result);
    return resultsAgree(result, merged) ? undefined : { merged };
  }
}

/** A wrong function shows in nearly any merge, so a task tries only this many, of at most this size together. */
const TRIED_MERGES = 16;
const TRIED_BYTES = 32 << 10;
/** A task with a suspect tries more, because only a few of its keys may occur in other partitions. */
const SUSPECT_FACTOR = 256;

const VALUES = "volley.mergedValues";

/** A partial result, with two or three consecutive values that are in it. */
interface Suspect {
  readonly [VALUES]: readonly unknown[];
  readonly result: unknown;
}

/**
 * Only the task that reads the rows has the values, and only a later step knows whether a partial result is merged at all. So
 * the task tries its first merges, and sends a suspect partial result together with the values that it is made of. The step
 * that merges it into an earlier result then decides. The results of a right reducer are sent as they are.
 */
export class ReducerCheck {
  /** Whether `add` wants the next merge. */
  isSampling = true;
  readonly #f: Reducer;
  readonly #refuse: (message: string) => void;
  readonly #keyToSample = new KeyMap<unknown, { readonly values: readonly unknown[]; readonly isSuspect: boolean }>();
  #merges = 0;
  #bytes = 0;
  #factor = 1;
  #hasRefused = false;

  /** `f` must have no effect outside its arguments. */
  constructor(f: Reducer, refuse: (message: string) => void) {
    this.#f = f;
    this.#refuse = refuse;
  }

  /** Call it while `isSampling`, before the value of a row is merged into the state of its key. */
  add(key: unknown, state: unknown, value: unknown): void {
    const known = this.#keyToSample.get(key);
    const added = known === undefined ? [state, value] : [value];
    this.#merges++;
    this.#bytes += estimateSize(added);
    this.isSampling = this.#merges <= TRIED_MERGES * this.#factor && this.#bytes <= TRIED_BYTES * this.#factor;
    if (!this.isSampling || (known?.isSuspect === true && known.values.length === 3)) return;
    // Without the values so far, the key starts again. Its state is no longer the value of a row.
    const values = added.every(isCopyable) ? [...(known?.values ?? []), ...added.map(copy)].slice(-3) : [];
    // Two values give only a hint, because no key has the first of them twice.
    const isSuspect = values.length >= 2 && this.#faultOf([values[0], ...values].slice(-3)) !== undefined;
    if (isSuspect) this.#factor = SUSPECT_FACTOR;
    this.#keyToSample.set(copy(key), { values, isSuspect });
  }

  /** Returns the partial result of a key in the form in which it is sent. */
  marked(key: unknown, result: unknown): unknown {
    const sample = this.#keyToSample.get(key);
    return sample?.isSuspect === true ? ({ [VALUES]: sample.values, result } satisfies Suspect) : result;
  }

  /** Like `marked`, for a table. It may modify `states`. */
  markedStates(keys: KeyIndex, states: AggregateStates): AggregateStates {
    if (this.#factor === 1) return states;
    const all: unknown[] = Array.isArray(states) ? states : Array.from(states.subarray(0, keys.size));
    for (const key of this.#keyToSample.keys()) {
      const groupId = keys.find(key);
      if (groupId >= 0) all[groupId] = this.marked(key, all[groupId]);
    }
    return all;
  }

  /** Returns the partial result in what `marked` has returned. Pass `earlier` if it is about to be merged into that. */
  unmarked(sent: unknown, earlier?: readonly [unknown]): unknown {
    if (typeof sent !== "object" || sent === null || !(VALUES in sent)) return sent;
    const { [VALUES]: values, result } = sent as Suspect;
    if (earlier !== undefined) this.#judge([...earlier, ...values].slice(-3));
    return result;
  }

  /** Call it before the task merges two of its own partial results, which it does after a spill. */
  beforeOwnMerge(key: unknown): void {
    const sample = this.#factor === 1 ? undefined : this.#keyToSample.get(key);
    if (sample?.isSuspect === true && sample.values.length === 3) this.#judge(sample.values);
  }

  #judge(values: readonly unknown[]): void {
    const fault = this.#hasRefused || !values.every(isCopyable) ? undefined : this.#faultOf(values);
    if (fault === undefined) return;
    this.#hasRefused = true;
    const [left, right] = fault.map((result) => showValue(result));
    this.#refuse(
      `the reducer also merges partial results, so either argument may stand for many rows, and its answer depends on the partitions. For three values, f(f(a, b), c) gives ${left}, but f(a, f(b, c)) gives ${right}`,
    );
  }

  /** Returns the results of both groupings if they differ. */
  #faultOf(values: readonly unknown[]): unknown[] | undefined {
    const f = this.#f;
    const [a, b, c] = values;
    try {
      const left = f(f(copy(a), copy(b)), copy(c));
      const right = f(copy(a), f(copy(b), copy(c)));
      return resultsAgree(left, right, values) ? undefined : [left, right];
    } catch {
      // If the job needs such a call, that one reports the error.
      return undefined;
    }
  }
}

/** The methods of an instance may have effects, or round. */
function isCopyable(value: unknown): boolean {
  return isSimple(value, new Set());
}

function copy(value: unknown): unknown {
  return typeof value === "object" && isCopyable(value) ? copyRow(value) : value;
}
