/** Creates empty instances of built-in types. Their elements and properties are filled in later. */

import { assert } from "../lib/assert.js";
import type { ErrorCode } from "../lib/errors.js";
import { VolleyError } from "../lib/errors.js";
import { exactDate } from "../lib/values/exact-dates.js";
import type { NodeKind } from "./envelope-format.js";
import { NODE } from "./envelope-format.js";
import type { NodeRecord, NodeValue } from "./envelope-reader.js";
import { resolveGlobalPath, wellKnownSymbol } from "./global-paths.js";
import { newWatchedProxy } from "./value-origins.js";

type Resolve = (slot: NodeValue) => unknown;
type Constructor = new (...args: unknown[]) => object;

const FACTORIES: Partial<Record<NodeKind, (record: NodeRecord, resolve: Resolve) => unknown>> = {
  [NODE.sparseArray]: ({ numbers }) => {
    const array: unknown[] = [];
    array.length = numbers[0]!;
    return array;
  },
  [NODE.numbers]: ({ bytes }) => Array.from(new Float64Array((bytes as Uint8Array).slice().buffer)),
  [NODE.part]: ({ numbers, slots }, resolve) => partOf(resolve(slots[0]), numbers[0]!),
  [NODE.date]: ({ numbers }) => exactDate(numbers[0]!, numbers[1] ?? 0),
  [NODE.regexp]: ({ strings, slots }) => {
    const pattern = new RegExp(strings[0]!, strings[1]);
    pattern.lastIndex = slots[0] as number;
    return pattern;
  },
  [NODE.map]: () => new Map(),
  [NODE.set]: () => new Set(),
  [NODE.weakMap]: () => new WeakMap(),
  [NODE.weakSet]: () => new WeakSet(),
  [NODE.error]: ({ strings }) => createError(strings[0]!),
  [NODE.boxed]: ({ slots }, resolve) => Object(resolve(slots[0])) as object,
  [NODE.buffer]: createBuffer,
  [NODE.view]: createView,
  [NODE.symbol]: ({ slots }) => Symbol(slots[0] as string | undefined),
  [NODE.symbolFor]: ({ strings }) => wellKnownOrShared(strings[0]!),
  [NODE.weakRef]: ({ slots }, resolve) => new WeakRef(resolve(slots[0]) as WeakKey),
  [NODE.construct]: construct,
  [NODE.refused]: createThrowingPlaceholder,
};

export function createBuiltin(record: NodeRecord, resolve: Resolve): unknown {
  const make = FACTORIES[record.kind];
  assert(make !== undefined, `kind ${record.kind} is known`);
  return make(record, resolve);
}

function partOf(plain: unknown, index: number): unknown {
  return index < 0 ? plain : (plain as readonly unknown[])[index];
}

/** Creates a native error. Its message, stack and other properties are filled in later. */
function createError(name: string): object {
  const limit = Error.stackTraceLimit;
  // An assignment would throw under --frozen-intrinsics.
  Reflect.set(Error, "stackTraceLimit", 0);
  const error: object =
    name === "AggregateError" ? new AggregateError([]) : new ((globalThis as never)[name] as Constructor)();
  Reflect.set(Error, "stackTraceLimit", limit);
  for (const key of Reflect.ownKeys(error)) Reflect.deleteProperty(error, key);
  return error;
}

function createBuffer({ bytes, numbers }: NodeRecord): ArrayBufferLike {
  const source = bytes as Uint8Array;
  const [shared, maxByteLength] = numbers as [number, number];
  const options = maxByteLength >= 0 ? { maxByteLength } : undefined;
  const Ctor = (shared === 1 ? SharedArrayBuffer : ArrayBuffer) as new (
    length: number,
    options?: object,
  ) => ArrayBufferLike;
  const buffer = new Ctor(source.length, options);
  new Uint8Array(buffer).set(source);
  return buffer;
}

function createView({ strings, numbers, slots }: NodeRecord, resolve: Resolve): object {
  const name = strings[0]!;
  const buffer = resolve(slots[0]) as ArrayBuffer;
  const [offset, length] = numbers as [number, number];
  const count = length < 0 ? undefined : length;
  if (name === "Buffer") return Buffer.from(buffer, offset, count);
  return new ((globalThis as never)[name] as Constructor)(buffer, offset, count);
}

function wellKnownOrShared(key: string): symbol {
  if (!key.startsWith("@@")) return Symbol.for(key.slice(1));
  const symbol = wellKnownSymbol(key.slice(2));
  assert(symbol !== undefined, `Symbol.${key.slice(2)} exists in this process`);
  return symbol;
}

/** Creates the placeholder for a value that could not be serialized. It throws only when used. */
function createThrowingPlaceholder({ strings }: NodeRecord): object {
  const throwCaptureError = (): never => {
    throw new VolleyError(strings[0] as ErrorCode, strings[1]!);
  };
  const traps =
    "get set has apply construct ownKeys getPrototypeOf defineProperty deleteProperty getOwnPropertyDescriptor";
  return new Proxy(() => undefined, Object.fromEntries(traps.split(" ").map((trap) => [trap, throwCaptureError])));
}

function construct({ strings, numbers, slots }: NodeRecord, resolve: Resolve): object {
  const path = strings.slice(0, numbers[0]);
  const keys = strings.slice(numbers[0]);
  const args = slots.slice(0, slots.length - keys.length).map(resolve);
  const options = keys.map((key, index) => [key, slots[args.length + index]] as const);
  const Ctor = resolveGlobalPath(path) as Constructor;
  if (path.join() === "Proxy") return newWatchedProxy(args[0] as object, args[1] as object);
  // `Temporal.Instant.from`, `Reflect.get`
  if (/^[a-z]/.test(path.at(-1) as string)) return (Ctor as unknown as (...given: unknown[]) => object)(...args);
  return options.length === 0 ? new Ctor(...args) : new Ctor(...args, Object.fromEntries(options));
}
