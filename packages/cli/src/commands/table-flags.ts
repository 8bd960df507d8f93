/** The flags of `volley sql` that describe one CSV table. Applied to another, they would silently drop or change its rows. */

import { VolleyError } from "volley";
import type { CsvOptions } from "volley/sql";

/** Each value is `table=value`, or bare if there is only one CSV table. */
export type TableFlags = {
  readonly [Name in "skip" | "footer" | "decimal" | "dateFormat" | "timestampFormat"]?: readonly string[] | undefined;
};

/** Returns the options of one table. The reader checks their values. */
export function optionsOfTable(flags: TableFlags, table: string, csvTables: readonly string[]): CsvOptions {
  const options: Record<string, string | number> = {};
  for (const [option, values = []] of Object.entries(flags)) {
    for (const text of values) {
      const named = csvTables.find((name) => text.startsWith(`${name}=`));
      if (named === undefined && csvTables.length > 1) {
        const examples = csvTables.map((name) => `${name}=${text}`).join(" or ");
        throw new VolleyError(
          "INVALID_ARGUMENT",
          `there are several CSV tables, so say which one has this ${option}: write ${examples}`,
        );
      }
      if (named !== undefined && named !== table) continue;
      const value = named === undefined ? text : text.slice(named.length + 1);
      options[option] = option === "skip" || option === "footer" ? Number(value) : value;
    }
  }
  return options;
}
