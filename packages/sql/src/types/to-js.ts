/** Converts DuckDB's values to JavaScript. docs/libraries/sql-reference.md has the table of types. */

import type {
  DuckDBBlobValue,
  DuckDBDateValue,
  DuckDBListValue,
  DuckDBMapValue,
  DuckDBStructValue,
  DuckDBTimestampNanosecondsValue,
  DuckDBTimestampValue,
  DuckDBValue,
} from "@duckdb/node-api";
import { VolleyError } from "volley";
import { parseJsonColumn, variantInteger, variantNumber } from "volley/formats";
import { dateOfNanoseconds, digitsReporter, warnOnce } from "volley/internal";
import { asTimeClass, tickOf, timeReader, UNKNOWN_TYPE, unscaledDecimal, type ValueType } from "volley/schema";
import { duckdb } from "../base/duckdb.js";
import { childType, decimalDigits, type SqlType, transferType } from "./sql-type.js";
import { declaredField, declaredItem } from "./zod-columns.js";

export const MS_PER_DAY = 86_400_000;

/** Every decimal with this many digits survives the conversion to a number and back. */
const EXACT_DIGITS = 15;

/** Converts a value of the transfer type (see `transferType`). */
export type ToJs = (value: DuckDBValue) => unknown;

export interface ToJsOptions {
  /** Whether integers wider than 32 bits become bigints. */
  readonly bigints: boolean;
  /** Whether a value that a number cannot hold becomes a bigint or text, which the writers of RDDs store exactly. */
  readonly keepsDigits?: boolean | undefined;
  /** Names the value in an error, such as `column "id"`. */
  readonly label: string;
  /** The name of the column, if the value is in one. */
  readonly column?: string;
}

/** A `declared` type selects other values than the default ones, as far as it agrees with the SQL type. */
export function toJs(type: SqlType, options: ToJsOptions, declared?: ValueType): ToJs {
  const convert = (nonNullToJs(type, options, declared) as ToJs | undefined) ?? ((value) => value);
  const forNull = declared?.isOptional === true && declared.isNullable !== true ? undefined : null;
  return (value) => (value === null ? forNull : convert(value));
}

function nonNullToJs(
  type: SqlType,
  options: ToJsOptions,
  declared: ValueType | undefined,
): ((value: never) => unknown) | undefined {
  if (declared?.kind === "unknown" && declared.isJson === true) return parseJsonColumn;
  if (type.id === "DECIMAL") return declared?.kind === "decimal" ? undefined : decimalReader(type, options, declared);
  if (type.id === "VARIANT") return variantToJs;
  if (type.id === "BIGNUM") return (text: string) => toInteger(BigInt(text), options);
  if (type.id === "STRUCT" && type.children.length === 0) return () => ({});
  switch (transferType(type).id) {
    case "BIGINT":
    case "UBIGINT":
    case "HUGEINT":
    case "UHUGEINT":
      return declared?.kind === "bigint" ? undefined : (value: bigint) => toInteger(value, options);
    case "DATE":
      return timeConverter((day: DuckDBDateValue) => toDate(day, options), declared);
    case "TIMESTAMP":
    case "TIMESTAMP_TZ": {
      const read = timeReader(tickOf("timestamp_us"), UNKNOWN_TYPE, options.column);
      return timeConverter(({ micros }: DuckDBTimestampValue) => read(micros), declared);
    }
    case "TIMESTAMP_NS":
    case "TIMESTAMP_TZ_NS": {
      const read = timeReader(tickOf("timestamp_ns"), UNKNOWN_TYPE, options.column);
      const toTime = ({ nanos, isFinite }: DuckDBTimestampNanosecondsValue) =>
        isFinite ? read(nanos) : new Date(Number.NaN);
      return timeConverter(toTime, declared);
    }
    case "BLOB":
      return ({ bytes }: DuckDBBlobValue) => new Uint8Array(bytes);
    case "LIST": {
      const element = toJs(childType(type), options, declaredItem(declared));
      const toArray = ({ items }: DuckDBListValue) => items.map((item) => element(item));
      return declared?.kind === "list" && declared.isSet === true
        ? (list: DuckDBListValue) => toSet(toArray(list), options)
        : toArray;
    }
    case "MAP": {
      const map = declared?.kind === "map" ? declared : undefined;
      const key = toJs(childType(type, 0), options, map?.key);
      const value = toJs(childType(type, 1), options, map?.value);
      return ({ entries }: DuckDBMapValue) => {
        const pairs = entries.map((entry) => [key(entry.key), value(entry.value)] as const);
        return map?.isObject === true ? Object.fromEntries(pairs) : new Map(pairs);
      };
    }
    case "STRUCT": {
      const fields = type.children.map(({ name, type }) => ({
        name,
        convert: toJs(type, options, declaredField(declared, name)),
      }));
      if (declared?.kind === "struct" && declared.isTuple === true)
        return ({ entries }: DuckDBStructValue) => fields.map(({ name, convert }) => convert(entries[name] ?? null));
      const exact = fields.filter(({ name }) => declaredField(declared, name)?.isExact === true);
      return ({ entries }: DuckDBStructValue) => {
        const struct = Object.fromEntries(fields.map(({ name, convert }) => [name, convert(entries[name] ?? null)]));
        for (const { name } of exact) if (struct[name] === undefined) delete struct[name];
        return struct;
      };
    }
    default:
      return undefined;
  }
}

