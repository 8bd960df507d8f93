/** Recognizes a function that counts its calls, where one that merges two values is needed. */

import type { AnyNode } from "acorn";
import { FunctionTree } from "./function-tree.js";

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
