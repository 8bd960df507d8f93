/** Spark's functions of lists, maps and JSON. */

import { VolleyError } from "volley";
import { quoteName } from "../../base/sql-text.js";
import { checkedSchema, fromJson, getJsonObject, jsonMode, jsonPath } from "../json.js";
import { constantText, type Operand, type Sql } from "../operand.js";
import { sortedList } from "../ordering.js";
import { eachItem, failure, keptItems, once, sortedMap } from "../templates.js";
import { sequence } from "../typed-functions.js";
import { itemTexts, jsonText } from "../value-text.js";
import { asBigint, asInteger, entry, integer, isTrue, native, type SparkFunction, unlessNull } from "./entry.js";
import { element, listOf, searchedItem, searchedList } from "./operators.js";

function arrayContains(list: Operand, value: Operand): string {
  return once(
    [searchedList(list, value), searchedItem(value, list)],
    (items, x) => `CASE WHEN list_contains(${items}, ${x}) THEN TRUE
      WHEN ${x} IS NOT NULL AND list_count(${items}) = len(${items}) THEN FALSE END`,
  );
}

/** Returns a struct of the values, by their quoted names. */
export function structOf(fields: readonly (readonly [name: string, value: string])[]): string {
  return `struct_pack(${fields.map(([name, value]) => `${name} := ${value}`).join(", ")})`;
}

function mapOf(...operands: Operand[]): string {
  if (operands.length % 2 === 1) throw new VolleyError("INVALID_ARGUMENT", "a map needs a value after each key");
  const side = (first: number) => listOf(...operands.filter((_, index) => index % 2 === first));
  return sortedMap(side(0), side(1));
}

const ASCENDING = "'ASC', 'NULLS FIRST'";
const DESCENDING = "'DESC', 'NULLS LAST'";
const GENERATOR = { kind: "generator", traits: ["generator"] } as const;

const isPresent = (item: string) => `${item} IS NOT NULL`;
const hasNoNull = (list: Sql) => `list_count(${list}) = len(${list})`;
const orNullItem = (list: Sql) => once([list], (x) => `CASE WHEN len(${x}) > 0 THEN ${x} ELSE [NULL] END`);

function distinct(list: Sql): string {
  return once([list], (x) => `list_filter(${x}, lambda __item, __index: list_position(${x}, __item) = __index)`);
}

/** A function of two lists, which it receives with their common type. It is null if one of them is. */
function ofLists(write: (first: string, second: string) => string): SparkFunction {
  return entry("integers integers | texts texts | doubles doubles", (first, second) =>
    once([listOf(first, second)], (both) => unlessNull([`${both}[1]`, `${both}[2]`], write)),
  );
}

/** A function that looks for a value in a list. It is null if one of them is. */
function search(write: (items: string, value: string) => string): SparkFunction {
  return entry("integers days | texts part | doubles number", (list, value) =>
    unlessNull([searchedList(list, value), searchedItem(value, list)], write),
  );
}

/** Without a common element, the result is null if a null could be one. */
function overlap(first: string, second: string): string {
  return `CASE WHEN len(${keptItems(first, (item) => `list_contains(${second}, ${item})`)}) > 0 THEN TRUE
    WHEN len(${first}) = 0 OR len(${second}) = 0 OR (${hasNoNull(first)} AND ${hasNoNull(second)}) THEN FALSE END`;
}

function arrayJoin(list: Operand, separator: Operand, replacement?: Operand): string {
  return unlessNull([itemTexts(list), separator, replacement ?? "''"], (strings, by, other) => {
    const items = replacement === undefined ? strings : eachItem(strings, (text) => `coalesce(${text}, ${other})`);
    return `concat_ws(${by}, ${items})`;
  });
}

/** As in Spark, a field is named after its column, or else after its position. */
function arraysZip(...values: Operand[]): string {
  const names = values.map(({ known }, index) => quoteName(known.name ?? String(index)));
  return unlessNull(values, (...lists) =>
    eachItem(`range(1, greatest(${lists.map((list) => `len(${list})`).join(", ")}) + 1)`, (position) =>
      structOf(names.map((name, index) => [name, `${lists[index]}[${position}]`])),
    ),
  );
}

function mapFromEntries(entries: Sql): string {
  return `map_from_entries(list_sort(map_entries(map_from_entries(${entries}))))`;
}

/** DuckDB returns the elements of all generators of a SELECT side by side. */
function withPositions(complete: (list: Sql) => Sql): SparkFunction {
  const position = (list: string) => `unnest(${complete(`CAST(range(len(${list})) AS INTEGER[])`)})`;
  return entry("list", (list) => `unnest(${complete(list)})`, { ...GENERATOR, position });
}

