/** The frames of `fillna`, `dropna` and `replace`. As in Spark, NaN counts as missing, like null. */

import { VolleyError } from "volley";
import { exactIsoText, showValue } from "volley/internal";
import { isValidDate } from "volley/schema";
import { DEFAULT_IGNORED_MARK, FAILURE_MARK } from "../base/duckdb.js";
import { quoteString } from "../base/sql-text.js";
import type { QueryBuilder } from "../execution/query-builder.js";
import { type Bound, template } from "../expression/node.js";
import { columnNode, columnsNamed, findColumn, itemOf } from "../frame/columns.js";
import { filter, project } from "../frame/merge.js";
import type { Frame, Item } from "../frame/node.js";
import {
  type Field,
  integerBits,
  isFloat,
  isInteger,
  isTimestamp,
  isUnsigned,
  type SqlType,
} from "../types/sql-type.js";
import { MS_PER_DAY } from "../types/to-js.js";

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
  input: Frame,
  values: FillValue | ReadonlyMap<string, FillValue>,
  builder: QueryBuilder,
  subset: readonly string[] = ["*"],
): Promise<Frame> {
  const ids = columnsNamed(input, subset).map(({ id }) => id);
  const columns = await builder.describe(input);
  const idToValue = isFillValue(values)
    ? undefined
    : new Map([...values].map(([name, value]) => [findColumn(input.columns, name).id, value]));
  const items = input.columns.map((column, index): Item => {
    const item = itemOf(column);
    const { name, declared } = column;
    const { type } = columns[index]!;
    const value = isFillValue(values) ? values : idToValue?.get(column.id);
    if (value === undefined || !(idToValue !== undefined || ids.includes(column.id))) return item;
    if (!canHold(type, value)) {
      if (idToValue !== undefined) throw cannotHold("fillna", name, type, value);
      const isNumeric = isInteger(type) || type.id === "DECIMAL";
      const isSkipped = !isNumeric || (typeof value !== "number" && typeof value !== "bigint");
      return isSkipped ? item : { ...item, value: failingOnNull(item, type) };
    }
    const filled = template(
      [withoutNan(item.value, type), constantOf(value, type, builder)],
      (x, fill) => `coalesce(${x}, ${fill})`,
    );
    return { ...item, value: filled, declared: declared && { ...declared, isOptional: false } };
  });
  return project(input, items);
}

/** Spark would cut the value to the column's type, and leaving the null would ignore it. A column without nulls is right. */
function failingOnNull({ name, value }: Item, type: SqlType): Bound {
  const message =
    `${DEFAULT_IGNORED_MARK}fillna meets a null in the ${type.sql} column "${name}", which cannot hold the value exactly. ` +
    'Cast that column to "double" first, fill it by its name, or pass a subset without it';
  // The failure is a cast, for the reason that `failure` gives.
  const failure = (x: string) =>
    `CAST(CASE WHEN ${x} IS NULL THEN ${quoteString(FAILURE_MARK + message)} END AS BOOLEAN)`;
  return template([value], (x) => `(CASE WHEN ${x} IS NOT NULL THEN ${x} WHEN ${failure(x)} THEN NULL END)`);
}

/** A Date is its time in UTC in a column without a zone. As text, it does not depend on the session's zone. */
function constantOf(value: FillValue | null, type: SqlType, builder: QueryBuilder): Bound {
  const parameter = builder.parameters.add(value instanceof Date ? exactIsoText(value) : value);
  return template([parameter], (sql) => `CAST(${sql} AS ${type.sql})`);
}

/** Replaces values in the columns of `subset` that have their kind. Throws SQL_ANALYSIS if one cannot hold a new value. */
export async function replaceValues(
  input: Frame,
  replacements: ReadonlyMap<FillValue, FillValue | null>,
  builder: QueryBuilder,
  subset: readonly string[] = ["*"],
): Promise<Frame> {
  const ids = columnsNamed(input, subset).map(({ id }) => id);
  const columns = await builder.describe(input);
  const items = input.columns.map((column, index): Item => {
    const item = itemOf(column);
    const { name } = column;
    const { type } = columns[index]!;
    const pairs = ids.includes(column.id) ? [...replacements].filter(([old]) => canHold(type, old)) : [];
    const branches = pairs.map(([old, value]) => {
      if (value !== null && !canHold(type, value)) throw cannotHold("replace", name, type, value);
      const operands = [item.value, constantOf(old, type, builder), constantOf(value, type, builder)];
      return template(operands, (x, from, to) => `WHEN ${x} = ${from} THEN ${to}`);
    });
    const value = template([item.value, ...branches], (x, ...cases) => `(CASE ${cases.join(" ")} ELSE ${x} END)`);
    return branches.length === 0 ? item : { ...item, value, declared: undefined };
  });
  return project(input, items);
}

function cannotHold(method: string, name: string, type: SqlType, value: FillValue): VolleyError {
  const problem = `the ${type.sql} column "${name}" cannot hold ${showValue(value)}`;
  return new VolleyError("SQL_ANALYSIS", `${method}: ${problem}. Cast it first`);
}

export async function dropMissing(input: Frame, options: DropnaOptions, builder: QueryBuilder): Promise<Frame> {
  const { how = "any", thresh, subset = ["*"] } = options;
  const fields = await builder.describe(input);
  const present = columnsNamed(input, subset).map((column) => {
    const { type } = fields.find(({ name }) => name === column.id) as Field;
    return template([withoutNan(columnNode(column), type)], (x) => `${x} IS NOT NULL`);
  });
  const write = (...tests: string[]) =>
    thresh === undefined
      ? tests.join(how === "any" ? " AND " : " OR ")
      : `list_sum([${tests.map((test) => `CAST(${test} AS INTEGER)`).join(", ")}]) >= ${thresh}`;
  return filter(input, template(present, write));
}

function withoutNan(value: Bound, type: SqlType): Bound {
  return isFloat(type) ? template([value], (x) => `(CASE WHEN NOT isnan(${x}) THEN ${x} END)`) : value;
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
