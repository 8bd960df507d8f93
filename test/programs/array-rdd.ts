/** The oracle: operators as loops over one lazy sequence. Rows are copied where they would lie in a block. */

// biome-ignore lint/suspicious/noExplicitAny: programs are texts, their rows have no types
type Any = any;
type Fn = (...args: Any[]) => Any;

/** Equal for equal values. */
export function textOf(value: Any): string {
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value !== "object" || value === null)
    return typeof value === "string" ? JSON.stringify(value) : String(value);
  if (value instanceof Date) return `Date(${value.getTime()})`;
  const parts =
    Symbol.iterator in value
      ? Array.from(value, textOf)
      : Object.keys(value)
          .sort()
          .map((name) => `${name}: ${textOf(value[name])}`);
  return `${value.constructor.name}(${parts.join(", ")})`;
}

function copyOf(value: Any): Any {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Date) return new Date(value);
  if (value instanceof Set) return new Set(value);
  if (Symbol.iterator in value) return value.map(copyOf);
  const copy = Object.create(Object.getPrototypeOf(value));
  for (const name of Object.keys(value)) copy[name] = copyOf(value[name]);
  return copy;
}

function checkedPair(row: Any): Any {
  if (!Array.isArray(row) || row.length !== 2 || /(?:Set|\dArray)\(/.test(textOf(row[0])))
    throw new TypeError("no pair, or no key");
  return row;
}

const orMissing = (values: Any[]) => (values.length > 0 ? values : [undefined]);

export class ArrayRdd {
  readonly #rows: () => Iterable<Any>;

  constructor(rows: () => Iterable<Any>) {
    this.#rows = rows;
  }

  mapPartitions = (f: Fn) => new ArrayRdd(() => f(this.#rows()));
  flatMap = (f: Fn): ArrayRdd =>
    this.mapPartitions(function* (rows) {
      for (const row of rows) yield* f(row);
    });
  map = (f: Fn) => this.flatMap((row) => [f(row)]);
  filter = (f: Fn) => this.flatMap((row) => (f(row) ? [row] : []));
  flatMapValues = (f: Fn) =>
    this.flatMap(function* ([key, value]) {
      for (const each of f(value)) yield [key, each];
    });
  mapValues = (f: Fn) => this.flatMapValues((value) => [f(value)]);
  keys = () => this.map(([key]) => key);
  values = () => this.map(([, value]) => value);
  glom = () => this.mapPartitions((rows) => [[...rows]]);
  zipWithIndex = () => this.mapPartitions((rows) => Array.from(rows, (row, index) => [row, index]));
  union = (other: ArrayRdd) => new ArrayRdd(() => [this, other]).flatMap((rdd: ArrayRdd) => rdd.#rows());

  cache = () => this.map(copyOf);
  repartition = this.cache;
  coalesce = this.cache;
  /** Answers are compared in any order. */
  sortBy = this.cache;

  cogroup = (...others: ArrayRdd[]) =>
    new ArrayRdd(() => {
      const [sides, groups] = [[this, ...others], new Map<string, Any>()];
      for (const [side, rdd] of sides.entries())
        for (const [key, value] of rdd.map(checkedPair).cache().#rows()) {
          const group = groups.get(textOf(key)) ?? [key, sides.map(() => [])];
          groups.set(textOf(key), group);
          group[1][side].push(value);
        }
      return groups.values();
    });
  groupByKey = (): ArrayRdd => this.cogroup().mapValues(([values]) => values);
  groupBy = (f: Fn): ArrayRdd => this.map((row) => [f(row), row]).groupByKey();
  distinct = (): ArrayRdd => this.groupBy((row) => row).keys();
  reduceByKey = (f: Fn): ArrayRdd => this.groupByKey().mapValues((values) => values.reduce(f));
  aggregateByKey = (zero: Any, f: Fn): ArrayRdd =>
    this.groupByKey().mapValues((values) => values.reduce(f, copyOf(zero)));
  foldByKey = this.aggregateByKey;
  join = (other: ArrayRdd) => this.#joined(other, Array.from, Array.from);
  leftOuterJoin = (other: ArrayRdd) => this.#joined(other, Array.from, orMissing);
  fullOuterJoin = (other: ArrayRdd) => this.#joined(other, orMissing, orMissing);

  collect = async (): Promise<Any[]> => [...this.cache().#rows()];
  reduce = async (f: Fn) => (await this.collect()).reduce(f);
  treeReduce = this.reduce;
  aggregate = async (zero: Any, f: Fn) => (await this.collect()).reduce(f, zero);
  treeAggregate = this.aggregate;
  fold = this.aggregate;
  count = () => this.aggregate(0, (count) => count + 1);
  sum = () => this.aggregate(0, (a, b) => a + b);
  max = () => this.reduce((a, b) => Math.max(a, b));
  top = async (count: number, compare: Fn) => (await this.collect()).sort(compare).slice(-count);
  countByValue = (): Promise<Any[]> =>
    this.groupBy((row) => row)
      .mapValues((rows) => rows.length)
      .collect();

  #joined(other: ArrayRdd, lefts: Fn, rights: Fn): ArrayRdd {
    return this.cogroup(other).flatMapValues(([a, b]) =>
      lefts(a).flatMap((left: Any) => rights(b).map((right: Any) => [left, right])),
    );
  }
}
