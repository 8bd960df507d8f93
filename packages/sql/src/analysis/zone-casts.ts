/** Finds the casts of a bound plan that depend on the session's time zone. */

import { VolleyError } from "volley";
import { findAll } from "../logical/syntax-tree.js";
import { containsType, isTimestamp, isZoned, type SqlType } from "../types/sql-type.js";
import { type PlanType, typeOf } from "./plan-types.js";

/** The parts of an expression of `json_serialize_plan` that are read here. */
export interface BoundExpression {
  readonly type: string;
  readonly alias?: string;
  /** A constant has none. */
  readonly return_type?: PlanType;
  readonly children?: readonly BoundExpression[];
  readonly value?: { readonly value?: unknown };
  /** A default cast does not see the settings of the session. */
  readonly function_data?: { readonly is_default_cast?: boolean };
}

type TypeTest = (type: SqlType) => boolean;

/** Whether a cast has such types in its operand and in its result, at any depth. */
function isCast(cast: BoundExpression, from: TypeTest, to: TypeTest): boolean {
  const has = (type: PlanType | undefined, test: TypeTest) => type !== undefined && containsType(typeOf(type), test);
  return has(cast.return_type, to) && has(cast.children?.[0]?.return_type, from);
}

/** Whether a cast applies the session's zone to find the day of an instant. */
export function makesDay(cast: BoundExpression): boolean {
  return isCast(cast, isZoned, ({ id }) => id === "DATE");
}

/** Whether a cast applies the session's zone to a day or to a time on a wall clock. */
export function makesInstant(cast: BoundExpression): boolean {
  return isCast(cast, (type) => type.id === "DATE" || (isTimestamp(type) && !isZoned(type)), isZoned);
}

export function castsOf(plan: object | undefined): BoundExpression[] {
  return findAll(plan, (node): node is BoundExpression => "type" in node && node.type === "OPERATOR_CAST");
}

/**
 * In `instant IN (subquery)`, and with ANY and ALL, DuckDB converts the subquery's days and local times as if they were UTC.
 *
 * @throws SQL_UNSUPPORTED
 */
export function refuseIgnoredZone(plan: object | undefined): void {
  if (!castsOf(plan).some((cast) => cast.function_data?.is_default_cast && makesInstant(cast))) return;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "comparing an instant with the DATE or TIMESTAMP column of a subquery would ignore timeZone. " +
      "Cast that column to TIMESTAMPTZ, or to timestamp in Spark's SQL",
  );
}
