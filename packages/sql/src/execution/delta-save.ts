/** Saves the result of a query to a Delta table. */

import type { DeltaCommit, RDD } from "volley";
import type { DeltaFileLayout, DeltaTransaction, TableField } from "volley/formats";
import { type DeltaPiece, saveDeltaPieces } from "../task/delta-output.js";
import { deltaFieldsOf } from "../types/delta-types.js";
import type { BoundQuery } from "./bound-query.js";
import { fileColumns, nullOf, partitionNames, tableValue } from "./delta-values.js";
import { isSameName } from "./saved-columns.js";

/** Implements `DataFrameWriter.delta`. */
export async function saveToDelta(query: BoundQuery, transaction: DeltaTransaction): Promise<DeltaCommit> {
  if (!(await transaction.begin())) return transaction.commit();
  const layout = transaction.layoutFor(deltaFieldsOf(query.columns));
  const reason = layout.partitionColumns.length > 0 ? query.reasonToKeepOrder() : undefined;
  return writeFiles(
    query,
    transaction,
    layout,
    (column) => convertedColumn(query, column) ?? nullOf(column.type),
    reason,
  );
}

/** Returns the query's column of the same name in the table's type, or undefined if it has none. */
export function convertedColumn({ columns }: BoundQuery, { name, type }: TableField): string | undefined {
  const index = columns.findIndex((column) => isSameName(column.name, name));
  return index < 0 ? undefined : tableValue(`fragment.c${index}`, columns[index]!.type, type, name);
}

/** Writes the rows and commits. `reason` is why the query must be distributed. */
export function writeFiles(
  query: BoundQuery,
  transaction: DeltaTransaction,
  layout: DeltaFileLayout,
  valueOf: (column: TableField) => string,
  reason?: string,
): Promise<DeltaCommit> {
  const output = { kind: "delta", layout, partitionBy: partitionNames(layout) } as const;
  const write = saveDeltaPieces.bind(undefined, layout, transaction.partitionOf);
  return query.run(output, fileColumns(layout, valueOf), reason, (rdd: RDD<DeltaPiece>) =>
    transaction.write(rdd, write),
  );
}
