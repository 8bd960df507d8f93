/**
 * Detects changes to built-in objects. They persist in a thread, so a method that one job adds to Array.prototype would
 * be visible to the next. Freezing the intrinsics would silently break user code, so they are compared with a snapshot
 * instead, and a slot whose intrinsics have changed is replaced between jobs.
 */

const NAMES = [
  "Object",
  "Function",
  "Array",
  "String",
  "Number",
  "Boolean",
  "Symbol",
  "BigInt",
  "Date",
  "RegExp",
  "Map",
  "Set",
  "WeakMap",
  "WeakSet",
  "Promise",
  "Proxy",
  "Reflect",
  "Math",
  "JSON",
  "Atomics",
  "Error",
  "TypeError",
  "RangeError",
  "SyntaxError",
  "ArrayBuffer",
  "SharedArrayBuffer",
  "DataView",
  "Int8Array",
  "Uint8Array",
  "Uint8ClampedArray",
  "Int16Array",
  "Uint16Array",
  "Int32Array",
  "Uint32Array",
  "Float32Array",
  "Float64Array",
  "BigInt64Array",
  "BigUint64Array",
  "WeakRef",
  "Intl",
  "console",
  "process",
  "Buffer",
  "TextDecoder",
  "TextEncoder",
  "URL",
  "structuredClone",
  "queueMicrotask",
  "setImmediate",
  "setTimeout",
  "clearTimeout",
] as const;

/** Returns the intrinsics that have no global name but that loops, spreads and typed arrays depend on. */
function hiddenIntrinsics(): readonly { readonly name: string; readonly object: object }[] {
  const { getPrototypeOf } = Object;
  const typedArray = getPrototypeOf(Int8Array) as { prototype: object };
  const arrayIterator = getPrototypeOf([][Symbol.iterator]()) as object;
  const generators = getPrototypeOf(function* () {}) as { prototype: object };
  return [
    { name: "%TypedArray%", object: typedArray },
    { name: "%TypedArray%.prototype", object: typedArray.prototype },
    { name: "%ArrayIterator%.prototype", object: arrayIterator },
    { name: "%Iterator%.prototype", object: getPrototypeOf(arrayIterator) as object },
    { name: "%MapIterator%.prototype", object: getPrototypeOf(new Map().entries()) as object },
    { name: "%SetIterator%.prototype", object: getPrototypeOf(new Set().values()) as object },
    { name: "%StringIterator%.prototype", object: getPrototypeOf(""[Symbol.iterator]()) as object },
    { name: "%Generator%.prototype", object: generators.prototype },
  ];
}

interface Snapshot {
  readonly name: string;
  readonly object: object;
  readonly keys: readonly PropertyKey[];
  readonly values: readonly unknown[];
}

const { ownKeys, getOwnPropertyDescriptor } = Reflect;
const isSame = Object.is;

/**
 * Snapshots the intrinsics and returns a check that yields the name of one that has since changed, or undefined. The
 * check takes tens of microseconds. It relies on nothing that user code can modify: no iterators, and only functions
 * captured in advance.
 */
export function watchIntrinsics(): () => string | undefined {
  const global = globalThis as unknown as Record<string, unknown>;
  const snapshots: Snapshot[] = [];
  const roots = NAMES.map((name) => ({ name, value: global[name] }));
  for (const { name, value } of roots) {
    if (name !== "process") snapshots.push(snapshot(name, value as object));
    const prototype = typeof value === "function" ? (value.prototype as object | undefined) : undefined;
    if (prototype !== undefined) snapshots.push(snapshot(`${name}.prototype`, prototype));
  }
  for (const { name, object } of hiddenIntrinsics()) snapshots.push(snapshot(name, object));
  return () => {
    for (let index = 0; index < roots.length; index++) {
      const { name, value } = roots[index]!;
      if (global[name] !== value) return name;
    }
    for (let index = 0; index < snapshots.length; index++) {
      const changed = changeOf(snapshots[index]!);
      if (changed !== undefined) return changed;
    }
    return undefined;
  };
}

function snapshot(name: string, object: object): Snapshot {
  const keys = ownKeys(object);
  return { name, object, keys, values: keys.map((key) => valueOf(object, key)) };
}

function valueOf(object: object, key: PropertyKey): unknown {
  const property = getOwnPropertyDescriptor(object, key);
  return property?.value ?? property?.get;
}

function changeOf(before: Snapshot): string | undefined {
  const keys = ownKeys(before.object);
  if (keys.length !== before.keys.length) return before.name;
  for (let index = 0; index < keys.length; index++) {
    const key = before.keys[index]!;
    if (!isSame(valueOf(before.object, key), before.values[index])) return `${before.name}.${String(key)}`;
  }
  return undefined;
}
