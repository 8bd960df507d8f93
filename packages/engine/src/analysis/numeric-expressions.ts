/** Decides whether an expression is a number, which tells an index from a property name. */

import type { AnyNode, VariableDeclaration, VariableDeclarator } from "acorn";
import { CALLBACK_METHODS } from "../lib/values/builtins.js";
import { type FunctionTree, isFunctionLiteral, type LocalVariable, staticKeyOf } from "./function-tree.js";

const ARITHMETIC: ReadonlySet<string> = new Set(["+", "-", "*", "/", "%", "**", "&", "|", "^", "<<", ">>", ">>>"]);

/**
 * Whether an expression evaluates to a number or a bigint, whatever its operands are. Unless `isExact` is set, it may
 * also be a boolean or undefined.
 */
export function isNumeric(node: AnyNode, tree: FunctionTree, isExact = false): boolean {
  const assumed = new Set<LocalVariable>();
  const check = (node: AnyNode): boolean => {
    if (node.type === "Literal") return typeof node.value === "number";
    if (node.type === "UpdateExpression") return true;
    if (node.type === "BinaryExpression") {
      if (isExact && !ARITHMETIC.has(node.operator)) return false;
      return node.operator !== "+" || (check(node.left) && check(node.right));
    }
    const variable = tree.localVariable(node);
    if (variable === undefined) return false;
    if (assumed.has(variable)) return true;
    assumed.add(variable);
    return (
      variable.defs.every(({ type, name, node: declarator, parent }) => {
        if (type !== "Variable") return isCallbackIndex(name as AnyNode, tree);
        return (
          !isExact || ((parent as VariableDeclaration).kind !== "var" && !!(declarator as VariableDeclarator).init)
        );
      }) &&
      variable.references.every((reference) => !reference.isWrite() || isNumberWrite(reference.identifier as AnyNode))
    );
  };
  const isNumberWrite = (identifier: AnyNode): boolean => {
    const { parent } = tree.parentOf(identifier);
    if (parent?.type === "UpdateExpression") return true;
    if (parent?.type === "AssignmentExpression") return check(parent.right);
    return parent?.type === "VariableDeclarator" && !!parent.init && check(parent.init);
  };
  return check(node);
}

/** Whether a parameter is `i` in `array.map((value, i) => ...)`. This assumes that `map` is the built-in one. */
function isCallbackIndex(parameter: AnyNode, tree: FunctionTree): boolean {
  const { parent: callback } = tree.parentOf(parameter);
  if (!isFunctionLiteral(callback)) return false;
  const { parent: call } = tree.parentOf(callback);
  if (call?.type !== "CallExpression" || call.callee.type !== "MemberExpression") return false;
  const method = String(staticKeyOf(call.callee));
  // `Map.prototype.forEach` passes a key in that position.
  const count = method === "forEach" ? undefined : CALLBACK_METHODS.get(method);
  return count !== undefined && callback.params[count - 1] === parameter;
}
