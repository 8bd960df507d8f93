import { quoteName } from "../base/sql-text.js";
import { requireNames } from "./arguments.js";

/** The name of a view or a column, for a template. See `identifier`. */
export class Identifier {
  /** @internal */
  readonly sql: string;

  /** @internal */
  constructor(parts: readonly string[]) {
    // The spaces keep two adjacent names from becoming one.
    this.sql = ` ${parts.map(quoteName).join(".")} `;
  }
}

/**
 * Marks a string as a name, where the tags `sql` and `expr` would take it as a value. It is quoted, so it can have any
 * characters and cannot inject SQL. Several parts make a qualified name.
 *
 * @example session.sql`select ${identifier("country")} from ${identifier("orders")}`
 * @see Spark's IDENTIFIER clause
 */
export function identifier(...parts: [string, ...string[]]): Identifier {
  requireNames(parts, "identifier", 1);
  return new Identifier(parts);
}
