/** Finds the parts of its state that a reducer visibly modifies. It does not follow calls or variables. */

import type { AnyNode } from "acorn";
import { MUTATORS } from "../lib/values/mutators.js";
import type { ValueInfo } from "./function-info.js";
import type { FunctionTree } from "./function-tree.js";
import { keyOf, nameOf } from "./member-names.js";

/** The keys that lead from a value to one of its parts. */
export type KeyPath = readonly (string | number)[];

/**
 * Returns the distinct paths from the first argument of the functions to the objects that they modify.
 * For `a.color.red += b.color.red`, the path is `["color"]`.
 */
export function writtenPaths(reducers: readonly ValueInfo[]): KeyPath[] {
  const textToPath = new Map<string, KeyPath>();
  for (const reducer of reducers) {
    const tree = reducer.kind === "function" ? reducer.tree : undefined;
    if (tree === undefined) continue;
    for (const node of tree.nodes) {
      const path = pathOf(modifiedObject(node, tree), tree);
      if (path !== undefined) textToPath.set(JSON.stringify(path), path);
    }
  }
  return [...textToPath.values()];
}

function modifiedObject(node: AnyNode, tree: FunctionTree): AnyNode | undefined {
  if (node.type === "MemberExpression") return tree.isWritten(node) ? node.object : undefined;
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return undefined;
  const receiver = node.callee.object;
  const method = nameOf(node.callee);
  if (nameOf(receiver) === "Object" && method === "assign") return node.arguments[0];
  // A method whose result is not used is called for its effect.
  if (tree.parentOf(node).parent?.type === "ExpressionStatement") return receiver;
  // Here the receiver itself does not count, because the `add` of an immutable class returns a new value.
  return MUTATORS.has(method) && receiver.type === "MemberExpression" ? receiver.object : undefined;
}

/** A path ends before its first computed key. */
function pathOf(node: AnyNode | undefined, tree: FunctionTree): KeyPath | undefined {
  const [first] = tree.root.params;
  if (node === undefined || first?.type !== "Identifier") return undefined;
  let path: KeyPath = [];
  let base = node;
  while (base.type === "MemberExpression") {
    const key = keyOf(base);
    path = key === undefined ? [] : [key, ...path];
    base = base.object;
  }
  return tree.localVariable(base) === tree.localVariable(first) ? path : undefined;
}
