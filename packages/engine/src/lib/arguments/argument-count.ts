/**
 * Rejects surplus arguments to public methods. JavaScript drops them silently, so a call written for another API, such as
 * `sortByKey(options, 4)` or `count((row) => row.ok)`, would otherwise return an answer to a different question.
 *
 * The limit is read from the method's own parameter list, so a new method needs no registration.
 */

import { type FunctionExpression, type ObjectExpression, type Property, parseExpressionAt } from "acorn";
import { VolleyError } from "../errors.js";

type Method = (this: unknown, ...args: unknown[]) => unknown;

/** The language decides which arguments these get: `JSON.stringify` passes the property name to `toJSON`. */
const UNCHECKED = new Set(["constructor", "toJSON"]);

/** Throws INVALID_ARGUMENT if there are more than `max` arguments. Trailing `undefined` counts as omitted. */
export function requireArgumentCount(args: readonly unknown[], max: number, method: string): void {
  const given = args.findLastIndex((arg) => arg !== undefined) + 1;
  if (given <= max) return;
  const limit = max === 0 ? "no arguments" : `at most ${max} argument${max === 1 ? "" : "s"}`;
  throw new VolleyError("INVALID_ARGUMENT", `${method} takes ${limit}, but was called with ${given}`);
}

/**
 * Makes the instance and static methods that a class declares fail with INVALID_ARGUMENT when they get more arguments
 * than they have parameters. Async methods reject, and other methods throw. A method with a rest parameter must check
 * its own arguments.
 */
export function rejectSurplusArguments(...classes: readonly { readonly prototype: object }[]): void {
  for (const owner of classes.flatMap((type) => [type, type.prototype])) checkMethods(owner);
}

/**
 * Like `rejectSurplusArguments`, for a class, an object with methods, or a function. It changes and returns a class or an
 * object, and returns a replacement for a function.
 */
export function withArgumentCheck<T extends object>(target: T): T {
  if (typeof target !== "function") checkMethods(target);
  else if (isClass(target)) rejectSurplusArguments(target);
  else return checked(target as Method, (target as Method).name, true) as T;
  return target;
}

function isClass(value: object): boolean {
  return /^class\b/.test(Function.prototype.toString.call(value));
}

function checkMethods(owner: object): void {
  for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
    if (typeof value === "function" && !UNCHECKED.has(name))
      Object.defineProperty(owner, name, { value: checked(value as Method, name) });
  }
}

/** Whether the arguments are those that `Array.prototype.map` passes, as in `values.map(lit)`. */
function isArrayCallback([item, index, array, ...others]: readonly unknown[]): boolean {
  return others.length === 0 && typeof index === "number" && Array.isArray(array) && Object.is(array[index], item);
}

function checked(method: Method, name: string, mayBeCallback = false): Method {
  const { length } = method;
  let max: number | undefined;
  function call(this: unknown, ...args: unknown[]): unknown {
    // `length` excludes parameters with defaults, so only a longer call needs the exact count.
    if (args.length > length && !(mayBeCallback && isArrayCallback(args))) {
      max ??= parameterCount(method);
      try {
        requireArgumentCount(args, max, name);
      } catch (error) {
        if (Object.prototype.toString.call(method) === "[object AsyncFunction]") return Promise.reject(error);
        throw error;
      }
    }
    return method.apply(this, args);
  }
  return Object.defineProperties(call, { name: { value: name }, length: { value: length } });
}

/** The number of declared parameters, including those with defaults; Infinity if there is a rest parameter. */
function parameterCount(method: Method): number {
  const source = Function.prototype.toString.call(method);
  const options = { ecmaVersion: "latest", sourceType: "module", checkPrivateFields: false } as const;
  const isExpression = /^(async\s*)?(function\b|\(|[\w$]+\s*=>)/.test(source);
  const object = parseExpressionAt(`{${isExpression ? "name:" : ""}${source}}`, 0, options) as ObjectExpression;
  const { params } = (object.properties[0] as Property).value as FunctionExpression;
  return params.at(-1)?.type === "RestElement" ? Number.POSITIVE_INFINITY : params.length;
}
