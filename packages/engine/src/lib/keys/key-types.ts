/** Keys of different types are never equal, so tasks report the types that the inputs of a join have to the driver. */

import { isBytes, isPlainObject } from "../values/plain-object.js";

/** The type of some keys of one input of the operator that has the index `site` in its stage. */
export interface KeyType {
  readonly site: number;
  readonly input: number;
  readonly type: string;
}

/** The protocol's limits on the key types of one task. */
export const KEY_TYPES_MAX = 64;
export const KEY_TYPE_LENGTH_MAX = 200;
/** Stands for the types of an input that has too many to report. */
export const MANY_TYPES = "*";

const DEPTH_MAX = 3;

/** Returns a text such as "bigint" or "[string, number]", or undefined if the key has a null, which fits any type. */
export function typeOfKey(key: unknown, depth = 0): string | undefined {
  if (key === null || key === undefined || depth > DEPTH_MAX) return undefined;
  if (typeof key !== "object") return typeof key;
  if (isBytes(key)) return "bytes";
  if (!Array.isArray(key) && !isPlainObject(key)) return key.constructor?.name;
  const names = Array.isArray(key) ? Object.keys(key) : Object.keys(key).sort();
  const parts = names.map((name) => typeOfKey((key as Record<string, unknown>)[name], depth + 1));
  if (parts.includes(undefined)) return undefined;
  return Array.isArray(key)
    ? `[${parts.join(", ")}]`
    : `{ ${names.map((name, at) => `${name}: ${parts[at]}`).join(", ")} }`;
}
