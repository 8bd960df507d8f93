/** Objects that belong to this process and cannot be copied, by kind; each with what to do instead. */

import { types } from "node:util";
import { resolveGlobalPath } from "@volley/engine/closure/global-paths.js";
import { globalPath, globalRoot } from "./globals.js";
import { builtinRef } from "./module-refs.js";
import type { Refused } from "./refusal.js";

const OPEN_THERE = "Open it where it is used: inside mapPartitions, once for each partition.";
const COLLECT = "Collect it into an array first, and capture that.";

/** Classes of Node's modules whose instances are plain data. */
const PLAIN_BUILTINS = new Set(["EventEmitter", "Stream", "AssertionError", "Console"]);

/** What is unfit to travel about an object, or undefined. `isHandled`: capture has a way to copy its kind. */
export function unfit(value: object): Refused | undefined {
  if (types.isPromise(value)) return { what: "a promise", cure: "Await it first, and capture what it resolves to." };
  if (types.isGeneratorObject(value)) return { what: "a running generator", cure: COLLECT };
  if (types.isExternal(value)) return { what: "a native handle", cure: OPEN_THERE };
  if (types.isKeyObject?.(value) || types.isCryptoKey?.(value)) {
    return {
      what: "a key object of this process",
      cure: "Export the key, capture the bytes, and import them where they are used.",
    };
  }
  return unfitClass(value);
}

/** Classes of which each process has one instance, and where. */
const SINGLE: Readonly<Record<string, readonly string[]>> = {
  Crypto: ["crypto"],
  SubtleCrypto: ["crypto", "subtle"],
  Navigator: ["navigator"],
};

/** The path of such an instance. */
export function pathOfSingle(value: object): readonly string[] | undefined {
  const name = value.constructor?.name;
  const path = Object.hasOwn(SINGLE, name) ? SINGLE[name] : undefined;
  return path !== undefined && resolveGlobalPath(path) === value ? path : undefined;
}

/** The language's own iterators hold a place that nobody can read; an object of the user's with a `next` of its own does not. */
function isBuiltinIterator(prototype: object): boolean {
  const next: unknown = Object.getOwnPropertyDescriptor(prototype, "next")?.value;
  return typeof next === "function" && isNative(next);
}

/** Kinds that capture copies itself. */
const COPIED = new Set(
  `Object Array Function Error Map Set WeakMap WeakSet WeakRef Date RegExp ArrayBuffer SharedArrayBuffer DataView Buffer Number String Boolean
  BigInt Symbol AggregateError EvalError RangeError ReferenceError SyntaxError TypeError URIError SuppressedError %TypedArray% URL URLSearchParams
  TextEncoder TextDecoder Intl DOMException`.split(/\s+/),
);

function unfitClass(value: object): Refused | undefined {
  for (
    let prototype = Object.getPrototypeOf(value) as object | null;
    prototype !== null;
    prototype = Object.getPrototypeOf(prototype) as object | null
  ) {
    if (prototype === Object.prototype || prototype === Array.prototype) return undefined;
    if (isBuiltinIterator(prototype)) return { what: "an iterator", cure: COLLECT };
    const constructor: unknown = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
    const path = typeof constructor === "function" ? globalRoot(constructor) : globalPath(prototype, false);
    if (path === undefined) continue;
    const name = path[0] as string;
    if (name.includes("Iterator")) return undefined;
    if (COPIED.has(name) || name.endsWith("Array")) return undefined;
    return instanceOf(name);
  }
  return undefined;
}

const BYTES = "Capture its bytes: await its `arrayBuffer()` first.";
const SIGNAL = "Give the signal to the action instead.";
const FED = "Make it inside the function, and give it there what it was given here: Node does not tell what it holds.";
/** Where opening another one would not help. */
const CURES = new Map([
  ["AbortSignal", SIGNAL],
  ["AbortController", SIGNAL],
  ["Blob", BYTES],
  ["File", BYTES],
  ["Hash", FED],
  ["Hmac", FED],
  ["IncomingMessage", "Put what the function needs of it into a variable outside, and use the variable."],
  ["StringDecoder", "End it first (`decoder.end()`): it holds part of a character."],
  ["AsyncLocalStorage", "Put what its `getStore()` gives in a variable outside, and use the variable."],
]);

function instanceOf(name: string, from = ""): Refused {
  const what = `${/^[AEIOU]/i.test(name) ? "an" : "a"} ${name}${from}`;
  return { what, cure: CURES.get(name) ?? OPEN_THERE };
}

/** An instance of a class that Node itself defines (sockets, streams, timers, ...), or undefined where such instances are plain data. */
export function unfitInstance(constructor: Function): Refused | undefined {
  if (PLAIN_BUILTINS.has(constructor.name)) return undefined;
  const ref = builtinRef(constructor);
  return instanceOf(constructor.name || "object", ref === undefined ? " of Node" : ` (of ${ref.specifier})`);
}

/** What is unfit about a function, whatever its text says. */
export function unfitFunction(fn: Function): Refused | undefined {
  const { getMockImplementation, mock } = fn as { getMockImplementation?: unknown; mock?: unknown };
  if (typeof getMockImplementation !== "function" || typeof mock !== "object") return undefined;
  return {
    what: "a mock function, whose calls on executors the test would not see,",
    cure: "Give the RDD a plain function, and look at the rows that come back.",
  };
}

export function isNative(fn: Function): boolean {
  return Function.prototype.toString.call(fn).endsWith("{ [native code] }");
}

/** A native function that is neither a global, an export of a built-in module, nor a bound function. */
export function unfitNative({ name }: Function): Refused {
  const what = name === "" ? "a native function without a name" : `the native function ${name}`;
  // The `compare` and `format` functions of Intl objects are the most common native functions without a name.
  const intl =
    name === "" ? " If it comes from an Intl object, capture the object: (a, b) => collator.compare(a, b)." : "";
  return {
    what: `${what}, which belongs to this process`,
    cure: `Call it on the driver and capture its result, or make it again where it is used.${intl}`,
  };
}
