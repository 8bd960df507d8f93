/**
 * Whatever follows the order of its input must be the same in every action: generated ids, the draws of `rand(seed)`, and
 * the ties of `row_number` and `dropDuplicates`. A scan has a fixed order, which filters and projections keep. After a
 * grouping, a join or a window, and among the ties of a sort, the order depends on the threads. For ids and draws, the
 * nearest such operator therefore gets a complete ORDER BY. Ties need no sort, and get another key instead; see ties.ts.
 *
 * An order passes through DataFrames and SQL text alike, so this rule reads DuckDB's syntax tree of the whole query. It runs
 * only for a frame with the trait "ordered".
 */

import type { Analyzer } from "../analysis/analyzer.js";
import { ROW_POSITION } from "../base/sql-text.js";
import { followsInputOrder } from "../expression/footprint.js";
import {
  findAll,
  isExpression,
  isSelect,
  type OrderTree,
  ownExpressions,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
} from "../logical/syntax-tree.js";
import type { StoredRows } from "../sources/table.js";
import { withoutNeedlessDistinct } from "./needless-distinct.js";
import { inputKeys, ordersOf, RowOrder, reordersInput, withCompleteOrder } from "./row-order.js";
import { withoutTies } from "./ties.js";

export interface OrderContext {
  readonly analyzer: Analyzer;
  /** The tables that the query reads, by their ids or by their names in a task. */
  readonly tables: ReadonlyMap<number | string, StoredRows>;
  /** Called for draws that follow a join, a grouping or a window in the same SELECT, where no sort fits in between. */
  onUnstableDraws(): void;
}

const TEMPLATE = "FROM (SELECT 1) QUALIFY count(*) OVER () > 0 ORDER BY COLUMNS(*), row(*COLUMNS(*))";

/** With `isFollowed`, a later query follows the order of the result. */
export async function withStableOrder(sql: string, context: OrderContext, isFollowed: boolean): Promise<string> {
  const { analyzer, tables } = context;
  const sorted = await withSortedInputs(
    withoutNeedlessDistinct(await analyzer.parse(sql), analyzer.functions),
    context,
  );
  const untied = await withoutTies(sorted, new RowOrder(sorted, tables, analyzer.functions), analyzer, isFollowed);
  return (await analyzer.print([withNumberedDraws(untied)])).join();
}

/** Describes the rows of a query, for a table that stores them. */
export async function rowsOf(sql: string, { analyzer, tables }: OrderContext): Promise<StoredRows> {
  const tree = await analyzer.parse(sql);
  const rows = new RowOrder(tree, tables, analyzer.functions);
  const isUnordered = rows.reorderingQueries([tree]).some((query) => ordersOf(query).length === 0);
  return { isUnordered, columns: rows.columns.ofQuery(tree) };
}

/** Each call counts its own rows. */
function withNumberedDraws(tree: QueryTree): QueryTree {
  let count = 0;
  return rewrite(tree, (node) => {
    if (!isExpression(node) || node.function_name !== ROW_POSITION) return undefined;
    const literal = { kind: "INTEGER", text: String(count++) };
    return {
      ...node,
      arguments: node.arguments?.map((site) => ({ ...site, expression: { ...site.expression, literal } })),
    };
  });
}

/** Fixes the order in which rows reach ids and draws. */
async function withSortedInputs(tree: QueryTree, context: OrderContext): Promise<QueryTree> {
  const { analyzer, tables } = context;
  const rows = new RowOrder(tree, tables, analyzer.functions);
  const sorted = new Set<object>();
  const gathered = new Set<object>();
  const windowToSelect = new Map<object, SelectTree>();
  for (const select of findAll(tree, isSelect)) {
    const own = ownExpressions(select);
    const ids = own.filter(followsInputOrder);
    const draws = own.some((node) => node.function_name === ROW_POSITION);
    if (ids.length === 0 && !draws) continue;
    if (reordersInput(select)) {
      for (const id of ids) windowToSelect.set(id, select);
      if (!draws) continue;
      if (drawsAfterReordering(select, context)) context.onUnstableDraws();
    }
    for (const query of rows.reorderingQueries(rows.inputsOf(select))) {
      sorted.add(query);
      // Draws also depend on the partitions, whose bounds a sort takes from a sample of its input.
      if (draws) gathered.add(query);
    }
  }
  if (sorted.size === 0 && windowToSelect.size === 0) return tree;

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
  return rewrite(tree, replace);
}

/** Unless there is a join, a filter and the operands of a window or an aggregate still see the order of the input. */
function drawsAfterReordering(select: SelectTree, { analyzer }: OrderContext): boolean {
  const own = ownExpressions(select);
  if (select.from_table.type === "JOIN" || own.some((node) => node.class === "SUBQUERY")) return true;
  const { aggregates } = analyzer.functions;
  const calls = own.filter((node) => node.class === "WINDOW" || aggregates.has(node.function_name ?? ""));
  const early = new Set(findAll([calls, select.where_clause], isExpression));
  return own.some((node) => node.function_name === ROW_POSITION && !early.has(node));
}
