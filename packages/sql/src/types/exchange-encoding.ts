/**
 * Makes every type survive a round trip through Parquet.
 *
 * DuckDB's Parquet writer silently turns HUGEINT into DOUBLE, truncates INTERVAL and TIMETZ, and changes enums, arrays,
 * tuples and unions into other types. These functions write the SQL that encodes such values, at any depth, as types
 * that Parquet keeps, and the SQL that decodes them.
 */

import { quoteName, quoteString } from "../base/sql-text.js";
import { childType, listType, type SqlType, structType } from "./sql-type.js";

const STORED_AS_TEXT = new Set(["INTERVAL", "TIME_TZ", "BIGNUM", "BIT", "ENUM", "GEOMETRY", "SQLNULL"]);
const RESTRUCTURED = new Set(["HUGEINT", "UHUGEINT", "UNION", "TUPLE", "VARIANT"]);

/** Whether a cast is enough to restore the values that DuckDB reads back from Parquet. */
function survives(type: SqlType): boolean {
  if (STORED_AS_TEXT.has(type.id) || RESTRUCTURED.has(type.id)) return false;
  if (type.id === "STRUCT" && type.children.length === 0) return false;
  return type.children.every((child) => survives(child.type));
}

/** Returns the expression to write for the value of `sql`. `depth` keeps the parameters of nested lambdas apart. */
export function encode(sql: string, type: SqlType, depth = 0): string {
  if (survives(type)) return sql;
  const members = (extract: (name: string, index: number) => string) =>
    type.children.map((child, index) => `m${index} := ${encode(extract(child.name, index), child.type, depth)}`);
  switch (type.id) {
    case "HUGEINT":
    case "UHUGEINT": {
      // Sums of integers are HUGEINT and nearly always small, so only large values pay for a conversion to text.
      const small = `TRY_CAST(${sql} AS BIGINT)`;
      return `struct_pack(small := ${small}, large := CASE WHEN ${small} IS NULL THEN CAST(${sql} AS VARCHAR) END)`;
    }
    case "VARIANT": {
      // DuckDB writes a VARIANT only as a top-level column. These are the same bytes, and the lambda computes them once.
      const parts = `CAST(variant_to_parquet_variant(${sql}) AS STRUCT(metadata BLOB, value BLOB))`;
      const bytes = `struct_extract(x${depth}, 'metadata') || struct_extract(x${depth}, 'value')`;
      return unlessNull(sql, `list_extract(list_transform(list_value(${parts}), lambda x${depth}: ${bytes}), 1)`);
    }
    case "LIST":
    case "ARRAY":
      return `list_transform(${sql}, lambda x${depth}: ${encode(`x${depth}`, childType(type), depth + 1)})`;
    case "MAP":
      return encode(`map_entries(${sql})`, entriesType(type), depth);
    case "STRUCT":
    case "TUPLE": {
      const fields = members((_, index) => `struct_extract_at(${sql}, ${index + 1})`);
      return unlessNull(sql, `struct_pack(${fields.join(", ") || "empty := TRUE"})`);
    }
    case "UNION": {
      const fields = members((name) => `union_extract(${sql}, ${quoteString(name)})`);
      return unlessNull(sql, `struct_pack(tag := CAST(union_tag(${sql}) AS VARCHAR), ${fields.join(", ")})`);
    }
    default:
      return `CAST(${sql} AS VARCHAR)`;
  }
}

/** Returns the expression that restores a value which was written with `encode`. */
export function decode(sql: string, type: SqlType, depth = 0): string {
  if (type.id === "SQLNULL") return "NULL";
  return `CAST(${survives(type) ? sql : restructure(sql, type, depth)} AS ${type.sql})`;
}

function restructure(sql: string, type: SqlType, depth: number): string {
  const field = (name: string) => `struct_extract(${sql}, '${name}')`;
  const member = (index: number) => decode(field(`m${index}`), childType(type, index), depth);
  switch (type.id) {
    case "HUGEINT":
    case "UHUGEINT":
      return `coalesce(CAST(${field("small")} AS ${type.sql}), CAST(${field("large")} AS ${type.sql}))`;
    case "VARIANT":
      return `variant_bytes_to_variant(${sql})`;
    case "LIST":
    case "ARRAY":
      return `list_transform(${sql}, lambda x${depth}: ${decode(`x${depth}`, childType(type), depth + 1)})`;
    case "MAP":
      return `map_from_entries(${decode(sql, entriesType(type), depth)})`;
    case "STRUCT": {
      const fields = type.children.map(({ name }, index) => `${quoteName(name)} := ${member(index)}`);
      return unlessNull(sql, `struct_pack(${fields.join(", ")})`);
    }
    case "TUPLE":
      return unlessNull(sql, `row(${type.children.map((_, index) => member(index)).join(", ")})`);
    case "UNION": {
      const cases = type.children.map(
        ({ name }, index) =>
          `WHEN ${quoteString(name)} THEN CAST(union_value(${quoteName(name)} := ${member(index)}) AS ${type.sql})`,
      );
      return `CASE ${field("tag")} ${cases.join(" ")} END`;
    }
    default:
      return sql;
  }
}

function entriesType(map: SqlType): SqlType {
  return listType(structType(map.children));
}

function unlessNull(sql: string, value: string): string {
  return `CASE WHEN ${sql} IS NOT NULL THEN ${value} END`;
}

/** A query is planned over the encoded values of such a column. */
export function containsVariant(type: SqlType): boolean {
  return type.id === "VARIANT" || type.children.some((child) => containsVariant(child.type));
}
