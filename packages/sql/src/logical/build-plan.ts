/** Converts the syntax tree of an optimized query, as `EXPLAIN (SQL)` exports it, to a logical plan. */

import type { QueryContext } from "./build-from.js";
import { buildOpaque } from "./build-opaque.js";
import { buildSelect } from "./build-select.js";
import { type BuildQuery, NoOperator, type PlanBuilder, scannedTable } from "./builder.js";
import type { LogicalPlan, OpaqueNode, SetOperationNode } from "./nodes.js";
import { pruneColumns } from "./prune-columns.js";
import {
  findAll,
  isExpression,
  isTable,
  type QueryTree,
  rewrite,
  type SetOperationTree,
  tableReference,
} from "./syntax-tree.js";

/** The collations that compare bytes, as exchanges do. DuckDB adds `COLLATE C` to every sort by a plain string. */
const BYTE_ORDER = /^(c|binary|posix)$/i;

/** Returns the plan of a query with `width` columns. Throws `NoOperator` if it has to run as a whole in one task. */
export function buildPlan(tree: QueryTree, width: number, builder: PlanBuilder): LogicalPlan {
  checkCollations(tree);
  const buildQuery: BuildQuery = (query, columnCount, commonTables) => {
    const context = { builder, commonTables, buildQuery };
    try {
      return buildOperators(query, columnCount, context);
    } catch (error) {
      if (!(error instanceof NoOperator)) throw error;
      return buildOpaque(query, columnCount, error.message, context);
    }
  };
  return pruneColumns(buildQuery(withExactFloats(tree), width, new Map()));
}

/** Returns a plan that runs a query as it was written, in one task that reads all of its tables. */
export function buildWholeQuery(
  tree: QueryTree,
  width: number,
  builder: PlanBuilder,
  options: { readonly reason: string; readonly columnsOfTable: (table: number) => readonly string[] },
): LogicalPlan {
  const inputs: OpaqueNode["inputs"][number][] = [];
  const query = rewrite(tree, (node) => {
    const table = isTable(node) ? scannedTable(node) : undefined;
    if (!isTable(node) || table === undefined) return undefined;
    const aliases = options.columnsOfTable(table);
    const outputs = builder.newColumns(aliases.length);
    const bindings = outputs.map((name, index) => ({ name, index }));
    const name = builder.names.next("input_");
    inputs.push({ name, plan: { node: { kind: "scan", id: builder.names.next("scan_"), table, bindings }, outputs } });
    return tableReference(name, node, aliases);
  });
  const columns = builder.newColumns(width);
  const { reason } = options;
  return { node: { kind: "opaque", query: builder.query(query), columns, inputs, reason }, outputs: columns };
}

/**
 * Exchanges ignore collations. That is safe where DuckDB writes out the collation of a comparison, which it does except
 * for INTERSECT, EXCEPT, and the groupings and null-safe joins that replace a correlated subquery.
 */
function checkCollations(tree: QueryTree): void {
  const expressions = findAll(tree, isExpression);
  const comparesRows = (node: object): node is object => "setop_type" in node && node.setop_type !== "UNION";
  // Equal VARIANT values, such as 1 in two integer types, also have different hashes.
  const hasVariants = expressions.some(({ function_name }) => function_name === "variant_comparator");
  if (hasVariants && findAll(tree, comparesRows).length > 0) throw new NoOperator("a set operation and a VARIANT");
  if (expressions.every(({ collation }) => collation === undefined || BYTE_ORDER.test(collation))) return;
  if (findAll(tree, comparesRows).length > 0) throw new NoOperator("a set operation with a collation");
  const isCorrelated =
    findAll(tree, isTable).some(({ table_name }) => table_name?.startsWith("__duckdb_delim")) ||
    expressions.some(({ type }) => type === "COMPARE_NOT_DISTINCT_FROM");
  if (isCorrelated) throw new NoOperator("a collation and a correlated subquery or null-safe comparison");
}

function buildOperators(tree: QueryTree, width: number, outer: QueryContext): LogicalPlan {
  if (tree.type !== "SELECT_NODE" && tree.type !== "SET_OPERATION_NODE") throw new NoOperator("a recursive query");
  const commonTables = new Map(outer.commonTables);
  for (const { key, value } of tree.cte_map.map) {
    if (value.query_node.type === "RECURSIVE_CTE_NODE") throw new NoOperator("a recursive query");
    commonTables.set(key, outer.buildQuery(value.query_node, value.aliases.length, new Map(commonTables)));
  }
  const context = { ...outer, commonTables };
  return tree.type === "SELECT_NODE" ? buildSelect(tree, context) : buildSetOperation(tree, width, context);
}

function buildSetOperation(tree: SetOperationTree, width: number, context: QueryContext): LogicalPlan {
  if (tree.modifiers.length > 0 || tree.setop_type === "UNION_BY_NAME") throw new NoOperator("this set operation");
  const inputs = tree.children.map((child) => context.buildQuery(child, width, context.commonTables));
  const columns = context.builder.newColumns(width);
  const isUnion = tree.setop_type === "UNION";
  const operator = `${tree.setop_type}${tree.setop_all || isUnion ? " ALL" : ""}` as SetOperationNode["operator"];
  const node: SetOperationNode = { kind: "setOperation", operator, inputs, columns };
  if (!isUnion || tree.setop_all) return { node, outputs: columns };
  return { node: { kind: "distinct", input: node, keys: columns, order: [] }, outputs: columns };
}

/**
 * DuckDB exports a floating-point constant as `CAST(0.1 AS DOUBLE)`, which is read as a decimal first and can then be
 * rounded to a neighboring value. `CAST('0.1' AS DOUBLE)` is exact.
 */
function withExactFloats(tree: QueryTree): QueryTree {
  return rewrite(tree, (node) => {
    if (!isExpression(node) || !["DOUBLE", "FLOAT"].includes(node.type_expr?.type_name ?? "")) return undefined;
    const text = node.child?.literal?.text;
    if (text === undefined || !/^-?\d/.test(text)) return undefined;
    return { ...node, child: { ...node.child, literal: { kind: "STRING", text } } };
  });
}
