import { expect, it, vi } from "vitest";
import { VolleyError } from "volley";
import { NameGenerator } from "../logical/builder.js";
import { Analyzer } from "./analyzer.js";
import { optimize, type QueryToOptimize } from "./optimize.js";
import { FUNCTION_PREFIX } from "./pin-function-filters.js";

const JOIN = "SELECT i FROM range(4) a(i) JOIN range(4) b(j) ON i = j";

/** Plans a query as if DuckDB could export no plan. */
function planWithoutExport(sql: string) {
  const query: QueryToOptimize = {
    sql,
    parameters: { values: {}, types: {} },
    width: 1,
    names: new NameGenerator(),
    columnsOfTable: () => [],
    callsFunctions: true,
  };
  return Analyzer.using("UTC", async (analyzer) => {
    const run = analyzer.query.bind(analyzer);
    const spy = vi
      .spyOn(analyzer, "query")
      .mockImplementation((text, ...rest) =>
        text.startsWith("EXPLAIN")
          ? Promise.reject(new VolleyError("SQL_UNSUPPORTED", "no export"))
          : run(text, ...rest),
      );
    return optimize(analyzer, query).finally(() => spy.mockRestore());
  });
}

it("refuses a function in a filter that it cannot pin above a join, but not in an outer query", async () => {
  const filter = `WHERE ${FUNCTION_PREFIX}1_(i)`;
  await expect(planWithoutExport(`${JOIN} ${filter}`)).rejects.toThrow("in the WHERE of an outer query");
  expect(JSON.stringify(await planWithoutExport(`FROM (${JOIN}) ${filter}`))).toContain("keep");
});
