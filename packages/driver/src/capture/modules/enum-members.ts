/** Recognizes the members of a class that serves as an enum, such as `DayOfWeek.MONDAY`, which code compares by identity. */

import { types } from "node:util";
import { isReference } from "@volley/engine/lib/values/plain-object.js";
import { ownValue } from "./package-classes.js";

const CONSTANT_NAME = /^[A-Z][A-Z\d_]*$/;

export interface EnumMember {
  readonly owner: Function;
  readonly name: string;
}

const prototypeToMembers = new WeakMap<object, ReadonlyMap<unknown, EnumMember>>();

/** Returns the static constant of the value's own class that holds the value. */
export function enumMemberOf(value: unknown): EnumMember | undefined {
  const prototype = prototypeOf(value);
  if (prototype === null) return undefined;
  if (!prototypeToMembers.has(prototype)) prototypeToMembers.set(prototype, membersOf(prototype));
  return prototypeToMembers.get(prototype)?.get(value);
}

function membersOf(prototype: object): ReadonlyMap<unknown, EnumMember> {
  const owner = ownValue(prototype, "constructor");
  if (typeof owner !== "function") return new Map();
  const names = Object.getOwnPropertyNames(owner).filter(
    (name) => CONSTANT_NAME.test(name) && prototypeOf(ownValue(owner, name)) === prototype,
  );
  // A single instance may be a singleton, which is created on first use and has state.
  return new Map(names.length < 2 ? [] : names.map((name) => [ownValue(owner, name), { owner, name }]));
}

function prototypeOf(value: unknown): object | null {
  return isReference(value) && !types.isProxy(value) ? Reflect.getPrototypeOf(value) : null;
}
