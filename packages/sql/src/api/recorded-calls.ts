/** Records the calls that build a query, for described-calls.ts. A new method of a class needs no registration. */

import { copyOfData } from "volley/schema";
import { setCall } from "../execution/described-calls.js";
import { Identifier } from "./identifier.js";

type Method = (this: object, ...args: unknown[]) => unknown;
type Class = abstract new (...args: never[]) => object;

/** Users call none of these but `transform`, whose result has been recorded by the calls in its function. */
const UNRECORDED = new Set(["constructor", "derive", "combine", "group", "create", "otherSide", "run", "transform"]);

const classes: Class[] = [];
/** A callback is described by the columns that it has returned, because its text lacks the values that it captures. */
const callbackToResult = new WeakMap<object, unknown>();
let runningCallbacks = 0;

/** Records each call of a method of these classes that returns a new instance of any of them. */
export function recordMethods(...given: Class[]): void {
  classes.push(...given);
  for (const { prototype } of given) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      if (typeof value === "function" && !UNRECORDED.has(name))
        Object.defineProperty(prototype, name, { value: recording(value as Method, name) });
    }
  }
}

function recording(method: Method, name: string): Method {
  function call(this: object, ...args: unknown[]): unknown {
    const result = method.apply(this, args);
    const part = partOf(result);
    const given = [this, ...args];
    const isNew = part !== undefined && given.every((value) => partOf(value) !== part);
    const isKnown = args.every((value) => typeof value !== "function" || callbackToResult.has(value));
    if (isNew && isKnown) recordCall(part, name, given);
    return result;
  }
  return Object.defineProperties(call, { name: { value: name }, length: { value: method.length } });
}

/** Calls a function of the columns that the user has passed to a method, and returns its result. */
export function callBack(callback: CallableFunction, ...columns: object[]): unknown {
  runningCallbacks++;
  try {
    const result: unknown = callback(...columns);
    callbackToResult.set(callback, result);
    return result;
  } finally {
    runningCallbacks--;
  }
}

export function isInCallback(): boolean {
  return runningCallbacks > 0;
}

/** Records that a call with these arguments has returned `result`, and returns that. It copies them, as they may change. */
export function recordCall<T extends object>(result: T, name: string, args: readonly unknown[]): T {
  const parts: object[] = [];
  const describeItem = (value: unknown) => {
    const part = partOf(value);
    if (part !== undefined) return ["part", parts.push(part)];
    if (value instanceof Identifier) return ["identifier", value.sql];
    return typeof value === "object" ? ["data", copyOfData(value)] : value;
  };
  // Columns are arguments, or the members of a list or of an object.
  const describe = (value: unknown) => {
    if (Array.isArray(value)) return ["list", value.map(describeItem)];
    if (!isPlainObject(value)) return describeItem(value);
    return ["object", Object.entries(value).map(([key, member]) => [key, describeItem(member)])];
  };
  const data = args.map((value) => describe(typeof value === "function" ? callbackToResult.get(value) : value));
  setCall(result, { name, data, parts });
  return result;
}

/** A DataFrame and a column stand for their nodes. */
function partOf(value: unknown): object | undefined {
  if (typeof value !== "object" || value === null || !classes.some((type) => value instanceof type)) return undefined;
  return "node" in value ? (value.node as object) : value;
}

function isPlainObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value));
}
