/** Serializes built-in types: arrays, maps, dates, errors, typed arrays and plain objects. */

import { types } from "node:util";
import { ATTRIBUTE, ATTRIBUTE_PLAIN, INTEGRITY_LEVEL, NODE } from "@volley/engine/closure/envelope-format.js";
import type { NodeDescription, SpecialDescription } from "@volley/engine/closure/envelope-writer.js";
import { HOLE_MARK } from "@volley/engine/closure/envelope-writer.js";
import { nanosecondsOf } from "@volley/engine/lib/values/exact-dates.js";
import { DATE_PROTOTYPE, isFakeDate } from "@volley/engine/lib/values/fake-dates.js";
import { isIndex, type OwnKey } from "@volley/engine/lib/values/own-properties.js";
import { isSparseArray } from "@volley/engine/lib/values/sparse-arrays.js";
import { DURATION_UNITS } from "@volley/engine/lib/values/temporal.js";
import type { Link } from "../graph/graph.js";
import { foreignPath } from "../modules/globals.js";

/** Called for every child of the value being described. */
export type Reach = (value: unknown, step: Link) => void;

/** The type-specific part of a node description, the type's default prototype, and the keys that it already covers. */
export interface Kind {
  readonly own: NodeDescription;
  readonly prototype: object | null;
  /** Selects own keys that must not be copied as properties. */
  readonly skip?: (key: string) => boolean;
  /** The own keys to copy, for values where `Reflect.ownKeys` could list a million indices. */
  readonly keys?: readonly OwnKey[];
}

const BIG_ARRAY = 512;

/** Classifies an object that is not a function, proxy or module. */
export function kindOf(value: object, reach: Reach, namedProperties: (value: object) => OwnKey[]): Kind {
  if (Object.getPrototypeOf(value) === Object.prototype && !types.isNativeError(value))
    return { own: { kind: NODE.object }, prototype: Object.prototype };
  if (Array.isArray(value)) return arrayKind(value as unknown[], reach, namedProperties);
  if (ArrayBuffer.isView(value)) return viewKind(value, reach, namedProperties);
  if (types.isDate(value)) return dateKind(value);
  if (types.isRegExp(value)) return regexpKind(value, reach);
  if (types.isMap(value)) return mapKind(value, reach);
  if (types.isSet(value)) return setKind(value, reach);
  if (types.isNativeError(value)) return (value instanceof DOMException && constructKind(value)) || errorKind(value);
  if (types.isBoxedPrimitive(value)) return boxedKind(value, reach);
  if (types.isAnyArrayBuffer(value)) return bufferKind(value);
  if (value instanceof WeakRef) return weakRefKind(value as WeakRef<WeakKey>, reach);
  return constructKind(value) ?? { own: { kind: NODE.object }, prototype: Object.prototype };
}

function dateKind(date: Date): Kind {
  const time = Date.prototype.getTime.call(date);
  const nanoseconds = nanosecondsOf(date);
  return {
    own: { kind: NODE.date, numbers: nanoseconds === 0 ? [time] : [time, nanoseconds] },
    prototype: DATE_PROTOTYPE,
    skip: (key) => key === "constructor" && isFakeDate(date),
  };
}

function arrayKind(array: unknown[], reach: Reach, namedProperties: (value: object) => OwnKey[]): Kind {
  const { length } = array;
  const isBuiltIn = (key: OwnKey): boolean => key === "length" || isIndex(key);
  if (length > BIG_ARRAY) {
    const named = namedProperties(array).filter((key) => !isBuiltIn(key));
    if (isSparseArray(array)) return { own: sparse(array, reach), prototype: Array.prototype, keys: named };
    const numbers = numbersOf(array);
    if (numbers !== undefined)
      return { own: { kind: NODE.numbers, bytes: numbers }, prototype: Array.prototype, keys: named };
    return { own: { kind: NODE.array, slots: elementsOf(array, reach) }, prototype: Array.prototype, keys: named };
  }
  return { own: { kind: NODE.array, slots: elementsOf(array, reach) }, prototype: Array.prototype, skip: isBuiltIn };
}

/** Returns the elements as float64s, or undefined if the array has holes or non-numbers. */
function numbersOf(array: readonly unknown[]): Uint8Array | undefined {
  const numbers = new Float64Array(array.length);
  for (let index = 0; index < array.length; index++) {
    const value = array[index];
    if (typeof value !== "number") return undefined;
    numbers[index] = value;
  }
  return new Uint8Array(numbers.buffer);
}

