/** A description of DuckDB's types as plain data, which can be sent to tasks. */

import type { DuckDBType, DuckDBTypeId } from "@duckdb/node-api";
import type { ValueType } from "volley/schema";
import { duckdb } from "../base/duckdb.js";
import { quoteName } from "../base/sql-text.js";

export interface SqlType {
  /** The type without its parameters, such as `DECIMAL` or `LIST`. */
  readonly id: string;
  /** The type as it is written in a cast. */
  readonly sql: string;
  /** The element of a list or an array, the key and value of a map, or the members of a struct, tuple or union. */
  readonly children: readonly Field[];
}

export interface Field {
  readonly name: string;
  readonly type: SqlType;
  /** The type that a zod schema gave the column, which decides its JavaScript values. */
  readonly declared?: ValueType | undefined;
}

/** A column of a table. */
export interface TableColumn extends Field {
  readonly notNull?: boolean;
  /** Set if the column is the result of a query whose 128-bit integers are only sums of smaller ones. */
  readonly hasOnlySums?: boolean;
  /** Set if the column has a collation: a query without rows whose only column has the collated type. */
  readonly collatedType?: string;
}

export function scalarType(id: string, sql = id): SqlType {
  return { id, sql, children: [] };
}

/** A point in time, which Spark calls `timestamp`. DuckDB's TIMESTAMP is the time on a wall clock instead. */
export const INSTANT = scalarType("TIMESTAMP_TZ", "TIMESTAMP WITH TIME ZONE");

export function listType(element: SqlType): SqlType {
  return { id: "LIST", sql: `${element.sql}[]`, children: [{ name: "element", type: element }] };
}

export function structType(fields: readonly Field[]): SqlType {
  return { id: "STRUCT", sql: fields.length === 0 ? "STRUCT" : `STRUCT(${declarations(fields)})`, children: fields };
}

export function mapType(key: SqlType, value: SqlType): SqlType {
  const children = [
    { name: "key", type: key },
    { name: "value", type: value },
  ];
  return { id: "MAP", sql: `MAP(${key.sql}, ${value.sql})`, children };
}

export function childType(type: SqlType, index = 0): SqlType {
  return type.children[index]!.type;
}

export function decimalDigits({ sql }: SqlType): { precision: number; scale: number } {
  const [, precision, scale] = /\((\d+), ?(\d+)\)/.exec(sql) ?? [];
  return { precision: Number(precision), scale: Number(scale) };
}

export function isFloat({ id }: SqlType): boolean {
  return id === "FLOAT" || id === "DOUBLE";
}

export function isInteger({ id }: SqlType): boolean {
  return /^U?(TINYINT|SMALLINT|INTEGER|BIGINT|HUGEINT)$/.test(id);
}

/** Returns the type of a nested field of a struct, if there is one. Names are not case-sensitive. */
export function fieldType(type: SqlType, [name, ...rest]: readonly string[]): SqlType | undefined {
  if (name === undefined) return type;
  const field = type.id === "STRUCT" && type.children.find((child) => child.name.toLowerCase() === name.toLowerCase());
  return field ? fieldType(field.type, rest) : undefined;
}

function declarations(fields: readonly Field[]): string {
  return fields.map(({ name, type }) => `${quoteName(name)} ${type.sql}`).join(", ");
}

export function describeType(type: DuckDBType): SqlType {
  const id = duckdb().DuckDBTypeId[type.typeId as DuckDBTypeId];
  const fields = (names: readonly string[], types: readonly DuckDBType[]) =>
    types.map((member, index) => ({ name: names[index] ?? "", type: describeType(member) }));
  if ("keyType" in type) return mapType(describeType(type.keyType), describeType(type.valueType));
  if ("valueType" in type) {
    const list = listType(describeType(type.valueType));
    return "length" in type ? { ...list, id, sql: `${childType(list).sql}[${type.length}]` } : list;
  }
  if ("memberTags" in type) {
    const children = fields(type.memberTags, type.memberTypes);
    return { id, sql: `UNION(${declarations(children)})`, children };
  }
  if ("entryTypes" in type) {
    const children = fields(type.entryNames, type.entryTypes);
    if (children.every(({ name }) => name !== "")) return structType(children);
    return { id: "TUPLE", sql: `TUPLE(${children.map((child) => child.type.sql).join(", ")})`, children };
  }
  if (id === "SQLNULL") return scalarType(id, '"NULL"');
  return scalarType(id, type.alias === "JSON" ? "JSON" : type.toString());
}

const CONVERTED_DIRECTLY = new Set(
  `BOOLEAN TINYINT SMALLINT INTEGER BIGINT HUGEINT UTINYINT USMALLINT UINTEGER UBIGINT UHUGEINT FLOAT DOUBLE BLOB DATE
  TIMESTAMP TIMESTAMP_TZ`.split(/\s+/),
);

/**
 * Returns the type in which values cross between DuckDB and JavaScript. DuckDB casts to and from it, so that the text
 * of the less common types is DuckDB's own.
 */
export function transferType(type: SqlType): SqlType {
  if (CONVERTED_DIRECTLY.has(type.id)) return type;
  switch (type.id) {
    case "TIMESTAMP_S":
    case "TIMESTAMP_MS":
    case "TIMESTAMP_NS":
      return scalarType("TIMESTAMP");
    case "TIMESTAMP_TZ_NS":
      return scalarType("TIMESTAMP_TZ", "TIMESTAMPTZ");
    case "LIST":
    case "ARRAY":
      return listType(transferType(childType(type)));
    case "MAP":
      return mapType(transferType(childType(type, 0)), transferType(childType(type, 1)));
    case "STRUCT":
      if (type.children.length === 0) return scalarType("VARCHAR");
      return structType(type.children.map((child) => ({ name: child.name, type: transferType(child.type) })));
    default:
      return scalarType("VARCHAR");
  }
}

/** Returns the binding's object for a result of `transferType`. */
export function nativeType(type: SqlType): DuckDBType {
  const api = duckdb();
  switch (type.id) {
    case "LIST":
      return api.LIST(nativeType(childType(type)));
    case "MAP":
      return api.MAP(nativeType(childType(type, 0)), nativeType(childType(type, 1)));
    case "STRUCT":
      return new api.DuckDBStructType(
        type.children.map(({ name }) => name),
        type.children.map((child) => nativeType(child.type)),
      );
    case "TIMESTAMP_TZ":
      return api.TIMESTAMPTZ;
    default:
      return api[type.id as "INTEGER"];
  }
}
