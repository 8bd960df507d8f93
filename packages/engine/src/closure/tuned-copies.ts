/**
 * Copies of captured functions that give the same answers sooner (`codegen/tuned-text.ts`). Only bodies that stand in a stage get them, and only under names that
 * they do nothing with but call: nobody can tell a copy by its text or identity, and for an error the function is called once more as it was written.
 */

import { capturedBy } from "./captured-values.js";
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
  return values.map((value, index) => {
    if (typeof value !== "function" || !calledNames.includes(names[index] as string)) return value;
    if (!copies.has(value)) copies.set(value, tunedCopy(value, depth + 1));
    return copies.get(value);
  });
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
