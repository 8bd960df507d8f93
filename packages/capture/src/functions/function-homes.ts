/** Finds the original class or object of a detached function that uses `super` or private names. */

import { analyzeFunction } from "@volley/engine/analysis/function-analysis.js";
import { classOutline } from "../factories/class-source.js";
import type { CaptureRun } from "../graph/capture-run.js";
import type { FunctionCapture } from "../graph/function-capture.js";
import { isReferent } from "../graph/graph.js";
import { isNative } from "../inspector/reflection.js";

const functionToString = Function.prototype.toString;

/** Returns the home object for `super` in a function that is not a member of its object or class. */
export function homeOf(run: CaptureRun, capture: FunctionCapture): object | undefined {
  return homeOfArrow(capture) ?? homeOfReplaced(run, capture);
}

/**
 * For a method that a decorator has replaced, finds the captured class whose source contains it, if exactly one does.
 */
function homeOfReplaced(run: CaptureRun, { analysis, text }: FunctionCapture): object | undefined {
  if (!analysis.info.usesSuper || analysis.info.kind === "arrow") return undefined;
  const homes: object[] = [];
  for (const { fn: around } of run.graph.nodes()) {
    if (around?.isClass !== true || !around.text.includes(text)) continue;
    const { members } = classOutline(around.analysis, around.text);
    const member = members.find(({ functionSource: functionText }) => functionText === text);
    if (member !== undefined) homes.push(member.isStatic ? around.fn : (around.fn.prototype as object));
  }
  return homes.length === 1 ? homes[0] : undefined;
}

/** An arrow function that uses `super` is inside a method of some object in the prototype chain of its `this`. */
function homeOfArrow(capture: FunctionCapture): object | undefined {
  const { info, free } = capture.analysis;
  if (info.kind !== "arrow" || free === undefined || free.superUses.length === 0) return undefined;
  const self = capture.bindings.find((binding) => binding.name === "$ths")?.value;
  for (let at = self as object | null; isReferent(at); at = Object.getPrototypeOf(at) as object | null) {
    if (homeContains(at, capture.text)) return at;
  }
  return undefined;
}

/** Whether `text` appears in one of the object's methods, or in its class (or the object itself, if it is a class). */
function homeContains(home: object, text: string): boolean {
  if (typeof home === "function") return !isNative(home) && functionToString.call(home).includes(text);
  for (const key of Reflect.ownKeys(home)) {
    const descriptor = Object.getOwnPropertyDescriptor(home, key);
    for (const fn of [descriptor?.value, descriptor?.get, descriptor?.set] as unknown[]) {
      if (typeof fn !== "function" || isNative(fn) || !functionToString.call(fn).includes(text)) continue;
      if (analyzeFunction(functionToString.call(fn)).info.kind !== "arrow") return true;
    }
  }
  return false;
}

/**
 * Finds the class whose source contains a function, searching the prototype chain of its `this`, the captured classes
 * and its scopes.
 */
export function enclosingClass(run: CaptureRun, capture: FunctionCapture): Function | undefined {
  const holds = (fn: unknown): fn is Function =>
    typeof fn === "function" &&
    /^class\b/.test(functionToString.call(fn)) &&
    fn !== capture.fn &&
    functionToString.call(fn).includes(capture.text);
  const self =
    capture.bindings.find((binding) => binding.name === "$ths")?.value ??
    run.inspector.evaluateInFrame(capture.fn, "this")?.[0];
  for (let at: unknown = self; isReferent(at) && typeof at !== "symbol"; at = Object.getPrototypeOf(at)) {
    const constructor: unknown =
      typeof at === "function" ? at : Object.getOwnPropertyDescriptor(at, "constructor")?.value;
    if (holds(constructor)) return constructor;
  }
  for (const node of run.graph.nodes()) {
    if (node.fn?.isClass === true && holds(node.value)) return node.value as Function;
  }
  for (const { object } of capture.snapshot?.scopes ?? []) {
    const found = object === globalThis ? undefined : Object.values(object).find(holds);
    if (found !== undefined) return found;
  }
  return undefined;
}
