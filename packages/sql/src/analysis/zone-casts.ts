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
  readonly value?: { readonly value?: unknown; readonly is_null?: boolean };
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

/** Like `makesInstant`, but also true for the cast by which DuckDB tests whether an instant equals a TIMESTAMP_NS. */
export function appliesZone(cast: BoundExpression): boolean {
  return makesInstant(cast) || isCast(cast, isZoned, ({ id }) => id === "TIMESTAMP_NS");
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

interface BoundComparison {
  readonly type?: unknown;
  /** The condition of a join has this in place of a type. */
  readonly comparison?: string;
  readonly left?: BoundExpression;
  readonly right?: BoundExpression;
  readonly children?: readonly BoundExpression[];
}

function isComparison(node: BoundComparison): node is BoundComparison {
  const kind = node.comparison ?? node.type;
  return typeof kind === "string" && kind.startsWith("COMPARE_");
}

function countInstants(type: SqlType): number {
  return type.children.reduce((sum, child) => sum + countInstants(child.type), Number(isZoned(type)));
}

function makesNestedText(cast: BoundExpression | undefined): boolean {
  const from = cast?.children?.[0]?.return_type;
  if (cast?.type !== "OPERATOR_CAST" || cast.return_type === undefined || from === undefined) return false;
  const to = typeOf(cast.return_type);
  const hasNestedText = to.children.length > 0 && containsType(to, ({ id }) => id === "VARCHAR");
  return hasNestedText && countInstants(to) < countInstants(typeOf(from));
}

/**
 * DuckDB converts text that is compared with an instant, but inside a nested value it compares the text of the instant.
 *
 * @throws SQL_UNSUPPORTED
 */
export function refuseInstantsAsText(plan: object | undefined): void {
  const operands = findAll(plan, isComparison).flatMap(({ left, right, children = [] }) => [left, right, ...children]);
  if (!operands.some(makesNestedText)) return;
  throw new VolleyError(
    "SQL_UNSUPPORTED",
    "text cannot be matched with an instant inside a tuple, a struct or a list. " +
      "Cast the text to TIMESTAMPTZ, or to timestamp in Spark's SQL",
  );
}
