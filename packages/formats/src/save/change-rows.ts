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
export function upsertRow(format: ChangeFormat, given: unknown): Record<string, unknown> {
  if (format.isTable) return rowOfTableChange(format, given as TableChange);
  const row = { ...requireRecord(validated(format.schema, given), "") };
  for (const name of format.key) requireKey(row, name);
  requireSequence(row, format.sequenceBy);
  return row;
}

/** A change of `toTable` has its key beside its value, and a deletion has only the key. */
function rowOfTableChange({ key, sequenceBy, schema }: ChangeFormat, change: TableChange): Record<string, unknown> {
  const parts = keyColumns(key, withJsonResults(change.key));
  const columns = Object.fromEntries(Object.entries(parts).map(([name, part]) => [name, parseKey(schema, name, part)]));
  let stored: unknown = change.value;
  // Spreading an instance would lose its `toJSON`.
  if (isRecord(stored) && "toJSON" in stored) stored = withJsonResults(stored);
  if (isRecord(stored)) stored = { ...parts, ...stored };
  const isDeletion = change.value === null;
  const row = isDeletion ? columns : { ...columns, ...requireRecord(validated(schema, stored), "") };
  for (const name of key) requireKeyOfTable(row, name, fieldOf(columns, name) ?? null, key, change);
  requireSequence(row, sequenceBy);
  for (const name of change.undefinedFields ?? []) {
    if (schema !== undefined && fieldSchema(schema, name) !== undefined) row[name] = undefined;
  }
  const ofValue = change.wasDeleted ? "replace" : "update";
  return { ...row, [CHANGE_FIELD]: isDeletion ? "delete" : ofValue };
}

function requireKey(row: Record<string, unknown>, name: string): unknown {
  const value = fieldOf(row, name) ?? null;
  if (value === null) throw unsavableRow(`its key "${name}" is null or missing`);
  return value;
}

/** The row must agree with `part`, its key in the table. A later deletion has only that key, and would otherwise miss the row. */
function requireKeyOfTable(
  row: Record<string, unknown>,
  name: string,
  part: unknown,
  key: readonly string[],
  change: TableChange,
): void {
  if (part === null)
    throw unsavableRow(
      `the table's key ${showValue(change.key)} does not have a value for each of the columns ${key.join(", ")}. ` +
        "Return an object with those fields, or an array in their order, from the key function of toTable",
    );
  const value = requireKey(row, name);
  if (!keysEqual(value, part) && (typeof part === "object" || String(value) !== String(part)))
    throw unsavableRow(`its "${name}" is ${showValue(value)}, but its key in the table is ${showValue(change.key)}`);
}

function requireSequence(row: Record<string, unknown>, sequenceBy: string | undefined): void {
  if (sequenceBy !== undefined && Number.isNaN(fieldOf(row, sequenceBy) ?? Number.NaN))
    throw unsavableRow(`it has no value, or NaN, for "${sequenceBy}", which sequenceBy names`);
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
