/** What binding an expression needs from the query around it. */

import type { WarningCode } from "volley/internal";
import type { Action, RegisteredFunction } from "../sources/table.js";
import type { UserFunction } from "../task/user-functions.js";
import type { Bound, ParameterNode } from "./node.js";

/** Finds the columns that an expression can read. */
export interface Names {
  /** Finds a name of the typed API. Throws SQL_ANALYSIS if it is unknown or ambiguous. */
  find(name: string, side: string | undefined): Bound;
  /** Whether a column has exactly this name, in this case. */
  has(name: string): boolean;
  /** Returns how a path of names in SQL text is written for DuckDB, or undefined to leave it as it is. */
  findPath(path: readonly string[]): readonly string[] | undefined;
  /** Returns the value of an earlier item of the same `select`, if the name means that and no column of the input. */
  findEarlier?(name: string): Bound | undefined;
}

/** Collects the parameters, functions and warnings of a query. `QueryBuilder` describes the methods. */
export interface Binder {
  readonly action: Action;
  readonly parameters: { add(value: unknown, options?: { readonly isChecked?: boolean }): ParameterNode };
  function(definition: RegisteredFunction, label?: string): Promise<UserFunction>;
  warn(code: WarningCode, message: string): void;
}
