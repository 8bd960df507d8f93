/** Converts DuckDB's values to JavaScript. docs/libraries/sql.md has the table of types. */

import type {
  DuckDBBlobValue,
  DuckDBDateValue,
  DuckDBListValue,
  DuckDBMapValue,
  DuckDBStructValue,
  DuckDBTimestampValue,
  DuckDBValue,
} from "@duckdb/node-api";
import { VolleyError } from "volley";
import { childType, type SqlType, transferType } from "./sql-type.js";

export const MS_PER_DAY = 86_400_000;

/** Converts a value of the transfer type (see `transferType`). */
export type ToJs = (value: DuckDBValue) => unknown;

export interface ToJsOptions {
  /** Whether integers wider than 32 bits become bigints. */
  readonly bigints: boolean;
  /** Names the value in an error, such as `column "id"`. */
  readonly label: string;
}

export function toJs(type: SqlType, options: ToJsOptions): ToJs {
  const convert = nonNullToJs(type, options) as ToJs | undefined;
  return convert === undefined ? (value) => value : (value) => (value === null ? null : convert(value));
}

function nonNullToJs(type: SqlType, options: ToJsOptions): ((value: never) => unknown) | undefined {
  if (type.id === "DECIMAL") return Number;
  if (type.id === "BIGNUM") return (text: string) => toInteger(BigInt(text), options);
  switch (transferType(type).id) {
    case "BIGINT":
    case "UBIGINT":
    case "HUGEINT":
    case "UHUGEINT":
      return (value: bigint) => toInteger(value, options);
    case "DATE":
      return ({ days }: DuckDBDateValue) => new Date(days * MS_PER_DAY);
    case "TIMESTAMP":
    case "TIMESTAMP_TZ":
      return ({ micros }: DuckDBTimestampValue) => new Date(Number(micros / 1000n) - (micros % 1000n < 0n ? 1 : 0));
    case "BLOB":
      return ({ bytes }: DuckDBBlobValue) => new Uint8Array(bytes);
    case "LIST": {
      const element = toJs(childType(type), options);
      return ({ items }: DuckDBListValue) => items.map((item) => element(item));
    }
    case "MAP": {
      const [key, value] = [toJs(childType(type, 0), options), toJs(childType(type, 1), options)];
      return ({ entries }: DuckDBMapValue) => new Map(entries.map((entry) => [key(entry.key), value(entry.value)]));
    }
    case "STRUCT": {
      const fields = type.children.map((child) => ({ name: child.name, convert: toJs(child.type, options) }));
      return ({ entries }: DuckDBStructValue) =>
        Object.fromEntries(fields.map(({ name, convert }) => [name, convert(entries[name] ?? null)]));
    }
    default:
      return undefined;
  }
}

function toInteger(value: bigint, { bigints, label }: ToJsOptions): bigint | number {
  if (bigints) return value;
  const number = Number(value);
  if (Number.isSafeInteger(number)) return number;
  throw new VolleyError(
    "SQL_UNSAFE_INTEGER",
    `${label} has the value ${value}, which a number cannot hold exactly. ` +
      "Pass { bigints: true } to the action, or cast the value to DOUBLE or VARCHAR",
  );
}
