/**
 * Recognizes the members of a class that serves as an enum, such as `DayOfWeek.MONDAY`. Code compares them by identity, so
 * closures and rows refer to them by name.
 */

import { RUNNING_TASK_IO } from "../task-warnings.js";
import { ownValue } from "./own-value.js";
import { isReference } from "./plain-object.js";

/** A static property with another name may be assigned on first use, and would then be missing on executors. */
const CONSTANT_NAME = /^[A-Z]/;
/** A class with such a constant is a kind of number, whose instances are compared by value. */
const NEUTRAL_ELEMENT = /^(?:zero|identity)$/i;
/** Matches `this.x += dx` and similar updates, as in a mutable vector. Rows must not share the constants of its class. */
const UPDATES_THIS = /\bthis\.([#\w$]+)\s*(?:[-+*/]=|\+\+|=\s*this\.\1\s*[-+*/])/;
/** Matches a method that writes to its object and then returns it, as those of an accumulator do. */
const WRITES_AND_RETURNS_THIS = /\bthis\.[#\w$.[\]]+\s*(?:[-+*/|&]?=[^=]|\.(?:push|add|set)\().*\breturn this\s*[;}]/s;
const ASSIGNED_FIELD = /\bthis\.([\w$]+)\s*(?:\?\?|\|\|)?=[^=]/g;
const COMPARED_WITH_THIS = /\bthis\s*[=!]==\s*[\w$]+\.([\w$]+)/g;

export interface EnumClass {
  readonly owner: Function;
  /** The static properties that hold the members. */
  readonly names: readonly string[];
}

const thread = globalThis as { [RUNNING_TASK_IO]?: { state: { hooks: { onEnumMember?(member: object): void } } } };
const prototypeToEnum = new WeakMap<object, EnumClass | undefined>();

/** Returns the class with this prototype, if it has members. */
export function enumClassOf(prototype: object | null): EnumClass | undefined {
  if (prototype === null) return undefined;
  if (!prototypeToEnum.has(prototype)) prototypeToEnum.set(prototype, findEnumClass(prototype));
  return prototypeToEnum.get(prototype);
}

/** Returns the name of the member that is this value. */
export function enumNameOf(value: unknown, prototype: object | null): string | undefined {
  const found = enumClassOf(prototype);
  return found?.names.find((name) => Reflect.get(found.owner, name) === value);
}

/** Call it when a row gets a member instead of a copy, so that the running task warns if it modifies the member. */
export function shareEnumMember(member: object): object {
  thread[RUNNING_TASK_IO]?.state.hooks.onEnumMember?.(member);
  return member;
}

function findEnumClass(prototype: object): EnumClass | undefined {
  const owner = ownValue(prototype, "constructor");
  if (typeof owner !== "function") return undefined;
  const constants = Object.keys(owner).filter((name) => {
    const value = ownValue(owner, name);
    return CONSTANT_NAME.test(name) && isReference(value) && Object.getPrototypeOf(value) === prototype;
  });
  // A single instance may be a singleton, which is created on first use and has state.
  const isEnum = constants.length > 1 && !constants.some((name) => NEUTRAL_ELEMENT.test(name)) && !isMutable(prototype);
  const names = constants.filter((name) => isEnum || comparedNames(prototype).includes(name));
  return names.length === 0 ? undefined : { owner, names };
}

function isMutable(prototype: object): boolean {
  return methodSources(prototype).some((source) => UPDATES_THIS.test(source) || WRITES_AND_RETURNS_THIS.test(source));
}

/** Finds the constants that methods recognize, as in `this === Period.ZERO`. */
function comparedNames(prototype: object): (string | undefined)[] {
  return matchesInMethods(prototype, COMPARED_WITH_THIS);
}

/** Returns the fields of a member that hold a value. */
export function filledFields(member: object): string[] {
  return Object.getOwnPropertyNames(member).filter((key) => (ownValue(member, key) ?? null) !== null);
}

/** Whether the member's own methods assign a field, as they do if they compute it on first use. */
export function isLazyField(member: object, key: string): boolean {
  return matchesInMethods(Object.getPrototypeOf(member), ASSIGNED_FIELD).includes(key);
}

function matchesInMethods(prototype: object, pattern: RegExp): (string | undefined)[] {
  return methodSources(prototype).flatMap((source) => Array.from(source.matchAll(pattern), ([, name]) => name));
}

/** Returns the sources of the methods and the getters, including inherited ones. */
function methodSources(prototype: object | null): string[] {
  if (prototype === null || prototype === Object.prototype) return [];
  const sources = Object.entries(Object.getOwnPropertyDescriptors(prototype))
    .filter(([key]) => key !== "constructor")
    .map(([, property]) => property.get ?? property.value)
    .filter((method) => typeof method === "function")
    .map((method) => Function.prototype.toString.call(method));
  return [...sources, ...methodSources(Object.getPrototypeOf(prototype))];
}
