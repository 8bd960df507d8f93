/** The names of accessed members. */

import type {
  AnyNode,
  AssignmentProperty,
  CallExpression,
  MemberExpression,
  MethodDefinition,
  NewExpression,
  Property,
  PropertyDefinition,
} from "acorn";

export type KeyedNode = MemberExpression | Property | AssignmentProperty | MethodDefinition | PropertyDefinition;

/** Returns the value of a string, a number or a template without substitutions, and undefined for any other node. */
export function literalKey(node: AnyNode | undefined): string | number | undefined {
  if (node?.type === "TemplateLiteral" && node.expressions.length === 0)
    return node.quasis[0]?.value.cooked ?? undefined;
  if (node?.type !== "Literal") return undefined;
  return typeof node.value === "string" || typeof node.value === "number" ? node.value : undefined;
}

/**
 * Returns the key of a member expression or a property, unless it is computed at run time. A private name keeps its `#`,
 * because `#name` and `name` are different members.
 */
export function keyOf(node: KeyedNode): string | number | undefined {
  const key = node.type === "MemberExpression" ? node.property : node.key;
  if (key.type === "PrivateIdentifier") return `#${key.name}`;
  return key.type === "Identifier" && !node.computed ? key.name : literalKey(key);
}

/** Returns the function of a call. Compilers write `(0, module.f)(x)` to call one without a receiver. */
export function calleeOf({ callee }: CallExpression | NewExpression): AnyNode {
  return callee.type === "SequenceExpression" ? (callee.expressions.at(-1) ?? callee) : callee;
}

/** Returns the name of a variable or a member, or the value of a string. It is empty for any other node. */
export function nameOf(node: AnyNode | null | undefined): string {
  if (node?.type === "Identifier") return node.name;
  return String((node?.type === "MemberExpression" ? keyOf(node) : literalKey(node ?? undefined)) ?? "");
}
