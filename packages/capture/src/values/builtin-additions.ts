/**
 * Finds properties that the program has added to built-in objects, such as `Array.prototype.sum`, `Reflect.getMetadata`
 * or `globalThis.settings`. Code reads them as members, so no captured variable leads to them. Instead, a function
 * captures the additions whose names appear in its source.
 */

import { parseArgs } from "node:util";
import { keyOf, nameOf } from "@volley/engine/analysis/member-names.js";
import type { AnyNode } from "acorn";
import type { Addition } from "../graph/capture-run.js";
import type { FunctionCapture } from "../graph/function-capture.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import { isNative } from "../inspector/reflection.js";
import { isGlobalName } from "../modules/globals.js";
import { evenIfIncomplete } from "../source/answer.js";
import { stringOf } from "../source/module-loads.js";
import { SourceCode } from "../source/source-code.js";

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
/** The names of the global object, which libraries alias as `globalScope`, `_global` and so on. */
const GLOBAL_ALIAS = /[gG]lobal|^(window|self)$/;

/** All additions except those to `globalThis`. They can change between actions. */
const currentAdditions = memoizePerCapture(() =>
  HOLDERS.flatMap((holder) => addedKeys(holder).map((key): Addition => ({ holder, key }))),
);
const addedGlobals = memoizePerCapture(() =>
  Object.getOwnPropertyNames(globalThis)
    .filter((key) => !isGlobalName(key))
    .map((key): Addition => ({ holder: globalThis, key })),
);

/** Returns the additions that a function names, as a member or in a string. */
export function additionsIn({ text }: FunctionCapture): Addition[] {
  const ofGlobal = /[gG]lobal|window|self/.test(text) ? addedGlobals() : [];
  const candidates = [...currentAdditions(), ...ofGlobal].filter(({ key }) => text.includes(key));
  if (candidates.length === 0) return [];
  const found = SourceCode.ofFunction(text).collect(
    (node) => candidates.find((addition) => isNamedBy(addition, node)) && node,
  );
  // Capture has already rejected a function that cannot be parsed.
  const nodes = evenIfIncomplete(found);
  return candidates.filter((addition) => nodes.some((node) => isNamedBy(addition, node)));
}

function isNamedBy({ holder, key }: Addition, node: AnyNode): boolean {
  if (node.type !== "MemberExpression") return holder !== globalThis && stringOf(node) === key;
  return keyOf(node) === key && (holder !== globalThis || GLOBAL_ALIAS.test(nameOf(node.object)));
}

/**
 * Returns `process.argv` and the environment variables that a function reads by name, so that it sees the driver's
 * values rather than the executor's. Tasks get the other variables with their stage.
 */
export function processMembers({ text, analysis, bindings }: FunctionCapture): Addition[] {
  const ofProcess = analysis.free?.names.get("process") ?? [];
  const { env } = process; // a getter
  const captured = bindings.flatMap(({ name, value }) => (value === env ? [[name, "env"] as const] : []));
  // Node's own code is not captured, and `parseArgs` reads `process.argv`.
  const parsesArguments =
    bindings.some(({ value }) => value === parseArgs) ||
    [...(analysis.free?.names.values() ?? [])].some((uses) => uses.some(({ member }) => member === "parseArgs"));
  if (ofProcess.length === 0 && captured.length === 0 && !parsesArguments) return [];
  const names = evenIfIncomplete(SourceCode.environmentReads([{ code: SourceCode.ofFunction(text), captured }]));
  const found = names.filter((key) => Object.hasOwn(env, key)).map((key): Addition => ({ holder: env, key }));
  if (parsesArguments || ofProcess.some(({ member }) => member === "argv"))
    found.push({ holder: process, key: "argv" });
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
