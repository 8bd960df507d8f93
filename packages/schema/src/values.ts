/** Classifies the values in rows. Every writer uses these rules, so that all of them accept the same values. */

import { copyOfDate, isDate, isPlainObject } from "volley/internal";
import { isTemporalTime } from "./temporal-columns.js";

export type ValueKind = "string" | "number" | "bigint" | "boolean" | "date" | "bytes" | "list" | "struct" | "map";

/** Whether a value is a plain object or an instance of a user's class. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && tagOf(value) === "[object Object]" && !JSON.isRawJSON(value);
}

/**
 * Returns the kind of a value, or undefined if it is null or no column can hold it. Bytes are Uint8Arrays and
 * ArrayBuffers, and lists are arrays, Sets and the other typed arrays.
 */
export function kindOf(value: unknown): ValueKind | undefined {
  const type = typeof value;
  if (type === "string" || type === "number" || type === "bigint" || type === "boolean") return type;
  if (type !== "object" || value === null) return undefined;
  if (Array.isArray(value)) return "list";
  const tag = tagOf(value);
  if (tag === "[object Object]") return JSON.isRawJSON(value) ? undefined : "struct";
  if (isDate(value as object) || isTemporalTime(value)) return "date";
  if (tag === "[object ArrayBuffer]" || (tag === "[object Uint8Array]" && ArrayBuffer.isView(value))) return "bytes";
  if (tag === "[object Set]" || (ArrayBuffer.isView(value) && "length" in value)) return "list";
  return tag === "[object Map]" ? "map" : undefined;
}

/** Unlike `instanceof`, the tag also identifies the values of other realms. */
function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value);
}

/** Whether a value is a Date other than `Invalid Date`. */
export function isValidDate(value: unknown): value is Date {
  return typeof value === "object" && value !== null && isDate(value) && !Number.isNaN(value.getTime());
}

/** Whether a value is a string that UTF-8 can represent, which means that it has no lone surrogate. */
export function isUnicode(value: unknown): value is string {
  return typeof value === "string" && value.isWellFormed();
}

/** Returns the bytes of a Uint8Array or an ArrayBuffer without copying them, and undefined for any other value. */
export function bytesOf(value: unknown): Uint8Array | undefined {
  if (kindOf(value) !== "bytes") return undefined;
  return ArrayBuffer.isView(value) ? (value as Uint8Array) : new Uint8Array(value as ArrayBuffer);
}

/** Returns the entries of a Map or the properties of an object, and undefined for any other value. */
export function entriesOf(value: unknown): [unknown, unknown][] | undefined {
  if (isRecord(value)) return Object.entries(value);
  return kindOf(value) === "map" ? [...(value as Map<unknown, unknown>)] : undefined;
}

/** Reads a field. The getters of a class count as fields, but members of `Object.prototype` do not. */
export function fieldOf(row: Record<string, unknown>, name: string): unknown {
  const value = row[name];
  const mayBeInherited = typeof value === "function" || name === "__proto__";
  return mayBeInherited && !Object.hasOwn(row, name) ? undefined : value;
}

/** Returns the path of a nested field in messages. The path of the row itself is the empty string. */
export function childPath(parent: string, name: string): string {
  return parent === "" ? name : `${parent}.${name}`;
}

/**
 * Returns those of an object's keys that may not be where they were written: JavaScript lists keys such as "2023" first.
 * Keys that number all fields, from 0 or 1, are in the intended order.
 */
export function reorderedKeys(keys: readonly string[]): string[] {
  const isNumbering = [0, 1].some((first) => keys.every((key, index) => key === String(first + index)));
  return keys.length === 1 || isNumbering ? [] : keys.filter((key) => /^(?:0|[1-9]\d{0,9})$/.test(key));
}

/**
 * Copies the Dates, bytes, collections and plain objects of an argument that is used later, so that the caller may change
 * them meanwhile. Other instances, such as a schema or a signal, are kept.
 */
export function copyOfData<T>(value: T, copies = new Map<unknown, unknown>()): T {
  const kind = kindOf(value);
  if (typeof value !== "object" || kind === undefined || isTemporalTime(value)) return value;
  // A cycle is kept for the code that reports it.
  if (copies.has(value)) return copies.get(value) as T;
  copies.set(value, value);
  const copy = (part: unknown) => copyOfData(part, copies);
  const entries = () => (entriesOf(value) ?? []).map(([key, part]) => [copy(key), copy(part)] as const);
  if (kind === "date") copies.set(value, copyOfDate(value as unknown as Date));
  else if (kind === "bytes" || ArrayBuffer.isView(value)) copies.set(value, structuredClone(value));
  else if (kind === "list")
    copies.set(value, Array.isArray(value) ? value.map(copy) : new Set([...(value as Set<unknown>)].map(copy)));
  else if (kind === "map") copies.set(value, new Map(entries()));
  else if (isPlainObject(value as object)) copies.set(value, Object.fromEntries(entries()));
  return copies.get(value) as T;
}
