/** Binds a query and returns DuckDB's plan before any optimization, in which every expression has its type. */

import { duckdb } from "../base/duckdb.js";
import { quoteString } from "../base/sql-text.js";
import { isExpression, type QueryTree, rewrite, type SelectTree } from "../logical/syntax-tree.js";
import type { Parameters } from "../types/parameters.js";
import type { Analyzer } from "./analyzer.js";

/** The SQL that stands for each parameter, by its name. DuckDB cannot serialize a plan with parameters. */
export type Constants = ReadonlyMap<string, string>;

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

/** Replaces the parameters `names` by the items of the query `constants`, in their order. */
export function withConstants(tree: QueryTree, names: readonly string[], constants: QueryTree): QueryTree {
  const items = (constants as SelectTree).select_list;
  return rewrite(tree, (node) => {
    if (!isExpression(node) || node.identifier === undefined) return undefined;
    const item = items[names.indexOf(node.identifier)];
    return item && { ...item, alias: node.alias };
  });
}

/**
 * Returns the result of `json_serialize_plan`, or undefined if the query does not bind or has no serializable plan. The query
 * must not read Volley's tables; see `nullScan`.
 */
export async function boundPlan(analyzer: Analyzer, query: string, constants: Constants): Promise<object | undefined> {
  const plan = await planOrError(analyzer, query, constants);
  return typeof plan === "string" ? undefined : plan;
}

/** Like `boundPlan`, but returns the message of DuckDB's error if there is no plan. */
export async function planOrError(analyzer: Analyzer, query: string, constants: Constants): Promise<object | string> {
  let sql = query;
  if (constants.size > 0) {
    const items = await analyzer.parse(`SELECT ${[...constants.values()].join(", ")}`);
    sql = (await analyzer.print([withConstants(await analyzer.parse(query), [...constants.keys()], items)])).join();
  }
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
