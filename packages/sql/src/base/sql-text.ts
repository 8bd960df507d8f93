/** Helpers that write SQL text. */

/** The prefix of every function, table and parameter name that Volley generates. */
export const GENERATED_PREFIX = "__volley_";

/** The DuckDB variable that holds the bits which a task mixes into its UUIDs. */
export const UUID_SALT = `${GENERATED_PREFIX}uuid_salt`;

/** The DuckDB variable that holds the index of a task in its stage. */
export const TASK_INDEX = `${GENERATED_PREFIX}task_index`;

/** The JavaScript function that numbers the rows for `rand(seed)`. Its argument tells the calls of a query apart. */
export const ROW_POSITION = `${GENERATED_PREFIX}udf_0_`;

/** The function whose results increase with the order of the rows, also from task to task. They need not be consecutive. */
export const INPUT_POSITION = `${GENERATED_PREFIX}input_position`;

/** The DuckDB variable that holds the least result of `INPUT_POSITION` in a task. */
export const FIRST_POSITION = `${GENERATED_PREFIX}first_position`;

/**
 * The option that turns off DuckDB's own `key=value` columns. As a parameter, which is always false, it also stops DuckDB
 * from planning a query when it is prepared, only to plan it again when it starts.
 */
export const FALSE_PARAMETER = `${GENERATED_PREFIX}false`;
export const NO_HIVE_PARTITIONING = `hive_partitioning = $${FALSE_PARAMETER}`;

/** Parquet's bounds leave out NaN. Without this option, DuckDB concludes from them that a column has none. */
export const MAY_HAVE_NAN = "can_have_nan = true";

/** The condition that the session's time zone is UTC. DuckDB evaluates it while it plans a query. */
export const IS_UTC = "current_setting('TimeZone') = 'UTC'";

export function quoteName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`;
}

export function quoteString(value: string): string {
  return `'${value.replaceAll("'", "''")}'`;
}

/** Joins the items of a SELECT clause. SQL has no rows without columns, so an empty list selects a placeholder. */
export function selectList(items: readonly string[]): string {
  return items.length === 0 ? "TRUE AS _row" : items.join(", ");
}

/** Makes each named query available to `body`. DuckDB inlines them, so filters and projections reach the scans. */
export function withTables(tables: readonly { name: string; sql: string }[], body: string): string {
  if (tables.length === 0) return body;
  const definitions = tables.map(({ name, sql }) => `${quoteName(name)} AS NOT MATERIALIZED (${sql})`);
  return `WITH ${definitions.join(", ")} SELECT * FROM (${body})`;
}

/** Returns the argument that makes a DuckDB reader open exactly these files, although it expands glob patterns. */
export function fileList(paths: readonly string[]): string {
  return `[${paths.map((path) => quoteString(path.replace(/[*?[]/g, "[$&]"))).join(", ")}]`;
}

/** Comments, and then the forms of quoted text: escape strings, strings, names and dollar-quoted strings. */
const COMMENT_OR_QUOTED =
  /--[^\r\n]*|\/\*[\s\S]*?\*\/|(?<![\w$])[eE]'(?:\\[\s\S]|''|[^'\\])*'|'(?:''|[^'])*'|"(?:""|[^"])*"|(?<![\w$])(\$(?:[A-Za-z_]\w*)?\$)[\s\S]*?\1/g;

/** Returns the strings and quoted names in SQL text, with their quotes. */
export function quotedParts(sql: string): string[] {
  return (sql.match(COMMENT_OR_QUOTED) ?? []).filter((part) => !/^(--|\/\*)/.test(part));
}

/** Replaces each quoted name in SQL text. `replace` receives the name with its quotes. */
export function replaceQuotedNames(sql: string, replace: (name: string) => string): string {
  return sql.replace(COMMENT_OR_QUOTED, (part) => (part.startsWith('"') ? replace(part) : part));
}

/** Returns SQL text without its strings, quoted names and comments. */
export function withoutQuotedParts(sql: string): string {
  return sql.replace(COMMENT_OR_QUOTED, " ");
}

/** Like `withoutQuotedParts`, but all other characters keep their positions. */
export function withoutQuotedText(sql: string): string {
  return sql.replace(COMMENT_OR_QUOTED, (part) => " ".repeat(part.length));
}

/**
 * Returns the SQL for a value's text as people read it. JavaScript's numbers are DOUBLEs, which DuckDB writes as `19.0`.
 * In a nested value, that suffix is removed only if no other part could contain it.
 */
export function displayedText(value: string): string {
  const text = `CAST(${value} AS VARCHAR)`;
  const hasType = (pattern: string) => `regexp_matches(typeof(${value}), '${pattern}')`;
  const isNumeric = `${hasType("DOUBLE|FLOAT")} AND NOT ${hasType("VARCHAR|DECIMAL|JSON|ENUM|BLOB|VARIANT|[.]0")}`;
  return `CASE WHEN ${isNumeric} THEN regexp_replace(${text}, '[.]0\\b', '', 'g') ELSE ${text} END`;
}

/** The column that stands for Spark's function of this name. See api/file-names.ts. */
export const FILE_NAME_ID = "input_file_name()";

/** The constant by which a plan shows that a query has stated the pattern of a value that is already a date. */
export const PATTERN_MARK = `${GENERATED_PREFIX}pattern`;
