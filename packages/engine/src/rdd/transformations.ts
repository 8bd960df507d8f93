/** General transformations that derive one RDD from another, row by row or partition by partition. */

import { CallSite } from "../lib/call-sites/call-site.js";
import { coalesce } from "../operators/narrow/coalesce.js";
import { filter } from "../operators/narrow/filter.js";
import { flatMap } from "../operators/narrow/flat-map.js";
import { keyBy } from "../operators/narrow/keys-values.js";
import { limit } from "../operators/narrow/limit.js";
import { map } from "../operators/narrow/map.js";
import { glom, mapPartitions, mapPartitionsWithIndex } from "../operators/narrow/map-partitions.js";
import { pipe } from "../operators/narrow/pipe.js";
import { sliding } from "../operators/narrow/sliding.js";
import { groupByKey } from "../operators/shuffle/group-by-key.js";
import { repartition } from "../operators/shuffle/repartition.js";
import {
  requireBoolean,
  requireFunction,
  requireInteger,
  requirePartitions,
  requireRowFunction,
  throwInvalid,
} from "./arguments.js";
import { type Partitioning, partitionerFor } from "./default-partitioner.js";
import type { RDD } from "./rdd.js";
import { RDDBarrier } from "./rdd-barrier.js";
import { derive, RddBase } from "./rdd-base.js";
import type { Row } from "./row-types.js";

/**
 * The maximum `sliding` window size. A window is a single row, and rows that span partitions are held on the driver.
 */
const WINDOW_MAX = 10_000_000;

export abstract class Transformations<T> extends RddBase {
  /**
   * Returns a new RDD by applying `f` to each row. `f` receives only the row and must be synchronous; use `mapAsync`
   * for asynchronous functions. It may have additional optional parameters, as in `format(price, currency?)`. The
   * result has no partitioner; use `mapValues` to preserve it.
   *
   * Do not mutate a row after returning it: later operators may still hold the same object. Return a new object for
   * each row.
   *
   * @example vc.parallelize(["a", "b"]).map((word) => [word, 1]) // RDD<[string, number]>
   * @throws INVALID_ARGUMENT, PROMISE_IN_SYNC_FUNCTION
   * @see Spark's RDD.map
   */
  map<U extends Row>(f: (row: T) => U): RDD<U> {
    requireRowFunction(f, "map");
    return derive(this, new CallSite("map"), (make, parent) => map(make, parent, f));
  }

  /**
   * Returns a new RDD by applying `f` to each row and flattening the results. `f` may return an array, a Set, a string
   * (its characters), a generator or any other iterable; anything else fails with NOT_ITERABLE. Do not mutate a row
   * after yielding it; yield a new object or a copy.
   *
   * @example lines.flatMap((line) => line.split(" "))
   * @see Spark's RDD.flatMap
   */
  flatMap<U extends Row>(f: (row: T) => Iterable<U>): RDD<U> {
    requireRowFunction(f, "flatMap");
    return derive(this, new CallSite("flatMap"), (make, parent) => flatMap(make, parent, f));
  }

  /**
   * Returns the rows for which `f` returns a truthy value. Preserves the partitioner. A type guard narrows the row
   * type.
   *
   * @example numbers.filter((x) => x % 2 === 0)
   * @see Spark's RDD.filter
   */
  filter<U extends T>(f: (row: T) => row is U): RDD<U>;
  filter(f: (row: T) => unknown): RDD<T>;
  filter(f: (row: T) => unknown): RDD<T> {
    requireRowFunction(f, "filter");
    return derive(this, new CallSite("filter"), (make, parent) => filter(make, parent, f));
  }

