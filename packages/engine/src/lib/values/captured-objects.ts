/**
 * Tells the objects that a task's functions capture from the parts of its rows. A row may refer to a constant or to an entry
 * of a broadcast, and code compares those by identity, so they are not copied with the row.
 */

// biome-ignore lint/correctness/noNodejsModules: it is a pure test, and the language has none for a proxy
import { types } from "node:util";
import { entriesOf } from "./sparse-arrays.js";

/** Marking takes about 10 ms for this many values. What lies beyond them, in a large table, is copied like a row. */
const VALUES_MAX = 100_000;

/** A broadcast belongs to the slot, so it is searched only for the first task. */
const marked = new WeakSet<object>();

export class CapturedObjects {
  readonly #isOpaque: (value: object) => boolean;
  /** Most tasks copy nothing, so values are searched only when the first question is asked. */
  #unsearched: Iterable<unknown>[] = [];

  /** The members of an opaque value, such as a module, are not searched. */
  constructor(isOpaque: (value: object) => boolean) {
    this.#isOpaque = isOpaque;
  }

  add(values: Iterable<unknown>): void {
    this.#unsearched.push(values);
  }

  has(value: object): boolean {
    if (this.#unsearched.length > 0) {
      for (const values of this.#unsearched) this.#mark(values);
      this.#unsearched = [];
    }
    return marked.has(value);
  }

  #mark(roots: Iterable<unknown>): void {
    const found = [...roots];
    for (const value of found) {
      if (typeof value !== "object" || value === null || marked.has(value)) continue;
      marked.add(value);
      if (found.length >= VALUES_MAX || types.isProxy(value) || this.#isOpaque(value)) continue;
      for (const member of membersOf(value)) {
        if (found.push(member) >= VALUES_MAX) break;
      }
    }
  }
}

/** Calls no getter. */
export function* membersOf(object: object): Iterable<unknown> {
  // The prototype of a subclass would pass `instanceof`.
  if (types.isMap(object)) {
    for (const entry of Map.prototype.entries.call(object)) yield* entry;
  } else if (types.isSet(object)) {
    yield* Set.prototype.values.call(object);
  } else if (Array.isArray(object)) {
    yield* Array.prototype.values.call(entriesOf(object));
  } else if (!ArrayBuffer.isView(object)) {
    for (const key of Object.keys(object)) yield Object.getOwnPropertyDescriptor(object, key)?.value;
  }
}
