/** Reads the internals of functions created by `bind`. */

import type { Inspector } from "./inspector.js";

/** Cached because the parts never change, and a single object from a package can hold dozens of bound functions. */
const functionToBound = new WeakMap<Function, readonly unknown[]>();

/** Returns the target, `this` and the arguments. The target is undefined for a native function that is not bound. */
export function boundParts(fn: Function, inspector: Inspector): readonly unknown[] {
  const known = functionToBound.get(fn);
  if (known !== undefined) return known;
  const parts = inspector.internal(fn, "[[TargetFunction]]", "[[BoundThis]]", "[[BoundArgs]]");
  functionToBound.set(fn, parts);
  return parts;
}
