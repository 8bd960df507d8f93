/** The table of `session.read.iceberg`. */

import { type IcebergOptions, VolleyError } from "volley";
import { readIcebergSnapshot, type TableType } from "volley/formats";
import { collectStep } from "volley/internal";
import { scanSnapshot, snapshotOfAction } from "./snapshot-table.js";
import type { Action, Table } from "./table.js";

export async function icebergTable(name: string, options: IcebergOptions, action: Action): Promise<Table> {
  const { context, site, signal } = action;
  const read = () =>
    readIcebergSnapshot(context, name, { ...options, withStatistics: true, signal }, (rdd) =>
      site.attribute(() => collectStep(rdd, signal)),
    );
  const snapshot = await snapshotOfAction(action, ["iceberg", name, options], read);
  requireDistinctNames(name, { kind: "struct", fields: snapshot.columns });
  return (await scanSnapshot(snapshot, action)).table;
}

/** Iceberg's names are case-sensitive, and those of SQL are not. */
function requireDistinctNames(table: string, type: TableType): void {
  if (type.kind === "array") requireDistinctNames(table, type.element);
  if (type.kind === "map") {
    for (const part of [type.key, type.value]) requireDistinctNames(table, part);
  }
  if (type.kind !== "struct") return;
  const lowerCaseToName = new Map<string, string>();
  for (const { name, type: inner } of type.fields) {
    const other = lowerCaseToName.get(name.toLowerCase());
    if (other !== undefined)
      throw new VolleyError(
        "FILE_UNSUPPORTED",
        `SQL cannot read ${table}, because the names of its columns "${other}" and "${name}" differ only in case. Use vc.icebergTable`,
      );
    lowerCaseToName.set(name.toLowerCase(), name);
    requireDistinctNames(table, inner);
  }
}
