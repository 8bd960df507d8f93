/** Spark's functions of lists, maps and structs. */

import { checkOptions } from "volley/extend";
import { isRecord, UNKNOWN_TYPE } from "volley/schema";
import { requireDistinct } from "../../analysis/schema.js";
import { quoteName } from "../../base/sql-text.js";
import { call, template } from "../../expression/node.js";
import { SPARK_FUNCTIONS } from "../../spark/function-table.js";
import { structOf } from "../../spark/functions/nested.js";
import { jsonMode } from "../../spark/json.js";
import { declaredItem } from "../../types/zod-columns.js";
import type { Selected, Selection } from "../argument-types.js";
import { invalidArgument, requireNames } from "../arguments.js";
import type { ColumnOrName } from "../column.js";
import {
  Column,
  type Comparable,
  compose,
  constant,
  type Declared,
  type ItemOf,
  type KeyOf,
  type Missing,
  type NullIn,
  type Numeric,
  type OneOrList,
  type Operand,
  operandsOf,
  type Result,
  requireColumn,
  sparkFunction,
  type TypeOf,
  toColumn,
} from "../column.js";
import { defaultName } from "../default-names.js";
import type { Row } from "../row-types.js";
import { flag, listOf, ofValues } from "./general.js";

/**
 * Returns a struct with the columns as its fields.
 *
 * @example struct({ city: c.city, zip: c.zip })
 */
export function struct<S extends Selection>(fields: S): Column<Selected<S>>;
/**
 * A field is named like its column or its alias, or else `col1`, `col2` and so on by its position.
 *
 * @example struct("city", col("zip").alias("code"))
 */
export function struct(...fields: OneOrList<ColumnOrName>[]): Column<Row>;
export function struct(...given: unknown[]): Column {
  const fields = given.flat().flatMap((field, index): [string, Column][] => {
    if (isRecord(field) && !(field instanceof Column))
      return Object.entries(field).map(([name, value]) => [name, requireColumn(value, "struct")]);
    const column = toColumn(field, "struct");
    return [[column.label ?? (column.node.kind === "name" ? defaultName(column.node) : `col${index + 1}`), column]];
  });
  const names = fields.map(([name]) => name);
  requireNames(names, "struct", 1);
  requireDistinct(names);
  const columns = fields.map(([, column]) => column);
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
export function array(columns: readonly ColumnOrName[]): Column<Row[string][]>;
/** The first operand gives the type. */
export function array<First, Rest extends (Comparable<TypeOf<First>> | string)[]>(
  first: First,
  ...rest: Rest
): Column<(TypeOf<First> | NullIn<TypeOf<Rest[number]>>)[]>;
/** Returns an empty list, which takes the type of the lists that it meets, as in `coalesce(c.tags, array())`. */
export function array(): Column<never[]>;
export function array(...operands: unknown[]): Column {
  return ofValues("array", operands, listOf);
}

/**
 * Returns one row per element of a list, and none for an empty or null list. A callback may have only one such call.
 *
 * @example orders.withColumn("tag", (c) => explode(c.tags))
 */
export function explode<T = Row[string]>(column: ColumnOrName<readonly T[] | Missing>): Column<T> {
  return ofValues("explode", [column], declaredItem);
}

/**
 * Like `explode`, but returns one row with null for an empty or null list.
 *
 * @example orders.withColumn("tag", (c) => explodeOuter(c.tags))
 */
export function explodeOuter<T = Row[string]>(column: ColumnOrName<readonly T[] | Missing>): Column<T | null> {
  return ofValues("explode_outer", [column], declaredItem);
}

/**
 * Returns the element of a list at an index from 0, or null if there is none.
 *
 * @example get(split(c.path, "/"), 0)
 */
export function get<T extends readonly unknown[] | Missing = Row[string]>(
  list: ColumnOrName<T>,
  index: number | Column<number | Missing> | string,
): Column<ItemOf<NonNullable<T>> | null> {
  return ofValues("get", [list, index], declaredItem);
}

/**
 * Returns the element of a list at a position from 1, or from the end if it is negative, or the value of a key in a map.
 * It is null if there is none.
 *
 * @example elementAt(split(c.path, "/"), -1)
 */
export function elementAt<T extends readonly unknown[] | ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
  key: KeyOf<NonNullable<T>> | Column<KeyOf<NonNullable<T>> | Missing>,
): Column<ItemOf<NonNullable<T>> | null> {
  return ofValues("element_at", [column, key], declaredItem);
}

/**
 * Returns the number of elements of a list or a map, or null if that is null.
 *
 * @example size(c.tags)
 */
export function size<T extends readonly unknown[] | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown> | Missing>(
  column: ColumnOrName<T>,
): Result<number, T> {
  return sparkFunction("size", [column]);
}

