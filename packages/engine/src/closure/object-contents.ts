/** Reads a bounded sample of the members of one object, and compares it with the object later. It calls no getter. */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { privateValuesOf } from "./deserialize-classes.js";

/** The values that are read from one collection. */
const MEMBERS_MAX = 700;
/** Listing the keys of an object takes time for all of them, so one with more than this is listed only once. */
const KEYS_MAX = 10_000;
const largeObjects = new WeakSet<object>();

/** The size of a collection, and values by their key, index or position. */
export interface Contents {
  readonly size: number | undefined;
  readonly members: ReadonlyMap<unknown, unknown>;
}

export type Change = "number" | "fill" | "other";

/** Returns each change, with the new value if it has one. */
export function changesOf(object: object, before: Contents): [change: Change, value?: unknown][] {
  const now = contentsOf(object, true) ?? before;
  if (now.size !== before.size) return [["other"]];
  const changes: [Change, unknown?][] = [];
  for (const [key, value] of now.members) {
    const old = before.members.get(key);
    if (Object.is(old, value)) continue;
    const isNewEntry = now.size !== undefined || (!before.members.has(key) && Object.getPrototypeOf(object) === null);
    // A function often remembers an object in a property, but a new number there is a counter.
    if (typeof object === "function" && isNumeric(value)) changes.push(["number", value]);
    else if (old === undefined || old === null) changes.push([isNewEntry ? "other" : "fill", value]);
    else changes.push([isNumeric(old) && isNumeric(value) ? "number" : "other", value]);
  }
  if (now.members.size < before.members.size) changes.push(["other"]);
  return changes;
}

function isNumeric(value: unknown): boolean {
  return typeof value === "number" || typeof value === "bigint";
}

/** Returns undefined for an object that is not watched, such as one that is too large to list again. */
export function contentsOf(object: object, isKnown = false): Contents | undefined {
  if (types.isDataView(object)) return elementsOf(new Uint8Array(object.buffer));
  if (Array.isArray(object) || types.isTypedArray(object)) return elementsOf(object);
  if (types.isMap(object))
    return firstOf(Reflect.get(Map.prototype, "size", object), Map.prototype.entries.call(object));
  if (types.isSet(object))
    return firstOf(Reflect.get(Set.prototype, "size", object), Set.prototype.entries.call(object));
  if (!isKnown && largeObjects.has(object)) return undefined;
  const keys = Object.keys(object);
  if (keys.length > KEYS_MAX) largeObjects.add(object);
  const members = new Map<unknown, unknown>(privateValuesOf(object).entries());
  if (types.isDate(object)) members.set(Date, Date.prototype.getTime.call(object));
  for (const key of keys.slice(0, MEMBERS_MAX)) members.set(key, Object.getOwnPropertyDescriptor(object, key)?.value);
  return { size: keys.length > MEMBERS_MAX ? keys.length : undefined, members };
}

function elementsOf(array: ArrayLike<unknown>): Contents {
  const members = new Map<unknown, unknown>();
  const step = Math.ceil(array.length / MEMBERS_MAX);
  for (let index = 0; index < array.length; index += step) members.set(index, array[index]);
  return { size: array.length, members };
}

function firstOf(size: number, entries: Iterable<[unknown, unknown]>): Contents {
  const members = new Map<unknown, unknown>();
  for (const [key, value] of entries) {
    if (members.set(key, value).size === MEMBERS_MAX) break;
  }
  return { size, members };
}
