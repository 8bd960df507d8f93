/** Resolves the type names in schemas and function signatures. */

import { VolleyError } from "volley";
import { quoteString } from "../base/sql-text.js";
import type { SqlType, TableColumn } from "../types/sql-type.js";
import type { Analyzer } from "./analyzer.js";

const NOT_NULL = /\s+not\s+null\s*$/i;

/** Returns a cast of `sql` to a type that the user wrote. */
export function castTo(sql: string, type: string): string {
  const text = type.replace(NOT_NULL, "");
  // Outside quotes a type has only names, numbers and balanced brackets, so it cannot end the cast.
  let bare = text.replace(/'[^']*'|"[^"]*"|\p{L}/gu, "q");
  while (/\([\w\s,[\]]*\)/.test(bare)) bare = bare.replace(/\([\w\s,[\]]*\)/g, " ");
  if (/^\s*\w[\w\s[\]]*$/.test(bare)) return `CAST(${sql} AS ${text})`;
  throw new VolleyError("SQL_ANALYSIS", `${quoteString(type)} is not a type`);
}

/** @throws SQL_ANALYSIS for an unknown type */
export async function resolveTypes(analyzer: Analyzer, types: readonly string[]): Promise<SqlType[]> {
  try {
    const columns = await analyzer.columnsOf(`SELECT ${types.map((type) => castTo("NULL", type)).join(", ")}`);
    return columns.map(({ type }) => type);
  } catch (error) {
    if (!VolleyError.is(error, "SQL_PARSE")) throw error;
    throw new VolleyError("SQL_ANALYSIS", `invalid type among ${types.map(quoteString).join(", ")}: ${error.message}`);
  }
}

export async function resolveSchema(analyzer: Analyzer, schema: ReadonlyMap<string, string>): Promise<TableColumn[]> {
  const entries = [...schema];
  requireDistinct([...schema.keys()]);
  const types = await resolveTypes(analyzer, [...schema.values()]);
  return entries.map(([name, text], index) => ({ name, type: types[index]!, notNull: NOT_NULL.test(text) }));
}

/** @throws SQL_ANALYSIS if two columns have the same name. SQL names are not case-sensitive. */
export function requireDistinct(names: readonly string[], advice = "Rename one of them"): void {
  const seen = new Set<string>();
  for (const name of names) {
    if (seen.has(name.toLowerCase())) {
      throw new VolleyError("SQL_ANALYSIS", `the result would have two columns named "${name}". ${advice}`);
    }
    seen.add(name.toLowerCase());
  }
}