/**
 * Whether a list has a value. As with `isin`, the result is null if it does not, but has a null.
 *
 * @example arrayContains(c.tags, "sale")
 */
export function arrayContains<
  T extends readonly unknown[] | Missing = Row[string],
  O extends Comparable<ItemOf<NonNullable<T>>> = Row[string],
>(column: ColumnOrName<T>, value: O): Result<boolean, T | ItemOf<NonNullable<T>>, O> {
  return sparkFunction("array_contains", [column, value], { kind: "condition" });
}

/**
 * Removes the repeated elements of a list, and keeps the order of the others.
 *
 * @example arrayDistinct(c.tags)
 */
export function arrayDistinct<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Column<T> {
  return ofValues("array_distinct", [column]);
}

/**
 * Sorts a list. Nulls come first in ascending order, and last in descending order.
 *
 * @example sortArray(c.scores, false)
 */
export function sortArray<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
  ascending = true,
): Column<T> {
  return ofValues("sort_array", [column, flag(ascending, "sortArray", "ascending")]);
}

/**
 * Returns a map of keys and values, which are given in turn. It is sorted by key. A null or repeated key is `SQL_EXECUTION`.
 *
 * @example createMap(lit("city"), c.city, lit("zip"), c.zip)
 */
export function createMap<K, V>(key: K, value: V, ...others: unknown[]): Column<Map<TypeOf<K>, TypeOf<V> | null>>;
/** The keys and values may also be in one list. */
export function createMap(columns: readonly ColumnOrName[]): Column<Map<Row[string], Row[string]>>;
export function createMap(...given: unknown[]): Column {
  const operands = operandsOf("map", given);
  if (operands.length % 2 === 1) throw invalidArgument("createMap", "a value after each key", given.at(-1));
  return sparkFunction("map", operands);
}

/**
 * Parses JSON by a schema in Spark's DDL. A missing field is null, and so is the result for blank text. The type argument is not checked.
 *
 * In the default mode, `FAILFAST`, text that is not JSON and a value that does not fit its type are `SQL_EXECUTION`. `PERMISSIVE`,
 * which is Spark's default, gives Spark's nulls: for the field, list or map that holds such a value, and for all fields of malformed
 * text. A field `_corrupt_record string` then receives the text of those rows.
 *
 * @example fromJson<{ id: number; tags: string[] }>(c.payload, "id int, tags array<string>", { mode: "PERMISSIVE" })
 */
export function fromJson<T = Row>(
  column: ColumnOrName<string | Missing>,
  schema: string,
  options: { readonly mode?: "FAILFAST" | "PERMISSIVE" } = {},
): Column<T | null> {
  checkOptions(options, "fromJson", ["mode"]);
  return sparkFunction("from_json", [column, schema, constant(jsonMode(options.mode))]);
}

/**
 * Returns a struct, a list or a map as JSON. The null fields of a struct are left out.
 *
 * @example toJson(struct({ city: c.city, zip: c.zip }))
 */
export function toJson<T extends object | Missing>(column: ColumnOrName<T>): Result<string, T> {
  return sparkFunction("to_json", [column]);
}

/**
 * Returns the text of the JSON value at a path, or null if there is none. The path has names and indexes, but no `*`.
 *
 * @example getJsonObject(c.payload, "$.items[0].name")
 */
export function getJsonObject(column: ColumnOrName<string | Missing>, path: string): Column<string | null> {
  return sparkFunction("get_json_object", [column, path]);
}

/**
 * Returns the elements that the other list lacks, each once.
 *
 * @example arrayExcept(c.tags, c.labels)
 */
export function arrayExcept<
  T extends readonly unknown[] | Missing = Row[string],
  O extends readonly unknown[] | Missing = Row[string],
>(column: ColumnOrName<T>, other: ColumnOrName<O>): Column<T | NullIn<O>> {
  return ofValues("array_except", [column, other]);
}

/**
 * Returns the elements that both lists have, each once.
 *
 * @example arrayIntersect(c.tags, c.labels)
 */
export function arrayIntersect<
  T extends readonly unknown[] | Missing = Row[string],
  O extends readonly unknown[] | Missing = Row[string],
>(column: ColumnOrName<T>, other: ColumnOrName<O>): Column<T | NullIn<O>> {
  return ofValues("array_intersect", [column, other]);
}

/**
 * Returns the elements of both lists, each once.
 *
 * @example arrayUnion(c.tags, c.labels)
 */
export function arrayUnion<
  T extends readonly unknown[] | Missing = Row[string],
  O extends readonly unknown[] | Missing = Row[string],
>(column: ColumnOrName<T>, other: ColumnOrName<O>): Column<T | O> {
  return ofValues("array_union", [column, other]);
}

