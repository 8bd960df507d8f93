import { type ActionOptions, type RDD, type SaveOptions, type SaveResult, VolleyError } from "volley";
import { checkOptions, compareKeys, declareFacts, type RddLike, userFunctionError, withRdd } from "volley/extend";
import { copyRow, requireRdd, showValue, withArgumentCheck } from "volley/internal";
import { type Counters, type TaskReport, totalCounters } from "./counters.js";
import type { Compare } from "./groups.js";
import { type JobDefinition, type JobOptions, type Pair, validateOptions } from "./options.js";
import { type AddressedKey, ByAddress, formatPair, mapTask, partitionOf, type Reports, reduceTask } from "./tasks.js";

/** The input of a job: an RDD of pairs, or an object whose method `rdd` returns one. */
export type JobInput<K, V> = RddLike<[K, V]> | RddLike<readonly [K, V]>;

/** The output and the counters of one run of a job. */
export interface JobResult<K, V> {
  /** The output of each reduce task in turn, or of each map task if there are no reduce tasks. */
  rows: [K, V][];
  /** The counters of this run. Every task counts once, however often it was attempted. */
  counters: Counters;
}

/** A job that turns `[KIn, VIn]` pairs into `[KOut, VOut]` pairs. It has no state, so it can run any number of times. */
export interface Job<KIn, VIn, KOut, VOut> {
  /**
   * Runs the job and returns its output to the driver.
   *
   * @example const { rows, counters } = await job.collect(textInput(vc, "books/*.txt"))
   */
  collect<K extends KIn, V extends VIn>(input: JobInput<K, V>, options?: ActionOptions): Promise<JobResult<KOut, VOut>>;
  /**
   * Runs the job and writes one text file per task, with a line of key, tab and value per pair. Keys and values are
   * formatted as by `saveAsTextFile`, and one that is null or undefined is omitted. The directory appears with all its
   * files and `_SUCCESS`, or not at all.
   *
   * @example const { counters } = await job.save(textInput(vc, "books/*.txt"), "out")
   * @throws OUTPUT_EXISTS if `path` exists and `mode` is "errorIfExists", the default
   */
  save<K extends KIn, V extends VIn>(
    input: JobInput<K, V>,
    path: string | URL,
    options?: SaveOptions,
  ): Promise<Pick<JobResult<KOut, VOut>, "counters"> & SaveResult>;
  /**
   * Returns the output as a lazy RDD, which can be the input of another job. Counters are not reported.
   *
   * @example await sortByCount.collect(wordCount.transform(lines))
   */
  transform<K extends KIn, V extends VIn>(input: RDD<[K, V]> | RDD<readonly [K, V]>): RDD<[KOut, VOut]>;
  /**
   * Runs the job synchronously in this thread, with one map task and without a context. It is meant for unit tests.
   *
   * @example wordCount.dryRun([[0, "to be or not to be"]]).rows
   */
  dryRun(pairs: Iterable<readonly [KIn, VIn]>): JobResult<KOut, VOut>;
}

/**
 * Defines a MapReduce job. See docs/libraries/mapreduce.md.
 *
 * @example
 * const wordCount = mapReduce({
 *   mapper: (_position: unknown, line: string) => line.split(" ").map((word) => [word, 1]),
 *   reducer: (word, ones) => [[word, [...ones].length]],
 * });
 * @throws INVALID_ARGUMENT for an unknown or invalid option
 * @see Hadoop's org.apache.hadoop.mapreduce.Job
 */
