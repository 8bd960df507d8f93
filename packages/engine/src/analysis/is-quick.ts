/** Recognizes functions whose time depends only on the size of their arguments, so that few rows cannot take long. */

import type { AnyNode, CallExpression, NewExpression } from "acorn";
import { CALLBACK_METHODS, PURE_GLOBALS, READ_METHODS } from "../lib/values/builtins.js";
import { FunctionTree, staticKeyOf } from "./function-tree.js";

const MAY_TAKE_LONG = /^(?:For|ForIn|ForOf|While|DoWhile)Statement$|^(?:Await|Yield|Import|TaggedTemplate)Expression$/;

/**
 * Whether a function has no loop, and calls only built-in functions and built-in methods of its own values. This is an
 * estimate for scheduling, and results must not depend on it.
 */
export function isQuick(source: string): boolean {
  const tree = FunctionTree.parse(source);
  if (tree === undefined) return false;
  return tree.nodes.every((node) => {
    if (node.type === "CallExpression" || node.type === "NewExpression") return isQuickCall(node, tree);
    return !MAY_TAKE_LONG.test(node.type);
  });
}

function isQuickCall({ callee }: CallExpression | NewExpression, tree: FunctionTree): boolean {
  if (tree.isFree(callee)) return callee.name === "Date" || isQuickGlobal(callee.name);
  if (callee.type !== "MemberExpression") return false;
  const method = String(staticKeyOf(callee));
  let root: AnyNode = callee.object;
  while (root.type === "MemberExpression") root = root.object;
  // A captured value may be of any size, or be a client or a model.
  if (tree.isFree(root)) return isQuickGlobal(`${root.name}.${method}`);
  return READ_METHODS.has(method) || CALLBACK_METHODS.has(method);
}

/** The constructors of arrays take any length, and a callback then runs for each element. */
function isQuickGlobal(path: string): boolean {
  return PURE_GLOBALS.has(path) && !/Array(?:\.from)?$/.test(path);
}
