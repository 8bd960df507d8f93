/**
 * Detects outer variables that a function uses only as scratch space. Compilers for older targets generate many of
 * them, and it does not matter that the driver never sees them change.
 */

import { truthOfLiteral } from "@volley/engine/analysis/branches.js";
import { type FunctionAnalysis, isMutation } from "@volley/engine/analysis/function-analysis.js";
import { variablesIn } from "@volley/engine/analysis/stored-arguments.js";
import { contains, identifierName, isFunctionNode, nodesOf, operandsOf } from "@volley/engine/analysis/syntax.js";
import type { AnyNode } from "acorn";

export function isScratch(analysis: FunctionAnalysis, name: string): boolean {
  return isTemporary(analysis, name) || isLazilyInitialized(analysis, name);
}

/** A compiler-named temporary that is written before it is read: `(_Math = Math).max.apply(_Math, list)`. */
function isTemporary({ free }: FunctionAnalysis, name: string): boolean {
  const uses = [...(free?.names.get(name) ?? [])].sort((a, b) => a.start - b.start);
  return name.startsWith("_") && uses[0]?.access === "write" && uses.some(({ access }) => access === "read");
}

/**
 * A lazily initialized variable, which each process fills itself: `template || (template = make())`, `cache ??=
 * make()`.
 */
export function isLazilyInitialized({ parsed }: FunctionAnalysis, name: string): boolean {
  if (parsed === undefined) return false;
  const fills = new Set<AnyNode>();
  const writes: AnyNode[] = [];
  for (const node of nodesOf(parsed.node)) {
    if (node.type === "LogicalExpression" && isName(node.left, name)) fills.add(node.right);
    if (node.type === "IfStatement" && testsForAbsence(node.test, name)) {
      for (const inner of nodesOf(node.consequent)) fills.add(inner);
    }
    if (node.type === "UpdateExpression" && isName(node.argument, name)) return false;
    if (node.type !== "AssignmentExpression") continue;
    if (node.operator === "??=" || node.operator === "||=") fills.add(node);
    if (isName(node.left, name)) writes.push(node);
    else if (/Pattern$/.test(node.left.type)) return false;
  }
  return writes.length > 0 && writes.every((node) => fills.has(node));
}

/** Whether a function assigns a value to the variable that is made of its own parameters or locals, as in `header ??= row`. */
export function isAssignedFromCall({ parsed, free }: FunctionAnalysis, name: string): boolean {
  if (parsed === undefined) return false;
  const nodes = [...nodesOf(parsed.node)];
  const outerNames = new Set([...(free?.names.keys() ?? [])]);
  const declared = (node: AnyNode) => {
    if (isFunctionNode(node)) return node.params;
    return node.type === "VariableDeclarator" ? [node.id] : [];
  };
  // The names that exist only to compute the value are declared within the statement that tests the variable.
  const guards = nodes.filter((node) => node.type === "IfStatement" && testsForAbsence(node.test, name));
  return nodes.some((node) => {
    if (node.type !== "AssignmentExpression" || !isName(node.left, name)) return false;
    const fill = guards.find((guard) => contains(guard, node)) ?? node;
    const outside = new Set(
      nodes
        .filter((other) => !contains(fill, other))
        .flatMap(declared)
        .flatMap(variablesIn),
    );
    return variablesIn(node.right).some((used) => outside.has(used) && !outerNames.has(used));
  });
}

/** Whether a function only calls `name`, with constants as the first `count` arguments, as in `wordsOf(PATH)`. */
export function callsOnlyWithConstants(analysis: FunctionAnalysis, name: string, count: number): boolean {
  if (analysis.parsed === undefined) return false;
  // A call without arguments, such as `randomUUID()`, may have another result each time.
  const mayVary = (node: AnyNode) => "arguments" in node && node.arguments.length === 0;
  const isFixed = (argument: AnyNode) => isConstant(analysis, argument) && ![...nodesOf(argument)].some(mayVary);
  const calls = [...nodesOf(analysis.parsed.node)].filter(
    (node) =>
      node.type === "CallExpression" && isName(node.callee, name) && node.arguments.slice(0, count).every(isFixed),
  );
  return calls.length === analysis.free?.names.get(name)?.length;
}

/** Whether a function only records something in the variable for others to read, as in `firstError ??= error;`. */
export function isOnlyRecorded(analysis: FunctionAnalysis, name: string): boolean {
  const { parsed, free } = analysis;
  if (parsed === undefined) return false;
  const records = (node: AnyNode): boolean => {
    if (node.type === "BlockStatement") return node.body.every(records);
    if (node.type === "IfStatement")
      return !node.alternate && testsForAbsence(node.test, name) && records(node.consequent);
    if (node.type !== "ExpressionStatement" || node.expression.type !== "AssignmentExpression") return false;
    const { left, right } = node.expression;
    // `ready ??= prepare();` is there for its effect.
    return isName(left, name) && (truthOfLiteral(right) !== undefined || !isConstant(analysis, right));
  };
  const statements = [...nodesOf(parsed.node)].filter(records);
  return (free?.names.get(name) ?? []).every((use) =>
    statements.some(({ start, end }) => start <= parsed.base + use.start && parsed.base + use.end <= end),
  );
}

/** Whether an expression is made only of literals, and of outer variables that the function does not write. */
function isConstant(analysis: FunctionAnalysis, node: AnyNode): boolean {
  if (node.type === "ThisExpression") return false;
  if (node.type !== "Identifier") return operandsOf(node).every((operand) => isConstant(analysis, operand));
  const offset = node.start - (analysis.parsed?.base ?? 0);
  const uses = analysis.free?.names.get(node.name) ?? [];
  return uses.some(({ start }) => start === offset) && uses.every((use) => use.access === "read" && !isMutation(use));
}

/** `!name`, or a comparison of it with null or undefined. */
function testsForAbsence(test: AnyNode, name: string): boolean {
  if (test.type === "UnaryExpression") return test.operator === "!" && isName(test.argument, name);
  if (test.type !== "BinaryExpression" || (test.operator !== "==" && test.operator !== "===")) return false;
  const { left, right } = test;
  return isName(left, name) && (isName(right, "undefined") || (right.type === "Literal" && right.raw === "null"));
}

function isName(node: AnyNode, name: string): boolean {
  return identifierName(node) === name;
}
