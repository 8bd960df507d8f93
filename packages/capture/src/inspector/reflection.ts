/** Questions about values that need no inspector, and that call no getter. */

export function isNative(fn: Function): boolean {
  return Function.prototype.toString.call(fn).endsWith("{ [native code] }");
}

/** Whether a function is meant to create instances: it is written as a class, or its prototype has methods. */
export function isClass(value: unknown): value is Function {
  if (typeof value !== "function" || isNative(value)) return false;
  const prototype: unknown = Object.getOwnPropertyDescriptor(value, "prototype")?.value;
  if (typeof prototype !== "object" || prototype === null) return false;
  // A constructor without methods is recognized by its capitalized name.
  if (/^(class\b|function [A-Z])/.test(Function.prototype.toString.call(value))) return true;
  const isOwn = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value === value;
  const inherits = Object.getPrototypeOf(prototype) !== Object.prototype;
  return Reflect.ownKeys(prototype).length > (isOwn ? 1 : 0) || (isOwn && inherits);
}

/** Finds an own or inherited property. */
export function descriptorOf(value: object, name: string): PropertyDescriptor | undefined {
  for (let at: object | null = value; at !== null; at = Object.getPrototypeOf(at) as object | null) {
    const descriptor = Object.getOwnPropertyDescriptor(at, name);
    if (descriptor !== undefined) return descriptor;
  }
  return undefined;
}

/** A variable in its temporal dead zone reads as undefined. Newer versions of V8 throw instead. */
export function readVariable(scope: Readonly<Record<string, unknown>>, name: string): unknown {
  try {
    return scope[name];
  } catch (error) {
    if (error instanceof ReferenceError) return undefined;
    throw error;
  }
}
