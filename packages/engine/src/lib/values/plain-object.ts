/** Whether the value was created by an object literal, in any realm, or by `Object.create(null)`. */
export function isPlainObject(value: object): value is Record<string, unknown> {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype) return true;
  // A result of `JSON.rawJSON` has no prototype either, but a copy of its one property would no longer be raw.
  if (prototype === null) return !JSON.isRawJSON(value);
  return Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, "isPrototypeOf");
}

/** Whether the value is a Uint8Array or a Buffer, of any realm. */
export function isBytes(value: object): value is Uint8Array {
  return ArrayBuffer.isView(value) && (value as Uint8Array)[Symbol.toStringTag] === "Uint8Array";
}

/** Whether the value is a Date of any realm. */
export function isDate(value: object): value is Date {
  if (value instanceof Date) return true;
  return Object.prototype.toString.call(value) === "[object Date]" && typeof (value as Date).getTime === "function";
}

/** Whether the value is an object or a function. */
export function isReference(value: unknown): value is object {
  return typeof value === "function" || (typeof value === "object" && value !== null);
}

/** Whether the value is an object other than a function. */
export function isObject(value: unknown): value is Readonly<Record<PropertyKey, unknown>> {
  return typeof value === "object" && value !== null;
}
