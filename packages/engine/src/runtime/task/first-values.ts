/** Tells a field that keeps data from a row, such as a parser's header, from one that an instance computes on first use. */

// biome-ignore lint/correctness/noNodejsModules: these are pure tests, which unlike `instanceof` ignore the prototype
import { types } from "node:util";
import { carriedState } from "../../analysis/carried-state.js";
import { analyzeFunction } from "../../analysis/function-analysis.js";
import { fieldsStoredByClass, fieldsStoredByMethod } from "../../analysis/stored-arguments.js";
import { privateValueOf } from "../../closure/deserialize-classes.js";
import { originOf } from "../../closure/value-origins.js";
import { ownValue } from "../../lib/values/own-value.js";
import { isPlainObject } from "../../lib/values/plain-object.js";

interface Fields {
  readonly stored: string[];
  readonly carried: string[];
}

const prototypeToFields = new WeakMap<object, Fields>();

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
  return isInField(instance, value, "stored");
}

/** Whether `value` is in a field of an instance or a class through which one call affects the results of later ones. */
export function isCarriedField(holder: object, value: unknown): boolean {
  if (typeof holder !== "function") return isInField(holder, value, "carried");
  return carriedFieldsOf(sourceOf(holder)).some((field) => Object.is(fieldValue(holder, holder, field), value));
}

function isInField(instance: object, value: unknown, kind: keyof Fields): boolean {
  let prototype: object | null = Object.getPrototypeOf(instance);
  while (prototype !== null && !types.isProxy(prototype)) {
    const type = ownValue(prototype, "constructor");
    if (fieldsOf(prototype)[kind].some((field) => Object.is(fieldValue(instance, type, field), value))) return true;
    prototype = Object.getPrototypeOf(prototype);
  }
  return false;
}

function fieldValue(holder: object, type: unknown, field: string): unknown {
  return field.startsWith("#") ? privateValueOf(holder, type, field) : ownValue(holder, field);
}

function fieldsOf(prototype: object): Fields {
  const known = prototypeToFields.get(prototype);
  if (known !== undefined) return known;
  const fields: Fields = { stored: [], carried: [] };
  for (const name of Object.getOwnPropertyNames(prototype)) {
    const member = ownValue(prototype, name);
    if (typeof member !== "function") continue;
    const source = sourceOf(member);
    fields.stored.push(...(name === "constructor" ? fieldsStoredByClass(source) : fieldsStoredByMethod(source)));
    fields.carried.push(...carriedFieldsOf(source));
  }
  prototypeToFields.set(prototype, fields);
  return fields;
}

const sourceOf = (fn: Function) => Function.prototype.toString.call(fn);
const carriedFieldsOf = (source: string) => carriedState(analyzeFunction(source)).fields;
