/** Evaluates the operand of VERSION AS OF and TIMESTAMP AS OF, which the translator has cast to text or to a timestamp. */

import { type DeltaLogOptions, VolleyError } from "volley";
import type { QueryNode } from "../execution/query-builder.js";
import { resolveTree, type TextQuery } from "../execution/sql-text-query.js";
import { type AtClause, findAll, isTable, selectTree } from "../logical/syntax-tree.js";
import type { Action } from "../sources/table.js";
import { collect } from "./changes.js";

/** Returns the options of `read.delta` for a clause of the query. */
export async function versionOptions(
  { unit, expr }: AtClause,
  query: TextQuery,
  action: Action,
): Promise<DeltaLogOptions> {
  if (query.sparkText === undefined)
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      "AT is not supported. Use VERSION AS OF in sparkSql, or session.read.delta",
    );
  if (findAll(expr, isTable).length > 0)
    throw new VolleyError("SQL_UNSUPPORTED", `a subquery in ${unit} AS OF is not supported. Use a parameter`);
  const node: QueryNode = { site: action.site, build: (builder) => resolveTree(selectTree(expr), [], query, builder) };
  const value = (await collect(action, node)).rows[0]?.[0];
  if (value instanceof Date) return { timestamp: value };
  if (typeof value === "string" && /^\d+$/.test(value)) return { version: Number(value) };
  throw new VolleyError(
    "SQL_ANALYSIS",
    `${unit} AS OF needs ${unit === "VERSION" ? "the number of a commit" : "a time"}`,
  );
}
