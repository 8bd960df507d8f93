/**
 * Recognizes module objects in the shapes that loaders and compilers produce, and finds the members that a function
 * uses.
 */

import { createRequire, Module } from "node:module";
import { types } from "node:util";
import { functionInfo } from "@volley/engine/analysis/function-analysis.js";
import type { NameUse } from "@volley/engine/analysis/name-use.js";
import { memoizePerCapture } from "../inspector/capture-memo.js";
import type { Script } from "../inspector/scripts.js";

const ownRequire = createRequire(import.meta.url);

const allExports = memoizePerCapture(
  () => new Set(Object.values(ownRequire.cache).map((module) => module?.exports as unknown)),
);

/**
 * Whether a variable holds a module rather than data that looks like one. `script` is the script that declares the
 * variable at its top level.
 */
export function isModuleValue(name: string, value: object, script: Script | undefined): boolean {
  if (types.isModuleNamespaceObject(value)) return true;
  // Vitest generates the second form in files that mock modules.
  if (/^__(vite_ssr_(import_\d+|exports)|vi_import_\d+)__$/.test(name)) return true;
  if (name === "exports" || (name === "module" && value instanceof Module)) return true;
  if (types.isProxy(value) || isInstance(value)) return false;
  if (script?.code.importTable.names.get(name)?.isModule === true) return true;
  return isMarkedModule(value) || allExports().has(value);
}

/** Detects exports such as `module.exports = new Store()`, which are captured like any other class instance. */
export function isInstance(value: object): boolean {
  if (types.isProxy(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // A compiler's interop wrapper has the prototype of the module's exports, which may be a function.
  return prototype !== null && prototype !== Object.prototype && !isMarkedModule(value);
}

function isMarkedModule(value: object): boolean {
  return Object.getOwnPropertyDescriptor(value, "__esModule")?.value === true || isInteropNamespace(value);
}

/**
 * Detects a bundler's wrapper around a module's exports: either tagged "Module", or only non-configurable getters plus
 * `default`.
 */
function isInteropNamespace(value: object): boolean {
  const tag: unknown = Object.getOwnPropertyDescriptor(value, Symbol.toStringTag)?.value;
  if (tag === "Module") return true;
  // Checked first, because other objects may have millions of properties.
  if (Object.getOwnPropertyDescriptor(value, "default")?.configurable !== false) return false;
  const descriptors = Object.entries(Object.getOwnPropertyDescriptors(value));
  return (
    descriptors.length > 1 &&
    descriptors.every(
      ([key, { get, set, configurable }]) =>
        configurable === false && (key === "default" || (get !== undefined && set === undefined)),
    )
  );
}

/**
 * Returns the members of a module variable that a function accesses, or undefined if the module escapes or a member
 * needs the whole module as its `this`.
 */
export function usedMembers(uses: readonly NameUse[], value: object): string[] | undefined {
  const members = new Set<string>();
  for (const use of uses) {
    if (use.member === undefined || use.access !== "read") return undefined;
    members.add(String(use.member));
    if (use.memberCalled !== true) continue;
    const called = membersOfThis(readMember(value, String(use.member)).value, value);
    if (called === undefined) return undefined;
    for (const member of called) members.add(member);
  }
  return [...members];
}

/**
 * Returns the members that a method of the module accesses through `this`, including those of the methods that it
 * calls.
 */
function membersOfThis(start: unknown, module: object): ReadonlySet<string> | undefined {
  const members = new Set<string>();
  const pending: unknown[] = [start];
  for (let fn = pending.pop(); fn !== undefined; fn = pending.pop()) {
    if (typeof fn !== "function") continue;
    const { kind, usesThis, thisMembers } = functionInfo(Function.prototype.toString.call(fn));
    if (!usesThis || (kind !== "function" && kind !== "method")) continue;
    if (thisMembers === undefined) return undefined;
    for (const member of thisMembers) {
      if (members.has(member)) continue;
      members.add(member);
      pending.push(readMember(module, member).value);
    }
  }
  return members;
}

/** Reads an export, calling its getter if it has one. Uninitialized exports read as undefined. */
export function readMember(value: object, member: string): { readonly value: unknown } {
  try {
    return { value: (value as Record<string, unknown>)[member] };
  } catch (error) {
    if (error instanceof ReferenceError) return { value: undefined };
    throw error;
  }
}

/** These properties of a CommonJS `module` object lead to every other module in the process. */
const TO_OTHER_MODULES = new Set(["children", "parent"]);

/** All exports of a module object. */
export function memberNames(value: object): string[] {
  const isLoader = value instanceof Module;
  return Object.getOwnPropertyNames(value).filter(
    (name) => name !== "__esModule" && !(isLoader && TO_OTHER_MODULES.has(name)),
  );
}
