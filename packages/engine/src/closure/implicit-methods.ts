/**
 * The methods that the language calls by itself. If the driver's program has changed them on a built-in object, every task
 * installs them. They are removed between jobs, so that the slot does not count as modified and need not be replaced.
 */

export const IMPLICIT_METHODS: readonly string[] = ["toJSON", "toString", "valueOf", "toISOString", "toLocaleString"];

interface Original {
  readonly holder: object;
  readonly key: string;
  readonly property: PropertyDescriptor | undefined;
}

let originals: Original[] = [];
const { defineProperty, deleteProperty } = Reflect;

/** Called before a closure defines a property of a built-in object. */
export function rememberImplicitMethod(holder: object, key: unknown): void {
  if (typeof key !== "string" || !IMPLICIT_METHODS.includes(key)) return;
  if (originals.some((one) => one.holder === holder && one.key === key)) return;
  originals.push({ holder, key, property: Object.getOwnPropertyDescriptor(holder, key) });
}

/** Undoes what closures have installed. Avoids iterators, which a task may have modified. */
export function restoreImplicitMethods(): void {
  for (let index = 0; index < originals.length; index++) {
    const { holder, key, property } = originals[index] as Original;
    if (property === undefined) deleteProperty(holder, key);
    else defineProperty(holder, key, property);
  }
  originals = [];
}

/** Makes the current methods the ones to restore. */
export function keepImplicitMethods(): void {
  originals = [];
}
