/**
 * Finds references to the classes of packages. Rows may be instances of any of them, and packages often create
 * instances of classes that no file exports. Such a class is identified by an exported function and the name of a
 * variable in that function's scope.
 */

import { VARIABLE_STEP } from "@volley/engine/closure/envelope-format.js";
import type { Inspector } from "../inspector/inspector.js";
import { withInspector } from "../inspector/inspector.js";
import { isClass, isNative, readVariable } from "../inspector/reflection.js";
import { scriptByUrl } from "../inspector/scripts.js";
import type { ModuleRef } from "./module-refs.js";
import { entryRef, exportsOf, exportsOfFile } from "./module-refs.js";

/** The maximum number of exported functions to inspect. Packages with many small files have too many to be worth it. */
const INSPECTIONS_MAX = 200;
/** The maximum number of functions from one file to inspect when searching for a class. */
const NEIGHBOURS_MAX = 8;

const innerRefs = new WeakMap<object, ModuleRef>();
const unnamed = new WeakSet<object>();
const directoryToClasses = new Map<string, readonly Function[]>();

/** Returns all classes in the loaded files of a package. */
export function classesOf(directory: string): readonly Function[] {
  let classes = directoryToClasses.get(directory);
  if (classes === undefined) {
    classes = findClasses(directory);
    directoryToClasses.set(directory, classes);
  }
  return classes;
}

/**
 * Returns a reference to an unexported class, or undefined if it is not in the scope of any exported function from the
 * same file.
 */
export function innerClassRef(value: Function, url: string): ModuleRef | undefined {
  if (!innerRefs.has(value) && !unnamed.has(value) && isClass(value)) {
    withInspector((inspector) => searchNeighbours(value, url, inspector));
    if (!innerRefs.has(value)) unnamed.add(value);
  }
  return innerRefs.get(value);
}

/**
 * Returns references to the symbols that a package uses as property keys of an instance, if they are in the class's
 * scope. `ref` refers to the class itself.
 */
export function symbolRefs(instance: object, constructor: Function, ref: ModuleRef): (readonly [symbol, ModuleRef])[] {
  const symbols = Object.getOwnPropertySymbols(instance).filter((symbol) => Symbol.keyFor(symbol) === undefined);
  if (symbols.length === 0) return [];
  const { scopes } = withInspector((inspector) => inspector.functionSnapshot(constructor));
  return symbols.flatMap((symbol) => {
    for (const { description, object } of scopes) {
      if (description === "Global") continue;
      const name = Object.keys(object).find((key) => readVariable(object, key) === symbol);
      if (name !== undefined) return [[symbol, { ...ref, path: [...ref.path, VARIABLE_STEP + name] }] as const];
    }
    return [];
  });
}

/** Exported functions from the same file share the class's scope. */
function searchNeighbours(value: Function, url: string, inspector: Inspector): void {
  let inspections = 0;
  for (const [fn, ref] of neighbours(value, url, inspector)) {
    recordInternalClasses(fn, ref, inspector);
    if (innerRefs.has(value) || ++inspections === NEIGHBOURS_MAX) return;
  }
}

/** Yields exported functions that may share a scope with a function of a package. */
export function* neighbours(
  value: Function,
  url: string,
  inspector: Inspector,
): Iterable<readonly [Function, ModuleRef]> {
  const exported = exportsOfFile(url);
  for (const { description, object } of inspector.functionSnapshot(value).scopes) {
    for (const name of description === "Global" ? [] : Object.keys(object)) {
      const fn = readVariable(object, name);
      const ref = typeof fn === "function" && !isNative(fn) ? (exported?.get(fn) ?? entryRef(fn)) : undefined;
      if (ref !== undefined) yield [fn as Function, ref];
    }
  }
  // Functions that are not stored in any variable of the file: `exports.parse = (text) => ...`.
  const source = scriptByUrl(url)?.source ?? "";
  for (const [fn, ref] of exported ?? []) {
    if (typeof fn === "function" && source.includes(Function.prototype.toString.call(fn))) yield [fn, ref];
  }
}

/**
 * Records references to all classes in an exported function's scopes, and adds every value in those scopes to `seen`.
 */
function recordInternalClasses(fn: Function, ref: ModuleRef, inspector: Inspector, seen?: Set<unknown>): Function[] {
  const found: Function[] = [];
  const names = new Set<string>();
  for (const { description, object } of inspector.functionSnapshot(fn).scopes) {
    if (description === "Global") continue;
    for (const name of Object.keys(object)) {
      const value = readVariable(object, name);
      seen?.add(value);
      // A class declared under this name exists whenever the package is loaded.
      if (!names.has(name) && isClass(value) && value.name === name) {
        if (!innerRefs.has(value)) innerRefs.set(value, { ...ref, path: [...ref.path, VARIABLE_STEP + name] });
        found.push(value);
      }
      names.add(name);
    }
  }
  return found;
}

function findClasses(directory: string): readonly Function[] {
  const refs = exportsOf(directory);
  const classes = new Set<Function>([...refs.keys()].filter(isClass));
  const seen = new Set<unknown>();
  let inspections = 0;
  withInspector((inspector) => {
    for (const [fn, ref] of refs) {
      // A function found in a scope that was already inspected shares that scope.
      if (typeof fn !== "function" || isNative(fn) || seen.has(fn) || inspections++ >= INSPECTIONS_MAX) continue;
      for (const found of recordInternalClasses(fn, ref, inspector, seen)) classes.add(found);
    }
  });
  return [...classes];
}
