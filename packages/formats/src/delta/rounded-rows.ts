/** Keeps a save from storing values that were rounded on their way into JavaScript. See rounded-columns.ts in `volley/schema`. */

import type { RDD } from "volley";
import { postEvent } from "volley/extend";
import { containsKind, type Field, type RoundedTarget, roundedColumnProblem } from "volley/schema";
import type { TableType } from "../table/table-snapshot.js";
import { typeName } from "../table/table-types.js";
import { readsOfTable } from "./conflicts.js";
import type { DeltaPlan } from "./plan-table.js";

export type WrittenColumn = RoundedTarget["columns"][number];

/** Returns those columns of a file that can hold a rounded decimal. */
export function roundableColumns(columns: readonly Field[]): WrittenColumn[] {
  return columns.filter(({ type }) => containsKind(type, "decimal")).map(({ name }) => ({ name, type: "decimal" }));
}

/** Call it after the rows have been computed, and before the commit. */
async function refuseRoundedRows(rows: RDD<unknown>, target: RoundedTarget): Promise<void> {
  const message = await roundedColumnProblem(rows, target);
  if (message !== undefined) postEvent(rows.context, { kind: "warning", code: "ROUNDED_COLUMN_SAVED", message });
}

/** Like `refuseRoundedRows`, for a save of files that deletes those of the listings `replaced`. */
export function refuseRoundedFiles(
  rows: RDD<unknown>,
  method: string,
  replaced: readonly unknown[],
  columns: readonly WrittenColumn[] = [],
): Promise<void> {
  return refuseRoundedRows(rows, {
    method,
    columns,
    replaces: ({ listings }) => listings.some((listing) => replaced.includes(listing)),
  });
}

/** Like `refuseRoundedRows`, for an overwrite of a Delta table or an upsert with a `key`. */
export function refuseRoundedDeltaRows(rows: RDD<unknown>, plan: DeltaPlan, key?: readonly string[]): Promise<void> {
  const { call, table } = plan.target;
  return refuseRoundedRows(rows, {
    method: call.site.operator,
    columns: plan.definition.columns.map(({ name, type }) => ({ name, type: scalarNames(type).join() })),
    key,
    replaces: async ({ listings }) => (await readsOfTable(table.path, listings)).length > 0,
  });
}

function scalarNames(type: TableType): string[] {
  if (type.kind === "array") return scalarNames(type.element);
  if (type.kind === "map") return [type.key, type.value].flatMap(scalarNames);
  return type.kind === "struct" ? type.fields.flatMap((field) => scalarNames(field.type)) : [typeName(type)];
}