  /**
   * Returns a new RDD by applying `f` to each partition, including empty ones. `f` receives an iterator over the rows
   * and may return any iterable. Rows are computed on demand, and the iterator can be resumed after breaking out of a
   * loop. Pass `preservesPartitioning` if `f` does not change the keys, so that the partitioner remains valid.
   *
   * As in Spark, do not mutate a row after yielding it. Caches, shuffles and `collect` hold references to rows before
   * they serialize them, so an object or buffer that is reused for several rows may show only its last state.
   *
   * @example rdd.mapPartitions(function* (rows) { let n = 0; for (const _ of rows) n++; yield n; })
   * @see Spark's RDD.mapPartitions
   */
  mapPartitions<U extends Row>(f: (rows: IterableIterator<T>) => Iterable<U>, preservesPartitioning = false): RDD<U> {
    requireFunction(f, "mapPartitions");
    requireBoolean(preservesPartitioning, "mapPartitions", "preservesPartitioning");
    return derive(this, new CallSite("mapPartitions"), (make, parent) =>
      mapPartitions(make, parent, f, preservesPartitioning),
    );
  }

  /**
   * Like `mapPartitions`, but `f` receives the zero-based partition index as its first argument.
   *
   * @example rdd.mapPartitionsWithIndex((index, rows) => [[index, [...rows].length]])
   * @see Spark's RDD.mapPartitionsWithIndex
   */
  mapPartitionsWithIndex<U extends Row>(
    f: (index: number, rows: IterableIterator<T>) => Iterable<U>,
    preservesPartitioning = false,
  ): RDD<U> {
    requireFunction(f, "mapPartitionsWithIndex");
    requireBoolean(preservesPartitioning, "mapPartitionsWithIndex", "preservesPartitioning");
    return derive(this, new CallSite("mapPartitionsWithIndex"), (make, parent) =>
      mapPartitionsWithIndex(make, parent, f, preservesPartitioning),
    );
  }

  /**
   * Returns an RDD with one row per partition: an array of that partition's rows.
   *
   * @example vc.range(0, 4, 1, 2).glom() // [0, 1], [2, 3]
   * @see Spark's RDD.glom
   */
  glom(): RDD<T[]> {
    return derive(this, new CallSite("glom"), glom);
  }

  /**
   * Returns the pair `[f(row), row]` for each row.
   *
   * @example words.keyBy((word) => word.length) // RDD<[number, string]>
   * @see Spark's RDD.keyBy
   */
  keyBy<K extends Row>(f: (row: T) => K): RDD<[K, T]> {
    requireRowFunction(f, "keyBy");
    return derive(this, new CallSite("keyBy"), (make, parent) => keyBy(make, parent, f));
  }

  /**
   * Groups the rows by the key that `f` returns, producing `[key, rows]` with each group in one array. This shuffles
   * every row. To aggregate the groups, `keyBy` followed by `reduceByKey` or `aggregateByKey` moves less data.
   *
   * @param by the number of partitions, or a Partitioner; defaults to this RDD's number of partitions
   * @example words.groupBy((word) => word.length) // RDD<[number, string[]]>
   * @see Spark's RDD.groupBy
   */
  groupBy<K extends Row>(f: (row: T) => K, by?: Partitioning): RDD<[K, T[]]> {
    requireRowFunction(f, "groupBy");
    const partitioner = partitionerFor([this], by, "groupBy");
    return derive(this, new CallSite("groupBy"), (make, parent) =>
      groupByKey(make, keyBy(make, parent, f), partitioner),
    );
  }

  /**
   * Returns an RDD with at most `numPartitions` partitions, each made of consecutive partitions of this RDD. Without
   * `shuffle`, no data is moved, partitions are never split, and their number never increases. With `shuffle`, the rows
   * are distributed evenly, as in `repartition`.
   *
   * @example vc.range(0, 100, 1, 50).filter((x) => x < 4).coalesce(2)
   * @throws INVALID_ARGUMENT if `numPartitions` is not a positive integer
   * @see Spark's RDD.coalesce
   */
  coalesce(numPartitions: number, shuffle = false): RDD<T> {
    requirePartitions(numPartitions, "coalesce");
    requireBoolean(shuffle, "coalesce", "shuffle");
    return derive(this, new CallSite("coalesce"), (make, parent) =>
      (shuffle ? repartition : coalesce)(make, parent, numPartitions),
    );
  }

