/**
 * The standard globals, and the paths of the objects and functions reachable from them. These exist in every process
 * and are serialized by reference. Globals added by the user's program are not included, and are captured by value.
 */

import { INTRINSIC_NAMES, intrinsic } from "@volley/engine/closure/global-paths.js";

/** ECMAScript globals. */
const LANGUAGE = `AggregateError Array ArrayBuffer Atomics BigInt BigInt64Array BigUint64Array Boolean DataView Date Error EvalError
FinalizationRegistry Float32Array Float64Array Float16Array Function Infinity Int16Array Int32Array Int8Array Intl Iterator JSON Map Math NaN Number
Object Promise Proxy RangeError ReferenceError Reflect RegExp Set SharedArrayBuffer String Symbol SyntaxError TypeError URIError
Uint16Array Uint32Array Uint8Array Uint8ClampedArray WeakMap WeakRef WeakSet WebAssembly SuppressedError DisposableStack AsyncDisposableStack
Temporal decodeURI decodeURIComponent encodeURI encodeURIComponent escape eval globalThis isFinite isNaN parseFloat parseInt undefined unescape console`;

/** Node globals. */
const NODE = `Buffer URL URLSearchParams TextEncoder TextDecoder AbortController AbortSignal Event EventTarget DOMException MessageChannel
MessagePort BroadcastChannel Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
PerformanceObserverEntryList PerformanceResourceTiming clearImmediate clearInterval clearTimeout global process queueMicrotask setImmediate
setInterval setTimeout structuredClone atob btoa performance`;

/** Globals that Node loads on first access. They are only searched when no other lookup finds a value. */
const LAZY = `fetch Headers Request Response FormData WebSocket EventSource MessageEvent CloseEvent Blob File crypto Crypto CryptoKey SubtleCrypto navigator
Navigator ReadableStream WritableStream TransformStream CompressionStream DecompressionStream TextDecoderStream TextEncoderStream
ByteLengthQueuingStrategy CountQueuingStrategy ReadableByteStreamController ReadableStreamBYOBReader ReadableStreamBYOBRequest
ReadableStreamDefaultController ReadableStreamDefaultReader TransformStreamDefaultController WritableStreamDefaultController
WritableStreamDefaultWriter CustomEvent ErrorEvent QuotaExceededError Storage localStorage sessionStorage URLPattern`;

/**
 * Globals that some supported Node versions lack. The program may have polyfilled them, and executors would not have
 * the polyfill.
 */
const RECENT_GLOBALS = new Set(
  "Temporal Iterator Float16Array SuppressedError DisposableStack AsyncDisposableStack URLPattern".split(" "),
);

const words = (text: string): string[] => text.split(/\s+/).filter((name) => !isPolyfilled(name));
const globalNames = new Set([LANGUAGE, NODE, LAZY].flatMap((text) => text.split(/\s+/)));

function isPolyfilled(name: string): boolean {
  if (!RECENT_GLOBALS.has(name)) return false;
  const held: unknown = (globalThis as Record<string, unknown>)[name];
  const fn = typeof held === "object" && held !== null ? (held as { PlainDate?: unknown }).PlainDate : held;
  return typeof fn === "function" && !hasNativeSource(fn);
}

/** Names that are assumed never to be rebound. */
const CONSTANT_GLOBALS = new Set([
  "undefined",
  "NaN",
  "Infinity",
  "Math",
  "JSON",
  "parseInt",
  "parseFloat",
  "isNaN",
  "isFinite",
  "globalThis",
  "console",
]);

/** True for the standard ECMAScript and Node globals. */
export function isGlobalName(name: string): boolean {
  return globalNames.has(name) && !isPolyfilled(name);
}

export function isConstantGlobal(name: string): boolean {
  return CONSTANT_GLOBALS.has(name);
}

let roots: Map<object, readonly string[]> | undefined;

/**
 * Returns the path of a top-level global value, or of `process.env`. This is cheap, because members are not traversed.
 */
export function globalRoot(value: object): readonly string[] | undefined {
  if (roots === undefined) {
    roots = new Map();
    for (const name of [...words(LANGUAGE), ...words(NODE)]) {
      const held: unknown = (globalThis as Record<string, unknown>)[name];
      if ((typeof held === "object" || typeof held === "function") && held !== null && !roots.has(held)) {
        roots.set(held, [name === "global" ? "globalThis" : name]);
      }
    }
    roots.set(process.env, ["process", "env"]);
    for (const name of INTRINSIC_NAMES) {
      const held = intrinsic(name);
      if (held !== undefined) roots.set(held, [name]);
    }
  }
  return roots.get(value);
}

