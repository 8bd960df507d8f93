/** Actions that return rows to the driver or pass them to a user function. */

import type { Schema, Table } from "apache-arrow";
import { inheritedFactsOf } from "../compiler/inherited-facts.js";
import { checkOptions, SIGNAL_RULE } from "../lib/arguments/check-options.js";
import { CallSite } from "../lib/call-sites/call-site.js";
import { VolleyError } from "../lib/errors.js";
import { joinArrays } from "../lib/join-arrays.js";
import { collect } from "../operators/actions/collect.js";
import { count } from "../operators/actions/count.js";
import { foreach } from "../operators/actions/foreach.js";
import { take } from "../operators/actions/take.js";
import { inOrder } from "../operators/narrow/in-order.js";
import { onePerPartition } from "../operators/narrow/map-partitions.js";
import { watchedRows } from "../operators/narrow/watch-rows.js";
import { formatRows } from "../runtime/text/format-rows.js";
import {
  requireActionOptions,
  requireFunction,
  requireInteger,
  requireRowFunction,
  throwInvalid,
  throwInvalidAt,
} from "./arguments.js";
import { COUNT_OR_INFINITY } from "./async-options.js";
import { driverRowsOf } from "./driver-rows.js";
import type { RowSchema } from "./file-formats.js";
import { iterate } from "./iterate.js";
import { RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";

/** Options of `toArrow`. */
export interface ToArrowOptions extends ActionOptions {
  /** An Arrow schema, or a zod schema that also validates the rows. By default, types are inferred from all rows. */
  readonly schema?: Schema | RowSchema | undefined;
}

/** Options of `foreach`. */
export interface ForeachOptions extends ActionOptions {
  /** The most calls that may run at once. With 1, the rows come in order. Defaults to 1 after `sortBy` or `sortByKey`, and else to `Infinity`. */
  readonly concurrency?: number | undefined;
}

/** Each round of `take` scans at most this multiple of the partitions scanned so far (as in Spark). */
const TAKE_GROWTH = 4;
/** `take` overestimates the partitions it needs by this factor, because rows are unevenly distributed (as in Spark). */
const TAKE_MARGIN = 1.5;

/** Concatenates the rows of several partitions. Spreading them into a call would overflow the stack. */
export function concat<T>(parts: readonly (readonly unknown[])[]): T[] {
  return joinArrays(parts) as T[];
}

/** Returns the first `n` rows in partition order, scanning only a few partitions at first. */
async function takeRows<T>(rdd: RddBase, n: number, site: CallSite, options?: ActionOptions): Promise<T[]> {
  for (;;) {
    const rows = await rowsInRounds<T>(rdd, n, site, options);
    if (rows !== undefined) return rows;
  }
}

/**
 * Returns undefined if lost data was recomputed differently after the first round, which invalidates the rows of the
 * earlier rounds.
 */
async function rowsInRounds<T>(
  { services, node }: RddBase,
  n: number,
  site: CallSite,
  options?: ActionOptions,
): Promise<T[] | undefined> {
  const action = {};
  const rows: T[] = [];
  let scanned = 0;
  let total = Number.POSITIVE_INFINITY;
  while (rows.length < n && scanned < total) {
    const wanted = partitionsToTry(scanned, rows.length, n);
    const from = scanned;
    const job = services.jobs.runJob({
      node,
      sink: take(n - rows.length),
      partitions: (numPartitions) => {
        total = numPartitions;
        return Array.from({ length: Math.max(0, Math.min(wanted, numPartitions - from)) }, (_, index) => from + index);
      },
      site,
      options,
      action,
    });
    const parts = await job.catch((error: unknown) => {
      // A task that reports this has found other rows than an extra job counted, and would find them again.
      if (scanned === 0 || !VolleyError.is(error, "NONDETERMINISTIC_OUTPUT") || error.details.attempt !== undefined)
        throw error;
    });
    if (parts === undefined) return undefined;
    for (const part of parts) {
      for (const row of part) {
        if (rows.length < n) rows.push(row as T);
      }
    }
    scanned += wanted;
  }
  return rows;
}

function partitionsToTry(scanned: number, found: number, n: number): number {
  if (scanned === 0) return 1;
  const most = scanned * TAKE_GROWTH;
  return found === 0 ? most : Math.min(most, Math.ceil((TAKE_MARGIN * (n - found) * scanned) / found));
}

export abstract class Collecting<T> extends RddBase {
  /**
   * Returns all rows in partition order. They must fit in the driver's memory (see RESULT_TOO_LARGE).
   *
   * @example const rows = await rdd.collect()
   * @see Spark's RDD.collect
   */
  async collect(options?: ActionOptions): Promise<T[]> {
    requireActionOptions(options, "collect");
    return concat(
      await this.services.jobs.runJob({
        node: this.node,
        sink: collect(),
        site: new CallSite("collect"),
        options,
      }),
    );
  }

  /**
   * Returns the number of rows.
   *
   * @example await lines.filter((line) => line.includes("error")).count()
   * @see Spark's RDD.count
   */
  async count(options?: ActionOptions): Promise<number> {
    requireActionOptions(options, "count");
    const counts = await this.services.jobs.runJob({
      node: this.node,
      sink: count(),
      site: new CallSite("count"),
      options,
    });
    return counts.reduce((sum, rows) => sum + (rows[0] as number), 0);
  }

  /**
   * Returns the first `n` rows, or all rows if there are fewer. Scans one partition first, then up to four times as
   * many in each round, until it has enough rows.
   *
   * @example await lines.take(10)
   * @throws INVALID_ARGUMENT if `n` is not an integer; a negative `n` returns no rows, as in Spark
   * @see Spark's RDD.take
   */
  async take(n: number, options?: ActionOptions): Promise<T[]> {
    requireInteger(n, "take", "n", Number.MIN_SAFE_INTEGER);
    requireActionOptions(options, "take");
    return takeRows(this, n, new CallSite("take"), options);
  }

  /**
   * Prints the first `n` rows as a table, 20 by default. Records have a column for each field, and pairs have the columns
   * `key` and `value`. Values are cut to 40 characters.
   *
   * @example await counts.show(5)
   * @throws INVALID_ARGUMENT if `n` is negative or not an integer
   * @see Spark's Dataset.show
   */
  async show(n = 20, options?: ActionOptions): Promise<void> {
    requireInteger(n, "show", "the number of rows", 0);
    requireActionOptions(options, "show");
    console.log(await formatRows(await takeRows(this, n + 1, new CallSite("show"), options), n));
  }

  /**
   * Returns the first row.
   *
   * @example const header = await lines.first()
   * @throws EMPTY_COLLECTION if the RDD is empty
   * @see Spark's RDD.first
   */
  async first(options?: ActionOptions): Promise<T> {
    requireActionOptions(options, "first");
    const site = new CallSite("first");
    const rows = await takeRows<T>(this, 1, site, options);
    if (rows.length === 0)
      throwInvalidAt(
        site,
        "first was called on an empty RDD; use take(1) to get an empty array instead",
        "EMPTY_COLLECTION",
      );
    return rows[0] as T;
  }

  /**
   * Returns whether the RDD has no rows. Scans only as many partitions as `take(1)`.
   *
   * @example if (await errors.isEmpty()) console.log("all is well")
   * @see Spark's RDD.isEmpty
   */
  async isEmpty(options?: ActionOptions): Promise<boolean> {
    requireActionOptions(options, "isEmpty");
    return (await takeRows(this, 1, new CallSite("isEmpty"), options)).length === 0;
  }

  /**
   * Calls `f` for each row on the executors. Use accumulators to report results to the driver. After `sortBy` or `sortByKey`, it
   * gets one row at a time, in order, unless you pass `concurrency`. After a sort within partitions, that holds for each
   * partition. Otherwise, idle slots may call it for several rows of a partition at once.
   *
   * @example const seen = vc.longAccumulator(); await rows.foreach(() => seen.add(1))
   * @see Spark's RDD.foreach
   */
  async foreach(f: (row: T) => unknown, options: ForeachOptions = {}): Promise<void> {
    requireRowFunction(f, "foreach");
    checkOptions(options, "foreach", { signal: SIGNAL_RULE, concurrency: COUNT_OR_INFINITY });
    const site = new CallSite("foreach");
    const { order } = inheritedFactsOf(this.node);
    const { signal, concurrency = order === "sortsAll" ? 1 : undefined } = options;
    const isLimited = concurrency !== undefined && concurrency !== Infinity;
    const make = this.services.lineage.nodeFactoryAt(site);
    const node = isLimited
      ? inOrder(make, this.node, { numPartitions: concurrency, remedy: "concurrency: Infinity" })
      : this.node;
    const isInOrder = concurrency === undefined ? order === "sorts" : isLimited;
    const sink = foreach(
      { f, driverRows: driverRowsOf(this.node, site), place: `${site.place.file}:${site.place.line}` },
      isInOrder,
    );
    await this.services.jobs.runJob({ node, sink, site, options: { signal }, isFinal: true });
  }

  /**
   * Calls `f` once for each partition with an iterator over its rows, on the executors.
   *
   * @example await rows.foreachPartition((rows) => { const db = open(); for (const row of rows) db.insert(row); db.close(); })
   * @see Spark's RDD.foreachPartition
   */
  async foreachPartition(f: (rows: IterableIterator<T>) => unknown, options?: ActionOptions): Promise<void> {
    requireFunction(f, "foreachPartition");
    requireActionOptions(options, "foreachPartition");
    const site = new CallSite("foreachPartition");
    const make = this.services.lineage.nodeFactoryAt(site);
    const node = onePerPartition(make, watchedRows(make, this.node, driverRowsOf(this.node, site)), f);
    await this.services.jobs.runJob({ node, sink: count(), site, options, isFinal: true });
  }

  /**
   * Returns the rows of the given partitions as one array per index, in the requested order.
   *
   * @example const [last] = await rdd.collectPartitions([(await rdd.getNumPartitions()) - 1])
   * @throws INVALID_ARGUMENT if an index is not a valid partition index
   * @see Spark's JavaRDD.collectPartitions
   */
  async collectPartitions(indices: readonly number[], options?: ActionOptions): Promise<T[][]> {
    requireActionOptions(options, "collectPartitions");
    if (!Array.isArray(indices)) throwInvalid("collectPartitions takes a list of partition numbers");
    const wanted = [...indices] as number[];
    const parts = await this.services.jobs.runJob({
      node: this.node,
      sink: collect(),
      site: new CallSite("collectPartitions"),
      options,
      partitions: (numPartitions) => {
        for (const index of wanted)
          requireInteger(index, "collectPartitions", "a partition's index", 0, numPartitions - 1);
        return wanted;
      },
    });
    return parts.map((rows) => [...rows] as T[]);
  }

  /**
   * Returns an async iterator over the rows, in order. `for await (const row of rdd)` is equivalent. Each partition is
   * computed by its own job. From the start, up to one per slot is computed ahead of the reader, as long as less than 64 MiB
   * are waiting, and unless a call has `maxCalls` or `rateLimit`. Leaving the loop cancels those jobs. A failure is thrown
   * when the reader reaches its partition.
   *
   * @example for await (const row of rdd.toLocalIterator()) console.log(row)
   * @see Spark's RDD.toLocalIterator
   */
  toLocalIterator(options?: ActionOptions): AsyncGenerator<T, void, undefined> {
    requireActionOptions(options, "toLocalIterator");
    return iterate<T>(this, new CallSite("toLocalIterator"), options);
  }

  /**
   * Makes the RDD usable with `for await`. Equivalent to `toLocalIterator`. Not in Spark.
   *
   * @example for await (const row of rdd) console.log(row)
   */
  [Symbol.asyncIterator](): AsyncGenerator<T, void, undefined> {
    return iterate<T>(this, new CallSite("toLocalIterator"), undefined);
  }

  /**
   * Returns all rows, in order, as one `apache-arrow` Table with one schema for all partitions. The table must fit in
   * the driver's memory. Not in Spark. The closest equivalent is PySpark's `DataFrame.toArrow`.
   *
   * The fields of objects become columns, the elements of tuples become the columns "0", "1" and so on, and any other
   * row becomes the column "value". Without a schema, columns keep the types of their source, as in a save. Otherwise
   * numbers are Float64, bigints Int64, strings Utf8, Dates UTC timestamps in microseconds, and Uint8Arrays
   * Binary. `null`, `undefined` and missing fields are null. Values are never
   * rounded or truncated to fit. See docs/guide/arrow.md for nested values and the other types.
   *
   * @example const names = (await rows.toArrow()).getChild("name")?.toArray()
   * @throws INVALID_DATA, naming the field and the value, if a value does not fit the schema or a field has mixed types
   * @throws INVALID_ARGUMENT if `schema` is not a schema or has an unsupported type; RESULT_TOO_LARGE
   */
  async toArrow(options: ToArrowOptions = {}): Promise<Table> {
    checkOptions(options, "toArrow", ["schema", "signal"]);
    const { schema, signal } = options;
    requireActionOptions({ signal }, "toArrow");
    const request = { node: this.node, sink: collect(), site: new CallSite("toArrow"), options: { signal } };
    return this.services.jobs.runJobAsTable(request, schema, this);
  }
}
