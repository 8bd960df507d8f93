/** The map and reduce tasks. They are functions of iterables, so they run on executors and in `dryRun` alike. */

import { type CollectionAccumulator, Partitioner, VolleyError } from "volley";
import { compareKeys, partitionOfKey, userFunctionError } from "volley/extend";
import { formatRow, showValue } from "volley/internal";
import { CombineBuffer } from "./combine-buffer.js";
import { CounterSet, type TaskReport } from "./counters.js";
import { type Compare, reduceGroups } from "./groups.js";
import type { Context, JobDefinition, Pair } from "./options.js";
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

/** Returns the pairs to shuffle, or the final pairs if the job has no reduce tasks. */
export function* mapTask(job: JobDefinition, index: number, input: Iterable<Pair>, reports: Reports): Generator<Pair> {
  const counters = new CounterSet();
  const output = runMapper(job, input, counters);
  if (job.numReduceTasks > 0 && job.combiner !== undefined) {
    yield* runCombiner(job, job.combiner, output, counters);
  } else if (job.numReduceTasks === 0 || job.partitioner === undefined) {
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
  const buffer = new CombineBuffer();
  function* flush(): Generator<Pair> {
    for (const [partition, sorted] of buffer.drain(compare)) {
      for (const [key, value] of reduceGroups("combiner", combiner, sorted, compare, counters))
        yield [job.partitioner === undefined ? key : [partition, key], value];
    }
  }
  for (const [key, value] of pairs) {
    buffer.add(partitionOf(job, key, value), key, value);
    if (buffer.isFull) yield* flush();
  }
  yield* flush();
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
  const pairs = job.partitioner === undefined ? sorted : withoutAddresses(sorted);
  const compare = groupOrder(job);
  yield* reduceGroups("reducer", job.reducer ?? identityReducer, pairs, compare, counters);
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

function* withoutAddresses(pairs: Iterable<Pair>): Generator<Pair> {
  for (const [key, value] of pairs) yield [(key as AddressedKey)[1], value];
}

function* identityReducer(_key: unknown, values: Iterable<unknown>, context: Context<unknown>): Generator<Pair> {
  for (const value of values) yield [context.getCurrentKey(), value];
}

/** Like Hadoop's TextOutputFormat, omits a key or value that is null, along with the tab. */
export function formatPair(pair: Pair): string[] {
  const fields = pair.filter((field) => field !== null && field !== undefined);
  return fields.length === 0 ? [] : [fields.map((field) => formatRow(field)).join("\t")];
}
