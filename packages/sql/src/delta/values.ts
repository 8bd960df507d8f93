/** Writes the SQL that converts the values of a query to those of a Delta table. No value is rounded or dropped. */

import { CHANGE_DIRECTORY, type DeltaFileLayout, hasJson, type TableField, type TableType } from "volley/formats";
import { childPath } from "volley/schema";
import { INVALID_DATA_MARK } from "../base/duckdb.js";
import { GENERATED_PREFIX, quoteName, quoteString } from "../base/sql-text.js";
import { exactCast, isSameName } from "../execution/saved-columns.js";
import { isDateOrTimestamp } from "../types/changed-values.js";
import { tableSqlType } from "../types/delta-types.js";
import { isMisread } from "../types/misread-text.js";
import { childType, type SqlType } from "../types/sql-type.js";

const CANNOT_SAVE = `${INVALID_DATA_MARK}cannot save a row`;
const INSTANT = "^\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,6})?(Z|[+-]\\d\\d(:\\d\\d)?)$";

/** Returns a value of the table's type, which has the names that users see. Its fields must all be in that type. */
export function tableValue(sql: string, from: SqlType, type: TableType, path: string, depth = 0): string {
  const to = tableSqlType(type);
  if (from.sql === to.sql && !hasTimes(to)) return sql;
  if (type.kind === "struct" && from.id === "STRUCT") {
    const items = type.fields.map((field) => {
      const index = from.children.findIndex(({ name }) => isSameName(name, field.name));
      const value =
        index < 0
          ? nullOf(field.type)
          : tableValue(
              `struct_extract_at(${sql}, ${index + 1})`,
              childType(from, index),
              field.type,
              childPath(path, field.name),
              depth,
            );
      return `${quoteName(field.name)} := ${value}`;
    });
    return struct(sql, items);
  }
  const item = `given${depth}`;
  if (type.kind === "array" && (from.id === "LIST" || from.id === "ARRAY"))
    return list(sql, item, tableValue(item, childType(from), type.element, `${path}[]`, depth + 1));
  if (type.kind === "map" && from.id === "MAP")
    return map(sql, item, (part, value, index) =>
      tableValue(value, childType(from, index), type[part], `${path}[].${part}`, depth + 1),
    );
  const cannotHold = `error(${quoteString(`${CANNOT_SAVE}: the column "${path}" has the type ${to.sql}, which cannot hold the ${from.sql} `)} || CAST(${sql} AS VARCHAR))`;
  // As in the rows of an RDD, text may stand for a date, an instant or a decimal.
  if (from.sql === "VARCHAR" && ["DATE", "DECIMAL", "TIMESTAMP_TZ"].includes(to.id)) {
    const isInvalid =
      to.id === "DECIMAL"
        ? isMisread(sql, to, false)
        : `NOT regexp_matches(${sql}, '${to.id === "DATE" ? "^\\d{4}-\\d\\d-\\d\\d$" : INSTANT}') OR ${sql} IS NOT NULL AND TRY_CAST(${sql} AS ${to.sql}) IS NULL`;
    return `CASE WHEN ${isInvalid} THEN ${cannotHold} ELSE CAST(${sql} AS ${to.sql}) END`;
  }
  const cast = exactCast(sql, { name: path, type: from }, { name: path, type: to }, `${CANNOT_SAVE} in the table`);
  // Other engines have no infinite dates.
  return isDateOrTimestamp(from) && isDateOrTimestamp(to)
    ? `CASE WHEN isinf(${sql}) THEN ${cannotHold} ELSE ${cast} END`
    : cast;
}

/** Gives the marked text in a value of the table the type JSON. As in an RDD, text that is not JSON is a string. */
export function jsonValue(sql: string, type: TableType, depth = 0): string {
  const item = `json${depth}`;
  if (type.kind === "primitive" && type.isJson === true)
    return `CASE WHEN json_valid(${sql}) THEN CAST(${sql} AS JSON) ELSE to_json(${sql}) END`;
  if (!hasJson(type)) return sql;
  if (type.kind === "array") return list(sql, item, jsonValue(item, type.element, depth + 1));
  if (type.kind === "map") return map(sql, item, (part, value) => jsonValue(value, type[part], depth + 1));
  const items = (type.kind === "struct" ? type.fields : []).map(
    (field, index) =>
      `${quoteName(field.name)} := ${jsonValue(`struct_extract_at(${sql}, ${index + 1})`, field.type, depth)}`,
  );
  return struct(sql, items);
}

