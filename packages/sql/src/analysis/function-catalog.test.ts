import { expect, it } from "vitest";
import { Analyzer } from "./analyzer.js";
import { FUNCTIONS } from "./function-catalog.js";

it.each([
  ["aggregates", "function_type = 'aggregate'"],
  ["volatile", "function_type <> 'aggregate' AND stability = 'VOLATILE'"],
])("lists the %s that DuckDB has", async (kind, condition) => {
  const rows = await Analyzer.using("UTC", (analyzer) =>
    analyzer.query(`SELECT function_name FROM duckdb_functions() WHERE ${condition}`),
  );
  expect(FUNCTIONS[kind]).toEqual(new Set(rows.flat()));
});
