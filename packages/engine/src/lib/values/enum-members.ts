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
const UPDATES_THIS =
  /\bthis\.([#\w$]+)\s*(?:[-+*/]=|\+\+|\.push\(|=\s*this\.\1\s*[-+*/]|=\s*Math\.m(?:in|ax)\(this\.\1)/;
const COMPARED_WITH_THIS = /\bthis\s*[=!]==\s*[\w$]+\.([\w$]+)/g;

export interface EnumClass {
  readonly owner: Function;
  /** The static properties that hold the members. */
  readonly names: readonly string[];
}

const thread = globalThis as { [RUNNING_TASK_IO]?: { onEnumMember?: ((member: object) => void) | undefined } };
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
  thread[RUNNING_TASK_IO]?.onEnumMember?.(member);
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
  const methods = Object.getOwnPropertyNames(prototype).filter((key) => key !== "constructor");
  return sourcesOf(prototype, methods).some((source) => UPDATES_THIS.test(source));
}

/** Finds the constants that methods recognize, as in `this === Period.ZERO`. */
function comparedNames(prototype: object): (string | undefined)[] {
  return sourcesOf(prototype, Object.getOwnPropertyNames(prototype))
    .flatMap((source) => [...source.matchAll(COMPARED_WITH_THIS)])
    .map(([, name]) => name);
}

function sourcesOf(prototype: object, keys: readonly string[]): string[] {
  return keys
    .map((key) => ownValue(prototype, key))
    .filter((method) => typeof method === "function")
    .map((method) => Function.prototype.toString.call(method));
}
