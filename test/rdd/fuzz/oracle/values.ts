/** Comparing and copying the values that programs produce. */

import { temporalKey, temporalTypeOf } from "@volley/engine/lib/values/temporal.js";
import type { Any } from "../program.ts";

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;
const isIndexed = (value: object) => Array.isArray(value) || ArrayBuffer.isView(value);

/** The names of the properties that are not elements. */
function propertiesOf(value: object): string[] {
  if (ArrayBuffer.isView(value)) return [];
  const keys = Object.keys(value);
  return Array.isArray(value) ? keys.slice(keys.findLastIndex((key) => /^\d/.test(key)) + 1) : keys;
}

/** Returns the same string for equal values. Shuffle keys ignore the sign of zero and the order of properties. */
export function describeValue(value: Any, isKey = false): string {
  if (typeof value === "bigint") return `${value}n`;
  if (typeof value === "string") return JSON.stringify(value);
  if (!isObject(value)) return Object.is(value, -0) && !isKey ? "-0" : String(value);
  const object: Any = value;
  const items: string[] = [];
  if (value instanceof Date) items.push(String(value.getTime()));
  else if (temporalTypeOf(value) !== undefined) items.push(temporalKey(value));
  else if (value instanceof Set) for (const item of value) items.push(describeValue(item, isKey));
  else if (isIndexed(value))
    for (let i = 0; i < object.length; i++) items.push(i in value ? describeValue(object[i], isKey) : "hole");
  const names = propertiesOf(value);
  for (const name of isKey ? names.sort() : names) items.push(`${name}: ${describeValue(object[name], isKey)}`);
  return `${value.constructor.name}(${items.join(", ")})`;
}

/**
 * A deep copy that keeps the references within the value, such as a row gets when it is serialized. Calls `onExotic` for
 * values that Volley may reject.
 */
export function copyValue(value: Any, onExotic: () => void = () => undefined, copies = new Map<object, Any>()): Any {
  if (!isObject(value) || temporalTypeOf(value) !== undefined) return value;
  if (copies.has(value)) return copies.get(value);
  let copy: Any;
  if (ArrayBuffer.isView(value)) copy = (value as Uint8Array).slice();
  else if (value instanceof Set) copy = new Set(value);
  else if (Array.isArray(value)) copy = value.map((item) => copyValue(item, onExotic, copies));
  else if (value instanceof Date) copy = new Date(value);
  const names = propertiesOf(value);
  if (copy !== undefined && names.length > 0) onExotic();
  copy ??= Object.create(Object.getPrototypeOf(value));
  copies.set(value, copy);
  for (const name of names) {
    const property = Object.getOwnPropertyDescriptor(value, name);
    // Only a function may call a getter, because that can have a side effect.
    if (property?.get === undefined) copy[name] = copyValue((value as Any)[name], onExotic, copies);
    else Object.defineProperty(copy, name, property);
  }
  if (!isIndexed(value))
    for (const name of Object.getOwnPropertyNames(value).filter((own) => !names.includes(own))) {
      onExotic();
      Object.defineProperty(copy, name, Object.getOwnPropertyDescriptor(value, name) as PropertyDescriptor);
    }
  return copy;
}
