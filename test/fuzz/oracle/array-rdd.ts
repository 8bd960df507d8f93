/**
 * The oracle of scripts. An RDD is a function that returns an array, and a stored result is that array, which nothing can
 * evict. Data is copied by the call that receives it, and functions run when an action does.
 */

import type { Any } from "../program.ts";

type Fn = (...args: Any[]) => Any;

/** A deep copy that keeps prototypes, and the shared objects within each row. */
function copyRows(rows: readonly Any[]): Any[] {
  const copy = (value: Any, copies: Map<object, Any>): Any => {
    if (typeof value !== "object" || value === null) return value;
    if (copies.has(value)) return copies.get(value);
    const made = Array.isArray(value) ? [] : Object.create(Object.getPrototypeOf(value));
    copies.set(value, made);
    for (const [name, part] of Object.entries(value)) made[name] = copy(part, copies);
    return made;
  };
  return rows.map((row) => copy(row, new Map()));
}

class ArrayRdd {
  readonly #compute: () => Any[];
  #storage: "none" | "cache" | "lasting";
  #stored: Any[] | undefined;

  constructor(compute: () => Any[], storage: "none" | "lasting" = "none") {
    this.#compute = compute;
    this.#storage = storage;
  }

  #rows(): Any[] {
    if (this.#storage === "none") return this.#compute();
    this.#stored ??= copyRows(this.#compute());
    return copyRows(this.#stored);
  }

  #narrow = (transform: (rows: Any[]) => Any[]) => new ArrayRdd(() => transform(this.#rows()));
  #lasting = (transform: (rows: Any[]) => Any[]) => new ArrayRdd(() => transform(this.#rows()), "lasting");

  map = (f: Fn) => this.#narrow((rows) => rows.map((row) => f(row)));
  filter = (f: Fn) => this.#narrow((rows) => rows.filter((row) => f(row)));
  values = () => this.map(([, value]) => value);
  union = (other: ArrayRdd) => this.#narrow((rows) => [...rows, ...other.#rows()]);
  zipWithIndex = () => this.#lasting((rows) => rows.map((row, index) => [row, index]));
  sliding = (size: number) => this.#lasting((rows) => rows.slice(size - 1).map((_, at) => rows.slice(at, at + size)));
  partitionBy = () => this.#lasting((rows) => rows);
  sortBy = (key: Fn, { compare }: { compare: Fn }) =>
    this.#lasting((rows) => rows.sort((a, b) => compare(key(a), key(b))));
  join = (other: ArrayRdd) =>
    this.#narrow((rows) =>
      rows.flatMap(([key, a]) => other.#rows().flatMap(([of, b]) => (of === key ? [[key, [a, b]]] : []))),
    );
  reduceByKey = (f: Fn) =>
    this.#lasting((rows) => {
      const totals = new Map<Any, Any>();
      for (const [key, value] of rows) totals.set(key, totals.has(key) ? f(totals.get(key), value) : value);
      return [...totals];
    });

  cache(): this {
    if (this.#storage === "none") this.#storage = "cache";
    return this;
  }

  unpersist(): void {
    if (this.#storage === "cache") [this.#storage, this.#stored] = ["none", undefined];
  }

  checkpoint(): void {
    this.#storage = "lasting";
  }

  collect = async () => this.#rows();
  count = async () => this.#rows().length;
  take = async (count: number) => this.#rows().slice(0, count);
  lookup = async (key: Any) => this.#rows().flatMap(([of, value]) => (of === key ? [value] : []));
}

function parallelize(given: Any[]): ArrayRdd {
  const rows = copyRows(given);
  return new ArrayRdd(() => copyRows(rows));
}

export const arrayContext = {
  parallelize,
  fromAsyncIterable: parallelize,
  range: (_start: 0, end: number) => parallelize(Array.from({ length: end }, (_, i) => i)),
};
