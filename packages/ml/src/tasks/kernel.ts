/**
 * How the library runs code on executors. Task code is a top-level function or object, which the build
 * registers, and its arguments are plain data. A job therefore sends a name and the arguments, never source.
 */

import { type RDD, TaskContext } from "volley";
import { type Batch, declareFacts, deserialize, mapBatchesAsync, serialize, shuffleBlocks } from "volley/extend";
import { estimateSize } from "volley/internal";
import type { FitRun } from "./run.js";

/** Consumes the items of one partition. Their typed arrays may be views of the cache, and must not be modified. */
export interface Consumer<T, Result = never> {
  add(item: T): void;
  /** Called after the last item. It may return the remaining results, which are then produced one at a time. */
  // biome-ignore lint/suspicious/noConfusingVoidType: most consumers emit their results and return nothing
  end?(): Iterable<Result> | void;
}

/** Starts a task, which passes its results to `emit`. */
export type Kernel<Args, T, Result> = (
  args: Args,
  emit: (result: Result) => void,
  partition: number,
) => Consumer<T, Result>;

/** Folds each partition into a state, and merges the states in partition order. States are plain data. */
export interface Aggregator<Args, T, State> {
  zero(args: Args, partition: number): State;
  add(state: State, item: T, args: Args): void;
  /** Completes a partition's state before it is sent. */
  finish?(state: State): void;
  /** May modify and return `a`. */
  merge(a: State, b: State): State;
  /** The size to which a state may grow. By default, that of `zero`. */
  maxBytes?(args: Args): number;
}

/** The driver or a task merges at most this many states. With more partitions, executors merge them in rounds. */
const MAX_STATES_PER_MERGE = 16;
/** The driver receives fewer states if they are large: at most this many bytes, or else a single state. */
const MAX_BYTES_ON_DRIVER = 32 << 20;

/** Binds the arguments of a top-level function. Unlike a closure, the result captures nothing else. */
export function withArgs<Args, Rest extends unknown[], Result>(
  f: (args: Args, ...rest: Rest) => Result,
  args: Args,
): (...rest: Rest) => Result {
  return f.bind(undefined, args);
}

/** Applies a kernel to each partition, lazily. */
export function applyKernel<Args, T, Result>(
  name: string,
  rdd: RDD<T>,
  kernel: Kernel<Args, T, Result>,
  args: Args,
): RDD<Result> {
  // The synchronous operator would buffer the whole partition if the user's rows come from an asynchronous one.
  const results = mapBatchesAsync(rdd as RDD<unknown>, withArgs(runKernel, { kernel, args } as never), { name });
  return declareFacts(results as RDD<Result>, { reads: "observes", yields: "newRows" });
}

async function* runKernel(
  { kernel, args }: { kernel: Kernel<unknown, unknown, unknown>; args: unknown },
  batches: AsyncIterable<Batch<unknown>>,
  partition: number,
): AsyncGenerator<unknown> {
  const results: unknown[] = [];
  const consumer = kernel(args, (result) => void results.push(result), partition);
  for await (const batch of batches) {
    TaskContext.get()?.signal.throwIfAborted();
    for (const item of batch.rows()) {
      consumer.add(item);
      if (results.length > 0) yield* results.splice(0);
    }
  }
  const remaining = consumer.end?.() ?? [];
  yield* results;
  yield* remaining;
}

/** Returns an RDD with the state of each partition. */
export function aggregatePartitions<Args, T, State>(
  run: FitRun,
  rdd: RDD<T>,
  aggregator: Aggregator<Args, T, State>,
  args: Args,
): RDD<State> {
  return applyKernel(run.name, rdd, foldPartition<Args, T, State>, { aggregator, args });
}

/** Runs one job that aggregates the whole RDD. */
export async function aggregate<Args, T, State>(
  run: FitRun,
  rdd: RDD<T>,
  aggregator: Aggregator<Args, T, State>,
  args: Args,
): Promise<State> {
  const numPartitions = await rdd.getNumPartitions(run.action);
  const zero = aggregator.zero(args, 0);
  if (numPartitions === 0) return zero;
  const fitting = Math.floor(MAX_BYTES_ON_DRIVER / (aggregator.maxBytes?.(args) ?? estimateSize(zero)));
  const maxStates = Math.min(Math.max(fitting, 1), MAX_STATES_PER_MERGE);
  let states = aggregatePartitions(run, rdd, aggregator, args);
  for (let count = numPartitions; count > maxStates;) {
    const groupSize = Math.min(Math.max(Math.ceil(count / maxStates), 4), MAX_STATES_PER_MERGE);
    count = Math.ceil(count / groupSize);
    const groups = shuffleBlocks(applyKernel(run.name, states, sendState<State>, groupSize), count, { name: run.name });
    states = applyKernel(run.name, groups.rdd, mergeStates<State>, aggregator);
  }
  return (await states.collect(run.action)).reduce((a, b) => aggregator.merge(a, b));
}

function sendState<State>(
  groupSize: number,
  emit: (sent: [number, State]) => void,
  partition: number,
): Consumer<State> {
  return { add: (state) => emit([Math.floor(partition / groupSize), state]) };
}

function foldPartition<Args, T, State>(
  { aggregator, args }: { aggregator: Aggregator<Args, T, State>; args: Args },
  emit: (state: State) => void,
  partition: number,
): Consumer<T> {
  const state = aggregator.zero(args, partition);
  return {
    add: (item) => aggregator.add(state, item, args),
    end() {
      aggregator.finish?.(state);
      emit(state);
    },
  };
}

function mergeStates<State>(
  aggregator: { merge(a: State, b: State): State },
  emit: (state: State) => void,
): Consumer<State> {
  let merged: State | undefined;
  return {
    add(state) {
      // The arrays of a shuffled state are read-only views, and `merge` may keep and later modify them.
      const copy = deserialize(serialize(state)) as State;
      merged = merged === undefined ? copy : aggregator.merge(merged, copy);
    },
    end: () => emit(merged!),
  };
}

/** Groups the items of a partition into arrays, and calls `flush` with each. */
export function inChunks<T>(maxLength: number, flush: (chunk: T[]) => void): Consumer<T> {
  const chunk: T[] = [];
  const end = () => {
    if (chunk.length > 0) flush(chunk.splice(0));
  };
  return {
    add(item) {
      if (chunk.push(item) >= maxLength) end();
    },
    end,
  };
}

/** Adds the counts of `b` to those of `a`, and returns `a`. */
export function mergeCounts<Key>(a: Map<Key, number>, b: Map<Key, number>): Map<Key, number> {
  for (const [key, count] of b) increment(a, key, count);
  return a;
}

export function increment<Key>(counts: Map<Key, number>, key: Key, amount = 1): void {
  counts.set(key, (counts.get(key) ?? 0) + amount);
}

export function addNumbers(a: number, b: number): number {
  return a + b;
}
