/** Derives the columns of a table from a zod schema. */

import { VolleyError } from "volley";
import { childPath, requireStorable, typeOfSchema, type ValueType, type ZodSchema } from "volley/schema";
import type { TableColumn } from "./sql-type.js";
import { sqlTypeOf } from "./value-types.js";

/** A zod schema of rows, and the columns that store its output. */
export interface ZodColumns {
  readonly schema: ZodSchema;
  readonly columns: readonly TableColumn[];
}

/** @throws INVALID_ARGUMENT, with the name of the field, for a type that SQL cannot store */
export function zodColumns(schema: ZodSchema, method: string): ZodColumns {
  const row = typeOfSchema(schema, "out");
  if (row.kind !== "struct" || row.isTuple === true || row.fields.length === 0) {
    const problem = "the schema must be an object with fields, such as z.object({ id: z.number() })";
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `${method}: ${problem}. After a transform of the row, add .pipe(z.object(...))`,
    );
  }
  requireStorable(method, row, { name: "SQL", holds: "columns", hasJson: true });
  requireFixedType(row, "", method);
  return {
    schema,
    columns: row.fields.map(({ name, type }) => ({ name, type: sqlTypeOf(type, name), declared: type })),
  };
}

/** A query is planned before any row is read, so unlike a writer it cannot complete a type from the first rows. */
function requireFixedType(type: ValueType, path: string, method: string): void {
  const reject = (problem: string) => {
    const subject = path === "" ? "the rows" : `field ${JSON.stringify(path)}`;
    return new VolleyError("INVALID_ARGUMENT", `${method}: SQL cannot store ${subject}, because ${problem}`);
  };
  if (type.kind === "unknown" && type.isJson === true) return;
  if (type.kind === "unknown" && type.alternatives !== undefined)
    throw reject(
      "it is a union of different shapes. Describe it with one type, such as an object with optional fields",
    );
  if (type.kind === "unknown")
    throw reject("the schema does not state one type for it. After a transform, state it as in .pipe(z.number())");
  if (type.kind === "list") requireFixedType(type.item, `${path}[]`, method);
  if (type.kind === "map") {
    requireFixedType(type.key, `${path}[].key`, method);
    requireFixedType(type.value, `${path}[].value`, method);
  }
  if (type.kind !== "struct") return;
  if (type.otherFields === "kept") throw reject("the schema keeps fields that it does not list. Use z.object");
  const names = new Set<string>();
  for (const field of type.fields) {
    const name = field.name.toLowerCase();
    if (name === "" || name.includes("\0") || names.has(name))
      throw reject(`${JSON.stringify(field.name)} is not a distinct name. SQL names are not case-sensitive`);
    names.add(name);
    requireFixedType(field.type, childPath(path, field.name), method);
  }
}

/** Returns the declared type of a list's elements, or of a map's values. */
export function declaredItem(list: ValueType | undefined): ValueType | undefined {
  if (list?.kind === "map") return list.value;
  return list?.kind === "list" ? list.item : undefined;
}

/** Returns the declared type of a struct's field. */
export function declaredField(struct: ValueType | undefined, name: string): ValueType | undefined {
  return struct?.kind === "struct" ? struct.fields.find((field) => field.name === name)?.type : undefined;
}
