/** Tells a client, which each task may create for itself on first use, from data, which the driver would miss. */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { ownValue } from "../lib/values/own-value.js";
import { isPlainObject, isReference } from "../lib/values/plain-object.js";
import { originOf } from "./value-origins.js";

/** Plain objects that nest deeper than this, as those with a cycle do, are data. */
const DEPTH_MAX = 4;

/** The tags of the built-in classes whose instances are values, and not services such as an `Intl` formatter. */
const DATA_TAG =
  /^\[object (?:\w*Array(?:Buffer)?|DataView|(?:Weak)?(?:Map|Set)|Date|RegExp|Error|Number|String|Boolean|BigInt|URL|URLSearchParams|Headers|Blob|Temporal\.\w+)\]$/;

/**
 * A client is a function, a promise, a module, a package's object, a built-in service, or a plain object of only those.
 * `isOfProgram` says whether a function or a class is the user's own.
 */
export function isClient(value: unknown, isOfProgram: (code: Function) => boolean, depth = 0): boolean {
  if (!isReference(value)) return false;
  if (typeof value === "function" || types.isProxy(value) || types.isModuleNamespaceObject(value)) return true;
  if (originOf(value) === "shared") return true;
  if (!isPlainObject(value)) {
    const type = ownValue(Object.getPrototypeOf(value), "constructor");
    if (typeof type === "function" && isOfProgram(type)) return false;
    return !DATA_TAG.test(Object.prototype.toString.call(value));
  }
  const members = Object.getOwnPropertyNames(value).map((key) => ownValue(value, key));
  // The exports of a CommonJS module, and many objects of packages, are plain objects with data beside their functions.
  if (members.some((member) => typeof member === "function" && !isOfProgram(member))) return true;
  if (ownValue(value, "__esModule") === true) return true;
  return members.length > 0 && depth < DEPTH_MAX && members.every((member) => isClient(member, isOfProgram, depth + 1));
}
