/** Converts a query that has no operators of its own. The subqueries and tables inside it are still planned. */

import { buildTable, type QueryContext } from "./build-from.js";
import { NoOperator, scannedTable } from "./builder.js";
import type { LogicalPlan, OpaqueNode } from "./nodes.js";
import {
  findAll,
  isExpression,
  isTable,
  type QueryTree,
  rewrite,
  type TableTree,
  tableReference,
} from "./syntax-tree.js";

/** Throws `NoOperator` if the query refers to columns or recursive tables of an enclosing query. */
export function buildOpaque(tree: QueryTree, width: number, reason: string, outer: QueryContext): LogicalPlan {
  const { builder } = outer;
  const ownTables = new Set(findAll(tree, hasCommonTables).flatMap(({ cte_map }) => cte_map.map.map(({ key }) => key)));
  const commonTables = new Map([...outer.commonTables].filter(([name]) => !ownTables.has(name)));
  const references = findAll(tree, isExpression).flatMap(({ column_names }) => (column_names ? [column_names] : []));
  const tables = findAll(tree, isTable);
  const aliases = new Set(tables.map(({ alias }) => alias));
  const isKnown = (name: string | undefined) => name === undefined || ownTables.has(name) || commonTables.has(name);
  const isCorrelated = references.some((path) => path.length > 1 && !aliases.has(path[0]!));
  if (isCorrelated || !tables.every(({ table_name }) => isKnown(table_name))) throw new NoOperator(reason);

  const referenced = new Set(references.map((path) => path.at(-1)));
  const selectsAll = findAll(tree, isExpression).some((node) => node.class === "STAR");
  const inputs: OpaqueNode["inputs"][number][] = [];
  const query = rewrite(tree, (node) => {
    if (!isTable(node)) return undefined;
    const plan = tryBuildInput(node, { ...outer, commonTables });
    if (plan === undefined) return undefined;
    const columnAliases = node.column_name_alias ?? [];
    const isRead = (_: string, index: number) => selectsAll || referenced.has(columnAliases[index]);
    const name = builder.names.next("input_");
    inputs.push({ name, plan: { node: plan.node, outputs: plan.outputs.filter(isRead) } });
    return tableReference(name, node, columnAliases.filter(isRead));
  });
  const columns = builder.newColumns(width);
  return { node: { kind: "opaque", query: builder.query(query), columns, inputs, reason }, outputs: columns };
}

function hasCommonTables(node: object): node is QueryTree {
  return "cte_map" in node;
}

/** Plans a table reference on its own, unless it depends on the query around it or reads no table. */
function tryBuildInput(table: TableTree, context: QueryContext): LogicalPlan | undefined {
  const readsTable = (inner: TableTree) =>
    scannedTable(inner) !== undefined || context.commonTables.has(inner.table_name ?? "");
  if (table.type === "JOIN" || !findAll(table, isTable).some(readsTable)) return undefined;
  try {
    return buildTable(table, context);
  } catch (error) {
    if (error instanceof NoOperator) return undefined;
    throw error;
  }
}
