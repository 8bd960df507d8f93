/** The key that breaks the ties of rows without an order. See ties.ts. */

import { quoteName, quoteString } from "../base/sql-text.js";
import { findAll, isExpression, type SelectTree } from "../logical/syntax-tree.js";
import { sameName } from "./columns.js";
import type { VaryingColumn } from "./varying-columns.js";

/**
 * Returns the SQL of a hash of the fixed columns. The others follow by their values, unless they are random. With `read`, only
 * the columns of those names count: rows that differ in no other way give the same result in either order.
 */
export function rowHash(all: readonly VaryingColumn[], read?: readonly string[]): string {
  const isKnown = read !== undefined && all.every(({ name, table }) => name !== "" && !isAmong(table, read));
  const columns = isKnown ? all.filter(({ name }) => isAmong(name, read)) : all;
  const varying = columns.filter(({ variation }) => variation !== "fixed").map(({ name }) => name);
  const keys = columns
    .filter(({ name, variation }) => isAmong(name, varying) && variation !== "random" && name !== "")
    .map(({ name, table }) => (table ? `${quoteName(table)}.${quoteName(name)}` : quoteName(name)));
  const listOf = (names: readonly string[]) => names.map((name) => `lower(${quoteString(name)})`).join(", ");
  const tests = varying.length === 0 ? [] : [`lower(c) NOT IN (${listOf(varying)})`];
  if (isKnown) tests.push(`lower(c) IN (${listOf(read)})`);
  const fixed = tests.length === 0 ? "*" : `lambda c: ${tests.join(" AND ")}`;
  if (!columns.every(({ name }) => isAmong(name, varying)))
    keys.unshift(`CAST(hash(*COLUMNS(${fixed})) >> 1 AS BIGINT)`);
  return keys.length > 1 ? packed(keys) : `coalesce(${keys[0] ?? 0})`;
}

/** Returns the SQL of one key that sorts like several. */
export function packed(keys: readonly string[]): string {
  return `struct_pack(${keys.map((key, index) => `key${index} := ${key}`).join(", ")})`;
}

/**
 * Returns the names by which a SELECT may read the columns of its FROM clause, or undefined if it has a star. The name of a
 * table is among them only if it may stand for a whole row.
 */
export function namesReadBy(select: SelectTree): string[] | undefined {
  const nodes = findAll({ ...select, from_table: null, cte_map: null }, isExpression);
  if (nodes.some((node) => /^(STAR|POSITIONAL_REFERENCE)$/.test(node.class))) return undefined;
  const tables = findAll(select.from_table, (node): node is { alias: string; table_name?: string } => "sample" in node);
  const tableNames = tables.map(({ alias, table_name: name = "" }) => alias || name);
  const paths = nodes.map(({ column_names: path = [] }) => path);
  // Without its table, `o.total` has only the column. But `o` may also be a struct.
  const qualified = paths.filter(([first, second]) => second !== undefined && isAmong(first, tableNames));
  return [...new Set(paths.flatMap((path) => (qualified.includes(path) ? path.slice(1) : path)))];
}

function isAmong(name: string | undefined, names: readonly string[]): boolean {
  return names.some((other) => sameName(name, other));
}
