/** Saves the result of a query to a Delta table. */

import type { DeltaCommit, RDD } from "volley";
import {
  currentVersion,
  type DeltaPlan,
  type DeltaTarget,
  partitionOfStrings,
  planTable,
  type ReplacedFiles,
  type TableField,
  writeDelta,
} from "volley/formats";
import type { BoundQuery } from "../execution/bound-query.js";
import { isSameName } from "../execution/saved-columns.js";
import { type DeltaPiece, saveDeltaPieces } from "../task/delta-output.js";
import { deltaFieldsOf } from "../types/delta-types.js";
import { withConstraints } from "./constraints.js";
import { fileColumns, nullOf, partitionNames, tableValue } from "./values.js";

/** Implements `DataFrameWriter.delta`. */
export async function saveToDelta(query: BoundQuery, target: DeltaTarget): Promise<DeltaCommit> {
  if (target.isDone) return currentVersion(target);
  return writeQuery(query, planTable(target, deltaFieldsOf(query.columns)));
}

/** Applies Spark's dynamic mode, which concerns only a plain overwrite of a partitioned table. */
export function withDynamicOverwrite(target: DeltaTarget, isDynamic: boolean): DeltaTarget {
  const { mode, replaceWhere, overwriteSchema, partitionBy } = target.options;
  const isPartitioned = (target.state?.partitionColumns ?? partitionBy).length > 0;
  if (!isDynamic || !isPartitioned || mode !== "overwrite" || replaceWhere !== undefined || overwriteSchema)
    return target;
  return { ...target, options: { ...target.options, mode: "overwritePartitions" } };
}

/** Writes the columns of a query to those of the same names, and commits. */
export async function writeQuery(query: BoundQuery, plan: DeltaPlan): Promise<DeltaCommit> {
  const reason = plan.layout.partitionColumns.length > 0 ? await query.reasonToKeepOrder() : undefined;
  return writeFiles(query, plan, (column) => convertedColumn(query, column) ?? nullOf(column.type), reason);
}

/** Returns the query's column of the same name in the table's type, or undefined if it has none. */
export function convertedColumn({ columns }: BoundQuery, { name, type }: TableField): string | undefined {
  const index = columns.findIndex((column) => isSameName(column.name, name));
  return index < 0 ? undefined : tableValue(`fragment.c${index}`, columns[index]!.type, type, name);
}

/** Writes the rows and commits. `reason` is why the query must be distributed. */
export async function writeFiles(
  query: BoundQuery,
  plan: DeltaPlan,
  valueOf: (column: TableField) => string,
  reason?: string,
  replaced?: ReplacedFiles,
): Promise<DeltaCommit> {
  const { layout } = plan;
  const output = { kind: "delta", layout, partitionBy: partitionNames(layout) } as const;
  const write = saveDeltaPieces.bind(undefined, layout, partitionOfStrings);
  const checked = await withConstraints({ query, valueOf }, plan);
  return checked.query.run(output, fileColumns(layout, checked.valueOf), reason, (rdd: RDD<DeltaPiece>) =>
    writeDelta(plan, rdd, write, replaced),
  );
}
