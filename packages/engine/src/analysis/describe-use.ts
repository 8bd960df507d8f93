/** Describes how a reference uses its variable: which members it accesses, and whether it calls or writes them. */

import type { AnyNode, MemberExpression } from "acorn";
import type { Reference } from "eslint-scope";
import { keyOf } from "./member-names.js";
import type { NameUse } from "./name-use.js";

/** `ancestors` are the nodes that enclose the identifier, outermost first. `base` is subtracted from all offsets. */
export function describeUse(reference: Reference, ancestors: readonly AnyNode[], base: number): NameUse {
  const identifier = reference.identifier as unknown as AnyNode;
  const spanOf = ({ start, end }: AnyNode) => ({ start: start - base, end: end - base });
  // For `a.b.c`, the chain is `a.b` followed by `a.b.c`.
  const chain: MemberExpression[] = [];
  let depth = ancestors.length - 1;
  let node = identifier;
  for (const ancestor of ancestors.toReversed()) {
    if (ancestor.type !== "MemberExpression" || ancestor.object !== node) break;
    chain.push(ancestor);
    node = ancestor;
    depth--;
  }
  const parent = ancestors[depth]!;
  const grandparent = ancestors[depth - 1];
  const isCallee = ("callee" in parent && parent.callee === node) || ("tag" in parent && parent.tag === node);
  if (chain.length === 0) {
    const property = parent.type === "AssignmentPattern" && parent.left === node ? grandparent : parent;
    return {
      ...spanOf(identifier),
      access: reference.isReadWrite() ? "update" : reference.isWrite() ? "write" : "read",
      ...(property?.type === "Property" && property.shorthand && { shorthand: true }),
      ...(parent.type === "UnaryExpression" && parent.operator === "typeof" && { inTypeof: true }),
      ...(isCallee && { called: true }),
    };
  }
  const isWritten = isTarget(node, parent, grandparent);
  let below: NameUse | undefined;
  for (const access of chain.toReversed()) {
    const member = keyOf(access);
    below = {
      ...spanOf(access === chain[0] ? identifier : access.property),
      access: "read",
      ...(member !== undefined && { member }),
      ...(access === node && isCallee && parent.type !== "NewExpression" && { memberCalled: true }),
      ...(isWritten && { memberWritten: true }),
      ...(below !== undefined && { below }),
    };
  }
  return below as NameUse;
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
