/** The SQL of `fillna`, `dropna` and `replace`. As in Spark, NaN counts as missing, like null. */

import { VolleyError } from "volley";
import { showValue } from "volley/internal";
import { isValidDate } from "volley/schema";
import { quoteName } from "../base/sql-text.js";
import type { QueryBuilder, Resolved } from "../execution/query-builder.js";
import { integerBits, isFloat, isInteger, isTimestamp, isUnsigned, type SqlType } from "../types/sql-type.js";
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

/** The options of `DataFrame.fillna` and `DataFrame.replace`. */
export interface SubsetOptions<Name extends string = string> {
  /** The columns to change. The default is all of them. */
  readonly subset?: readonly Name[] | undefined;
}

export function isFillValue(value: unknown): value is FillValue {
  return ["string", "number", "bigint", "boolean"].includes(typeof value) || isValidDate(value);
}

/** `values` are by the name of the column. A single value fills all columns of `subset` that can hold it. */
export async function fillMissing(
  input: Resolved,
  values: FillValue | ReadonlyMap<string, FillValue>,
  builder: QueryBuilder,
  subset = input.names,
): Promise<Resolved> {
  const positions = subset.map((name) => positionOf(name, input));
  const columns = await builder.describe(input.sql);
  const byPosition = isFillValue(values)
    ? undefined
    : new Map([...values].map(([name, value]) => [positionOf(name, input), value]));
  const items = itemsOf(input).map((item, index): Item => {
    const [name, sql, declared] = item;
    const { type } = columns[index]!;
    const value = isFillValue(values) ? values : byPosition!.get(index);
    if (value === undefined || !positions.includes(index)) return item;
    if (!canHold(type, value)) {
      if (byPosition !== undefined) throw cannotHold("fillna", name, type, value);
      const isNumeric = isInteger(type) || type.id === "DECIMAL";
      if (isNumeric && (typeof value === "number" || typeof value === "bigint"))
        builder.warn(
          "DEFAULT_IGNORED",
          `fillna skips the ${type.sql} column "${name}", which cannot hold the value exactly. Spark would cast the ` +
            "value. Fill that column by its name, or pass a subset without it",
        );
      return item;
    }
    const fill = constantOf(value, type, builder);
    return [name, `coalesce(${withoutNan(sql, type)}, ${fill})`, declared && { ...declared, isOptional: false }];
  });
  return project(input, items);
}

/** A Date is its time in UTC in a column without a zone. As text, it does not depend on the session's zone. */
function constantOf(value: FillValue | null, type: SqlType, builder: QueryBuilder): string {
  return `CAST(${builder.parameter(value instanceof Date ? value.toISOString() : value)} AS ${type.sql})`;
}

/** Replaces values in the columns of `subset` that have their kind. Throws SQL_ANALYSIS if one cannot hold a new value. */
export async function replaceValues(
  input: Resolved,
  replacements: ReadonlyMap<FillValue, FillValue | null>,
  builder: QueryBuilder,
  subset = input.names,
): Promise<Resolved> {
  const positions = subset.map((name) => positionOf(name, input));
  const columns = await builder.describe(input.sql);
  const items = itemsOf(input).map((item, index): Item => {
    const [name, sql] = item;
    const { type } = columns[index]!;
    const pairs = positions.includes(index) ? [...replacements].filter(([old]) => canHold(type, old)) : [];
    const branches = pairs.map(([old, value]) => {
      if (value !== null && !canHold(type, value)) throw cannotHold("replace", name, type, value);
      return `WHEN ${sql} = ${constantOf(old, type, builder)} THEN ${constantOf(value, type, builder)}`;
    });
    return branches.length === 0 ? item : [name, `(CASE ${branches.join(" ")} ELSE ${sql} END)`];
  });
  return project(input, items);
}

function cannotHold(method: string, name: string, type: SqlType, value: FillValue): VolleyError {
  const problem = `the ${type.sql} column "${name}" cannot hold ${showValue(value)}`;
  return new VolleyError("SQL_ANALYSIS", `${method}: ${problem}. Cast it first`);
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
  if (value instanceof Date) return isTimestamp(type) || (type.id === "DATE" && value.getTime() % MS_PER_DAY === 0);
  if (isInteger(type)) {
    const bits = integerBits(type);
    const wrap = isUnsigned(type) ? BigInt.asUintN : BigInt.asIntN;
    return Number.isInteger(Number(value)) && wrap(bits, BigInt(value)) === BigInt(value);
  }
  if (type.id !== "DECIMAL") return isFloat(type);
  const { precision, scale } = type;
  const number = Number(value);
  return Math.abs(number) < 10 ** (precision - scale) && Number(number.toFixed(scale)) === number;
}
