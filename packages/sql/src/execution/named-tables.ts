/** Finds the references of a query to tables by name, and turns them into references to common table expressions. */

import { VolleyError } from "volley";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import {
  type AtClause,
  type ExpressionTree,
  findAll,
  isExpression,
  isTable,
  type QueryTree,
  rewrite,
  type TableTree,
  tableReference,
} from "../logical/syntax-tree.js";
import type { QueryNode } from "./query-builder.js";

interface FoundTable {
  /** The catalog, the database and the table. */
  readonly parts: readonly string[];
  readonly node: QueryNode;
}

/** Returns a table, or undefined to leave the name to DuckDB. */
export type FindTable = (parts: readonly string[], at: AtClause | undefined) => FoundTable | undefined;

type Views = ReadonlyMap<string, QueryNode>;

/** Returns the query and its views, with a further view for each table. A common table or a view hides an unqualified table. */
export function withNamedTables(tree: QueryTree, views: Views, findTable: FindTable | undefined) {
  const allViews = new Map(views);
  const referenceToTable = new Map<object, { name: string; view: string; parts: readonly string[] }>();
  for (const reference of freeReferences(tree, [...views.keys()])) {
    const table = findTable?.(partsOf(reference), reference.at_clause ?? undefined);
    if (table === undefined) continue;
    const name = table.parts.join(".");
    // Each earlier version has a view of its own.
    const view = GENERATED_PREFIX + name + (reference.at_clause ? `@${referenceToTable.size}` : "");
    referenceToTable.set(reference, { name, view, parts: table.parts });
    allViews.set(view, table.node);
  }
  const references = findAll(tree, isTable);
  const unversioned = references.find((reference) => reference.at_clause && !referenceToTable.has(reference));
  if (unversioned !== undefined)
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      `${unversioned.table_name} is not a Delta table, so it has no earlier versions`,
    );
  if (referenceToTable.size === 0) return { tree, views };

  const columns = findAll(tree, isExpression);
  const replacements = new Map<object, object>();
  const columnToName = new Map<object, string>();
  for (const reference of references) {
    const table = referenceToTable.get(reference);
    if (table === undefined) continue;
    const { name, view, parts } = table;
    const own = aliasOf(reference);
    const qualifierOf = ({ column_names = [] }: ExpressionTree) =>
      [parts, parts.slice(1)].find((qualifier) => hasQualifier(column_names, qualifier));
    const qualified = reference.alias ? [] : columns.filter(qualifierOf);
    // `bronze.orders.id` and `silver.orders.id` must not both become `orders.id`.
    const needsFullName =
      qualified.length > 0 &&
      references.some((other) => aliasOf(other) === own && referenceToTable.get(other)?.name !== name);
    const isAmbiguous =
      qualified.some((column) => (columnToName.get(column) ?? name) !== name) ||
      (needsFullName && columns.some(({ column_names = [] }) => hasQualifier(column_names, [own])));
    if (isAmbiguous)
      throw new VolleyError("SQL_ANALYSIS", `the query has several tables named ${own}. Give them aliases`);
    const alias = needsFullName ? name : own;
    replacements.set(reference, tableReference(view, { ...reference, alias }));
    for (const column of qualified) {
      const names = column.column_names?.toSpliced(0, qualifierOf(column)?.length ?? 0, alias);
      replacements.set(column, { ...column, column_names: names });
      columnToName.set(column, name);
    }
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
