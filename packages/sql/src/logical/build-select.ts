/** Converts the clauses of one SELECT to operators, in the order in which SQL evaluates them. */

import { buildFrom, type QueryContext } from "./build-from.js";
import { type ColumnAliases, conjunctsOf, NoOperator, type PlanBuilder, Projection, resolve } from "./builder.js";
import { markToSemiJoin } from "./mark-to-semi-join.js";
import type { AggregateCall, LogicalNode, LogicalPlan, NamedExpression, SortKey } from "./nodes.js";
import {
  columnOf,
  columnReference,
  type ExpressionTree,
  findAll,
  integerConstant,
  isExpression,
  type ModifierTree,
  type OrderTree,
  rewrite,
  type SelectTree,
} from "./syntax-tree.js";

/** An operator, and the expressions that later clauses still have to evaluate over it. */
interface PartialSelect {
  readonly node: LogicalNode;
  readonly pending: readonly ExpressionTree[];
}

export function buildSelect(tree: SelectTree, context: QueryContext): LogicalPlan {
  const { builder } = context;
  if (tree.sample !== null) throw new NoOperator("a sample");
  if (tree.having !== null || tree.qualify !== null) throw new NoOperator("a HAVING or QUALIFY clause");
  const from = buildFrom(tree.from_table, context);
  const copies = new Projection(builder);
  const scope = tree.group_sets.length > 1 ? withOwnKeys(from.scope, tree.group_expressions, copies) : from.scope;
  const resolveAll = (trees: readonly ExpressionTree[]) => trees.map((item) => resolve(item, scope));

  const distinct = tree.modifiers.find(({ type }) => type === "DISTINCT_MODIFIER");
  const orders = tree.modifiers.flatMap((modifier) => modifier.orders ?? []);
  const keyTrees = [...(distinct?.distinct_on_targets ?? []), ...orders.map(({ expression }) => expression)];
  if (keyTrees.some(refersToSelectList)) throw new NoOperator("an order by position");

  const conditions = tree.where_clause === null ? [] : conjunctsOf(resolve(tree.where_clause, from.scope));
  let step: PartialSelect = {
    node: copies.over(addFilter(from.node, conditions, builder)),
    pending: resolveAll([...tree.select_list, ...keyTrees]),
  };
  step = addAggregate(step, resolveAll(tree.group_expressions), tree.group_sets, builder);
  step = addWindows(step, builder);

  const projection = new Projection(builder);
  const columns = step.pending.map((item) => projection.column(item));
  const outputs = columns.splice(0, tree.select_list.length);
  const distinctKeys = columns.splice(0, distinct?.distinct_on_targets?.length ?? 0);
  const order = orders.map((item, index) => sortKey(item, columns[index]!));
  let node = projection.over(step.node);
  if (distinct !== undefined) {
    node = {
      kind: "distinct",
      input: node,
      keys: [...new Set(distinctKeys.length > 0 ? distinctKeys : outputs)],
      order,
    };
  }
  return { node: addOrderAndLimit(node, order, tree.modifiers), outputs };
}

/** Gives each name among the keys its own column. A grouping set may have one name of a column, and not another. */
function withOwnKeys(scope: ColumnAliases, groups: readonly ExpressionTree[], copies: Projection): ColumnAliases {
  const taken = new Set<string>();
  const own = new Map(scope);
  for (const name of new Set(findAll(groups, isExpression).map((node) => node.column_names?.join(".") ?? ""))) {
    const column = scope.get(name);
    if (column === undefined) continue;
    if (taken.has(column)) own.set(name, copies.newColumn(columnReference(column)));
    taken.add(column);
  }
  return own;
}

function refersToSelectList(tree: ExpressionTree): boolean {
  return tree.class === "CONSTANT" || tree.column_names?.length === 1;
}

function addFilter(input: LogicalNode, conjuncts: readonly ExpressionTree[], builder: PlanBuilder): LogicalNode {
  let node = input;
  const conditions = [];
  for (const conjunct of conjuncts) {
    const column = columnOf(conjunct);
    const semiJoin = column === undefined ? undefined : markToSemiJoin(node, column);
    if (semiJoin === undefined) conditions.push(builder.expression(conjunct, true));
    else node = semiJoin;
  }
  return conditions.length === 0 ? node : { kind: "filter", input: node, conditions };
}

