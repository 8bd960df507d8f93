/** Writes the SQL that chooses the clause of a merge or an update for each row, and applies it. */

import { VolleyError } from "volley";
import type { DeltaPlan } from "volley/formats";
import { quoteName } from "../base/sql-text.js";
import { hasQualifier } from "../execution/named-tables.js";
import { isSameName } from "../execution/saved-columns.js";
import { is, tokenize } from "../spark/text/tokens.js";
import type { Field, SqlType } from "../types/sql-type.js";
import { assignedValue } from "./assignment.js";
import {
  type ChangeContext,
  conditionSql,
  type RowExpression,
  type Side,
  sideColumn,
  typesOf,
  valueSql,
} from "./row-expressions.js";

/** It is true in the rows of the source, and so null in a row of a left join that has no match. */
export const MATCHED = "_volley_matched";
/** The index of the clause that applies to a row, or -1. */
const CLAUSE = "_volley_clause";

export interface MergeClause {
  readonly when: "matched" | "notMatched" | "notMatchedBySource";
  readonly condition: RowExpression | undefined;
  /** "all" assigns the columns of the source. A list has the columns as the user wrote them, with their values. */
  readonly effect: "delete" | "all" | readonly (readonly [column: string, value: RowExpression])[];
}

/** A clause that Volley has written, in SQL over the names of `sideColumn`. Its values have the types of their columns. */
interface SqlClause {
  readonly when: MergeClause["when"];
  readonly condition: string;
  readonly effect: "delete" | Map<Field, string>;
}

export type Clause = MergeClause | SqlClause;

export interface ChangeFeed {
  /** The column that has the type of change. */
  readonly column: { readonly name: string };
  /** An update is recorded only for the rows that pass this condition. */
  readonly differs?: string | undefined;
}

/** Returns the argument for `applyClauses`, or undefined if the plan records no changes. */
export function changeFeedOf({ layout }: DeltaPlan, differs?: string): ChangeFeed | undefined {
  return layout.changeType && { column: layout.changeType, differs };
}

/** The sides that each kind of clause can read. */
export const VISIBLE: Readonly<Record<MergeClause["when"], readonly Side["role"][]>> = {
  matched: ["target", "source"],
  notMatched: ["source"],
  notMatchedBySource: ["target"],
};

function scopeOf({ when }: Clause, scope: ChangeContext): ChangeContext {
  return { ...scope, sides: scope.sides.filter(({ role }) => VISIBLE[when].includes(role)) };
}

export async function testSql(condition: Clause["condition"], scope: ChangeContext): Promise<string> {
  return typeof condition === "object" ? conditionSql(condition, scope) : (condition ?? "TRUE");
}

/** Returns the value of CLAUSE. A condition is evaluated only for the rows that reach its clause. */
export async function chosenClause(clauses: readonly Clause[], scope: ChangeContext): Promise<string> {
  const matched: string[] = [];
  const unmatched: string[] = [];
  for (const [index, clause] of clauses.entries()) {
    const test = await testSql(clause.condition, scopeOf(clause, scope));
    (clause.when === "matched" ? matched : unmatched).push(`WHEN ${test} THEN ${index}`);
  }
  return `CASE WHEN ${MATCHED} THEN ${caseOf(matched, "-1")} ELSE ${caseOf(unmatched, "-1")} END`;
}

/**
 * Returns the query of the rows to write, with the columns of `target`. `rows` has MATCHED and the columns of the sides.
 * Either all clauses insert, or none does. With `feed`, the query also has the rows of the change feed, and their column.
 */
export async function applyClauses(
  clauses: readonly Clause[],
  rows: string,
  target: Side,
  scope: ChangeContext,
  feed?: ChangeFeed,
): Promise<string> {
  const inserts = clauses.some(({ when }) => when === "notMatched");
  const assignments: Map<Field, string>[] = [];
  for (const clause of clauses) assignments.push(await assignmentsOf(clause, target, scopeOf(clause, scope)));
  const valueOf = (column: Field) => {
    const branches = assignments.flatMap((values, index) =>
      values.has(column) ? `WHEN ${CLAUSE} = ${index} THEN ${values.get(column)}` : [],
    );
    const otherwise = inserts ? `NULL::${column.type.sql}` : sideColumn("target", column.name);
    return caseOf(branches, otherwise);
  };
  const chosen = `SELECT *, ${await chosenClause(clauses, scope)} AS ${CLAUSE} FROM (${rows})`;
  if (feed !== undefined) return withChangeRows(clauses, chosen, target, valueOf, feed);
  const items = target.columns.map((column) => `${valueOf(column)} AS ${quoteName(column.name)}`);
  const omitted = inserts ? [-1] : clauses.flatMap(({ effect }, index) => (effect === "delete" ? index : []));
  const filter = omitted.length === 0 ? "" : `WHERE ${CLAUSE} NOT IN (${omitted.join(", ")})`;
  return `SELECT ${items.join(", ")} FROM (${chosen}) ${filter}`;
}

