/** Finds the expressions whose values differ between two runs on the same input. */

import { type ExpressionTree, readsClock } from "../logical/syntax-tree.js";
import { FUNCTION_PREFIX } from "./pin-function-filters.js";

/** Whether an expression itself reads the clock or draws random numbers. `volatile` has the names of DuckDB's volatile functions. */
export function varies(node: ExpressionTree, volatile: ReadonlySet<string>) {
  return readsClock(node) || isRandom(node, volatile);
}

/** Whether a node calls a function of DuckDB whose results differ even within one query. */
export function isRandom(node: ExpressionTree, volatile: ReadonlySet<string>): boolean {
  const name = node.function_name?.toLowerCase() ?? "";
  return volatile.has(name) && name !== "error" && !name.startsWith(FUNCTION_PREFIX);
}
