/**
 * A column is an object, so `a && b` is just `b`, and a query would silently lose the condition `a`. JavaScript offers no way to
 * intercept that operator. These three checks find it:
 *
 * - `trackColumns` finds the columns that a callback builds and does not use.
 * - Outside a callback, `refuseTestedColumn` looks up the call that builds a column in the source of the script.
 * - `refuseConjunction` looks up the argument of `where` there.
 */

import { VolleyError } from "volley";
import { CallSite, withCallSite } from "volley/extend";
import { testedCallAt } from "volley/internal";
import type { QueryBuilder } from "../execution/query-builder.js";
import type { Expression } from "../expression/node.js";
import type { Scope } from "../frame/columns.js";

/** "condition" is the result of a boolean operator. Whether the others are boolean is known only once the query binds. */
export type ColumnKind = "condition" | "reference" | "parameter" | "expression" | "generator" | "window";

interface Built {
  readonly node: Expression;
}

/** Throws INVALID_ARGUMENT if an unused column of a callback is boolean. */
export type UnusedCheck = (scope: Scope, builder: QueryBuilder) => Promise<void>;

/** The columns of the running callback that are not yet part of another column or of its result. */
let unused: Map<Built, ColumnKind> | undefined;

const built = new WeakSet<object>();

/** Whether a value is a column. */
export function isBuilt(value: unknown): boolean {
  return built.has(value as object);
}

export function markBuilt(column: Built, kind: ColumnKind): void {
  built.add(column);
  if (unused === undefined) refuseTestedColumn();
  // A lambda need not use its parameters.
  else if (kind !== "parameter") unused.set(column, kind);
}

let columnMakers: readonly object[] = [];

/** Sets the objects that have the names of all calls that return a column. Their modules import this one. */
export function setColumnMakers(makers: readonly object[]): void {
  columnMakers = makers;
}

/** @throws INVALID_ARGUMENT if the script tests the result of the running call, or the constant that holds it */
function refuseTestedColumn(): void {
  if (columnMakers.length === 0) return;
  const site = new CallSite("a column");
  const { name = "", operator, isOfArgument } = testedCallAt(site.place) ?? {};
  // Another name at the position means that the code was compiled.
  if (isOfArgument || !columnMakers.some((maker) => name in maker)) return;
  const advice = operator === "??" ? "For a default, write coalesce(a, b)" : NO_OPERATORS;
  const message = `${operator} tests the column that ${name} returns, and not its values. ${advice}`;
  throw withCallSite(new VolleyError("INVALID_ARGUMENT", message), site);
}

/** @throws INVALID_ARGUMENT if `&&` has made the argument of the running call of `where` */
export function refuseConjunction(): void {
  const site = new CallSite("where");
  const { name, isOfArgument } = testedCallAt(site.place) ?? {};
  if (!isOfArgument) return;
  const message = `the condition of ${name} is made with &&, and a && b is only b. Write a.and(b), or call ${name} once for each. For an optional condition, use if`;
  throw withCallSite(new VolleyError("INVALID_ARGUMENT", message), site);
}

export function markUsed(column: Built): void {
  unused?.delete(column);
}

/**
 * Calls `evaluate`, which runs a callback and marks the columns of its result as used. A callback that is not a
 * condition may ignore the columns that it has only named.
 *
 * @throws INVALID_ARGUMENT if the result of a boolean operator is unused
 */
export function trackColumns<T>(method: string, result: "condition" | "columns", evaluate: () => T): [T, UnusedCheck] {
  const outer = unused;
  const own = new Map<Built, ColumnKind>();
  unused = own;
  let value: T;
  try {
    value = evaluate();
  } finally {
    unused = outer;
  }
  if ([...own.values()].includes("condition")) throw unusedCondition(method);
  const suspects = [...own].filter(([, kind]) => kind === "expression" || kind === "window" || result === "condition");
  const check: UnusedCheck = async (scope, builder) => {
    for (const [{ node }] of suspects) {
      if ((await builder.typeIfValid(node, scope))?.id === "BOOLEAN") throw unusedCondition(method);
    }
  };
  return [value, check];
}

const NO_OPERATORS =
  "JavaScript's &&, ||, ! and ?: do not work on columns: write a.and(b), a.or(b), a.not() and when(a, x).otherwise(y)";

function unusedCondition(method: string): VolleyError {
  return new VolleyError(
    "INVALID_ARGUMENT",
    `the function given to ${method} builds a condition and does not use it. ${NO_OPERATORS}`,
  );
}
