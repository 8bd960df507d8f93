/** A description of DuckDB's types as plain data, which can be sent to tasks. */

import type { DuckDBType, DuckDBTypeId } from "@duckdb/node-api";
import { VolleyError } from "volley";
import type { ValueFormat } from "volley/formats";
import type { ValueType } from "volley/schema";
import { duckdb } from "../base/duckdb.js";
import { quoteName } from "../base/sql-text.js";

type NestedId = "LIST" | "ARRAY" | "MAP" | "STRUCT" | "TUPLE" | "UNION";

/** These exist only while the types of an expression are derived. See spark/functions/operators.ts. */
type DerivedId = "UNKNOWN" | "MOVED_DATE" | "OTHER";

/** The types without parameters. */
export type ScalarId = Exclude<keyof typeof DuckDBTypeId, NestedId | "DECIMAL"> | DerivedId;

/** A type without its parameters, such as `DECIMAL` or `LIST`. */
export type TypeId = SqlType["id"];

export interface Digits {
  readonly precision: number;
  readonly scale: number;
}

interface TypeParts {
  /** The type as it is written in a cast. */
  readonly sql: string;
  /** The element of a list or an array, the key and value of a map, or the members of a struct, tuple or union. */
  readonly children: readonly Field[];
}

export type SqlType =
  | (TypeParts & { readonly id: ScalarId })
  | (TypeParts & Digits & { readonly id: "DECIMAL" })
  | (TypeParts & { readonly id: NestedId });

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
  /** Set if its type is inferred from text that is not plain. See analysis/written-columns.ts. */
  readonly written?: Written | undefined;
  /** The units of the durations in it, according to the first file that has any. DuckDB reads them as plain integers. */
  readonly units?: string | undefined;
}

export interface Written {
  /** Set if the column is converted from text in this format. */
  readonly format?: ValueFormat;
  /** Set if it stays text. It says why its order is not known, and names the remedy. */
  readonly doubt?: string;
  /** Set if the format is only one of two readings, so that no query may read the values. It names the remedy. */
  readonly twoReadings?: string | undefined;
  /** Set if it is text only because a query uses it as text. */
  readonly inferredType?: SqlType;
  /** Identifies the column among the files that an action reads. */
  readonly key?: string;
}

export function scalarType(id: ScalarId, sql: string = id): SqlType {
  return { id, sql, children: [] };
}

/** A point in time, which Spark calls `timestamp`. DuckDB's TIMESTAMP is the time on a wall clock instead. */
export const INSTANT = scalarType("TIMESTAMP_TZ", "TIMESTAMP WITH TIME ZONE");
export const PRECISE_INSTANT = scalarType("TIMESTAMP_TZ_NS", "TIMESTAMPTZ_NS");

export function decimalOf({ precision, scale }: Digits): SqlType {
  return { id: "DECIMAL", sql: `DECIMAL(${precision},${scale})`, children: [], precision, scale };
}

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

export function decimalDigits(type: SqlType): Digits {
  if (type.id !== "DECIMAL") throw new VolleyError("INTERNAL", `${type.sql} is not a decimal`);
  return { precision: type.precision, scale: type.scale };
}

export function isOneOf(type: SqlType, ...ids: TypeId[]): boolean {
  return ids.includes(type.id);
}

/** Whether the type, or a part of it at any depth, passes the test. */
export function containsType(type: SqlType, test: (part: SqlType) => boolean): boolean {
  return test(type) || type.children.some((child) => containsType(child.type, test));
}

export function isFloat({ id }: SqlType): boolean {
  return id === "FLOAT" || id === "DOUBLE";
}

const SIGNED_BITS: Partial<Record<TypeId, number>> = {
  TINYINT: 8,
  SMALLINT: 16,
  INTEGER: 32,
  BIGINT: 64,
  HUGEINT: 128,
};
const UNSIGNED_BITS: typeof SIGNED_BITS = { UTINYINT: 8, USMALLINT: 16, UINTEGER: 32, UBIGINT: 64, UHUGEINT: 128 };

