/** How the scans of RDDs and of SQL find the fields of a table in a data file. */

import { VolleyError } from "volley";
import type { DataFile, TableField, TableType } from "./table-snapshot.js";

/**
 * Throws FILE_DAMAGED if the writer of a data file and the table's log disagree on whether columns are mapped. Its columns
 * would otherwise be taken for ones that were added later, and read as null.
 *
 * @example requireColumnMapping(file.path, snapshot.columns, ["col-1", "col-2"])
 */
export function requireColumnMapping(
  path: string,
  columns: readonly TableField[],
  storedNames: readonly string[],
): void {
  const names = new Set(storedNames.map((name) => name.toLowerCase()));
  const has = (name: string | undefined) => name !== undefined && names.has(name.toLowerCase());
  const missing = columns.filter(({ id, physicalName }) => id === undefined && !has(physicalName));
  // One column alone may have been dropped and added again, so that the file has its predecessor under that name.
  const isUnmapped = ({ name }: TableField) => missing.length === columns.length && has(name);
  const column = missing.find((each) => has(each.unusedPhysicalName) || isUnmapped(each));
  if (column === undefined) return;
  throw new VolleyError(
    "FILE_DAMAGED",
    `${path} does not follow the column mapping of its Delta table: it stores the column "${column.name}" as ` +
      `"${column.unusedPhysicalName ?? column.name}", not as "${column.physicalName}"`,
    { details: { path } },
  );
}

/**
 * Returns the columns as they apply to one file: with its own defaults and, if it has no field ids, without ids. A field
 * is found by its `id`, or else by its `mappedNames`, or else by its `physicalName`.
 *
 * @throws FILE_DAMAGED if the table needs field ids that the file does not have
 * @example fieldsOfFile(file, snapshot.columns, true)
 */
export function fieldsOfFile(
  { path, defaults = {} }: DataFile,
  columns: readonly TableField[],
  hasFieldIds: boolean,
): readonly TableField[] {
  if (columns.every(({ id }) => id === undefined)) return columns;
  if (!hasFieldIds && columns.every(({ mappedNames }) => mappedNames === undefined)) {
    const message = `${path} has no field ids, but its table maps columns by id and has no name mapping`;
    throw new VolleyError("FILE_DAMAGED", message, { details: { path } });
  }
  const adaptField = (field: TableField): TableField => ({
    ...field,
    ...(field.id !== undefined && field.id in defaults && { initialDefault: defaults[field.id] }),
    id: hasFieldIds ? field.id : undefined,
    type: adapt(field.type),
  });
  const adapt = (type: TableType): TableType => {
    if (type.kind === "array") return { ...type, element: adapt(type.element) };
    if (type.kind === "map") return { ...type, key: adapt(type.key), value: adapt(type.value) };
    return type.kind === "struct" ? { ...type, fields: type.fields.map(adaptField) } : type;
  };
  return columns.map(adaptField);
}
