/** Names a part of an expression's value, such as the field `role` of any element of `users`. */

import type { AnyNode } from "acorn";

/** The step to any element or value of a collection. */
export const ANY_VALUE = Symbol("any value");
/** The step to any key of a Map or a Set. */
export const ANY_KEY = Symbol("any key");

export type Path = readonly (string | number | typeof ANY_VALUE | typeof ANY_KEY)[];

/** The value at `path` in an expression. A promise stands for its result, and a function for the list of its arguments. */
export interface Part {
  readonly node: AnyNode;
  readonly path: Path;
  /** The expression is a promise or an asynchronous iterable. */
  readonly isAwaited?: boolean;
}

export function partsOf(nodes: readonly (AnyNode | null | undefined)[], path: Path): Part[] {
  return nodes.flatMap((node) => (node ? { node, path } : []));
}

/** Whether a step leads to an element of a collection, and not to a property such as `length`. */
export function isElement(step: Path[number] | undefined): boolean {
  return step !== undefined && typeof step !== "string";
}

export function startsWith(path: Path, prefix: Path): boolean {
  return prefix.every((step, index) => step === path[index] || (step === ANY_VALUE && typeof path[index] === "number"));
}
