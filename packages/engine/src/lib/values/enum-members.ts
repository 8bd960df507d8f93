/**
 * Recognizes the members of a class that serves as an enum, such as `DayOfWeek.MONDAY`. Code compares them by identity, so
 * closures and rows refer to them by name.
 */

import { ownValue } from "./own-value.js";
import { isReference } from "./plain-object.js";

/** A static property with another name may be assigned on first use, and would then be missing on executors. */
const CONSTANT_NAME = /^[A-Z]/;
/** A class with such a constant is a kind of value. A reducer may start from the constant, and then needs its own copy. */
const START_VALUE = /^(?:zero|one|empty|identity|initial|origin)$/i;
const COMPARED_WITH_THIS = /\bthis\s*[=!]==\s*[\w$]+\.([\w$]+)/g;

export interface EnumClass {
  readonly owner: Function;
  /** The static properties that hold the members. */
  readonly names: readonly string[];
}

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

function findEnumClass(prototype: object): EnumClass | undefined {
  const owner = ownValue(prototype, "constructor");
  if (typeof owner !== "function") return undefined;
  const constants = Object.keys(owner).filter((name) => {
    const value = ownValue(owner, name);
    return CONSTANT_NAME.test(name) && isReference(value) && Object.getPrototypeOf(value) === prototype;
  });
  // A single instance may be a singleton, which is created on first use and has state.
  const isEnum = constants.length > 1 && !constants.some((name) => START_VALUE.test(name));
  const names = constants.filter((name) => isEnum || comparedNames(prototype).includes(name));
  return names.length === 0 ? undefined : { owner, names };
}

/** Finds the constants that methods recognize, as in `this === Period.ZERO`. */
function comparedNames(prototype: object): (string | undefined)[] {
  return Object.getOwnPropertyNames(prototype)
    .map((key) => ownValue(prototype, key))
    .filter((method) => typeof method === "function")
    .flatMap((method) => [...Function.prototype.toString.call(method).matchAll(COMPARED_WITH_THIS)])
    .map(([, name]) => name);
}
