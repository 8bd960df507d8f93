/**
 * Generated ids and the draws of `rand(seed)` follow the order of their input, and must be the same in every action. A scan
 * has a fixed order, which filters and projections keep. After a grouping, a join or a window, and among the ties of a sort,
 * the order depends on the threads. The nearest such operator before the call therefore gets a complete ORDER BY.
 */

import { TABLE_FUNCTION } from "../logical/builder.js";
import {
  type ExpressionTree,
  findAll,
  groupsByAll,
  integerConstant,
  isExpression,
  isSelect,
  type OrderTree,
  ownExpressions,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
  type TableTree,
} from "../logical/syntax-tree.js";
import type { Analyzer } from "./analyzer.js";

export interface OrderContext {
  readonly analyzer: Analyzer;
  /** The function that numbers the rows for `rand(seed)`. */
  readonly positionFunction: string;
  /** Whether the order of a table's rows may differ between actions. */
  isUnordered(table: number): Promise<boolean>;
  /** Called for draws that follow a join, a grouping or a window in the same SELECT, where no sort fits in between. */
  onUnstableDraws(): void;
}

/** Generated ids have a window with this frame and without keys. */
const RUNNING_WINDOW = /OVER \(ROWS (BETWEEN )?UNBOUNDED PRECEDING/;
const TEMPLATE = "FROM (SELECT 1) QUALIFY count(*) OVER () > 0 ORDER BY COLUMNS(*), row(*COLUMNS(*))";

export async function withStableOrder(sql: string, context: OrderContext): Promise<string> {
  const { analyzer, positionFunction } = context;
  if (!RUNNING_WINDOW.test(sql) && !sql.includes(positionFunction)) return sql;
  const tree = await analyzer.parse(sql);
  const definitions = definitionsIn(tree);
  const sorted = new Set<object>();
  const gathered = new Set<object>();
  const windowToSelect = new Map<object, SelectTree>();
  for (const select of findAll(tree, isSelect)) {
    const own = ownExpressions(select);
    const ids = own.filter(followsInputOrder);
    const draws = own.some((node) => node.function_name === positionFunction);
    if (ids.length === 0 && !draws) continue;
    if (reordersInput(select)) {
      for (const id of ids) windowToSelect.set(id, select);
      if (!draws) continue;
      if (drawsAfterReordering(select, context)) context.onUnstableDraws();
    }
    for (const query of await reorderingQueries(inputsOf(select, definitions), definitions, context)) {
      sorted.add(query);
      // Draws also depend on the partitions, whose bounds a sort takes from a sample of its input.
      if (draws) gathered.add(query);
    }
  }
  if (sorted.size === 0 && windowToSelect.size === 0) return sql;

  const template = (await analyzer.parse(TEMPLATE)) as SelectTree;
  const [allColumns, wholeRow] = ordersOf(template) as [OrderTree, OrderTree];
  const replace = (node: object): object | undefined => {
    const select = windowToSelect.get(node);
    if (select !== undefined) return { ...node, orders: inputKeys(select, wholeRow) };
    if (!sorted.has(node)) return undefined;
    const query = withCompleteOrder(rewriteChildren(node as QueryTree, replace), allColumns);
    if (!gathered.has(node)) return query;
    return rewriteChildren({ ...template, modifiers: [] }, (part) => (isSelect(part) ? query : undefined));
  };
  return (await analyzer.print([rewrite(tree, replace)])).join();
}

/** Whether the rows of a query come neither straight from a scan nor from a sort. */
export async function isUnordered(sql: string, context: OrderContext): Promise<boolean> {
  const tree = await context.analyzer.parse(sql);
  return (await reorderingQueries([tree], definitionsIn(tree), context)).some((query) => ordersOf(query).length === 0);
}

/** The query of each reference to a common table. */
type Definitions = Map<object, QueryTree>;

function definitionsIn(tree: unknown, outer = new Map<string, QueryTree>(), found: Definitions = new Map()) {
  if (typeof tree !== "object" || tree === null) return found;
  const { cte_map: commonTables, table_name: name, ...parts } = tree as Partial<QueryTree & TableTree>;
  let visible = outer;
  for (const { key, value } of commonTables?.map ?? []) {
    definitionsIn(value, visible, found);
    visible = new Map(visible).set(key.toLowerCase(), value.query_node);
  }
  const definition = visible.get(name?.toLowerCase() ?? "");
  if (definition !== undefined) found.set(tree, definition);
  for (const part of Object.values(parts)) definitionsIn(part, visible, found);
  return found;
}

function inputsOf(query: QueryTree, definitions: Definitions): readonly QueryTree[] {
  if (query.type === "SET_OPERATION_NODE") return query.children;
  const input = isSelect(query) ? (query.from_table.subquery?.node ?? definitions.get(query.from_table)) : undefined;
  return input === undefined ? [] : [input];
}

/** Returns the queries that decide the order of the rows of `roots`, unless a scan does. */
async function reorderingQueries(roots: readonly QueryTree[], definitions: Definitions, context: OrderContext) {
  const found: QueryTree[] = [];
  const reached = new Set(roots);
  for (const query of reached) {
    const table = tableOf(query);
    if (
      reorders(query) ||
      explodesCollectedList(query, definitions) ||
      (table !== undefined && (await context.isUnordered(table)))
    )
      found.push(query);
    else {
      for (const input of inputsOf(query, definitions)) reached.add(input);
    }
  }
  return found;
}

/** The order of a list that an aggregate has collected depends on the threads, even if the order of its rows does not. */
function explodesCollectedList(query: QueryTree, definitions: Definitions): boolean {
  if (!isSelect(query) || !ownExpressions(query).some((node) => node.function_name === "unnest")) return false;
  return findAll([query, ...definitions.values()], isExpression).some((node) => node.function_name === "list");
}

function tableOf(query: QueryTree): number | undefined {
  const call = isSelect(query) ? query.from_table.function : undefined;
  const id = call?.function_name === TABLE_FUNCTION ? call.arguments?.[0] : undefined;
  return id && integerConstant(id.expression);
}

const ordersOf = ({ modifiers }: QueryTree) => modifiers.flatMap(({ orders = [] }) => orders);
const distinctOf = ({ modifiers }: QueryTree) => modifiers.find(({ type }) => type === "DISTINCT_MODIFIER");
const ascending = (expression: ExpressionTree) => ({ type: "ASCENDING", null_order: "NULLS FIRST", expression });
const keysOfWindow = ({ partitions = [], orders = [] }: ExpressionTree) => [...partitions.map(ascending), ...orders];

function followsInputOrder(node: ExpressionTree): boolean {
  return "end" in node && node.end === "CURRENT_ROW_ROWS" && keysOfWindow(node).length === 0;
}

function reorders(query: QueryTree): boolean {
  if (query.type === "RECURSIVE_CTE_NODE") return false;
  if (ordersOf(query).length > 0 || distinctOf(query) !== undefined) return true;
  return isSelect(query) ? reordersInput(query) : !(query.setop_all && query.setop_type.startsWith("UNION"));
}

/** Whether the rows have lost the order of the FROM clause when the select list is computed. A subquery is a join. */
function reordersInput(select: SelectTree): boolean {
  if (/^(JOIN|PIVOT)$/.test(select.from_table.type) || select.group_expressions.length > 0 || groupsByAll(select))
    return true;
  return ownExpressions(select).some((node) => node.class === "SUBQUERY" || keysOfWindow(node).length > 0);
}

/** Unless there is a join, a filter and the operands of a window or an aggregate still see the order of the input. */
function drawsAfterReordering(select: SelectTree, { analyzer, positionFunction }: OrderContext): boolean {
  const own = ownExpressions(select);
  if (select.from_table.type === "JOIN" || own.some((node) => node.class === "SUBQUERY")) return true;
  const { aggregates } = analyzer.functions;
  const calls = own.filter((node) => node.class === "WINDOW" || aggregates.has(node.function_name ?? ""));
  const early = new Set(findAll([calls, select.where_clause], isExpression));
  return own.some((node) => node.function_name === positionFunction && !early.has(node));
}

/** Returns keys that order the rows from which a select list is computed. Aggregates such as lists may vary themselves. */
function inputKeys(select: SelectTree, allColumns: OrderTree): OrderTree[] {
  const windowKeys = ownExpressions(select).flatMap(keysOfWindow);
  const groupKeys = select.group_expressions.map((key) => {
    const position = key.class === "CONSTANT" ? integerConstant(key) : undefined;
    return ascending({ ...(select.select_list[(position ?? 0) - 1] ?? key), alias: "" });
  });
  // In ORDER BY, a constant would be a position.
  const keys = [...windowKeys, ...groupKeys].filter(
    ({ expression }) => !/^(CONSTANT|PARAMETER)$/.test(expression.class),
  );
  return groupKeys.length > 0 ? keys : [...keys, allColumns];
}

/** Extends the ORDER BY of a query, so that it leaves no ties between different rows. */
function withCompleteOrder(query: QueryTree, allColumns: OrderTree): QueryTree {
  const given = ordersOf(query);
  if (given.some(({ expression }) => expression.class === "STAR")) return query;
  const orders = [...given, ...tieBreakers(query, allColumns)];
  // On its own, `COLUMNS(*)` means the columns of the result, and otherwise those of the FROM clause.
  const order = { type: "ORDER_MODIFIER", orders: orders.length === 0 ? [allColumns] : orders };
  const distinct = distinctOf(query);
  const limits = query.modifiers.filter((modifier) => modifier !== distinct && modifier.orders === undefined);
  return { ...query, modifiers: [...(distinct === undefined ? [] : [distinct]), order, ...limits] };
}

function tieBreakers(query: QueryTree, allColumns: OrderTree): OrderTree[] {
  const distinctKeys = distinctOf(query)?.distinct_on_targets ?? [];
  if (distinctKeys.length > 0) return distinctKeys.map(ascending);
  let first = query;
  while (first.type === "SET_OPERATION_NODE" && first.children[0] !== undefined) first = first.children[0];
  if (!isSelect(first)) return [];
  const hasStar = first.select_list.some((item) => item.class === "STAR");
  const positions = first.select_list.map((_, index) =>
    ascending({ class: "CONSTANT", type: "VALUE_CONSTANT", literal: { kind: "INTEGER", text: String(index + 1) } }),
  );
  if (first !== query) return hasStar ? [] : positions;
  const keys = distinctOf(query) === undefined ? inputKeys(first, allColumns) : [allColumns];
  return hasStar ? keys : [...keys.filter((key) => key !== allColumns), ...positions];
}
