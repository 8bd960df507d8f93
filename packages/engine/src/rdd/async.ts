/** Methods that take asynchronous functions. Concurrency is limited per partition, and results keep the row order. */

import { endsWithEdit } from "../analysis/final-edit.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { count } from "../operators/actions/count.js";
import { foreachPartitionAsync, mapPartitionsAsync } from "../operators/narrow/map-partitions-async.js";
import { watchedRows } from "../operators/narrow/watch-rows.js";
import type { TaskContext } from "../runtime/task/task-context.js";
import { requireActionOptions, requireAnyFunction, requireInteger, throwInvalid } from "./arguments.js";
import { type AsyncOptions, callNode } from "./async-options.js";
import { driverRowsOf } from "./driver-rows.js";
import { recordLostEdit } from "./lost-edits.js";
import type { RDD } from "./rdd.js";
import { derive, RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";
import type { Row } from "./row-types.js";

/** The rows of one partition. They can be read once, with `for` or with `for await`. */
export interface PartitionRows<T> extends IterableIterator<T>, AsyncIterable<T> {}

export abstract class Async<T> extends RddBase {
  /**
   * Like `map`, but `f` may be asynchronous. At most `concurrency` calls run at once per partition, and the row order
   * is preserved. A rejection fails the task with an error that identifies the row. The options add retries, a timeout, a
   * rate limit and stored results; see docs/guide/calls.md. Not in Spark.
   *
   * @example urls.mapAsync(async (url) => (await fetch(url)).status, { concurrency: 4 })
   * @example tickets.mapAsync(classify, { retry: {}, memoize: { path: "memo/classify", key: (ticket) => ticket.id } })
   */
  mapAsync<U extends Row, E extends Row = never>(
    f: (row: T, attempt: { readonly signal: AbortSignal }) => U | PromiseLike<U>,
    options: AsyncOptions<T, E> = {},
  ): RDD<U | NoInfer<E>> {
    const site = new CallSite("mapAsync");
    return derive(this, site, () => callNode(this, site, { kind: "map" }, f, options));
  }

  /**
   * Like `mapAsync`, but `f` receives up to `size` rows and returns one result for each, in the same order.
   * `concurrency`, `retry`, `timeoutMs` and `rateLimit` apply to calls, and `onError` and `memoize` to rows. Not in Spark.
   *
   * @example texts.mapChunksAsync(64, async (chunk) => (await model.get()).embed(chunk))
   * @throws INVALID_DATA from the action, if a result has another length than its chunk
   */
  mapChunksAsync<U extends Row, E extends Row = never>(
    size: number,
    f: (rows: T[], attempt: { readonly signal: AbortSignal }) => ArrayLike<U> | PromiseLike<ArrayLike<U>>,
    options: AsyncOptions<T, E> = {},
  ): RDD<Awaited<U> | NoInfer<E>> {
    requireInteger(size, "mapChunksAsync", "size", 1);
    const site = new CallSite("mapChunksAsync");
    return derive(this, site, () => callNode(this, site, { kind: "map", chunkSize: size }, f, options));
  }

  /**
   * Like `flatMap`, but `f` may be asynchronous. If it is an async generator, everything it yields for a row is
   * buffered before being passed on. Not in Spark.
   *
   * @example urls.flatMapAsync(async (url) => (await (await fetch(url)).text()).split("\n"))
   */
  flatMapAsync<U extends Row, E extends Row = never>(
    f: (
      row: T,
      attempt: { readonly signal: AbortSignal },
    ) => Iterable<U> | AsyncIterable<U> | PromiseLike<Iterable<U> | AsyncIterable<U>>,
    options: AsyncOptions<T, Iterable<E>> = {},
  ): RDD<U | NoInfer<E>> {
    const site = new CallSite("flatMapAsync");
    return derive(this, site, () => callNode(this, site, { kind: "flatMap" }, f, options));
  }

  /**
   * Like `filter`, but `f` may be asynchronous. Preserves the partitioner. Not in Spark.
   *
   * @example urls.filterAsync(async (url) => (await fetch(url)).ok, { concurrency: 4 })
   */
  filterAsync(
    f: (row: T, attempt: { readonly signal: AbortSignal }) => unknown,
    options: AsyncOptions<T, unknown> = {},
  ): RDD<T> {
    const site = new CallSite("filterAsync");
    return derive(this, site, () => callNode(this, site, { kind: "filter" }, f, options));
  }

  /**
   * Like `foreach`, but `f` may be asynchronous. It runs on the executors, and the action resolves when all calls have
   * finished. After `sortBy` or `sortByKey`, it gets one row at a time, in order, unless you pass a higher `concurrency`.
   *
   * `f` gets copies of the rows. If it ends by storing a computed value in one, later actions over them fail with CAPTURE_MODIFIED,
   * except their `count`. Use `mapAsync` to keep results.
   *
   * This differs from Spark's foreachAsync, which is `foreach` returning a future. In Volley every action already
   * returns a promise.
   *
   * @example await rows.foreachAsync((row) => store.put(row.id, row), { concurrency: 16 })
   * @see Spark's RDD.foreach
   */
  async foreachAsync(
    f: (row: T, attempt: { readonly signal: AbortSignal }) => unknown,
    options: AsyncOptions<T, unknown> & ActionOptions = {},
  ): Promise<void> {
    const site = new CallSite("foreachAsync");
    const node = callNode(this, site, { kind: "foreach" }, f, options);
    await this.services.jobs.runJob({ node, sink: count(), site, options: { signal: options.signal }, isFinal: true });
    if (endsWithEdit(f)) recordLostEdit(this.node, site);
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
    const make = this.services.lineage.nodeFactoryAt(site);
    const node = foreachPartitionAsync(make, watchedRows(make, this.node, driverRowsOf(this.node, site)), f);
    await this.services.jobs.runJob({ node, sink: count(), site, options, isFinal: true });
  }
}
