/**
 * Detects outer variables that a function uses only as scratch space. Compilers for older targets generate many of
 * them, and a package's function that assigns to one does not configure the package.
 */

import type { FunctionAnalysis } from "@volley/engine/analysis/function-analysis.js";
import { identifierName, nodesOf } from "@volley/engine/analysis/syntax.js";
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
function isLazilyInitialized({ parsed }: FunctionAnalysis, name: string): boolean {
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
