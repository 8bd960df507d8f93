/** The parameters of a query as plain data, which can be sent to a task. */

import type { DuckDBPreparedStatement, DuckDBType, DuckDBValue } from "@duckdb/node-api";
import { duckdb } from "../base/duckdb.js";
import { FALSE_PARAMETER } from "../base/sql-text.js";
import { fromJs } from "./from-js.js";
import { nativeType, type SqlType } from "./sql-type.js";

/** The values of a statement's parameters, by name. */
export interface Parameters {
  readonly values: Record<string, DuckDBValue>;
  readonly types: Record<string, DuckDBType>;
}

export interface QueryParameter {
  /** The generated name. */
  readonly name: string;
  /** The user's name, for errors. */
  readonly label: string;
  readonly type: SqlType;
  readonly value: unknown;
}

/** @throws INVALID_DATA for a value that does not fit its type */
export function bindParameters(parameters: readonly QueryParameter[]): Parameters {
  const bound: Parameters = { values: {}, types: {} };
  for (const { name, label, type, value } of parameters) {
    bound.values[name] = fromJs(type, `the parameter $${label}`)(value);
    bound.types[name] = value === null || value === undefined ? duckdb().SQLNULL : nativeType(type);
  }
  return bound;
}

/** Binds the values that a statement uses. DuckDB says which these are. */
export function bindStatement(statement: DuckDBPreparedStatement, { values, types }: Parameters): void {
  for (let index = 1; index <= statement.parameterCount; index++) {
    const name = statement.parameterName(index);
    const type = types[name];
    if (name === FALSE_PARAMETER) statement.bindBoolean(index, false);
    else if (type !== undefined) statement.bindValue(index, values[name] ?? null, type);
  }
}
