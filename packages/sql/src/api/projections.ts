/**
 * Merges consecutive calls of `withColumn`, `withColumnRenamed`, `drop` and `where` into one SELECT where that is safe.
 * DuckDB's planning time grows with the number of nested queries times the number of their columns.
 */

import { quotedParts, quoteName, replaceQuotedNames, withoutQuotedParts } from "../base/sql-text.js";
import type { Resolved } from "../execution/query-builder.js";
import { CALL, ROW_POSITION, TYPED } from "../spark/placeholders.js";
import { type Item, itemsOf, sameName, selectFrom } from "./transformations.js";

/** A SELECT to which further columns can be added. */
interface Projection {
  readonly base: Resolved;
  /** The expression over `base` of each column, by its name in lower case. */
  readonly values: ReadonlyMap<string, string>;
  /** The conditions on the rows of `base`. */
  readonly conditions: readonly string[];
}

const projections = new WeakMap<Resolved, Projection>();

/** These change or depend on the other rows or columns of their SELECT. */
const NEEDS_OWN_SELECT =
  /\b(unnest|unlist|generate_subscripts|regexp_split_to_table|over|columns|select|from)\b|#|\*\s*(\n|exclude|replace)/i;
/** Expressions of only these words, columns and parameters mean the same wherever and however often they are written. */
const PLAIN_WORDS = new Set(
  `and or not is null in between like distinct case when then else end true false cast as coalesce lower upper length
  substring concat round abs year month isnan boolean integer int bigint float double decimal varchar date timestamp ${TYPED}`.split(
    /\s+/,
  ),
);
/** Substituting an expression that is used twice doubles its size, so a chain of them has to end. */
const MAX_SUBSTITUTED_LENGTH = 500;

/** Returns the query of `items`, which are expressions over `input`. */
export function project(input: Resolved, items: readonly Item[]): Resolved {
  const previous = projections.get(input);
  const isMergeable = !items.some(([, sql]) => !isColumn(sql) && needsOwnSelect(sql));
  const merged = previous !== undefined && isMergeable ? rebase(items, previous) : undefined;
  if (merged !== undefined) return select(previous!.base, merged, previous!.conditions, true);
  return select(input, items, [], isMergeable);
}

/** Returns the rows of `input` that pass a condition. */
export function filter(input: Resolved, condition: string): Resolved {
  const previous = projections.get(input);
  const names = namesIn(condition);
  // In a merged SELECT, an unknown name could refer to a column that is added later.
  if (previous && isPlain(condition) && names.length > 0 && names.every((name) => previous.values.has(name))) {
    const merged = rebase([...itemsOf(input), ["", condition]], previous);
    if (merged) return select(previous.base, merged.slice(0, -1), [...previous.conditions, merged.at(-1)![1]], true);
  }
  return { ...input, sql: `SELECT * FROM (${input.sql}) WHERE ${condition}` };
}

/** For the results of `select` and `drop`, and of filters and sorts of those, the same rows with all columns of the input. */
const widerQueries = new WeakMap<Resolved, () => Resolved>();

type Select = (input: Resolved, items: readonly Item[]) => Resolved;

/** Returns `write(input, items)`, and lets a later filter or sort use the columns that it leaves out, as in Spark. */
export function rememberHidden(input: Resolved, items: readonly Item[], write: Select): Resolved {
  const result = write(input, items);
  widerQueries.set(result, () => {
    const rows = widerQueries.get(input)?.() ?? input;
    const hidden = itemsOf(rows).filter(([name]) => !items.some(([own]) => sameName(own, name)));
    return selectFrom([...items, ...hidden], `(${rows.sql})`);
  });
  return result;
}

/** Applies a filter or a sort, whose SQL is `clause`. If that names a column that was left out, it sees those too. */
export function withHiddenColumns(input: Resolved, clause: string, apply: (rows: Resolved) => Resolved): Resolved {
  const wider = widerQueries.get(input);
  if (wider === undefined) return apply(input);
  const isIn = ({ names }: Resolved, used: string) => names.some((name) => sameName(name, used));
  const unknown = [...namesIn(clause), ...wordsIn(clause)].filter((name) => !isIn(input, name));
  const rows = wider();
  const result = unknown.some((name) => isIn(rows, name))
    ? { ...input, sql: selectFrom(itemsOf(input), `(${apply(rows).sql})`).sql }
    : apply(input);
  widerQueries.set(result, () => apply(rows));
  return result;
}

