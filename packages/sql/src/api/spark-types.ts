/** PySpark's classes of types, as functions that return the text of Spark's DDL. Schemas, casts and `udf` take that. */

import { invalidArgument, requireNames } from "./arguments.js";

/** Returns "boolean". */
export function BooleanType(): "boolean" {
  return "boolean";
}

/** Returns "tinyint". */
export function ByteType(): "tinyint" {
  return "tinyint";
}

/** Returns "smallint". */
export function ShortType(): "smallint" {
  return "smallint";
}

/** Returns "int". */
export function IntegerType(): "int" {
  return "int";
}

/** Returns "bigint". */
export function LongType(): "bigint" {
  return "bigint";
}

/** Returns "float". */
export function FloatType(): "float" {
  return "float";
}

/** Returns "double". */
export function DoubleType(): "double" {
  return "double";
}

/** Returns "string". */
export function StringType(): "string" {
  return "string";
}

/** Returns "binary". */
export function BinaryType(): "binary" {
  return "binary";
}

/** Returns "date". */
export function DateType(): "date" {
  return "date";
}

/** Returns "timestamp". */
export function TimestampType(): "timestamp" {
  return "timestamp";
}

/** Returns "timestamp_ntz". */
export function TimestampNTZType(): "timestamp_ntz" {
  return "timestamp_ntz";
}

/** Returns a type such as "decimal(10,2)". */
export function DecimalType(precision = 10, scale = 0): `decimal(${number},${number})` {
  return `decimal(${precision},${scale})`;
}

/** Returns a type such as "array<int>". Its elements can always be null. */
export function ArrayType<Element extends string>(element: Element, _containsNull?: boolean): `array<${Element}>` {
  return `array<${typeText(element, "ArrayType")}>`;
}

/** Returns a type such as "map<string,int>". Its values can always be null. */
export function MapType(key: string, value: string, _valueContainsNull?: boolean): `map<${string}>` {
  return `map<${typeText(key, "MapType")},${typeText(value, "MapType")}>`;
}

/** Returns a field for `StructType`. The name can have any characters. */
export function StructField(name: string, type: string, nullable = true): string {
  requireNames([name], "StructField");
  return `\`${name.replaceAll("`", "``")}\` ${typeText(type, "StructField")}${nullable ? "" : " not null"}`;
}

/**
 * Returns the type of a struct, which is also a schema.
 *
 * @example StructType([StructField("id", LongType(), false), StructField("tags", ArrayType(StringType()))])
 */
export function StructType(fields: readonly string[]): `struct<${string}>` {
  if (!Array.isArray(fields)) throw invalidArgument("StructType", "an array of results of StructField", fields);
  return `struct<${fields.map((field) => typeText(field, "StructType")).join(",")}>`;
}

function typeText<Type extends string>(type: Type, method: string): Type {
  if (typeof type === "string") return type;
  throw invalidArgument(method, "a type, such as StringType()", type);
}
