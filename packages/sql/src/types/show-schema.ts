import { withText } from "./changed-values.js";
import type { Field } from "./sql-type.js";

/** A longer schema would bury the rest of a message. */
const SHOWN_COLUMNS_MAX = 30;

/** Returns a schema of type names that the user can paste. Of very many columns, it has those that are `isEssential`. */
export function showSchema(columns: readonly Field[], isEssential: (column: Field) => boolean): string {
  const shown = columns.length > SHOWN_COLUMNS_MAX ? columns.filter(isEssential) : columns;
  const entries = shown.map(({ name, type }) => {
    const { sql } = withText(type, ({ id }) => id === "SQLNULL");
    return `${JSON.stringify(name)}: ${JSON.stringify(sql)}`;
  });
  return `{ ${entries.join(", ")}${shown === columns ? "" : ", ..."} }`;
}
