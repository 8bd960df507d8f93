/** The parts from which the SQL of Spark's functions is built. Operands and results are SQL text. */

import { FAILURE_MARK } from "../base/duckdb.js";
import { GENERATED_PREFIX, quoteString } from "../base/sql-text.js";

/** Encloses the number of an interpolated value in the text that the translator writes. SQL text cannot contain it. */
export const VALUE_MARK = "\0";

const NAME = String.raw`(?:\w+|"(?:""|[^"])*")`;
const PARAMETER = new RegExp(String.raw`^(?:\$\w+|${VALUE_MARK}\d+${VALUE_MARK})$`);
const NAME_OR_LITERAL = new RegExp(String.raw`^(?:${NAME}(?:\.${NAME})*|'(?:''|[^'])*')$`);
/** Repeating longer operands would make the text of nested calls grow exponentially. */
const MAX_REPEATED_LENGTH = 120;
const MAX_SHOWN_LENGTH = 100;

/** The number of lambdas around the text that is being written. An inner one must not hide the variable of an outer one. */
let depth = 0;

/** Writes an expression that uses its operands several times, and evaluates each of them once. */
export function once<const Operands extends readonly string[]>(
  operands: Operands,
  write: (...operands: { -readonly [K in keyof Operands]: string }) => string,
): string {
  const isCheap = (sql: string) => NAME_OR_LITERAL.test(sql) || PARAMETER.test(sql);
  return bind(operands, isCheap, write as (...operands: string[]) => string);
}

/**
 * Writes an expression that chooses by `typeof(operand)` or by a constant, and evaluates the operand once in each branch.
 * DuckDB removes the other branches, but all of them must bind, so each has to cast the operand to the type that it needs.
 */
export function choose(operand: string, write: (operand: string) => string): string {
  // A distributed plan cannot have `typeof` of a parameter.
  const canRepeat = (sql: string) =>
    NAME_OR_LITERAL.test(sql) ||
    (sql.length <= MAX_REPEATED_LENGTH && !PARAMETER.test(sql) && !sql.includes(VALUE_MARK));
  return bind([operand], canRepeat, write);
}

/** Returns `list_transform` of a list, with the expression that `write` returns for one element. */
export function eachItem(list: string, write: (item: string) => string): string {
  const variable = variableAt(depth);
  return `list_transform(${list}, lambda ${variable}: ${atDepth(depth + 1, () => write(variable))})`;
}

/** Returns the elements of a list for which the condition of `write` is true. */
export function keptItems(list: string, write: (item: string) => string): string {
  const variable = variableAt(depth);
  return `list_filter(${list}, lambda ${variable}: ${atDepth(depth + 1, () => write(variable))})`;
}

/** DuckDB compares maps entry by entry, so equal maps must have their keys in the same order. */
export function sortedMap(keys: string, values: string): string {
  return `map_from_entries(list_sort(map_entries(map(${keys}, ${values}))))`;
}

const variableAt = (level: number) => `${GENERATED_PREFIX}v${level}`;
const VARIABLE = new RegExp(`^${GENERATED_PREFIX}v(\\d+)`);

/** A typed operation is written after the lambdas around it, so its operands may already use their variables. */
function freeLevel(operands: readonly string[]): number {
  return Math.max(depth, ...operands.map((sql) => Number(VARIABLE.exec(sql)?.[1] ?? -1) + 1));
}

function atDepth(level: number, write: () => string): string {
  const outer = depth;
  depth = level;
  try {
    return write();
  } finally {
    depth = outer;
  }
}

function bind(
  operands: readonly string[],
  canRepeat: (sql: string) => boolean,
  write: (...operands: string[]) => string,
): string {
  const bound = operands.filter((sql) => !canRepeat(sql));
  const level = freeLevel(operands);
  if (bound.length === 0) return `(${atDepth(level, () => write(...operands))})`;
  const variable = variableAt(level);
  const fields = bound.map((sql, index) => `f${index} := ${sql}`);
  const value = bound.length === 1 ? bound[0] : `struct_pack(${fields.join(", ")})`;
  const reference = (sql: string) => (bound.length === 1 ? variable : `${variable}.f${bound.indexOf(sql)}`);
  const body = atDepth(level + 1, () => write(...operands.map((sql) => (bound.includes(sql) ? reference(sql) : sql))));
  return `list_transform([${value}], lambda ${variable}: ${body})[1]`;
}

/**
 * Returns an expression of `type` that is null if `text` is, and otherwise fails with SQL_EXECUTION. It is a cast, because
 * DuckDB's `error()` is volatile, which would keep filters from reaching the scans.
 */
export function failure(text: string, problem: string, type: string): string {
  const message = `'${FAILURE_MARK}"' || left(${text}, ${MAX_SHOWN_LENGTH}) || ${quoteString(`" ${problem}`)}`;
  return `CAST(CAST(CAST(${message} AS BOOLEAN) AS VARCHAR) AS ${type})`;
}
