/** Walks acorn's syntax trees. Children are found by field, so the nodes of TypeScript and JSX are visited too. */

import type { AnyNode } from "acorn";

export type FunctionNode = Extract<
  AnyNode,
  { type: "FunctionExpression" | "FunctionDeclaration" | "ArrowFunctionExpression" }
>;
export type ClassNode = Extract<AnyNode, { type: "ClassExpression" | "ClassDeclaration" }>;

export function isNode(value: unknown): value is AnyNode {
  return typeof value === "object" && value !== null && "type" in value && typeof value.type === "string";
}

/** All nodes directly below a node, in source order of their fields. */
export function childrenOf(node: AnyNode): AnyNode[] {
  const found: AnyNode[] = [];
  for (const value of Object.values(node)) {
    if (isNode(value)) {
      found.push(value);
    } else if (Array.isArray(value)) {
      for (const item of value) {
        if (isNode(item)) found.push(item);
      }
    }
  }
  return found;
}

export function isFunctionNode(node: AnyNode): node is FunctionNode {
  return (
    node.type === "FunctionExpression" || node.type === "FunctionDeclaration" || node.type === "ArrowFunctionExpression"
  );
}

export function isClassNode(node: AnyNode): node is ClassNode {
  return node.type === "ClassExpression" || node.type === "ClassDeclaration";
}

export function isLoop(node: AnyNode): boolean {
  return /^(?:For|ForIn|ForOf|While|DoWhile)Statement$/.test(node.type);
}

/** Returns the name of an identifier, and undefined for any other node. */
export function identifierName(node: AnyNode | null | undefined): string | undefined {
  return node?.type === "Identifier" ? node.name : undefined;
}

/** Yields a node and all of its descendants. */
export function* nodesOf(root: AnyNode): Iterable<AnyNode> {
  const pending = [root];
  for (let node = pending.pop(); node !== undefined; node = pending.pop()) {
    yield node;
    // A table of data may have more elements than a call can have arguments.
    for (const child of childrenOf(node)) pending.push(child);
  }
}
