/** Parses one statement of Spark's SQL. Nothing runs before the whole text has been accepted. */

import { VolleyError } from "volley";
import { Cursor, unsupportedStatement } from "../../spark/text/cursor.js";
import { is, tokenize } from "../../spark/text/tokens.js";
import { parseDelete, parseInsert, parseMerge, parseUpdate, QUERY_STARTS } from "./parse-changes.js";
import { parseAlter, parseCreate, parseDrop } from "./parse-definitions.js";
import type { Statement } from "./statement.js";

const OVERWRITE_MODE = "spark.sql.sources.partitionOverwriteMode";

/** Returns undefined for a query, which includes SHOW and DESCRIBE. Throws SQL_PARSE, or SQL_UNSUPPORTED with the name of the statement or the clause. */
export function parseStatement(text: string): Statement | undefined {
  const tokens = tokenize([text]);
  while (is(tokens.at(-1), ";")) tokens.pop();
  if (tokens.some((token) => is(token, ";")))
    throw unsupportedStatement("More than one statement", "call it once for each");
  const cursor = new Cursor(text, tokens);
  const commonTables = cursor.sees("with") ? cursor.textUntil("select", "insert", "merge", "update", "delete") : "";
  if (commonTables !== "" && cursor.next === undefined) return undefined;
  if (cursor.sees(...QUERY_STARTS, "show", "describe", "desc") || cursor.next?.kind === "(") return undefined;
  const statement = parseByKeyword(cursor, commonTables);
  cursor.end();
  return statement;
}

function parseByKeyword(cursor: Cursor, commonTables: string): Statement {
  if (cursor.accept("insert")) return parseInsert(cursor, commonTables);
  if (cursor.accept("merge")) return parseMerge(cursor, commonTables);
  if (commonTables !== "") throw cursor.unsupported("WITH before");
  if (cursor.accept("update")) return parseUpdate(cursor);
  if (cursor.accept("delete")) return parseDelete(cursor);
  if (cursor.accept("truncate table"))
    return { kind: "delete", name: cursor.name(), alias: undefined, condition: undefined };
  if (cursor.accept("create")) return parseCreate(cursor);
  if (cursor.accept("drop")) return parseDrop(cursor);
  if (cursor.accept("alter table")) return parseAlter(cursor);
  if (cursor.accept("optimize")) return { kind: "optimize", name: cursor.name() };
  if (cursor.accept("vacuum")) return parseVacuum(cursor);
  if (cursor.accept("use catalog"))
    return { kind: "useCatalog", name: cursor.take("a name", "word", "name", "string").text };
  if (cursor.accept("use database", "use schema", "use")) return { kind: "use", name: cursor.name() };
  if (cursor.accept("set")) return parseSetting(cursor);
  throw cursor.unsupported();
}

function parseSetting(cursor: Cursor): Statement {
  // The value of another setting may be a secret, so the error has only the name.
  const [key] = cursor.textUntil("=").replaceAll("`", "").split(/\s/);
  if (key !== OVERWRITE_MODE) throw unsupportedStatement(`SET ${key}`, `the only setting is ${OVERWRITE_MODE}`);
  cursor.expect("=");
  const mode = cursor.take("STATIC or DYNAMIC", "word", "name", "string").text.toLowerCase();
  if (mode === "static" || mode === "dynamic") return { kind: "setOverwriteMode", mode };
  throw new VolleyError("INVALID_ARGUMENT", `${OVERWRITE_MODE} must be STATIC or DYNAMIC`);
}

function parseVacuum(cursor: Cursor): Statement {
  const name = cursor.name();
  const retainHours = cursor.accept("retain") ? cursor.number() : undefined;
  if (retainHours !== undefined) cursor.expect("hours");
  return { kind: "vacuum", name, retainHours, dryRun: cursor.accept("dry run") };
}
