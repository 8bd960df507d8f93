/** Reads the conditions and values that are passed to `DeltaTable`. Their text is Spark's SQL. */

import { VolleyError } from "volley";
import { type CallSite, checkOptions } from "volley/extend";
import { isRecord } from "volley/schema";
import type { RowFilter } from "../delta/changes.js";
import { type MergeClause, VISIBLE } from "../delta/merge-clauses.js";
import { callbackTable, type RowExpression, refuseQuotedColumns } from "../delta/row-expressions.js";
import { hasQualifier } from "../execution/named-tables.js";
import { allTokens, is, tokenize } from "../spark/text/tokens.js";
import { invalidArgument } from "./arguments.js";
import { Column, requireColumn } from "./column.js";
import { columnsOf } from "./column-arguments.js";
import { sparkColumn } from "./functions/general.js";
import { refuseIgnoredDefaults } from "./ignored-defaults.js";
import { trackColumns } from "./lost-conditions.js";
import { callBack } from "./recorded-calls.js";
import type { SessionState } from "./session-state.js";
import { fromSparkText, fromText, textNode } from "./text-query.js";

type Parameters = Readonly<Record<string, unknown>>;

interface Place {
  readonly method: string;
  readonly when: MergeClause["when"];
  readonly parameters: Parameters;
  /** Translates a value that has a subquery. Without it, such a value is refused. */
  readonly asQuery?: (text: string) => RowFilter;
}

/** "set" and "values" name the option that has the assignments. */
export function clauseOf(place: Place, effect: "delete" | "all" | "set" | "values", options: object): MergeClause {
  const { method, when } = place;
  const hasValues = effect === "set" || effect === "values";
  checkOptions(options, method, hasValues ? ["condition", effect] : ["condition"]);
  const { condition: test, [effect]: values } = options as Record<string, unknown>;
  const condition = test === undefined ? undefined : expressionOf(test, place, "condition");
  if (!hasValues) return { when, condition, effect };
  if (!isRecord(values) || Object.keys(values).length === 0)
    throw invalidArgument(method, `values by column as ${effect}, such as { n: "n + 1" }`, values);
  return {
    when,
    condition,
    effect: Object.entries(values).map(([name, value]) => [name, expressionOf(value, place, "columns")]),
  };
}

export function expressionOf(
  given: unknown,
  { method, when, parameters, asQuery }: Place,
  result: "condition" | "columns",
): RowExpression {
  if (typeof given === "string" && given.trim() !== "") {
    const value = textExpression(given, parameters);
    const isQuery = result === "columns" && allTokens(tokenize([given])).some((token) => is(token, "select"));
    return isQuery && asQuery !== undefined ? { ...value, query: asQuery(given) } : value;
  }
  if (given instanceof Column) return { expression: requireColumn(given, method).node };
  if (typeof given !== "function")
    throw invalidArgument(method, "text in Spark's SQL, a column, or a function of the columns", given);
  refuseIgnoredDefaults(given, method, "rows");
  const roles = VISIBLE[when];
  if (given.length > roles.length)
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `a function given to ${method} receives only the ${roles.join(" and the ")}`,
    );
  const sides = roles.map((role) => columnsOf(callbackTable(role)));
  const [{ node }, check] = trackColumns(method, result, () => requireColumn(callBack(given, ...sides), method));
  return { expression: node, check };
}

export function textExpression(text: string, parameters: Parameters): RowExpression {
  const { node } = sparkColumn([withColons(text)], [], fromText(text, parameters).parameters);
  return { expression: node, doubleQuoted: doubleQuotedIn(text) };
}

function doubleQuotedIn(text: string): string[] {
  return allTokens(tokenize([text])).flatMap((token) => (text[token.start] === '"' ? token.text : []));
}

/** Translates the condition of a delete, which may have subqueries on the session's views and tables. */
export function rowFilter(session: SessionState, text: string, parameters: Parameters, site: CallSite): RowFilter {
  const query = fromSparkText(session, [withColons(text)], [], fromText(text, parameters).parameters);
  return {
    sql: query.text,
    queryOf(whole, name, rows) {
      const node = textNode(session, { ...query, text: whole, subqueries: new Map([[name, rows]]) }, site);
      return {
        ...node,
        async build(builder) {
          const names = (await builder.resolve(rows)).columns.map((column) => column.name);
          refuseQuotedColumns(doubleQuotedIn(text), names);
          return node.build(builder);
        },
      };
    },
  };
}

/** Shortens `shop.orders.id` to `orders.id`, for the table `name`. In a subquery, the short form could mean another table. */
export function withoutDatabase(text: string, name: readonly string[]): string {
  const tokens = allTokens(tokenize([text]));
  if (name.length < 2 || tokens.some((token) => is(token, "from"))) return text;
  const qualifier = name.flatMap((part) => [part, "."]);
  const words = tokens.map((token) => (token.kind === "string" ? "" : token.text));
  return tokens.reduceRight((shortened, { start }, at) => {
    if (words[at - 1] === "." || !hasQualifier(words.slice(at, at + qualifier.length + 1), qualifier)) return shortened;
    return shortened.slice(0, start) + shortened.slice(tokens[at + qualifier.length - 2]?.start);
  }, text);
}

/** Writes each parameter `$name` as `:name`. */
function withColons(text: string): string {
  const positions = new Set(allTokens(tokenize([text])).flatMap((token) => (is(token, "$") ? token.start : [])));
  return text.replace(/\$(?=[\p{L}_])/gu, (sign, position: number) => (positions.has(position) ? ":" : sign));
}
