/** Spark's functions of lists, maps and JSON. */

import { VolleyError } from "volley";
import { isList } from "../casts.js";
import { checkedSchema, fromJson, getJsonObject, jsonPath } from "../json.js";
import { typed, unquoted } from "../placeholders.js";
import { choose, once, sortedMap } from "../templates.js";
import { byType, entry, integer, isTrue, MANY, native, type SparkFunction } from "./entry.js";

function arrayContains(list: string, value: string): string {
  return once(
    [typed("searched_list", list, value), typed("searched_item", value, list)],
    (items, x) => `CASE WHEN list_contains(${items}, ${x}) THEN TRUE
      WHEN ${x} IS NOT NULL AND list_count(${items}) = len(${items}) THEN FALSE END`,
  );
}

/** Returns a struct of the values, by their quoted names. */
export function structOf(fields: readonly (readonly [name: string, value: string])[]): string {
  return `struct_pack(${fields.map(([name, value]) => `${name} := ${value}`).join(", ")})`;
}

/** Returns `value[key]` for a number: the element of a list, counted from 0, or the value of a map. */
export function itemAt(value: string, key: string): string {
  return choose(value, (x) => `(${x})[CASE WHEN NOT ${isList(x)} THEN ${key} WHEN ${key} >= 0 THEN ${key} + 1 END]`);
}

function mapOf(...operands: string[]): string {
  if (operands.length % 2 === 1) throw new VolleyError("INVALID_ARGUMENT", "a map needs a value after each key");
  const side = (first: number) => typed("array", ...operands.filter((_, index) => index % 2 === first));
  return sortedMap(side(0), side(1));
}

export const NESTED_FUNCTIONS = {
  array: byType("array", 0, MANY),
  array_contains: entry(2, 2, arrayContains),
  array_distinct: entry(1, 1, (list) =>
    once([list], (x) => `list_filter(${x}, lambda __item, __index: list_position(${x}, __item) = __index)`),
  ),
  element_at: entry(2, 2, (x, key) => `(${x})[${key}]`),
  explode: native("unnest", 1, 1, { kind: "generator" }),
  explode_outer: entry(
    1,
    1,
    (list) => `unnest(${once([list], (x) => `CASE WHEN len(${x}) > 0 THEN ${x} ELSE [NULL] END`)})`,
    {
      kind: "generator",
    },
  ),
  map: entry(0, MANY, mapOf),
  size: entry(1, 1, (x) => integer(`cardinality(${x})`)),
  sort_array: entry(1, 2, (list, isAscending = "true") =>
    typed(isTrue(isAscending) ? "sort_ascending" : "sort_descending", list),
  ),

  from_json: entry(2, 2, (text, schema) => fromJson(text, unquoted(schema)), {
    constant: { index: 1, convert: checkedSchema, shapesSql: true },
  }),
  get_json_object: entry(2, 2, getJsonObject, { constant: { index: 1, convert: jsonPath } }),
  to_json: byType("json"),
} satisfies Record<string, SparkFunction>;
