/** Resolves the views, parameters and registered functions in the text of `session.sql`. */

import { VolleyError } from "volley";
import { isValidDate, type ValueType } from "volley/schema";
import { checkParameters } from "../analysis/check-parameters.js";
import { checkQuery } from "../analysis/check-query.js";
import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { quoteName, withTables } from "../base/sql-text.js";
import {
  columnReference,
  type ExpressionTree,
  findAll,
  isExpression,
  isTable,
  type QueryTree,
  rewrite,
  rewriteChildren,
  type SelectTree,
} from "../logical/syntax-tree.js";
import { withSparkClauses } from "../spark/clauses.js";
import { printSparkQuery, withColumnNames } from "../spark/operators.js";
import { CALL, REPEATED_LIST, TYPED } from "../spark/placeholders.js";
import { withWrittenText } from "../spark/written-text.js";
import { refuseConvertedKeys } from "./converted-keys.js";
import { refuseMapKeys } from "./map-keys.js";
import { mixedColumnIn } from "./mixed-columns.js";
import { type FindTable, withNamedTables } from "./named-tables.js";
import { withNestedOrder } from "./nested-order.js";
import type { QueryBuilder, QueryNode, Resolved } from "./query-builder.js";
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

async function parseText(query: TextQuery, builder: QueryBuilder) {
  const { analyzer } = builder.action;
  const { sparkText } = query;
  const isSpark = sparkText !== undefined;
  const tree = await analyzer
    .parse(query.text)
    .catch((error: unknown) => Promise.reject(isSpark ? withWrittenText(error, sparkText) : error));
  checkQuery(tree, {
    generated: false,
    views: new Set(query.views.keys()),
    placeholders: isSpark ? [CALL, REPEATED_LIST, TYPED] : [],
  });
  return withNamedTables(tree, query.views, query.findTable);
}

/** Views become common table expressions around the query, so that DuckDB applies its own scoping rules to them. */
export async function resolveText(query: TextQuery, builder: QueryBuilder): Promise<Resolved> {
  const { analyzer } = builder.action;
  const isSpark = query.sparkText !== undefined;
  const { tree, views } = await parseText(query, builder);

  const tables: { name: string; sql: string }[] = [];
  const declared = new Map<string, ValueType>();
  for (const name of new Set(findAll(tree, isTable).map(({ table_name = "" }) => table_name.toLowerCase()))) {
    const view = views.get(name);
    if (view === undefined) continue;
    const resolved = await builder.resolve(view);
    tables.push({ name, sql: resolved.sql });
    for (const [column, type] of resolved.declared ?? []) {
      if (!declared.has(column)) declared.set(column, type);
    }
  }
  forgetComputedCollections(tree, declared);
  declareAliases(tree, declared);
  let bound = bindNames(tree, query, builder);
  const print = async (part: QueryTree) =>
    isSpark
      ? printSparkQuery(part, analyzer)
      : (await analyzer.print([await withColumnNames(part, analyzer, callsFunction)])).join();
  const withViews = (body: string) => (tables.length === 0 ? `SELECT * FROM (${body})` : withTables(tables, body));
  const describePart = partDescriber(tables, builder, print);
  if (isSpark) {
    const queryToScopes = new Map(Array.from(queriesIn(bound), ({ query, scopes }) => [query, scopes]));
    const namesOf = async (part: QueryTree, select: SelectTree) =>
      (await describePart(part, queryToScopes.get(select) ?? []))?.map(({ name }) => name);
    bound = await withSparkClauses(bound, { aggregates: analyzer.functions.aggregates, namesOf });
    const unordered = bound;
    bound = await withNestedOrder(bound, describePart, async () => builder.describe(withViews(await print(unordered))));
  }
  const sql = withViews(await print(bound));

  const generated = (await builder.describe(sql)).map(({ name }) => name);
  const conflict = await mixedColumnIn(bound, describePart, builder);
  if (conflict !== undefined) {
    if (isSpark) throw new VolleyError("SQL_ANALYSIS", `${conflict}. Cast one of them`);
    builder.warn(
      "COMPARED_AS_TEXT",
      `${conflict}, so all of its values are compared and returned as text. Cast one of them`,
    );
  }
  if (isSpark) {
    await refuseConvertedKeys(bound, describePart, builder.action.settings.timeZone);
    if (builder.hasStoredMaps) await refuseMapKeys(bound, describePart);
  }
  const names = generated.map((name) => builder.restoreNames(name));
  if (names.every((name, index) => name === generated[index])) return { sql, names, declared };
  return { sql: `SELECT * FROM (${sql}) AS renamed(${names.map(quoteName).join(", ")})`, names, declared };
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
  for (let size = 0; size < declared.size; ) {
    size = declared.size;
    for (const { alias = "", column_names = [] } of aliased) {
      const type = declared.get(column_names.at(-1)!.toLowerCase());
      if (type !== undefined) declared.set(alias.toLowerCase(), type);
    }
  }
}

function bindNames(tree: QueryTree, { parameters, functions }: TextQuery, builder: QueryBuilder): QueryTree {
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
    const identifier = identifiers.get(key) ?? builder.parameter(parameters[key], key).slice(1);
    if (!isValidDate(parameters[key]) || builder.action.settings.timeZone === "UTC" || grouped.has(name))
      identifiers.set(key, identifier);
    return identifier;
  };
  const replace = (node: object): object | undefined => {
    if (!isExpression(node)) return undefined;
    const [operand, list, another] = node.children ?? [];
    const items = parameterIn(list);
    if (/^COMPARE_(NOT_)?IN$/.test(node.type) && another === undefined && Array.isArray(items)) {
      const bind = (value: unknown) => ({ ...list, identifier: builder.parameter(value, list!.identifier).slice(1) });
      if (items.length === 0) return { ...bind(node.type === "COMPARE_NOT_IN"), alias: node.alias };
      return { ...node, children: [rewrite(operand, replace), ...items.map(bind)] };
    }
    if (node.identifier !== undefined) return { ...node, identifier: identifierOf(node.identifier) };
    const definition = node.class === "FUNCTION" ? functions.get(node.function_name?.toLowerCase() ?? "") : undefined;
    if (definition === undefined) return undefined;
    const name = builder.function(definition, node.function_name);
    const path = "qualified_name" in node ? (node.qualified_name as { path: string[] }).path : [];
    // In a method call such as `x.f()`, the qualifier is the first argument.
    const call = rewriteChildren(node, replace);
    const operands = call.arguments ?? [];
    const isMethod = path.length > 1 && operands.length < definition.typeNames.length - 1;
    const receiver = { expression: { ...columnReference(""), column_names: path.slice(0, -1) } };
    return {
      ...call,
      function_name: name,
      qualified_name: { path: [name] },
      arguments: isMethod ? [receiver, ...operands] : operands,
    };
  };
  return rewrite(tree, replace);
}