  /**
   * Keeps the rows that `take(n)` would return, as an RDD with one partition. It is lazy, and later functions see only
   * these rows, so it suits a trial of an expensive job. Use `repartition` afterwards to spread many rows over tasks.
   *
   * @example vc.range(0, 1000).limit(3) // 0, 1, 2
   * @throws INVALID_ARGUMENT if `n` is negative or not an integer
   * @see Spark's Dataset.limit
   */
  limit(n: number): RDD<T> {
    requireInteger(n, "limit", "n", 0);
    return derive(this, new CallSite("limit"), (make, parent) => limit(make, parent, n));
  }

  /**
   * Distributes the rows evenly over `numPartitions` partitions, even if they are equal. This always shuffles;
   * `coalesce` is a cheaper way to reduce the number of partitions.
   *
   * @example rows.repartition(16)
   * @throws INVALID_ARGUMENT
   * @see Spark's RDD.repartition
   */
  repartition(numPartitions: number): RDD<T> {
    requirePartitions(numPartitions, "repartition");
    return derive(this, new CallSite("repartition"), (make, parent) => repartition(make, parent, numPartitions));
  }

  /**
   * Pipes each partition through an external process and returns its output lines. Rows are written to standard input,
   * one per line, formatted as in `saveAsTextFile`. No shell is used: the command is an array of arguments, or a string
   * that is split on whitespace outside single and double quotes. A nonzero exit status fails the task with PROCESS_FAILED.
   *
   * @param env environment variables to add to those of the executor
   * @example lines.pipe(["grep", "-v", "^#"])
   * @see Spark's RDD.pipe
   */
  pipe(command: string | readonly string[], env: Readonly<Record<string, string>> = {}): RDD<string> {
    const words: unknown = typeof command === "string" ? splitCommand(command) : command;
    if (!Array.isArray(words) || words.length === 0 || words.some((word) => typeof word !== "string")) {
      throwInvalid("pipe takes a command: a string or an array of strings");
    }
    if (typeof env !== "object" || env === null || Object.values(env).some((value) => typeof value !== "string")) {
      throwInvalid("pipe: env must be an object of strings");
    }
    const params = { command: [...words] as string[], env: { ...env } };
    return derive(this, new CallSite("pipe"), (make, parent) => pipe(make, parent, params));
  }

  /**
   * Returns sliding windows of `size` consecutive rows, starting every `step` rows. Windows can span partitions. An
   * incomplete final window is dropped, as are partitions in which no window starts. With more than one partition, an
   * action first runs an extra job to read the leading rows of each.
   *
   * @example vc.range(0, 4).sliding(2) // [0, 1], [1, 2], [2, 3]
   * @throws INVALID_ARGUMENT
   * @see Spark's RDDFunctions.sliding (mllib)
   */
  sliding(size: number, step = 1): RDD<T[]> {
    requireInteger(size, "sliding", "size", 1, WINDOW_MAX);
    requireInteger(step, "sliding", "step", 1);
    return derive(this, new CallSite("sliding"), (make, parent) => sliding(make, parent, { size, step }));
  }

  /**
   * Marks the current stage as a barrier stage, whose tasks are launched together or not at all. Operations that run
   * only some of its tasks or combine partitions (`first`, `take`, `coalesce`, `union`) are rejected.
   *
   * @example rdd.barrier().mapPartitions((rows) => train(rows))
   * @see Spark's RDD.barrier
   */
  barrier(): RDDBarrier<T> {
    this.services.assertRunning();
    return new RDDBarrier<T>(this as unknown as RDD<T>);
  }
}

/** Quotes group words, as in PySpark. A backslash is ordinary text, so that paths of Windows stay whole. */
function splitCommand(command: string): string[] {
  const quoted = /'([^']*)'|"([^"]*)"/g;
  if (/['"]/.test(command.replace(quoted, "")))
    throwInvalid("pipe: the command has a quote that is not closed. Pass its arguments as an array");
  const words = command.match(/(?:[^\s'"]|'[^']*'|"[^"]*")+/g) ?? [];
  return words.map((word) => word.replace(quoted, "$1$2"));
}
