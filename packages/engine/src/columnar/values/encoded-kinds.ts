/** Type checks and helpers shared by the value and column encoders. */

/** Whether `prototype` is the same built-in as `expected`, but from another realm. */
export function isForeignBuiltin(prototype: object, expected: object): boolean {
  const constructor = prototype.constructor as Function | undefined;
  const name = (expected as { constructor: Function }).constructor.name;
  return (
    typeof constructor === "function" &&
    constructor.name === name &&
    /\[native code\]/.test(Function.prototype.toString.call(constructor))
  );
}

export function unbox(value: object): unknown {
  if (value instanceof Number) return Number.prototype.valueOf.call(value);
  if (value instanceof String) return String.prototype.valueOf.call(value);
  if (value instanceof Boolean) return Boolean.prototype.valueOf.call(value);
  return BigInt.prototype.valueOf.call(value as never);
}

/**
 * Whether a value can be written without the encoder's stack. Containers need the stack, and so do values that may be
 * rejected, because it provides their path.
 */
export function isLeaf(value: unknown): boolean {
  const type = typeof value;
  return type === "string" || type === "number" || type === "boolean" || value === null || value === undefined;
}

export function hasHoles(array: readonly unknown[]): boolean {
  for (let index = 0; index < array.length; index++) {
    if (array[index] === undefined && !(index in array)) return true;
  }
  return false;
}

export function isNumbers(value: readonly unknown[]): value is readonly number[] {
  for (let i = 0; i < value.length; i++) {
    if (typeof value[i] !== "number") return false;
  }
  return true;
}

export function isInt32(value: number): boolean {
  return (value | 0) === value && (value !== 0 || 1 / value > 0);
}

export function zigzag(value: number): number {
  return ((value << 1) ^ (value >> 31)) >>> 0;
}