function select(base: Resolved, own: readonly Item[], conditions: readonly string[], isMergeable: boolean): Resolved {
  const where = conditions.length === 0 ? "" : ` WHERE (${conditions.join(") AND (")})`;
  const from = `(${base.sql})${where}`;
  const result = { ...selectFrom(own, from) };
  // A star binds faster than a list of the same columns.
  if (base.names.every((name, index) => own[index]?.[0] === name && own[index][1] === quoteName(name))) {
    const added = own.slice(base.names.length).map(([name, sql]) => `${sql} AS ${quoteName(name)}`);
    result.sql = `SELECT ${["*", ...added].join(", ")} FROM ${from}`;
  }
  if (isMergeable)
    projections.set(result, { base, conditions, values: new Map(own.map(([name, sql]) => [name.toLowerCase(), sql])) });
  return result;
}

/** Returns the items as expressions over the base of a projection, unless that could change their values or errors. */
function rebase(items: readonly Item[], { base, values }: Projection): Item[] | undefined {
  const baseNames = new Set(base.names.map((name) => name.toLowerCase()));
  const isChanged = (name: string) =>
    values.has(name) ? values.get(name)!.toLowerCase() !== quoteName(name) : baseNames.has(name);
  const used = new Set<string>();
  const rebased: Item[] = [];
  for (const [name, sql, declared] of items) {
    const [quoted, words] = isColumn(sql) ? [[unquote(sql)], []] : [namesIn(sql), wordsIn(sql)];
    const changed = quoted.filter(isChanged);
    if (words.some(isChanged) || changed.some((column) => !values.has(column))) return undefined;
    const value = changed.length === 0 ? sql : replaceQuotedNames(sql, (part) => values.get(unquote(part)) ?? part);
    // A column is either passed on once, or substituted where that makes no difference.
    const isPassed = isColumn(sql) && !used.has(quoted[0]!);
    const canSubstitute = () =>
      isPlain(sql) &&
      value.length <= MAX_SUBSTITUTED_LENGTH &&
      changed.every((column) => isSubstitutable(values.get(column)!));
    if (changed.length > 0 && !isPassed && !canSubstitute()) return undefined;
    for (const column of changed) used.add(column);
    rebased.push([name, value, declared]);
  }
  // An expression that is left out would no longer be checked.
  return [...values].every(([name, sql]) => used.has(name) || isColumn(sql)) ? rebased : undefined;
}

/** A later condition must not join a SELECT that has `rand(seed)`, which `sparkExpr` has not translated yet. */
function needsOwnSelect(sql: string): boolean {
  const draws = [ROW_POSITION, `${CALL}('rand`].some((call) => sql.includes(call));
  return draws || NEEDS_OWN_SELECT.test(withoutQuotedParts(sql));
}

function isColumn(sql: string): boolean {
  return /^"(?:""|[^"])*"$/.test(sql);
}

function unquote(name: string): string {
  return name.slice(1, -1).replaceAll('""', '"').toLowerCase();
}

function namesIn(sql: string): string[] {
  return quotedParts(sql).filter(isColumn).map(unquote);
}

function wordsIn(sql: string): string[] {
  return (
    withoutQuotedParts(sql)
      .replace(/\$\w+|\b\d+\b/g, " ")
      .toLowerCase()
      .match(/[\p{L}\p{N}_]+/gu) ?? []
  );
}

/** A line break marks the text of `expr`, in which a quoted name may be a field or the parameter of a lambda. */
function isPlain(sql: string): boolean {
  return !sql.includes("\n") && wordsIn(sql).every((word) => PLAIN_WORDS.has(word));
}

/** A parameter on its own takes its type from the expression around it, which a column does not. */
function isSubstitutable(sql: string): boolean {
  return isPlain(sql) && namesIn(sql).length > 0;
}
