/** Describes how a reference uses its variable: which members it accesses, and whether it calls or writes them. */

import type { AnyNode, MemberExpression } from "acorn";
import type { Reference } from "eslint-scope";
import { keyOf } from "./member-names.js";
import type { NameUse } from "./name-use.js";

/** `ancestors` are the nodes that enclose the identifier, outermost first. `base` is subtracted from all offsets. */
export function describeUse(reference: Reference, ancestors: readonly AnyNode[], base: number): NameUse {
  const identifier = reference.identifier as unknown as AnyNode;
  const spanOf = ({ start, end }: AnyNode) => ({ start: start - base, end: end - base });
  const accesses = memberAccesses(identifier, ancestors);
  const node = accesses.at(-1) ?? identifier;
  const parent = ancestors[ancestors.length - 1 - accesses.length]!;
  const grandparent = ancestors[ancestors.length - 2 - accesses.length];
  if (accesses.length === 0) return { ...spanOf(identifier), ...useOfName(reference, node, parent, grandparent) };
  const isMethodCall = isCallee(node, parent) && parent.type !== "NewExpression";
  const isWritten = isTarget(node, parent, grandparent);
  let below: NameUse | undefined;
  for (const access of accesses.toReversed()) {
    const member = keyOf(access);
    below = {
      ...spanOf(access === accesses[0] ? identifier : access.property),
      access: "read",
      ...(member !== undefined && { member }),
      ...(access === node && isMethodCall && { memberCalled: true }),
      ...(isWritten && { memberWritten: true }),
      ...(below !== undefined && { below }),
    };
  }
  return below as NameUse;
}

/** For the `a` of `a.b.c`, returns `a.b` and `a.b.c`. */
function memberAccesses(identifier: AnyNode, ancestors: readonly AnyNode[]): MemberExpression[] {
  const accesses: MemberExpression[] = [];
  for (const ancestor of ancestors.toReversed()) {
    if (ancestor.type !== "MemberExpression" || ancestor.object !== (accesses.at(-1) ?? identifier)) break;
    accesses.push(ancestor);
  }
  return accesses;
}

/** Describes a name that is used without a member. */
function useOfName(
  reference: Reference,
  node: AnyNode,
  parent: AnyNode,
  grandparent: AnyNode | undefined,
): Omit<NameUse, "start" | "end"> {
  const property = parent.type === "AssignmentPattern" && parent.left === node ? grandparent : parent;
  const plainAccess = reference.isWrite() ? "write" : "read";
  return {
    access: reference.isReadWrite() ? "update" : plainAccess,
    ...(property?.type === "Property" && property.shorthand && { shorthand: true }),
    ...(parent.type === "UnaryExpression" && parent.operator === "typeof" && { inTypeof: true }),
    ...(isCallee(node, parent) && { called: true }),
  };
}

function isCallee(node: AnyNode, parent: AnyNode): boolean {
  return ("callee" in parent && parent.callee === node) || ("tag" in parent && parent.tag === node);
}

/** Whether the member expression is assigned to, updated or deleted. */
function isTarget(node: AnyNode, parent: AnyNode, grandparent: AnyNode | undefined): boolean {
  switch (parent.type) {
    case "AssignmentExpression":
    case "AssignmentPattern":
    case "ForInStatement":
    case "ForOfStatement":
      return parent.left === node;
    case "UpdateExpression":
    case "ArrayPattern":
    case "RestElement":
      return true;
    case "Property":
      return grandparent?.type === "ObjectPattern" && parent.value === node;
    case "ChainExpression":
      return grandparent?.type === "UnaryExpression" && grandparent.operator === "delete";
    default:
      return parent.type === "UnaryExpression" && parent.operator === "delete";
  }
}
