/** The text of values in CSV files and in the names of partition directories. */

import type { InputFile } from "volley/extend";
import { asStoredDate, formatScalar, kindOf, type ValueType } from "volley/schema";
import { isJsonColumn, jsonTextOf } from "../base/json-columns.js";

/** Like `formatScalar`, but a Date in a DATE column has no time, and a JSON column has its text. */
export function formatColumnValue(value: unknown, type: ValueType): string | undefined {
  if (isJsonColumn(type)) return jsonTextOf(value);
  const text = formatScalar(value);
  return type.kind === "date" && type.stored === "date" ? text?.replace("T00:00:00.000Z", "") : text;
}

/** How a table spells the Dates of a partition key: as "2026-01-05", as "2026-01-05 10:30:00", or in ISO 8601. With "own", a PlainDate is a day, and others are in ISO 8601. */
export type DateStyle = "day" | "sql" | "iso" | "own";

/** The style of the existing directories comes first, so that the same Date gets the same directory. */
export function dateStyleOf(key: string, type: ValueType, existing: readonly InputFile[]): DateStyle {
  for (const file of existing) {
    const separator = dateSeparator(file, key);
    if (separator !== undefined) return separator === "" ? "day" : separator === " " ? "sql" : "iso";
  }
  return type.kind === "date" && type.stored === "date" ? "day" : type.kind === "unknown" ? "own" : "iso";
}

/** Whether the directory of a file has a date as the value of `key`. */
export function showsDateStyle(file: InputFile, key: string): boolean {
  return dateSeparator(file, key) !== undefined;
}

function dateSeparator({ partitionValues = [] }: InputFile, key: string): string | undefined {
  return /^\d{4}-\d\d-\d\d($|[ T])/.exec(partitionValues.find(([name]) => name === key)?.[1] ?? "")?.[1];
}

export function formatPartitionValue(given: unknown, style: DateStyle): string | undefined {
  if (style === "own") return formatPartitionValue(given, given instanceof Temporal.PlainDate ? "day" : "iso");
  const value = asStoredDate(given);
  const text = formatScalar(value);
  if (style === "iso" || kindOf(value) !== "date") return text;
  return style === "day" ? text?.replace("T00:00:00.000Z", "") : text?.replace("T", " ").replace(/\.?0*Z$/, "");
}
