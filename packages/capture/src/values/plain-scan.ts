/**
 * Checks whether a value is plain data and lists its direct children, without running user code. Plain data consists of
 * arrays, Maps, KeyMaps, Sets, Dates, small typed arrays and objects whose prototype is `Object.prototype` or null. All
 * must be extensible and have only ordinary data properties.
 */

import { types } from "node:util";
import { VIEW_CLASSES } from "@volley/engine/columnar/values/value-tags.js";
import { KeyMap } from "@volley/engine/lib/keys/key-map.js";
import { isDatePrototype } from "@volley/engine/lib/values/exact-dates.js";
import { isBareArray, keysBesideElements } from "@volley/engine/lib/values/own-properties.js";
import { isSparseArray } from "@volley/engine/lib/values/sparse-arrays.js";

/** Larger typed arrays get their own nodes and are serialized as raw bytes. */
const VIEW_BYTES_MAX = 1 << 16;
/** Listing all keys of a longer array costs more than asking the inspector. */
const LISTED_KEYS_MAX = 4096;

const viewPrototypes = new Set<object>([
  ...VIEW_CLASSES.filter((one) => one !== undefined).map((one) => one.prototype as object),
  Buffer.prototype,
]);

export type NamedProperties = (value: object) => readonly (string | symbol)[];

/**
 * Returns the number of elements or properties, or undefined if the value is not plain. Child objects, including Map
 * keys, are appended to `parts`.
 */
export function scanPlain(value: object, children: object[], named: NamedProperties): number | undefined {
  // Any of these types can have any prototype, and inspecting a proxy would run the user's traps.
  if (types.isProxy(value)) return undefined;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype) return scanObject(value, children);
  if (prototype === null) return hasSlots(value) ? undefined : scanObject(value, children);
  return isPlainBuiltin(value, prototype, children, named) ? sizeOf(value) : undefined;
}

function isPlainBuiltin(value: object, prototype: object, children: object[], named: NamedProperties): boolean {
  if (prototype === Array.prototype) return Array.isArray(value) && scanArray(value, children, named);
  if (prototype === Map.prototype || prototype === KeyMap.prototype)
    return types.isMap(value) && scanMap(value, children);
  if (prototype === Set.prototype) return types.isSet(value) && scanSet(value, children);
  if (isDatePrototype(prototype)) return types.isDate(value) && isBare(value);
  if (prototype === ArrayBuffer.prototype) return isOwnBuffer(value);
  return viewPrototypes.has(prototype) && ArrayBuffer.isView(value) && scanView(value, prototype, children);
}

function sizeOf(value: object): number {
  if (Array.isArray(value)) return value.length;
  return types.isMap(value) || types.isSet(value) ? value.size : 0;
}

function addChild(value: unknown, children: object[]): boolean {
  switch (typeof value) {
    case "object":
      if (value !== null) children.push(value);
      return true;
    case "function":
    case "symbol":
      return false;
    default:
      return true;
  }
}

/** Whether the object is extensible and has no own properties. */
function isBare(value: object): boolean {
  return Reflect.ownKeys(value).length === 0 && Object.isExtensible(value);
}

function scanObject(value: object, children: object[]): number | undefined {
  if (!Object.isExtensible(value)) return undefined;
  const keys = Reflect.ownKeys(value);
  if (keys.length === 0 && types.isNativeError(value)) return undefined;
  for (const key of keys) {
    if (typeof key === "symbol") return undefined;
    const property = Reflect.getOwnPropertyDescriptor(value, key);
    // An accessor has no `writable`.
    if (property?.writable !== true || property.enumerable !== true || property.configurable !== true) return undefined;
    if (!addChild(property.value, children)) return undefined;
  }
  return keys.length;
}

function scanArray(array: readonly unknown[], children: object[], named: NamedProperties): boolean {
  if (!Object.isExtensible(array) || isSparseArray(array)) return false;
  for (let index = 0; index < array.length; index++) {
    if (!addChild(array[index], children)) return false;
  }
  if (array.length <= LISTED_KEYS_MAX) return isBareArray(array);
  return named(array).every((key) => key === "length");
}

function scanMap(map: ReadonlyMap<unknown, unknown>, children: object[]): boolean {
  let isPlain = isBare(map);
  if (isPlain) {
    Map.prototype.forEach.call(map, (value, key) => {
      isPlain &&= addChild(key, children) && addChild(value, children);
    });
  }
  return isPlain;
}

function scanSet(set: ReadonlySet<unknown>, children: object[]): boolean {
  let isPlain = isBare(set);
  if (isPlain) {
    Set.prototype.forEach.call(set, (value) => {
      isPlain &&= addChild(value, children);
    });
  }
  return isPlain;
}

/**
 * Accepts a view that covers its whole buffer. The buffer counts as a child, so that sharing between views is detected.
 */
function scanView(view: ArrayBufferView, prototype: object, children: object[]): boolean {
  const { buffer, byteLength } = view;
  if (byteLength > VIEW_BYTES_MAX) return false;
  if (keysBesideElements(view).length > 0) return false;
  // A small Buffer is a slice of Node's pool, and is copied anyway.
  if (prototype === Buffer.prototype && buffer.byteLength > byteLength) return true;
  if (buffer.byteLength !== byteLength) return false;
  children.push(buffer);
  return true;
}

/** Whether this is a small, fixed-length ArrayBuffer without extra properties. */
function isOwnBuffer(buffer: object): boolean {
  return (
    types.isArrayBuffer(buffer) &&
    buffer.byteLength <= VIEW_BYTES_MAX &&
    (buffer as { resizable?: boolean }).resizable !== true &&
    isBare(buffer)
  );
}

/** Whether the object has internal slots, regardless of its prototype. */
function hasSlots(value: object): boolean {
  return (
    Array.isArray(value) ||
    ArrayBuffer.isView(value) ||
    types.isMap(value) ||
    types.isSet(value) ||
    types.isDate(value) ||
    types.isRegExp(value) ||
    types.isNativeError(value) ||
    types.isBoxedPrimitive(value) ||
    types.isAnyArrayBuffer(value) ||
    types.isPromise(value) ||
    types.isWeakMap(value) ||
    types.isWeakSet(value) ||
    types.isGeneratorObject(value) ||
    types.isMapIterator(value) ||
    types.isSetIterator(value) ||
    types.isExternal(value) ||
    types.isModuleNamespaceObject(value)
  );
}
