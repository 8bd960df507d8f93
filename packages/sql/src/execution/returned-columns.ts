/** Tells a scan of Parquet files what the result has of its table, since it alone sees whether a later file has more. */

import { sameName } from "../frame/columns.js";
import type { FrameColumn } from "../frame/node.js";
import type { Table, TableScan } from "../sources/table.js";
import type { Field } from "../types/sql-type.js";

/** A column of the result of a query. */
export type ResultColumn = Pick<FrameColumn, "name" | "isPlaced"> & Pick<Field, "type">;

export function withReturnedColumns(scan: TableScan, table: Table, result: readonly ResultColumn[]): TableScan {
  const { input } = scan;
  if (input?.reader.kind !== "files" || input.reader.layout.format !== "parquet") return scan;
  const found = table.columns.map(({ name }) => result.find((column) => sameName(column.name, name)));
  const isWhole = found.every((column) => column !== undefined && column.isPlaced !== true);
  const columns = table.columns
    .filter(({ type }, index) => found[index]?.type.sql === type.sql)
    .map(({ name }) => name);
  return { ...scan, input: { ...input, reader: { ...input.reader, returned: { isWhole, columns } } } };
}
