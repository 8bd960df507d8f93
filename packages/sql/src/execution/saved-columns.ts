/** Decides the columns of saved files. An append takes those of the existing table, in its order and with its types. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { type ExistingTable, FORMULA_START } from "volley/formats";
import { quoteName, quoteString } from "../base/sql-text.js";
import { PARQUET } from "../sources/parquet-format.js";
import type { Action } from "../sources/table.js";
import { csvFormat } from "../sources/text-formats.js";
import type { FileSettings } from "../task/outputs.js";
import type { SavedKey } from "../task/save-files.js";
import { withScalars } from "../types/changed-values.js";
import { declaredText } from "../types/declared-text.js";
import { type Field, isFloat, isNumeric, isOneOf, isTimestamp, type SqlType, scalarType } from "../types/sql-type.js";

/** The type of each kind of partition key, and the types that are converted to it. */
const KEY_TYPES = {
  date: { id: "DATE", isRespelled: isTimestamp },
  timestamp: { id: "TIMESTAMP", isRespelled: (type: SqlType) => type.id === "DATE" },
  integer: { id: "BIGINT", isRespelled: (type: SqlType) => isOneOf(type, "FLOAT", "DOUBLE", "DECIMAL") },
} as const;

/** Returns the columns of the first of a table's files. JSON has none. */
export async function describeStored([file]: readonly InputFile[], settings: FileSettings, action: Action) {
  const { format, header, sep, nullValue } = settings;
  if (file === undefined || format === "json") return undefined;
  return (
    await (format === "csv"
      ? csvFormat(
          { header, sep, nullValue, quote: '"', escape: '"', hasDefaultSep: false, skip: 0, inferSchema: false },
          "skip",
        )
      : PARQUET
    ).describe([file], undefined, action)
  ).columns;
}

/** Returns the partition keys of the table. `savedColumns` must have accepted the columns. */
export function savedKeys(columns: readonly Field[], { keys }: ExistingTable<unknown>): SavedKey[] {
  return keys.map((key) => {
    const column = columns.find(({ name }) => isSameName(name, key.name))!;
    return { ...key, isText: familyOf(column.type) === "text" };
  });
}

