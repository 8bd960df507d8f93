/** Gives the clauses of a translated query Spark's meaning, or refuses them. This works on the syntax tree. */

import {
  columnReference,
  type ExpressionTree,
  findAll,
  groupsByAll,
  integerConstant,
  isExpression,
  isSelect,
  type JoinTree,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
  selectTree,
  type TableTree,
} from "../../logical/syntax-tree.js";
import { unsupported } from "../unsupported.js";

/** What the query's surroundings know. */
export interface ClauseContext {
  /** The names of DuckDB's aggregate functions. */
  readonly aggregates: ReadonlySet<string>;
  /** Returns the column names of a query that takes the place of `select`, or undefined if it does not bind there. */
  readonly namesOf?: (query: QueryTree, select: SelectTree) => Promise<string[] | undefined>;
}

export const STAR = { class: "STAR", type: "STAR", alias: "", columns: false };
const COUNT = {
  class: "FUNCTION",
  type: "FUNCTION",
  function_name: "count_star",
  qualified_name: { path: ["count_star"] },
  order_bys: { type: "ORDER_MODIFIER", orders: [] },
  distinct: false,
  is_operator: false,
  export_state: false,
};
const ZERO = { class: "CONSTANT", type: "VALUE_CONSTANT", literal: { kind: "INTEGER", text: "0" } };
const HAS_ROWS = { class: "COMPARISON", type: "COMPARE_GREATERTHAN", left: COUNT, right: ZERO };

/** @throws SQL_UNSUPPORTED */
export async function withSparkClauses(tree: QueryTree, context: ClauseContext): Promise<QueryTree> {
  const selectToKeys = new Map<object, string[]>();
  for (const select of findAll(tree, isSelect)) {
    refuseRepeatedNames(select);
    refuseRepeatedKeys(select);
    refuseAmbiguousOutputs(select);
    for (const item of select.select_list) refuseSubqueryValue(item);
    if (select.select_list.some(isWholeStar)) selectToKeys.set(select, await leadingKeys(select, context));
  }
  const replace = (node: object): object | undefined => {
    if (isValuesList(node)) return withValueNames(rewriteChildren(node, replace));
    if (!isSelect(node)) return undefined;
    const select = withKeysFirst(rewriteChildren(node, replace), selectToKeys.get(node) ?? []);
    return withoutEmptyGroups(withAliasesInOrder(select, context.aggregates), context.aggregates);
  };
  return rewrite(tree, replace);
}

const lower = (name: string) => name.toLowerCase();
export const isJoin = (table: TableTree): table is JoinTree => table.type === "JOIN";
export const matchesByName = (join: JoinTree) => join.ref_type === "NATURAL" || (join.using_columns?.length ?? 0) > 0;
const isWholeStar = (item: ExpressionTree) => item.class === "STAR" && !item.relation_name;

interface ValuesList {
  readonly values: readonly (readonly unknown[])[];
}

const isValuesList = (node: object): node is ValuesList => "type" in node && node.type === "EXPRESSION_LIST";

/** Spark counts the columns of VALUES from 1, and DuckDB from 0. */
function withValueNames(list: ValuesList): object {
  const names = (list.values[0] ?? []).map((_, index) => `col${index + 1}`);
  return { ...list, expected_names: names };
}

/** Returns the tables and the joins of a FROM clause, without those inside its subqueries. */
export function partsOf(table: TableTree): TableTree[] {
  return isJoin(table) ? [table, ...partsOf(table.left), ...partsOf(table.right)] : [table];
}

