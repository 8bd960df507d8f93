/** The parts of a row that an upsert can set or leave as they are: the columns, and the fields of structs at any depth. */

import type { TableField } from "../table/table-snapshot.js";

export interface UpsertPart {
  readonly field: TableField;
  /** The index of the struct that has it, unless it is a column. That index is less than its own. */
  readonly parent: number | undefined;
}

/**
 * Lists the columns first, so that each keeps its index. A list or a map is set as a whole.
 *
 * @internal
 */
export function upsertParts(columns: readonly TableField[]): UpsertPart[] {
  const parts: UpsertPart[] = columns.map((field) => ({ field, parent: undefined }));
  // The loop also visits the parts that it adds.
  for (const [parent, { field }] of parts.entries()) {
    if (field.type.kind === "struct") parts.push(...field.type.fields.map((child) => ({ field: child, parent })));
  }
  return parts;
}
