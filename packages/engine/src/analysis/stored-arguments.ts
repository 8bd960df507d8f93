/** Finds the fields in which a method stores something that it derives from its arguments, as a parser does with a header. */

import type { AnyNode } from "acorn";
import { analyzeFunction } from "./function-analysis.js";
import { nameOf } from "./member-names.js";
import { identifierName, isFunctionNode, nodesOf } from "./syntax.js";

export function fieldsStoringArguments(methodSource: string): string[] {
  const method = analyzeFunction(methodSource).parsed?.node;
  if (method === undefined || !isFunctionNode(method)) return [];
  const derived = new Set(method.params.flatMap(variablesIn));
  const fields: string[] = [];
  const bindings = [...nodesOf(method)].sort((a, b) => a.start - b.start).flatMap(bindingOf);
  for (const { target, value } of bindings) {
    if (!variablesIn(value).some((name) => derived.has(name))) continue;
    if (target.type !== "MemberExpression") {
      for (const name of variablesIn(target)) derived.add(name);
    } else if (target.object.type === "ThisExpression") {
      fields.push(nameOf(target));
    }
  }
  return fields;
}

function bindingOf(node: AnyNode): { target: AnyNode; value: AnyNode } | [] {
  if (node.type === "VariableDeclarator" && node.init) return { target: node.id, value: node.init };
  const isBinding = node.type === "AssignmentExpression" || node.type === "ForOfStatement";
  return isBinding ? { target: node.left, value: node.right } : [];
}

function variablesIn(root: AnyNode): string[] {
  const nodes = [...nodesOf(root)];
  const properties = new Set<AnyNode>(
    nodes.flatMap((node) => (node.type === "MemberExpression" && !node.computed ? node.property : [])),
  );
  return nodes.filter((node) => !properties.has(node)).flatMap((node) => identifierName(node) ?? []);
}