/**
 * Whether two lists have a common element. If not, it is null when neither is empty and one has a null.
 *
 * @example arraysOverlap(c.tags, c.labels)
 */
export function arraysOverlap<T extends readonly unknown[] | Missing, O extends readonly unknown[] | Missing>(
  column: ColumnOrName<T>,
  other: ColumnOrName<O>,
): Column<boolean | null> {
  return sparkFunction("arrays_overlap", [column, other], { kind: "condition" });
}

/**
 * Joins the elements with a separator. Nulls are skipped, unless they have a replacement.
 *
 * @example arrayJoin(c.tags, ", ")
 */
export function arrayJoin<T extends readonly unknown[] | Missing>(
  column: ColumnOrName<T>,
  separator: string,
  nullReplacement?: string,
): Result<string, T> {
  return sparkFunction("array_join", [column, separator, nullReplacement]);
}

/**
 * Returns the largest element that is not null, or null if there is none.
 *
 * @example arrayMax(c.scores)
 */
export function arrayMax<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Column<ItemOf<NonNullable<T>> | null> {
  return ofValues("array_max", [column], declaredItem);
}

/**
 * Returns the smallest element that is not null, or null if there is none.
 *
 * @example arrayMin(c.scores)
 */
export function arrayMin<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Column<ItemOf<NonNullable<T>> | null> {
  return ofValues("array_min", [column], declaredItem);
}

/**
 * Returns the position from 1 of the first element that equals a value, or 0 if there is none.
 *
 * @example arrayPosition(c.tags, "sale")
 */
export function arrayPosition<
  T extends readonly unknown[] | Missing = Row[string],
  O extends Comparable<ItemOf<NonNullable<T>>> = Row[string],
>(column: ColumnOrName<T>, value: O): Result<number, T, O> {
  return sparkFunction("array_position", [column, value]);
}

/**
 * Removes all elements that equal a value.
 *
 * @example arrayRemove(c.tags, "sale")
 */
export function arrayRemove<
  T extends readonly unknown[] | Missing = Row[string],
  O extends Comparable<ItemOf<NonNullable<T>>> = Row[string],
>(column: ColumnOrName<T>, value: O): Column<T | NullIn<TypeOf<O>>> {
  return ofValues("array_remove", [column, value]);
}

/**
 * Returns a list that has a value `count` times.
 *
 * @example arrayRepeat(c.name, 3)
 */
export function arrayRepeat<V, O extends Numeric>(value: V | string, count: O | string): Result<TypeOf<V>[], never, O> {
  return sparkFunction("array_repeat", [value, count]);
}

/**
 * Sorts a list in ascending order, with nulls last.
 *
 * @example arraySort(c.scores)
 */
export function arraySort<T extends readonly unknown[] | Missing = Row[string]>(column: ColumnOrName<T>): Column<T> {
  return ofValues("array_sort", [column]);
}

/**
 * Returns a struct for each position, with null where a list is shorter. A field is named after its column, or else
 * after its index from 0. The type argument is not checked.
 *
 * @example arraysZip(c.tags, c.scores)
 */
export function arraysZip<T = Row>(...columns: ColumnOrName<readonly unknown[] | Missing>[]): Column<T[] | null> {
  return sparkFunction("arrays_zip", columns);
}

/**
 * Joins a list of lists. The result is null if one of them is.
 *
 * @example flatten(array(c.tags, c.labels))
 */
export function flatten<T extends readonly (readonly unknown[] | Missing)[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Column<ItemOf<NonNullable<T>> | NullIn<T>> {
  return ofValues("flatten", [column], declaredItem);
}

/**
 * Returns the integers, dates or timestamps from `start` to `stop`, with both included. The step is 1 or one day by
 * default, up or down. For times, it is an interval, such as `` sparkExpr`interval 1 month` ``.
 *
 * @example sequence(1, c.count)
 */
export function sequence<A extends Numeric | Column<Date | Missing>, B extends Numeric | Column<Date | Missing>>(
  start: A | string,
  stop: B | string,
  step?: Column<unknown> | number | string,
): Result<NonNullable<TypeOf<A>>[], TypeOf<A>, B> {
  return sparkFunction("sequence", [start, stop, step]);
}

/**
 * Returns at most `size` elements from the position `start`, which counts from 1, or from the end if it is negative.
 *
 * @example slice(c.tags, 1, 2)
 */
export function slice<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
  start: Operand<number> | string,
  size: Operand<number> | string,
): Column<T> {
  return ofValues("slice", [column, start, size]);
}

function withPositions<P, T>(
  name: "posexplode" | "posexplode_outer",
  given: ColumnOrName,
): { pos: Column<P>; col: Column<T> } {
  const column = toColumn(given, name);
  const col = ofValues<T>(name, [column], declaredItem);
  const write = (list: string) => SPARK_FUNCTIONS[name].position?.(list) ?? "";
  const position = template([call("repeated_list", column.node)], write, ["generator"]);
  return { pos: new Column(position), col };
}

