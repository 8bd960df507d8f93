/** Spark's functions of lists, maps and structs. */

import { isRecord, UNKNOWN_TYPE } from "volley/schema";
import { requireDistinct } from "../analysis/schema.js";
import { quoteName } from "../base/sql-text.js";
import { structOf } from "../spark/functions/nested.js";
import { declaredItem } from "../types/zod-columns.js";
import { invalidArgument, requireNames } from "./arguments.js";
import {
  Column,
  type Comparable,
  compose,
  type Declared,
  type ItemOf,
  type KeyOf,
  type Missing,
  type NullIn,
  type Result,
  requireColumn,
  sparkFunction,
  type TypeOf,
} from "./column.js";
import type { Selected, Selection } from "./data-frame.js";
import { flag, listOf, ofValues } from "./functions.js";
import type { Row } from "./row-types.js";

/**
 * Returns a struct with the columns as its fields.
 *
 * @example struct({ city: c.city, zip: c.zip })
 */
export function struct<S extends Selection>(fields: S): Column<Selected<S>> {
  if (!isRecord(fields) || fields instanceof Column)
    throw invalidArgument("struct", "named columns, such as { city: c.city }", fields);
  const names = Object.keys(fields);
  requireNames(names, "struct", 1);
  requireDistinct(names);
  const columns = Object.values(fields).map((column) => requireColumn(column, "struct"));
  const declared: Declared = (input) => {
    const types = columns.map((column) => column.declared(input));
    if (!types.some(Boolean)) return undefined;
    return { kind: "struct", fields: names.map((name, index) => ({ name, type: types[index] ?? UNKNOWN_TYPE })) };
  };
  return compose(columns, (...sql) => structOf(sql.map((value, index) => [quoteName(names[index] as string), value])), {
    declared,
  });
}

/**
 * Returns a list of the operands, which must have a common type.
 *
 * @example array(c.home, c.work)
 */
export function array<First, Rest extends Comparable<TypeOf<First>>[]>(
  first: First,
  ...rest: Rest
): Column<(TypeOf<First> | NullIn<TypeOf<Rest[number]>>)[]> {
  return ofValues("array", [first, ...rest], listOf);
}

/**
 * Returns one row per element of a list, and none for an empty or null list. A callback may have only one such call.
 *
 * @example orders.withColumn("tag", (c) => explode(c.tags))
 */
export function explode<T>(column: Column<readonly T[] | Missing>): Column<T> {
  return ofValues("explode", [column], declaredItem);
}

/**
 * Like `explode`, but returns one row with null for an empty or null list.
 *
 * @example orders.withColumn("tag", (c) => explodeOuter(c.tags))
 */
export function explodeOuter<T>(column: Column<readonly T[] | Missing>): Column<T | null> {
  return ofValues("explode_outer", [column], declaredItem);
}

/**
 * Returns the element of a list at a position from 1, or from the end if it is negative, or the value of a key in a map.
 * It is null if there is none.
 *
 * @example elementAt(split(c.path, "/"), -1)
 */
export function elementAt<T extends readonly unknown[] | ReadonlyMap<unknown, unknown> | Missing>(
  column: Column<T>,
  key: KeyOf<NonNullable<T>> | Column<KeyOf<NonNullable<T>> | Missing>,
): Column<ItemOf<NonNullable<T>> | null> {
  const { declared } = requireColumn(column, "elementAt");
  return sparkFunction("element_at", [column, key], { declared: (input) => declaredItem(declared(input)) });
}

/**
 * Returns the number of elements of a list or a map, or null if that is null.
 *
 * @example size(c.tags)
 */
export function size<T extends readonly unknown[] | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown> | Missing>(
  column: Column<T>,
): Result<number, T> {
  return sparkFunction("size", [column]);
}

/**
 * Whether a list has a value. As with `isin`, the result is null if it does not, but has a null.
 *
 * @example arrayContains(c.tags, "sale")
 */
export function arrayContains<T extends readonly unknown[] | Missing, O extends Comparable<ItemOf<NonNullable<T>>>>(
  column: Column<T>,
  value: O,
): Result<boolean, T | ItemOf<NonNullable<T>>, O> {
  return sparkFunction("array_contains", [requireColumn(column, "arrayContains"), value], { kind: "condition" });
}

/**
 * Removes the repeated elements of a list, and keeps the order of the others.
 *
 * @example arrayDistinct(c.tags)
 */
export function arrayDistinct<T extends readonly unknown[] | Missing>(column: Column<T>): Column<T> {
  return ofValues("array_distinct", [column]);
}

/**
 * Sorts a list. Nulls come first in ascending order, and last in descending order.
 *
 * @example sortArray(c.scores, false)
 */
export function sortArray<T extends readonly unknown[] | Missing>(column: Column<T>, ascending = true): Column<T> {
  return ofValues("sort_array", [requireColumn(column, "sortArray"), flag(ascending, "sortArray", "ascending")]);
}

/**
 * Returns a map of keys and values, which are given in turn. It is sorted by key. A null or repeated key is `SQL_EXECUTION`.
 *
 * @example createMap(lit("city"), c.city, lit("zip"), c.zip)
 */
export function createMap<K, V>(key: K, value: V, ...others: unknown[]): Column<Map<TypeOf<K>, TypeOf<V> | null>> {
  if (others.length % 2 === 1) throw invalidArgument("createMap", "a value after each key", others.at(-1));
  return sparkFunction("map", [key, value, ...others]);
}

/**
 * Parses JSON by a schema in Spark's DDL. A missing field is null. Text that is not JSON, and a value that does not fit its
 * type, are `SQL_EXECUTION`, whereas Spark gives nulls. The type argument is not checked.
 *
 * @example fromJson<{ id: number; tags: string[] }>(c.payload, "id int, tags array<string>")
 */
export function fromJson<T = Row>(column: Column<string | Missing>, schema: string): Column<T | null> {
  return sparkFunction("from_json", [column, schema]);
}

/**
 * Returns a struct, a list or a map as JSON. The null fields of a struct are left out.
 *
 * @example toJson(struct({ city: c.city, zip: c.zip }))
 */
export function toJson<T extends object | Missing>(column: Column<T>): Result<string, T> {
  return sparkFunction("to_json", [column]);
}

/**
 * Returns the text of the JSON value at a path, or null if there is none. The path has names and indexes, but no `*`.
 *
 * @example getJsonObject(c.payload, "$.items[0].name")
 */
export function getJsonObject(column: Column<string | Missing>, path: string): Column<string | null> {
  return sparkFunction("get_json_object", [column, path]);
}
