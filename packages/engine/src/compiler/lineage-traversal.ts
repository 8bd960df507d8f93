/** Lineage traversals. They use explicit stacks because a lineage can be 100,000 nodes deep. */

import type { RddNode } from "../lineage/node.js";
import { operatorOf } from "./operator-registry.js";

/** Returns every node reachable from `roots` through `parentsOf`, parents before children. */
export function parentsFirst(roots: readonly RddNode[], parentsOf: (node: RddNode) => readonly RddNode[]): RddNode[] {
  const order: RddNode[] = [];
  const seen = new Set<RddNode>();
  const stack: { readonly node: RddNode; readonly done: boolean }[] = [];
  for (let index = roots.length - 1; index >= 0; index--) stack.push({ node: roots[index]!, done: false });
  while (stack.length > 0) {
    const { node, done } = stack.pop() as { node: RddNode; done: boolean };
    if (done) {
      order.push(node);
      continue;
    }
    if (seen.has(node)) continue;
    seen.add(node);
    stack.push({ node, done: true });
    const parents = parentsOf(node);
    for (let index = parents.length - 1; index >= 0; index--) {
      const parent = parents[index]!;
      if (!seen.has(parent)) stack.push({ node: parent, done: false });
    }
  }
  return order;
}

export function isExchange(node: RddNode): boolean {
  return operatorOf(node).shape === "exchange";
}

/**
 * Returns the nodes of one stage, from its last node up to and including the exchanges it reads. `replaced` returns the
 * replacement for a checkpointed node.
 */
export function stageNodes(root: RddNode, replaced: (node: RddNode) => RddNode | undefined): RddNode[] {
  return parentsFirst([root], (node) => narrowParents(node, replaced));
}

export function narrowParents(node: RddNode, replaced: (node: RddNode) => RddNode | undefined): readonly RddNode[] {
  const replacement = replaced(node);
  if (replacement !== undefined) return [replacement];
  return isExchange(node) ? [] : node.inputs;
}