/**
 * Computes the new values of each row once, and then repeats the row for each of its types of change. An update gives three:
 * the row of the data file, whose type is null, and the rows before and after it.
 */
function withChangeRows(
  clauses: readonly Clause[],
  chosen: string,
  { columns }: Side,
  valueOf: (column: Field) => string,
  { column: { name }, differs = "TRUE" }: ChangeFeed,
): string {
  const inserts = clauses.some(({ when }) => when === "notMatched");
  const ofUpdate = `CASE WHEN ${differs} THEN [NULL, 'update_preimage', 'update_postimage'] ELSE [NULL] END`;
  const typesOfClause = ({ effect }: Clause) => {
    if (inserts) return "[NULL, 'insert']";
    return effect === "delete" ? "['delete']" : ofUpdate;
  };
  const branches = clauses.map((clause, index) => `WHEN ${CLAUSE} = ${index} THEN ${typesOfClause(clause)}`);
  const versions = columns.flatMap((column, at) => [
    `${valueOf(column)} AS new${at}`,
    ...(inserts ? [] : [`${sideColumn("target", column.name)} AS old${at}`]),
  ]);
  const computed = `SELECT ${versions.join(", ")}, ${caseOf(branches, inserts ? "[]" : "[NULL]")} AS types FROM (${chosen})`;
  const items = columns.map((column, at) => {
    const value = inserts ? `new${at}` : `CASE WHEN change = 'update_preimage' THEN old${at} ELSE new${at} END`;
    return `${value} AS ${quoteName(column.name)}`;
  });
  return `SELECT ${items.join(", ")}, change AS ${quoteName(name)} FROM (SELECT *, unnest(types) AS change FROM (${computed}))`;
}

/** The values have the types of their columns. Otherwise a CASE would convert the old values of the other rows. */
async function assignmentsOf(
  { when, effect }: Clause,
  target: Side,
  scope: ChangeContext,
): Promise<Map<Field, string>> {
  if (effect instanceof Map) return effect;
  const matching = scope.evolvesSchema ? "evolving" : "name";
  const columnToValue = new Map<Field, string>();
  if (effect === "all") {
    const given = scope.sides.find(({ role }) => role === "source")?.columns ?? [];
    for (const column of target.columns) {
      const from = given.find(({ name }) => isSameName(name, column.name));
      const old = when === "matched" ? sideColumn("target", column.name) : undefined;
      if (from !== undefined)
        columnToValue.set(column, assignedValue(sideColumn("source", from.name), from.type, column, matching, old));
    }
  }
  if (typeof effect === "string") return columnToValue;
  for (const [written, value] of effect) {
    const column = columnNamed(assignedName(written, target), target.columns);
    if (columnToValue.has(column))
      throw new VolleyError("SQL_ANALYSIS", `the column "${column.name}" is assigned twice`);
    columnToValue.set(column, await valueSql(value, scope));
  }
  const types = await typesOf([...columnToValue.values()], scope);
  return new Map(
    Array.from(columnToValue, ([column, sql], at) => [
      column,
      assignedValue(sql, types[at] as SqlType, column, matching),
    ]),
  );
}

/** Returns the name on the left of an assignment, without its qualifier and its backticks. */
export function assignedName(written: string, { columns, qualifiers }: Side): string {
  if (!/[.`]/.test(written) || columns.some(({ name }) => isSameName(name, written))) return written;
  const path = tokenize([written]).flatMap((token) => (is(token, ".") ? [] : token.text));
  const [name, field] = path.slice(qualifiers.find((qualifier) => hasQualifier(path, qualifier))?.length);
  if (name !== undefined && field === undefined) return name;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    `${written} is not a column of the table, and a nested field cannot be assigned. Assign the whole column, as with named_struct`,
  );
}

export function columnNamed(name: string, columns: readonly Field[]): Field {
  const column = columns.find((each) => isSameName(each.name, name));
  if (column !== undefined) return column;
  throw new VolleyError(
    "SQL_ANALYSIS",
    `the table has no column "${name}". Its columns are ${columns.map((each) => each.name).join(", ")}`,
  );
}

function caseOf(branches: readonly string[], otherwise: string): string {
  return branches.length === 0 ? otherwise : `CASE ${branches.join(" ")} ELSE ${otherwise} END`;
}