function sparse(array: readonly unknown[], reach: Reach): NodeDescription {
  const slots: unknown[] = [];
  for (const key of Object.keys(array)) {
    if (!isIndex(key)) continue;
    const index = Number(key);
    slots.push(index, array[index]);
    reach(array[index], { kind: "element", index });
  }
  return { kind: NODE.sparseArray, numbers: [array.length], slots };
}

function elementsOf(array: readonly unknown[], reach: Reach): unknown[] {
  const slots: unknown[] = new Array(array.length);
  for (let index = 0; index < array.length; index++) {
    const value = array[index];
    if (value === undefined && !Object.hasOwn(array, index)) slots[index] = HOLE_MARK;
    else {
      slots[index] = value;
      if (typeof value === "object" || typeof value === "function" || typeof value === "symbol")
        reach(value, { kind: "element", index });
    }
  }
  return slots;
}

function viewKind(view: ArrayBufferView, reach: Reach, namedProperties: (value: object) => OwnKey[]): Kind {
  const isBuffer = Buffer.isBuffer(view);
  const name = types.isDataView(view) ? "DataView" : (typedArrayName.call(view) as string);
  const { buffer, byteOffset } = view;
  const isLong = name !== "DataView" && (view as Uint8Array).length > BIG_ARRAY;
  const own = isLong ? { keys: namedProperties(view).filter((key) => !isIndex(key)) } : { skip: isIndex };
  // A small Buffer is a slice of Node's shared pool, which must not be captured with it.
  if (isBuffer && buffer.byteLength > view.byteLength) {
    const copy = new Uint8Array(view as Buffer).buffer;
    reach(copy, { kind: "silent" });
    return {
      own: { kind: NODE.view, strings: ["Buffer"], numbers: [0, view.byteLength], slots: [copy] },
      prototype: Buffer.prototype,
      ...own,
    };
  }
  reach(buffer, { kind: "silent" });
  const length = name === "DataView" ? view.byteLength : (view as Uint8Array).length;
  const constructor = (globalThis as unknown as Record<string, { prototype: object }>)[name]!;
  return {
    own: { kind: NODE.view, strings: [isBuffer ? "Buffer" : name], numbers: [byteOffset, length], slots: [buffer] },
    prototype: isBuffer ? Buffer.prototype : constructor.prototype,
    ...own,
  };
}

const typedArrayName = Object.getOwnPropertyDescriptor(
  Object.getPrototypeOf(Uint8Array.prototype) as object,
  Symbol.toStringTag,
)?.get as (this: unknown) => unknown;

function regexpKind(pattern: RegExp, reach: Reach): Kind {
  reach(pattern.lastIndex, { kind: "property", key: "lastIndex" });
  return {
    own: { kind: NODE.regexp, strings: [pattern.source, pattern.flags], slots: [pattern.lastIndex] },
    prototype: RegExp.prototype,
    skip: (key) => key === "lastIndex",
  };
}

function mapKind(map: Map<unknown, unknown>, reach: Reach): Kind {
  const slots: unknown[] = [];
  Map.prototype.forEach.call(map, (value: unknown, key: unknown) => {
    slots.push(key, value);
    reach(key, { kind: "entry", key });
    reach(value, { kind: "entry", key });
  });
  return { own: { kind: NODE.map, slots }, prototype: Map.prototype };
}

function setKind(set: Set<unknown>, reach: Reach): Kind {
  const slots: unknown[] = [];
  Set.prototype.forEach.call(set, (value: unknown) => {
    slots.push(value);
    reach(value, { kind: "entry", key: value });
  });
  return { own: { kind: NODE.set, slots }, prototype: Set.prototype };
}

const ERROR_NAMES = [
  "TypeError",
  "RangeError",
  "SyntaxError",
  "ReferenceError",
  "EvalError",
  "URIError",
  "AggregateError",
] as const;

function errorKind(error: Error): Kind {
  const name = ERROR_NAMES.find((candidate) => isOfClass(error, candidate)) ?? foreignErrorName(error);
  return {
    own: { kind: NODE.error, strings: [name] },
    prototype: ((globalThis as never)[name] as { prototype: object }).prototype,
  };
}

/** Finds the built-in class of an error from another VM context. */
function foreignErrorName(error: Error): string {
  const path = foreignPath(Object.getPrototypeOf(error) as object);
  return ERROR_NAMES.find((candidate) => candidate === path?.[0]) ?? "Error";
}