/** In Spark, `*` begins with the keys of USING or NATURAL, those of the last join first. */
async function leadingKeys(select: SelectTree, context: ClauseContext, from = select.from_table): Promise<string[]> {
  const { namesOf } = context;
  const keys: string[] = [];
  const later: JoinTree[] = [];
  for (let join = from; isJoin(join); join = join.left) {
    if (partsOf(join.right).filter(isJoin).some(matchesByName))
      throw unsupported("* after a join with USING or NATURAL that is the right side of another join");
    let own = join.using_columns ?? [];
    if (join.ref_type === "NATURAL") {
      const left = await namesOf?.(selectTree(STAR, join.left), select);
      const right = await namesOf?.(selectTree(STAR, join.right), select);
      if (left === undefined || right === undefined) throw unsupported("* after this NATURAL join");
      const order = await leadingKeys(select, context, join.left);
      own = [...order, ...left].filter((name) => right.map(lower).includes(lower(name)));
    }
    // Moving a key to the front would drop the column of that name in a table that is joined later.
    for (const other of own.length === 0 ? [] : later) {
      const shared = (other.using_columns ?? []).map(lower);
      const names = (await namesOf?.(selectTree(STAR, other.right), select))?.map(lower);
      if (own.map(lower).some((key) => !shared.includes(key) && (names?.includes(key) ?? true)))
        throw unsupported("* with a key of USING or NATURAL that a later table also has");
    }
    if (join.ref_type !== "NATURAL" && !/^(SEMI|ANTI)$/.test(join.join_type)) later.push(join);
    keys.push(...own);
  }
  return keys.filter((key, index) => keys.map(lower).indexOf(lower(key)) === index);
}

function withKeysFirst(select: SelectTree, keys: readonly string[]): SelectTree {
  if (keys.length === 0) return select;
  const expand = (star: ExpressionTree) => {
    const excluded = star.exclude_list ?? [];
    const kept = keys.filter((key) => !excluded.map(lower).includes(lower(key)));
    return [...kept.map(columnReference), { ...star, exclude_list: [...excluded, ...kept] }];
  };
  return { ...select, select_list: select.select_list.flatMap((item) => (isWholeStar(item) ? expand(item) : item)) };
}

/** Inside an expression of ORDER BY, DuckDB prefers a column to an alias, unless the name has the qualifier `alias`. */
function withAliasesInOrder(select: SelectTree, aggregates: ReadonlySet<string>): SelectTree {
  const aliases = new Set(select.select_list.map(({ alias = "" }) => lower(alias)));
  const qualify = (node: object): object | undefined => {
    if (!isExpression(node)) return undefined;
    const isAggregate = node.class === "FUNCTION" && aggregates.has(node.function_name ?? "");
    if (isAggregate || node.class === "SUBQUERY") return node;
    const [name = "", field] = node.column_names ?? [];
    if (name === "" || !aliases.has(lower(name)) || field !== undefined) return undefined;
    if (partsOf(select.from_table).some((table) => lower(table.alias || (table.table_name ?? "")) === "alias"))
      throw unsupported("a table named alias, with an expression in ORDER BY,");
    return { ...node, column_names: ["alias", name] };
  };
  const modifiers = select.modifiers.map((modifier) => {
    const orders = modifier.orders?.map((key) => ({ ...key, expression: rewriteChildren(key.expression, qualify) }));
    return orders === undefined ? modifier : { ...modifier, orders };
  });
  return { ...select, modifiers };
}

/** Over no rows, Spark's grouping sets have no row for the grand total. A constant is a key of its GROUP BY ALL. */
function withoutEmptyGroups(select: SelectTree, aggregates: ReadonlySet<string>): SelectTree {
  const readsRows = (node: ExpressionTree) =>
    /^(COLUMN_REF|STAR|WINDOW)$/.test(node.class) || aggregates.has(node.function_name ?? "");
  const isConstant = (item: ExpressionTree) => !findAll(item, isExpression).some(readsRows);
  const hasConstantKey = groupsByAll(select) && select.select_list.some(isConstant);
  const hasTotal = select.group_sets.length > 1 && select.group_sets.some((set) => set.length === 0);
  if (!hasTotal && !hasConstantKey) return select;
  const { having } = select;
  const both = having && { class: "CONJUNCTION", type: "CONJUNCTION_AND", children: [having, HAS_ROWS] };
  return { ...select, having: both ?? HAS_ROWS };
}

