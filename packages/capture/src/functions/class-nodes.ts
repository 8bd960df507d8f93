/** Matches the members in a class's source, including computed and static ones, to the class at run time. */

import { MEMBER } from "@volley/engine/closure/envelope-format.js";
import type { ClassMember, ClassOutline } from "../factories/class-source.js";

/** A function defined by the class's source: the value, getter or setter of `holder[key]`. */
export interface SourceMember {
  readonly fn: Function;
  readonly key: PropertyKey;
  readonly which: number;
  readonly isStatic: boolean;
  readonly member: ClassMember;
}

/**
 * Finds the function for each member of the class. A computed name cannot be evaluated again, so its key is found by
 * looking for the function with the member's source text.
 */
export function sourceMembers(constructor: Function, outline: ClassOutline): SourceMember[] {
  const found: SourceMember[] = [];
  const taken = new Set<Function>();
  for (const member of outline.members) {
    if (member.isPrivate || member.kind === "constructor" || member.kind === "field" || member.kind === "staticBlock")
      continue;
    const holder = member.isStatic ? constructor : (constructor.prototype as object);
    const keys: readonly PropertyKey[] = member.name === undefined ? Reflect.ownKeys(holder) : [member.name];
    for (const key of keys) {
      const which = member.kind === "method" ? MEMBER.value : member.kind === "get" ? MEMBER.get : MEMBER.set;
      const fn = functionAt(holder, key, which);
      if (fn === undefined || taken.has(fn) || Function.prototype.toString.call(fn) !== member.functionSource) continue;
      taken.add(fn);
      found.push({ fn, key, which, isStatic: member.isStatic, member });
      break;
    }
  }
  return found;
}

function functionAt(holder: object, key: PropertyKey, which: number): Function | undefined {
  const descriptor = Object.getOwnPropertyDescriptor(holder, key);
  const fn: unknown =
    which === MEMBER.value ? descriptor?.value : which === MEMBER.get ? descriptor?.get : descriptor?.set;
  return typeof fn === "function" ? fn : undefined;
}

/** True if a property is exactly as the class definition creates it, so it does not need to be restored. */
export function isUnchanged(
  holder: object,
  key: PropertyKey,
  members: readonly SourceMember[],
  isStatic: boolean,
): boolean {
  const descriptor = Object.getOwnPropertyDescriptor(holder, key);
  if (descriptor === undefined || descriptor.enumerable === true || descriptor.configurable !== true) return false;
  const own = members.filter((member) => member.key === key && member.isStatic === isStatic).map(({ fn }) => fn);
  const functions = [descriptor.value, descriptor.get, descriptor.set].filter((fn) => fn !== undefined);
  return functions.length > 0 && functions.every((fn) => own.includes(fn as Function));
}

export function parentOf(constructor: Function): object | null {
  const parent = Object.getPrototypeOf(constructor) as object;
  // `extends null` leaves Function.prototype as the parent of the class itself.
  return parent === Function.prototype && Object.getPrototypeOf(constructor.prototype) === null ? null : parent;
}

export function isFunctionPrototype(prototype: object): boolean {
  return (
    Object.hasOwn(prototype, "constructor") &&
    (prototype === Function.prototype ||
      /^(Async)?(Generator)?Function$/.test((prototype.constructor as Function).name))
  );
}
