/** Binds a part of a query on its own, with the common tables and the outer rows that it can read. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import type { NamedFrame } from "../frame/node.js";
import {
  type CommonTableTree,
  isSelect,
  isTable,
  type JoinTree,
  type QueryTree,
  type SelectTree,
  type TableTree,
} from "../logical/syntax-tree.js";
import { isJoin } from "../spark/text/clauses.js";
import type { Field } from "../types/sql-type.js";
import type { QueryBuilder } from "./query-builder.js";

/** The common tables of one WITH clause, or the rows that a correlated subquery can refer to. */
type Enclosure = { readonly commonTables: readonly CommonTableTree[] } | { readonly rows: TableTree };

/** What a query can read, from the outermost scope. */
type Scopes = readonly Enclosure[];

/** Returns the columns of a part, or undefined if it does not bind on its own, as a recursive one does not. */
export type DescribePart = (part: QueryTree, scopes: Scopes) => Promise<Field[] | undefined>;

const PART = `${GENERATED_PREFIX}part`;

/** `print` returns the SQL of a tree. */
export function partDescriber(
  views: readonly NamedFrame[],
  builder: QueryBuilder,
  print: (tree: QueryTree) => Promise<string>,
): DescribePart {
  const describe: DescribePart = async (part, scopes) => {
    const text = `SELECT ${PART}.* FROM outer_rows CROSS JOIN (SELECT 1) AS ${PART}`;
    const wrapper = (await builder.action.analyzer.parse(text)) as SelectTree;
    const join = wrapper.from_table as JoinTree;
    const wrap = (node: QueryTree, scope: Enclosure): QueryTree => {
      const right = { ...join.right, subquery: { ...join.right.subquery, node } };
      if ("commonTables" in scope) return { ...wrapper, cte_map: { map: scope.commonTables }, from_table: right };
      const lateral: JoinTree = { ...join, left: scope.rows, right };
      return { ...wrapper, from_table: lateral };
    };
    const tree = scopes.reduceRight(wrap, part);
    return builder.describeIfValid(views, await print(tree), tree);
  };
  return async (part, scopes) => {
    // Most parts are not correlated, and bind faster without the outer rows.
    const uncorrelated = scopes.filter((scope) => "commonTables" in scope);
    const columns = await describe(part, uncorrelated);
    return columns === undefined && uncorrelated.length < scopes.length ? describe(part, scopes) : columns;
  };
}

/** The error for a clause whose meaning in Spark depends on types that `DescribePart` cannot find. */
export function unknownTypes(clause: string): VolleyError {
  return new VolleyError(
    "SQL_UNSUPPORTED",
    `the types in ${clause} of a subquery cannot be determined. Compute the outer values that it uses in an earlier query`,
  );
}

/** Yields every query of a tree, with what its parts can read. */
export function* queriesIn(tree: unknown, outer: Scopes = []): Generator<{ query: QueryTree; scopes: Scopes }> {
  if (typeof tree !== "object" || tree === null) return;
  const { cte_map: commonTables, ...parts } = tree as Partial<QueryTree>;
  const own = commonTables?.map ?? [];
  for (const [index, { value }] of own.entries())
    yield* queriesIn(value, [...outer, { commonTables: own.slice(0, index) }]);
  const scopes = own.length === 0 ? outer : [...outer, { commonTables: own }];
  if (commonTables !== undefined) yield { query: tree as QueryTree, scopes };
  for (const part of Object.values(parts)) {
    const rows = rowsSeenBy(part, tree);
    yield* queriesIn(part, rows === undefined || rows.type === "EMPTY" ? scopes : [...scopes, { rows }]);
  }
}

/** Returns the table whose columns the subqueries in one part of a SELECT or of a join can use. */
function rowsSeenBy(part: unknown, parent: object): TableTree | undefined {
  if (isSelect(parent)) return part === parent.from_table ? undefined : parent.from_table;
  if (!isTable(parent) || !isJoin(parent) || part === parent.left) return undefined;
  if (part === parent.right) return parent.left;
  const pairs: JoinTree = { ...parent, condition: null, join_type: "INNER", ref_type: "CROSS" };
  return pairs;
}
