import { describeCell } from "../../lib/text/show-value.js";
import { exactIsoText } from "../../lib/values/exact-dates.js";
import { isDate, isPlainObject } from "../../lib/values/plain-object.js";
import { formatTable } from "./format-table.js";

type Describe = (value: unknown) => string;

/**
 * Formats the first `n` rows of an RDD as a table. Records have a column per field, and pairs a key and a value. With
 * `describeWhole`, that function writes the nested values, and no cell is cut.
 */
export function formatRows(rows: readonly unknown[], n: number, describeWhole?: Describe): Promise<string> {
  const table = (names: string[], cellsOf: (row: never) => readonly unknown[]) =>
    formatTable(
      names,
      rows.map((row) => cellsOf(row as never).map((value) => textOf(value, describeWhole))),
      n,
      describeWhole === undefined,
    );
  if (rows.length > 0 && rows.every((row) => Array.isArray(row) && row.length === 2))
    return table(["key", "value"], (pair: unknown[]) => [pair[0], pair[1]]);
  const names = rows.every((row) => isObject(row) && isPlainObject(row))
    ? [...new Set(rows.flatMap((row) => Object.keys(row as object)))]
    : [];
  if (names.length === 0) return table(["value"], (row) => [row]);
  return table(names, (row: Record<string, unknown>) =>
    names.map((name) => (Object.hasOwn(row, name) ? row[name] : "")),
  );
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

function textOf(value: unknown, describe: Describe = describeCell): string {
  if (typeof value === "string" || typeof value === "bigint") return String(value);
  return isObject(value) && isDate(value) && !Number.isNaN(value.getTime()) ? exactIsoText(value) : describe(value);
}