/**
 * Like `explode`, but returns two columns: `pos` is the index from 0, and `col` the element.
 *
 * @example orders.withColumns((c) => posexplode(c.tags))
 */
export function posexplode<T = Row[string]>(
  column: ColumnOrName<readonly T[] | Missing>,
): { pos: Column<number>; col: Column<T> } {
  return withPositions("posexplode", column);
}

/**
 * Like `posexplode`, but returns one row with nulls for an empty or null list.
 *
 * @example orders.withColumns((c) => posexplodeOuter(c.tags))
 */
export function posexplodeOuter<T = Row[string]>(
  column: ColumnOrName<readonly T[] | Missing>,
): {
  pos: Column<number | null>;
  col: Column<T | null>;
} {
  return withPositions("posexplode_outer", column);
}

/**
 * Returns the keys of a map.
 *
 * @example mapKeys(c.prices)
 */
export function mapKeys<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Result<KeyOf<NonNullable<T>>[], T> {
  return sparkFunction("map_keys", [column]);
}

/**
 * Returns the values of a map, in the order of its keys.
 *
 * @example mapValues(c.prices)
 */
export function mapValues<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Result<ItemOf<NonNullable<T>>[], T> {
  return sparkFunction("map_values", [column]);
}

/**
 * Returns the entries of a map, as structs with the fields `key` and `value`.
 *
 * @example mapEntries(c.prices)
 */
export function mapEntries<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
): Result<{ key: KeyOf<NonNullable<T>>; value: ItemOf<NonNullable<T>> }[], T> {
  return sparkFunction("map_entries", [column]);
}

/**
 * Returns the entries of all maps, sorted by key. A repeated key is `SQL_EXECUTION`.
 *
 * @example mapConcat(c.prices, c.fees)
 */
export function mapConcat<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
  ...others: ColumnOrName<NoInfer<T> | Missing>[]
): Column<T | null> {
  return sparkFunction("map_concat", [column, ...others]);
}

/**
 * Returns the map of two lists of one length, sorted by key. A null or repeated key is `SQL_EXECUTION`.
 *
 * @example mapFromArrays(c.tags, c.scores)
 */
export function mapFromArrays<K = Row[string], V = Row[string]>(
  keys: ColumnOrName<readonly K[] | Missing>,
  values: ColumnOrName<readonly V[] | Missing>,
): Column<Map<NonNullable<K>, V> | null> {
  return sparkFunction("map_from_arrays", [keys, values]);
}

/**
 * Returns the map of structs that have a key and then a value, sorted by key. A null or repeated key is `SQL_EXECUTION`.
 * The type arguments are not checked.
 *
 * @example mapFromEntries(mapEntries(c.prices))
 */
export function mapFromEntries<K = Row[string], V = Row[string]>(
  column: ColumnOrName<readonly (object | Missing)[] | Missing>,
): Column<Map<K, V> | null> {
  return sparkFunction("map_from_entries", [column]);
}

/**
 * Appends a value, which may be null, to a list.
 *
 * @example arrayAppend(c.tags, "sale")
 */
export function arrayAppend<T extends readonly unknown[] | Missing = Row[string]>(
  column: ColumnOrName<T>,
  value: Comparable<ItemOf<NonNullable<T>>>,
): Column<T> {
  return ofValues("array_append", [column, value]);
}

/**
 * Removes the nulls of a list.
 *
 * @example arrayCompact(c.tags)
 */
export function arrayCompact<T extends readonly unknown[] | Missing = Row[string]>(column: ColumnOrName<T>): Column<T> {
  return ofValues("array_compact", [column]);
}

/** The same as `size` of a list. */
export function arraySize<T extends readonly unknown[] | Missing>(column: ColumnOrName<T>): Result<number, T> {
  return sparkFunction("array_size", [column]);
}

/**
 * Like `elementAt`, but a string as `key` is the name of a column, as in PySpark.
 *
 * @example tryElementAt(c.tags, lit(1))
 */
export function tryElementAt<T extends readonly unknown[] | ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
  key: ColumnOrName | number,
): Column<ItemOf<NonNullable<T>> | null> {
  return ofValues("try_element_at", [column, key], declaredItem);
}

/**
 * Whether a map has a key.
 *
 * @example mapContainsKey(c.prices, "tea")
 */
export function mapContainsKey<T extends ReadonlyMap<unknown, unknown> | Missing = Row[string]>(
  column: ColumnOrName<T>,
  key: Comparable<KeyOf<NonNullable<T>>>,
): Column<boolean | null> {
  return sparkFunction("map_contains_key", [column, key], { kind: "condition" });
}
