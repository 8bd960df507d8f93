/**
 * Identifies built-in objects by path: `Math.sqrt` is `["Math", "sqrt"]`. The driver and executors agree on the root
 * names. Intrinsics without a global name (the generator prototype, the parent of typed arrays) are obtained from
 * literals.
 *
 * The first step of a path is a root, and later steps are property names. `@@iterator` is a well-known symbol, `get x`
 * and `set x` select an accessor function, and `^` selects the prototype.
 */

import { assert } from "../lib/assert.js";

const INTRINSICS: Readonly<Record<string, () => object>> = {
  "%GeneratorFunction%": () => function* () {}.constructor,
  "%AsyncFunction%": () => (async () => {}).constructor,
  "%AsyncGeneratorFunction%": () => async function* () {}.constructor,
  "%TypedArray%": () => Object.getPrototypeOf(Uint8Array) as object,
  "%IteratorPrototype%": () => Object.getPrototypeOf(Object.getPrototypeOf([][Symbol.iterator]())) as object,
  "%AsyncIteratorPrototype%": () =>
    Object.getPrototypeOf(Object.getPrototypeOf(async function* () {}.prototype)) as object,
  "%ArrayIteratorPrototype%": () => Object.getPrototypeOf([][Symbol.iterator]()) as object,
  "%MapIteratorPrototype%": () => Object.getPrototypeOf(new Map().entries()) as object,
  "%SetIteratorPrototype%": () => Object.getPrototypeOf(new Set().values()) as object,
  "%StringIteratorPrototype%": () => Object.getPrototypeOf(""[Symbol.iterator]()) as object,
  "%RegExpStringIteratorPrototype%": () => Object.getPrototypeOf("".matchAll(/x/g)) as object,
};

export const INTRINSIC_NAMES: readonly string[] = Object.keys(INTRINSICS);

export function intrinsic(name: string): object | undefined {
  return INTRINSICS[name]?.();
}

/** The symbol that `Symbol.<name>` holds, if there is one. */
export function wellKnownSymbol(name: string): symbol | undefined {
  const value = (Symbol as unknown as Record<string, unknown>)[name];
  return typeof value === "symbol" ? value : undefined;
}

/** Returns the value at a path. Fails an assertion if the path does not exist in this process. */
export function resolveGlobalPath(path: readonly string[]): unknown {
  const [root, ...steps] = path;
  assert(root !== undefined, "a global path has a root");
  let value: unknown = root.startsWith("%") ? intrinsic(root) : (globalThis as Record<string, unknown>)[root];
  for (const step of steps) value = follow(value, step, path);
  return value;
}

function follow(value: unknown, step: string, path: readonly string[]): unknown {
  assert(value !== undefined && value !== null, `${path.join(".")} exists in this process`);
  if (step === "^") return Object.getPrototypeOf(value);
  if (step.startsWith("get ") || step.startsWith("set ")) {
    const descriptor = Object.getOwnPropertyDescriptor(value, stepKey(step.slice(4)));
    return step.startsWith("get ") ? descriptor?.get : descriptor?.set;
  }
  return (value as Record<PropertyKey, unknown>)[stepKey(step)];
}

function stepKey(step: string): PropertyKey {
  if (!step.startsWith("@@")) return step;
  return wellKnownSymbol(step.slice(2)) ?? step;
}
