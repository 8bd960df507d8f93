/** The SQL of `fillna` and `dropna`. As in Spark, NaN counts as missing, like null. */

import { VolleyError } from "volley";
import { showValue } from "volley/extend";
import { isValidDate } from "volley/schema";
import { quoteName } from "../base/sql-text.js";
import type { QueryBuilder, Resolved } from "../execution/query-builder.js";
import { isFloat, isInteger, type SqlType } from "../types/sql-type.js";
import { MS_PER_DAY } from "../types/to-js.js";
import { project } from "./projections.js";
import { type Item, itemsOf, positionOf } from "./transformations.js";

/** A value that can replace missing ones. */
export type FillValue = string | number | bigint | boolean | Date;

/** The options of `DataFrame.dropna`. */
export interface DropnaOptions<Name extends string = string> {
  /** Whether a row is dropped if "any" of its values is missing, which is the default, or only if "all" are. */
  readonly how?: "any" | "all" | undefined;
  /** Keeps the rows with at least this many values that are not missing, instead of `how`. */
  readonly thresh?: number | undefined;
  /** The columns to look at. The default is all of them. */
  readonly subset?: readonly Name[] | undefined;
}

export function isFillValue(value: unknown): value is FillValue {
  return ["string", "number", "bigint", "boolean"].includes(typeof value) || isValidDate(value);
}

/** `values` are by the name of the column. A single value fills all columns that can hold it. */
export async function fillMissing(
  input: Resolved,
  values: FillValue | ReadonlyMap<string, FillValue>,
  builder: QueryBuilder,
): Promise<Resolved> {
  const columns = await builder.describe(input.sql);
  const byPosition = isFillValue(values)
    ? undefined
    : new Map([...values].map(([name, value]) => [positionOf(name, input), value]));
  const items = itemsOf(input).map((item, index): Item => {
    const [name, sql, declared] = item;
    const { type } = columns[index]!;
    const value = isFillValue(values) ? values : byPosition!.get(index);
    if (value === undefined) return item;
    if (!canHold(type, value)) {
      if (byPosition === undefined) return item;
      throw new VolleyError(
        "SQL_ANALYSIS",
        `fillna: the ${type.sql} column "${name}" cannot hold ${showValue(value)}. Cast it first`,
      );
    }
    // A cast to TIMESTAMPTZ would be a conversion that the session's time zone shifts.
    const parameter = builder.parameter(value);
    const fill = type.id === "TIMESTAMP_TZ" ? parameter : `CAST(${parameter} AS ${type.sql})`;
    return [name, `coalesce(${withoutNan(sql, type)}, ${fill})`, declared && { ...declared, isOptional: false }];
  });
  return project(input, items);
}

export async function dropMissing(input: Resolved, options: DropnaOptions, builder: QueryBuilder): Promise<Resolved> {
  const { how = "any", subset = input.names } = options;
  const columns = await builder.describe(input.sql);
  const present = subset.map((name) => {
    const position = positionOf(name, input);
    return `${withoutNan(quoteName(input.names[position]!), columns[position]!.type)} IS NOT NULL`;
  });
  const condition =
    options.thresh === undefined
      ? present.join(how === "any" ? " AND " : " OR ")
      : `list_sum([${present.map((test) => `CAST(${test} AS INTEGER)`).join(", ")}]) >= ${options.thresh}`;
  return { ...input, sql: `SELECT * FROM (${input.sql}) WHERE ${condition}` };
}

function withoutNan(sql: string, type: SqlType): string {
  return isFloat(type) ? `(CASE WHEN NOT isnan(${sql}) THEN ${sql} END)` : sql;
}

/** Whether a cast of the value neither fails nor rounds it, other than to the precision of a FLOAT. */
function canHold(type: SqlType, value: FillValue): boolean {
  if (typeof value === "string") return type.sql === "VARCHAR";
  if (typeof value === "boolean") return type.id === "BOOLEAN";
  if (value instanceof Date)
    return type.id.startsWith("TIMESTAMP") || (type.id === "DATE" && value.getTime() % MS_PER_DAY === 0);
  if (isInteger(type)) {
    const bits = 8 * 2 ** ["TINYINT", "SMALLINT", "INTEGER", "BIGINT", "HUGEINT"].indexOf(type.id.replace(/^U/, ""));
    const wrap = type.id.startsWith("U") ? BigInt.asUintN : BigInt.asIntN;
    return Number.isInteger(Number(value)) && wrap(bits, BigInt(value)) === BigInt(value);
  }
  const [precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(type.sql)?.slice(1).map(Number) ?? [];
  if (scale === undefined) return isFloat(type);
  const number = Number(value);
  return Math.abs(number) < 10 ** (precision! - scale) && Number(number.toFixed(scale)) === number;
}
