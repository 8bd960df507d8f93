/** Checks of the arguments that TypeScript cannot check in JavaScript programs. */

import { VolleyError } from "volley";
import { isRecord, showValue } from "volley/extend";

export function invalidArgument(method: string, expected: string, actual: unknown): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `${method} takes ${expected}, not ${showValue(actual)}`);
}

export function requireNames(names: readonly unknown[], method: string, minimum = 0): asserts names is string[] {
  if (names.length < minimum) throw new VolleyError("INVALID_ARGUMENT", `${method} takes at least one column`);
  for (const name of names) {
    if (typeof name !== "string" || name === "" || name.includes("\0"))
      throw invalidArgument(method, "names as strings", name);
  }
}

/** Returns a copy, so that later changes to the object do not change a DataFrame. */
export function copySchema(schema: unknown, method: string): Record<string, string> | undefined {
  if (schema === undefined) return undefined;
  const types = isRecord(schema) ? Object.values(schema) : [];
  if (types.length === 0 || !types.every((type) => typeof type === "string")) {
    throw invalidArgument(method, 'a schema such as { id: "integer not null" }', schema);
  }
  requireNames(Object.keys(schema as object), method);
  return { ...(schema as Record<string, string>) };
}
