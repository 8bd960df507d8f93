/**
 * Keeps a filter that calls a user's function where it was written. Below a join or a DISTINCT, the function would get
 * other rows. DuckDB does not move a projection with such a call, so the condition becomes a column.
 */

import { GENERATED_PREFIX } from "../base/sql-text.js";
import { MARKER } from "../logical/builder.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  isExpression,
  isTable,
  ONE,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
  selectTree,
} from "../logical/syntax-tree.js";
import type { Analyzer } from "./analyzer.js";

export const FUNCTION_PREFIX = `${GENERATED_PREFIX}udf_`;
const KEEP = `${GENERATED_PREFIX}keep`;
/** CASE evaluates its condition as a filter does, so an operand of AND or OR can still guard a later one. */
const TEMPLATE = `FROM (SELECT * EXCLUDE (${KEEP})
  FROM (SELECT *, CASE WHEN calls THEN TRUE END AS ${KEEP} FROM source WHERE others) WHERE ${KEEP})`;

export function filtersWithFunctions(tree: QueryTree): SelectTree[] {
  return findAll(tree, isSelect).filter((select) =>
    callsFunction([select.where_clause, select.having, select.qualify]),
  );
}

/**
 * Whether a filter can be pinned only after DuckDB has resolved its names. A subquery would hide the tables of a join, and
 * cannot see aggregates or the aliases of the select list.
 */
export function needsBinding(select: SelectTree): boolean {
  const aliases = new Set(select.select_list.map(({ alias }) => alias?.toLowerCase()));
  const names = findAll(select.where_clause, isExpression).flatMap(({ column_names }) => column_names?.[0] ?? []);
  return (
    !["SUBQUERY", "BASE_TABLE", "TABLE_FUNCTION"].includes(select.from_table.type) ||
    callsFunction([select.having, select.qualify]) ||
    names.some((name) => aliases.has(name.toLowerCase()))
  );
}

/** `isBound` means that the tree is a plan that DuckDB has exported, in which every filter is a WHERE. */
export async function pinFunctionFilters(analyzer: Analyzer, tree: QueryTree, isBound: boolean): Promise<string> {
  const template = ((await analyzer.parse(TEMPLATE)) as SelectTree).from_table;
  const pin = (node: object): SelectTree | undefined => {
    if (!isSelect(node) || !callsFunction(node.where_clause) || node.from_table.type === "EMPTY") return undefined;
    if (!isBound && needsBinding(node)) return undefined;
    let select = rewriteChildren(node, pin);
    if (select.from_table.type === "JOIN") select = withJoinInSubquery(select);
    const { from_table: source, where_clause: condition, sample } = select;
    if (condition === null) return select;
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
  const [pinned = ""] = await analyzer.print([rewrite(tree, pin)]);
  return pinned;
}

function isSelect(node: object): node is SelectTree {
  return "where_clause" in node;
}

function callsFunction(tree: unknown): boolean {
  return findAll(tree, isExpression).some(({ function_name }) => function_name?.startsWith(FUNCTION_PREFIX));
}

/** In an exported plan, each table has a name of its own, with which all references to its columns begin. */
function withJoinInSubquery({ from_table: join, cte_map, ...clauses }: SelectTree): SelectTree {
  const qualifiers = new Set([MARKER, ...findAll(join, isTable).map(({ alias }) => alias)]);
  const nameToColumn = new Map<string, ExpressionTree>();
  const renamed = rewriteChildren(clauses, (node) => {
    if (!isExpression(node) || !node.column_names?.slice(0, 1).some((name) => qualifiers.has(name))) return undefined;
    const alias = GENERATED_PREFIX + node.column_names.join("_");
    nameToColumn.set(alias, { ...node, alias });
    return { ...columnReference(alias), alias: node.alias };
  });
  // The query may use no column of the join.
  const node = { ...selectTree(ONE, join), select_list: [ONE, ...nameToColumn.values()] };
  return { ...renamed, cte_map, from_table: { type: "SUBQUERY", alias: "", sample: null, subquery: { node } } };
}

function conjunction(children: readonly ExpressionTree[]): ExpressionTree | undefined {
  return children.length > 1 ? { class: "CONJUNCTION", type: "CONJUNCTION_AND", alias: "", children } : children[0];
}
