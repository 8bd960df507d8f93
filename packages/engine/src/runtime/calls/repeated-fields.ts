/**
 * Finds the fields that a memoized result repeats from its row, as `{ ...row, label }` does. Such a result is wrong for
 * a row that has the same key and other values in those fields.
 */

import { VolleyError } from "../../lib/errors.js";
import { hashKey } from "../../lib/keys/hash.js";
import { isObject } from "../../lib/values/plain-object.js";
import { temporalKey, temporalTypeOf } from "../../lib/values/temporal.js";

/** A field's name, and the hash of its name and value. These are stored with results, so the hash must not change. */
export type FieldHash = readonly [name: string, hash: number];

/** A result that wraps its row, such as `[{ ticket: row }]`, has the row's fields a few levels down. */
const DEPTH_MAX = 5;
/** Bounds the time for each row, and the size of a stored result. */
const FIELDS_MAX = 1_000;
/** A longer array of numbers is a vector, whose items equal those of another only by coincidence. */
const TUPLE_LENGTH_MAX = 8;

/** Returns the names of a value's scalar fields at any depth, by their hashes. An item of an array is named by its index. */
export function fieldsOf(root: unknown): Map<number, string> {
  const hashToName = new Map<number, string>();
  const found: [name: string, value: unknown, depth: number][] = [["", root, 0]];
  for (const [name, value, depth] of found) {
    const text = scalarText(value);
    if (text !== undefined) {
      if (depth > 0 && value !== undefined) hashToName.set(hashKey(`${name}\0${typeof value}\0${text}`), name);
    } else if (depth < DEPTH_MAX && isObject(value) && !isVector(value)) {
      for (const [key, item] of Object.entries(value).slice(0, Math.max(0, FIELDS_MAX - found.length)))
        found.push([Array.isArray(value) ? `${name}[${key}]` : key, item, depth + 1]);
    }
  }
  return hashToName;
}

/** Returns undefined for a value that consists of fields. */
function scalarText(value: unknown): string | undefined {
  if (!isObject(value)) return String(value);
  if (value instanceof Date) return String(value.getTime());
  return temporalTypeOf(value) === undefined ? undefined : temporalKey(value);
}

function isVector(value: object): boolean {
  if (!Array.isArray(value)) return ArrayBuffer.isView(value);
  return value.length > TUPLE_LENGTH_MAX && typeof value[0] === "number";
}

/** Returns those of a row's fields that also occur in one of the results. */
export function repeatedFields(rowFields: ReadonlyMap<number, string>, results: readonly unknown[]): FieldHash[] {
  const repeated = new Map<number, string>();
  for (const result of rowFields.size === 0 ? [] : results) {
    for (const [hash, name] of fieldsOf(result)) {
      if (rowFields.has(hash)) repeated.set(hash, name);
    }
  }
  return Array.from(repeated, ([hash, name]) => [name, hash]);
}

/** Returns the error for a row that differs in one of the fields that a reused result repeats. */
export function mismatchError(repeated: readonly FieldHash[], row: unknown): VolleyError | undefined {
  const own = fieldsOf(row);
  const [name] = repeated.find(([, hash]) => !own.has(hash)) ?? [];
  if (name === undefined) return undefined;
  return new VolleyError(
    "INVALID_ARGUMENT",
    `the memoized result for this key repeats the field "${name}" of the row that it was made for, but this row has another value there. Leave out memoize.key, so that the whole row is the key. Or call once per key, with a new path, and join: rows.keyBy(key).join(rows.map(key).distinct().mapAsync(async (k) => [k, await call(k)], { memoize: { path } }))`,
  );
}
