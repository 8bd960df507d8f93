/**
 * Tells the objects that a task's functions capture from the parts of its rows. A row may refer to a constant or to an entry
 * of a broadcast, and code compares those by identity, so they are not copied with the row.
 */

// biome-ignore lint/correctness/noNodejsModules: it is a pure test, and the language has none for a proxy
import { types } from "node:util";

/** Marking takes about 10 ms for this many values. What lies beyond them, in a large table, is copied like a row. */
const VALUES_MAX = 100_000;

type Holder = "closure" | "broadcast";

/** A broadcast belongs to the slot, so it is searched only for the first task. */
const marked = new WeakMap<object, Holder>();

export class CapturedObjects {
  readonly #isOpaque: (value: object) => boolean;
  /** Most tasks copy nothing, so values are searched only when the first question is asked. */
  #unsearched: [Iterable<unknown>, Holder][] = [];

  /** The members of an opaque value, such as a module, are not searched. */
  constructor(isOpaque: (value: object) => boolean) {
    this.#isOpaque = isOpaque;
  }

  add(values: Iterable<unknown>, holder: Holder = "closure"): void {
    this.#unsearched.push([values, holder]);
  }

  has(value: object): boolean {
    return this.holderOf(value) !== undefined;
  }

  holderOf(value: object): Holder | undefined {
    if (this.#unsearched.length > 0) {
      for (const [values, holder] of this.#unsearched) this.#mark(values, holder);
      this.#unsearched = [];
    }
    return marked.get(value);
  }

  #mark(roots: Iterable<unknown>, holder: Holder): void {
    const found = [...roots];
    for (const value of found) {
      if (typeof value !== "object" || value === null || marked.has(value)) continue;
      marked.set(value, holder);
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
    yield* Array.prototype.values.call(object);
  } else if (!ArrayBuffer.isView(object)) {
    for (const key of Object.keys(object)) yield Object.getOwnPropertyDescriptor(object, key)?.value;
  }
}
