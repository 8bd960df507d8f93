/**
 * Effect analysis: decides whether a function, including everything it calls, is free of side effects.
 *
 * The analysis is an allowlist. A function passes only if it captures nothing but plain data and other functions that
 * pass, calls nothing but those functions and the built-ins in `lib/values/builtins.ts`, and writes only to its own variables
 * and to objects that it has allocated. Such a function cannot create a getter, a proxy or a closure that outlives the
 * call, so if its arguments are plain data, its result is plain data too. It may still throw.
 */

import type {
  AnyNode,
  CallExpression,
  MemberExpression,
  NewExpression,
  VariableDeclaration,
  VariableDeclarator,
} from "acorn";
import {
  CALLBACK_METHODS,
  GLOBAL_CONSTANTS,
  PURE_GLOBALS,
  READ_METHODS,
  WRITE_METHODS,
} from "../lib/values/builtins.js";
import { functionInfo } from "./function-analysis.js";
import { DATA, FunctionInfo, type ValueInfo } from "./function-info.js";
import { type FunctionTree, isFunctionLiteral, staticKeyOf } from "./function-tree.js";
import { isNumeric } from "./numeric-expressions.js";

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

/** Whether a function may assign to or delete a member. */
type WriteRule = (member: MemberExpression, tree: FunctionTree) => boolean;

const OWN_WRITES: WriteRule = (member, tree) => isOwnAllocation(member.object, tree);

const ELEMENT_WRITES: WriteRule = (member, tree) => {
  const isElement = member.computed && isNumeric(member.property, tree, true);
  const allocation = allocationOf(member.object, tree);
  if (allocation !== undefined) return isElement || allocation.type !== "NewExpression";
  const { parent } = tree.parentOf(member);
  if (!isElement) return false;
  if (parent?.type !== "AssignmentExpression") return parent?.type === "UpdateExpression";
  return !/^(=|&&=|\|\|=|\?\?=)$/.test(parent.operator) || parent.right.type === "BinaryExpression";
};

const ARGUMENT_WRITES: WriteRule = (member, tree) => {
  let base: AnyNode = member;
  while (base.type === "MemberExpression") base = base.object;
  const [definition] = tree.localVariable(base)?.defs ?? [];
  return (definition?.type === "Parameter" && definition.node === tree.root) || OWN_WRITES(member, tree);
};

/** Like `OWN_WRITES`, but `pattern.test(text)` counts as a write, since it moves the `lastIndex` of `/x/g`. */
const NO_PATTERN_WRITES: WriteRule = (member, tree) => OWN_WRITES(member, tree);

/** Like `OWN_WRITES`, but a `Date` without arguments is not allowed. */
const NO_WRITES_OR_CLOCK: WriteRule = (member, tree) => OWN_WRITES(member, tree);

/** Like `ARGUMENT_WRITES`, also with methods such as `push`. Helpers may not write, since they may be given captured data. */
const ARGUMENT_EDITS: WriteRule = (member, tree) => ARGUMENT_WRITES(member, tree);

/** For code that captures no data. Every object that it can reach is in its arguments, or is new. */
const ANY_EDITS: WriteRule = () => true;

const EDIT_RULES = [ARGUMENT_EDITS, ANY_EDITS];

const results = new Map(
  [OWN_WRITES, NO_PATTERN_WRITES, NO_WRITES_OR_CLOCK, ARGUMENT_WRITES, ELEMENT_WRITES, ...EDIT_RULES].map((rule) => [
    rule,
    new WeakMap<FunctionInfo, boolean>(),
  ]),
);

/** Whether calling a function, or reading any other value, may do something besides computing a result. */
export function hasSideEffects(value: ValueInfo): boolean {
  return !passes(value, OWN_WRITES);
}

/** Whether a function has no side effects, not even on a regular expression in its arguments. */
export function leavesArgumentsUnchanged(value: ValueInfo): boolean {
  return passes(value, NO_PATTERN_WRITES);
}

