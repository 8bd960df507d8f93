/** Spark's implicit conversions of operands to numbers. */

import { VolleyError } from "volley";
import { decimalDigits, isFloat, isInteger, type SqlType, type TypeId } from "../types/sql-type.js";
import { decimalAsDouble, type Exact } from "./numbers.js";
import type { Operand } from "./operand.js";
import { textAsNumber } from "./parse-text.js";

export const INTEGER_DIGITS: Readonly<Record<string, number>> = {
  TINYINT: 3,
  SMALLINT: 5,
  INTEGER: 10,
  UTINYINT: 5,
  USMALLINT: 10,
};
/** Also of a sum of integers, which is a BIGINT in Spark. */
export const BIGINT_DIGITS = 20;
export const isDecimal = ({ type }: Operand) => type.id === "DECIMAL";
export const isExact = (operand: Operand) => isDecimal(operand) || isInteger(operand.type);
export const isNumber = (operand: Operand) => isExact(operand) || isFloat(operand.type);
export const has = (operands: readonly Operand[], id: TypeId) => operands.some(({ type }) => type.id === id);

/** Next to a decimal, an integer constant has only the digits that it needs. */
export function exact({ sql, type, known: { integer } }: Operand): Exact {
  if (type.id === "DECIMAL") return { sql, ...decimalDigits(type) };
  const own = integer === undefined ? undefined : String(integer).replace("-", "").length;
  return { sql, precision: own ?? INTEGER_DIGITS[type.id] ?? BIGINT_DIGITS, scale: 0 };
}

export function asDouble(operand: Operand): string {
  if (operand.type.id === "VARCHAR") return textAsNumber(operand.sql, "double");
  return isDecimal(operand) ? decimalAsDouble(exact(operand)) : `CAST(${operand.sql} AS DOUBLE)`;
}

/** Spark drops the fraction of a number where it expects an integer, whereas DuckDB's cast rounds it. */
export function truncated(value: Operand): string {
  if (value.type.id === "VARCHAR") return textAsNumber(value, "bigint");
  return isNumber(value) && !isInteger(value.type) ? `trunc(${value})` : value.sql;
}

export function wrongType(name: string, expected: string, { sql }: SqlType): VolleyError {
  return new VolleyError("SQL_ANALYSIS", `${name} takes ${expected}, not a value of type ${sql}. Cast it first`);
}
