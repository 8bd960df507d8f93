/** Finds the references of a query to tables by name, and turns them into references to common table expressions. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import {
  findAll,
  isExpression,
  isTable,
  type QueryTree,
  rewrite,
  type TableTree,
  tableReference,
} from "../logical/syntax-tree.js";
import type { QueryNode } from "./query-builder.js";

/** Returns a table with its full name, or undefined to leave the name to DuckDB. */
export type FindTable = (parts: readonly string[]) => { readonly name: string; readonly node: QueryNode } | undefined;

type Views = ReadonlyMap<string, QueryNode>;

/** Returns the query and its views, with a further view for each table. A common table or a view hides an unqualified table. */
export function withNamedTables(tree: QueryTree, views: Views, findTable: FindTable | undefined) {
  const allViews = new Map(views);
  const referenceToName = new Map<object, string>();
  for (const reference of freeReferences(tree, [...views.keys()])) {
    const table = findTable?.(partsOf(reference));
    if (table === undefined) continue;
    if ("at_clause" in reference && reference.at_clause)
      throw new VolleyError("SQL_UNSUPPORTED", "AT is not supported. Read an earlier version with session.read.delta");
    referenceToName.set(reference, table.name);
    allViews.set(GENERATED_PREFIX + table.name, table.node);
  }
  if (referenceToName.size === 0) return { tree, views };

  const references = findAll(tree, isTable);
  const columns = findAll(tree, isExpression);
  const replacements = new Map<object, object>();
  for (const reference of references) {
    const name = referenceToName.get(reference);
    if (name === undefined) continue;
    const parts = name.split(".");
    const own = aliasOf(reference);
    const qualified = reference.alias
      ? []
      : columns.filter(({ column_names = [] }) => hasQualifier(column_names, parts));
    // `bronze.orders.id` and `silver.orders.id` must not both become `orders.id`.
    const needsFullName =
      qualified.length > 0 && references.some((other) => aliasOf(other) === own && referenceToName.get(other) !== name);
    if (needsFullName && columns.some(({ column_names = [] }) => hasQualifier(column_names, [own])))
      throw new VolleyError("SQL_ANALYSIS", `the query has several tables named ${own}. Give them aliases`);
    const alias = needsFullName ? name : own;
    replacements.set(reference, tableReference(GENERATED_PREFIX + name, { ...reference, alias }));
    for (const column of qualified)
      replacements.set(column, { ...column, column_names: column.column_names?.toSpliced(0, parts.length, alias) });
  }
  return { tree: rewrite(tree, (node) => replacements.get(node)), views: allViews };
}

/** Whether a path of names begins with the qualifier, and goes on after it. */
export function hasQualifier(path: readonly string[], qualifier: readonly string[]): boolean {
  return (
    path.length > qualifier.length && qualifier.every((part, at) => part.toLowerCase() === path[at]?.toLowerCase())
  );
}

function aliasOf({ alias, table_name = "" }: TableTree): string {
  return (alias || table_name).toLowerCase();
}

function partsOf({ qualified_name }: TableTree): readonly string[] {
  return qualified_name?.path ?? [];
}

/** Yields the references to tables whose names are neither in `bound` nor those of a common table in scope. */
function* freeReferences(tree: unknown, bound: readonly string[]): Generator<TableTree> {
  if (typeof tree !== "object" || tree === null) return;
  if (isTable(tree) && tree.type === "BASE_TABLE") {
    const [first = "", second] = partsOf(tree);
    if (second !== undefined || !bound.includes(first.toLowerCase())) yield tree;
    return;
  }
  const { cte_map: commonTables, ...parts } = tree as Partial<QueryTree>;
  let names = bound;
  for (const { key, value } of commonTables?.map ?? []) {
    const withOwn = [...names, key.toLowerCase()];
    if (value.query_node.type === "RECURSIVE_CTE_NODE") {
      // `recurring.name` is DuckDB's name for the rows that a recursive query has so far.
      yield* [...freeReferences(value, withOwn)].filter(
        ({ schema_name }) => schema_name?.toLowerCase() !== "recurring",
      );
    } else yield* freeReferences(value, names);
    names = withOwn;
  }
  for (const part of Object.values(parts)) yield* freeReferences(part, names);
}