const DEPTH_MAX = 4;
const tables: Map<object, readonly string[]>[] = [];

/** Returns the path of a built-in object or function. */
export function globalPath(value: object, includeLazy: boolean): readonly string[] | undefined {
  if (tables.length === 0) tables.push(table([...words(LANGUAGE), ...words(NODE)], globalThis, true));
  const found = tables[0]?.get(value);
  if (found !== undefined || !includeLazy) return found;
  if (tables.length === 1)
    tables.push(
      table(
        words(LAZY).filter((name) => !/Storage$/i.test(name)),
        globalThis,
        false,
      ),
    );
  return tables[1]?.get(value);
}

const realms = new WeakMap<object, Map<object, readonly string[]>>();

/**
 * Returns the path of a built-in from another context (tests often run in a `vm` context). The executor uses its own
 * built-in at that path.
 */
export function foreignPath(value: object): readonly string[] | undefined {
  const functionConstructor = (value as { constructor?: { constructor?: unknown } }).constructor?.constructor;
  if (
    typeof functionConstructor !== "function" ||
    functionConstructor === Function ||
    !/\{ \[native code\] \}$/.test(Function.prototype.toString.call(functionConstructor))
  )
    return undefined;
  const realm = (functionConstructor as (body: string) => () => object)("return globalThis")();
  let paths = realms.get(realm);
  if (paths === undefined) {
    paths = table(words(LANGUAGE), realm, false);
    realms.set(realm, paths);
  }
  return paths.get(value);
}

function table(names: readonly string[], realm: object, withIntrinsics: boolean): Map<object, readonly string[]> {
  const paths = new Map<object, readonly string[]>();
  const pending: { value: unknown; path: readonly string[] }[] = [];
  for (const name of names) {
    const value = name === "undefined" ? undefined : (realm as Record<string, unknown>)[name];
    pending.push({ value, path: [name === "global" ? "globalThis" : name] });
  }
  if (withIntrinsics) {
    for (const name of INTRINSIC_NAMES) pending.push({ value: intrinsic(name), path: [name] });
  }
  for (let at = 0; at < pending.length; at++) {
    const { value, path } = pending[at] as { value: unknown; path: readonly string[] };
    if ((typeof value !== "object" && typeof value !== "function") || value === null || paths.has(value)) continue;
    paths.set(value, path);
    if (path.length < DEPTH_MAX && value !== realm) addBelow(value, path, pending);
  }
  return paths;
}

function addBelow(
  value: object,
  path: readonly string[],
  pending: { value: unknown; path: readonly string[] }[],
): void {
  const isProcess = path[0] === "process";
  if (isProcess && path.length > 1 && typeof value !== "function") return;
  for (const key of Reflect.ownKeys(value)) {
    const step = typeof key === "string" ? key : wellKnownStep(key);
    const descriptor = step === undefined ? undefined : Object.getOwnPropertyDescriptor(value, key);
    if (step === undefined || descriptor === undefined) continue;
    if ("value" in descriptor) {
      // Only functions and static tables: `process.stdout` and similar open handles, and listeners belong to the user.
      if (
        !isProcess ||
        typeof descriptor.value === "function" ||
        ["env", "versions", "release", "config", "features"].includes(step)
      ) {
        pending.push({ value: descriptor.value, path: [...path, step] });
      }
    } else if (!isProcess && isFrozenIntrinsicGetter(descriptor.get)) {
      pending.push({ value: descriptor.get.call(value), path: [...path, step] });
    } else if (!isProcess) {
      if (descriptor.get !== undefined) pending.push({ value: descriptor.get, path: [...path, `get ${step}`] });
      if (descriptor.set !== undefined) pending.push({ value: descriptor.set, path: [...path, `set ${step}`] });
    }
  }
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype !== null && !isProcess) pending.push({ value: prototype, path: [...path, "^"] });
}

/** Under --frozen-intrinsics, Node replaces each method with a getter that returns it. */
function isFrozenIntrinsicGetter(get: (() => unknown) | undefined): get is () => unknown {
  return get !== undefined && Object.hasOwn(get, "value") && !hasNativeSource(get);
}

function hasNativeSource(fn: Function): boolean {
  return Function.prototype.toString.call(fn).endsWith("{ [native code] }");
}

function wellKnownStep(key: symbol): string | undefined {
  const text = key.description ?? "";
  const name = text.startsWith("Symbol.") ? text.slice(7) : "";
  return name !== "" && (Symbol as unknown as Record<string, unknown>)[name] === key ? `@@${name}` : undefined;
}
