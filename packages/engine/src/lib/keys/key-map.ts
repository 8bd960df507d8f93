/** A Map that compares keys by value. Iteration yields the first inserted instance of each key, in insertion order. */
import { VolleyError } from "../errors.js";
import { hashKey } from "./hash.js";
import { hashedKeysEqual } from "./keys-equal.js";

/** V8's own limit on the entries of a Map or Set. */
export const MAP_ENTRIES_MAX = 2 ** 24;

/** A Map already compares primitives by value, so only composite keys need a separate lookup. */
function isComposite(key: unknown): boolean {
  return (typeof key === "object" && key !== null) || typeof key === "function" || typeof key === "symbol";
}

/** The composite keys of a map, indexed by hash. */
class CompositeKeys<K> {
  readonly #hashToKeys = new Map<number, K[]>();

  constructor(keys: Iterable<K>) {
    for (const key of keys) {
      if (isComposite(key)) this.keep(key);
    }
  }

  /** Returns the stored key that is equal to `key` by value. */
  find(key: K): K | undefined {
    return this.#hashToKeys.get(intHash(key))?.find((stored) => hashedKeysEqual(stored, key));
  }

  /** Like `find`, but stores and returns `key` itself if there is no equal key. */
  keep(key: K): K {
    const hash = intHash(key);
    const keys = this.#hashToKeys.get(hash);
    const stored = keys?.find((one) => hashedKeysEqual(one, key));
    if (stored !== undefined) return stored;
    if (keys === undefined) this.#hashToKeys.set(hash, [key]);
    else keys.push(key);
    return key;
  }

  drop(key: K): void {
    const hash = intHash(key);
    const left = (this.#hashToKeys.get(hash) ?? []).filter((stored) => !hashedKeysEqual(stored, key));
    if (left.length === 0) this.#hashToKeys.delete(hash);
    else this.#hashToKeys.set(hash, left);
  }
}

/** Returns the hash as an int32, which a V8 Map can look up without dereferencing a heap number. */
function intHash(key: unknown): number {
  return hashKey(key) | 0;
}

/** Built lazily and stored outside the maps, so that only a map's entries are printed and serialized. */
const mapToComposites = new WeakMap<object, CompositeKeys<unknown>>();

function compositesOf<K>(map: KeyMap<K, unknown>): CompositeKeys<K> {
  let composites = mapToComposites.get(map);
  if (composites === undefined) {
    composites = new CompositeKeys(map.keys());
    mapToComposites.set(map, composites);
  }
  return composites as CompositeKeys<K>;
}

/**
 * A Map whose `get`, `has`, `set` and `delete` compare keys by value. Throws UNSUPPORTED_KEY for keys without value
 * semantics.
 */
export class KeyMap<K, V> extends Map<K, V> {
  constructor(entries?: Iterable<readonly [K, V]> | null) {
    super();
    for (const [key, value] of entries ?? []) this.set(key, value);
  }

  override get(key: K): V | undefined {
    if (!isComposite(key)) return super.get(key);
    const own = compositesOf(this).find(key);
    return own === undefined ? undefined : super.get(own);
  }

  /** Returns whether the map has a key with an equal value. */
  override has(key: K): boolean {
    return isComposite(key) ? compositesOf(this).find(key) !== undefined : super.has(key);
  }

  override set(key: K, value: V): this {
    if (this.size >= MAP_ENTRIES_MAX && !this.has(key)) throw tooManyKeys();
    return super.set(isComposite(key) ? compositesOf(this).keep(key) : key, value);
  }

  /** Map's own method does not call `get` and `set`, and so would compare keys by identity. */
  override getOrInsert(key: K, value: V): V {
    return this.getOrInsertComputed(key, () => value);
  }

  override getOrInsertComputed(key: K, compute: (key: K) => V): V {
    if (!this.has(key)) this.set(key, compute(key));
    return this.get(key) as V;
  }

  /** Removes the key with an equal value, and returns whether there was one. */
  override delete(key: K): boolean {
    if (!isComposite(key)) return super.delete(key);
    const own = compositesOf(this).find(key);
    if (own === undefined) return false;
    compositesOf(this).drop(key);
    return super.delete(own);
  }

  override clear(): void {
    mapToComposites.delete(this);
    super.clear();
  }
}

function tooManyKeys(): VolleyError {
  return new VolleyError("RECORD_TOO_LARGE", `a map cannot hold more than ${MAP_ENTRIES_MAX} keys in JavaScript`);
}

/**
 * Collects the pairs of several partitions into a Map that compares keys by value (a plain Map if all keys are
 * primitives). Values with the same key are combined with `merge`, which assumes that keys are unique within each
 * partition. Without `merge`, the last value wins. The first value of a key passes through `start`.
 */
export function mapOfPairs<K, V>(
  parts: readonly (readonly unknown[])[],
  merge?: (a: V, b: V) => V,
  start?: (value: V) => V,
): Map<K, V> {
  const pairs = parts as readonly (readonly (readonly [K, V])[])[];
  const map = pairs.some((part) => part.some(([key]) => isComposite(key))) ? new KeyMap<K, V>() : new Map<K, V>();
  for (const part of pairs) {
    const mayCollide = merge !== undefined && map.size > 0;
    for (const [key, value] of part) {
      if (map.size >= MAP_ENTRIES_MAX && !map.has(key)) throw tooManyKeys();
      if (mayCollide && map.has(key)) map.set(key, merge(map.get(key) as V, value));
      else map.set(key, start === undefined ? value : start(value));
    }
  }
  return map;
}
