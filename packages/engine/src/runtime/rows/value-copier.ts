/** Copies a zero value for each use, so that functions may mutate it. Spark does this by serializing the value. */

import { decodeRows } from "../../columnar/block-reader.js";
import { encodeRows } from "../../columnar/block-writer.js";
import type { ClassRegistry } from "../../columnar/types.js";
import { isLeaf } from "../../columnar/values/encoded-kinds.js";
import { RowCopier } from "../../columnar/values/row-copier.js";
import { isDatePrototype } from "../../lib/values/exact-dates.js";
import { extraKeys, isBareArray } from "../../lib/values/own-properties.js";
import { isSparseArray } from "../../lib/values/sparse-arrays.js";
import { temporalTypeOf } from "../../lib/values/temporal.js";

/**
 * The most objects in a value that is copied directly. Larger values are copied through the row format, which also
 * preserves shared references.
 */
const SIMPLE_PARTS_MAX = 64;

const COPIES_AT_ONCE = 128;
const SMALL_BYTES = 8 << 10;

/**
 * Returns a function that returns a new copy on each call. Primitives and functions are returned as is. Throws
 * ROW_NOT_TRANSFERABLE if the value is not a valid row.
 */
export function valueCopier(value: unknown, classes: ClassRegistry): () => unknown {
  if (typeof value !== "object" || value === null) return () => value;
  if (!isSimple(value, new Set())) return blockCopier(value, classes);
  if (value.constructor === Object && Object.values(value).every(isLeaf)) return () => ({ ...value });
  const copier = new RowCopier(classes);
  return () => copier.copy(value);
}

/** Opening a block costs as much as decoding dozens of small copies, so frequent callers get a block of many copies. */
function blockCopier(value: object, classes: ClassRegistry): () => unknown {
  let bytes = encodeRows([value], classes);
  let ready: unknown[] = [];
  let opened: number = 0;
  const copies = () => [...decodeRows(bytes, classes)];
  return () => {
    if (ready.length > 0) return ready.pop();
    if (++opened === COPIES_AT_ONCE && bytes.length <= SMALL_BYTES)
      bytes = encodeRows(Array.from({ length: COPIES_AT_ONCE }, copies).flat(), classes);
    ready = copies();
    return ready.pop();
  };
}

/** Whether the value is a small tree of arrays, plain objects, Maps, Sets, Dates and Temporal values. */
export function isSimple(value: unknown, seen: Set<object>): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "function" && typeof value !== "symbol";
  if (seen.has(value) || seen.size >= SIMPLE_PARTS_MAX) return false;
  seen.add(value);
  if (Array.isArray(value))
    return isBareArray(value) && !isSparseArray(value) && value.every((item) => isSimple(item, seen));
  if (isTypedArray(value)) return extraKeys(value).length === 0;
  const prototype = Object.getPrototypeOf(value) as object;
  if (Object.getOwnPropertySymbols(value).length > 0) return false;
  if (prototype === Map.prototype)
    return (
      hasNoProperties(value) &&
      [...(value as Map<unknown, unknown>)].every(([k, v]) => isSimple(k, seen) && isSimple(v, seen))
    );
  if (prototype === Set.prototype)
    return hasNoProperties(value) && [...(value as Set<unknown>)].every((item) => isSimple(item, seen));
  if (isDatePrototype(prototype)) return hasNoProperties(value);
  if (prototype !== Object.prototype) return temporalTypeOf(value) !== undefined && hasNoProperties(value);
  return Object.values(Object.getOwnPropertyDescriptors(value)).every(
    (property) => property.enumerable === true && "value" in property && isSimple(property.value, seen),
  );
}

/** Whether the value is a built-in typed array, and not an instance of a subclass such as Buffer. */
function isTypedArray(value: object): value is Uint8Array {
  return (
    ArrayBuffer.isView(value) &&
    !(value instanceof DataView) &&
    Object.getPrototypeOf(Object.getPrototypeOf(value) as object) === TYPED_ARRAY
  );
}

const TYPED_ARRAY: unknown = Object.getPrototypeOf(Uint8Array.prototype);

function hasNoProperties(value: object): boolean {
  return Object.getOwnPropertyNames(value).length === 0;
}
