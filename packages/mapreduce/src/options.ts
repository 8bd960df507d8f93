import { VolleyError } from "volley";
import { checkOptions, type OptionRule } from "volley/extend";
import type { Counter } from "./counters.js";

/** The result of a mapper, combiner or reducer: any iterable of pairs, such as an array or a generator. */
export type Pairs<K, V> = Iterable<readonly [key: K, value: V]>;

/** The last argument of a mapper, combiner or reducer. */
export interface Context<K> {
  /** Returns a counter, which starts at 0. The group `task` is reserved for the built-in counters. */
  getCounter(group: string, name: string): Counter;
  /** Returns the key of the value that was taken last. With a grouping comparator, it changes within a group. */
  getCurrentKey(): K;
}

/** A combiner or reducer. `values` can be iterated once, and only until the function's result has been consumed. */
export type Reducer<K, V, KOut, VOut> = (key: K, values: IterableIterator<V>, context: Context<K>) => Pairs<KOut, VOut>;

/** The definition of a job. The mapper turns `[KIn, VIn]` into `[K, V]`, and the reducer turns that into `[KOut, VOut]`. */
export interface JobOptions<KIn, VIn, K, V, KOut, VOut> {
  /** Is called for each input pair. */
  readonly mapper: (key: KIn, value: VIn, context: Context<KIn>) => Pairs<K, V>;
  /**
   * Reduces a map task's output before the shuffle. It is called for keys that sort as equal, and may be called several
   * times for one key, each time with some of the values.
   */
  readonly combiner?: Reducer<K, V, K, V> | undefined;
  /** Is called once for each group, in key order, with the group's first key. By default, pairs pass unchanged. */
  readonly reducer?: Reducer<K, V, KOut, VOut> | undefined;
  /** The number of reduce tasks and output files. The default is 1. With 0, only the mapper runs, in input order. */
  readonly numReduceTasks?: number | undefined;
  /** Returns the reduce task of a pair, from 0 to `numReduceTasks - 1`. The default uses the hash of the key. */
  readonly partitioner?: ((key: K, value: V, numReduceTasks: number) => number) | undefined;
  /** Orders the keys of a reduce task. The default is the order of `sortByKey`. */
  readonly sortComparator?: ((a: K, b: K) => number) | undefined;
  /** Neighbors in the sorted order are in one group if this returns 0. The default is the sort comparator. */
  readonly groupingComparator?: ((a: K, b: K) => number) | undefined;
}

/** Validated options. The library passes keys and values on without looking at their types. */
export type JobDefinition = JobOptions<unknown, unknown, unknown, unknown, unknown, unknown> & {
  readonly numReduceTasks: number;
};

export type Pair = readonly [key: unknown, value: unknown];

const FUNCTION: OptionRule = [(value) => typeof value === "function", "a function"];
const RULES: Record<string, OptionRule> = {
  mapper: FUNCTION,
  combiner: FUNCTION,
  reducer: FUNCTION,
  partitioner: FUNCTION,
  sortComparator: FUNCTION,
  groupingComparator: FUNCTION,
  numReduceTasks: [(value) => Number.isSafeInteger(value) && (value as number) >= 0, "an integer of at least 0"],
};

export function validateOptions(options: Partial<JobDefinition>): JobDefinition {
  checkOptions(options, "mapReduce", RULES, { required: ["mapper"] });
  const { numReduceTasks = 1 } = options;
  if (numReduceTasks === 0 && options.reducer !== undefined) {
    const problem = "the option reducer cannot be used with numReduceTasks: 0, which runs only the mapper";
    throw new VolleyError("INVALID_ARGUMENT", `mapReduce: ${problem}`);
  }
  return { ...options, numReduceTasks } as JobDefinition;
}
