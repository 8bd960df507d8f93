/**
 * Calls that appear in SQL text in place of an expression that cannot be written yet. They are valid syntax, so the text can be
 * parsed, printed and merged with other text in the meantime, but none of them reaches DuckDB's binder.
 */

import { GENERATED_PREFIX, quoteString, withoutQuotedText } from "../base/sql-text.js";
import type { OperationName } from "./typed-operations.js";

/** An operation whose SQL depends on the types of its operands. `specialize` replaces it. */
export const TYPED = `${GENERATED_PREFIX}typed`;
/** A function in Spark's SQL text. It is replaced after the operators around it, so that those are all the user's. */
export const CALL = `${GENERATED_PREFIX}call`;
/** Encloses the text of `sparkExpr`, whose operators do not have Spark's meaning yet. */
export const SPARK_TEXT = `${GENERATED_PREFIX}spark`;
/** Encloses a column that is interpolated in `sparkExpr`, and keeps its own meaning. */
export const INTERPOLATED = `${GENERATED_PREFIX}interpolated`;

/** The position of a row among those of its stage. The query builder replaces it by a function that counts in each task. */
export const ROW_POSITION = `${GENERATED_PREFIX}row_position`;
/** Encloses the list of `posexplode` where it is evaluated a second time. The query builder checks and removes it. */
export const REPEATED_LIST = `${GENERATED_PREFIX}repeated_list`;

export function typed(operation: OperationName, ...operands: string[]): string {
  return `${TYPED}(${[quoteString(operation), ...operands].join(", ")})`;
}

export function deferredCall(name: string, operands: readonly string[]): string {
  return `${CALL}(${[quoteString(name), ...operands].join(", ")})`;
}

/** SQL text, cut at the calls of one function. */
export type Pieces = readonly (string | Placeholder)[];

export interface Placeholder {
  readonly operands: readonly Pieces[];
}

/** Finds the calls of the function `name`, at any depth. */
export function cutAtCalls(sql: string, name: string): Pieces {
  const root: (string | Placeholder)[] = [];
  const open: { operands: (string | Placeholder)[][]; depth: number }[] = [];
  let depth = 0;
  let start = 0;
  for (const { 0: mark, index } of withoutQuotedText(sql).matchAll(new RegExp(`\\b${name}\\(|[()[\\]{},]`, "g"))) {
    const call = open.at(-1);
    const pieces = call?.operands.at(-1) ?? root;
    const startsCall = mark.length > 1;
    if (startsCall || (call?.depth === depth && (mark === "," || mark === ")"))) {
      pieces.push(sql.slice(start, index));
      start = index + mark.length;
      if (startsCall) {
        const inner = { operands: [[]], depth: depth + 1 };
        pieces.push(inner);
        open.push(inner);
      } else if (mark === ",") call?.operands.push([]);
      else open.pop();
    }
    if (/[([{]$/.test(mark)) depth++;
    else if (mark !== ",") depth--;
  }
  // Brackets that do not match are a syntax error, which DuckDB reports.
  return open.length > 0 ? [sql] : [...root, sql.slice(start)];
}

export function joinPieces(pieces: Pieces, write: (call: Placeholder) => string): string {
  return pieces
    .map((piece) => (typeof piece === "string" ? piece : write(piece)))
    .join("")
    .trim();
}

/** Replaces the calls of the function `name`, from the inside. */
export function replaceCalls(sql: string, name: string, write: (...operands: string[]) => string): string {
  const replace = (call: Placeholder): string => write(...call.operands.map((pieces) => joinPieces(pieces, replace)));
  return sql.includes(name) ? joinPieces(cutAtCalls(sql, name), replace) : sql;
}

/** Returns the value of a string constant. */
export function unquoted(literal: string): string {
  return literal.slice(1, -1).replaceAll("''", "'");
}