/** Whether calling a function again gives the same result and changes nothing. A `Date` without arguments reads the clock. */
export function isRepeatable(value: ValueInfo): boolean {
  return passes(value, NO_WRITES_OR_CLOCK);
}

/** Whether a function has no side effects, apart from assignments to the members of its parameters. */
export function affectsOnlyArguments(value: ValueInfo): boolean {
  return passes(value, ARGUMENT_WRITES);
}

/** Like `affectsOnlyArguments`, but the function may also change its arguments with `Object.assign` and methods such as `push`. */
export function editsOnlyArguments(value: ValueInfo): boolean {
  return EDIT_RULES.some((rule) => passes(value, rule));
}

/** Whether a function or one of its helpers has such a node. It must have passed one of the rules, which exclude recursion. */
export function containsNode(value: ValueInfo, test: (node: AnyNode, info: FunctionInfo) => boolean): boolean {
  if (value.kind !== "function") return false;
  return (
    value.tree?.nodes.some((node) => test(node, value) || containsNode(value.resolve(node) ?? DATA, test)) ?? false
  );
}

/**
 * Whether a function can hold on to an object only through its result, and adds no property to a typed array. Unlike a
 * pure function, it may store primitives in the elements of any array, as in `sum[i] += x[i]`.
 */
export function keepsNoReferences(value: ValueInfo): boolean {
  return passes(value, ELEMENT_WRITES);
}

/**
 * Whether a function, of which only the source is known, modifies none of its arguments. Calls of the methods in
 * `readingMethods` are taken not to modify anything.
 */
export function onlyReadsArguments(f: Function, readingMethods: readonly string[]): boolean {
  const source = Function.prototype.toString.call(f);
  const captured = functionInfo(source).freeNames.filter((name) => !(name in globalThis));
  const info = FunctionInfo.of(source, new Map(captured.map((name) => [name, DATA])));
  const { tree } = info;
  const onlyReads = (node: AnyNode, tree: FunctionTree) => {
    if (node.type !== "CallExpression") return isPure(node, info, tree, OWN_WRITES);
    const { callee } = node;
    if (callee.type === "MemberExpression" && readingMethods.includes(String(staticKeyOf(callee)))) return true;
    // Nothing is known about a captured function, which may also be a callback.
    const [first, second] = node.arguments;
    const hasCallback = [first, second].some(
      (it) => it && info.resolve(it) !== undefined && isCallback(it, info, tree),
    );
    return info.resolve(callee) === undefined && !hasCallback && isPure(node, info, tree, OWN_WRITES);
  };
  return tree?.nodes.every((node) => onlyReads(node, tree)) ?? false;
}

function passes(value: ValueInfo, writes: WriteRule): boolean {
  if (value.kind !== "function") return value.kind === "data";
  let result = results.get(writes)!.get(value);
  if (result === undefined) {
    const { tree } = value;
    result = tree?.nodes.every((node) => isPure(node, value, tree, writes)) ?? false;
    results.get(writes)!.set(value, result);
  }
  return result;
}

