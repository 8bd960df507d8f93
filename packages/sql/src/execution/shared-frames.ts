/** Finds the DataFrames that a query has to compute once, so that all of their uses see the same rows. */

import type { Analyzer } from "../analysis/analyzer.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { TABLE_FUNCTION } from "../logical/builder.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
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

/** Whether the rows of a query may depend on chance, on a user's function, or on the order of its input. */
export async function mayVary(sql: string, analyzer: Analyzer): Promise<boolean> {
  const { volatile, aggregates } = analyzer.functions;
  const varies = (node: object): node is object => {
    if (!isExpression(node)) {
      const { sample, limit, offset, distinct_on_targets: keys } = node as Record<string, unknown>;
      return Boolean(sample ?? limit ?? offset) || (Array.isArray(keys) && keys.length > 0);
    }
    const name = node.function_name?.toLowerCase() ?? "";
    const isUserFunction = name.startsWith(GENERATED_PREFIX) && name !== TABLE_FUNCTION;
    return node.class === "WINDOW" || isUserFunction || volatile.has(name) || aggregates.has(name);
  };
  return findAll(await analyzer.parse(sql), varies).length > 0;
}
