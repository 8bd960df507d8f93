/** Parses one statement of Spark's SQL. Nothing runs before the whole text has been accepted. */

import { Cursor, unsupportedStatement } from "../../spark/text/cursor.js";
import { is, tokenize } from "../../spark/text/tokens.js";
import { requireSetting } from "../runtime-config.js";
import { parseDelete, parseInsert, parseMerge, parseUpdate, QUERY_STARTS } from "./parse-changes.js";
import { parseAlter, parseCreate, parseDrop } from "./parse-definitions.js";
import type { Statement } from "./statement.js";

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
  if (cursor.accept("cache")) return parseCache(cursor);
  if (cursor.accept("uncache table"))
    return { kind: "uncache", ifExists: cursor.accept("if exists"), name: cursor.name() };
  if (cursor.accept("refresh table")) return { kind: "refresh", name: cursor.name() };
  if (cursor.accept("optimize")) return { kind: "optimize", name: cursor.name() };
  if (cursor.accept("vacuum")) return parseVacuum(cursor);
  if (cursor.accept("use catalog"))
    return { kind: "useCatalog", name: cursor.take("a name", "word", "name", "string").text };
  if (cursor.accept("use database", "use schema", "use")) return { kind: "use", name: cursor.name() };
  if (cursor.accept("set")) return parseSetting(cursor);
  throw cursor.unsupported();
}

function parseSetting(cursor: Cursor): Statement {
  const [key = ""] = cursor.textUntil("=").replaceAll("`", "").split(/\s/);
  requireSetting(key);
  cursor.expect("=");
  const isQuoted = cursor.next?.kind === "string" || cursor.next?.kind === "name";
  return { kind: "set", key, value: isQuoted ? cursor.take("a value", "string", "name").text : cursor.textUntil() };
}

function parseCache(cursor: Cursor): Statement {
  const isLazy = cursor.accept("lazy");
  cursor.expect("table");
  const name = cursor.name();
  const hasQuery = cursor.accept("as") || cursor.sees(...QUERY_STARTS);
  return { kind: "cache", name, isLazy, query: hasQuery ? cursor.textUntil() : undefined };
}

function parseVacuum(cursor: Cursor): Statement {
  const name = cursor.name();
  const retainHours = cursor.accept("retain") ? cursor.number() : undefined;
  if (retainHours !== undefined) cursor.expect("hours");
  return { kind: "vacuum", name, retainHours, dryRun: cursor.accept("dry run") };
}
