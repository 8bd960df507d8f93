/** Converts a FROM clause to scans and joins. */

import {
  type BuildQuery,
  type ColumnAliases,
  type CommonTables,
  conjunctsOf,
  MARKER,
  NoOperator,
  type PlanBuilder,
  Projection,
  resolve,
  scannedTable,
} from "./builder.js";
import { columnsOf, type JoinKey, type JoinType, type LogicalNode, type LogicalPlan } from "./nodes.js";
import {
  type ExpressionTree,
  findAll,
  isExpression,
  type JoinTree,
  selectTree,
  type TableTree,
} from "./syntax-tree.js";

export interface QueryContext {
  readonly builder: PlanBuilder;
  readonly commonTables: CommonTables;
  readonly buildQuery: BuildQuery;
}

export interface FromClause {
  readonly node: LogicalNode;
  readonly scope: ColumnAliases;
}

const JOIN_TYPES: Readonly<Record<string, JoinType>> = {
  INNER: "inner",
  LEFT: "left",
  RIGHT: "right",
  FULL: "full",
  OUTER: "full",
  SEMI: "semi",
  ANTI: "anti",
  RIGHT_SEMI: "semi",
  RIGHT_ANTI: "anti",
  SINGLE: "single",
  MARK: "mark",
};

const STAR: ExpressionTree = { class: "STAR", type: "STAR", alias: "" };

export function buildFrom(table: TableTree, context: QueryContext): FromClause {
  if (table.sample !== null) throw new NoOperator("a sample");
  if (table.type === "JOIN") return buildJoin(table as JoinTree, context);
  if (table.type === "EMPTY") return { node: constant({ sql: "SELECT TRUE" }, [], true), scope: new Map() };
  const { node, outputs } = buildTable(table, context);
  const aliases = table.column_name_alias ?? [];
  return { node, scope: new Map(aliases.map((alias, index) => [`${table.alias}.${alias}`, outputs[index]!])) };
}

/** Converts a table reference other than a join. DuckDB's export lists an alias for each of its columns. */
export function buildTable(table: TableTree, { builder, commonTables, buildQuery }: QueryContext): LogicalPlan {
  const width = table.column_name_alias?.length ?? 0;
  if (width === 0) throw new NoOperator("a table without named columns");
  if (table.subquery !== undefined) return buildQuery(table.subquery.node, width, commonTables);

  const outputs = builder.newColumns(width);
  const bindings = outputs.map((name, index) => ({ name, index }));
  const id = scannedTable(table);
  if (id !== undefined)
    return { node: { kind: "scan", id: builder.names.next("scan_"), table: id, bindings }, outputs };
  const plan = commonTables.get(table.table_name ?? "");
  if (plan !== undefined)
    return { node: { kind: "commonTable", id: builder.names.next("common_"), plan, bindings }, outputs };
  if (table.function === undefined) throw new NoOperator("a recursive query");
  if (findAll(table, isExpression).some((node) => node.class === "COLUMN_REF" || node.class === "SUBQUERY")) {
    throw new NoOperator("a table function of columns");
  }
  const query = builder.query(selectTree(STAR, { ...table, sample: null }));
  return { node: constant(query, outputs, !builder.isVolatile(table)), outputs };
}

function constant(query: { readonly sql: string }, columns: readonly string[], isStable: boolean): LogicalNode {
  return { kind: "opaque", query, columns, inputs: [], reason: "a constant", isStable };
}

function buildJoin(tree: JoinTree, context: QueryContext): FromClause {
  const { builder } = context;
  const type = JOIN_TYPES[tree.join_type];
  if (type === undefined || !["REGULAR", "CROSS", "ASOF"].includes(tree.ref_type)) {
    throw new NoOperator(`a ${tree.ref_type.toLowerCase()} join`);
  }
  const swapped = tree.join_type.startsWith("RIGHT_");
  const left = buildFrom(swapped ? tree.right : tree.left, context);
  const right = buildFrom(swapped ? tree.left : tree.right, context);
  const bothScopes = new Map([...left.scope, ...right.scope]);
  const conjuncts = tree.condition === null ? [] : conjunctsOf(resolve(tree.condition, bothScopes));

  const leftKeys = new Projection(builder);
  const rightKeys = new Projection(builder);
  const keys: JoinKey[] = [];
  const others: ExpressionTree[] = [];
  for (const conjunct of conjuncts) {
    const operands = equalityOperands(conjunct, columnsOf(left.node), columnsOf(right.node));
    if (operands === undefined) others.push(conjunct);
    else {
      const nullSafe = conjunct.type === "COMPARE_NOT_DISTINCT_FROM";
      keys.push({ left: leftKeys.column(operands[0]), right: rightKeys.column(operands[1]), nullSafe });
    }
  }

  const marker = type === "mark" ? builder.names.next() : undefined;
  const hasRightColumns = type !== "semi" && type !== "anti" && type !== "mark";
  const scope = new Map(hasRightColumns ? bothScopes : left.scope);
  if (marker !== undefined) scope.set(MARKER, marker);
  const node: LogicalNode = {
    kind: "join",
    type,
    asOf: tree.ref_type === "ASOF",
    left: leftKeys.over(left.node),
    right: rightKeys.over(right.node),
    keys,
    conditions: others.map((condition) => builder.expression(condition)),
    buildSide: swapped ? "left" : "right",
    ...(marker === undefined ? {} : { marker }),
    columns: [...new Set(scope.values())],
  };
  return { node, scope };
}

/** Returns the operands of an equality between the two sides of a join, that of the left side first. */
function equalityOperands(
  { type, left: first, right: second }: ExpressionTree,
  leftColumns: readonly string[],
  rightColumns: readonly string[],
): [ExpressionTree, ExpressionTree] | undefined {
  if (type !== "COMPARE_EQUAL" && type !== "COMPARE_NOT_DISTINCT_FROM") return undefined;
  if (first === undefined || second === undefined) return undefined;
  if (readsOnly(first, leftColumns) && readsOnly(second, rightColumns)) return [first, second];
  if (readsOnly(second, leftColumns) && readsOnly(first, rightColumns)) return [second, first];
  return undefined;
}

function readsOnly(tree: ExpressionTree, columns: readonly string[]): boolean {
  const read = findAll(tree, isExpression).flatMap((node) => node.column_names ?? []);
  return read.length > 0 && read.every((name) => columns.includes(name));
}
