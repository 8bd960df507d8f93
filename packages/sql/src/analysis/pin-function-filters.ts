/**
 * Keeps a filter that calls a user's function where it was written. DuckDB would move it below a join or a DISTINCT, where
 * the function gets other rows. It does not move a projection with such a call, so the condition becomes a column.
 */

import { GENERATED_PREFIX } from "../base/sql-text.js";
import {
  type ExpressionTree,
  findAll,
  isExpression,
  rewrite,
  rewriteChildren,
  type SelectTree,
} from "../logical/syntax-tree.js";
import type { Analyzer } from "./analyzer.js";

const FUNCTION_PREFIX = `${GENERATED_PREFIX}udf_`;
const KEEP = `${GENERATED_PREFIX}keep`;
/** CASE evaluates its condition as a filter does, so an operand of AND or OR can still guard a later one. */
const TEMPLATE = `FROM (SELECT * EXCLUDE (${KEEP})
  FROM (SELECT *, CASE WHEN calls THEN TRUE END AS ${KEEP} FROM source WHERE others) WHERE ${KEEP})`;

export async function pinFunctionFilters(analyzer: Analyzer, sql: string): Promise<string> {
  if (!sql.includes(FUNCTION_PREFIX)) return sql;
  const tree = await analyzer.parse(sql);
  if (findAll(tree, hasFunctionFilter).length === 0) return sql;
  const template = ((await analyzer.parse(TEMPLATE)) as SelectTree).from_table;
  const pin = (node: object): SelectTree | undefined => {
    if (!hasFunctionFilter(node)) return undefined;
    const select = rewriteChildren(node, pin);
    const { from_table: source, where_clause: condition, sample } = select;
    const operands = condition.type === "CONJUNCTION_AND" ? (condition.children ?? []) : [condition];
    const calls = conjunction(operands.filter(callsFunction));
    // The other operands can still skip files and row groups.
    const others = conjunction(operands.filter((operand) => !callsFunction(operand)));
    const fill = (part: object): object | undefined => {
      if (isExpression(part) && part.column_names?.[0] === "calls") return calls;
      if (!isSelect(part) || part.from_table.table_name !== "source") return undefined;
      return { ...rewriteChildren(part, fill), from_table: source, where_clause: others ?? null, sample };
    };
    const alias = source.alias || (source.table_name ?? source.function?.function_name ?? "");
    return { ...select, from_table: { ...rewrite(template, fill), alias }, where_clause: null, sample: null };
  };
  const [pinned = sql] = await analyzer.print([rewrite(tree, pin)]);
  return pinned;
}

function isSelect(node: object): node is SelectTree {
  return "where_clause" in node;
}

function callsFunction(tree: ExpressionTree): boolean {
  return findAll(tree, isExpression).some(({ function_name }) => function_name?.startsWith(FUNCTION_PREFIX));
}

/** A subquery would hide the names of the tables of a join, and cannot see the aliases of the select list. */
function hasFunctionFilter(node: object): node is SelectTree & { readonly where_clause: ExpressionTree } {
  if (!isSelect(node) || node.where_clause === null || !callsFunction(node.where_clause)) return false;
  const aliases = new Set(node.select_list.map(({ alias }) => alias?.toLowerCase()));
  const names = findAll(node.where_clause, isExpression).flatMap(({ column_names }) => column_names?.[0] ?? []);
  return (
    ["SUBQUERY", "BASE_TABLE", "TABLE_FUNCTION"].includes(node.from_table.type) &&
    !names.some((name) => aliases.has(name.toLowerCase()))
  );
}

function conjunction(children: readonly ExpressionTree[]): ExpressionTree | undefined {
  return children.length > 1 ? { class: "CONJUNCTION", type: "CONJUNCTION_AND", alias: "", children } : children[0];
}
