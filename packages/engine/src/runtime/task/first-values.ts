/** Tells a field that keeps data from a row, such as a parser's header, from one that an instance computes on first use. */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { fieldsStoringArguments } from "../../analysis/stored-arguments.js";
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

/** Whether `value` is in a public field that a method of the instance derives from its arguments. */
export function isStoredArgument(instance: object, value: unknown): boolean {
  return fieldsOf(Object.getPrototypeOf(instance)).some((field) => Object.is(ownValue(instance, field), value));
}

function fieldsOf(prototype: object | null): readonly string[] {
  if (prototype === null || types.isProxy(prototype)) return [];
  const known = prototypeToFields.get(prototype);
  if (known !== undefined) return known;
  const sources = Object.getOwnPropertyNames(prototype)
    .filter((name) => name !== "constructor")
    .map((name) => ownValue(prototype, name))
    .filter((method) => typeof method === "function")
    .map((method) => Function.prototype.toString.call(method));
  const fields = [...sources.flatMap(fieldsStoringArguments), ...fieldsOf(Object.getPrototypeOf(prototype))];
  prototypeToFields.set(prototype, fields);
  return fields;
}
