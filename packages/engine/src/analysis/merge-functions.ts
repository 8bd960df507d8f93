/** Judges the source of a function that must merge two values. */

import type { AnyNode } from "acorn";
import { containsNode, editsOnlyArguments, readsClock } from "./effects.js";
import type { FunctionInfo, ValueInfo } from "./function-info.js";
import { FunctionTree, staticKeyOf } from "./function-tree.js";

const ROUNDING_NAMES: ReadonlySet<unknown> = new Set(["ceil", "floor", "round", "toFixed", "trunc"]);

/**
 * Whether a reducer can be tried on copies of its values: nothing notices the calls, and their results are exact. A sum that
 * is rounded to cents at each step is right, although it depends on the grouping.
 */
export function mayTryReducer(f: ValueInfo): boolean {
  const isInexact = (node: AnyNode, info: FunctionInfo) => {
    if (node.type === "CallExpression" || node.type === "NewExpression") return readsClock(node, info);
    if (node.type === "MemberExpression") return ROUNDING_NAMES.has(staticKeyOf(node));
    if (node.type === "Identifier") return node.name === "parseInt";
    return "operator" in node && /^(~|\|=?|>>>?=?)$/.test(node.operator);
  };
  return f.kind === "function" && editsOnlyArguments(f) && !containsNode(f, isInexact);
}

/**
 * Whether a function ignores its second argument and adds a constant to its first, as `(n) => n + 1` does. A function
 * that only keeps or marks its first argument is a valid way to merge, and is not reported.
 */
export function countsItsCalls(f: Function): boolean {
  const tree = FunctionTree.parse(Function.prototype.toString.call(f));
  const [first, second] = tree?.root.params ?? [];
  if (tree === undefined || first?.type !== "Identifier") return false;
  if (second !== undefined && tree.localVariable(second)?.references.length !== 0) return false;
  const isOfFirst = (node: AnyNode): boolean =>
    node.type === "MemberExpression" ? isOfFirst(node.object) : tree.localVariable(node) === tree.localVariable(first);
  const isStep = (node: AnyNode) => node.type === "Literal" && Boolean(node.value) && typeof node.value !== "string";
  const isIncrement = (node: AnyNode) => {
    if (node.type === "UpdateExpression") return isOfFirst(node.argument);
    if (node.type !== "BinaryExpression" && node.type !== "AssignmentExpression") return false;
    if (node.operator !== "+" && node.operator !== "+=") return false;
    return (isOfFirst(node.left) && isStep(node.right)) || (isStep(node.left) && isOfFirst(node.right));
  };
  return tree.nodes.some(isIncrement);
}
