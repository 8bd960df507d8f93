/**
 * Times without a zone next to instants. When the clocks go back, they show one hour twice. Spark converts such a time to
 * the first of its two instants, and DuckDB to the second, so the conversion cannot be left to DuckDB.
 */

import { IS_UTC } from "../base/sql-text.js";
import { anyScalar } from "../types/changed-values.js";
import { INSTANT, type SqlType } from "../types/sql-type.js";
import { hasZone, instantAt } from "./instants.js";
import { failure, once } from "./templates.js";

const PROBLEM = "has a local time that occurs twice in the session's timeZone. Cast both sides to timestamp";

const isLocal = ({ id }: SqlType) => id === "TIMESTAMP" || id === "VARCHAR";
const areMixed = (types: readonly SqlType[]) => types.some(isLocal) && types.some(({ id }) => id === INSTANT.id);

/** Whether one type has an instant where the other has a TIMESTAMP or text. */
export function mixesLocalTime(one: SqlType, other: SqlType): boolean {
  return anyScalar("", one, other, (_, ...types) => (areMixed(types) ? "TRUE" : undefined)) !== undefined;
}

/** Converts a TIMESTAMP or text to Spark's instant, and returns other values as they are. */
export function firstInstant(sql: string, type: SqlType): string {
  if (!isLocal(type)) return sql;
  const fromLocal = (value: string) => instantAt(`CAST(${value} AS TIMESTAMP)`);
  const fromText = (text: string) =>
    `CASE WHEN ${hasZone(text)} THEN CAST(${text} AS TIMESTAMPTZ) ELSE ${fromLocal(text)} END`;
  const inZone = type.id === "VARCHAR" ? once([sql], fromText) : fromLocal(sql);
  // A filter with a plain cast can still skip files.
  return `(CASE WHEN ${IS_UTC} THEN CAST(${sql} AS TIMESTAMPTZ) ELSE ${inZone} END)`;
}

/**
 * Where only DuckDB can convert between `type` and `others`, fails for a value that it would match differently.
 * `isOnlyCheck` is set if the other side is not checked.
 */
export function outsideRepeatedHour(
  sql: string,
  type: SqlType,
  others: readonly SqlType[],
  isOnlyCheck = false,
): string {
  // A list or a struct is checked on the side of its local times, so that an unrelated instant does not fail the query.
  const test = (scalar: string, own: SqlType, other: SqlType) =>
    areMixed([own, other]) && (isLocal(own) || isOnlyCheck || type.id === INSTANT.id) ? isRepeated(scalar) : undefined;
  const conditions = (value: string) => new Set(others.flatMap((other) => anyScalar(value, type, other, test) ?? []));
  if (conditions(sql).size === 0) return sql;
  const checked = once([sql], (value) => {
    // The failure is a boolean, because the type of a Date in the value may still change.
    const error = failure(`CAST(${value} AS VARCHAR)`, PROBLEM, "BOOLEAN");
    return `CASE WHEN CASE WHEN ${[...conditions(value)].join(" OR ")} THEN ${error} ELSE TRUE END THEN ${value} END`;
  });
  return `(CASE WHEN ${IS_UTC} THEN ${sql} ELSE ${checked} END)`;
}

function isRepeated(value: string): string {
  return once([`TRY_CAST(${value} AS TIMESTAMP)`], (local) => `${instantAt(local)} <> CAST(${local} AS TIMESTAMPTZ)`);
}
