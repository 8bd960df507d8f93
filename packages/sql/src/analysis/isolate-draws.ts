/**
 * The draws of `rand(seed)` depend on the positions of the rows, so nothing that follows may change which rows reach it, or
 * in which task. Each SELECT that draws is therefore followed by `OFFSET 0`. DuckDB moves no filter or join below that, and
 * the planner ends a stage there.
 */

import { ROW_POSITION } from "../base/sql-text.js";
import { isSelect, ownExpressions, rewrite, rewriteChildren, type SelectTree } from "../logical/syntax-tree.js";
import type { Analyzer } from "./analyzer.js";

export async function isolateDraws(analyzer: Analyzer, sql: string): Promise<string> {
  const template = (await analyzer.parse("FROM (SELECT 1) OFFSET 0")) as SelectTree;
  const isolate = (node: object): SelectTree | undefined => {
    if (!isSelect(node) || !draws(node)) return undefined;
    return rewriteChildren(template, (part) => (isSelect(part) ? rewriteChildren(node, isolate) : undefined));
  };
  const [isolated = ""] = await analyzer.print([rewrite(await analyzer.parse(sql), isolate)]);
  return isolated;
}

function draws(select: SelectTree): boolean {
  return ownExpressions(select).some(({ function_name }) => function_name?.startsWith(ROW_POSITION));
}
