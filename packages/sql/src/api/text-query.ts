/** Turns SQL text, with its parameters and the names that it can use, into the definition of a DataFrame. */

import { type DeltaLogOptions, RDD, VolleyError } from "volley";
import type { CallSite } from "volley/extend";
import { copyOfData, isRecord } from "volley/schema";
import { withoutQuotedParts } from "../base/sql-text.js";
import { versionOptions } from "../delta/as-of.js";
import type { FindTable } from "../execution/named-tables.js";
import type { QueryNode } from "../execution/query-builder.js";
import { resolveText, viewsIn } from "../execution/sql-text-query.js";
import { translate } from "../spark/text/translate.js";
import { invalidArgument, requireUnquotedParameters, requireUnquotedValues } from "./arguments.js";
import { BaseDataFrame, nodeOf } from "./base-data-frame.js";
import { hasTable } from "./catalog.js";
import { Column } from "./column.js";
import { Identifier, requireInertNames } from "./identifier.js";
import { DataFrameReader } from "./reader.js";
import { recordCall } from "./recorded-calls.js";
import { describeText, type SessionState } from "./session-state.js";
import type { NamedTable } from "./table-names.js";

const STATEMENT =
  /^\s*(?:(create|drop|alter|use|set|insert|update|delete|merge|truncate|optimize|vacuum|cache|uncache|refresh)\b|with\b.*\)\s*(insert|merge)\s+(?:into|overwrite|with)\b)/is;

interface QueryText {
  readonly text: string;
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly subqueries: ReadonlyMap<string, QueryNode>;
  readonly sparkText?: string;
  /** Whether it reads the current definitions of its views, as the query of CREATE TEMP VIEW does in Spark. */
  readonly followsViews?: boolean;
}

/** A DataFrame is lazy, so a statement in its place would silently do nothing. */
export function refuseStatement(text: string, method: string): void {
  const [, first, keyword = first] = STATEMENT.exec(withoutQuotedParts(text)) ?? [];
  if (keyword !== undefined)
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      `${method} takes exactly one query. Run ${keyword.toUpperCase()} with await session.execute(text)`,
    );
}

export function textNode(state: SessionState, query: QueryText, site: CallSite): QueryNode {
  const { text, parameters, subqueries, sparkText, followsViews = false } = query;
  const { tables } = state;
  // Names mean what they mean now, so that a view can be replaced by a query of itself.
  const views = new Map(state.views);
  const functions = new Map(state.functions);
  const { database } = tables;
  const findTable: FindTable = (parts, at) => {
    if (parts.length === 1 && !tables.hasPath(parts.join(), database)) return undefined;
    const table = tables.resolve(parts, database);
    if (at === undefined) return { ...table, node: namedTableNode(state, table, site) };
    const build: QueryNode["build"] = async (builder) =>
      namedTableNode(state, table, site, await versionOptions(at, withNames(), builder.action)).build(builder);
    return { ...table, node: { site, readsStorage: true, build } };
  };
  const withNames = () => {
    // Later views are found too, unless their name meant a table.
    const current = [...state.views].filter(([name]) => views.has(name) || !tables.hasPath(name, database));
    const visible = new Map([...current, ...(followsViews ? [] : views), ...subqueries]);
    return {
      text,
      parameters,
      sparkText,
      findTable,
      views: visible,
      functions: new Map([...state.functions, ...functions]),
    };
  };
  return {
    site,
    origin: describeText(sparkText ?? text, subqueries),
    inputs: (builder) => viewsIn(withNames(), builder),
    build: (builder) => resolveText(withNames(), builder),
  };
}

/** Reads a table as `read.delta` does. */
export function namedTableNode(
  state: SessionState,
  table: NamedTable,
  site: CallSite,
  asOf?: DeltaLogOptions,
): QueryNode {
  const reader = new DataFrameReader(state);
  const { node } = asOf === undefined ? reader.delta(table.path) : reader.deltaAsOf(table.path, asOf);
  const explain = async (error: unknown): Promise<never> => {
    const isMissing = VolleyError.is(error, "FILE_NOT_FOUND") && !(await hasTable(state, table.path));
    throw isMissing ? missingTable(table) : error;
  };
  const named: QueryNode = {
    ...node,
    site,
    origin: `table(${JSON.stringify(table.name)})`,
    build: (builder) => node.build(builder).catch(explain),
    count: async (action) => node.count?.(action).catch(explain),
  };
  return recordCall(named, "table", []);
}

export function missingTable({ name, path }: NamedTable): VolleyError {
  return new VolleyError(
    "SQL_ANALYSIS",
    `there is no view or table ${name}: ${path} has no Delta log. Create it with createOrReplaceTempView, saveAsTable or CREATE TABLE`,
  );
}

/** `written` is the text around the values. */
export function fromSparkText(
  state: SessionState,
  written: readonly string[],
  given: readonly unknown[],
  parameters: QueryText["parameters"],
): QueryText {
  const isRegistered = (name: string) => state.functions.has(name);
  const { parts, values, names } = translate({ parts: written, values: given, parameters, isRegistered });
  return { ...fromTemplate(state, parts, values, names), sparkText: written.join("?") };
}

/** `parts` is the text around the values, and `names` are those of their parameters. */
export function fromTemplate(
  state: SessionState,
  parts: readonly string[],
  values: readonly unknown[],
  names: readonly string[] = [],
): QueryText {
  const parameters: Record<string, unknown> = {};
  const subqueries = new Map<string, QueryNode>();
  const placeholders = values.map((value, index) => {
    if (value instanceof Identifier) return value.sql;
    if (value instanceof BaseDataFrame) {
      subqueries.set(`subquery${index + 1}`, nodeOf(value, state, "sql"));
      return `(FROM subquery${index + 1})`;
    }
    const name = names[index] ?? `value${index + 1}`;
    parameters[name] = copyOfData(requireParameter(value));
    return `$${name} `;
  });
  requireUnquotedValues(parts, "sql");
  requireInertNames(parts, values, "sql");
  const text = parts.map((part, index) => part + (placeholders[index] ?? "")).join("");
  return { text, parameters, subqueries };
}

export function fromText(text: string, parameters: unknown = {}): QueryText {
  if (!isRecord(parameters)) throw invalidArgument("sql", "an object of named parameters", parameters);
  for (const value of Object.values(parameters)) requireParameter(value);
  requireUnquotedParameters(text, Object.keys(parameters));
  return { text, parameters: copyOfData({ ...parameters }), subqueries: new Map() };
}

function requireParameter(value: unknown): unknown {
  if (value instanceof RDD)
    throw new VolleyError(
      "INVALID_ARGUMENT",
      "sql cannot read an RDD. Convert it with session.createDataFrame(rdd), and put that DataFrame into the query",
    );
  const isInvalid = [Column, BaseDataFrame, Identifier, Promise, Function].some((type) => value instanceof type);
  if (isInvalid || value === undefined) throw invalidArgument("sql", "values as parameters (use null for NULL)", value);
  return value;
}
