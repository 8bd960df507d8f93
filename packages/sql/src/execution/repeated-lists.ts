/** `posexplode` evaluates its list once for the positions and once for the elements, so both must give the same list. */

import { VolleyError } from "volley";
import type { Analyzer } from "../analysis/analyzer.js";
import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { findAll, isExpression } from "../logical/syntax-tree.js";
import { REPEATED_LIST, replaceCalls } from "../spark/placeholders.js";
import { isRandom } from "./varying-queries.js";

/**
 * Returns the query without its `REPEATED_LIST` placeholders. Only the user knows whether a JavaScript function is random.
 *
 * @throws SQL_UNSUPPORTED
 */
export async function checkRepeatedLists(
  sql: string,
  analyzer: Analyzer,
  warn: (message: string) => void,
): Promise<string> {
  if (!sql.includes(REPEATED_LIST)) return sql;
  const lists = findAll(await analyzer.parse(sql), isExpression).filter((node) => node.function_name === REPEATED_LIST);
  const parts = findAll(lists, isExpression);
  if (parts.some((node) => isRandom(node, analyzer.functions.volatile)))
    throw new VolleyError("SQL_UNSUPPORTED", "posexplode cannot take a random list. Make it a column first");
  if (parts.some((node) => node.function_name?.startsWith(FUNCTION_PREFIX)))
    warn(
      "posexplode calls the JavaScript function in its list twice for each row, and its rows are wrong if the results differ. " +
        "Make the list a column first.",
    );
  return replaceCalls(sql, REPEATED_LIST, (list) => list);
}
