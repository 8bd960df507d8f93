/** Finds the fields in which a method stores something that it derives from its arguments, as a parser does with a header. */

import type { AnyNode } from "acorn";
import { analyzeFunction, MUTATORS } from "./function-analysis.js";
import { nameOf } from "./member-names.js";
import { childrenOf, type FunctionNode, isFunctionNode, nodesOf, operandsOf } from "./syntax.js";

interface Binding {
  readonly target: AnyNode;
  readonly value: AnyNode;
}

export function fieldsStoredByMethod(source: string): string[] {
  const method = analyzeFunction(source).parsed?.node;
  return method !== undefined && isFunctionNode(method) ? fieldsStoringArguments(method) : [];
}

/** Includes private methods and arrow functions, which no prototype has. The constructor's own arguments do not count. */
export function fieldsStoredByClass(source: string): string[] {
  const type = analyzeFunction(source).parsed?.node;
  return type === undefined ? [] : methodsIn(type.body).flatMap(fieldsStoringArguments);
}

/** Returns the outermost functions, without a constructor but with the functions in it. */
export function methodsIn(node: AnyNode): FunctionNode[] {
  if (node.type === "MethodDefinition" && node.kind === "constructor") return methodsIn(node.value.body);
  return isFunctionNode(node) ? [node] : childrenOf(node).flatMap(methodsIn);
}

function fieldsStoringArguments(method: FunctionNode): string[] {
  const derived = new Set(method.params.flatMap(variablesIn));
  const fields: string[] = [];
  const bindings = [...nodesOf(method)].sort((a, b) => a.start - b.start).flatMap(bindingsOf);
  for (const { target, value } of bindings) {
    if (!variablesIn(value).some((name) => derived.has(name))) continue;
    const field = fieldOf(target);
    if (field === undefined) {
      for (const name of variablesIn(target)) derived.add(name);
      if (target.type.endsWith("Pattern")) fields.push(...fieldsIn(target));
    } else {
      fields.push(field);
    }
  }
  return fields;
}

/** Returns `table` for `this.table` and for `this.table[key]`. */
function fieldOf(node: AnyNode): string | undefined {
  if (node.type !== "MemberExpression") return undefined;
  return node.object.type === "ThisExpression" ? nameOf(node) : fieldOf(node.object);
}

function fieldsIn(root: AnyNode): string[] {
  return [...nodesOf(root)].flatMap((node) => fieldOf(node) ?? []);
}

/** Returns what a node assigns, each with the expression on which it depends. */
export function bindingsOf(node: AnyNode): Binding[] {
  if (node.type === "IfStatement") return bindingsOfCondition(node, node.test);
  if (node.type === "SwitchStatement") return bindingsOfCondition(node, node.discriminant);
  if (node.type === "VariableDeclarator" && node.init) return [{ target: node.id, value: node.init }];
  if (node.type === "AssignmentExpression" || node.type === "ForOfStatement")
    return [{ target: node.left, value: node.right }];
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return [];
  const receiver = node.callee.object;
  if (MUTATORS.has(nameOf(node.callee))) return node.arguments.map((value) => ({ target: receiver, value }));
  // A callback, as that of `forEach`, gets the elements of the receiver.
  const params = node.arguments.flatMap((argument) => (isFunctionNode(argument) ? argument.params : []));
  return params.map((target) => ({ target, value: receiver }));
}

/** What a branch assigns depends on the condition, as in `if (line === "[users]") this.section = "users"`. */
function bindingsOfCondition(statement: AnyNode, condition: AnyNode): Binding[] {
  const targets = childrenOf(statement).flatMap(assignedTargetsIn);
  const testedFields = fieldsIn(condition);
  // A condition that tests what its branch assigns guards a computation on first use.
  if (targets.flatMap(fieldsIn).some((field) => testedFields.includes(field))) return [];
  return targets.map((target) => ({ target, value: condition }));
}

/** Skips `??=` and what a nested condition decides, either of which may be a computation on first use. */
function assignedTargetsIn(node: AnyNode): AnyNode[] {
  if (node.type === "IfStatement" || node.type === "SwitchStatement" || node.type === "LogicalExpression") return [];
  if (node.type === "AssignmentExpression") return node.operator === "=" ? [node.left] : [];
  return childrenOf(node).flatMap(assignedTargetsIn);
}

/** Returns the names in an expression or a pattern, except those of properties and of its own functions' parameters. */
export function variablesIn(node: AnyNode): string[] {
  if (node.type === "Identifier") return [node.name];
  const names = operandsOf(node).flatMap(variablesIn);
  if (!isFunctionNode(node)) return names;
  const params = node.params.flatMap(variablesIn);
  return names.filter((name) => !params.includes(name));
}
