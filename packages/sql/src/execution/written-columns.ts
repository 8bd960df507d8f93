/** Binds a query whose CSV files write numbers or dates in their own way, so that each use of a column gets what it needs. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { boundPlan, constantsOf } from "../analysis/bound-plan.js";
import { MARK, type WrittenUses, writtenUses } from "../analysis/written-columns.js";
import { quoteName } from "../base/sql-text.js";
import type { Frame, ScanFrame } from "../frame/node.js";
import { nullScan } from "../frame/print.js";
import { bindParameters } from "../types/parameters.js";
import { isNumeric, type TableColumn } from "../types/sql-type.js";
import type { QueryBuilder, QueryNode } from "./query-builder.js";

/** If a query does not bind, at most this many columns are tried as text one by one. */
const SINGLE_TRIALS_MAX = 8;

interface Bound<T> {
  readonly value: T;
  readonly uses: WrittenUses | undefined;
}

/**
 * Calls `bind` with new builders until the query has the text of those converted columns that it uses as text. Returns the
 * last result, and the marked column that each column of `node` is.
 *
 * @throws SQL_ANALYSIS if the query orders text that sorts otherwise than its values, or cannot get the text of a column
 */
export async function bindWrittenColumns<T>(
  node: QueryNode,
  newBuilder: () => QueryBuilder,
  bind: (builder: QueryBuilder) => Promise<T>,
): Promise<{ value: T; marks: WrittenUses["result"] }> {
  let builder = newBuilder();
  const { textColumns } = builder.action;
  const attempt = async (): Promise<Bound<T>> => {
    const value = await bind(builder);
    // `show` turns every column into text, but only to display it.
    const isDisplay = node.site.operator === "show" && typeof node.origin === "object";
    const isMarked = markedColumns(builder).length > 0;
    return {
      value,
      uses: isMarked
        ? await usesIn(await builder.resolve(isDisplay ? (node.origin as QueryNode) : node), builder)
        : undefined,
    };
  };
  const retry = (columns: Iterable<TableColumn>) => {
    for (const key of keysOf(columns)) textColumns.add(key);
    builder = newBuilder();
    return attempt();
  };

  let bound = await attempt().catch(async (error: unknown) => {
    const marked = markedColumns(builder);
    if (!VolleyError.is(error) || !/^(SQL_|INVALID_ARGUMENT)/.test(error.code) || marked.length === 0) throw error;
    for (const columns of trialsOf(marked.filter(({ written }) => written?.key && !textColumns.has(written.key)))) {
      const [trial] = await Promise.allSettled([retry(columns)]);
      if (trial.status === "fulfilled") return trial.value;
      for (const key of keysOf(columns)) textColumns.delete(key);
    }
    throw withAdvice(error, marked);
  });
  const withPattern = [...(bound.uses?.withPattern ?? [])].filter(
    ({ written }) => !textColumns.has(written?.key ?? ""),
  );
  if (withPattern.length > 0) {
    // If the query also needs the date, a pattern leaves that as it is.
    const [trial] = await Promise.allSettled([retry(withPattern)]);
    if (trial.status === "fulfilled" && !trial.value.uses?.ordered.size) bound = trial.value;
    else for (const key of keysOf(withPattern)) textColumns.delete(key);
  }
  while (bound.uses !== undefined && bound.uses.asText.size > 0) {
    const columns = [...bound.uses.asText];
    const refusal = new VolleyError("SQL_ANALYSIS", columns.map(conversionAdvice).join("\n"));
    // A cache has only the converted values.
    if (keysOf(columns).every((key) => textColumns.has(key))) throw refusal;
    bound = await retry(columns).catch(() => Promise.reject(refusal));
  }
  const [ordered] = bound.uses?.ordered ?? [];
  if (ordered === undefined) return { value: bound.value, marks: bound.uses?.result ?? [] };
  const problem = `the query sorts or compares the column ${showValue(ordered.name)}, which is text because ${ordered.written?.doubt}`;
  throw new VolleyError("SQL_ANALYSIS", `${problem}. To compare it as text, declare it as varchar in a schema`);
}

function markedColumns(builder: QueryBuilder): TableColumn[] {
  return [...builder.tables.values()].flatMap(({ columns }) => columns.filter(({ written }) => written !== undefined));
}

function keysOf(columns: Iterable<TableColumn>): string[] {
  return [...columns].flatMap(({ written }) => written?.key ?? []);
}

/** Returns the sets of columns to try as text, the smallest first. */
function trialsOf(converted: readonly TableColumn[]): (readonly TableColumn[])[] {
  const numbers = converted.filter(({ type }) => isNumeric(type));
  const dates = converted.filter(({ type }) => !isNumeric(type));
  const groups = [dates, numbers, dates.length > 0 && numbers.length > 0 ? converted : []];
  return [
    ...converted.slice(0, SINGLE_TRIALS_MAX).map((column) => [column]),
    ...groups.filter(({ length }) => length > 1),
  ];
}

async function usesIn(frame: Frame, builder: QueryBuilder): Promise<WrittenUses | undefined> {
  const marked = markedColumns(builder);
  const columnToIndex = new Map(marked.map((column, index) => [column, index]));
  const markedScan = (scan: ScanFrame) => {
    const own = scan.stored.filter((column) => columnToIndex.has(column));
    if (own.length === 0) return nullScan(scan);
    const aliasOf = (column: TableColumn) => `${MARK}${columnToIndex.get(column)}`;
    const marks = own.map((column) => `CAST(NULL AS ${column.type.sql}) AS ${aliasOf(column)}`);
    const items = scan.stored.map(
      (column) => `${columnToIndex.has(column) ? `${aliasOf(column)} AS ` : ""}${quoteName(column.name)}`,
    );
    return `SELECT ${items.join(", ")} FROM (SELECT *, ${marks.join(", ")} FROM (${nullScan(scan)}))`;
  };
  const { analyzer } = builder.action;
  const { sql } = await builder.print(frame, markedScan);
  const plan = await boundPlan(analyzer, sql, await constantsOf(analyzer, bindParameters(builder.parameters.all)));
  return plan && writtenUses(plan, marked);
}

function conversionAdvice({ name, type }: TableColumn): string {
  return `The column ${showValue(name)} is read as ${type.sql}. To get the file's text, declare it as varchar in a schema.`;
}

/** Explains the marked columns whose types an error mentions. */
function withAdvice(error: VolleyError, marked: readonly TableColumn[]): VolleyError {
  const mentioned = marked.filter(({ type }) => error.message.toUpperCase().includes(type.sql)).slice(0, 3);
  for (const column of mentioned) {
    const { doubt } = column.written ?? {};
    error.message += `\n${doubt === undefined ? conversionAdvice(column) : `The column ${showValue(column.name)} is text because ${doubt}.`}`;
  }
  return error;
}