/** Returns the width of an integer, and 0 for any other type. */
export function integerBits({ id }: SqlType): number {
  return SIGNED_BITS[id] ?? UNSIGNED_BITS[id] ?? 0;
}

export function isInteger(type: SqlType): boolean {
  return integerBits(type) > 0;
}

export function isUnsigned({ id }: SqlType): boolean {
  return id in UNSIGNED_BITS;
}

export function isNumeric(type: SqlType): boolean {
  return isFloat(type) || isInteger(type) || type.id === "DECIMAL";
}

/** Whether it is an instant, of any precision. */
export function isZoned(type: SqlType): boolean {
  return isOneOf(type, "TIMESTAMP_TZ", "TIMESTAMP_TZ_NS");
}

/** Whether it is a timestamp of any precision, with or without a zone. */
export function isTimestamp(type: SqlType): boolean {
  return isZoned(type) || isOneOf(type, "TIMESTAMP", "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS");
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
  const fields = (names: readonly string[], types: readonly DuckDBType[]) =>
    types.map((member, index) => ({ name: names[index] ?? "", type: describeType(member) }));
  if ("keyType" in type) return mapType(describeType(type.keyType), describeType(type.valueType));
  if ("valueType" in type) {
    const list = listType(describeType(type.valueType));
    return "length" in type ? { ...list, id: "ARRAY", sql: `${childType(list).sql}[${type.length}]` } : list;
  }
  if ("memberTags" in type) {
    const children = fields(type.memberTags, type.memberTypes);
    return { id: "UNION", sql: `UNION(${declarations(children)})`, children };
  }
  if ("entryTypes" in type) {
    const children = fields(type.entryNames, type.entryTypes);
    if (children.every(({ name }) => name !== "")) return structType(children);
    return { id: "TUPLE", sql: `TUPLE(${children.map((child) => child.type.sql).join(", ")})`, children };
  }
  if ("scale" in type) return decimalOf({ precision: type.width, scale: type.scale });
  const id = duckdb().DuckDBTypeId[type.typeId as DuckDBTypeId] as ScalarId;
  if (id === "SQLNULL") return scalarType(id, '"NULL"');
  return scalarType(id, type.alias === "JSON" ? "JSON" : type.toString());
}

const CONVERTED_DIRECTLY = new Set(
  `BOOLEAN TINYINT SMALLINT INTEGER BIGINT HUGEINT UTINYINT USMALLINT UINTEGER UBIGINT UHUGEINT FLOAT DOUBLE BLOB DATE
  TIMESTAMP TIMESTAMP_TZ TIMESTAMP_NS TIMESTAMP_TZ_NS`.split(/\s+/),
);

/**
 * Returns the type in which values cross between DuckDB and JavaScript. DuckDB casts to and from it, so that the text
 * of the less common types is DuckDB's own. A VARIANT is text too, unless it is kept for the rows of a result.
 */
export function transferType(type: SqlType, keepsVariants = false): SqlType {
  if (CONVERTED_DIRECTLY.has(type.id) || (keepsVariants && type.id === "VARIANT")) return type;
  const transfer = (child: SqlType) => transferType(child, keepsVariants);
  switch (type.id) {
    case "TIMESTAMP_S":
    case "TIMESTAMP_MS":
      return scalarType("TIMESTAMP");
    case "LIST":
    case "ARRAY":
      return listType(transfer(childType(type)));
    case "MAP":
      return mapType(transfer(childType(type, 0)), transfer(childType(type, 1)));
    case "STRUCT":
      if (type.children.length === 0) return scalarType("VARCHAR");
      return structType(type.children.map((child) => ({ name: child.name, type: transfer(child.type) })));
    default:
      return scalarType("VARCHAR");
  }
}

/** Returns the expression by which a query passes a value of `type` to JavaScript. */
export function toTransfer(sql: string, type: SqlType, keepsVariants = false): string {
  return `CAST(${sql} AS ${transferType(type, keepsVariants).sql})`;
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
    case "TIMESTAMP_TZ_NS":
      return api.TIMESTAMPTZ_NS;
    default:
      return api[type.id as "INTEGER"];
  }
}