/** In grouping sets, Spark takes `a + b` and `b + a`, or a column and its position, for one key, and DuckDB for two. */
function refuseRepeatedKeys({ group_sets, group_expressions, select_list }: SelectTree): void {
  if (group_sets.length < 2) return;
  const canonical = (node: object): object | undefined => {
    if (!isExpression(node)) return undefined;
    if (node.column_names !== undefined) return { name: node.column_names.map(lower) };
    const copy = { ...rewriteChildren(node, canonical), alias: "" };
    if (node.function_name !== "+" && node.function_name !== "*") return copy;
    return { ...copy, arguments: copy.arguments?.map((operand) => JSON.stringify(operand)).sort() };
  };
  const keys = group_expressions.map((key) => {
    const position = key.class === "CONSTANT" ? integerConstant(key) : undefined;
    return JSON.stringify(rewrite(position === undefined ? key : select_list[position - 1], canonical));
  });
  if (new Set(keys).size < keys.length) throw unsupported("a key of grouping sets that is written in two ways");
}

/** Spark and DuckDB prefer different columns if a name in ORDER BY or HAVING can mean several. */
function refuseAmbiguousOutputs(select: SelectTree): void {
  const namesIn = (part: unknown) =>
    findAll(part, isExpression).flatMap(({ column_names = [] }) =>
      column_names.length === 1 ? column_names.map(lower) : [],
    );
  const columnOf = (item: ExpressionTree) => item.column_names?.at(-1)?.toLowerCase();
  const filtered = namesIn(select.having);
  for (const name of new Set([...filtered, ...namesIn(select.modifiers)])) {
    const named = select.select_list.filter((item) => (item.alias ? lower(item.alias) : columnOf(item)) === name);
    const isComputed = named.some((item) => columnOf(item) !== name);
    const hidesKey = groupsByAll(select) && filtered.includes(name) && select.select_list.map(columnOf).includes(name);
    // Spark names a string constant after its text.
    const isText = select.select_list.some(
      ({ alias, literal }) => !alias && literal?.kind === "STRING" && lower(literal.text) === name,
    );
    if (isText || (isComputed && (named.length > 1 || hidesKey)))
      throw unsupported(`the name ${name} in ORDER BY or HAVING, where it can mean several columns,`);
  }
}

/** The name of a generated column that stores the result of a WHERE clause, in which Spark follows the standard. */
export const FILTER_RESULT = "_volley_filter_result";

/** Where the standard has null, Spark has false. As the condition of a CASE, the two are the same. */
function refuseSubqueryValue(item: ExpressionTree): void {
  if (item.alias === FILTER_RESULT) return;
  const isIn = (node: ExpressionTree) => node.class === "SUBQUERY" && node.subquery_type === "ANY";
  const visit = (node: object): object | undefined => {
    if ("when_expr" in node && isIn(node.when_expr as ExpressionTree) && "then_expr" in node)
      return rewrite({ value: node.then_expr }, visit);
    if (isExpression(node) && isIn(node)) throw unsupported("IN with a subquery, as a selected value,");
    return isSelect(node) ? node : undefined;
  };
  rewrite(item, visit);
}

/** DuckDB renames the second of two columns of a subquery that have the same name. */
function refuseRepeatedNames(select: SelectTree): void {
  const parts = partsOf(select.from_table);
  const joins = parts.filter(isJoin);
  for (const table of parts) {
    const inner = table.subquery?.node;
    if (inner === undefined || !isSelect(inner) || (table.column_name_alias?.length ?? 0) > 0) continue;
    const names = inner.select_list
      .flatMap(({ alias, column_names }) => alias || column_names?.at(-1) || [])
      .map(lower);
    const repeated = names.filter((name, index) => names.indexOf(name) < index);
    if (repeated.length === 0) continue;
    const outside = rewrite(select, (node) => (node === table ? {} : undefined));
    const used = findAll(outside, isExpression).flatMap(({ column_names = [] }) => column_names.slice(-1));
    const keys = joins.flatMap(({ ref_type, using_columns = [] }) => (ref_type === "NATURAL" ? names : using_columns));
    const name = [...used, ...keys].find((each) => repeated.includes(lower(each)));
    if (name !== undefined) throw unsupported(`the name ${name}, which two columns of a subquery have,`);
  }
}
