/** Finds out which operator decides the order of a query's rows, in DuckDB's syntax tree. order.ts has the rule that uses it. */

import { TABLE_FUNCTION } from "../logical/builder.js";
import {
  type CommonTableTree,
  type ExpressionTree,
  type FunctionCatalog,
  findAll,
  groupsByAll,
  integerConstant,
  isExpression,
  isSelect,
  type OrderTree,
  ownExpressions,
  type QueryTree,
  type SelectTree,
  type TableTree,
} from "../logical/syntax-tree.js";
import type { StoredRows } from "../sources/table.js";
import { VaryingColumns } from "./varying-columns.js";

export class RowOrder {
  readonly columns: VaryingColumns;
  readonly #definitions: Definitions;
  readonly #tables: ReadonlyMap<number | string, StoredRows>;

  constructor(tree: QueryTree, tables: ReadonlyMap<number | string, StoredRows>, functions: FunctionCatalog) {
    this.#definitions = definitionsIn(tree);
    this.#tables = tables;
    this.columns = new VaryingColumns({
      functions,
      queryOf: (table) => this.queryOf(table),
      namesOf: (table) => this.#definitions.get(table)?.aliases,
      storedColumns: (table) => this.#stored(table)?.columns,
    });
  }

  /** Returns the query of a subquery or of a common table. */
  queryOf(table: TableTree): QueryTree | undefined {
    return table.subquery?.node ?? this.#definitions.get(table)?.query_node;
  }

  inputsOf(query: QueryTree): readonly QueryTree[] {
    if (query.type === "SET_OPERATION_NODE") return query.children;
    const input = isSelect(query) ? this.queryOf(query.from_table) : undefined;
    return input === undefined ? [] : [input];
  }

  /** Returns the queries that decide the order of the rows of `roots`, unless a scan does. */
  reorderingQueries(roots: readonly QueryTree[]): QueryTree[] {
    const found: QueryTree[] = [];
    const reached = new Set(roots);
    for (const query of reached) {
      const isUnordered = isSelect(query) && this.#stored(query.from_table)?.isUnordered === true;
      if (isUnordered || reorders(query) || explodesCollectedList(query, this.#definitions)) found.push(query);
      else {
        for (const input of this.inputsOf(query)) reached.add(input);
      }
    }
    return found;
  }

  #stored({ function: call, table_name: name = "" }: TableTree): StoredRows | undefined {
    const id = call?.function_name === TABLE_FUNCTION ? call.arguments?.[0] : undefined;
    return this.#tables.get((id && integerConstant(id.expression)) ?? name);
  }
}

type Definition = CommonTableTree["value"];
/** The definition of each reference to a common table. */
type Definitions = Map<object, Definition>;

function definitionsIn(tree: unknown, outer = new Map<string, Definition>(), found: Definitions = new Map()) {
  if (typeof tree !== "object" || tree === null) return found;
  const { cte_map: commonTables, table_name: name, ...parts } = tree as Partial<QueryTree & TableTree>;
  let visible = outer;
  for (const { key, value } of commonTables?.map ?? []) {
    definitionsIn(value, visible, found);
    visible = new Map(visible).set(key.toLowerCase(), value);
  }
  const definition = visible.get(name?.toLowerCase() ?? "");
  if (definition !== undefined) found.set(tree, definition);
  for (const part of Object.values(parts)) definitionsIn(part, visible, found);
  return found;
}

/** The order of a list that an aggregate has collected depends on the threads, even if the order of its rows does not. */
function explodesCollectedList(query: QueryTree, definitions: Definitions): boolean {
  if (!isSelect(query) || !ownExpressions(query).some((node) => node.function_name === "unnest")) return false;
  return findAll([query, ...definitions.values()], isExpression).some((node) => node.function_name === "list");
}

export const ordersOf = ({ modifiers }: QueryTree) => modifiers.flatMap(({ orders = [] }) => orders);
export const distinctOf = ({ modifiers }: QueryTree) => modifiers.find(({ type }) => type === "DISTINCT_MODIFIER");
export const ascending = (expression: ExpressionTree) => ({ type: "ASCENDING", null_order: "NULLS FIRST", expression });
export const keysOfWindow = ({ partitions = [], orders = [] }: ExpressionTree) => [
  ...partitions.map(ascending),
  ...orders,
];

function reorders(query: QueryTree): boolean {
  if (query.type === "RECURSIVE_CTE_NODE") return false;
  if (ordersOf(query).length > 0 || distinctOf(query) !== undefined) return true;
  return isSelect(query) ? reordersInput(query) : !(query.setop_all && query.setop_type.startsWith("UNION"));
}

/** Whether the rows have lost the order of the FROM clause when the select list is computed. A subquery is a join. */
export function reordersInput(select: SelectTree): boolean {
  if (/^(JOIN|PIVOT)$/.test(select.from_table.type) || select.group_expressions.length > 0 || groupsByAll(select))
    return true;
  return ownExpressions(select).some((node) => node.class === "SUBQUERY" || keysOfWindow(node).length > 0);
}

/** Returns the keys of GROUP BY, without constants. With `readsGroup`, it also finds those of GROUP BY ALL. */
export function groupKeys(select: SelectTree, readsGroup?: (item: ExpressionTree) => boolean): ExpressionTree[] {
  const implied = groupsByAll(select) && readsGroup ? select.select_list.filter((item) => !readsGroup(item)) : [];
  const keys = [...select.group_expressions, ...implied.filter((item) => item.class !== "STAR")].map((key) => {
    const position = key.class === "CONSTANT" && !implied.includes(key) ? integerConstant(key) : undefined;
    return { ...(select.select_list[(position ?? 0) - 1] ?? key), alias: "" };
  });
  return keys.filter(isComputed);
}

/** In ORDER BY, a constant would be a position. */
const isComputed = (key: ExpressionTree) => !/^(CONSTANT|PARAMETER)$/.test(key.class);

/** Returns keys that order the rows from which a select list is computed. Aggregates such as lists may vary themselves. */
export function inputKeys(select: SelectTree, allColumns: OrderTree): OrderTree[] {
  const windowKeys = ownExpressions(select).flatMap(keysOfWindow);
  const keys = [...windowKeys.filter(({ expression }) => isComputed(expression)), ...groupKeys(select).map(ascending)];
  return select.group_expressions.length > 0 ? keys : [...keys, allColumns];
}

/** Extends the ORDER BY of a query, so that it leaves no ties between different rows. */
export function withCompleteOrder(query: QueryTree, allColumns: OrderTree): QueryTree {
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
