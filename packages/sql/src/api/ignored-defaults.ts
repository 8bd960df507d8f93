/**
 * Finds `column ?? value`, `column || value` and other tests of a column in a callback. A column is an object, so their
 * outcome is always the same. JavaScript cannot intercept these operators, and the other operand leaves no trace, so this
 * reads the source of the callback, and of the user's functions to which it passes columns.
 */

import { VolleyError } from "volley";
import {
  calledFunction,
  calleeOf,
  capturedValue,
  childrenOf,
  isFunctionNode,
  parseFunctionSource,
  warnInProcess,
} from "volley/internal";
import { SPARK_FUNCTIONS } from "../spark/function-table.js";
import { isBuilt } from "./lost-conditions.js";

type AnyNode = Parameters<typeof childrenOf>[0];
type Logical = Extract<AnyNode, { type: "LogicalExpression" }>;
type Call = Extract<AnyNode, { type: "CallExpression" }>;

/**
 * What a variable holds: the columns of a DataFrame by name, or one column. An "argument" is a column that was passed to a
 * helper, which may have a reason to test it, because another call can omit it.
 */
type Holds = "rows" | "column" | "argument";
type Variables = Map<string, Holds | undefined>;

interface ColumnTest {
  readonly operator: string;
  readonly operand: Holds;
  /** The function whose source has the test. */
  readonly owner: Function;
}

const FUNCTION_NAMES = new Set([...Object.keys(SPARK_FUNCTIONS).map((name) => name.replaceAll("_", "")), "when"]);
const ADVICE = "Write coalesce(column, value), a.and(b), a.or(b), a.eq(b), a.isNull() or when(a, x).otherwise(y)";
const NO_EFFECT = "where it has no effect, because a column is an object whatever its values are";

/** The sources of the helpers that have caused a warning. */
const warnedSources = new Set<string>();

/**
 * Warns once if such an operator follows the argument of a helper.
 *
 * @throws INVALID_ARGUMENT if it follows what is certainly a column
 */
export function refuseIgnoredDefaults(callback: unknown, method: string, parameters: "rows" | "column"): void {
  if (typeof callback !== "function") return;
  for (const { operator, operand, owner } of columnTests(callback, () => parameters, [])) {
    const helper = `the function ${owner.name || "without a name"}, which the callback of ${method} calls,`;
    const subject = owner === callback ? `the function given to ${method}` : helper;
    const message = `${subject} has ${operator} after a column, ${NO_EFFECT}. ${ADVICE}`;
    if (operand === "column") throw new VolleyError("INVALID_ARGUMENT", message);
    if (warnedSources.has(sourceOf(owner))) continue;
    warnInProcess("OPERATOR_IGNORED", `${message}. If the argument is optional, give its parameter a default`);
    warnedSources.add(sourceOf(owner));
  }
}

function sourceOf(owner: Function): string {
  return Function.prototype.toString.call(owner);
}

/** `callers` are the functions through which `owner` was reached, so that recursion ends. */
function* columnTests(
  owner: Function,
  parameterAt: (index: number) => Holds | undefined,
  callers: readonly Function[],
): Generator<ColumnTest> {
  const root = callers.includes(owner) ? undefined : parseFunctionSource(sourceOf(owner))?.node;
  if (root === undefined || !isFunctionNode(root)) return;
  const parameters: Variables = new Map();
  for (const [index, parameter] of root.params.entries()) declare(parameter, parameterAt(index), parameters);
  for (const [node, variables] of nodesInScope(root.body, parameters)) {
    if (node.type === "LogicalExpression" && dropsColumn(node, owner, variables))
      yield { operator: node.operator, operand: "column", owner };
    const test = testOf(node);
    const operand = test && heldBy(test.operand, variables);
    if (test !== undefined && isColumn(operand)) yield { operator: test.operator, operand, owner };
    if (node.type !== "CallExpression") continue;
    const given = node.arguments.map((argument) => heldBy(argument, variables));
    const helper = given.some((holds) => holds !== undefined) ? helperOf(node, owner, variables) : undefined;
    if (helper === undefined) continue;
    yield* columnTests(helper, (index) => (isColumn(given[index]) ? "argument" : given[index]), [...callers, owner]);
  }
}

function isColumn(holds: Holds | undefined): holds is "column" | "argument" {
  return holds === "column" || holds === "argument";
}

function helperOf(call: Call, owner: Function, variables: Variables): Function | undefined {
  const path = capturedPath(calleeOf(call), variables);
  return path && calledFunction(owner, path);
}

/**
 * A column that was built before the callback leaves no trace when `big && small` drops it. The first operand
 * of `optional && optional.and(small)` is used, and `optional || fallback` may be a right default.
 */
function dropsColumn({ operator, left, right }: Logical, owner: Function, variables: Variables): boolean {
  const isCaptured = (operand: AnyNode) => {
    const path = capturedPath(operand, variables);
    return path !== undefined && isBuilt(capturedValue(owner, path));
  };
  return operator === "&&" && capturedPath(right, variables) !== undefined && isCaptured(left) && isCaptured(right);
}

/** Returns the names in `rules.big`, if it begins with a variable that the function captures. */
function capturedPath(expression: AnyNode, variables: Variables): string[] | undefined {
  const members: string[] = [];
  let node = expression;
  while (node.type === "MemberExpression" && !node.computed && node.property.type === "Identifier") {
    members.unshift(node.property.name);
    node = node.object;
  }
  if (node.type !== "Identifier" || variables.has(node.name)) return undefined;
  return [node.name, ...members];
}

function declare(pattern: AnyNode, holds: Holds | undefined, variables: Variables): void {
  if (pattern.type === "Identifier") variables.set(pattern.name, holds);
  const takesColumns = pattern.type === "ObjectPattern" && holds === "rows";
  for (const child of childrenOf(pattern)) {
    if (child.type === "Property") declare(child.value, takesColumns ? "column" : undefined, variables);
    else declare(child, undefined, variables);
  }
}

/** Yields each node with the variables that are declared at that point. */
function* nodesInScope(node: AnyNode, outer: Variables): Generator<[AnyNode, Variables]> {
  const opensScope = isFunctionNode(node) || /^(Block|For\w*)Statement$/.test(node.type);
  const variables = opensScope ? new Map(outer) : outer;
  for (const parameter of isFunctionNode(node) ? node.params : []) declare(parameter, undefined, variables);
  if (node.type === "VariableDeclaration") {
    // A variable that can be assigned again may hold anything.
    for (const { id, init } of node.declarations)
      declare(id, node.kind === "const" && init ? heldBy(init, variables) : undefined, variables);
  }
  yield [node, variables];
  for (const child of childrenOf(node)) yield* nodesInScope(child, variables);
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
  const callee = calleeOf(node);
  if (callee.type === "MemberExpression") {
    const receiver = heldBy(callee.object, variables);
    // The result of `argument?.plus(1)` is missing if the argument is.
    if (isColumn(receiver)) return callee.optional ? receiver : "column";
  }
  const name = callee.type === "MemberExpression" ? callee.property : callee;
  // Without a namespace, `col` may be the user's own function, so it causes only a warning.
  if (name.type === "Identifier" && name.name === "col") return name === callee ? "argument" : "column";
  const isFunction = name.type === "Identifier" && FUNCTION_NAMES.has(name.name.toLowerCase());
  return isFunction && node.arguments.some((argument) => isColumn(heldBy(argument, variables))) ? "column" : undefined;
}
