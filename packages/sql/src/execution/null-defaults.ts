/** Finds the user-defined functions that have a case for null, which they never get without `passNulls`. */

import { childrenOf, isFunctionNode, parseFunctionSource } from "volley/internal";

type AnyNode = Parameters<typeof childrenOf>[0];

/**
 * Whether a function compares a parameter with null, or gives it a default with `??` or `||`. Only such a function may be
 * called with null on trial, since `(x) => x * 2` would also return a value, which nobody means.
 */
export function testsForNull(f: Function): boolean {
  const root = parseFunctionSource(Function.prototype.toString.call(f))?.node;
  if (root === undefined || !isFunctionNode(root)) return false;
  const names = root.params.flatMap((parameter) => (parameter.type === "Identifier" ? parameter.name : []));
  /** Whether an expression has no value if a parameter is null, like `text` and `text?.trim()`. */
  const isMissing = (node: AnyNode): boolean => {
    if (node.type === "Identifier") return names.includes(node.name);
    if (node.type === "ChainExpression") return isMissing(node.expression);
    if (node.type === "CallExpression") return isMissing(node.callee);
    return node.type === "MemberExpression" && isMissing(node.object);
  };
  const isNull = (node: AnyNode) => node.type === "Literal" && node.raw === "null";
  const hasTest = (node: AnyNode): boolean => {
    if (node.type === "LogicalExpression" && node.operator !== "&&" && isMissing(node.left))
      return node.operator === "??" || node.right.type === "Literal" || childrenOf(node).some(hasTest);
    if (node.type === "BinaryExpression" && /^[=!]==?$/.test(node.operator)) {
      const operands = [node.left, node.right];
      if (operands.some(isNull) && operands.some(isMissing)) return true;
    }
    return childrenOf(node).some(hasTest);
  };
  return hasTest(root.body);
}
