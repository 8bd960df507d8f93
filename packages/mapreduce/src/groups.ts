/** Calls a combiner or reducer on each group of a sorted stream of pairs, without holding a group in memory. */

import { VolleyError } from "volley";
import { userFunctionError } from "volley/extend";
import type { CounterSet, Tally } from "./counters.js";
import type { Pair, Reducer } from "./options.js";
import { copyOfPair, requireEqualToItself, requireOrder, requirePairs } from "./user-calls.js";

export type Compare = (a: unknown, b: unknown) => number;

const DONE: IteratorResult<unknown> = { done: true, value: undefined };

/** The values of one group. Using them like an array would give a wrong answer, so that throws. */
class GroupValues implements IterableIterator<unknown> {
  readonly #read: () => IteratorResult<unknown>;
  #hasEnded = false;
  #isLooped = false;

  constructor(read: () => IteratorResult<unknown>) {
    this.#read = read;
  }

  get length(): never {
    throw notAnArray("has no length");
  }

  get 0(): never {
    throw notAnArray("has no elements by index");
  }

  next(): IteratorResult<unknown> {
    const result = this.#read();
    this.#hasEnded = result.done === true;
    return result;
  }

  /** A loop may continue after `next()` or after a `break`, but not after another loop has reached the end. */
  [Symbol.iterator](): this {
    if (this.#isLooped && this.#hasEnded) throw notAnArray("can be read only once");
    this.#isLooped = true;
    return this;
  }
}

function notAnArray(problem: string): VolleyError {
  return new VolleyError(
    "INVALID_ARGUMENT",
    `values is an iterator, not an array, and ${problem}; if a group fits in memory, start with const all = [...values]`,
  );
}

/** A cursor that looks one pair ahead, to know where a group ends. */
class GroupReader {
  /** The key of the value that was taken last, or the first key of a new group. */
  currentKey: unknown;
  /** Whether reading failed, for example because an executor was lost. Such an error is not the reducer's. */
  hasFailed = false;
  readonly #pairs: Iterator<Pair>;
  readonly #compare: Compare;
  readonly #records: Tally;
  #next: IteratorResult<Pair>;
  #isNextInGroup = false;
  #group = 0;

  constructor(pairs: Iterable<Pair>, compare: Compare, records: Tally) {
    this.#pairs = pairs[Symbol.iterator]();
    this.#compare = compare;
    this.#records = records;
    this.#next = this.#pairs.next();
  }

  /** Skips the values that are left in the current group. Returns the values of the next group, if there is one. */
  nextGroup(): IterableIterator<unknown> | undefined {
    while (this.#isNextInGroup) this.#take();
    const group = ++this.#group;
    if (this.#next.done) return undefined;
    this.currentKey = this.#next.value[0];
    requireEqualToItself(this.#compare, this.currentKey);
    this.#isNextInGroup = true;
    return new GroupValues(() =>
      this.#isNextInGroup && group === this.#group ? { done: false, value: this.#take() } : DONE,
    );
  }

  #take(): unknown {
    const [key, value] = this.#next.value as Pair;
    this.currentKey = key;
    this.#records.value++;
    try {
      this.#next = this.#pairs.next();
      this.#isNextInGroup = !this.#next.done && requireOrder(this.#compare(key, this.#next.value[0])) === 0;
    } catch (error) {
      this.hasFailed = true;
      throw error;
    }
    return value;
  }
}

export function* reduceGroups(
  role: "combiner" | "reducer",
  reduce: Reducer<unknown, unknown, unknown, unknown>,
  sorted: Iterable<Pair>,
  compare: Compare,
  counters: CounterSet,
): Generator<Pair> {
  const phase = role === "combiner" ? "COMBINE" : "REDUCE";
  const reader = new GroupReader(sorted, compare, counters.builtIn(`${phase}_INPUT_RECORDS`));
  const outputRecords = counters.builtIn(`${phase}_OUTPUT_RECORDS`);
  const groups = role === "reducer" ? counters.builtIn("REDUCE_INPUT_GROUPS") : undefined;
  const context = { getCounter: counters.getCounter, getCurrentKey: () => reader.currentKey };
  for (let values = reader.nextGroup(); values !== undefined; values = reader.nextGroup()) {
    groups?.increment();
    try {
      for (const pair of requirePairs(reduce(reader.currentKey, values, context), role)) {
        outputRecords.value++;
        yield copyOfPair(pair, role);
      }
    } catch (error) {
      throw reader.hasFailed ? error : userFunctionError(role, error);
    }
  }
}
