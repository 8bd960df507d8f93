// biome-ignore lint/correctness/noNodejsModules: the language has no test for a proxy
import { types } from "node:util";
import { isReference } from "./plain-object.js";

/** Reads a property without running a getter or the trap of a proxy. */
export function ownValue(object: unknown, name: string): unknown {
  if (!isReference(object) || types.isProxy(object)) return undefined;
  return Object.getOwnPropertyDescriptor(object, name)?.value;
}
