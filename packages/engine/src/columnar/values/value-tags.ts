/**
 * The tagged encoding of single values: a one-byte tag followed by its payload. Lengths and counts are LEB128 varints,
 * and numbers are little-endian. Objects are numbered in the order of their tags (for EXTRA, only the base is
 * numbered), and a repeated object is written as a BACK reference. A container's tag precedes its contents, so cycles
 * need no special handling.
 *
 * The encoding is only used inside blocks, which no other version of the engine reads, so tags may be renumbered
 * freely.
 */

import { TYPED_ARRAYS } from "../../lib/values/typed-arrays.js";
export const TAG = {
  UNDEFINED: 0,
  NULL: 1,
  TRUE: 2,
  FALSE: 3,
  /** An array's missing element. */
  HOLE: 4,
  /** Zigzag varint of an int32 (-0 is a DOUBLE). */
  INT: 5,
  DOUBLE: 6,
  /** Varint length, then one byte per UTF-16 code unit. All units are below 256. */
  LATIN1: 7,
  /** Varint length, then two bytes per code unit. Preserves lone surrogates. */
  UTF16: 8,
  /** Sign byte, then the magnitude in hexadecimal, encoded like LATIN1's payload. */
  BIGINT: 9,
  DATE: 10,
  /** Varint number of an earlier object. */
  BACK: 11,
  /** Varint length, elements. */
  ARRAY: 12,
  /** Varint length, varint count, (index as a name, element)*. */
  SPARSE_ARRAY: 13,
  /** Varint count, (name, value)*. */
  OBJECT: 14,
  /** As OBJECT, without a prototype. */
  BARE_OBJECT: 15,
  /** Varint class id, then as OBJECT. */
  INSTANCE: 16,
  /** Varint count, (key, value)*. */
  MAP: 17,
  /** Varint count, values. */
  SET: 18,
  /** Source, flags (both names), lastIndex as a value. */
  REGEXP: 19,
  /** Index in ERROR_CLASSES. Message and stack are properties like any other: see EXTRA. */
  ERROR: 20,
  /** Index in VIEW_CLASSES, varint byte length, bytes. */
  VIEW: 21,
  ARRAY_BUFFER: 22,
  /** A Number, String, Boolean or BigInt object: its primitive as a value. */
  BOXED: 23,
  URL: 24,
  /**
   * Varint prototype (see EXTRA_PROTOTYPE), a base value, varint count, then (name, 1 if enumerable else 0, value)*.
   * Used for built-ins with properties or a class of their own, and for objects with non-enumerable properties.
   */
  EXTRA: 25,
  /** An instance with private members: varint class id, varint count, values of its private fields, then as OBJECT. */
  PRIVATE_INSTANCE: 26,
  /** An array containing only int32s: varint length, zigzag varints. */
  INTS: 27,
  /** An array containing only numbers: varint length, eight bytes each. */
  DOUBLES: 28,
  /** Varint class id. Represents the class itself, which some packages store as an instance property. */
  CLASS: 29,
  /** A KeyMap: as MAP. */
  KEY_MAP: 30,
  /** Index in TEMPORAL_TYPES, then the result of `temporalText` as a name. */
  TEMPORAL: 31,
  /** The name of a static property of the class, then the instance that it holds. */
  ENUM_MEMBER: 32,
  /** As DATE, then a varint of the nanoseconds after its millisecond. */
  EXACT_DATE: 33,
} as const;

/** The prototype of an EXTRA: the base value's default, null, or a class encoded as `firstClass` + its id. */
export const EXTRA_PROTOTYPE = { base: 0, null: 1, firstClass: 2 } as const;

type ViewClass = { new (buffer: ArrayBuffer): ArrayBufferView; readonly name: string };

/** A class is encoded as its index in this list. The gap is the code of Buffer, which is distinct from Uint8Array. */
export const VIEW_CLASSES: readonly (ViewClass | undefined)[] = [...TYPED_ARRAYS, DataView, undefined, Float16Array];
export const VIEW_BUFFER = VIEW_CLASSES.indexOf(undefined);

export const ERROR_CLASSES: readonly ErrorConstructor[] = [
  Error,
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
  AggregateError as unknown as ErrorConstructor,
  SuppressedError as unknown as ErrorConstructor,
];