function isOfClass(error: Error, name: string): boolean {
  return error instanceof ((globalThis as never)[name] as new () => Error);
}

function boxedKind(value: object, reach: Reach): Kind {
  const primitive: unknown = types.isSymbolObject(value)
    ? Symbol.prototype.valueOf.call(value)
    : types.isBigIntObject(value)
      ? BigInt.prototype.valueOf.call(value)
      : types.isNumberObject(value)
        ? Number.prototype.valueOf.call(value)
        : types.isBooleanObject(value)
          ? Boolean.prototype.valueOf.call(value)
          : String.prototype.valueOf.call(value);
  reach(primitive, { kind: "silent" });
  const prototype = Object.getPrototypeOf(Object(primitive)) as object;
  return {
    own: { kind: NODE.boxed, slots: [primitive] },
    prototype,
    skip: (key) => key === "length" || isIndex(key),
  };
}

function bufferKind(buffer: ArrayBufferLike): Kind {
  const isShared = types.isSharedArrayBuffer(buffer);
  const { resizable, growable, maxByteLength } = buffer as {
    resizable?: boolean;
    growable?: boolean;
    maxByteLength?: number;
  };
  const maximum = (resizable === true || growable === true) && maxByteLength !== undefined ? maxByteLength : -1;
  return {
    own: { kind: NODE.buffer, numbers: [isShared ? 1 : 0, maximum], bytes: new Uint8Array(buffer) },
    prototype: isShared ? SharedArrayBuffer.prototype : ArrayBuffer.prototype,
  };
}

function weakRefKind(ref: WeakRef<WeakKey>, reach: Reach): Kind {
  const target = ref.deref() ?? {};
  reach(target, { kind: "silent" });
  return { own: { kind: NODE.weakRef, slots: [target] }, prototype: WeakRef.prototype };
}

/** Handles Node and Intl objects that are rebuilt by calling their constructor. */
function constructKind(value: object): Kind | undefined {
  const call = constructed(value);
  if (call === undefined) return undefined;
  return {
    own: {
      kind: NODE.construct,
      strings: [...call.path, ...Object.keys(call.options ?? {})],
      numbers: [call.path.length],
      slots: [...call.args, ...Object.values(call.options ?? {})],
    },
    prototype: call.prototype,
    // Node keeps the state of these objects under symbols, and the constructor restores it.
    keys: Object.getOwnPropertyNames(value),
  };
}

/** `args` are primitives. `options` holds the properties of a final object argument. */
interface Constructed {
  readonly path: readonly string[];
  readonly args: readonly unknown[];
  readonly options?: object;
  readonly prototype: object;
}

function constructed(value: object): Constructed | undefined {
  if (value instanceof URL) return { path: ["URL"], args: [value.href], prototype: URL.prototype };
  if (value instanceof URLSearchParams)
    return { path: ["URLSearchParams"], args: [value.toString()], prototype: URLSearchParams.prototype };
  if (value instanceof TextEncoder) return { path: ["TextEncoder"], args: [], prototype: TextEncoder.prototype };
  if (value instanceof TextDecoder) {
    const { encoding, fatal, ignoreBOM } = value;
    return { path: ["TextDecoder"], args: [encoding], options: { fatal, ignoreBOM }, prototype: TextDecoder.prototype };
  }
  return headers(value) ?? byTag(value);
}

function byTag(value: object): Constructed | undefined {
  const tag = (Object.getPrototypeOf(value) as { [Symbol.toStringTag]?: unknown } | null)?.[Symbol.toStringTag];
  if (typeof tag !== "string") return undefined;
  if (tag.startsWith("Intl.")) return intl(value, tag.slice("Intl.".length));
  if (tag.startsWith("Temporal.")) return temporal(value, tag.slice("Temporal.".length));
  if (tag === "DOMException" && value instanceof DOMException)
    return { path: [tag], args: [value.message, value.name], prototype: DOMException.prototype };
  return undefined;
}

function temporal(value: object, name: string): Constructed | undefined {
  const prototype: object | undefined = Reflect.get(Temporal, name)?.prototype;
  if (prototype === undefined || Object.getPrototypeOf(value) !== prototype) return undefined;
  // A duration's string form is balanced: 90 minutes would round-trip, but 1500 ms would become 1 s and 500 ms.
  if (name === "Duration")
    return {
      path: ["Temporal", name],
      args: DURATION_UNITS.map((unit) => (value as Record<string, unknown>)[unit]),
      prototype,
    };
  return { path: ["Temporal", name, "from"], args: [String(value)], prototype };
}