function isPure(node: AnyNode, info: FunctionInfo, tree: FunctionTree, writes: WriteRule): boolean {
  const external = info.resolve(node) ?? info.globalPath(node);
  if (external !== undefined) return isPureReference(node, external, info, tree, writes);
  switch (node.type) {
    case "Identifier":
      return (
        tree.localVariable(node)?.defs.some(({ type }) => type === "FunctionName") !== true || isOwnName(node, tree)
      );
    case "MemberExpression":
      if (REFLECTIVE_KEYS.has(staticKeyOf(node))) return false;
      return !tree.isWritten(node) || writes(node, tree);
    case "Property":
      return node.kind === "init" && !REFLECTIVE_KEYS.has(staticKeyOf(node));
    case "CallExpression":
    case "NewExpression":
      if (writes === NO_WRITES_OR_CLOCK && readsClock(node, info)) return false;
      if (EDIT_RULES.includes(writes) && isEdit(node, info)) return mayEdit(node, info, tree, writes);
      return isPureCall(node, info, tree) && !(writes === NO_PATTERN_WRITES && testsGivenPattern(node, info));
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
function isPureReference(
  node: AnyNode,
  external: ValueInfo | string,
  info: FunctionInfo,
  tree: FunctionTree,
  writes: WriteRule,
): boolean {
  const { parent } = tree.parentOf(node);
  // `Math` in `Math.floor` and `math` in `(0, math.dot)` are checked as part of the enclosing expression.
  const isOperand =
    (parent?.type === "MemberExpression" && parent.object === node) || parent?.type === "SequenceExpression";
  if (isOperand && (info.resolve(parent) ?? info.globalPath(parent)) !== undefined) return true;
  if (tree.isWritten(node)) return false;
  const isCalled = tree.isCallee(node) || isCallback(node, info, tree);
  if (external === "Object.assign") return EDIT_RULES.includes(writes) && tree.isCallee(node);
  if (typeof external === "string") return GLOBAL_CONSTANTS.has(external) || (PURE_GLOBALS.has(external) && isCalled);
  if (external.kind !== "function") return external.kind === "data" && writes !== ANY_EDITS;
  return isCalled && passes(external, writes === ARGUMENT_EDITS ? OWN_WRITES : writes);
}

function isEdit({ callee }: CallExpression | NewExpression, info: FunctionInfo): boolean {
  if (callee.type !== "MemberExpression" || info.resolve(callee) !== undefined) return false;
  return info.globalPath(callee) === "Object.assign" || WRITE_METHODS.has(String(staticKeyOf(callee)));
}

/** The call must be one that `isEdit` accepts. */
function mayEdit(call: CallExpression | NewExpression, info: FunctionInfo, tree: FunctionTree, writes: WriteRule) {
  const callee = call.callee as MemberExpression;
  const object = info.globalPath(callee) === "Object.assign" ? call.arguments[0] : callee.object;
  if (object === undefined || object.type === "SpreadElement") return false;
  return /^(Array|Object|New)Expression$/.test(object.type) || writes({ ...callee, object }, tree);
}

function isPureCall({ callee, type }: CallExpression | NewExpression, info: FunctionInfo, tree: FunctionTree): boolean {
  // `isPureReference` checks these callees.
  if (info.globalPath(callee) !== undefined) return true;
  if (type === "NewExpression") return false;
  if (info.resolve(callee) !== undefined) return true;
  if (callee.type !== "MemberExpression") return false;
  const method = String(staticKeyOf(callee));
  const isOwn = callee.object.type === "NewExpression" || isOwnAllocation(callee.object, tree);
  return READ_METHODS.has(method) || (WRITE_METHODS.has(method) && isOwn);
}

export function readsClock(
  { type, callee, arguments: [first] }: CallExpression | NewExpression,
  info: FunctionInfo,
): boolean {
  if (info.globalPath(callee) !== "Date") return false;
  return type === "CallExpression" || first === undefined || first.type === "SpreadElement";
}

function testsGivenPattern({ callee }: CallExpression | NewExpression, info: FunctionInfo): boolean {
  if (callee.type !== "MemberExpression" || staticKeyOf(callee) !== "test") return false;
  return callee.object.type !== "Literal" && info.resolve(callee.object) === undefined;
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

function isOwnAllocation(node: AnyNode, tree: FunctionTree): boolean {
  return allocationOf(node, tree) !== undefined;
}

/** If an expression is a `const` variable that holds an object created by a literal or by `new`, returns that code. */
function allocationOf(node: AnyNode, tree: FunctionTree): AnyNode | undefined {
  const [definition] = tree.localVariable(node)?.defs ?? [];
  if (definition?.type !== "Variable" || (definition.parent as VariableDeclaration).kind !== "const") return undefined;
  const { id, init } = definition.node as VariableDeclarator;
  return id.type === "Identifier" && init && /^(Array|Object|New)Expression$/.test(init.type) ? init : undefined;
}
