/** Turns the rows of a streaming batch, or the changes of a streaming table, into the rows of an upsert. Runs in tasks. */

import { keysEqual, showValue } from "volley/extend";
import { fieldOf, isRecord, type ZodSchema } from "volley/schema";
import { requireRecord, unsavableRow } from "../write/row-mismatch.js";
import { validated } from "./save-task.js";

/** It is "delete", "update", or "replace" if the columns that the row lacks become null. */
export const CHANGE_FIELD = "_volley_change";

export interface ChangeFormat {
  readonly key: readonly string[];
  readonly schema: ZodSchema | undefined;
  /** Whether the rows are `TableChange`s. */
  readonly isTable: boolean;
}

interface TableChange {
  readonly key: unknown;
  readonly value: unknown;
  readonly wasDeleted?: true;
}

/** Returns the row that a change stores, unchecked, or nothing if it deletes its key. */
export function storedRows({ key, isTable }: ChangeFormat, row: unknown): unknown[] {
  if (!isTable) return [row];
  const change = row as TableChange;
  if (change.value === null) return [];
  return [isRecord(change.value) ? { ...keyColumns(key, change.key), ...change.value } : change.value];
}

/** Throws INVALID_DATA if the row does not pass the schema, or has no key. */
export function upsertRow(format: ChangeFormat, given: unknown): Record<string, unknown> {
  const { key, schema, isTable } = format;
  const change = given as TableChange;
  const stored = storedRows(format, given);
  const columns = isTable ? keyColumns(key, change.key) : {};
  const row = stored.length === 0 ? columns : { ...columns, ...requireRecord(validated(schema, stored[0]), "") };
  for (const name of key) {
    const [value, part] = [fieldOf(row, name) ?? null, fieldOf(columns, name) ?? null];
    if (isTable && part === null)
      throw unsavableRow(
        `the table's key ${showValue(change.key)} does not have a value for each of the columns ${key.join(", ")}. ` +
          "Return an object with those fields, or an array in their order, from the key function of toTable",
      );
    if (value === null) throw unsavableRow(`its key "${name}" is null or missing`);
    // A later deletion has only the table's key, and would miss the row.
    if (isTable && !keysEqual(value, part) && (typeof part === "object" || String(value) !== String(part)))
      throw unsavableRow(`its "${name}" is ${showValue(value)}, but its key in the table is ${showValue(change.key)}`);
  }
  if (!isTable) return row;
  const ofValue = change.wasDeleted ? "replace" : "update";
  return { ...row, [CHANGE_FIELD]: stored.length === 0 ? "delete" : ofValue };
}

function keyColumns(key: readonly string[], given: unknown): Record<string, unknown> {
  const parts = isRecord(given) ? key.map((name) => fieldOf(given, name)) : [given].flat();
  return parts.length === key.length ? Object.fromEntries(key.map((name, at) => [name, parts[at]])) : {};
}
