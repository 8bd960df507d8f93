/**
 * Finds properties that the program has added to built-in objects, such as `Array.prototype.sum`, `Reflect.getMetadata`
 * or `globalThis.settings`. Code reads them as members, so no captured variable leads to them. Instead, a function
 * captures the additions whose names appear in its source.
 */

import type { FunctionCapture } from "../graph/function-capture.js";
import { isGlobalName } from "../modules/globals.js";
import { isNative } from "./unserializable.js";

export interface Addition {
  readonly holder: object;
  readonly key: string;
}

/** Built-in classes. Both the constructors and their prototypes are checked. */
const CLASSES = [
  Object,
  Function,
  Array,
  String,
  Number,
  Boolean,
  BigInt,
  Symbol,
  Date,
  RegExp,
  Map,
  Set,
  Promise,
  Error,
];
export const HOLDERS: readonly object[] = [
  ...CLASSES.flatMap((builtin) => [builtin, builtin.prototype as object]),
  Object.getPrototypeOf(Uint8Array.prototype) as object,
  ...[Math, JSON, Reflect],
];

/** V8 and Node properties that configure this process's stack traces. */
const OWN = /^(stackTraceLimit|prepareStackTrace|captureStackTrace)$/;
/** Matches member accesses on the global object, which libraries alias as `globalScope`, `_global` and so on. */
const GLOBAL_MEMBER = /\b(?:[\w$]*[gG]lobal[\w$]*|window|self)\s*(?:\?\.|\.)\s*([\w$]+)/g;

/** Returns all current additions, except those to `globalThis`. */
export function currentAdditions(): readonly Addition[] {
  return HOLDERS.flatMap((holder) => addedKeys(holder).map((key) => ({ holder, key })));
}

/** Returns the additions that a function's source mentions. */
export function additionsIn(text: string, added: readonly Addition[]): Addition[] {
  const mentioned = added.filter(({ key }) => text.includes(`.${key}`) || text.includes(`"${key}"`));
  for (const [, key = ""] of text.matchAll(GLOBAL_MEMBER)) {
    if (Object.hasOwn(globalThis, key) && !isGlobalName(key)) mentioned.push({ holder: globalThis, key });
  }
  return mentioned;
}

/**
 * Returns `process.argv` and the environment variables that a function reads by name, so that it sees the driver's
 * values rather than the executor's.
 */
export function processMembers({ analysis, bindings }: Pick<FunctionCapture, "analysis" | "bindings">): Addition[] {
  const names = analysis.free?.names;
  const ofProcess = names?.get("process") ?? [];
  const { env } = process; // a getter
  const ofEnvironment = [
    ...ofProcess.filter(({ member }) => member === "env").map(({ below }) => below?.member),
    ...bindings
      .filter(({ value }) => value === env)
      .flatMap(({ name }) => names?.get(name)?.map(({ member }) => member)),
  ];
  const read = ofEnvironment.map(String).filter((key) => Object.hasOwn(env, key));
  const found = read.map((key): Addition => ({ holder: env, key }));
  if (ofProcess.some(({ member }) => member === "argv")) found.push({ holder: process, key: "argv" });
  return found;
}

/** Scans backwards, because added keys follow the built-in ones, which are native functions or non-enumerable. */
function addedKeys(holder: object): string[] {
  const added: string[] = [];
  for (const key of Object.getOwnPropertyNames(holder).reverse()) {
    if (OWN.test(key)) continue;
    const { value, get, enumerable } = Object.getOwnPropertyDescriptor(holder, key) ?? {};
    const fn: unknown = get ?? value;
    // The last check excludes the accessors that Node installs under --frozen-intrinsics.
    const isAdded = typeof fn === "function" && !isNative(fn) && !Object.hasOwn(fn, "value");
    if (enumerable !== true && !isAdded) break;
    added.push(key);
  }
  return added;
}
