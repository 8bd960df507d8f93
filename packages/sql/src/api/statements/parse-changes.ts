/** Parses INSERT, UPDATE, DELETE and MERGE, after those words. `commonTables` is the WITH clause before a statement. */

import { VolleyError } from "volley";
import { type Cursor, unsupportedStatement } from "../../spark/text/cursor.js";
import { is } from "../../spark/text/tokens.js";
import type { Assignment, Statement, Target, WhenClause } from "./statement.js";

export const QUERY_STARTS = ["select", "values", "with", "from", "table"];
/** The order in which Spark requires the clauses. */
const WHEN_ORDER: readonly WhenClause["when"][] = ["matched", "notMatched", "notMatchedBySource"];

export function parseInsert(cursor: Cursor, commonTables: string): Statement {
  const overwrite = cursor.accept("overwrite");
  if (!overwrite && !cursor.accept("into")) throw cursor.unsupported("INSERT");
  if (overwrite && cursor.sees("directory", "local directory"))
    throw unsupportedStatement("INSERT OVERWRITE DIRECTORY", "use DataFrame.write");
  cursor.accept("table");
  const name = cursor.name();
  const partition = cursor.accept("partition") ? cursor.listInBrackets(parsePartition) : [];
  let columns: string[] | "byName" | undefined;
  const first = cursor.next?.children[0];
  if (cursor.accept("by name")) columns = "byName";
  else if (first !== undefined && first.kind !== "(" && !is(first, ...QUERY_STARTS))
    columns = cursor.listInBrackets((inner) => inner.identifier());
  if (cursor.next?.kind !== "(" && !cursor.sees(...QUERY_STARTS)) throw cursor.unsupported();
  const body = cursor.textUntil();
  const query = commonTables === "" ? body : `${commonTables} select * from (${body})`;
  return { kind: "insert", name, overwrite, partition, columns, query };
}

function parsePartition(cursor: Cursor) {
  const column = cursor.identifier();
  return [column, cursor.accept("=") ? cursor.textUntil(",") : undefined] as const;
}

export function parseUpdate(cursor: Cursor): Statement {
  const target = parseTarget(cursor, "set");
  cursor.expect("set");
  const set = parseAssignments(cursor, "where");
  return { kind: "update", ...target, set, condition: parseWhere(cursor) };
}

export function parseDelete(cursor: Cursor): Statement {
  cursor.expect("from");
  return { kind: "delete", ...parseTarget(cursor, "where"), condition: parseWhere(cursor) };
}

export function parseMerge(cursor: Cursor, commonTables: string): Statement {
  const evolvesSchema = cursor.accept("with schema evolution");
  cursor.expect("into");
  const target = parseTarget(cursor, "using");
  cursor.expect("using");
  const subquery = cursor.next?.kind === "(" ? cursor.inBrackets((inner) => inner.textUntil()) : undefined;
  const source = subquery === undefined ? parseTarget(cursor, "on") : { name: [], alias: parseAlias(cursor, "on") };
  const query = `${commonTables} select * from ${subquery === undefined ? quoted(source.name) : `(${subquery})`}`;
  cursor.expect("on");
  const on = cursor.textUntil("when");
  const clauses: WhenClause[] = [];
  while (cursor.accept("when")) clauses.push(parseWhen(cursor));
  const ranks = clauses.map(({ when }) => WHEN_ORDER.indexOf(when));
  if (ranks.some((rank, index) => rank < (ranks[index - 1] ?? 0)))
    throw new VolleyError("SQL_PARSE", "the clauses must be in the order MATCHED, NOT MATCHED, NOT MATCHED BY SOURCE");
  return { kind: "merge", ...target, source, query, on, clauses, evolvesSchema };
}

function parseWhen(cursor: Cursor): WhenClause {
  let when: WhenClause["when"] = "matched";
  if (cursor.accept("not matched by source")) when = "notMatchedBySource";
  else if (cursor.accept("not matched by target", "not matched")) when = "notMatched";
  else cursor.expect("matched");
  const condition = cursor.accept("and") ? cursor.textUntil("then") : undefined;
  cursor.expect("then");
  if (when === "notMatched") return { when, condition, effect: parseInsertedValues(cursor) };
  if (cursor.accept("delete")) return { when, condition, effect: "delete" };
  cursor.expect("update set");
  return {
    when,
    condition,
    effect: when === "matched" && cursor.accept("*") ? "all" : parseAssignments(cursor, "when"),
  };
}

function parseInsertedValues(cursor: Cursor): WhenClause["effect"] {
  cursor.expect("insert");
  if (cursor.accept("*")) return "all";
  const columns = cursor.listInBrackets((inner) => quoted(inner.name()));
  cursor.expect("values");
  const values = cursor.listInBrackets((inner) => inner.textUntil(","));
  if (values.length !== columns.length)
    throw new VolleyError("SQL_PARSE", `INSERT has ${columns.length} columns and ${values.length} values`);
  return columns.map((column, index) => [column, values[index] as string]);
}

function parseAssignments(cursor: Cursor, end: string): Assignment[] {
  const columns = new Set<string>();
  return cursor.list(() => {
    const column = quoted(cursor.name());
    if (columns.has(column)) throw new VolleyError("SQL_ANALYSIS", `the column ${column} is assigned twice`);
    columns.add(column);
    cursor.expect("=");
    return [column, cursor.textUntil(",", end)];
  });
}

function parseTarget(cursor: Cursor, nextKeyword: string): Target {
  return { name: cursor.name(), alias: parseAlias(cursor, nextKeyword) };
}

function parseAlias(cursor: Cursor, nextKeyword: string): string | undefined {
  if (cursor.next === undefined || cursor.sees(nextKeyword)) return undefined;
  cursor.accept("as");
  return cursor.identifier();
}

function parseWhere(cursor: Cursor): string | undefined {
  return cursor.accept("where") ? cursor.textUntil() : undefined;
}

function quoted(parts: readonly string[]): string {
  return parts.map((part) => `\`${part.replaceAll("`", "``")}\``).join(".");
}
