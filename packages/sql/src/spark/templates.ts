/** The parts from which the SQL of Spark's functions is built. Results are SQL text. */

import { FAILURE_MARK } from "../base/duckdb.js";
import { GENERATED_PREFIX, quoteString } from "../base/sql-text.js";
import type { Sql } from "./operand.js";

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

/** The operands that `once` passes on. Each has a type if it had one. */
export type Repeatable<Operands extends readonly Sql[]> = {
  -readonly [K in keyof Operands]: Operands[K] extends string ? string : Operands[K];
};

export const isName = (sql: Sql) => NAME_OR_LITERAL.test(String(sql));

/** Writes an expression that uses its operands several times, and evaluates each of them once. */
export function once<const Operands extends readonly Sql[]>(
  operands: Operands,
  write: (...operands: Repeatable<Operands>) => string,
): string {
  return bind(operands, (sql) => isName(sql) || PARAMETER.test(sql), write as (...operands: Sql[]) => string);
}

/** Writes an expression that chooses a branch by a constant, and evaluates the operand once in each. DuckDB removes the others. */
export function choose(operand: Sql, write: (operand: string) => string): string {
  const canRepeat = (sql: string) => isName(sql) || sql.length <= MAX_REPEATED_LENGTH;
  return bind([operand], canRepeat, (x) => write(String(x)));
}

/** Returns `list_transform` of a list, with the expression that `write` returns for one element. */
export function eachItem(list: Sql, write: (item: string) => string): string {
  const variable = variableAt(depth);
  return `list_transform(${list}, lambda ${variable}: ${atDepth(depth + 1, () => write(variable))})`;
}

/** Returns the elements of a list for which the condition of `write` is true. */
export function keptItems(list: Sql, write: (item: string) => string): string {
  const variable = variableAt(depth);
  return `list_filter(${list}, lambda ${variable}: ${atDepth(depth + 1, () => write(variable))})`;
}

/** DuckDB compares maps entry by entry, so equal maps must have their keys in the same order. */
export function sortedMap(keys: Sql, values: Sql): string {
  return `map_from_entries(list_sort(map_entries(map(${keys}, ${values}))))`;
}

const variableAt = (level: number) => `${GENERATED_PREFIX}v${level}`;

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
  operands: readonly Sql[],
  canRepeat: (sql: string) => boolean,
  write: (...operands: Sql[]) => string,
): string {
  const bound = operands.map(String).filter((sql) => !canRepeat(sql));
  if (bound.length === 0) return `(${write(...operands)})`;
  const variable = variableAt(depth);
  const fields = bound.map((sql, index) => `f${index} := ${sql}`);
  const value = bound.length === 1 ? bound[0] : `struct_pack(${fields.join(", ")})`;
  const references = operands.map((operand) => {
    const index = bound.indexOf(String(operand));
    if (index < 0) return operand;
    // In HAVING, DuckDB takes `variable.f0` for a column of a table.
    const reference = bound.length === 1 ? variable : `${variable}['f${index}']`;
    return typeof operand === "string" ? reference : operand.with(reference);
  });
  return `list_transform([${value}], lambda ${variable}: ${atDepth(depth + 1, () => write(...references))})[1]`;
}

/**
 * Returns an expression of `type` that is null if `text` is, and otherwise fails with SQL_EXECUTION. It is a cast, because
 * DuckDB's `error()` is volatile, which would keep filters from reaching the scans.
 */
export function failure(text: Sql, problem: string, type: string): string {
  const message = `'${FAILURE_MARK}"' || left(${text}, ${MAX_SHOWN_LENGTH}) || ${quoteString(`" ${problem}`)}`;
  return `CAST(CAST(CAST(${message} AS BOOLEAN) AS VARCHAR) AS ${type})`;
}