/** Returns the values of the class of `Temporal` that a schema asks for, instead of Dates. */
function timeConverter<V>(read: (value: V) => unknown, declared: ValueType | undefined): (value: V) => unknown {
  const timeClass = declared?.kind === "date" ? declared.timeClass : undefined;
  return timeClass === undefined ? read : (value) => asTimeClass(read(value), timeClass);
}

/** Returns what the readers of RDDs return for a VARIANT. */
function variantToJs(value: DuckDBValue): unknown {
  const api = duckdb();
  if (typeof value === "bigint") return variantInteger(value);
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof api.DuckDBVariantValue) return variantToJs(value.value);
  if (value instanceof api.DuckDBDecimalValue) return variantNumber(value.value, value.scale);
  if (value instanceof api.DuckDBBlobValue) return new Uint8Array(value.bytes);
  if (value instanceof api.DuckDBTimeValue) return value.micros;
  if ("items" in value) return value.items.map(variantToJs);
  if (value instanceof api.DuckDBStructValue)
    return Object.fromEntries(Object.entries(value.entries).map(([name, field]) => [name, variantToJs(field)]));
  if (value instanceof api.DuckDBDateValue) return new Date(value.days * MS_PER_DAY);
  if (value instanceof api.DuckDBTimestampValue || value instanceof api.DuckDBTimestampTZValue)
    return dateOfNanoseconds(value.micros * 1000n);
  const isTimestamp =
    value instanceof api.DuckDBTimestampNanosecondsValue || value instanceof api.DuckDBTimestampTZNanosecondsValue;
  return isTimestamp ? dateOfNanoseconds(value.nanos) : String(value);
}

/** Converts the text of a decimal to the nearest number, and has the driver warn if that drops digits. */
function decimalReader(
  type: SqlType,
  { label, keepsDigits, column }: ToJsOptions,
  declared: ValueType | undefined,
): (text: string) => number | string {
  const { precision, scale } = decimalDigits(type);
  const isDeclared = declared?.kind === "number";
  const subject =
    column === undefined
      ? "the input"
      : `column ${JSON.stringify(column)}${isDeclared ? ", as its schema declares it," : ""}`;
  const report =
    column === undefined
      ? undefined
      : digitsReporter({ column, event: isDeclared ? "roundedDeclaredDecimal" : "roundedDecimal" });
  let hasWarned = false;
  return (text) => {
    const number = Number(text);
    const isUnsafe = Math.abs(number) > Number.MAX_SAFE_INTEGER;
    if ((hasWarned && !isUnsafe) || text.length <= EXACT_DIGITS) return number;
    if (unscaledDecimal(number, precision, scale) === unscaledDecimal(text, precision, scale)) return number;
    if (keepsDigits) return text;
    if (isUnsafe && !isDeclared && /^-?\d+(\.0*)?$/.test(text))
      warnOnce(
        "VALUE_OUT_OF_RANGE",
        `${label} has a whole decimal above 2^53, which a number cannot hold exactly. To keep all digits, cast the ` +
          "value to VARCHAR. To accept the rounding, cast it to DOUBLE",
      );
    hasWarned = true;
    report?.();
    warnOnce(
      "PRECISION_LOST",
      `${subject} has decimals with more digits than a number holds, so they were rounded. To keep all digits, cast the ` +
        "value to VARCHAR. To accept the rounding, cast it to DOUBLE",
    );
    return number;
  };
}

function toDate(day: DuckDBDateValue, { label }: ToJsOptions): Date {
  const date = new Date(day.days * MS_PER_DAY);
  if (Number.isNaN(date.getTime()) && day.isFinite)
    warnOnce("VALUE_OUT_OF_RANGE", `${label} has a day outside the range of a Date. Cast the value to VARCHAR`);
  return date;
}

function toInteger(value: bigint, { bigints, keepsDigits, label }: ToJsOptions): bigint | number {
  if (bigints) return value;
  const number = Number(value);
  if (Number.isSafeInteger(number)) return number;
  if (keepsDigits) return value;
  throw new VolleyError(
    "SQL_UNSAFE_INTEGER",
    `${label} has the value ${value}, which a number cannot hold exactly. ` +
      "Pass { bigints: true } to the action, as in toStream({ bigints: true }) on a stream, or cast the value to DOUBLE or VARCHAR",
  );
}

/** A union or `coalesce` can put the lists of another column into one that the schema declares as a Set. */
function toSet(items: readonly unknown[], { label }: ToJsOptions): Set<unknown> {
  const set = new Set(items);
  if (set.size === items.length) return set;
  throw new VolleyError(
    "INVALID_DATA",
    `${label} is declared with z.set(), but has a list with duplicates. Declare it with z.array() to keep them`,
  );
}
