/**
 * The aggregates of `summarize` and `summarizeByKey`. Each is one entry of `AGGREGATES`, with its state, update, merge and
 * result, as in Spark's CentralMomentAgg. Generated code calls them in tasks, and the driver merges the states of `summarize`.
 */

import { VolleyError } from "./errors.js";
import { KeyMap, MAP_ENTRIES_MAX } from "./keys/key-map.js";
import { compareValues } from "./keys/ordering.js";
import { showValue } from "./text/show-value.js";
import { isDate, isReference } from "./values/plain-object.js";
import { temporalTypeOf } from "./values/temporal.js";

/** One field of a summary, without its selector. It is plain data. */
export interface SummaryField {
  readonly name: string;
  readonly kind: keyof typeof AGGREGATES;
  /** The fraction of `quantile`, or the number of rows of `top`. */
  readonly size?: number;
  readonly ascending?: boolean;
}

/** `add` and `merge` return the new state, and may modify the old one. */
export interface AggregateFunction<State = unknown> {
  zero(): State;
  /** `value` is neither null nor undefined. Only `top` gets the row. */
  add(state: State, value: unknown, row: unknown): State;
  /** `later` is the packed state of rows that come after those of `state`. */
  merge(state: State, later: State): State;
  /** Returns the state as plain data, before it is spilled or sent. The other methods also accept that form. */
  pack?(state: State): State;
  result(state: State): unknown;
}

type Ranked = { readonly rank: unknown; readonly row: unknown };
type Distinct = unknown[] | KeyMap<unknown, true>;

/** Up to this many primitives, searching an array is as fast as a Map, and takes less memory. */
const SEARCHED_VALUES_MAX = 8;

export const AGGREGATES = {
  count: (field: SummaryField): AggregateFunction<number> => ({
    zero: () => 0,
    add(count, value) {
      if (typeof value === "boolean") throw countedCondition(field);
      return count + 1;
    },
    merge: (count, later) => count + later,
    result: (count) => count,
  }),

  countIf: (): AggregateFunction<number> => ({
    zero: () => 0,
    add: (count, value) => (value ? count + 1 : count),
    merge: (count, later) => count + later,
    result: (count) => count,
  }),

  sum(field: SummaryField): AggregateFunction<{ total: number; hasBigints: boolean }> {
    const add = (state: { total: number; hasBigints: boolean }, amount: number, hasBigints: boolean) => {
      state.total += amount;
      state.hasBigints ||= hasBigints;
      if (state.hasBigints && Math.abs(state.total) > Number.MAX_SAFE_INTEGER) throw inexact(field, "its total");
      return state;
    };
    return {
      zero: () => ({ total: 0, hasBigints: false }),
      add: (state, value) => add(state, numberOf(value, field), typeof value === "bigint"),
      merge: (state, later) => add(state, later.total, later.hasBigints),
      result: ({ total }) => total,
    };
  },

  mean: (field: SummaryField): AggregateFunction<{ count: number; total: number }> => ({
    zero: () => ({ count: 0, total: 0 }),
    add(state, value) {
      state.count++;
      state.total += numberOf(value, field);
      return state;
    },
    merge: (state, later) => ({ count: state.count + later.count, total: state.total + later.total }),
    result: ({ count, total }) => (count === 0 ? null : total / count),
  }),

  /** Welford's update and the merge of Chan et al. `m2` is the sum of the squared differences from the mean. */
  sampleStdev: (field: SummaryField): AggregateFunction<{ count: number; mean: number; m2: number }> => ({
    zero: () => ({ count: 0, mean: 0, m2: 0 }),
    add(state, value) {
      const number = numberOf(value, field);
      const delta = number - state.mean;
      state.count++;
      state.mean += delta / state.count;
      state.m2 += delta * (number - state.mean);
      return state;
    },
    merge(state, later) {
      if (state.count === 0 || later.count === 0) return state.count === 0 ? later : state;
      const count = state.count + later.count;
      const delta = later.mean - state.mean;
      const shift = (delta * later.count) / count;
      return { count, mean: state.mean + shift, m2: state.m2 + later.m2 + delta * shift * state.count };
    },
    result: ({ count, m2 }) => (count < 2 ? null : Math.sqrt(m2 / (count - 1))),
  }),

  min: (field: SummaryField) => extreme(field, -1),
  max: (field: SummaryField) => extreme(field, 1),

  quantile: (field: SummaryField): AggregateFunction<number[]> => ({
    zero: () => [],
    add(numbers, value) {
      numbers.push(numberOf(value, field));
      return numbers;
    },
    merge: append,
    result(numbers) {
      if (numbers.length === 0) return null;
      const sorted = new Float64Array(numbers).sort();
      const position = field.size! * (sorted.length - 1);
      const below = sorted[Math.floor(position)]!;
      const above = sorted[Math.ceil(position)]!;
      const share = position % 1;
      // Unlike `below + (above - below) * share`, this also holds for infinite values.
      return below === above || share === 0 ? below : below * (1 - share) + above * share;
    },
  }),

  countDistinct: (field: SummaryField): AggregateFunction<Distinct> => ({
    zero: () => [],
    add: (seen, value) => addDistinct(seen, value, field),
    merge: (seen, later) => (later as unknown[]).reduce<Distinct>((all, value) => addDistinct(all, value, field), seen),
    pack: (seen) => (Array.isArray(seen) ? seen : [...seen.keys()]),
    result: (seen) => (Array.isArray(seen) ? seen.length : seen.size),
  }),

  first: (): AggregateFunction => ({
    zero: () => null,
    add: (first, value) => first ?? value,
    merge: (first, later) => first ?? later,
    result: (first) => first,
  }),

  last: (): AggregateFunction => ({
    zero: () => null,
    add: (_, value) => value,
    merge: (last, later) => later ?? last,
    result: (last) => last,
  }),

  /** Keeps fewer than `2 * size` rows. Once there are `size`, that many are sorted, and a new row must beat the last of them. */
  top(field: SummaryField): AggregateFunction<Ranked[]> {
    const { size = 0, ascending } = field;
    const sign = ascending ? 1 : -1;
    const trim = (kept: Ranked[]) => kept.sort((a, b) => sign * compareRanks(a.rank, b.rank, field)).slice(0, size);
    const add = (kept: Ranked[], rank: unknown, row: unknown) => {
      if (size === 0 || (kept.length >= size && sign * compareRanks(rank, kept[size - 1]!.rank, field) >= 0))
        return kept;
      kept.push({ rank, row });
      return kept.length % size === 0 ? trim(kept) : kept;
    };
    return {
      zero: () => [],
      add: (kept, value, row) => add(kept, rankOf(value, field), row),
      merge: (kept, later) => later.reduce((all, { rank, row }) => add(all, rank, row), kept),
      pack: trim,
      result: (kept) => trim(kept).map(({ row }) => row),
    };
  },

  list: (): AggregateFunction<unknown[]> => ({
    zero: () => [],
    add(values, value) {
      values.push(value);
      return values;
    },
    merge: append,
    result: (values) => values,
  }),
};

