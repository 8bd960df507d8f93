/** Tells a field that keeps data from a row, such as a parser's header, from one that an instance computes on first use. */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { fieldsStoredByClass, fieldsStoredByMethod } from "../../analysis/stored-arguments.js";
import { privateValueOf } from "../../closure/deserialize-classes.js";
import { originOf } from "../../closure/value-origins.js";
import { ownValue } from "../../lib/values/own-value.js";
import { isPlainObject } from "../../lib/values/plain-object.js";

const prototypeToFields = new WeakMap<object, readonly string[]>();

/** Whether a value is data or an instance of the program's own class, and not a tool such as a client or a pattern. */
export function isData(value: unknown): boolean {
  if (typeof value !== "object" || value === null) return typeof value !== "function";
  if (types.isProxy(value)) return false;
  const type = ownValue(Object.getPrototypeOf(value), "constructor");
  if (typeof type === "function" && originOf(type) === "program") return true;
  return (
    Array.isArray(value) || isPlainObject(value) || types.isMap(value) || types.isSet(value) || types.isDate(value)
  );
}

/** Whether `value` is in a field that a method of the instance derives from its arguments. */
export function isStoredArgument(instance: object, value: unknown): boolean {
  let prototype: object | null = Object.getPrototypeOf(instance);
  while (prototype !== null && !types.isProxy(prototype)) {
    const type = ownValue(prototype, "constructor");
    for (const field of fieldsOf(prototype)) {
      const stored = field.startsWith("#") ? privateValueOf(instance, type, field) : ownValue(instance, field);
      if (Object.is(stored, value)) return true;
    }
    prototype = Object.getPrototypeOf(prototype);
  }
  return false;
}

function fieldsOf(prototype: object): readonly string[] {
  const known = prototypeToFields.get(prototype);
  if (known !== undefined) return known;
  const fields = Object.getOwnPropertyNames(prototype).flatMap((name) => {
    const member = ownValue(prototype, name);
    if (typeof member !== "function") return [];
    const source = Function.prototype.toString.call(member);
    return name === "constructor" ? fieldsStoredByClass(source) : fieldsStoredByMethod(source);
  });
  prototypeToFields.set(prototype, fields);
  return fields;
}
