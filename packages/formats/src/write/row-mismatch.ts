import { VolleyError } from "volley";
import { describeValueAt } from "volley/internal";
import { childPath, isRecord } from "volley/schema";

export const LONE_SURROGATE = "UTF-8 cannot represent its lone surrogate. Replace it with toWellFormed()";

/** The INVALID_DATA error of a row that cannot be saved. */
export function rowMismatch(path: string, value: unknown, problem: string): VolleyError {
  return unsavableRow(`${describeValueAt(path, value)}: ${problem}`);
}

export function unsavableRow(reason: string): VolleyError {
  return new VolleyError("INVALID_DATA", `cannot save a row: ${reason}`);
}

/** Requires an object that has no fields except `names`, because the others would be lost. */
export function requireFields(value: unknown, names: ReadonlySet<string>, path: string): Record<string, unknown> {
  const record = requireRecord(value, path);
  for (const name of Object.keys(record)) {
    if (names.has(name) || record[name] === undefined) continue;
    const problem = "the first rows do not have this field. Pass a schema that lists all fields";
    throw rowMismatch(childPath(path, name), record[name], problem);
  }
  return record;
}

export function requireRecord(value: unknown, path: string): Record<string, unknown> {
  if (isRecord(value)) return value;
  throw rowMismatch(
    path,
    value,
    path === "" ? "expected an object. Map the rows to objects first" : "expected an object",
  );
}
