/** Binds a query and returns DuckDB's plan before any optimization, in which every expression has its type. */

import { duckdb } from "../base/duckdb.js";
import { GENERATED_PREFIX, quoteName, quoteString } from "../base/sql-text.js";
import { TABLE_FUNCTION } from "../logical/builder.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import type { Parameters } from "../types/parameters.js";
import type { Field } from "../types/sql-type.js";
import type { Analyzer } from "./analyzer.js";

/** What the generated names in a query stand for. DuckDB cannot serialize a plan with parameters or Volley's tables. */
export interface StandIns {
  /** The SQL of each parameter, by name. */
  readonly constants: ReadonlyMap<string, string>;
  readonly columnsOfTable: (table: number) => readonly Field[];
}

const QUOTED_OR_GENERATED = new RegExp(
  `'[^']*'|"[^"]*"|\\$(${GENERATED_PREFIX}p\\d+_)|${TABLE_FUNCTION}\\((\\d+)\\)`,
  "g",
);

/** Returns each parameter as a constant of its type. */
export async function constantsOf(analyzer: Analyzer, parameters: Parameters): Promise<Map<string, string>> {
  const names = Object.keys(parameters.values);
  if (names.length === 0) return new Map();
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

/** Returns the result of `json_serialize_plan`, or undefined if the query does not bind or has no serializable plan. */
export async function boundPlan(analyzer: Analyzer, query: string, standIns: StandIns): Promise<object | undefined> {
  const plan = await planOrError(analyzer, query, standIns);
  return typeof plan === "string" ? undefined : plan;
}

/** Like `boundPlan`, but returns the message of DuckDB's error if there is no plan. */
export async function planOrError(
  analyzer: Analyzer,
  query: string,
  { constants, columnsOfTable }: StandIns,
): Promise<object | string> {
  const sql = query.replace(QUOTED_OR_GENERATED, (match, name: string | undefined, table: string | undefined) => {
    if (table === undefined) return constants.get(name ?? "") ?? match;
    const items = columnsOfTable(Number(table)).map(({ name, type }) => {
      const value = `CAST(NULL AS ${type.sql})`;
      return `${containsVariant(type) ? encode(value, type) : value} AS ${quoteName(name)}`;
    });
    return `(SELECT ${items.join(", ")})`;
  });
  const [row] = await analyzer.query(
    "SELECT json_serialize_plan($sql, optimize := false, skip_null := true, skip_empty := true)",
    { values: { sql }, types: { sql: duckdb().VARCHAR } },
  );
  // DuckDB writes constants that are not finite as bare words, which JSON does not have.
  const plan = JSON.parse(String(row?.[0]).replace(/(?<=[^\\]":)-?(NaN|Infinity)\b/gi, "null")) as {
    error_message?: string;
  };
  return plan.error_message ?? plan;
}
