/** Turns the rows of a streaming batch, or the changes of a streaming table, into the rows of an upsert. Runs in tasks. */

import { keysEqual } from "volley/extend";
import { showValue } from "volley/internal";
import { describeIssue, fieldOf, fieldSchema, isRecord, withJsonResults, type ZodSchema } from "volley/schema";
import { requireRecord, unsavableRow } from "../write/row-mismatch.js";
import { validated } from "./save-task.js";

/** It is "delete", "update", or "replace" if the columns that the row lacks become null. */
export const CHANGE_FIELD = "_volley_change";

export interface ChangeFormat {
  readonly key: readonly string[];
  readonly sequenceBy: string | undefined;
  readonly schema: ZodSchema | undefined;
  /** Whether the rows are `TableChange`s. */
  readonly isTable: boolean;
}

interface TableChange {
  readonly key: unknown;
  readonly value: unknown;
  readonly wasDeleted?: true;
  readonly undefinedFields?: readonly string[];
}

/** Throws INVALID_DATA if the row does not pass the schema, or has no key. */
export function upsertRow({ key, sequenceBy, schema, isTable }: ChangeFormat, given: unknown): Record<string, unknown> {
  const change = given as TableChange;
  const isDeletion = isTable && change.value === null;
  const parts = isTable ? keyColumns(key, withJsonResults(change.key)) : {};
  const columns = Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, parseKey(schema, name, part)]));
  let stored = isTable ? change.value : given;
  // Spreading an instance would lose its `toJSON`.
  if (isTable && isRecord(stored) && "toJSON" in stored) stored = withJsonResults(stored);
  if (isTable && isRecord(stored)) stored = { ...parts, ...stored };
  const row = isDeletion ? columns : { ...columns, ...requireRecord(validated(schema, stored), "") };
  for (const name of key) {
    const value = fieldOf(row, name) ?? null;
    const part = fieldOf(columns, name) ?? null;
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
  if (sequenceBy !== undefined && Number.isNaN(fieldOf(row, sequenceBy) ?? Number.NaN))
    throw unsavableRow(`it has no value, or NaN, for "${sequenceBy}", which sequenceBy names`);
  if (!isTable) return row;
  const ofValue = change.wasDeleted ? "replace" : "update";
  for (const name of change.undefinedFields ?? []) {
    if (schema !== undefined && fieldSchema(schema, name) !== undefined) row[name] = undefined;
  }
  return { ...row, [CHANGE_FIELD]: isDeletion ? "delete" : ofValue };
}

/** A deletion has only its key, which must become the same value as in the row that it deletes. */
function parseKey(schema: ZodSchema | undefined, name: string, part: unknown): unknown {
  const result = part === null || part === undefined ? undefined : schema && fieldSchema(schema, name)?.safeParse(part);
  if (result === undefined) return part;
  if (result.success) return result.data;
  throw unsavableRow(`its key "${name}" does not pass the schema: ${describeIssue(result.error.issues, part)}`);
}

function keyColumns(key: readonly string[], given: unknown): Record<string, unknown> {
  const parts = isRecord(given) ? key.map((name) => fieldOf(given, name)) : [given].flat();
  return parts.length === key.length ? Object.fromEntries(key.map((name, at) => [name, parts[at]])) : {};
}
