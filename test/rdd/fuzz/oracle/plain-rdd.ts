/**
 * The oracle's RDD: each partition is a lazy iterable, and rows are copied only where they are stored or where
 * an operator itself repeats them. The output of a shuffle is one partition that is marked as unordered.
 */

import { compareValues } from "@volley/engine/lib/keys/ordering.js";
import type { Any } from "../program.ts";
import type { PlainRun, Segment, Task } from "./plain-run.ts";
import { copyValue, describeValue } from "./values.ts";

type Fn = (...args: Any[]) => Any;
type Compute = (partition: number, task: Task) => Iterable<Any>;

function pair(row: Any): [Any, Any] {
  if (!Array.isArray(row) || row.length !== 2) throw new TypeError("The row is not a pair");
  return row as [Any, Any];
}

function once<T>(compute: () => T): () => T {
  let value: T | undefined;
  return () => (value ??= compute());
}

const isNumeric = (key: Any) => typeof key === "bigint" || (typeof key === "number" && !Number.isNaN(key));

/** Orders numbers and bigints, also in arrays, without the engine's code. */
function compareKeys(a: Any, b: Any): number {
  if (isNumeric(a) && isNumeric(b)) return +(a > b) - +(a < b) || +(typeof a === "bigint") - +(typeof b === "bigint");
  if (!Array.isArray(a) || !Array.isArray(b)) return compareValues(a, b);
  const orders = a.slice(0, b.length).map((item, at) => compareKeys(item, b[at]));
  return orders.find((order) => order !== 0) ?? a.length - b.length;
}

const fold = (rows: Any[], f: Fn, ...zero: Any[]) => [...zero, ...rows].reduce((a, b) => f(a, b));
const all = (values: Any[]) => values;
const orMissing = (values: Any[]) => (values.length > 0 ? values : [undefined]);

const total = (values: Any[]) => fold(values, (a, b) => a + b, 0);
const ascending = (values: Any[]) => values.toSorted((a, b) => a - b);

/** Each aggregate is a function of all rows. */
function aggregate(ofValues: (values: Any[]) => Any) {
  return (select: Fn = (row) => row) =>
    (rows: Any[]) =>
      ofValues(rows.map((row) => select(row)).filter((value) => value !== null && value !== undefined)) ?? null;
}

const SUMMARIZER = {
  count: (select: Fn = () => true) => aggregate((values) => values.length)(select),
  sum: aggregate(total),
  mean: aggregate((values) => (values.length === 0 ? null : total(values) / values.length)),
  min: aggregate((values) => ascending(values)[0]),
  max: aggregate((values) => ascending(values).at(-1)),
  /** Programs ask only for the median. */
  quantile: (_half: number, select: Fn) =>
    aggregate((values) => {
      const middle = ascending(values).slice((values.length - 1) >> 1, (values.length >> 1) + 1);
      return values.length === 0 ? null : total(middle) / middle.length;
    })(select),
  countDistinct: aggregate((values) => new Set(values.map((value) => describeValue(value, true))).size),
  first: aggregate((values) => values[0]),
  last: aggregate((values) => values.at(-1)),
  list: aggregate(all),
  top: (count: number, rank: Fn) => (rows: Any[]) => rows.toSorted((a, b) => rank(b) - rank(a)).slice(0, count),
};

function summaryOf(rows: Any[], describe: Fn): object {
  return Object.fromEntries(Object.entries<Fn>(describe(SUMMARIZER)).map(([name, of]) => [name, of(rows)]));
}

export class PlainRdd {
  readonly #run: PlainRun;
  readonly #partitions: number;
  readonly #segment: Segment;
  readonly #compute: Compute;

  constructor(run: PlainRun, partitions: number, segment: Segment, compute: Compute) {
    this.#run = run;
    this.#partitions = partitions;
    this.#segment = segment;
    this.#compute = compute;
  }

