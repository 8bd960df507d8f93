/** The operands of typed operations, and their conversions as numbers. */

import { VolleyError } from "volley";
import { decimalDigits, isFloat, isInteger, type SqlType, scalarType, type TypeId } from "../types/sql-type.js";
import { textAsNumber } from "./casts.js";
import { decimalAsDouble, type Exact } from "./numbers.js";

export interface Operand {
  readonly sql: string;
  /** It is UNKNOWN until the operand has been bound. */
  readonly type: SqlType;
  /** The value, if the operand is an integer constant or parameter. */
  readonly integer?: bigint | undefined;
  readonly isParameter?: boolean;
  /** Whether it is constant text that has a zone or is read in UTC. As an instant, it then needs no conversion. */
  readonly hasFixedOffset?: boolean;
}

export const UNKNOWN = scalarType("UNKNOWN");

export interface TypedOperation {
  readonly write: (...operands: Operand[]) => string;
  /** Returns the type of the result, as far as arithmetic needs it. A long sum then needs only the types of its terms. */
  readonly resultType?: (...operands: Operand[]) => SqlType;
  /** Returns the expression whose type counts as that of the operand. */
  readonly typedBy?: (sql: string) => string;
  /** Whether the result is a boolean, although DuckDB may not accept the operands as they are. */
  readonly isComparison?: boolean;
  /**
   * Set if no SQL serves all types of the first operand, which is then found before anything around the operation is bound.
   * With "after a failure", the SQL for an unknown type is tried first.
   */
  readonly needsType?: "always" | "after a failure";
}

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
export function exact({ sql, type, integer }: Operand): Exact {
  if (type.id === "DECIMAL") return { sql, ...decimalDigits(type) };
  const own = integer === undefined ? undefined : String(integer).replace("-", "").length;
  return { sql, precision: own ?? INTEGER_DIGITS[type.id] ?? BIGINT_DIGITS, scale: 0 };
}

export function asDouble(operand: Operand): string {
  if (operand.type.id === "VARCHAR") return textAsNumber(operand.sql, "double");
  return isDecimal(operand) ? decimalAsDouble(exact(operand)) : `CAST(${operand.sql} AS DOUBLE)`;
}

export function wrongType(name: string, expected: string, { sql }: SqlType): VolleyError {
  return new VolleyError("SQL_ANALYSIS", `${name} takes ${expected}, not a value of type ${sql}. Cast it first`);
}
