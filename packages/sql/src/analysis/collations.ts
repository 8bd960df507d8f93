/**
 * Carries collations across a table boundary, such as a cache. A collation is part of a column's type in DuckDB, but the
 * binding does not expose it, and a cast cannot name it. It appears only in exported plans.
 */

import { quoteName } from "../base/sql-text.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { containsVariant, decode } from "../types/exchange-encoding.js";
import type { Parameters } from "../types/parameters.js";
import { containsType, type Field, type TableColumn } from "../types/sql-type.js";
import type { Analyzer } from "./analyzer.js";

/** Returns the columns of a query, with `collatedType` set for those that have a collation at any depth. */
export async function withCollations(
  analyzer: Analyzer,
  query: { readonly sql: string; readonly parameters: Parameters; readonly columns: readonly Field[] },
): Promise<readonly TableColumn[]> {
  const { sql, parameters, columns } = query;
  return Promise.all(
    columns.map(async (column, index) => {
      if (!containsType(column.type, ({ id }) => id === "VARCHAR")) return column;
      // DuckDB folds the query into a typed NULL, so the exported text refers to no table, parameter or function.
      const [row] = await analyzer.query(
        `EXPLAIN (SQL) SELECT #${index + 1} AS c FROM (${sql}) WHERE FALSE`,
        parameters,
      );
      const collatedType = String(row?.at(-1));
      const isCollated = findAll(await analyzer.parse(collatedType), isExpression).some(({ collation }) => collation);
      return isCollated ? { ...column, collatedType } : column;
    }),
  );
}

/** Returns the select list that reads a declared table's columns with their collations, and decodes VARIANT values. */
export function restoreTypes(columns: readonly TableColumn[]): string {
  const replacements = columns.flatMap(({ name, type, collatedType }) => {
    const value = containsVariant(type) ? decode(quoteName(name), type) : quoteName(name);
    if (collatedType !== undefined) return `cast_to_type(${value}, (${collatedType})) AS ${quoteName(name)}`;
    return containsVariant(type) ? `${value} AS ${quoteName(name)}` : [];
  });
  return replacements.length === 0 ? "*" : `* REPLACE (${replacements.join(", ")})`;
}
