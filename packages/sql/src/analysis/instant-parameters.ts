/**
 * Chooses the SQL type of Date parameters in a session with a time zone.
 *
 * A Date stands for a TIMESTAMP or a DATE as UTC, and for a TIMESTAMPTZ as the instant. DuckDB converts the first two to
 * the third in the session's zone, so either type would shift the Date when it meets a column of the other. A parameter
 * therefore becomes a TIMESTAMPTZ exactly if that spares the bound query such a conversion.
 */

import { VolleyError } from "volley";
import { duckdb } from "../base/duckdb.js";
import { GENERATED_PREFIX, quoteName, quoteString } from "../base/sql-text.js";
import { TABLE_FUNCTION } from "../logical/builder.js";
import { findAll } from "../logical/syntax-tree.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import type { Parameters } from "../types/parameters.js";
import { childType, type Field, listType, mapType, type SqlType, scalarType, structType } from "../types/sql-type.js";
import type { Analyzer } from "./analyzer.js";

export interface QueryWithDates {
  readonly sql: string;
  readonly parameters: Parameters;
  /** The types of the parameters that contain a TIMESTAMP, by name. */
  readonly dates: ReadonlyMap<string, SqlType>;
  readonly columnsOfTable: (table: number) => readonly Field[];
}

/** The parts of an expression of `json_serialize_plan` that are read here. */
interface BoundExpression {
  readonly type: string;
  readonly alias?: string;
  readonly return_type: object;
  readonly children?: readonly BoundExpression[];
  readonly value?: { readonly value?: unknown };
}

const QUOTED_OR_GENERATED = new RegExp(
  `'[^']*'|"[^"]*"|\\$(${GENERATED_PREFIX}p\\d+_)|${TABLE_FUNCTION}\\((\\d+)\\)`,
  "g",
);

/** Returns the type with TIMESTAMPTZ in place of each TIMESTAMP. */
export function withInstants(type: SqlType): SqlType {
  if (type.id === "TIMESTAMP") return scalarType("TIMESTAMP_TZ", "TIMESTAMPTZ");
  if (type.id === "LIST") return listType(withInstants(childType(type)));
  if (type.id === "MAP") return mapType(withInstants(childType(type, 0)), withInstants(childType(type, 1)));
  return type.id === "STRUCT"
    ? structType(type.children.map(({ name, type }) => ({ name, type: withInstants(type) })))
    : type;
}

/** Returns the names of the parameters that must be bound as TIMESTAMPTZ. The query must be known to bind. */
export async function instantParameters(analyzer: Analyzer, query: QueryWithDates): Promise<string[]> {
  const constants = await constantsOf(analyzer, query.parameters);
  const conversions = (instants: readonly string[]) =>
    zoneConversions(analyzer, standalone(query, constants, new Set(instants)));
  const initial = await conversions([]);
  if (initial === undefined) {
    const advice = "Pass date.toISOString() instead, and cast it to TIMESTAMPTZ or TIMESTAMP";
    throw new VolleyError("SQL_UNSUPPORTED", `this query cannot have a Date parameter if timeZone is set. ${advice}`);
  }
  const names = [...query.dates.keys()];
  const chosen = await fewestConversions(names, initial, conversions);
  const remaining = chosen.length === 0 ? initial : ((await conversions(chosen)) ?? []);
  for (const name of remaining.length === 0 ? [] : names) {
    const others = await conversions(
      chosen.includes(name) ? chosen.filter((other) => other !== name) : [...chosen, name],
    );
    if (others === undefined || isSubset(remaining, others)) continue;
    // The other type would spare a conversion, but it needs another one.
    throw new VolleyError(
      "SQL_ANALYSIS",
      "one Date is used both as a TIMESTAMP and as a TIMESTAMPTZ, so timeZone would shift it in one of them. " +
        "Pass the Date separately to each comparison, or cast date.toISOString() to the type that you mean",
    );
  }
  return chosen;
}

/** Whether each conversion has its own counterpart, which converts the same kind of expression, among `others`. */
function isSubset(conversions: readonly BoundExpression[], others: readonly BoundExpression[]): boolean {
  const describe = ({ children: [value] = [] }: BoundExpression) => `${value?.type} ${value?.alias}`;
  const unmatched = others.map(describe);
  return conversions.every((conversion) => {
    const index = unmatched.indexOf(describe(conversion));
    return index >= 0 && unmatched.splice(index, 1).length > 0;
  });
}