export function nullOf(type: TableType): string {
  return `CAST(NULL AS ${tableSqlType(type).sql})`;
}

/** Under a change feed, the last value by which the files are partitioned: the directory of the change files, or null. */
const ROOT_DIRECTORY = `${GENERATED_PREFIX}root`;

/** The names under which a query returns the text of the partition values. */
export function partitionNames({ partitionColumns, changeType }: DeltaFileLayout): string[] {
  const names = partitionColumns.map((_, index) => `${GENERATED_PREFIX}partition_${index}`);
  return changeType === undefined ? names : [...names, ROOT_DIRECTORY];
}

/** Returns the select list of the data files. `valueOf` returns a column in the table's type. */
export function fileColumns(layout: DeltaFileLayout, valueOf: (column: TableField) => string): string[] {
  const stored = layout.stored.map(
    (column) => `${storedValue(valueOf(column), column, column.name, 0)} AS ${quoteName(column.physicalName)}`,
  );
  const strings = layout.partitionColumns.map(
    (column, index) =>
      `${partitionText(valueOf(column), tableSqlType(column.type))} AS ${partitionNames(layout)[index]}`,
  );
  if (layout.changeType === undefined) return [...stored, ...strings];
  // As in Spark, one query writes both kinds of files, so a value that is random is the same in both.
  const type = valueOf(layout.changeType);
  const root = `CASE WHEN ${type} IS NOT NULL THEN ${quoteString(CHANGE_DIRECTORY)} END AS ${ROOT_DIRECTORY}`;
  return [...stored, `${type} AS ${quoteName(layout.changeType.physicalName)}`, ...strings, root];
}

export function partitionText(sql: string, type: SqlType): string {
  return `CAST(${type.id === "TIMESTAMP_TZ" ? `timezone('UTC', ${sql})` : sql} AS VARCHAR)`;
}

/** Checks NOT NULL at any depth, and gives the fields of structs their physical names. */
function storedValue(
  sql: string,
  { type, forbidsNull }: Pick<TableField, "type" | "forbidsNull">,
  path: string,
  depth: number,
): string {
  const value = isStoredAsItIs(type) ? sql : storedParts(sql, type, path, depth);
  if (forbidsNull !== true) return value;
  return `coalesce(${value}, error(${quoteString(`${CANNOT_SAVE}: the column "${path}" is NOT NULL, but it is null or missing`)}))`;
}

function storedParts(sql: string, type: TableType, path: string, depth: number): string {
  const item = `stored${depth}`;
  if (type.kind === "array")
    return list(
      sql,
      item,
      storedValue(item, { type: type.element, forbidsNull: type.forbidsNull }, `${path}[]`, depth + 1),
    );
  if (type.kind === "map")
    return map(sql, item, (part, value) =>
      storedValue(
        value,
        { type: type[part], forbidsNull: part === "value" && type.forbidsNull },
        `${path}[].${part}`,
        depth + 1,
      ),
    );
  if (type.kind !== "struct") return sql;
  const items = type.fields.map((field, index) => {
    const value = storedValue(`struct_extract_at(${sql}, ${index + 1})`, field, childPath(path, field.name), depth);
    return `${quoteName(field.physicalName)} := ${value}`;
  });
  return struct(sql, items);
}

function isStoredAsItIs(type: TableType): boolean {
  if (type.kind === "array") return !type.forbidsNull && isStoredAsItIs(type.element);
  if (type.kind === "map") return !type.forbidsNull && isStoredAsItIs(type.key) && isStoredAsItIs(type.value);
  if (type.kind !== "struct") return true;
  return type.fields.every(
    (field) => !field.forbidsNull && field.name === field.physicalName && isStoredAsItIs(field.type),
  );
}

function hasTimes(type: SqlType): boolean {
  return isDateOrTimestamp(type) || type.children.some((child) => hasTimes(child.type));
}

function struct(sql: string, items: readonly string[]): string {
  return `CASE WHEN ${sql} IS NOT NULL THEN struct_pack(${items.join(", ")}) END`;
}

function list(sql: string, item: string, element: string): string {
  return `list_transform(${sql}, lambda ${item}: ${element})`;
}

function map(
  sql: string,
  item: string,
  convert: (part: "key" | "value", sql: string, index: number) => string,
): string {
  const parts = (["key", "value"] as const).map(
    (part, index) => `"${part}" := ${convert(part, `struct_extract(${item}, '${part}')`, index)}`,
  );
  return `map_from_entries(${list(`map_entries(${sql})`, item, `struct_pack(${parts.join(", ")})`)})`;
}
