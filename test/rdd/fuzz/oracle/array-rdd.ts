/**
 * The oracle of scripts. An RDD is a function that returns an array, and a stored result is that array, which nothing can
 * evict. Data is copied by the call that receives it, and functions run when an action does. A failed action stores nothing.
 * An RDD keeps reading the array that its parent had stored before `unpersist`.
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

interface Stored {
  rows: Any[] | undefined;
}

/** What the running action has stored. */
let storedByAction: Stored[] = [];

async function action<T>(compute: () => T): Promise<T> {
  storedByAction = [];
  try {
    return compute();
  } catch (error) {
    for (const stored of storedByAction) stored.rows = undefined;
    throw error;
  }
}

class ArrayRdd {
  readonly #compute: () => Any[];
  #storage: "none" | "cache" | "lasting";
  #stored: Stored = { rows: undefined };

  constructor(compute: () => Any[], storage: "none" | "lasting" = "none") {
    this.#compute = compute;
    this.#storage = storage;
  }

  #rows(): Any[] {
    if (this.#storage === "none") return this.#compute();
    if (this.#stored.rows === undefined) {
      this.#stored.rows = copyRows(this.#compute());
      storedByAction.push(this.#stored);
    }
    return copyRows(this.#stored.rows);
  }

  /** Returns how an RDD that is derived now reads this one. */
  #reader(): () => Any[] {
    const stored = this.#stored;
    return () => (stored.rows === undefined ? this.#rows() : copyRows(stored.rows));
  }

  #derive(transform: (rows: Any[]) => Any[], storage: "none" | "lasting"): ArrayRdd {
    const read = this.#reader();
    return new ArrayRdd(() => transform(read()), storage);
  }

  #narrow = (transform: (rows: Any[]) => Any[]) => this.#derive(transform, "none");
  #lasting = (transform: (rows: Any[]) => Any[]) => this.#derive(transform, "lasting");

  map = (f: Fn) => this.#narrow((rows) => rows.map((row) => f(row)));
  filter = (f: Fn) => this.#narrow((rows) => rows.filter((row) => f(row)));
  values = () => this.map(([, value]) => value);
  union = (other: ArrayRdd) => {
    const readOther = other.#reader();
    return this.#narrow((rows) => [...rows, ...readOther()]);
  };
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
    if (this.#storage !== "cache") return;
    this.#storage = "none";
    if (this.#stored.rows !== undefined) this.#stored = { rows: undefined };
  }

  checkpoint(): void {
    this.#storage = "lasting";
  }

  localCheckpoint = this.checkpoint;

  collect = () => action(() => this.#rows());
  count = () => action(() => this.#rows().length);
  take = (count: number) => action(() => this.#rows().slice(0, count));
  lookup = (key: Any) => action(() => this.#rows().flatMap(([of, value]) => (of === key ? [value] : [])));
}

function parallelize(given: Any[]): ArrayRdd {
  const rows = copyRows(given);
  return new ArrayRdd(() => copyRows(rows));
}

export const arrayContext = {
  parallelize,
  fromAsyncIterable: parallelize,
  /** Scripts only check an upper limit of its value. */
  longAccumulator: () => ({ add() {}, value: 0 }),
  range: (_start: 0, end: number) => parallelize(Array.from({ length: end }, (_, i) => i)),
};
