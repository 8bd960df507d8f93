/** Has DuckDB optimize a query, and converts the result to a logical plan. */

import { VolleyError } from "volley";
import { INPUT_POSITION } from "../base/sql-text.js";
import { buildPlan, buildWholeQuery } from "../logical/build-plan.js";
import { type NameGenerator, NoOperator, PlanBuilder } from "../logical/builder.js";
import type { LogicalPlan } from "../logical/nodes.js";
import { findAll, isExpression, type QueryTree, rewrite } from "../logical/syntax-tree.js";
import type { Parameters } from "../types/parameters.js";
import type { Analyzer } from "./analyzer.js";
import { withConstants } from "./bound-plan.js";
import { isolateDraws } from "./isolate-draws.js";
import { filtersWithFunctions, needsBinding, pinFunctionFilters } from "./pin-function-filters.js";
import { withSaltedUuids } from "./unique-ids.js";

export interface QueryToOptimize {
  /** A query that is known to bind. */
  readonly sql: string;
  readonly parameters: Parameters;
  /** The number of columns. */
  readonly width: number;
  readonly names: NameGenerator;
  readonly columnsOfTable: (table: number) => readonly string[];
  /** Whether it calls a JavaScript function. */
  readonly callsFunctions?: boolean;
  /** Whether it calls `rand(seed)`. */
  readonly draws?: boolean;
}

export async function optimize(analyzer: Analyzer, query: QueryToOptimize): Promise<LogicalPlan> {
  const { width, names, columnsOfTable } = query;
  const { sql: pinned, parameters } = await withPinnedFilters(analyzer, query);
  const sql = query.draws ? await isolateDraws(analyzer, pinned) : pinned;
  let builder = new PlanBuilder(names, analyzer.functions);
  let plan: LogicalPlan;
  try {
    plan = buildPlan(
      await withSaltedUuids(analyzer, withPositionMacro(await exportPlan(analyzer, sql, parameters))),
      width,
      builder,
    );
  } catch (error) {
    const isNotExported = isExportFailure(error);
    if (!isNotExported && !(error instanceof NoOperator)) throw error;
    const reason = isNotExported ? "a query whose plan DuckDB cannot export" : `a query with ${error.message}`;
    builder = new PlanBuilder(names, analyzer.functions);
    const tree = await withSaltedUuids(analyzer, await withExportedConstants(analyzer, sql, parameters));
    plan = buildWholeQuery(tree, width, builder, { reason, columnsOfTable });
  }
  await builder.printAll((trees) => analyzer.print(trees));
  return plan;
}

/** An exported plan names the catalog of the driver's function, which is not that of the tasks' macro. */
function withPositionMacro(tree: QueryTree): QueryTree {
  const isPosition = (node: object): node is object => isExpression(node) && node.function_name === INPUT_POSITION;
  if (findAll(tree, isPosition).length === 0) return tree;
  const unqualified = { catalog: "", schema: "", qualified_name: { path: [INPUT_POSITION] } };
  return rewrite(tree, (node) => (isPosition(node) ? Object.assign({}, node, unqualified) : undefined));
}

function isExportFailure(error: unknown): error is VolleyError {
  return VolleyError.is(error, "SQL_UNSUPPORTED") || VolleyError.is(error, "SQL_PARSE");
}

async function withPinnedFilters(analyzer: Analyzer, { sql, parameters, callsFunctions }: QueryToOptimize) {
  if (!callsFunctions) return { sql, parameters };
  const tree = await analyzer.parse(sql);
  const filters = filtersWithFunctions(tree);
  if (filters.length === 0) return { sql, parameters };
  if (filters.some(needsBinding)) {
    try {
      const bound = await exportPlan(analyzer, sql, parameters, false);
      // The plan has the values of the parameters.
      return { sql: await pinFunctionFilters(analyzer, bound, true), parameters: { values: {}, types: {} } };
    } catch (error) {
      if (!isExportFailure(error)) throw error;
      throw new VolleyError(
        "SQL_UNSUPPORTED",
        "A JavaScript function in a filter of this query could get rows from before a join or a grouping. " +
          "To prevent that, call it in the WHERE of an outer query.",
      );
    }
  }
  return { sql: await pinFunctionFilters(analyzer, tree, false), parameters };
}

async function exportPlan(
  analyzer: Analyzer,
  sql: string,
  parameters: Parameters,
  optimizes = true,
): Promise<QueryTree> {
  const [row] = await analyzer.query(`EXPLAIN (SQL) ${sql}`, parameters, optimizes);
  // DuckDB cuts SQL text at a NUL character, which a string constant in the plan may contain.
  return analyzer.parse(String(row?.at(-1)).replaceAll("\0", "' || chr(0) || '"));
}

/** Parses a query, and replaces each parameter with the typed constant that DuckDB exports for its value. */
async function withExportedConstants(analyzer: Analyzer, sql: string, parameters: Parameters): Promise<QueryTree> {
  const tree = await analyzer.parse(sql);
  const names = Object.keys(parameters.values);
  if (names.length === 0) return tree;
  const exported = await exportPlan(analyzer, `SELECT ${names.map((name) => `$${name}`).join(", ")}`, parameters);
  return withConstants(tree, names, exported);
}
