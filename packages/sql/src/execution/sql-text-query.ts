/** Resolves the views, parameters and registered functions in the text of `session.sql`. */

import { VolleyError } from "volley";
import { isValidDate, type ValueType } from "volley/schema";
import { checkParameters } from "../analysis/check-parameters.js";
import { checkQuery } from "../analysis/check-query.js";
import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { footprintOfText } from "../expression/footprint.js";
import { checkRepeatedLists, withProjectedLists } from "../expression/repeated-lists.js";
import { withUserFunctions } from "../expression/user-calls.js";
import { itemsOf } from "../frame/columns.js";
import { project, withPlainNames } from "../frame/merge.js";
import type { Frame, NamedFrame } from "../frame/node.js";
import {
  type ExpressionTree,
  findAll,
  isExpression,
  isSelect,
  isTable,
  type QueryTree,
  rewrite,
  type SelectTree,
} from "../logical/syntax-tree.js";
import { withSparkClauses } from "../spark/text/clauses.js";
import { TYPED } from "../spark/text/placeholders.js";
import { printSparkQuery, withColumnNames } from "../spark/text/typed-calls.js";
import { withWrittenText } from "../spark/text/written-text.js";
import { refuseConvertedKeys } from "./converted-keys.js";
import { refuseMapKeys } from "./map-keys.js";
import { mixedColumnsIn } from "./mixed-columns.js";
import { type FindTable, withNamedTables } from "./named-tables.js";
import { withNestedOrder } from "./nested-order.js";
import type { QueryBuilder, QueryNode } from "./query-builder.js";
import { partDescriber, queriesIn } from "./query-parts.js";
import type { FunctionDefinition } from "./user-function.js";

export interface TextQuery {
  readonly text: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  /** The views and functions that the text can use, by name in lower case. */
  readonly views: ReadonlyMap<string, QueryNode>;
  readonly functions: ReadonlyMap<string, FunctionDefinition>;
  readonly findTable?: FindTable;
  /** The user's text, if `text` was translated from Spark's SQL, and so must have Spark's meaning or fail. */
  readonly sparkText?: string | undefined;
}

/**
 * Returns the views that the text reads. A view is repeated if it is read more than once, also through a common table
 * expression, which DuckDB may inline. Text that does not parse fails later, in `resolveText`.
 */
export async function viewsIn(query: TextQuery, builder: QueryBuilder): Promise<QueryNode[]> {
  const parsed = await parseText(query, builder).catch(() => undefined);
  if (parsed === undefined) return [];
  const { tree, views } = parsed;
  const namesIn = (part: unknown) => findAll(part, isTable).map(({ table_name = "" }) => table_name.toLowerCase());
  const commonTables = findAll(tree, (node): node is QueryTree => "cte_map" in node).flatMap(
    (node) => node.cte_map.map,
  );
  const names = namesIn(tree);
  const repeated = new Set(names.filter((name, index) => names.indexOf(name) < index));
  for (const name of repeated) {
    for (const { key, value } of commonTables) {
      if (key.toLowerCase() === name) {
        for (const inner of namesIn(value)) repeated.add(inner);
      }
    }
  }
  return [...names, ...repeated].flatMap((name) => views.get(name) ?? []);
}

export async function parseText(query: TextQuery, builder: QueryBuilder) {
  const { analyzer } = builder.action;
  const { sparkText } = query;
  const isSpark = sparkText !== undefined;
  const tree = await analyzer
    .parse(query.text)
    .catch((error: unknown) => Promise.reject(isSpark ? withWrittenText(error, sparkText) : error));
  checkQuery(tree, {
    generated: false,
    views: new Set(query.views.keys()),
    placeholders: isSpark ? [TYPED] : [],
  });
  return withNamedTables(tree, query.views, query.findTable);
}

export async function resolveText(query: TextQuery, builder: QueryBuilder): Promise<Frame> {
  const { tree, views } = await parseText(query, builder);
  const tables: NamedFrame[] = [];
  for (const name of new Set(findAll(tree, isTable).map(({ table_name = "" }) => table_name.toLowerCase()))) {
    const view = views.get(name);
    if (view !== undefined) tables.push({ name, frame: withPlainNames(await builder.resolve(view)) });
  }
  return resolveTree(tree, tables, query, builder);
}

