/** Describes how a reference uses its variable: which members it accesses, and whether it calls or writes them. */

import type { Reference } from "eslint-scope";
import { literalKey, memberName } from "./member-names.js";
import type { NameUse } from "./name-use.js";
import type { AnyNode } from "./syntax.js";

/** `ancestors` are the nodes that enclose the identifier, outermost first. `base` is subtracted from all offsets. */
export function describeUse(reference: Reference, ancestors: readonly AnyNode[], base: number): NameUse {
  const identifier = reference.identifier as unknown as AnyNode;
  const spanOf = ({ start, end }: AnyNode) => ({ start: start - base, end: end - base });
  // For `a.b.c`, the chain is `a.b` followed by `a.b.c`.
  const chain: AnyNode[] = [];
  let depth = ancestors.length - 1;
  let node = identifier;
  while (ancestors[depth]?.type === "MemberExpression" && ancestors[depth]?.["object"] === node) {
    node = ancestors[depth--]!;
    chain.push(node);
  }
  const parent = ancestors[depth]!;
  const grandparent = ancestors[depth - 1];
  const isCallee = parent["callee"] === node || parent["tag"] === node;
  if (chain.length === 0) {
    const property = parent.type === "AssignmentPattern" && parent["left"] === node ? grandparent : parent;
    return {
      ...spanOf(identifier),
      access: reference.isReadWrite() ? "update" : reference.isWrite() ? "write" : "read",
      ...(property?.["shorthand"] === true && { shorthand: true }),
      ...(parent["operator"] === "typeof" && { inTypeof: true }),
      ...(isCallee && { called: true }),
    };
  }
  const isWritten = isTarget(node, parent, grandparent);
  let below: NameUse | undefined;
  for (const access of chain.toReversed()) {
    const property = access["property"] as AnyNode;
    const member = access["computed"] === true ? literalKey(property) : memberName(property);
    below = {
      ...spanOf(access === chain[0] ? identifier : property),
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
      return parent["left"] === node;
    case "UpdateExpression":
    case "ArrayPattern":
    case "RestElement":
      return true;
    case "Property":
      return grandparent?.type === "ObjectPattern" && parent["value"] === node;
    case "ChainExpression":
      return grandparent?.["operator"] === "delete";
    default:
      return parent["operator"] === "delete";
  }
}