/** Returns the select list of the files, in which `fragment.c0` and so on are the query's `columns`. */
export function savedColumns(
  columns: readonly Field[],
  { format, header, forSpreadsheet }: FileSettings,
  { files: [file], keys, columns: described }: ExistingTable<readonly Field[] | undefined>,
  action: Action,
): string[] {
  const partitionBy = keys.map(({ name }) => name);
  const indexOf = (name: string) => columns.findIndex((column) => isSameName(column.name, name));
  const unknown = partitionBy.find((name) => indexOf(name) < 0);
  if (unknown !== undefined) throw new VolleyError("SQL_ANALYSIS", `partitionBy: there is no column "${unknown}"`);
  const keyCount = new Set(partitionBy.map(indexOf)).size;
  if (keyCount < partitionBy.length || keyCount === columns.length)
    throw new VolleyError("SQL_ANALYSIS", "partitionBy must name each column once, and leave a column for the files");
  const asText = (index: number) => {
    const column = columns[index] as Field;
    const isStored = !partitionBy.some((key) => indexOf(key) === index);
    const text = declaredText(`fragment.c${index}`, column, format === "json" && isStored);
    if (!forSpreadsheet || !isStored || familyOf(column.type) !== "text") return text;
    return `regexp_replace(CAST(${text} AS VARCHAR), ${quoteString(FORMULA_START.source)}, '''\\0')`;
  };
  const problem = `${action.site.operator}: the rows do not fit the table that has the file ${file?.path}`;
  const unchanged = (index: number) => {
    const { name, type } = columns[index]!;
    const key = file === undefined ? undefined : keys.find((each) => isSameName(each.name, name));
    const isFloatKey = isFloat(type) && partitionBy.some((each) => isSameName(each, name));
    const saved =
      format === "parquet" && !isFloatKey
        ? `CAST(fragment.c${index} AS ${withoutHugeIntegers(withScalars(type, storedScalar).sql)})`
        : asText(index);
    // Another type of the same family would give the same value a second directory.
    const keyType = key?.type && KEY_TYPES[key.type];
    const value = keyType?.isRespelled(type)
      ? exactCast(`fragment.c${index}`, columns[index]!, { name, type: scalarType(keyType.id) }, problem)
      : saved;
    return `${value} AS ${quoteName(key?.name ?? name)}`;
  };
  if (described === undefined) return columns.map((_, index) => unchanged(index));

  if (format === "csv" && !header) {
    const width = columns.length - keyCount;
    if (width === described.length) return columns.map((_, index) => unchanged(index));
    throw new VolleyError(
      "INVALID_DATA",
      `${problem}: they have ${width} fields, but it has ${described.length} columns`,
    );
  }

  const stored = described.filter(({ name }) => !partitionBy.some((key) => isSameName(key, name)));
  const names = [...stored.map(({ name }) => name), ...partitionBy];
  const extra = columns.find((column) => !names.some((name) => isSameName(name, column.name)));
  if (extra !== undefined)
    throw new VolleyError(
      "INVALID_DATA",
      `${problem}: it has no column "${extra.name}". Its columns are ${names.join(", ")}. To change them, overwrite the table`,
    );
  const adopted = stored.map((column) => {
    const index = indexOf(column.name);
    const value = index < 0 ? "NULL" : format === "csv" ? asText(index) : `fragment.c${index}`;
    const cast = format === "csv" ? value : exactCast(value, columns[index] ?? column, column, problem);
    return `${cast} AS ${quoteName(column.name)}`;
  });
  return [...adopted, ...partitionBy.map((key) => unchanged(indexOf(key)))];
}

/** A cast rounds numbers and drops times and fields, so each value must also survive the way back. */
export function exactCast(value: string, { type: from }: Field, { name, type: to }: Field, problem: string): string {
  const cast = `CAST(${value} AS ${to.sql})`;
  if (from.sql === to.sql) return cast;
  const isExact = `TRY_CAST(TRY_CAST(${value} AS ${to.sql}) AS ${from.sql}) IS NOT DISTINCT FROM ${value}`;
  // A bare NULL is an INTEGER, and fits any column.
  const fits = familyOf(from) === familyOf(to) ? isExact : `${value} IS NULL`;
  const message = quoteString(
    `${problem}: its column "${name}" has the type ${to.sql}, which cannot hold the ${from.sql} `,
  );
  const converted = familyOf(from) === familyOf(to) ? cast : `CAST(NULL AS ${to.sql})`;
  return `CASE WHEN ${fits} THEN ${converted} ELSE error(${message} || CAST(${value} AS VARCHAR)) END`;
}

function familyOf(type: SqlType): string {
  if (isNumeric(type) || type.id === "BIGNUM") return "number";
  if (type.id === "DATE" || isTimestamp(type)) return "time";
  if (isOneOf(type, "VARCHAR", "ENUM", "UUID")) return "text";
  return type.id === "ARRAY" ? "LIST" : type.id;
}

export function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/** Parquet has no struct without fields, and nothing could be appended to a column of nulls. RDDs store the same types. */
function storedScalar(type: SqlType): SqlType {
  if (type.id === "STRUCT") return scalarType("VARCHAR", "JSON");
  return type.id === "SQLNULL" ? scalarType("VARCHAR") : type;
}

/** Parquet has no 128-bit integer, and DuckDB would round such a column to DOUBLE. */
function withoutHugeIntegers(type: string): string {
  return type.replace(/('[^']*'|"[^"]*")|U?HUGEINT/g, (_, quoted: string | undefined) => quoted ?? "DECIMAL(38, 0)");
}
