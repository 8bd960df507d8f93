import { UUID_SALT } from "../base/sql-text.js";
import { findAll, isExpression, type QueryTree, rewrite, type SelectTree } from "../logical/syntax-tree.js";
import type { Analyzer } from "./analyzer.js";

const UUID_FUNCTIONS = new Set(["uuid", "uuidv4", "uuidv7", "gen_random_uuid"]);

/**
 * Mixes the task's salt into every generated UUID. A task seeds DuckDB, so that a retry returns the same ids, but there
 * are only 2^31 seeds: among tens of thousands of tasks, two would generate the same sequence.
 */
export async function withSaltedUuids(analyzer: Analyzer, tree: QueryTree): Promise<QueryTree> {
  const isUuid = (node: object): node is object =>
    isExpression(node) && UUID_FUNCTIONS.has(node.function_name?.toLowerCase() ?? "");
  if (findAll(tree, isUuid).length === 0) return tree;
  const salted = `CAST(xor(CAST(id AS UHUGEINT), CAST(getvariable('${UUID_SALT}') AS UHUGEINT)) AS UUID)`;
  const [template] = ((await analyzer.parse(`SELECT ${salted}`)) as SelectTree).select_list;
  return rewrite(tree, (call) => {
    if (!isExpression(call) || !isUuid(call)) return undefined;
    const isId = (node: object) => isExpression(node) && node.column_names !== undefined;
    return { ...rewrite(template, (node) => (isId(node) ? { ...call, alias: "" } : undefined)), alias: call.alias };
  });
}
