/** Stack frames and helpers for the containers that the value decoder is filling. */
import { VolleyError } from "../../lib/errors.js";
import type { PrivateFields } from "../types.js";

export const FRAME_ARRAY = 0;
export const FRAME_OBJECT = 1;
export const FRAME_SPARSE = 2;
export const FRAME_MAP = 3;
export const FRAME_SET = 4;
/** Reads the base value, then the properties. */
export const FRAME_EXTRA = 5;
/** Reads the private fields, then the properties. */
export const FRAME_PRIVATE_INSTANCE = 6;

/** A container being filled. */
export interface OpenContainer {
  readonly kind: number;
  target: object;
  /** The number of values left to read. */
  left: number;
  /**
   * The destination of the next value: an index, a property name or a Map key. For FRAME_PRIVATE_INSTANCE, the pending private
   * fields.
   */
  at: unknown;
  /**
   * Whether the first part has been read: the key for FRAME_MAP, the base for FRAME_EXTRA, or the fields for
   * FRAME_PRIVATE_INSTANCE.
   */
  isFirstPartRead: boolean;
}

export interface PendingPrivateFields {
  readonly privates: PrivateFields;
  readonly values: unknown[];
}

export function corrupt(what: string): VolleyError {
  return new VolleyError("BLOCK_CORRUPT", `a serialized value is corrupt: ${what}`);
}

export function defineOwn(target: object, name: string, value: unknown, enumerable: boolean): void {
  Object.defineProperty(target, name, { value, enumerable, writable: true, configurable: true });
}

/** Longer arrays are created without preallocating their elements. */
const PREALLOCATED_LENGTH_MAX = 100_000;

/** Creates an array of holes. A large one is forced to be sparse, so that V8 does not allocate its elements. */
export function emptyArray(length: number): unknown[] {
  const array: unknown[] = [];
  if (length > 4294967295) throw corrupt("invalid array length");
  if (length <= PREALLOCATED_LENGTH_MAX) {
    array.length = length;
    return array;
  }
  array[length - 1] = undefined;
  delete array[length - 1];
  return array;
}
