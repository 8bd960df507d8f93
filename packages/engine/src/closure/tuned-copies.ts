/**
 * Copies of captured functions that give the same answers sooner (`codegen/tuned-text.ts`). Only bodies that stand in a stage get them, and only under names that
 * they do nothing with but call: nobody can tell a copy by its text or identity, and for an error the function is called once more as it was written.
 */

import { capturedBy, constantsOf } from "./captured-values.js";
import { tunedOf } from "./factories.js";

/** Functions that call functions are followed so deep. */
const DEPTH_MAX = 5;

/** Code that is kept from task to task (`kept-code.ts`) keeps its copy, and what V8 has made of that. */
const copies = new WeakMap<Function, unknown>();

/** The values of free names of `fn`, with copies in place of the functions that it calls. */
export function withTunedCopies(
  fn: Function,
  names: readonly string[],
  values: readonly unknown[],
  depth = 0,
): readonly unknown[] {
  const factory = capturedBy(fn)?.factory;
  if (factory === undefined || depth === DEPTH_MAX) return values;
  const { calledNames } = tunedOf(factory);
  const copyOf = (helper: unknown) => {
    if (typeof helper !== "function") return helper;
    if (!copies.has(helper)) copies.set(helper, tunedCopy(helper, depth + 1));
    return copies.get(helper);
  };
  return names.map((name, index) => {
    const value = values[index];
    if (!calledNames.includes(name)) return value;
    if (typeof value === "function") return copyOf(value);
    const members = calledNames.filter((called) => called.startsWith(`${name}.`));
    const entries = members.map((called) => [called.slice(name.length + 1), copyOf(steadyValue(fn, called))]);
    return members.length === 0 ? value : Object.fromEntries(entries);
  });
}

/** What a free name of `fn`, or a member that it calls (`math.dot`), stands for while a task runs; undefined where that may change. */
export function steadyValue(fn: Function, name: string): unknown {
  const [root = "", member] = name.split(".");
  const [value, factory] = [constantsOf(fn, [root])?.[0], capturedBy(fn)?.factory];
  if (member === undefined) return value;
  const isSteady = factory !== undefined && tunedOf(factory).calledNames.includes(name);
  return isSteady ? (value as Record<string, unknown>)[member] : undefined;
}

/** The function itself where neither it nor one that it calls has anything to gain. */
function tunedCopy(fn: Function, depth: number): unknown {
  const captured = capturedBy(fn);
  if (captured?.factory === undefined) return fn;
  const values = withTunedCopies(fn, captured.names, captured.values, depth);
  const { factory } = tunedOf(captured.factory);
  const isSame = factory === captured.factory && values.every((value, at) => Object.is(value, captured.values[at]));
  return isSame ? fn : factory(...values);
}

/** A copy of a helper that makes the vector which it gives in `scratch`; undefined where it makes none, or may keep it. */
export function lendingCopy(helper: Function, scratch: object, areMet: (needs: string) => boolean): unknown {
  const captured = capturedBy(helper);
  const tuned = captured?.factory && tunedOf(captured.factory);
  if (captured === undefined || tuned?.lending === undefined || !areMet(tuned.lendingNeeds)) return undefined;
  return tuned.lending(scratch)(...withTunedCopies(helper, captured.names, captured.values));
}
