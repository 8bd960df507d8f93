import { VolleyError } from "volley";
import { quoteName } from "../base/sql-text.js";
import { requireNames } from "./arguments.js";

/** The name of a view or a column, for a template. See `identifier`. */
export class Identifier {
  /** @internal */
  readonly sql: string;
  /** @internal */
  readonly parts: readonly string[];

  /** @internal */
  constructor(parts: readonly string[]) {
    this.parts = parts;
    // The spaces keep two adjacent names from becoming one.
    this.sql = ` ${parts.map(quoteName).join(".")} `;
  }
}

/** Quotes mean nothing inside a comment, so a name in one could end it. `parts` is the text around the values. */
export function requireInertNames(parts: readonly string[], values: readonly unknown[], method: string): void {
  for (const [index, value] of values.entries()) {
    if (!(value instanceof Identifier)) continue;
    const before = parts.slice(0, index + 1).join(" ");
    const endsLine = /--[^\r\n]*$/.test(before) && /[\r\n]/.test(value.sql);
    if (endsLine || (before.includes("/*") && /\/\*|\*\//.test(value.sql)))
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `${method}: the name${value.sql}could end a comment. Remove the comment`,
      );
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
