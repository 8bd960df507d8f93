/** DuckDB takes about 10 ms to plan the checked conversion of one column of text, so the columns of a wide file share one. */

import { GENERATED_PREFIX } from "../base/sql-text.js";
import type { Reader, SelectedColumn, StagedFile } from "./file-scan.js";
import { convertedList, type ScalarConversion } from "./text-conversions.js";

/** A table with more columns tells its scans which of them the query uses. */
export const NARROW_COLUMNS_MAX = 32;
/** With this much text for each column, its own conversion pays for its plan, because that builds no lists. */
const BYTES_PER_OWN_CONVERSION = 4 * 2 ** 20;
const OWN_CONVERSIONS_MAX = 300;

/** Returns the items of a select list, each a list of converted columns, and the SQL that reads each column from them. */
export function sharedConversions(
  selected: readonly SelectedColumn[],
  { scalars }: Reader,
  files: readonly StagedFile[],
): { items: string[]; elements: Map<string, string> } {
  const elements = new Map<string, string>();
  if (scalars === undefined || selected.length <= NARROW_COLUMNS_MAX) return { items: [], elements };
  const typeToColumns = new Map<string, Map<string, ScalarConversion>>();
  for (const { column, isStored, isUnused } of selected) {
    const scalar = isStored ? scalars.get(column.name) : undefined;
    if (scalar === undefined) continue;
    if (isUnused) elements.set(column.name, "NULL");
    else typeToColumns.set(scalar.type.sql, (typeToColumns.get(scalar.type.sql) ?? new Map()).set(column.name, scalar));
  }
  const used = [...typeToColumns.values()].reduce((count, { size }) => count + size, 0);
  const bytes = files.reduce((sum, { part }) => sum + part.length, 0);
  if (used <= NARROW_COLUMNS_MAX || (used <= OWN_CONVERSIONS_MAX && bytes > used * BYTES_PER_OWN_CONVERSION))
    return { items: [], elements };
  const items = Array.from(typeToColumns.values(), (columns, index) => {
    const list = `${GENERATED_PREFIX}list${index}`;
    for (const [at, name] of [...columns.keys()].entries()) elements.set(name, `${list}[${at + 1}]`);
    return `${convertedList([...columns])} AS ${list}`;
  });
  return { items, elements };
}
