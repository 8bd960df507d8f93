/** The map and reduce tasks. They are functions of iterables, so they run on executors and in `dryRun` alike. */

import { type CollectionAccumulator, Partitioner, VolleyError } from "volley";
import { compareKeys, partitionOfKey, userFunctionError } from "volley/extend";
import { formatRow, showValue } from "volley/internal";
import { CounterSet, type TaskReport } from "./counters.js";
import { type Compare, reduceGroups } from "./groups.js";
import { MapBuffer } from "./map-buffer.js";
import type { Context, JobDefinition, Pair, Run } from "./options.js";
import { copyOfPair, requireOrder, requirePair, requirePairs } from "./user-calls.js";

/** Receives the counters of a task when it ends. */
export type Reports = Pick<CollectionAccumulator<TaskReport>, "add"> | undefined;

/**
 * A shuffle partitions by key alone, but a job's partitioner also sees the value. If a job has one, the map task
 * therefore calls it, and the shuffle uses these keys.
 */
export type AddressedKey = readonly [partition: number, key: unknown];

export class ByAddress extends Partitioner {
  getPartition(key: unknown): number {
    return (key as AddressedKey)[0];
  }
}

/** A longer run is shuffled in parts, because the sort holds whole rows in memory. */
const RUN_VALUES_MAX = 1024;

/**
 * Whether the shuffle's rows are runs instead of pairs, so that it sorts each key of a map task once. A combiner leaves little
 * to gather. A partitioner may send the values of one key to different tasks, and a comparator may take different keys for
 * equal, whose values must keep their order.
 */
function shufflesRuns({ combiner, partitioner, sortComparator }: JobDefinition): boolean {
  return combiner === undefined && partitioner === undefined && sortComparator === undefined;
}

/** Returns the rows to shuffle, or the final pairs if the job has no reduce tasks. */
export function* mapTask(job: JobDefinition, index: number, input: Iterable<Pair>, reports: Reports): Generator<Pair> {
  const counters = new CounterSet();
  const output = runMapper(job, input, counters);
  if (job.numReduceTasks === 0) {
    yield* output;
  } else if (job.combiner !== undefined) {
    yield* runCombiner(job, job.combiner, output, counters);
  } else if (shufflesRuns(job)) {
    for (const [, runs] of gather(job, output)) yield* shortRuns(runs);
  } else if (job.partitioner === undefined) {
    yield* output;
  } else {
    for (const [key, value] of output) yield [[partitionOf(job, key, value), key], value];
  }
  reports?.add([`map ${index}`, counters.values()]);
}

function* runMapper({ mapper }: JobDefinition, input: Iterable<Pair>, counters: CounterSet): Generator<Pair> {
  const inputRecords = counters.builtIn("MAP_INPUT_RECORDS");
  const outputRecords = counters.builtIn("MAP_OUTPUT_RECORDS");
  let currentKey: unknown;
  const context = { getCounter: counters.getCounter, getCurrentKey: () => currentKey };
  for (const row of input) {
    const [key, value] = requirePair(row, "input");
    currentKey = key;
    inputRecords.value++;
    try {
      for (const pair of requirePairs(mapper(key, value, context), "mapper")) {
        outputRecords.value++;
        yield copyOfPair(pair, "mapper");
      }
    } catch (error) {
      throw userFunctionError("mapper", error);
    }
  }
}

function* runCombiner(
  job: JobDefinition,
  combiner: NonNullable<JobDefinition["combiner"]>,
  pairs: Iterable<Pair>,
  counters: CounterSet,
): Generator<Pair> {
  const compare = job.sortComparator ?? compareKeys;
  for (const [address, gathered] of gather(job, pairs)) {
    // Keys that sort as equal must not be combined if their hashes send them to different tasks.
    const needsHashes = job.partitioner === undefined && job.sortComparator !== undefined;
    const partitions = Map.groupBy(gathered, ([key]) => (needsHashes ? partitionOf(job, key, undefined) : address));
    for (const [partition, runs] of partitions) {
      runs.sort((a, b) => compare(a[0], b[0]));
      for (const [key, value] of reduceGroups("combiner", combiner, runs, compare, counters))
        yield [job.partitioner === undefined ? key : [partition, key], value];
    }
  }
}

/** Yields the runs of each full buffer, by the result of the job's partitioner. Without one, all have the address 0. */
function* gather(job: JobDefinition, pairs: Iterable<Pair>): Generator<[address: number, runs: Iterable<Run>]> {
  const buffer = new MapBuffer();
  for (const [key, value] of pairs) {
    buffer.add(job.partitioner === undefined ? 0 : partitionOf(job, key, value), key, value);
    if (buffer.isFull) yield* buffer.drain();
  }
  yield* buffer.drain();
}

function* shortRuns(runs: Iterable<Run>): Generator<Run> {
  for (const [key, values] of runs) {
    for (let at = 0; at < values.length; at += RUN_VALUES_MAX) yield [key, values.slice(at, at + RUN_VALUES_MAX)];
  }
}

export function partitionOf({ partitioner, numReduceTasks }: JobDefinition, key: unknown, value: unknown): number {
  if (partitioner === undefined) return numReduceTasks === 1 ? 0 : partitionOfKey(key, numReduceTasks);
  let partition: number;
  try {
    partition = partitioner(key, value, numReduceTasks);
  } catch (error) {
    throw userFunctionError("partitioner", error);
  }
  if (Number.isInteger(partition) && partition >= 0 && partition < numReduceTasks) return partition;
  throw new VolleyError(
    "INVALID_PARTITIONER",
    `the partitioner returned ${showValue(partition)} for the key ${showValue(key)}, but the reduce tasks are 0 to ${numReduceTasks - 1}`,
  );
}

/** `sorted` is the output of the map tasks for this reduce task, in key order. */
export function* reduceTask(job: JobDefinition, index: number, sorted: Iterable<Pair>, reports: Reports) {
  const counters = new CounterSet();
  const runs = shufflesRuns(job) ? (sorted as Iterable<Run>) : runsOfPairs(job, sorted);
  const compare = groupOrder(job);
  yield* reduceGroups("reducer", job.reducer ?? identityReducer, runs, compare, counters);
  reports?.add([`reduce ${index}`, counters.values()]);
}

/** With both comparators, nothing else would notice that the sort has had NaN for an order. */
function groupOrder({ sortComparator, groupingComparator }: JobDefinition): Compare {
  if (sortComparator === undefined || groupingComparator === undefined)
    return groupingComparator ?? sortComparator ?? compareKeys;
  return (a, b) => {
    requireOrder(sortComparator(a, b));
    return groupingComparator(a, b);
  };
}

function* runsOfPairs({ partitioner }: JobDefinition, pairs: Iterable<Pair>): Generator<Run> {
  for (const [key, value] of pairs) yield [partitioner === undefined ? key : (key as AddressedKey)[1], [value]];
}

function* identityReducer(_key: unknown, values: Iterable<unknown>, context: Context<unknown>): Generator<Pair> {
  for (const value of values) yield [context.getCurrentKey(), value];
}

/** Like Hadoop's TextOutputFormat, omits a key or value that is null, along with the tab. */
export function formatPair(pair: Pair): string[] {
  const fields = pair.filter((field) => field !== null && field !== undefined);
  return fields.length === 0 ? [] : [fields.map((field) => formatRow(field)).join("\t")];
}
