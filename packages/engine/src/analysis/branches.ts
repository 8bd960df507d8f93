/** The conditions of a function, each with the code that runs for only one of its outcomes. */

import type { AnyNode, IfStatement } from "acorn";
import { identifierName, nodesOf } from "./syntax.js";

export interface Branch {
  readonly test: AnyNode;
  readonly whenTrue: readonly AnyNode[];
  readonly whenFalse: readonly AnyNode[];
}

/** The statements after an early exit belong to the other outcome. For `??`, a value that is present counts as true. */
export function branchesIn(root: AnyNode): Branch[] {
  const statementToRest = new Map<AnyNode, AnyNode[]>();
  const branches: Branch[] = [];
  for (const node of nodesOf(root)) {
    if (node.type === "BlockStatement") {
      for (const [index, statement] of node.body.entries()) {
        if (statement.type === "IfStatement") statementToRest.set(statement, node.body.slice(index + 1));
      }
    } else if (node.type === "IfStatement") {
      const rest = statementToRest.get(node) ?? [];
      if (node.alternate && exits(node.consequent)) statementToRest.set(node.alternate, rest);
      branches.push(branchOfIf(node, rest));
    } else if (node.type === "ConditionalExpression") {
      branches.push({ test: node.test, whenTrue: [node.consequent], whenFalse: [node.alternate] });
    } else if (node.type === "LogicalExpression") {
      const branch = { test: node.left, whenTrue: [node.right], whenFalse: [] };
      branches.push(node.operator === "&&" ? branch : negated(branch));
    } else if (node.type === "AssignmentExpression" && (node.operator === "??=" || node.operator === "||=")) {
      branches.push({ test: node.left, whenTrue: [], whenFalse: [node] });
    }
  }
  return branches;
}

/** Returns a branch for each value that the condition tests for being set, such as `a` and `b` in `!a && b !== null`. */
export function presenceTestsOf(branch: Branch): Branch[] {
  const { test } = branch;
  if (test.type === "UnaryExpression" && test.operator === "!")
    return presenceTestsOf(negated({ ...branch, test: test.argument }));
  if (test.type === "LogicalExpression")
    return [test.left, test.right].flatMap((operand) => presenceTestsOf({ ...branch, test: operand }));
  if (test.type !== "BinaryExpression") return [branch];
  const isTruthy = truthOfLiteral(test.right);
  if (isTruthy === undefined || !/^[!=]==?$/.test(test.operator)) return [];
  const ofOperand = { ...branch, test: test.left };
  return [isTruthy === test.operator.startsWith("=") ? ofOperand : negated(ofOperand)];
}

/** Returns undefined for anything but a primitive literal. Compilers write `!0` for true and `void 0` for undefined. */
export function truthOfLiteral(node: AnyNode): boolean | undefined {
  if (identifierName(node) === "undefined") return false;
  if (node.type === "Literal") return node.regex === undefined ? Boolean(node.value) : undefined;
  if (node.type !== "UnaryExpression" || node.argument.type !== "Literal") return undefined;
  if (node.operator === "void") return false;
  return node.operator === "!" ? !node.argument.value : undefined;
}

function branchOfIf({ test, consequent, alternate }: IfStatement, rest: readonly AnyNode[]): Branch {
  const otherwise = alternate ? [alternate] : [];
  return {
    test,
    whenTrue: exits(alternate) ? [consequent, ...rest] : [consequent],
    whenFalse: exits(consequent) ? [...otherwise, ...rest] : otherwise,
  };
}

function exits(statement: AnyNode | null | undefined): boolean {
  if (statement?.type === "BlockStatement") return exits(statement.body.at(-1));
  return /^(?:Return|Continue|Break|Throw)Statement$/.test(statement?.type ?? "");
}

function negated({ test, whenTrue, whenFalse }: Branch): Branch {
  return { test, whenTrue: whenFalse, whenFalse: whenTrue };
}
