/** Finds the fields in which a method stores something that it derives from its arguments, as a parser does with a header. */

import type { AnyNode } from "acorn";
import { analyzeFunction, MUTATORS } from "./function-analysis.js";
import { nameOf } from "./member-names.js";
import { childrenOf, type FunctionNode, identifierName, isFunctionNode, nodesOf } from "./syntax.js";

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

function methodsIn(node: AnyNode): FunctionNode[] {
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

function bindingsOf(node: AnyNode): Binding[] {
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

/** Returns the names in an expression or a pattern, except those of the properties that it reads. */
export function variablesIn(root: AnyNode): string[] {
  const nodes = [...nodesOf(root)];
  const properties = new Set<AnyNode>(
    nodes.flatMap((node) => (node.type === "MemberExpression" && !node.computed ? node.property : [])),
  );
  return nodes.filter((node) => !properties.has(node)).flatMap((node) => identifierName(node) ?? []);
}
