/**
 * Chooses the SQL type of Date parameters in a session with a time zone.
 *
 * A Date stands for a TIMESTAMP or a DATE as UTC, and for a TIMESTAMPTZ as the instant. DuckDB converts the first two to
 * the third in the session's zone, so either type would shift the Date when it meets a column of the other. A parameter
 * therefore stays a TIMESTAMP only if that spares the bound query such a conversion, or if it is a day that is cast to DATE.
 */

import { VolleyError } from "volley";
import { quoteString } from "../base/sql-text.js";
import { withScalars } from "../types/changed-values.js";
import type { Parameters } from "../types/parameters.js";
import { INSTANT, PRECISE_INSTANT, type SqlType, scalarType } from "../types/sql-type.js";
import type { Analyzer } from "./analyzer.js";
import { boundPlan, constantsOf } from "./bound-plan.js";
import { appliesZone, type BoundExpression, castsOf, makesDay } from "./zone-casts.js";

export interface QueryWithDates {
  readonly sql: string;
  readonly parameters: Parameters;
  /** The types of the parameters that contain a TIMESTAMP, by name. */
  readonly dates: ReadonlyMap<string, SqlType>;
  /** The names of the parameters that are midnight in UTC, which is how a Date stands for a day. */
  readonly days: ReadonlySet<string>;
}

const ZONED: Partial<Record<SqlType["id"], SqlType>> = { TIMESTAMP: INSTANT, TIMESTAMP_NS: PRECISE_INSTANT };

/** Returns the type with TIMESTAMPTZ in place of each TIMESTAMP. */
export function withInstants(type: SqlType): SqlType {
  return withScalars(type, (scalar) => ZONED[scalar.id] ?? scalar);
}

/** Returns the type with TIMESTAMP in place of each TIMESTAMPTZ. */
export function withoutInstants(type: SqlType): SqlType {
  return withScalars(type, (scalar) => (scalar.id === INSTANT.id ? scalarType("TIMESTAMP") : scalar));
}

/** Returns the names of the parameters that must be bound as TIMESTAMPTZ. The query must be known to bind. */
export async function instantParameters(analyzer: Analyzer, query: QueryWithDates): Promise<string[]> {
  const constants = await constantsOf(analyzer, query.parameters);
  const casts = (instants: readonly string[]) => castsIn(analyzer, query, constants, instants);
  const conversions = async (instants: readonly string[]) => (await casts(instants))?.filter(appliesZone);
  const initial = await conversions([]);
  if (initial === undefined) {
    const advice = "Pass date.toISOString() instead, and cast it to TIMESTAMPTZ or TIMESTAMP";
    throw new VolleyError("SQL_UNSUPPORTED", `this query cannot have a Date parameter if timeZone is set. ${advice}`);
  }
  const names = [...query.dates.keys()];
  const chosen = await fewestConversions(names, initial, conversions);
  const remaining = chosen.length === 0 ? initial : ((await conversions(chosen)) ?? []);
  for (const name of remaining.length === 0 ? [] : names) {
    const others = await conversions(
      chosen.includes(name) ? chosen.filter((other) => other !== name) : [...chosen, name],
    );
    if (others === undefined || isSubset(remaining, others)) continue;
    // The other type would spare a conversion, but it needs another one.
    throw new VolleyError(
      "SQL_ANALYSIS",
      "one Date is used both as a TIMESTAMP and as a TIMESTAMPTZ, so timeZone would shift it in one of them. " +
        "Pass the Date separately to each comparison, or cast date.toISOString() to the type that you mean",
    );
  }
  const readsDays = (found: readonly BoundExpression[]) => found.filter(makesDay);
  const dayCount = readsDays((await casts(chosen)) ?? []).length;
  const instants = [...chosen];
  const tryInstants = async (added: readonly string[]) => {
    const found = await casts([...instants, ...added]);
    if (found === undefined || found.filter(appliesZone).length > remaining.length) return false;
    const shiftsDay = readsDays(found).length > dayCount && added.some((name) => query.days.has(name));
    if (!shiftsDay) instants.push(...added);
    return !shiftsDay;
  };
  const undecided = names.filter((name) => !chosen.includes(name));
  if (undecided.length === 0 || (await tryInstants(undecided)) || undecided.length === 1) return instants;
  for (const name of undecided) await tryInstants([name]);
  return instants;
}

/** Whether each conversion has its own counterpart, which converts the same kind of expression, among `others`. */
function isSubset(conversions: readonly BoundExpression[], others: readonly BoundExpression[]): boolean {
  const describe = ({ children: [value] = [] }: BoundExpression) => `${value?.type} ${value?.alias}`;
  const unmatched = others.map(describe);
  return conversions.every((conversion) => {
    const index = unmatched.indexOf(describe(conversion));
    return index >= 0 && unmatched.splice(index, 1).length > 0;
  });
}

/** Returns the parameters to bind as TIMESTAMPTZ so that the fewest conversions remain. */
async function fewestConversions(
  names: readonly string[],
  initial: readonly BoundExpression[],
  conversions: (instants: readonly string[]) => Promise<BoundExpression[] | undefined>,
): Promise<string[]> {
  // Most parameters are converted directly. The others reach the conversion through an expression or a column.
  const converted = new Set(initial.map(({ children }) => children?.[0]?.children?.[0]?.value?.value));
  const direct = names.filter((name) => converted.has(name));
  const others = names.filter((name) => !converted.has(name));
  if (others.length === 0 || initial.length === direct.length) return direct;

  const count = async (indirect: readonly string[]) =>
    (await conversions([...direct, ...indirect]))?.length ?? Number.POSITIVE_INFINITY;
  // Parameters that meet each other, as in a list, spare a conversion only together, so the search may start with all.
  const withNone = await count([]);
  const withAll = await count(others);
  let [chosen, fewest] = withAll < withNone ? [others, withAll] : [[] as string[], withNone];
  for (const name of others) {
    const isChosen = chosen.includes(name);
    const toggled = isChosen ? chosen.filter((other) => other !== name) : [...chosen, name];
    const remaining = await count(toggled);
    if (remaining < fewest || (isChosen && remaining === fewest)) {
      chosen = toggled;
      fewest = remaining;
    }
  }
  return [...direct, ...chosen];
}

/** Returns the casts of the query, or undefined if it has no serializable plan. A Date's text is its name. */
async function castsIn(
  analyzer: Analyzer,
  { sql, dates }: QueryWithDates,
  others: ReadonlyMap<string, string>,
  instants: readonly string[],
): Promise<BoundExpression[] | undefined> {
  const constants = new Map(others);
  for (const [name, type] of dates)
    constants.set(name, `CAST(${quoteString(name)} AS ${(instants.includes(name) ? withInstants(type) : type).sql})`);
  const plan = await boundPlan(analyzer, sql, constants);
  return plan && castsOf(plan);
}
