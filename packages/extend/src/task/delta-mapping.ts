import { VolleyError } from "@volley/engine/lib/errors.js";
import type { DeltaField } from "@volley/engine/rdd/delta-snapshot.js";

/**
 * Throws FILE_DAMAGED if the writer of a data file and the table's log disagree on whether columns are mapped. Its columns
 * would otherwise be taken for ones that were added later, and read as null.
 *
 * @example requireColumnMapping(file.path, snapshot.columns, ["col-1", "col-2"])
 */
export function requireColumnMapping(
  path: string,
  columns: readonly DeltaField[],
  storedNames: readonly string[],
): void {
  const names = new Set(storedNames.map((name) => name.toLowerCase()));
  const has = (name: string | undefined) => name !== undefined && names.has(name.toLowerCase());
  const missing = columns.filter(({ id, physicalName }) => id === undefined && !has(physicalName));
  // One column alone may have been dropped and added again, so that the file has its predecessor under that name.
  const isUnmapped = ({ name }: DeltaField) => missing.length === columns.length && has(name);
  const column = missing.find((each) => has(each.unusedPhysicalName) || isUnmapped(each));
  if (column === undefined) return;
  throw new VolleyError(
    "FILE_DAMAGED",
    `${path} does not follow the column mapping of its Delta table: it stores the column "${column.name}" as ` +
      `"${column.unusedPhysicalName ?? column.name}", not as "${column.physicalName}"`,
    { details: { path } },
  );
}