export function mapReduce<KIn, VIn, K, V, KOut = K, VOut = V>(
  options: JobOptions<KIn, VIn, K, V, KOut, VOut>,
): Job<KIn, VIn, KOut, VOut> {
  const job = validateOptions(options as Partial<JobDefinition>);
  return withArgumentCheck<Job<KIn, VIn, KOut, VOut>>({
    collect: (input, actionOptions) =>
      withRdd(input as RddLike<Pair>, "collect", actionOptions, async (pairs) => {
        const reports = pairs.context.collectionAccumulator<TaskReport>();
        const rows = await plan<KOut, VOut>(job, pairs, reports).collect(actionOptions);
        return { rows, counters: totalCounters(reports.value) };
      }),
    save: async (input, path, saveOptions = {}) => {
      checkOptions(saveOptions, "save", ["mode", "signal"]);
      return withRdd(input as RddLike<Pair>, "save", { signal: saveOptions.signal }, async (pairs) => {
        const reports = pairs.context.collectionAccumulator<TaskReport>();
        const saved = await plan(job, pairs, reports).flatMap(formatPair).saveAsTextFile(path, saveOptions);
        return { ...saved, counters: totalCounters(reports.value) };
      });
    },
    transform(input) {
      requireRdd(input, "transform");
      return plan(job, input as RDD<unknown> as RDD<Pair>, undefined);
    },
    dryRun: (pairs) => dryRun(job, pairs) as JobResult<KOut, VOut>,
  });
}

/** A job is a map, a shuffle that sorts, and another map. The sort spills to disk, and the reducer streams from it. */
function plan<K, V>(job: JobDefinition, input: RDD<Pair>, reports: Reports): RDD<[K, V]> {
  const mapped = input.mapPartitionsWithIndex((index, pairs) => mapTask(job, index, pairs, reports));
  declareFacts(mapped, { reads: "observes" });
  if (job.numReduceTasks === 0) return mapped as RDD<[K, V]>;
  const partitioning = job.partitioner === undefined ? job.numReduceTasks : new ByAddress(job.numReduceTasks);
  const reduced = mapped
    .repartitionAndSortWithinPartitions(partitioning, { compare: shuffleOrder(job) })
    .mapPartitionsWithIndex((index, pairs) => reduceTask(job, index, pairs, reports));
  return declareFacts(reduced as RDD<[K, V]>, {
    morePartitions: (count) => `Set the job's numReduceTasks to ${count}.`,
  });
}

/** Returns undefined for the default order, which Volley sorts by without calling a comparator. */
function shuffleOrder({ partitioner, sortComparator }: JobDefinition): Compare | undefined {
  if (partitioner === undefined || sortComparator === undefined) return sortComparator;
  return (a, b) => sortComparator((a as AddressedKey)[1], (b as AddressedKey)[1]);
}

function dryRun(job: JobDefinition, input: Iterable<Pair>): JobResult<unknown, unknown> {
  if (typeof input?.[Symbol.iterator] !== "function")
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `dryRun takes an array or another iterable of pairs, not ${showValue(input)}`,
    );
  const taskReports: TaskReport[] = [];
  const reports = { add: (report: TaskReport) => void taskReports.push(report) };
  try {
    let rows = [...mapTask(job, 0, copies(input), reports)];
    if (job.numReduceTasks > 0)
      rows = shuffleInMemory(job, rows).flatMap((pairs, index) => [...reduceTask(job, index, pairs, reports)]);
    return { rows: rows as [unknown, unknown][], counters: totalCounters(taskReports) };
  } catch (error) {
    // The other functions have been given their names by now.
    throw userFunctionError("sortComparator or groupingComparator", error);
  }
}

/** A real run serializes its input, so the mapper owns what it is given. */
function* copies(pairs: Iterable<Pair>): Generator<Pair> {
  for (const pair of pairs) yield copyRow(pair);
}

function shuffleInMemory(job: JobDefinition, pairs: readonly Pair[]): Pair[][] {
  const partitions = Array.from({ length: job.numReduceTasks }, (): Pair[] => []);
  for (const pair of pairs) {
    const index = job.partitioner === undefined ? partitionOf(job, ...pair) : (pair[0] as AddressedKey)[0];
    partitions[index]!.push(pair);
  }
  const compare = shuffleOrder(job) ?? compareKeys;
  return partitions.map((partition) => partition.sort((a, b) => compare(a[0], b[0])));
}
