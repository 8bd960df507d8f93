/** Keeps a save from storing values that were rounded on the way. See rounded-columns.ts in `volley/schema`. */

import type { RDD } from "volley";
import { postEvent } from "volley/extend";
import { lineageOf, nodeOf } from "volley/internal";
import { roundedColumnProblem } from "volley/schema";
import type { SaveToPostgresOptions } from "./options.js";
import type { SavePlan } from "./save-task.js";

const sourceToTable = new WeakMap<object, string>();

/** `table` is the name that the catalog has for it. */
export function declareTable(rows: RDD<unknown>, url: string, table: string): void {
  for (const node of lineageOf(nodeOf(rows))) sourceToTable.set(node, `${url} ${table}`);
}

/** Call it after the rows have been staged, and before the commit. */
export async function refuseRoundedRows(
  rows: RDD<unknown>,
  { target, key }: SavePlan,
  { url, mode = "append" }: SaveToPostgresOptions,
  method: string,
): Promise<void> {
  const message = await roundedColumnProblem(rows, {
    method,
    columns: target.columns,
    key,
    replaces: ({ source }) => mode !== "append" && sourceToTable.get(source) === `${url} ${target.name}`,
  });
  if (message !== undefined) postEvent(rows.context, { kind: "warning", code: "ROUNDED_COLUMN_SAVED", message });
}