function addAggregate(
  step: PartialSelect,
  groups: readonly ExpressionTree[],
  groupSets: SelectTree["group_sets"],
  builder: PlanBuilder,
): PartialSelect {
  const isAggregate = (node: ExpressionTree) =>
    node.class === "FUNCTION" && builder.functions.aggregates.has(node.function_name ?? "");
  if (groupSets.length === 0 && !findAll(step.pending, isExpression).some(isAggregate)) return step;

  const projection = new Projection(builder);
  const keys = groups.map((group) => projection.column(group));
  const keyByTree = new Map(groups.map((group, index) => [JSON.stringify(group), keys[index]!]));
  const calls: AggregateCall[] = [];
  const groupings: NamedExpression[] = [];
  const replace = (node: object): object | undefined => {
    if (!isExpression(node)) return undefined;
    const call = { ...node, alias: "" };
    let name = keyByTree.get(JSON.stringify(call));
    if (name === undefined && isAggregate(node)) {
      name = builder.names.next();
      calls.push(aggregateCall(name, call, builder));
    } else if (node.type === "GROUPING_FUNCTION") {
      name = builder.names.next();
      groupings.push({
        name,
        expression: builder.expression({ ...call, children: rewrite(call.children ?? [], replace) }),
      });
    }
    return name === undefined ? undefined : { ...columnReference(name), alias: node.alias };
  };
  const pending = rewrite(step.pending, replace);

  const sets = groupSets.map((set) => set.map((index) => keys[index]!));
  const isPlain = sets.length <= 1 && groupings.length === 0 && keys.every((key) => sets[0]?.includes(key));
  const input = projection.over(step.node);
  return {
    node: { kind: "aggregate", input, keys: [...new Set(keys)], ...(isPlain ? {} : { sets }), calls, groupings },
    pending,
  };
}

function aggregateCall(name: string, call: ExpressionTree, builder: PlanBuilder): AggregateCall {
  return {
    name,
    expression: builder.expression(call),
    function: call.function_name ?? "",
    arguments: (call.arguments ?? []).map(({ expression }) => builder.expression(expression)),
    modified: call.distinct === true || (call.order_bys?.orders.length ?? 0) > 0,
  };
}

function addWindows(step: PartialSelect, builder: PlanBuilder): PartialSelect {
  const projection = new Projection(builder);
  const windows = new Map<string, { keys: string[]; calls: NamedExpression[] }>();
  const pending = rewrite(step.pending, (node) => {
    if (!isExpression(node) || node.class !== "WINDOW") return undefined;
    const partitions = node.partitions ?? [];
    const id = JSON.stringify(partitions);
    const window = windows.get(id) ?? { keys: partitions.map((key) => projection.column(key)), calls: [] };
    windows.set(id, window);
    const name = builder.names.next();
    const call = { ...node, alias: "", partitions: window.keys.map(columnReference) };
    window.calls.push({ name, expression: builder.expression(call) });
    return { ...columnReference(name), alias: node.alias };
  });
  // A window without partitions, such as `row_number() OVER ()`, depends on the order of its input, so it goes first.
  const ordered = [...windows.values()].sort((a, b) => Math.sign(a.keys.length) - Math.sign(b.keys.length));
  let node = projection.over(step.node);
  for (const window of ordered) node = { kind: "window", input: node, ...window };
  return { node, pending };
}

function sortKey({ type, null_order }: OrderTree, column: string): SortKey {
  const nulls = null_order === "NULLS FIRST" ? "NULLS FIRST" : "NULLS LAST";
  return { column, direction: `${type === "DESCENDING" ? "DESC" : "ASC"} ${nulls}` };
}

function addOrderAndLimit(input: LogicalNode, order: SortKey[], modifiers: readonly ModifierTree[]): LogicalNode {
  const modifier = modifiers.find(({ type }) => type.startsWith("LIMIT"));
  if (modifier === undefined) return order.length === 0 ? input : { kind: "sort", input, order };
  if (modifier.limit_type !== "ROW_COUNT") throw new NoOperator("a limit in percent");
  const limit = rowCount(modifier.limit);
  const offset = rowCount(modifier.offset) ?? 0;
  if (limit === undefined && offset === 0) return addStageEnd(addOrderAndLimit(input, order, []));
  // `orderBy(...).offset(m).limit(n)` arrives as nested queries, and is one top-k.
  if (order.length === 0 && input.kind === "sort") return { ...input, kind: "limit", limit, offset };
  if (order.length === 0 && input.kind === "limit" && input.limit === undefined && input.offset > 0) {
    return { ...input, limit, offset: input.offset + offset };
  }
  return { kind: "limit", input, order, limit, offset };
}

/** `OFFSET 0` ends a stage (see isolate-draws.ts). It goes below a sort, which a later limit can then turn into a top-k. */
function addStageEnd(input: LogicalNode): LogicalNode {
  if (input.kind === "sort") return { ...input, input: addStageEnd(input.input) };
  return { kind: "limit", input, order: [], limit: undefined, offset: 0 };
}

function rowCount(tree: ExpressionTree | null | undefined): number | undefined {
  if (tree === null || tree === undefined) return undefined;
  const count = integerConstant(tree);
  if (count === undefined || !Number.isSafeInteger(count)) throw new NoOperator("a computed limit");
  return count;
}
