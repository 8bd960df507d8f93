/**
 * Effect analysis: decides whether a function, including everything it calls, is free of side effects.
 *
 * The analysis is an allowlist. A function passes only if it captures nothing but plain data and other functions that
 * pass, calls nothing but those functions and the built-ins in `lib/builtins.ts`, and writes only to its own variables
 * and to objects that it has allocated. Such a function cannot create a getter, a proxy or a closure that outlives the
 * call, so if its arguments are plain data, its result is plain data too. It may still throw.
 */

import type { AnyNode, CallExpression, NewExpression, VariableDeclaration, VariableDeclarator } from "acorn";
import { CALLBACK_METHODS, GLOBAL_CONSTANTS, PURE_GLOBALS, READ_METHODS, WRITE_METHODS } from "../lib/builtins.js";
import type { FunctionInfo, ValueInfo } from "./function-info.js";
import { type FunctionTree, isFunctionLiteral, staticKeyOf } from "./function-tree.js";

/** Syntax that has no effect of its own when its operands are plain data. Its children are checked separately. */
const TRANSPARENT: ReadonlySet<AnyNode["type"]> = new Set<AnyNode["type"]>([
  ...(["ArrayExpression", "ObjectExpression", "SpreadElement", "Literal", "TemplateLiteral"] as const),
  ...(["TemplateElement", "UnaryExpression", "BinaryExpression", "LogicalExpression", "ChainExpression"] as const),
  ...(["ConditionalExpression", "SequenceExpression", "AssignmentExpression", "UpdateExpression"] as const),
  ...(["ArrayPattern", "ObjectPattern", "AssignmentPattern", "RestElement", "VariableDeclaration"] as const),
  ...(["VariableDeclarator", "BlockStatement", "ExpressionStatement", "EmptyStatement", "IfStatement"] as const),
  ...(["ForStatement", "ForOfStatement", "ForInStatement", "WhileStatement", "DoWhileStatement"] as const),
  ...(["SwitchStatement", "SwitchCase", "BreakStatement", "ContinueStatement", "ReturnStatement"] as const),
  ...(["ThrowStatement", "TryStatement", "CatchClause"] as const),
]);

/** Properties that lead from plain data to prototypes and constructors. */
const REFLECTIVE_KEYS: ReadonlySet<unknown> = new Set(["constructor", "prototype", "__proto__"]);

const results = new WeakMap<FunctionInfo, boolean>();

/** Whether calling a function, or reading any other value, may do something besides computing a result. */
export function hasSideEffects(value: ValueInfo): boolean {
  if (value.kind !== "function") return value.kind !== "data";
  let result = results.get(value);
  if (result === undefined) {
    const { tree } = value;
    result = tree === undefined || !tree.nodes.every((node) => isPure(node, value, tree));
    results.set(value, result);
  }
  return result;
}

function isPure(node: AnyNode, info: FunctionInfo, tree: FunctionTree): boolean {
  const external = info.resolve(node) ?? info.globalPath(node);
  if (external !== undefined) return isPureReference(node, external, info, tree);
  switch (node.type) {
    case "Identifier":
      return (
        tree.localVariable(node)?.defs.some(({ type }) => type === "FunctionName") !== true || isOwnName(node, tree)
      );
    case "MemberExpression":
      if (REFLECTIVE_KEYS.has(staticKeyOf(node))) return false;
      return !tree.isWritten(node) || isOwnAllocation(node.object, tree);
    case "Property":
      return node.kind === "init" && !REFLECTIVE_KEYS.has(staticKeyOf(node));
    case "CallExpression":
    case "NewExpression":
      return isPureCall(node, info, tree);
    case "ArrowFunctionExpression":
    case "FunctionExpression":
      return !node.async && !node.generator && (node === tree.root || isCallback(node, info, tree));
    default:
      return TRANSPARENT.has(node.type);
  }
}

/** Whether an identifier is the name in `function name() {}`, as opposed to a use of the function as a value. */
function isOwnName(node: AnyNode, tree: FunctionTree): boolean {
  const { parent } = tree.parentOf(node);
  return isFunctionLiteral(parent) && parent.id === node;
}

/** Checks a use of a captured variable, a module's export or a global. Functions must not be used as values. */
function isPureReference(node: AnyNode, external: ValueInfo | string, info: FunctionInfo, tree: FunctionTree): boolean {
  const { parent } = tree.parentOf(node);
  // `Math` in `Math.floor` and `math` in `(0, math.dot)` are checked as part of the enclosing expression.
  const isOperand =
    (parent?.type === "MemberExpression" && parent.object === node) || parent?.type === "SequenceExpression";
  if (isOperand && (info.resolve(parent) ?? info.globalPath(parent)) !== undefined) return true;
  if (tree.isWritten(node)) return false;
  const isCalled = tree.isCallee(node) || isCallback(node, info, tree);
  if (typeof external === "string") return GLOBAL_CONSTANTS.has(external) || (PURE_GLOBALS.has(external) && isCalled);
  return external.kind === "function" ? isCalled && !hasSideEffects(external) : external.kind === "data";
}

function isPureCall({ callee, type }: CallExpression | NewExpression, info: FunctionInfo, tree: FunctionTree): boolean {
  // `isPureReference` checks these callees.
  if (info.globalPath(callee) !== undefined) return true;
  if (type === "NewExpression") return false;
  if (info.resolve(callee) !== undefined) return true;
  if (callee.type !== "MemberExpression") return false;
  const method = String(staticKeyOf(callee));
  return READ_METHODS.has(method) || (WRITE_METHODS.has(method) && isOwnAllocation(callee.object, tree));
}

/** Whether a function is passed to a built-in that calls it at once and does not keep it. */
function isCallback(node: AnyNode, info: FunctionInfo, tree: FunctionTree): boolean {
  const { parent } = tree.parentOf(node);
  if (parent?.type !== "CallExpression" || parent.callee.type !== "MemberExpression") return false;
  if (info.resolve(parent.callee) !== undefined) return false;
  const method = String(staticKeyOf(parent.callee));
  if (info.globalPath(parent.callee) !== undefined) return method === "from" && parent.arguments[1] === node;
  return (CALLBACK_METHODS.has(method) || method === "sort") && parent.arguments[0] === node;
}

/** Whether an expression is a `const` variable that holds an object created by a literal or by `new`. */
function isOwnAllocation(node: AnyNode, tree: FunctionTree): boolean {
  const [definition] = tree.localVariable(node)?.defs ?? [];
  if (definition?.type !== "Variable" || (definition.parent as VariableDeclaration).kind !== "const") return false;
  const { id, init } = definition.node as VariableDeclarator;
  return id.type === "Identifier" && /^(Array|Object|New)Expression$/.test(init?.type ?? "");
}