function slice(value: Operand, position: Operand, size: Operand): string {
  return unlessNull([value, asInteger(position), asInteger(size)], (list, start, count) => {
    const first = `CASE WHEN ${start} < 0 THEN len(${list}) + ${start} + 1 ELSE ${start} END`;
    const problem = failure(
      `${start} || ', ' || ${count}`,
      "is not a start other than 0 and a length from 0, which slice needs",
      "BIGINT",
    );
    const last = `CASE WHEN ${start} = 0 OR ${count} < 0 THEN ${problem} WHEN ${first} < 1 THEN 0 ELSE CAST(${first} AS BIGINT) + ${count} - 1 END`;
    return `list_slice(${list}, greatest(${first}, 1), ${last})`;
  });
}

export const NESTED_FUNCTIONS = {
  array: entry("number... | text...", listOf),
  array_append: entry("integers days | texts part | doubles number", (list, value) =>
    once(
      [searchedList(list, value), searchedItem(value, list)],
      (items, x) => `CASE WHEN ${items} IS NOT NULL THEN list_append(${items}, ${x}) END`,
    ),
  ),
  array_compact: entry("list", (list) => keptItems(list, isPresent)),
  array_contains: entry("integers count | texts part", arrayContains),
  array_distinct: entry("list", distinct),
  array_except: ofLists((first, second) =>
    distinct(keptItems(first, (item) => `list_position(${second}, ${item}) IS NULL`)),
  ),
  array_intersect: ofLists((first, second) =>
    distinct(keptItems(first, (item) => `list_position(${second}, ${item}) > 0`)),
  ),
  array_join: entry("texts part part?", arrayJoin),
  array_max: entry("list", (list) => `(${sortedList(list, DESCENDING)})[1]`),
  array_min: entry("list", (list) => `(${sortedList(list.with(keptItems(list, isPresent)), ASCENDING)})[1]`),
  array_position: search((items, x) => `CAST(coalesce(list_position(${items}, ${x}), 0) AS BIGINT)`),
  array_remove: search((items, x) => keptItems(items, (item) => `NOT list_contains([${item}], ${x})`)),
  array_repeat: entry("value count", (value, times) =>
    once([value.sql, asInteger(times)], (x, count) => eachItem(`range(${count})`, () => x)),
  ),
  array_size: entry("list", (list) => integer(`len(${list})`)),
  array_sort: entry("list", (list) => sortedList(list, "'ASC', 'NULLS LAST'")),
  array_union: ofLists((first, second) => distinct(`list_concat(${first}, ${second})`)),
  arrays_overlap: ofLists(overlap),
  arrays_zip: entry("list list...", arraysZip),
  element_at: entry("list count | map key", element),
  explode: native("unnest", "list", GENERATOR),
  explode_outer: entry("list", (list) => `unnest(${orNullItem(list)})`, GENERATOR),
  flatten: entry("lists", (value) =>
    once([value], (lists) => `CASE WHEN ${hasNoNull(lists)} THEN flatten(${lists}) END`),
  ),
  get: entry("list count", (list, index) =>
    once([asBigint(index)], (at) => `(${list})[CASE WHEN ${at} >= 0 THEN ${at} + 1 END]`),
  ),
  from_json: entry(
    "json schema",
    (text, schema, mode?: Operand) => fromJson(text.sql, constantText(schema), jsonMode(mode?.known.text)),
    {
      operands: [2, 3],
      traits: ["parse"],
      constant: { index: 1, convert: checkedSchema, shapesSql: true },
    },
  ),
  get_json_object: entry("json path", getJsonObject, { constant: { index: 1, convert: jsonPath } }),
  map: entry("key? value...", mapOf),
  map_concat: entry("map map...", (...values) =>
    unlessNull(values, (...maps) =>
      mapFromEntries(`list_concat(${maps.map((map) => `map_entries(${map})`).join(", ")})`),
    ),
  ),
  map_contains_key: native("map_contains", "map key"),
  map_entries: native("map_entries", "map"),
  map_from_arrays: entry("keys keys", (keys, values) => unlessNull([keys, values], sortedMap)),
  map_from_entries: entry("entries", (value) =>
    once([value], (entries) => `CASE WHEN ${hasNoNull(entries)} THEN ${mapFromEntries(entries)} END`),
  ),
  map_keys: native("map_keys", "map"),
  map_values: native("map_values", "map"),
  posexplode: withPositions((list) => list),
  posexplode_outer: withPositions(orNullItem),
  sequence: entry("days days days? | date date step? | instant instant step", sequence),
  size: entry("list | map", (x) => integer(`cardinality(${x})`)),
  slice: entry("list count count", slice),
  sort_array: entry("list flag?", (list, isAscending?: Operand) =>
    sortedList(list, isTrue(isAscending, true) ? ASCENDING : DESCENDING),
  ),
  to_json: entry("list | map | entries", ({ sql, type }) => jsonText(sql, type)),
  try_element_at: entry("list count | map key", element),
} satisfies Record<string, SparkFunction>;
