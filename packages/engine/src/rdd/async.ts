/** Methods that take asynchronous functions. Concurrency is limited per partition, and results keep the row order. */

import { CallSite } from "../lib/call-site.js";
import { checkOptions } from "../lib/check-options.js";
import { count } from "../operators/actions/count.js";
import { filterAsync, flatMapAsync, mapAsync } from "../operators/narrow/map-async.js";
import { foreachPartitionAsync, mapPartitionsAsync } from "../operators/narrow/map-partitions-async.js";
import type { TaskContext } from "../runtime/task-context.js";
import {
  rejectIndexParameter,
  requireActionOptions,
  requireAnyFunction,
  requireInteger,
  throwInvalid,
} from "./arguments.js";
import type { RDD } from "./rdd.js";
import { derive, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { Row } from "./row-types.js";

/** High enough to hide a service's latency, but low enough not to overload it when many tasks run at once. */
const CONCURRENCY_DEFAULT = 8;
/** More pending calls would only hold more rows in memory, with no benefit. */
const CONCURRENCY_MAX = 10_000;

/** Options for the methods that take asynchronous functions. */
export interface AsyncOptions {
  /** The maximum number of concurrent calls per partition. Defaults to 8. */
  readonly concurrency?: number | undefined;
}

/** The rows of one partition. They can be read once, with `for` or with `for await`. */
export interface PartitionRows<T> extends IterableIterator<T>, AsyncIterable<T> {}

function concurrencyOf(f: unknown, options: AsyncOptions, method: string): number {
  requireAnyFunction(f, method);
  rejectIndexParameter(f, method);
  const { concurrency = CONCURRENCY_DEFAULT } = options;
  requireInteger(concurrency, method, "concurrency", 1, CONCURRENCY_MAX);
  return concurrency;
}

function validatedConcurrency(f: unknown, options: AsyncOptions, method: string): number {
  checkOptions(options, method, ["concurrency"]);
  return concurrencyOf(f, options, method);
}

export abstract class Async<T> extends RddBase {
  /**
   * Like `map`, but `f` may be asynchronous. At most `concurrency` calls run at once per partition, and the row order
   * is preserved. A rejection fails the task with an error that identifies the row. Not in Spark.
   *
   * @example urls.mapAsync(async (url) => (await fetch(url)).status, { concurrency: 4 })
   */
  mapAsync<U extends Row>(f: (row: T) => U | PromiseLike<U>, options: AsyncOptions = {}): RDD<U> {
    const concurrency = validatedConcurrency(f, options, "mapAsync");
    return derive(this, new CallSite("mapAsync"), (make, parent) => mapAsync(make, parent, { f, concurrency }));
  }

  /**
   * Like `flatMap`, but `f` may be asynchronous. If it is an async generator, everything it yields for a row is
   * buffered before being passed on. Not in Spark.
   *
   * @example urls.flatMapAsync(async (url) => (await (await fetch(url)).text()).split("\n"))
   */
  flatMapAsync<U extends Row>(
    f: (row: T) => Iterable<U> | AsyncIterable<U> | PromiseLike<Iterable<U> | AsyncIterable<U>>,
    options: AsyncOptions = {},
  ): RDD<U> {
    const concurrency = validatedConcurrency(f, options, "flatMapAsync");
    return derive(this, new CallSite("flatMapAsync"), (make, parent) => flatMapAsync(make, parent, { f, concurrency }));
  }

  /**
   * Like `filter`, but `f` may be asynchronous. Preserves the partitioner. Not in Spark.
   *
   * @example urls.filterAsync(async (url) => (await fetch(url)).ok, { concurrency: 4 })
   */
  filterAsync(f: (row: T) => unknown, options: AsyncOptions = {}): RDD<T> {
    const concurrency = validatedConcurrency(f, options, "filterAsync");
    return derive(this, new CallSite("filterAsync"), (make, parent) => filterAsync(make, parent, { f, concurrency }));
  }

  /**
   * Like `foreach`, but `f` may be asynchronous. It runs on the executors, and the action resolves when all calls have
   * finished.
   *
   * This differs from Spark's foreachAsync, which is `foreach` returning a future. In Volley every action already
   * returns a promise.
   *
   * @example await rows.foreachAsync((row) => store.put(row.id, row), { concurrency: 16 })
   * @see Spark's RDD.foreach
   */
  async foreachAsync(f: (row: T) => unknown, options: AsyncOptions & ActionOptions = {}): Promise<void> {
    checkOptions(options, "foreachAsync", ["concurrency", "signal"]);
    const concurrency = concurrencyOf(f, options, "foreachAsync");
    const { signal } = options;
    requireActionOptions({ signal }, "foreachAsync");
    const site = new CallSite("foreachAsync");
    const node = mapAsync(this.services.nodeFactoryAt(site), this.node, { f, concurrency });
    await this.services.runJob({ node, sink: count(), site, options: { signal }, isFinal: true });
  }

  /**
   * Transforms each partition with an asynchronous function, for example to use one connection for all of its rows.
   * `f` receives the rows and the task's context, and returns an async iterable or a promise of an iterable. Pass
   * `preservesPartitioning` if `f` does not change the keys.
   *
   * Rows are computed as they are read. The exception is input from another asynchronous operator in the same stage,
   * which is buffered in memory first unless `f` uses `rows` only in `for await` loops.
   *
   * @example
   * numbers.mapPartitionsAsync(async function* (rows, { partitionId }) {
   *   for await (const row of rows) yield `${partitionId}: ${row}`;
   * })
   * @throws NOT_ITERABLE if the result of `f` cannot be iterated
   * @see Spark's RDD.mapPartitions
   */
  mapPartitionsAsync<U extends Row>(
    f: (
      rows: PartitionRows<T>,
      context: TaskContext,
    ) => AsyncIterable<U> | Iterable<U> | PromiseLike<AsyncIterable<U> | Iterable<U>>,
    preservesPartitioning = false,
  ): RDD<U> {
    requireAnyFunction(f, "mapPartitionsAsync");
    if (typeof preservesPartitioning !== "boolean")
      throwInvalid(
        `mapPartitionsAsync: preservesPartitioning must be true or false, not ${typeof preservesPartitioning}`,
      );
    return derive(this, new CallSite("mapPartitionsAsync"), (make, parent) =>
      mapPartitionsAsync(make, parent, f, preservesPartitioning),
    );
  }

  /**
   * Calls an asynchronous function once per partition, on the executors, with the rows and the task's context. Each
   * task ends when the promise settles, and a rejection fails the task. Rows are read as in `mapPartitionsAsync`.
   *
   * @example
   * await rows.foreachPartitionAsync(async (rows) => {
   *   for await (const row of rows) await store.put(row.id, row);
   * })
   * @throws INVALID_ARGUMENT if `f` is a generator function, whose body would never run
   * @see Spark's RDD.foreachPartition
   */
  async foreachPartitionAsync(
    f: (rows: PartitionRows<T>, context: TaskContext) => unknown,
    options?: ActionOptions,
  ): Promise<void> {
    requireAnyFunction(f, "foreachPartitionAsync");
    if (Object.prototype.toString.call(f).endsWith("GeneratorFunction]"))
      throwInvalid("foreachPartitionAsync takes an async function; use mapPartitionsAsync for a generator function");
    requireActionOptions(options, "foreachPartitionAsync");
    const site = new CallSite("foreachPartitionAsync");
    const node = foreachPartitionAsync(this.services.nodeFactoryAt(site), this.node, f);
    await this.services.runJob({ node, sink: count(), site, options, isFinal: true });
  }
}
