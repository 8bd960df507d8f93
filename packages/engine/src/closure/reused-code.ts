/**
 * Reuses functions and classes across the tasks of a thread instead of creating fresh copies. V8 optimizes by class
 * identity: code that has seen the copies from five tasks becomes megamorphic, and creates an instance in 100 ns
 * instead of 2.
 *
 * Fresh copies exist to isolate state, so only stateless code is cached: code that captures only primitives and other
 * cached code, and assigns to none of it. A task can still add state (a property or method), so cached code is checked
 * before each reuse and discarded if it has changed.
 */

import type { Factory } from "./factories.js";

/** Longer captured strings are not cached, because the entry that retains them may never be used again. */
const STRING_LENGTH_MAX = 1000;

interface CacheEntry {
  readonly values: readonly unknown[];
  /** The factory's return value. */
  readonly made: unknown;
  /** The function or class in `made`. */
  readonly code: Function;
  /** Undefined until `settle`. */
  snapshots: readonly ObjectSnapshot[] | undefined;
}

/** A snapshot of an object's observable state. */
interface ObjectSnapshot {
  readonly object: object;
  readonly prototype: object | null;
  readonly keys: readonly PropertyKey[];
  readonly properties: readonly PropertyDescriptor[];
}

const factoryToEntry = new WeakMap<Factory, CacheEntry>();
const cachedCode = new WeakSet<object>();

/**
 * Tracks the cached code used by one deserialization. Each entry is returned at most once, because two functions with
 * the same source must stay distinct.
 */
export class ReusedCode {
  readonly #used = new Set<CacheEntry>();
  readonly #awaitingSnapshot: CacheEntry[] = [];

  /**
   * Returns the factory's cached result for the same values if it is unmodified, or undefined if the factory must be
   * called.
   */
  find(factory: Factory, values: readonly unknown[]): unknown {
    const entry = factoryToEntry.get(factory);
    if (entry?.snapshots === undefined || this.#used.has(entry)) return undefined;
    if (values.length !== entry.values.length || values.some((value, index) => !Object.is(value, entry.values[index])))
      return undefined;
    if (!entry.snapshots.every(isUnchanged)) {
      factoryToEntry.delete(factory);
      cachedCode.delete(entry.code);
      return undefined;
    }
    this.#used.add(entry);
    return entry.made;
  }

  /**
   * Caches the factory's result for these values. The caller guarantees that `code` gets only the properties from its
   * source, plus primitive ones.
   */
  keep(factory: Factory, values: readonly unknown[], result: unknown, code: Function): void {
    // The existing entry may belong to another function with the same source in this task.
    if (!values.every(isStateless) || this.#used.has(factoryToEntry.get(factory) as CacheEntry)) return;
    const entry: CacheEntry = { values: [...values], made: result, code, snapshots: undefined };
    factoryToEntry.set(factory, entry);
    cachedCode.add(code);
    this.#used.add(entry);
    this.#awaitingSnapshot.push(entry);
  }

  /** Snapshots newly cached code once all properties are set. It must still match the snapshot to be reused. */
  takeSnapshots(): void {
    for (const entry of this.#awaitingSnapshot) entry.snapshots = snapshotsOf(entry.code);
    this.#awaitingSnapshot.length = 0;
  }
}

function isStateless(value: unknown): boolean {
  if (typeof value === "string") return value.length <= STRING_LENGTH_MAX;
  return typeof value === "function" ? cachedCode.has(value) : typeof value !== "object" || value === null;
}

/** Snapshots the code, its `prototype`, and the methods of both. */
function snapshotsOf(code: Function): ObjectSnapshot[] {
  const snapshots = [snapshotOf(code)];
  const seen = new Set<object>([code]);
  for (const { properties } of snapshots) {
    for (const { value, get, set } of properties) {
      for (const part of [value, get, set] as readonly unknown[]) {
        const isPart = typeof part === "function" || (typeof part === "object" && part !== null);
        if (!isPart || seen.has(part)) continue;
        seen.add(part);
        snapshots.push(snapshotOf(part));
      }
    }
  }
  return snapshots;
}

function snapshotOf(object: object): ObjectSnapshot {
  const keys = Reflect.ownKeys(object);
  return {
    object,
    prototype: Object.getPrototypeOf(object) as object | null,
    keys,
    properties: keys.map((key) => Object.getOwnPropertyDescriptor(object, key) as PropertyDescriptor),
  };
}

function isUnchanged({ object, prototype, keys, properties }: ObjectSnapshot): boolean {
  if (Object.getPrototypeOf(object) !== prototype || !Object.isExtensible(object)) return false;
  const present = Reflect.ownKeys(object);
  return (
    present.length === keys.length &&
    present.every(
      (key, index) => key === keys[index] && isSame(Object.getOwnPropertyDescriptor(object, key), properties[index]!),
    )
  );
}

function isSame(a: PropertyDescriptor | undefined, b: PropertyDescriptor): boolean {
  return (
    a !== undefined &&
    Object.is(a.value, b.value) &&
    a.get === b.get &&
    a.set === b.set &&
    a.writable === b.writable &&
    a.enumerable === b.enumerable &&
    a.configurable === b.configurable
  );
}
