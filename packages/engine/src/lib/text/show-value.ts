/** Formats values for error messages, on one line and in JavaScript notation. */

import { exactIsoText } from "../values/exact-dates.js";
import { isDate, isPlainObject } from "../values/plain-object.js";
import { temporalTypeOf } from "../values/temporal.js";
import { HIDDEN, hideCredentials, isCredential } from "./credentials.js";

/** Enough characters to identify a value without flooding a screen or a log. */
const LENGTH_MAX = 200;
/** A secret that begins in the part of a string that is shown is assumed to end before this. */
const SEARCHED_LENGTH_MAX = 10_000;
const DEPTH_MAX = 4;
const ITEMS_MAX = 10;

interface Style {
  readonly showsInstances: boolean;
  readonly showsCredentials: boolean;
}

/**
 * Formats a value for an error message, in at most `lengthMax` characters and an ellipsis. An instance of a class is
 * only named, because its fields may be a whole session or hold credentials. Fields with the names of credentials are
 * hidden. Never throws.
 *
 * @example showValue({ id: 1n, tags: ["a"] }) // '{ id: 1n, tags: ["a"] }'
 */
export function showValue(value: unknown, lengthMax = LENGTH_MAX): string {
  return format(value, lengthMax, { showsInstances: false, showsCredentials: false });
}

/** Like `showValue`, but also shows the fields of class instances, as rows may be. Never runs the record's getters. */
export function describeRecord(value: unknown): string {
  return format(value, LENGTH_MAX, { showsInstances: true, showsCredentials: false });
}

/** Like `describeRecord`, for a value that the user has asked to see, so nothing is hidden. */
export function describeCell(value: unknown): string {
  return format(value, LENGTH_MAX, { showsInstances: true, showsCredentials: true });
}

function format(value: unknown, lengthMax: number, style: Style): string {
  let text: string;
  try {
    text = describe(value, 0, style);
  } catch {
    // A proxy whose traps throw.
    return "(cannot be shown)";
  }
  return text.length > lengthMax ? `${text.slice(0, lengthMax)}…` : text;
}

function describe(value: unknown, depth: number, style: Style): string {
  switch (typeof value) {
    case "string": {
      const text = style.showsCredentials ? value : hideCredentials(value.slice(0, SEARCHED_LENGTH_MAX));
      return JSON.stringify(text.length > LENGTH_MAX ? `${text.slice(0, LENGTH_MAX)}…` : text);
    }
    case "bigint":
      return `${value}n`;
    case "object":
      return value === null ? "null" : describeObject(value, depth, style);
    case "function":
      return depth === 0 && !style.showsInstances ? "a function" : "[function]";
    default:
      return Object.is(value, -0) ? "-0" : String(value);
  }
}

function describeObject(value: object, depth: number, style: Style): string {
  if (isDate(value)) return Number.isNaN(value.getTime()) ? "Invalid Date" : exactIsoText(value);
  const temporalType = temporalTypeOf(value);
  if (temporalType !== undefined) return `Temporal.${temporalType} ${value}`;
  if (JSON.isRawJSON(value)) return `JSON.rawJSON(${JSON.stringify(JSON.stringify(value))})`;
  if (value instanceof RegExp) return RegExp.prototype.toString.call(value);
  if (depth >= DEPTH_MAX) return Array.isArray(value) ? "[…]" : "{…}";
  if (ArrayBuffer.isView(value))
    return `${Object.prototype.toString.call(value).slice(8, -1)}(${value.byteLength} bytes)`;
  if (value instanceof Map) return `Map(${value.size})`;
  if (value instanceof Set) return `Set(${value.size})`;
  const show = (part: unknown) => describe(part, depth + 1, style);
  if (Array.isArray(value)) {
    const items = value.slice(0, ITEMS_MAX).map(show);
    return `[${items.join(", ")}${value.length > ITEMS_MAX ? `, … ${value.length} in all` : ""}]`;
  }
  if (!style.showsInstances && !isPlainObject(value)) return nameInstance(value);
  const entries = Object.entries(Object.getOwnPropertyDescriptors(value)).filter(([, property]) => property.enumerable);
  if (entries.length === 0) return "{}";
  const showField = (key: string, part: unknown) =>
    !style.showsCredentials && isSecret(key, part) ? HIDDEN : show(part);
  const fields = entries
    .slice(0, ITEMS_MAX)
    .map(([key, property]) => `${key}: ${"value" in property ? showField(key, property.value) : "(getter)"}`);
  return `{ ${fields.join(", ")}${entries.length > ITEMS_MAX ? ", …" : ""} }`;
}

/** That a credential is missing is no secret, and may be the cause of the failure. */
function isSecret(name: string, value: unknown): boolean {
  if (value === null || value === undefined || value === "" || typeof value === "boolean") return false;
  return isCredential(name, typeof value === "string" || typeof value === "number" ? String(value) : "");
}

function nameInstance(value: object): string {
  const name: unknown = value.constructor?.name;
  return typeof name === "string" && name !== "" ? `an instance of ${name}` : "an object";
}

/** Names a value in a message, such as `field "age" has the value "x"`. */
export function describeValueAt(path: string, value: unknown): string {
  if (path === "") return `the row is ${describeRecord(value)}`;
  const isHidden = path.split(".").some((name) => isSecret(name, value));
  return `field ${JSON.stringify(path)} has the value ${isHidden ? HIDDEN : describeRecord(value)}`;
}
