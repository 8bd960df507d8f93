/** Recognizes process-local objects that cannot be serialized, and suggests an alternative for each kind. */

import { types } from "node:util";
import { resolveGlobalPath } from "@volley/engine/closure/global-paths.js";
import type { CaptureProblem } from "../graph/capture-error.js";
import { isNative } from "../inspector/reflection.js";
import { globalPath, globalRoot } from "../modules/globals.js";
import { builtinRef } from "../modules/module-refs.js";

const OPEN_ON_EXECUTOR = "Create it in vc.setup(() => ...), or in vc.resource if the driver must not create it.";
const COLLECT = "Collect it into an array first, and capture that.";

/** Classes of Node's modules whose instances are plain data. */
const PLAIN_BUILTINS = new Set(["EventEmitter", "Stream", "AssertionError", "Console"]);

/** Returns the reason why an object cannot be serialized, or undefined if there is none. */
export function unserializableReason(value: object): CaptureProblem | undefined {
  if (types.isPromise(value))
    return {
      what: "a promise",
      hint: "If it is part of a client, create the client in vc.setup(() => ...), or in vc.resource if the driver must not create it. Otherwise, await it first and capture what it resolves to.",
    };
  if (types.isGeneratorObject(value)) return { what: "a running generator", hint: COLLECT };
  if (types.isExternal(value)) return { what: "a native handle", hint: OPEN_ON_EXECUTOR };
  if (types.isKeyObject?.(value) || types.isCryptoKey?.(value)) {
    return {
      what: "a key object of this process",
      hint: "Export the key, capture the bytes, and import them where they are used.",
    };
  }
  if (isWasmPointer(value))
    return { what: "an object that points into the memory of a WebAssembly module", hint: OPEN_ON_EXECUTOR };
  return unserializableClass(value);
}

/** Recognizes the wrappers that wasm-bindgen and Emscripten generate. Their only state is an address. */
function isWasmPointer(value: object): boolean {
  const own = (object: unknown, key: string): unknown => Object.getOwnPropertyDescriptor(object ?? {}, key)?.value;
  if (typeof (own(value, "__wbg_ptr") ?? own(own(value, "$$"), "ptr")) === "number") return true;
  return typeof own(value, "ptr") === "number" && ("__destroy_into_raw" in value || "__destroy__" in value);
}

/** Classes with one instance per process, and the global path of that instance. */
const SINGLETONS: Readonly<Record<string, readonly string[]>> = {
  Crypto: ["crypto"],
  SubtleCrypto: ["crypto", "subtle"],
  Navigator: ["navigator"],
};

/** Returns the global path of a per-process singleton. */
export function singletonPath(value: object): readonly string[] | undefined {
  const name = value.constructor?.name;
  const path = Object.hasOwn(SINGLETONS, name) ? SINGLETONS[name] : undefined;
  return path !== undefined && resolveGlobalPath(path) === value ? path : undefined;
}

/** The position of a built-in iterator cannot be read. A user object with its own `next` method can be copied. */
function isBuiltinIterator(prototype: object): boolean {
  const next: unknown = Object.getOwnPropertyDescriptor(prototype, "next")?.value;
  return typeof next === "function" && isNative(next);
}

/**
 * The classes that data-nodes.ts encodes, among those in the lists LANGUAGE and NODE of modules/globals.ts. An instance of any
 * other class in those lists is rejected here. Nested classes such as `Temporal.Instant`, and lazy ones such as `Headers`, are
 * not in those lists, and need no entry.
 */
const ENCODED_GLOBALS = new Set(
  `Object Array Function Error Map Set WeakMap WeakSet WeakRef Date RegExp ArrayBuffer SharedArrayBuffer DataView Buffer Number String Boolean
  BigInt Symbol AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError SuppressedError %TypedArray% URL URLSearchParams
  TextEncoder TextDecoder Intl DOMException`.split(/\s+/),
);

function unserializableClass(value: object): CaptureProblem | undefined {
  for (
    let prototype = Object.getPrototypeOf(value) as object | null;
    prototype !== null;
    prototype = Object.getPrototypeOf(prototype) as object | null
  ) {
    if (prototype === Object.prototype || prototype === Array.prototype) return undefined;
    if (isBuiltinIterator(prototype)) return { what: "an iterator", hint: COLLECT };
    const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
    const path = typeof constructor === "function" ? globalRoot(constructor) : globalPath(prototype, false);
    if (path === undefined) continue;
    const name = path[0]!;
    if (name.includes("Iterator")) return undefined;
    if (ENCODED_GLOBALS.has(name) || name.endsWith("Array")) return undefined;
    return instanceOf(name);
  }
  return undefined;
}

const BYTES = "Capture its bytes: await its `arrayBuffer()` first.";
const SIGNAL = "Pass the signal to the action instead.";
const RECREATE_HASH = "Create it inside the function and pass it the same input there: Node does not expose its state.";
/** Hints for types where opening a new one on the executor would not help. */
const HINTS = new Map([
  ["AbortSignal", SIGNAL],
  ["AbortController", SIGNAL],
  ["Blob", BYTES],
  ["File", BYTES],
  ["Hash", RECREATE_HASH],
  ["Hmac", RECREATE_HASH],
  ["IncomingMessage", "Assign the values that the function needs to variables outside it, and use those."],
  [
    "WriteStream",
    "Slots that open one file overwrite each other's rows. Return the rows, and save them, as with saveAsTextFile, or write them in a loop over toLocalIterator().",
  ],
  ["StringDecoder", "End it first (`decoder.end()`): it holds part of a character."],
  [
    "AsyncLocalStorage",
    "Assign the result of its `getStore()` to a variable outside the function, and use that variable.",
  ],
]);

function instanceOf(name: string, from = ""): CaptureProblem {
  const what = `${/^[AEIOU]/i.test(name) ? "an" : "a"} ${name}${from}`;
  return { what, hint: HINTS.get(name) ?? OPEN_ON_EXECUTOR };
}

/**
 * Returns the reason for rejecting an instance of a Node class (sockets, streams, timers, ...), or undefined if its
 * instances are plain data.
 */
export function unserializableInstance(constructor: Function): CaptureProblem | undefined {
  if (PLAIN_BUILTINS.has(constructor.name)) return undefined;
  const ref = builtinRef(constructor);
  return instanceOf(
    constructor.name || "object",
    ref === undefined ? " (built into Node)" : ` (from ${ref.specifier})`,
  );
}

/** Returns the reason why a function cannot be serialized, regardless of its source. */
export function unserializableFunction(fn: Function): CaptureProblem | undefined {
  const { getMockImplementation, mock } = fn as { getMockImplementation?: unknown; mock?: unknown };
  if (typeof getMockImplementation !== "function" || typeof mock !== "object") return undefined;
  return {
    what: "a mock function, whose calls on executors the test would not see,",
    hint: "Pass a plain function to the RDD, and assert on the returned rows.",
  };
}

/** A native function that is neither a global, an export of a built-in module, nor a bound function. */
export function unserializableNative({ name }: Function): CaptureProblem {
  const what = name === "" ? "a native function without a name" : `the native function ${name}`;
  // The `compare` and `format` functions of Intl objects are the most common native functions without a name.
  const intl =
    name === "" ? " If it comes from an Intl object, capture the object: (a, b) => collator.compare(a, b)." : "";
  return {
    what: `${what}, which belongs to this process`,
    hint: `Call it on the driver and capture its result, or create it inside the function. If it belongs to a package, such as one that uses WebAssembly, initialize that in vc.setup(() => ...).${intl}`,
  };
}