export function aggregateOf(field: SummaryField): AggregateFunction {
  return AGGREGATES[field.kind](field);
}

function extreme(field: SummaryField, sign: 1 | -1): AggregateFunction {
  const better = (best: unknown, rank: unknown) =>
    best === null || (rank !== null && sign * compareRanks(rank, best, field) > 0) ? rank : best;
  return {
    zero: () => null,
    add: (best, value) => better(best, rankOf(value, field)),
    merge: better,
    result: (best) => best,
  };
}

function append<T>(values: T[], later: readonly T[]): T[] {
  for (const value of later) values.push(value);
  return values;
}

function addDistinct(seen: Distinct, value: unknown, field: SummaryField): Distinct {
  if (!Array.isArray(seen)) {
    if (seen.size >= MAP_ENTRIES_MAX && !seen.has(value)) throw tooManyValues(field);
    return seen.set(value, true);
  }
  const isComparable = typeof value === "string" || typeof value === "number";
  if (!isComparable || seen.length >= SEARCHED_VALUES_MAX)
    return seen.reduce<KeyMap<unknown, true>>((all, known) => all.set(known, true), new KeyMap()).set(value, true);
  if (!seen.includes(value)) seen.push(value);
  return seen;
}

/** Returns a number or a time. Text is refused, because "9" would rank above "10". */
function rankOf(value: unknown, field: SummaryField): unknown {
  if (isReference(value) && (isDate(value) || temporalTypeOf(value) !== undefined)) return value;
  return numberOf(value, field, "numbers or dates");
}

/** The default ordering puts times of different classes in the order of those classes. */
function compareRanks(a: unknown, b: unknown, { name, kind }: SummaryField): number {
  if (isReference(a) && isReference(b) && a.constructor !== b.constructor && temporalTypeOf(a) !== temporalTypeOf(b))
    throw new VolleyError(
      "INVALID_DATA",
      `the ${kind} \`${name}\` cannot compare the ${temporalTypeOf(a) ?? "Date"} ${showValue(a)} with the ${temporalTypeOf(b) ?? "Date"} ${showValue(b)}. Convert them to one class in the selector, as with date.toTemporalInstant()`,
    );
  return compareValues(a, b);
}

function numberOf(value: unknown, field: SummaryField, expected = "numbers"): number {
  if (typeof value === "number") return value;
  if (typeof value !== "bigint") throw notANumber(value, field, expected);
  const number = Number(value);
  if (!Number.isSafeInteger(number)) throw inexact(field, `${value}n`);
  return number;
}

function countedCondition({ name }: SummaryField): VolleyError {
  return new VolleyError(
    "INVALID_DATA",
    `the count \`${name}\` received a boolean, and would count false as well as true. To count the rows that meet a condition, use s.countIf`,
  );
}

function tooManyValues({ name }: SummaryField): VolleyError {
  return new VolleyError(
    "RECORD_TOO_LARGE",
    `the countDistinct \`${name}\` has more than ${MAP_ENTRIES_MAX} different values, which one summary cannot hold. Use distinct() and then count() or countByKey(), or estimate with countApproxDistinct`,
  );
}

function notANumber(value: unknown, { name, kind }: SummaryField, expected: string): VolleyError {
  const remedy =
    typeof value === "string"
      ? "Read the file with a schema, or convert the text in the selector"
      : "Pass a selector that returns one, as in (row) => row.price";
  const message = `the ${kind} \`${name}\` needs ${expected}, but received ${showValue(value)}. ${remedy}`;
  return new VolleyError("NOT_A_NUMBER", message);
}

function inexact({ name, kind }: SummaryField, what: string): VolleyError {
  return new VolleyError(
    "NOT_A_NUMBER",
    `the ${kind} \`${name}\` takes bigints as numbers, but ${what} is too large to be exact. Convert them with Number() to allow rounding, or use reduce or reduceByKey`,
  );
}
