/**
 * Finds `column ?? value`, `column || value` and other tests of a column in a callback. A column is an object, so their
 * outcome is always the same. JavaScript cannot intercept these operators, and the other operand leaves no trace, so this
 * reads the source of the callback.
 */

import { VolleyError } from "volley";
import { type AnyNode, childrenOf, isFunctionNode, isNode, parseFunctionSource } from "volley/extend";
import { SPARK_FUNCTIONS } from "../spark/function-table.js";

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

function part(node: AnyNode | undefined, field: string): AnyNode | undefined {
  const value = node?.[field];
  return isNode(value) ? value : undefined;
}

function declare(pattern: AnyNode | undefined, holds: Holds | undefined, variables: Variables): void {
  if (pattern === undefined) return;
  if (pattern.type === "Identifier") variables.set(String(pattern["name"]), holds);
  const takesColumns = pattern.type === "ObjectPattern" && holds === "rows";
  for (const child of childrenOf(pattern)) {
    const isProperty = child.type === "Property";
    declare(isProperty ? part(child, "value") : child, isProperty && takesColumns ? "column" : undefined, variables);
  }
}

function ignoredOperator(node: AnyNode, outer: Variables): string | undefined {
  const opensScope = isFunctionNode(node) || /^(Block|For\w*)Statement$/.test(node.type);
  const variables = opensScope ? new Map(outer) : outer;
  for (const parameter of isFunctionNode(node) ? node.params : []) declare(parameter, undefined, variables);
  if (node.type === "VariableDeclaration") {
    // A variable that can be assigned again may hold anything.
    for (const each of childrenOf(node))
      declare(
        part(each, "id"),
        node["kind"] === "const" ? heldBy(part(each, "init"), variables) : undefined,
        variables,
      );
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
function testOf(node: AnyNode): { operator: string; operand: AnyNode | undefined } | undefined {
  if (node.type === "ConditionalExpression") return { operator: "?:", operand: part(node, "test") };
  const operator = String(node["operator"]);
  const comparesWithConstant = /^[=!]==?$/.test(operator) && part(node, "right")?.type === "Literal";
  if (operator === "??" || operator === "||" || comparesWithConstant) return { operator, operand: part(node, "left") };
  return undefined;
}

function heldBy(node: AnyNode | undefined, variables: Variables): Holds | undefined {
  if (node?.type === "Identifier") return variables.get(String(node["name"]));
  if (node?.type === "ChainExpression") return heldBy(part(node, "expression"), variables);
  if (node?.type === "MemberExpression")
    return heldBy(part(node, "object"), variables) === "rows" ? "column" : undefined;
  if (node?.type !== "CallExpression") return undefined;
  const [written, ...operands] = childrenOf(node);
  // Bundlers write the call of an imported function as `(0, module.name)(...)`.
  const callee = written?.type === "SequenceExpression" ? childrenOf(written).at(-1) : written;
  const isColumn = (operand: AnyNode | undefined) => heldBy(operand, variables) === "column";
  const name = String((part(callee, "property") ?? callee)?.["name"]).toLowerCase();
  return isColumn(part(callee, "object")) || (FUNCTION_NAMES.has(name) && operands.some(isColumn))
    ? "column"
    : undefined;
}