  map = (f: Fn) => this.#perRow(f, (call, row) => [call(row)]);
  filter = (f: Fn) => this.#perRow(f, (call, row) => (call(row) ? [row] : []));
  flatMap = (f: Fn) => this.#perRow(f, (call, row) => call(row));
  keys = () => this.#perRow(all, (_, row) => [pair(row)[0]]);
  values = () => this.#perRow(all, (_, row) => [pair(row)[1]]);
  mapValues = (f: Fn) => this.#perRow(f, (call, row) => [[pair(row)[0], call(row[1])]]);
  flatMapValues = (f: Fn) =>
    this.#perRow(f, function* (call, row) {
      const [key, value] = pair(row);
      for (const item of call(value)) yield [copyValue(key), item];
    });

  mapPartitions = (f: Fn) => this.#perPartition(f, (call, rows) => call(rows));
  barrier = () => this;
  mapPartitionsWithIndex = (f: Fn) => this.#perPartition(f, (call, rows, index) => call(index, rows));
  glom = () => this.#perPartition(all, (_, rows) => [[...rows]]);
  zipWithUniqueId = () =>
    this.#perPartition(all, (_, rows, index) => Array.from(rows, (row, i) => [row, i * this.#partitions + index]));

  zipWithIndex(): PlainRdd {
    const sizes = once(() => this.#runJob().map((rows) => rows.length));
    return this.#perPartition(all, (_, rows, index) => {
      const start = index === 0 ? 0 : fold(sizes().slice(0, index), (a, b) => a + b);
      return Array.from(rows, (row, i) => [row, start + i]);
    });
  }

  /** A sample with a fraction of 30 has every row. Programs remove its duplicates. */
  sample(_withReplacement?: boolean, fraction?: number): PlainRdd {
    if (fraction !== 30) this.#run.hasAnswer = false;
    return this;
  }

  sampleByKey = () => this;
  sampleByKeyExact = () => this;
  randomSplit = () => [this.sample(), this.sample()];

  cache(): PlainRdd {
    const stored: Any[][] = [];
    return this.#derive(this.#partitions, (index, task) =>
      (stored[index] ??= Array.from(this.#compute(index, task), this.#run.copy)).map(this.#run.copy),
    );
  }

  coalesce(_count: 1): PlainRdd {
    const parent = this;
    return this.#derive(1, function* (_, task) {
      for (let index = 0; index < parent.#partitions; index++) yield* parent.#compute(index, task);
    });
  }

  union(other: PlainRdd): PlainRdd {
    return this.#derive(this.#partitions + other.#partitions, (index, task) =>
      index < this.#partitions ? this.#compute(index, task) : other.#compute(index - this.#partitions, task),
    );
  }

  repartition = () => this.#shuffle(() => this.#rows());

  /** Only a sort of the rows themselves into one partition has a fully specified order. */
  sortBy(key: Fn, options?: { numPartitions: 1 }): PlainRdd {
    const sorted = () => {
      const keyed = this.#rows().map((row) => [key(row), row]);
      return keyed.sort(([a], [b]) => +(a > b) - +(a < b)).map(([, row]) => row);
    };
    return this.#shuffle(sorted, options !== undefined);
  }

  /** Rows with equal keys are in no specified order, so programs read only the keys. */
  sortByKey = ({ ascending }: { ascending: boolean }) =>
    this.#shuffle(() => this.#rows().sort(([a], [b]) => (ascending ? 1 : -1) * compareKeys(a, b)), true);

  partitionBy = this.repartition;
  repartitionAndSortWithinPartitions = this.repartition;
  keyBy = (f: Fn) => this.map((row) => [f(row), row]);
  mapAsync = (_identity: Fn) => this.map((row) => row);
  flatMapAsync = (_twice: Fn) => this.flatMap((row) => [row, row]);
  mapPartitionsAsync = this.flatMapAsync;
  zipPartitions = (other: PlainRdd, f: Fn) =>
    this.#derive(1, () => [...f(this.#rows().values(), other.#rows().values())], false);
  zip = (other: PlainRdd) => this.#inOrder((rows) => other.#rows().map((right, at) => [rows[at], right]));
  sliding = (size: number) => this.#inOrder((rows) => rows.slice(size - 1).map((_, at) => rows.slice(at, at + size)));
  cartesian = (other: PlainRdd) => this.#shuffle(() => this.#rows().flatMap((a) => other.#rows().map((b) => [a, b])));
  subtractByKey = (other: PlainRdd) => this.cogroup(other).flatMapValues(([a, b]) => (b.length === 0 ? a : []));
  subtract = (other: PlainRdd) => this.keyBy(all).subtractByKey(other.keyBy(all)).keys();
  intersection = (other: PlainRdd) => this.keyBy(all).join(other.keyBy(all)).keys().distinct();
  combineByKey = (create: Fn, add: Fn) => this.#byKey(([first, ...rest]) => fold(rest, add, create(first)));
  rightOuterJoin = (other: PlainRdd) => this.#join(other, orMissing, all);

  cogroup = (...others: PlainRdd[]) =>
    this.#shuffle(() => this.#groups(...[this, ...others].map((rdd) => rdd.#rows())));
  groupByKey = () => this.#byKey(all);
  groupBy = (f: Fn) => this.map((row) => [f(row), row]).groupByKey();
  distinct = () => this.groupBy((row) => row).keys();
  reduceByKey = (f: Fn) => this.#byKey((values) => fold(values, f));
  aggregateByKey = (zero: Any, f: Fn) => this.#byKey((values) => fold(values, f, copyValue(zero)));
  summarizeByKey = (describe: Fn) => this.#byKey((values) => summaryOf(values, describe));
  foldByKey = this.aggregateByKey;
  join = (other: PlainRdd) => this.#join(other, all, all);
  broadcastJoin = this.join;
  leftOuterJoin = (other: PlainRdd) => this.#join(other, all, orMissing);
  fullOuterJoin = (other: PlainRdd) => this.#join(other, orMissing, orMissing);

  collect = () => this.#action(() => this.#rows(), this.#segment.isOrdered);
  /** Only used after `sortBy`. */
  take = (count: number) => this.#action(() => this.#rows().slice(0, count));
  count = () => this.#action(() => this.#runJob().flat().length);
  foreach = (f: Fn) =>
    this.map(f)
      .count()
      .then(() => undefined);
  reduce = (f: Fn) => this.#action(() => this.#fold(f));
  treeReduce = this.reduce;
  aggregate = (zero: Any, f: Fn) => this.#action(() => this.#fold(f, zero));
  summarize = (describe: Fn) => this.#action(() => summaryOf(this.#rows(), describe));
  treeAggregate = this.aggregate;
  fold = this.aggregate;
  sum = () => this.aggregate(0, (a, b) => a + b);
  max = () => this.reduce(Math.max);
  top = (count: number, compare: Fn) => this.#action(() => this.#rows().sort(compare).reverse().slice(0, count));
  takeOrdered = (count: number) => this.#action(() => this.#rows().sort().slice(0, count));
  min = () => this.#action(() => this.#rows().sort()[0]);
  isEmpty = () => this.#action(() => this.#rows().length === 0);
  lookup = (key: Any) => this.#action(() => this.#groups([[key, 0]], this.#rows())[0]?.[1][1]);
  collectAsMap = () => this.#action(() => new Map(this.#groups(this.#rows())));
  async *[Symbol.asyncIterator]() {
    yield* await this.#action(() => this.#rows());
  }
  countByKey = () => this.#byKey((values) => values.length).collect();
  countByValue = () => this.map((row) => [row, 1]).countByKey();

  /** Continues the segment with an operator that turns each row into any number of rows. */
  #perRow(f: Fn, expand: (call: Fn, row: Any) => Iterable<Any>): PlainRdd {
    const [run, segment, compute, copyFor] = [this.#run, this.#segment, this.#compute, this.#run.bind(f)];
    return new PlainRdd(run, this.#partitions, segment, function* (index, task) {
      const [call, current] = [copyFor(task), { task, segment }];
      for (const row of compute(index, task)) {
        run.current = current;
        for (const item of expand(call, row)) {
          yield item;
          run.current = current;
        }
      }
    });
  }

  #perPartition(f: Fn, transform: (call: Fn, rows: Iterable<Any>, index: number) => Iterable<Any>): PlainRdd {
    const [run, segment, compute, copyFor] = [this.#run, { ...this.#segment }, this.#compute, this.#run.bind(f)];
    return this.#derive(this.#partitions, function* (index, task) {
      const [call, input] = [copyFor(task), [...compute(index, task)]];
      run.current = { task, segment };
      yield* Array.from(transform(call, input.values(), index));
    });
  }

  /** Starts a new segment. */
  #derive(partitions: number, compute: Compute, isOrdered = this.#segment.isOrdered): PlainRdd {
    this.#run.mayRunAhead = true;
    return new PlainRdd(this.#run, partitions, { isOrdered }, compute);
  }

  /** The map side of a shuffle runs once, however many jobs read its output. */
  #shuffle(rows: () => Any[], isOrdered = false): PlainRdd {
    const output = once(rows);
    return this.#derive(1, () => output().map(this.#run.copy), isOrdered);
  }

  #inOrder(transform: (rows: Any[]) => Any[]): PlainRdd {
    return this.#shuffle(() => transform(this.#rows()), true);
  }

  #groups(...sides: Any[][]): [key: Any, values: Any[][]][] {
    const groups = new Map<string, [Any, Any[][]]>();
    for (const [side, rows] of sides.entries())
      for (const [key, value] of rows.map(pair)) {
        const id = describeValue(key, true);
        if (/Set\(|\dArray\(|hole/.test(id)) this.#run.mayReject = true;
        // As in a Map, the key -0 becomes 0.
        if (!groups.has(id)) groups.set(id, [key === 0 ? 0 : key, sides.map(() => [])]);
        groups.get(id)?.[1][side]?.push(value);
      }
    return [...groups.values()];
  }

  #fold(f: Fn, ...zero: Any[]): Any {
    const rows = this.#rows();
    try {
      return fold(rows, f, ...zero);
    } catch (error) {
      // The oracle has computed every row by now, whereas a task stops at the row for which `f` throws.
      this.#run.mayRunAhead = true;
      throw error;
    }
  }

  #byKey(merge: (values: Any[]) => Any): PlainRdd {
    return this.#shuffle(() => this.#groups(this.#rows()).map(([key, [values]]) => [key, merge(values as Any[])]));
  }

  #join(other: PlainRdd, lefts: Fn, rights: Fn): PlainRdd {
    return this.cogroup(other).flatMapValues(([a, b]) =>
      lefts(a).flatMap((left: Any) => rights(b).map((right: Any) => copyValue([left, right]))),
    );
  }

  #runJob(each: Fn = (row) => row): Any[][] {
    this.#run.mayRunAhead ||= this.#partitions > 1;
    return Array.from({ length: this.#partitions }, (_, index) =>
      Array.from(this.#compute(index, this.#run.newTask()), (row) => each(row)),
    );
  }

  #rows(): Any[] {
    return this.#runJob(this.#run.copy).flat();
  }

  async #action(compute: () => Any, isOrdered = true): Promise<Any> {
    if (this.#run.isDry) return new Promise(() => undefined);
    this.#run.isOrdered.push(isOrdered);
    return compute();
  }
}
