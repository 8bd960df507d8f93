/** Keeps SQL text from reaching anything but the session's views. */

import { VolleyError } from "volley";
import { withoutSecrets } from "volley/internal";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { findAll, isExpression, isTable, type QueryTree, type TableTree } from "../logical/syntax-tree.js";

/** The table functions that read no file and change no state. Executors can access files, so this is an allow-list. */
const TABLE_FUNCTIONS = new Set(
  `range generate_series unnest repeat repeat_row json_each json_tree test_all_types pg_timezone_names icu_calendar_names
  duckdb_functions duckdb_keywords duckdb_types`.split(/\s+/),
);

/** A scalar function that binds the query in its argument. On an executor, that would open the files which it names. */
const BINDS_QUERY = "json_serialize_plan";

const CATALOG_SCHEMAS = /^(information_schema|pg_catalog)$/i;
const FILE_NAME = /[/\\*]|\.(csv|tsv|json|jsonl|ndjson|parquet|txt|gz|zst|db|duckdb|xlsx)$/i;

/**
 * `generated` is whether the query may contain the names that Volley generates. `views` are names that may look like
 * files, and `placeholders` are generated functions that it may call in any case.
 *
 * @throws SQL_UNSUPPORTED
 */
export function checkQuery(
  tree: QueryTree,
  options: { generated: boolean; views?: ReadonlySet<string>; placeholders?: readonly string[] },
): void {
  const advice = "Read files with session.read, and name them with createOrReplaceTempView";
  for (const { function: call, table_name: table = "", schema_name: schema } of findAll(tree, isTable)) {
    const name = call?.function_name?.toLowerCase();
    if (name !== undefined && !TABLE_FUNCTIONS.has(name) && !name.startsWith(GENERATED_PREFIX)) {
      throw new VolleyError("SQL_UNSUPPORTED", `a query cannot call the table function ${name}. ${advice}`);
    }
    const path = schema ? `${schema}.${table}` : table;
    if (!options.generated && FILE_NAME.test(path) && !options.views?.has(path.toLowerCase())) {
      throw new VolleyError("SQL_UNSUPPORTED", `a query cannot read the file ${withoutSecrets(path)}. ${advice}`);
    }
  }
  // The catalog that these would list is that of an executor's DuckDB, which has none of the session's views.
  const listsCatalog = (table: TableTree) =>
    (table.type === "SHOW_REF" && !("query" in table && table.query)) || CATALOG_SCHEMAS.test(table.schema_name ?? "");
  if (findAll(tree, isTable).some(listsCatalog)) {
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      "a query cannot list tables. Use DESCRIBE or schema() for the columns of a view",
    );
  }
  const calls = findAll(tree, isExpression).flatMap((node) => node.function_name?.toLowerCase() ?? []);
  if (calls.includes(BINDS_QUERY)) {
    throw new VolleyError("SQL_UNSUPPORTED", `a query cannot call ${BINDS_QUERY}, which can read files. Use explain()`);
  }
  if (
    !options.generated &&
    calls.some((name) => name.startsWith(GENERATED_PREFIX) && !options.placeholders?.includes(name))
  ) {
    throw new VolleyError("SQL_UNSUPPORTED", "a query cannot call Volley's internal functions");
  }
}