/** Returns the frame of a parsed query, which reads `tables`. */
export async function resolveTree(
  tree: QueryTree,
  tables: readonly NamedFrame[],
  query: TextQuery,
  builder: QueryBuilder,
): Promise<Frame> {
  const { analyzer } = builder.action;
  const isSpark = query.sparkText !== undefined;
  const declared = new Map<string, ValueType>();
  for (const column of tables.toReversed().flatMap(({ frame }) => frame.columns)) {
    if (column.declared !== undefined) declared.set(column.id.toLowerCase(), column.declared);
  }
  forgetComputedCollections(tree, declared);
  declareAliases(tree, declared);
  let bound = await withUserFunctions(withParameters(tree, query, builder), query.functions, builder);
  const print = async (part: QueryTree) =>
    isSpark
      ? printSparkQuery(part, analyzer)
      : (await analyzer.print([await withColumnNames(part, analyzer, callsFunction)])).join();
  const frameOf = async (query: QueryTree) => builder.text(tables, await print(query), { tree: query, isSpark });
  const describePart = partDescriber(tables, builder, print);
  if (isSpark) {
    bound = withProjectedLists(bound, analyzer.functions);
    checkRepeatedLists(bound, analyzer.functions);
    await builder.addDraws(footprintOfText(bound, analyzer.functions, true));
    const queryToScopes = new Map(Array.from(queriesIn(bound), ({ query, scopes }) => [query, scopes]));
    const namesOf = async (part: QueryTree, select: SelectTree) =>
      (await describePart(part, queryToScopes.get(select) ?? []))?.map(({ name }) => name);
    bound = await withSparkClauses(bound, { aggregates: analyzer.functions.aggregates, namesOf });
    const unordered = bound;
    bound = await withNestedOrder(bound, describePart, () => frameOf(unordered));
  }
  const frame = await frameOf(bound);

  for (const { conflict, hasConstant } of await mixedColumnsIn(bound, describePart, builder)) {
    if (isSpark) throw new VolleyError("SQL_ANALYSIS", `${conflict}. Cast one of them`);
    builder.warn(
      hasConstant ? "COLUMN_BECOMES_TEXT" : "TYPES_DIFFER",
      `${conflict}, so all of its values are compared and returned as text. Cast one of them`,
    );
  }
  if (isSpark) {
    await refuseConvertedKeys(bound, describePart, builder.action.settings.timeZone);
    if (builder.hasStoredMaps) await refuseMapKeys(bound, describePart);
  }
  const isPlaced = listsColumns(tree);
  const columns = frame.columns.map((column) => ({
    ...column,
    isPlaced,
    declared: declared.get(column.name.toLowerCase()),
  }));
  const items = itemsOf({ ...frame, columns }).map((item) => ({ ...item, name: builder.restoreNames(item.name) }));
  return items.every(({ name }, index) => name === columns[index]?.name)
    ? { ...frame, columns }
    : project(frame, items);
}

/** Whether the text itself gives the order of the result's columns. */
function listsColumns(query: QueryTree): boolean {
  if (query.type === "SET_OPERATION_NODE") return query.children.slice(0, 1).some(listsColumns);
  return isSelect(query) && query.select_list.every((item) => item.class !== "STAR");
}

/** The arguments of a registered function get casts, which must not appear in the name of its column. */
function callsFunction(item: ExpressionTree): boolean {
  const parts = findAll(item, isExpression);
  return (
    parts.some((part) => part.function_name?.startsWith(FUNCTION_PREFIX)) &&
    !parts.some((part) => part.class === "STAR")
  );
}

/** A computed value that takes the name of a column is not converted like it, which could merge elements or parse text. */
function forgetComputedCollections(tree: QueryTree, declared: Map<string, ValueType>): void {
  for (const { alias = "", column_names } of findAll(tree, isExpression)) {
    const kind = declared.get(alias.toLowerCase())?.kind;
    if (column_names === undefined && (kind === "list" || kind === "map" || kind === "unknown"))
      declared.delete(alias.toLowerCase());
  }
}

/** In SQL text, the type from a zod schema goes with the name of a column, and passes to an alias of that column. */
function declareAliases(tree: QueryTree, declared: Map<string, ValueType>): void {
  const aliased = findAll(tree, isExpression).filter(({ alias, column_names }) => alias && column_names !== undefined);
  // An alias may be that of another alias.
  for (let size = 0; size < declared.size;) {
    size = declared.size;
    for (const { alias = "", column_names = [] } of aliased) {
      const type = declared.get(column_names.at(-1)!.toLowerCase());
      if (type !== undefined) declared.set(alias.toLowerCase(), type);
    }
  }
}

function withParameters(tree: QueryTree, { parameters }: TextQuery, builder: QueryBuilder): QueryTree {
  const identifiers = new Map<string, string>();
  // The uses of a Date may need different types, but an expression must be the same as its copy in GROUP BY.
  const groups = findAll(tree, (node): node is SelectTree => "group_expressions" in node).map(
    (node) => node.group_expressions,
  );
  const grouped = new Set(findAll(groups, isExpression).map(({ identifier }) => identifier));
  const keyOf = (name: string) =>
    Object.hasOwn(parameters, name)
      ? name
      : Object.keys(parameters).find((k) => k.toLowerCase() === name.toLowerCase());
  const parameterIn = (node: ExpressionTree | undefined) =>
    node?.identifier === undefined ? undefined : parameters[keyOf(node.identifier) ?? ""];
  checkParameters(tree, parameterIn);
  const identifierOf = (name: string) => {
    const key = keyOf(name);
    if (key === undefined) throw new VolleyError("SQL_ANALYSIS", `the parameter $${name} has no value`);
    const identifier = identifiers.get(key) ?? builder.parameters.sql(parameters[key], key).slice(1);
    if (!isValidDate(parameters[key]) || builder.action.settings.timeZone === "UTC" || grouped.has(name))
      identifiers.set(key, identifier);
    return identifier;
  };
  const replace = (node: object): object | undefined => {
    if (!isExpression(node)) return undefined;
    const [operand, list, another] = node.children ?? [];
    const items = parameterIn(list);
    if (/^COMPARE_(NOT_)?IN$/.test(node.type) && another === undefined && Array.isArray(items)) {
      const bind = (value: unknown) => ({
        ...list,
        identifier: builder.parameters.sql(value, list!.identifier).slice(1),
      });
      if (items.length === 0) return { ...bind(node.type === "COMPARE_NOT_IN"), alias: node.alias };
      return { ...node, children: [rewrite(operand, replace), ...items.map(bind)] };
    }
    return node.identifier === undefined ? undefined : { ...node, identifier: identifierOf(node.identifier) };
  };
  return rewrite(tree, replace);
}
