/** Checks of the arguments that TypeScript cannot check in JavaScript programs. */

import { VolleyError } from "volley";
import { isRecord, isZodSchema, showValue } from "volley/extend";
import type { GivenSchema } from "../sources/table.js";
import { zodColumns } from "../types/zod-columns.js";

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

/** Type names are copied, so that later changes to the object do not change a DataFrame. */
export function givenSchema(schema: unknown, method: string): GivenSchema | undefined {
  if (schema === undefined) return undefined;
  if (isZodSchema(schema)) return { kind: "zod", ...zodColumns(schema, method) };
  const types = isRecord(schema) ? Object.values(schema) : [];
  if (types.length === 0 || !types.every((type) => typeof type === "string")) {
    const expected =
      'a schema of zod 4, such as z.object({ id: z.int() }), or of type names, such as { id: "integer" }';
    throw invalidArgument(method, expected, schema);
  }
  requireNames(Object.keys(schema as object), method);
  return { kind: "names", types: { ...(schema as Record<string, string>) } };
}
