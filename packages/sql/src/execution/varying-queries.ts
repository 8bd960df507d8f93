/** Finds the queries whose rows differ between two runs on the same input. */

import { FUNCTION_PREFIX } from "../analysis/pin-function-filters.js";
import { type ExpressionTree, findAll, isExpression, readsClock } from "../logical/syntax-tree.js";

/** `volatile` has the names of DuckDB's volatile functions. */
export function variesBetweenRuns(tree: object, volatile: ReadonlySet<string>): boolean {
  return (
    findAll(tree, isExpression).some((node) => varies(node, volatile)) || findAll(tree, samplesWithoutSeed).length > 0
  );
}

/** Whether an expression itself reads the clock or draws random numbers. */
export function varies(node: ExpressionTree, volatile: ReadonlySet<string>) {
  return readsClock(node) || isRandom(node, volatile);
}

/** Whether a node calls a function of DuckDB whose results differ even within one query. */
export function isRandom(node: ExpressionTree, volatile: ReadonlySet<string>): boolean {
  const name = node.function_name?.toLowerCase() ?? "";
  return volatile.has(name) && name !== "error" && !name.startsWith(FUNCTION_PREFIX);
}

function samplesWithoutSeed(node: object): node is object {
  const { sample } = node as { sample?: { seed?: number } | null };
  return typeof sample === "object" && sample !== null && !(Number(sample.seed) >= 0);
}
