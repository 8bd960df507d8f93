/** Finds the way from a variable to one of its objects, for a message. It calls no getter and no proxy trap. */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { isReference } from "../lib/values/plain-object.js";
import { Cell } from "./deserialize.js";

/**
 * Returns a path such as `[i].price`, which ends in the member `key` of `target`. It names no index and no key of a Map, so
 * that all tasks report the same. It is empty for the variable itself, and for an object that only a closure holds.
 */
export function pathTo(root: unknown, target: object, key: string | undefined): string {
  const objectToPath = new Map<unknown, string>([[root, ""]]);
  for (const [object, path] of objectToPath) {
    if (object === target) return key === undefined ? path : path + stepOf(target, key);
    if (!isReference(object) || types.isProxy(object) || ArrayBuffer.isView(object)) continue;
    const visit = (member: unknown, step: string) => {
      if (isReference(member) && !objectToPath.has(member)) objectToPath.set(member, path + step);
    };
    if (types.isMap(object)) Map.prototype.forEach.call(object, (member) => visit(member, ".get(key)"));
    for (const name of Object.keys(object))
      visit(Object.getOwnPropertyDescriptor(object, name)?.value, stepOf(object, name));
  }
  return "";
}

function stepOf(holder: object, key: string): string {
  if (holder instanceof Cell) return "";
  if (/^\d+$/.test(key)) return "[i]";
  return /^[A-Za-z_$][\w$]{0,39}$/.test(key) ? `.${key}` : "[key]";
}
