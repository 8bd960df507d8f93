/**
 * In SQL that the user wrote, only DuckDB knows the scopes, and so the types. There, a placeholder replaces each entry of the
 * table of functions until `specialize` has found them. It is valid syntax, so the text can be parsed and printed meanwhile.
 */

import { GENERATED_PREFIX, quoteString, withoutQuotedText } from "../../base/sql-text.js";
import type { ExpressionTree } from "../../logical/syntax-tree.js";
import { isOperationName, type OperationName } from "../function-table.js";
import type { Sql } from "../operand.js";

/** The name of the placeholder. Its first argument is the name of the entry. */
export const TYPED = `${GENERATED_PREFIX}typed`;

export function typed(name: OperationName, ...operands: Sql[]): string {
  return `${TYPED}(${[quoteString(name), ...operands].join(", ")})`;
}

/** Returns the entry that a node of a syntax tree stands for, if it is a placeholder. */
export function operationIn({ function_name, arguments: [first] = [] }: ExpressionTree): OperationName | undefined {
  const name = first?.expression.literal?.text ?? "";
  return function_name === TYPED && isOperationName(name) ? name : undefined;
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
