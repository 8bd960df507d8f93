/** What a function receives for each of its operands. */

import { VolleyError } from "volley";
import type { QueryParameter } from "../types/parameters.js";
import { decimalOf, isInteger, type SqlType, scalarType } from "../types/sql-type.js";

/** The type of an operand in SQL text, until a probe has found it. A function must then write SQL that binds for any type. */
export const UNKNOWN = scalarType("UNKNOWN");

export const ZONE_AFTER_TIME = /:\d\d?(\.\d*)?\s*[^\d\s:.]/;

/** DuckDB reads a longer constant as a double. */
const MAX_CONSTANT_DIGITS = 37;

interface Known {
  /** The value of an integer constant or parameter. */
  readonly integer?: bigint | undefined;
  /** The value of a string constant. That of a parameter is left out, because it must not become part of the SQL. */
  readonly text?: string | undefined;
  readonly isConstant?: boolean;
  readonly isParameter?: boolean;
  /** Set for constant text: whether it has a zone or is read in UTC. As an instant, it then needs no conversion. */
  readonly hasFixedOffset?: boolean;
  /** Set for constant text: whether it has a `$` or a backslash, which are special in a replacement. */
  readonly hasEscapes?: boolean;
  /** The name of the column or the field, if that is all that the operand is. */
  readonly name?: string | undefined;
  readonly hasSubquery?: boolean;
}

/** The SQL of a value, and its type. In a template literal, it stands for its SQL. */
export class Operand {
  readonly sql: string;
  readonly type: SqlType;
  readonly known: Known;

  constructor(sql: string, type: SqlType, known: Known = {}) {
    this.sql = sql;
    this.type = type;
    this.known = known;
  }

  /** Returns the same value, written in another way. */
  with(sql: string): Operand {
    return new Operand(sql, this.type, this.known);
  }

  toString(): string {
    return this.sql;
  }
}

/** SQL text, with or without its type. */
export type Sql = string | Operand;

export function integerOperand(integer: bigint): Operand {
  const type = scalarType(BigInt.asIntN(32, integer) === integer ? "INTEGER" : "BIGINT");
  return new Operand(String(integer), type, { integer, isConstant: true });
}

function knownOfText(text: string, timeZone: string): Known {
  return { hasFixedOffset: timeZone === "UTC" || ZONE_AFTER_TIME.test(text), hasEscapes: /[$\\]/.test(text) };
}

export function parameterOperand({ name, type, value }: QueryParameter, timeZone: string): Operand {
  const sql = `$${name}`;
  const known = { isConstant: true, isParameter: true };
  if (value === null) return new Operand(sql, scalarType("SQLNULL"), { isConstant: true });
  if (typeof value === "string")
    return new Operand(sql, scalarType("VARCHAR"), { ...known, ...knownOfText(value, timeZone) });
  return new Operand(sql, type, { ...known, integer: isInteger(type) ? BigInt(value as number | bigint) : undefined });
}

/** Returns undefined unless the SQL is NULL, a boolean, a string or an exact number. */
export function literalOperand(sql: string, timeZone: string): Operand | undefined {
  const known = { isConstant: true };
  if (/^null$/i.test(sql)) return new Operand(sql, scalarType("SQLNULL"), known);
  if (/^(true|false)$/i.test(sql)) return new Operand(sql, scalarType("BOOLEAN"), known);
  if (/^'[^']*(''[^']*)*'$/.test(sql)) {
    const text = sql.slice(1, -1).replaceAll("''", "'");
    return new Operand(sql, scalarType("VARCHAR"), { ...known, text, ...knownOfText(text, timeZone) });
  }
  const [, whole, fraction] = /^-?(?=\.?\d)0*(\d*)(?:\.(\d*))?$/.exec(sql) ?? [];
  if (whole === undefined || whole.length + (fraction?.length ?? 0) > MAX_CONSTANT_DIGITS) return undefined;
  const integer = fraction === undefined ? BigInt(sql) : undefined;
  if (integer !== undefined && BigInt.asIntN(64, integer) === integer) return integerOperand(integer);
  const scale = fraction?.length ?? 0;
  return new Operand(sql, decimalOf({ precision: Math.max(1, whole.length + scale), scale }), known);
}

/** Returns the value of an operand that has to be a string constant. */
export function constantText({ known }: Operand): string {
  if (known.text !== undefined) return known.text;
  throw new VolleyError("SQL_UNSUPPORTED", "a name, a format or a unit cannot have a NUL character");
}