/**
 * Checks the name first, because reading the `Headers` global loads all of `fetch`. Multiple cookies cannot be
 * represented as object properties.
 */
function headers(value: object): Constructed | undefined {
  const prototype = Object.getPrototypeOf(value) as { readonly constructor?: Function } | null;
  if (prototype?.constructor?.name !== "Headers" || prototype !== Headers.prototype) return undefined;
  const own = value as Headers;
  if (own.getSetCookie().length > 1) return undefined;
  return { path: ["Headers"], args: [], options: Object.fromEntries(own.entries()), prototype };
}

function intl(value: object, name: string): Constructed | undefined {
  const constructor = (Intl as unknown as Record<string, { prototype: object } | undefined>)[name];
  if (constructor === undefined || Object.getPrototypeOf(value) !== constructor.prototype) return undefined;
  const described = value as { resolvedOptions?: () => { locale: string } };
  if (described.resolvedOptions === undefined)
    return { path: ["Intl", name], args: [String(value)], prototype: constructor.prototype };
  const { locale, ...resolved } = described.resolvedOptions();
  // `hour12` is redundant and overrides `hourCycle`, which can turn midnight from 00 into 24.
  const isGiven = ([key, option]: [string, unknown]) => typeof option !== "object" && key !== "hour12";
  const options = Object.fromEntries(Object.entries(resolved).filter(isGiven));
  return { path: ["Intl", name], args: [locale], options, prototype: constructor.prototype };
}

export interface OwnProperties {
  readonly keys?: readonly string[];
  readonly values?: readonly unknown[];
  readonly special?: readonly SpecialDescription[];
}

/** Describes own properties in order: as key and value lists if all are plain, otherwise each with its attributes. */
export function ownProperties(
  value: object,
  reach: Reach,
  skip: (key: string | symbol) => boolean,
  ownKeys: readonly (string | symbol)[] = Reflect.ownKeys(value),
): OwnProperties {
  const keys: string[] = [];
  const values: unknown[] = [];
  const special: SpecialDescription[] = [];
  let isPlain = true;
  for (const key of ownKeys) {
    if (skip(key)) continue;
    const property = specialOf(value, key);
    if (property === undefined) continue;
    if (typeof key === "symbol") reach(key, { kind: "silent" });
    reach(property.value, { kind: "property", key });
    if (property.set !== undefined) reach(property.set, { kind: "property", key });
    special.push(property);
    if (property.attributes !== ATTRIBUTE_PLAIN || typeof key === "symbol") isPlain = false;
    else {
      keys.push(key);
      values.push(property.value);
    }
  }
  if (special.length === 0) return {};
  return isPlain ? { keys, values } : { special };
}

export function specialOf(value: object, key: string | symbol): SpecialDescription | undefined {
  const descriptor = Object.getOwnPropertyDescriptor(value, key);
  if (descriptor === undefined) return undefined;
  let attributes =
    (descriptor.enumerable === true ? ATTRIBUTE.enumerable : 0) |
    (descriptor.configurable === true ? ATTRIBUTE.configurable : 0);
  if (descriptor.get !== undefined || descriptor.set !== undefined) {
    if (key === "stack" && types.isNativeError(value))
      return {
        key,
        attributes: ATTRIBUTE_PLAIN & ~ATTRIBUTE.enumerable,
        value: String((value as Error).stack),
        set: undefined,
      };
    attributes |= ATTRIBUTE.accessor;
    return { key, attributes, value: descriptor.get, set: descriptor.set };
  }
  if (descriptor.writable === true) attributes |= ATTRIBUTE.writable;
  return { key, attributes, value: descriptor.value as unknown, set: undefined };
}

/** Returns the CLOSED value for a frozen, sealed or non-extensible object, or undefined for an extensible one. */
export function integrityLevel(value: object): number | undefined {
  if (ArrayBuffer.isView(value) || Object.isExtensible(value)) return undefined;
  return Object.isFrozen(value)
    ? INTEGRITY_LEVEL.frozen
    : Object.isSealed(value)
      ? INTEGRITY_LEVEL.sealed
      : INTEGRITY_LEVEL.notExtensible;
}
