/**
 * The draws of `rand(seed)` depend on the positions of the rows, so nothing that follows may change which rows reach it, or
 * in which task. Each SELECT that draws is therefore followed by `OFFSET 0`. DuckDB moves no filter or join below that, and
 * the planner ends a stage there.
 */

import { isSelect, ownExpressions, rewrite, rewriteChildren, type SelectTree } from "../logical/syntax-tree.js";
import type { Analyzer } from "./analyzer.js";

/** `positionFunction` begins the name of the function that numbers the rows. */
export async function isolateDraws(analyzer: Analyzer, sql: string, positionFunction: string): Promise<string> {
  if (!sql.includes(positionFunction)) return sql;
  const template = (await analyzer.parse("FROM (SELECT 1) OFFSET 0")) as SelectTree;
  const isolate = (node: object): SelectTree | undefined => {
    if (!isSelect(node) || !callsDirectly(node, positionFunction)) return undefined;
    return rewriteChildren(template, (part) => (isSelect(part) ? rewriteChildren(node, isolate) : undefined));
  };
  const [isolated = ""] = await analyzer.print([rewrite(await analyzer.parse(sql), isolate)]);
  return isolated;
}

function callsDirectly(select: SelectTree, name: string): boolean {
  return ownExpressions(select).some(({ function_name }) => function_name?.startsWith(name));
}
