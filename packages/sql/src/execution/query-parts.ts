/** Binds a part of a query on its own, with the common tables that it can read. */

import { withTables } from "../base/sql-text.js";
import type { CommonTableTree, QueryTree, SelectTree } from "../logical/syntax-tree.js";
import type { Field } from "../types/sql-type.js";
import type { QueryBuilder } from "./query-builder.js";

/** The common tables that a query can read. Each list is that of one WITH clause, from the outermost one. */
type Scopes = readonly (readonly CommonTableTree[])[];

/** Returns the columns of a part, or undefined if it does not bind on its own, because it is correlated or recursive. */
export type DescribePart = (part: QueryTree, scopes: Scopes) => Promise<Field[] | undefined>;

/** `print` returns the SQL of a tree. */
export function partDescriber(
  views: readonly { name: string; sql: string }[],
  builder: QueryBuilder,
  print: (tree: QueryTree) => Promise<string>,
): DescribePart {
  return async (part, scopes) => {
    const wrapper = (await builder.action.analyzer.parse("SELECT * FROM (SELECT 1)")) as SelectTree;
    const wrap = (node: QueryTree, map: readonly CommonTableTree[]): QueryTree => ({
      ...wrapper,
      cte_map: { map },
      from_table: { ...wrapper.from_table, subquery: { ...wrapper.from_table.subquery, node } },
    });
    return builder.describeIfValid(withTables(views, await print(scopes.reduceRight(wrap, part))));
  };
}

/** Yields every query of a tree, with the common tables that its parts can read. */
export function* queriesIn(tree: unknown, outer: Scopes = []): Generator<{ query: QueryTree; scopes: Scopes }> {
  if (typeof tree !== "object" || tree === null) return;
  const { cte_map: commonTables, ...parts } = tree as Partial<QueryTree>;
  const own = commonTables?.map ?? [];
  for (const [index, { value }] of own.entries()) yield* queriesIn(value, [...outer, own.slice(0, index)]);
  const scopes = own.length === 0 ? outer : [...outer, own];
  if (commonTables !== undefined) yield { query: tree as QueryTree, scopes };
  for (const part of Object.values(parts)) yield* queriesIn(part, scopes);
}
