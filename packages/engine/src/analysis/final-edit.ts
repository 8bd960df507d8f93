import type { AnyNode } from "acorn";
import { FunctionTree, isFunctionLiteral, staticKeyOf } from "./function-tree.js";
import { nodesOf } from "./syntax.js";

/**
 * Whether a function ends by storing a computed value in its first argument, as in `row.label = await classify(row)`. Nothing in the
 * function can use that value, so it is meant for later. A constant, as in `row.isSent = true`, is only a mark.
 */
export function endsWithEdit(f: Function): boolean {
  const tree = FunctionTree.parse(Function.prototype.toString.call(f));
  const [parameter] = tree?.root.params ?? [];
  if (tree === undefined || parameter === undefined) return false;
  const ofRow = new Set(Array.from(nodesOf(parameter), (node) => tree.localVariable(node) ?? []).flat());
  const isInRow = (node: AnyNode): boolean =>
    node.type === "MemberExpression" ? isInRow(node.object) : ofRow.has(tree.localVariable(node)!);
  const isComputed = (value: AnyNode) =>
    [...nodesOf(value)].some((node) => /^(Await|Call|New)Expression$/.test(node.type) || tree.localVariable(node));
  const isStore = (node: AnyNode) => node.type === "MemberExpression" && tree.isWritten(node) && isInRow(node);
  const isNeutral = (node: AnyNode) => node.type === "ReturnStatement" && (!node.argument || isInRow(node.argument));

  const endsSo = (node: AnyNode | null | undefined): boolean => {
    switch (node?.type) {
      case "BlockStatement":
        return endsSo(node.body.findLast((statement) => !isNeutral(statement)));
      case "IfStatement":
        return endsSo(node.consequent) || endsSo(node.alternate);
      case "TryStatement":
        return endsSo(node.finalizer ?? node.block);
      case "ExpressionStatement":
        return endsSo(node.expression);
      case "AwaitExpression":
      case "ReturnStatement":
        return endsSo(node.argument);
      case "AssignmentExpression":
        return [...nodesOf(node.left)].some(isStore) && isComputed(node.right);
      case "CallExpression": {
        const { callee } = node;
        const [first, ...values] = node.arguments;
        if (callee.type !== "MemberExpression" || first === undefined) return false;
        const method = staticKeyOf(callee);
        if (method === "catch") return endsSo(callee.object);
        if (method === "then") return isFunctionLiteral(first) && endsSo(first.body);
        const isAssign = method === "assign" && tree.isFree(callee.object) && callee.object.name === "Object";
        return isAssign && isInRow(first) && values.some(isComputed);
      }
      default:
        return false;
    }
  };
  return endsSo(tree.root.body);
}
