/** Helpers that populate deserialized objects. */

import { assert } from "../lib/assert.js";
import { INTEGRITY_LEVEL } from "./envelope-format.js";
import type { DeserializeHost } from "./types.js";

/**
 * Uses the built-in method rather than a subclass's override, so that entries are restored exactly and no user code
 * runs.
 */
export function setEntry(this: Map<unknown, unknown> | WeakMap<WeakKey, unknown>, key: unknown, value: unknown): void {
  if (this instanceof WeakMap) WeakMap.prototype.set.call(this, key as WeakKey, value);
  else Map.prototype.set.call(this, key, value);
}

export function addElement(this: Set<unknown> | WeakSet<WeakKey>, value: unknown): void {
  if (this instanceof WeakSet) WeakSet.prototype.add.call(this, value as WeakKey);
  else Set.prototype.add.call(this, value);
}

export function applyIntegrityLevel(value: unknown, closed: number): void {
  if (closed === INTEGRITY_LEVEL.notExtensible) Object.preventExtensions(value);
  else if (closed === INTEGRITY_LEVEL.sealed) Object.seal(value);
  else if (closed === INTEGRITY_LEVEL.frozen) Object.freeze(value);
}

export function define(target: object, key: string, value: unknown): void {
  Object.defineProperty(target, key, { value, writable: true, enumerable: true, configurable: true });
}

export function memberOf(value: unknown, step: string, specifier: string): unknown {
  const object = value as Record<string, unknown>;
  // `import` exposes a CommonJS module's exports under `default`, whereas `require` returns them directly.
  if (step === "default" && (typeof object !== "object" || !("default" in object))) return object;
  assert(object !== undefined && object !== null, `${specifier} has an export ${step}`);
  return object[step];
}

/** Creates the `import.meta` object for code from a file. */
export function importMeta([url = "", filename = "", dirname = ""]: readonly string[], host: DeserializeHost): object {
  const resolve = host.resolveFrom(filename || url);
  return Object.assign(Object.create(null) as object, { url, filename, dirname, resolve });
}