/** Returns the parameters to bind as TIMESTAMPTZ so that the fewest conversions remain. */
async function fewestConversions(
  names: readonly string[],
  initial: readonly BoundExpression[],
  conversions: (instants: readonly string[]) => Promise<BoundExpression[] | undefined>,
): Promise<string[]> {
  // Most parameters are converted directly. The others reach the conversion through an expression or a column.
  const converted = new Set(initial.map(({ children }) => children?.[0]?.children?.[0]?.value?.value));
  const direct = names.filter((name) => converted.has(name));
  const others = names.filter((name) => !converted.has(name));
  if (others.length === 0 || initial.length === direct.length) return direct;

  const count = async (indirect: readonly string[]) =>
    (await conversions([...direct, ...indirect]))?.length ?? Number.POSITIVE_INFINITY;
  // Parameters that meet each other, as in a list, spare a conversion only together, so the search may start with all.
  const withNone = await count([]);
  const withAll = await count(others);
  let [chosen, fewest] = withAll < withNone ? [others, withAll] : [[] as string[], withNone];
  for (const name of others) {
    const isChosen = chosen.includes(name);
    const toggled = isChosen ? chosen.filter((other) => other !== name) : [...chosen, name];
    const remaining = await count(toggled);
    if (remaining < fewest || (isChosen && remaining === fewest)) {
      chosen = toggled;
      fewest = remaining;
    }
  }
  return [...direct, ...chosen];
}

/** Returns each parameter as a constant of its type. */
async function constantsOf(analyzer: Analyzer, parameters: Parameters): Promise<Map<string, string>> {
  const names = Object.keys(parameters.values);
  const items = names.map((name) => `CAST($${name} AS VARCHAR), typeof($${name})`);
  const [row = []] = await analyzer.query(`SELECT ${items.join(", ")}`, parameters);
  return new Map(
    names.map((name, index) => {
      const text = row[2 * index];
      const type = row[2 * index + 1];
      const literal = text === null ? "NULL" : quoteString(String(text).replaceAll("\0", ""));
      return [name, text === null || type === "VARCHAR" ? literal : `CAST(${literal} AS ${type})`];
    }),
  );
}

/** DuckDB cannot serialize the plan of a query with parameters or Volley's tables. A Date's text is its name. */
function standalone(
  { sql, dates, columnsOfTable }: QueryWithDates,
  constants: ReadonlyMap<string, string>,
  instants: ReadonlySet<string>,
): string {
  return sql.replace(QUOTED_OR_GENERATED, (match, name: string | undefined, table: string | undefined) => {
    if (table !== undefined) {
      const items = columnsOfTable(Number(table)).map(
        ({ name, type }) =>
          `${containsVariant(type) ? encode(`CAST(NULL AS ${type.sql})`, type) : `CAST(NULL AS ${type.sql})`} AS ${quoteName(name)}`,
      );
      return `(SELECT ${items.join(", ")})`;
    }
    if (name === undefined) return match;
    const type = dates.get(name);
    if (type === undefined) return constants.get(name)!;
    return `CAST(${quoteString(name)} AS ${(instants.has(name) ? withInstants(type) : type).sql})`;
  });
}

/** Returns the casts that depend on the session's zone, or undefined if the query has no serializable plan. */
async function zoneConversions(analyzer: Analyzer, sql: string): Promise<BoundExpression[] | undefined> {
  const [row] = await analyzer.query(
    "SELECT json_serialize_plan($sql, optimize := false, skip_null := true, skip_empty := true)",
    {
      values: { sql },
      types: { sql: duckdb().VARCHAR },
    },
  );
  const plan = JSON.parse(String(row?.[0])) as { error: boolean };
  if (plan.error) return undefined;
  const has = (expression: BoundExpression | undefined, id: RegExp) =>
    id.test(JSON.stringify(expression?.return_type ?? null));
  const isCast = (node: object): node is BoundExpression => "type" in node && node.type === "OPERATOR_CAST";
  return findAll(plan, isCast).filter(
    (cast) => has(cast, /"id":"TIMESTAMP\w* WITH TIME ZONE"/) && has(cast.children?.[0], /"id":"(DATE|TIMESTAMP\w*)"/),
  );
}
