import { nanosecondsOf } from "@volley/engine/lib/values/exact-dates.js";

/**
 * Test helper that describes where two values differ, or returns undefined if one is an exact copy of the other. It is
 * stricter than deepStrictEqual: it compares property order, holes, -0, invalid Dates and shared references.
 */
export function valueDifference(a: unknown, b: unknown): string | undefined {
  const aToB = new Map<object, object>();
  const bToA = new Map<object, object>();
  const work: [unknown, unknown, string][] = [[a, b, "value"]];
  for (let next = work.pop(); next !== undefined; next = work.pop()) {
    const [left, right, path] = next;
    if (typeof left !== "object" || left === null || typeof right !== "object" || right === null) {
      if (!Object.is(left, right)) return `${path}: ${String(left)} and ${String(right)}`;
      continue;
    }
    if (aToB.has(left) || bToA.has(right)) {
      if (aToB.get(left) !== right || bToA.get(right) !== left) return `${path}: shared in one, not in the other`;
      continue;
    }
    aToB.set(left, right);
    bToA.set(right, left);
    if (Object.getPrototypeOf(left) !== Object.getPrototypeOf(right)) return `${path}: of different classes`;
    if (internals(left) !== internals(right)) return `${path}: ${internals(left)} and ${internals(right)}`;
    const names = ownNames(left);
    if (described(left, names) !== described(right, ownNames(right)))
      return `${path}: properties ${described(left, names)} and ${described(right, ownNames(right))}`;
    for (const name of names) work.push([Reflect.get(left, name), Reflect.get(right, name), `${path}.${String(name)}`]);
    if (left instanceof Map || left instanceof Set)
      work.push([contents(left), contents(right as never), `${path} contents`]);
  }
  return undefined;
}

function contents(value: Map<unknown, unknown> | Set<unknown>): unknown[] {
  return value instanceof Map ? [...Map.prototype.entries.call(value)].flat(1) : [...Set.prototype.values.call(value)];
}

function ownNames(value: object): (string | symbol)[] {
  const keys = Reflect.ownKeys(value);
  return ArrayBuffer.isView(value) ? keys.slice((value as Uint8Array).length) : keys;
}

/** The keys in order, each with its enumerability. */
function described(value: object, names: readonly (string | symbol)[]): string {
  const isEnumerable = (name: string | symbol) => Object.prototype.propertyIsEnumerable.call(value, name);
  return JSON.stringify(names.map((name) => (isEnumerable(name) ? String(name) : { hidden: String(name) })));
}

/** Describes an object's internal state, which is not visible in its properties. */
function internals(value: object): string {
  if (Array.isArray(value)) return `array of ${value.length}`;
  if (value instanceof Date) return `date ${Date.prototype.getTime.call(value)} ${nanosecondsOf(value)}`;
  if (value instanceof RegExp) return `${RegExp.prototype.toString.call(value)} at ${value.lastIndex}`;
  if (String(Reflect.get(value, Symbol.toStringTag)).startsWith("Temporal.")) return String(value);
  if (value instanceof URL) return value.href;
  if (value instanceof Number || value instanceof String || value instanceof Boolean || value instanceof BigInt)
    return `boxed ${typeof value.valueOf()} ${Object.is(value.valueOf(), -0) ? "-0" : value.valueOf()}`;
  if (ArrayBuffer.isView(value))
    return `bytes ${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join()}`;
  if (value instanceof ArrayBuffer) return `bytes ${new Uint8Array(value).join()}`;
  return "";
}
