/** Answers a scan from the row counts in a table's metadata, if it reads no column that the files store. */

import type { DataFile } from "volley/formats";
import { selectList } from "../base/sql-text.js";
import type { FileScanSpec, SplitPart } from "./file-scan.js";
import { partitionValue } from "./scan-query.js";

/** Returns undefined if the files have to be read. */
export function countedQuery({ selected }: FileScanSpec, parts: readonly SplitPart[]): string | undefined {
  const files: DataFile[] = parts.map(({ file }) => file);
  if (parts.length === 0 || selected.some(({ isStored, isUnused }) => isStored && isUnused !== true)) return undefined;
  if (parts.some(({ run }) => run !== undefined) || !files.every(({ rowCount }) => Number.isSafeInteger(rowCount)))
    return undefined;
  const items = selected.map(
    ({ alias, column, isStored }) =>
      `${isStored ? `CAST(NULL AS ${column.type.sql})` : partitionValue(files, column)} AS ${alias}`,
  );
  const counts = files.map(({ rowCount }, index) => `(${index}, ${rowCount})`).join(", ");
  return `SELECT ${selectList(items)} FROM (VALUES ${counts}) AS files(file_index, row_count), range(row_count)`;
}
