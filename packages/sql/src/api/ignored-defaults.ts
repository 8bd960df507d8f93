/**
 * Finds `column ?? value`, `column || value` and other tests of a column in a callback. A column is an object, so their
 * outcome is always the same. JavaScript cannot intercept these operators, and the other operand leaves no trace, so this
 * reads the source of the callback.
 */

import { VolleyError } from "volley";
import { childrenOf, isFunctionNode, parseFunctionSource } from "volley/extend";
import { SPARK_FUNCTIONS } from "../spark/function-table.js";

type AnyNode = Parameters<typeof childrenOf>[0];

/** What a variable holds: the columns of a DataFrame by name, or one column. */
type Holds = "rows" | "column";
type Variables = Map<string, Holds | undefined>;

const FUNCTION_NAMES = new Set([...Object.keys(SPARK_FUNCTIONS).map((name) => name.replaceAll("_", "")), "when"]);

/** @throws INVALID_ARGUMENT if such an operator follows what is certainly a column */
export function refuseIgnoredDefaults(callback: unknown, method: string, parameters: Holds): void {
  const source = typeof callback === "function" ? Function.prototype.toString.call(callback) : "";
  const node = /\?|\|\||[=!]=/.test(source) ? parseFunctionSource(source)?.node : undefined;
  if (node === undefined || !isFunctionNode(node)) return;
  const variables: Variables = new Map();
  for (const parameter of node.params) declare(parameter, parameters, variables);
  const operator = ignoredOperator(node.body, variables);
  if (operator === undefined) return;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `the function given to ${method} has ${operator} after a column, where it has no effect, because a column is an ` +
      "object whatever its values are. Write coalesce(column, value), a.and(b), a.or(b), a.eq(b), a.isNull() or " +
      "when(a, x).otherwise(y)",
  );
}

function declare(pattern: AnyNode, holds: Holds | undefined, variables: Variables): void {
  if (pattern.type === "Identifier") variables.set(pattern.name, holds);
  const takesColumns = pattern.type === "ObjectPattern" && holds === "rows";
  for (const child of childrenOf(pattern)) {
    if (child.type === "Property") declare(child.value, takesColumns ? "column" : undefined, variables);
    else declare(child, undefined, variables);
  }
}

function ignoredOperator(node: AnyNode, outer: Variables): string | undefined {
  const opensScope = isFunctionNode(node) || /^(Block|For\w*)Statement$/.test(node.type);
  const variables = opensScope ? new Map(outer) : outer;
  for (const parameter of isFunctionNode(node) ? node.params : []) declare(parameter, undefined, variables);
  if (node.type === "VariableDeclaration") {
    // A variable that can be assigned again may hold anything.
    for (const { id, init } of node.declarations)
      declare(id, node.kind === "const" && init ? heldBy(init, variables) : undefined, variables);
  }
  const test = testOf(node);
  if (test !== undefined && heldBy(test.operand, variables) === "column") return test.operator;
  for (const child of childrenOf(node)) {
    const found = ignoredOperator(child, variables);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Returns the operand whose value decides the outcome of an operator. */
function testOf(node: AnyNode): { operator: string; operand: AnyNode } | undefined {
  if (node.type === "ConditionalExpression") return { operator: "?:", operand: node.test };
  if (node.type === "LogicalExpression" && node.operator !== "&&")
    return { operator: node.operator, operand: node.left };
  if (node.type === "BinaryExpression" && /^[=!]==?$/.test(node.operator) && node.right.type === "Literal")
    return { operator: node.operator, operand: node.left };
  return undefined;
}

function heldBy(node: AnyNode, variables: Variables): Holds | undefined {
  if (node.type === "Identifier") return variables.get(node.name);
  if (node.type === "ChainExpression") return heldBy(node.expression, variables);
  if (node.type === "MemberExpression") return heldBy(node.object, variables) === "rows" ? "column" : undefined;
  if (node.type !== "CallExpression") return undefined;
  // Bundlers write the call of an imported function as `(0, module.name)(...)`.
  const callee = node.callee.type === "SequenceExpression" ? node.callee.expressions.at(-1) : node.callee;
  const isColumn = (operand: AnyNode) => heldBy(operand, variables) === "column";
  if (callee?.type === "MemberExpression" && isColumn(callee.object)) return "column";
  const name = callee?.type === "MemberExpression" ? callee.property : callee;
  const isFunction = name?.type === "Identifier" && FUNCTION_NAMES.has(name.name.toLowerCase());
  return isFunction && node.arguments.some(isColumn) ? "column" : undefined;
}
