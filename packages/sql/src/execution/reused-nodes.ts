/** Finds the DataFrames that a query uses more than once. */

import type { QueryBuilder, QueryNode } from "./query-builder.js";

export interface Reuse {
  /** The DataFrames that a query uses more than once. */
  readonly nodes: ReadonlySet<QueryNode>;
  /** The DataFrames below one whose inputs are planned apart. */
  readonly plannedApart: ReadonlySet<QueryNode>;
  /** The cached copies that the query uses, by their original. */
  readonly copies: ReadonlyMap<QueryNode, QueryNode>;
}

export async function reusedNodes(root: QueryNode, builder: QueryBuilder): Promise<Reuse> {
  const seen = new Set([root]);
  const nodes = new Set<QueryNode>();
  const nodeToInputs = new Map<QueryNode, readonly QueryNode[]>();
  for (const node of seen) {
    nodeToInputs.set(node, (await node.inputs?.(builder)) ?? []);
    for (const input of nodeToInputs.get(node)!) (seen.has(input) ? nodes : seen).add(input);
  }
  const plannedApart = new Set([...seen].flatMap((node) => (node.plansInputsApart ? nodeToInputs.get(node)! : [])));
  for (const node of plannedApart) {
    for (const input of nodeToInputs.get(node)!) plannedApart.add(input);
  }
  const canBeStale = (copy: QueryNode) => {
    const below = new Set([copy]);
    for (const node of below) {
      for (const input of nodeToInputs.get(node)!) below.add(input);
    }
    return [...below].some(({ readsStorage }) => readsStorage);
  };
  // A copy is the root while its cache is being filled.
  const copies = new Map(
    [...seen].flatMap((node) =>
      node.copyOf && node !== root && !canBeStale(node) ? [[node.copyOf, node] as const] : [],
    ),
  );
  return { nodes, plannedApart, copies };
}
