/** Binds a query whose CSV files write numbers or dates in their own way, so that each use of a column gets what it needs. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { boundPlan, constantsOf } from "../analysis/bound-plan.js";
import { type Marks, UseFinder, type WrittenUses } from "../analysis/written-columns.js";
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
  readonly uses: WrittenUses;
  /** The marks of each column of the result. */
  readonly marks: readonly Marks[];
}

/**
 * Calls `bind` with new builders until the query has the text of those converted columns that it uses as text. Returns the
 * last result, and the marks of each column of `node`.
 *
 * @throws SQL_ANALYSIS if the query orders text that sorts otherwise than its values, or cannot get the text of a column
 */
export async function bindWrittenColumns<T>(
  node: QueryNode,
  newBuilder: () => QueryBuilder,
  bind: (builder: QueryBuilder) => Promise<T>,
): Promise<Bound<T>> {
  let builder = newBuilder();
  const { textColumns } = builder.action;
  const attempt = async (): Promise<Bound<T>> => {
    const value = await bind(builder);
    // `show` turns every column into text, but only to display it.
    const isDisplay = node.site.operator === "show" && typeof node.origin === "object";
    if (markedColumns(builder).length === 0) return { value, uses: new UseFinder(), marks: [] };
    return { value, ...(await usesIn(await builder.resolve(isDisplay ? (node.origin as QueryNode) : node), builder)) };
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
  const withPattern = [...bound.uses.withPattern].filter(({ written }) => !textColumns.has(written?.key ?? ""));
  if (withPattern.length > 0) {
    // If the query also needs the date, a pattern leaves that as it is.
    const [trial] = await Promise.allSettled([retry(withPattern)]);
    const needsDate = ({ ordered, asValue }: WrittenUses) => ordered.size + asValue.size > 0;
    if (trial.status === "fulfilled" && !needsDate(trial.value.uses)) bound = trial.value;
    else for (const key of keysOf(withPattern)) textColumns.delete(key);
  }
  while (bound.uses.asText.size > 0) {
    const columns = [...bound.uses.asText];
    const refusal = textRefusal(columns);
    // A cache has only the converted values.
    if (keysOf(columns).every((key) => textColumns.has(key))) throw refusal;
    bound = await retry(columns).catch(() => Promise.reject(refusal));
  }
  if (bound.uses.asValue.size > 0) throw textRefusal([...bound.uses.asValue]);
  const [ordered] = bound.uses.ordered;
  if (ordered === undefined) return bound;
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
  // The sides of a union need the same type.
  const namesakes = [...Map.groupBy(converted, ({ name }) => name).values()].slice(0, SINGLE_TRIALS_MAX);
  const groups = [dates, numbers, dates.length > 0 && numbers.length > 0 ? converted : []];
  return [
    ...converted.slice(0, SINGLE_TRIALS_MAX).map((column) => [column]),
    ...[...namesakes, ...groups].filter(({ length }) => length > 1),
  ];
}

/** The input of `repartition` has a plan of its own, whose result gives its marks to the table that the rest of the query reads. */
async function usesIn(result: Frame, builder: QueryBuilder): Promise<Omit<Bound<never>, "value">> {
  const uses = new UseFinder();
  const tableToMarks = new Map<number, readonly Marks[]>();
  const markedScan = (scan: ScanFrame) => {
    const marks = tableToMarks.get(scan.table) ?? scan.stored.map((column) => (column.written ? [column] : []));
    const aliases = marks.map((own) => (own.length > 0 ? uses.aliasOf(own) : undefined));
    const standIns = scan.stored.flatMap(({ type }, at) =>
      aliases[at] ? `CAST(NULL AS ${type.sql}) AS ${aliases[at]}` : [],
    );
    if (standIns.length === 0) return nullScan(scan);
    const items = scan.stored.map(({ name }, at) => `${aliases[at] ? `${aliases[at]} AS ` : ""}${quoteName(name)}`);
    return `SELECT ${items.join(", ")} FROM (SELECT *, ${standIns.join(", ")} FROM (${nullScan(scan)}))`;
  };
  const { analyzer } = builder.action;
  const constants = await constantsOf(analyzer, bindParameters(builder.parameters.all));
  const marksOf = async (frame: Frame) => {
    const plan = await boundPlan(analyzer, (await builder.print(frame, markedScan)).sql, constants);
    return plan === undefined ? [] : uses.addPlan(plan);
  };
  for (const [id, { input }] of builder.tables)
    if (input !== undefined) tableToMarks.set(id, await marksOf(input as Frame));
  return { uses, marks: await marksOf(result) };
}

function textRefusal(columns: readonly TableColumn[]): VolleyError {
  return new VolleyError("SQL_ANALYSIS", [...new Set(columns.map(conversionAdvice))].join("\n"));
}

function conversionAdvice({ name, type, written }: TableColumn): string {
  return `The column ${showValue(name)} is read as ${(written?.inferredType ?? type).sql}. To get the file's text, declare it as varchar in a schema.`;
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
