/**
 * Infers one Arrow schema from all rows. Each partition is summarized as a shape and the shapes are merged, so the
 * schema does not depend on how the rows are partitioned.
 */

import { VolleyError } from "@volley/engine/lib/errors.js";
import { describeRecord } from "@volley/engine/lib/show-value.js";
import type { DataType, Field, Schema } from "apache-arrow";
import type { Arrow } from "./load-arrow.js";
import { fieldPath, invalidValue, kindOf, type ScalarKind, VALUE_COLUMN } from "./value-kinds.js";

/** Longer arrays are always lists. */
const TUPLE_LENGTH_MAX = 16;
/** The nesting limit of Arrow's C++ reader. It also ends the recursion for circular rows. */
const DEPTH_MAX = 64;

/** The type of a set of values. `example` is one of the values, for error messages. */
type Shape = { readonly example: unknown } & (
  | { readonly kind: ScalarKind | "null" | "unsupported" }
  | { readonly kind: "record"; readonly fields: Map<string, Shape> }
  /** Arrays that have all had the same length so far. */
  | { readonly kind: "tuple"; readonly elements: Shape[] }
  | { readonly kind: "list"; item: Shape }
  | { readonly kind: "map"; key: Shape; value: Shape }
  /** Values of different types. This is an error only if it is still part of the final shape. */
  | { readonly kind: "mixed"; readonly other: unknown }
);

const NULL: Shape = { kind: "null", example: null };

/** Throws INVALID_DATA if the values of a field have no common Arrow type. */
export function inferSchema(arrow: Arrow, partitions: Iterable<readonly unknown[]>): Schema {
  let shape = NULL;
  let isEmpty = true;
  for (const rows of partitions) {
    isEmpty &&= rows.length === 0;
    for (const row of rows) shape = addValue(shape, row, 0);
  }
  if (isEmpty) return new arrow.Schema([]);
  const isStruct = shape.kind === "record" || shape.kind === "tuple";
  return new arrow.Schema(isStruct ? fieldsOf(arrow, shape, "") : [fieldOf(arrow, VALUE_COLUMN, shape, VALUE_COLUMN)]);
}

/** Widens the shape to include the value. It updates `shape` in place where possible, because it runs for every value. */
function addValue(known: Shape, value: unknown, depth: number): Shape {
  const kind = kindOf(value);
  if (kind === "null" || known.kind === "mixed") return known;
  if (depth > DEPTH_MAX)
    throw new VolleyError("INVALID_DATA", `toArrow: a row is circular or nested more than ${DEPTH_MAX} levels deep`);
  let shape = known.kind === "null" ? emptyShape(value) : known;
  if (shape.kind === "tuple" && kind === "list") {
    const { elements } = shape;
    if (Array.isArray(value) && value.length === elements.length) {
      for (const [i, element] of elements.entries()) elements[i] = addValue(element, value[i], depth + 1);
      return shape;
    }
    shape = { kind: "list", item: itemOf(shape), example: shape.example };
  }
  if (shape.kind !== kind) return { kind: "mixed", example: shape.example, other: value };
  if (shape.kind === "record") {
    for (const [name, field] of Object.entries(value as object))
      shape.fields.set(name, addValue(shape.fields.get(name) ?? NULL, field, depth + 1));
  } else if (shape.kind === "list") {
    for (const item of value as Iterable<unknown>) shape.item = addValue(shape.item, item, depth + 1);
  } else if (shape.kind === "map") {
    for (const [key, item] of value as Map<unknown, unknown>) {
      shape.key = addValue(shape.key, key, depth + 1);
      shape.value = addValue(shape.value, item, depth + 1);
    }
  }
  return shape;
}

function emptyShape(example: unknown): Shape {
  const kind = kindOf(example);
  if (Array.isArray(example) && example.length > 0 && example.length <= TUPLE_LENGTH_MAX)
    return { kind: "tuple", elements: Array.from(example, () => NULL), example };
  if (kind === "list") return { kind, item: NULL, example };
  if (kind === "map") return { kind, key: NULL, value: NULL, example };
  return kind === "record" ? { kind, fields: new Map(), example } : { kind, example };
}

/** The common shape of the elements of a list or tuple. */
function itemOf(shape: Shape & { kind: "list" | "tuple" }): Shape {
  return shape.kind === "list" ? shape.item : shape.elements.reduce(merge, NULL);
}

/** The shape that covers both arguments, which are not modified. */
function merge(a: Shape, b: Shape): Shape {
  const { example } = a;
  if (a.kind === "mixed" || b.kind === "null") return a;
  if (b.kind === "mixed" || a.kind === "null") return b;
  if (a.kind === "tuple" && b.kind === "tuple" && a.elements.length === b.elements.length)
    return { kind: "tuple", elements: a.elements.map((element, i) => merge(element, b.elements[i]!)), example };
  if ((a.kind === "tuple" || a.kind === "list") && (b.kind === "tuple" || b.kind === "list"))
    return { kind: "list", item: merge(itemOf(a), itemOf(b)), example };
  if (a.kind === "map" && b.kind === "map")
    return { kind: "map", key: merge(a.key, b.key), value: merge(a.value, b.value), example };
  if (a.kind === "record" && b.kind === "record") {
    const fields = new Map(a.fields);
    for (const [name, field] of b.fields) fields.set(name, merge(fields.get(name) ?? NULL, field));
    return { kind: "record", fields, example };
  }
  return a.kind === b.kind ? a : { kind: "mixed", example, other: b.example };
}

function hasMixed(shape: Shape): boolean {
  if (shape.kind === "record") return [...shape.fields.values()].some(hasMixed);
  if (shape.kind === "tuple") return shape.elements.some(hasMixed);
  if (shape.kind === "map") return hasMixed(shape.key) || hasMixed(shape.value);
  return shape.kind === "list" ? hasMixed(shape.item) : shape.kind === "mixed";
}

function fieldOf(arrow: Arrow, name: string, shape: Shape, path: string, nullable = true): Field {
  return new arrow.Field(name, typeOf(arrow, shape, path), nullable);
}

/** The fields of a record by name, or those of a tuple as "0", "1" and so on. */
function fieldsOf(arrow: Arrow, shape: Shape, path: string): Field[] {
  const entries =
    shape.kind === "record" ? [...shape.fields] : shape.kind === "tuple" ? Object.entries(shape.elements) : [];
  return entries.map(([name, field]) => fieldOf(arrow, name, field, fieldPath(path, name)));
}

function typeOf(arrow: Arrow, shape: Shape, path: string): DataType {
  const { Binary, Bool, Field, Float64, Int64, List, Map_, Null, Struct, TimestampMillisecond, Utf8 } = arrow;
  switch (shape.kind) {
    case "null":
      return new Null();
    case "boolean":
      return new Bool();
    case "number":
      return new Float64();
    case "bigint":
      return new Int64();
    case "string":
      return new Utf8();
    case "date":
      return new TimestampMillisecond("UTC");
    case "bytes":
      return new Binary();
    case "record":
      return new Struct(fieldsOf(arrow, shape, path));
    case "tuple":
    case "list": {
      const item = itemOf(shape);
      if (shape.kind === "tuple" && shape.elements.length > 1 && hasMixed(item))
        return new Struct(fieldsOf(arrow, shape, path));
      return new List(fieldOf(arrow, "item", item, `${path}[]`));
    }
    case "map": {
      const entry = [
        fieldOf(arrow, "key", shape.key, `${path}[].key`, false),
        fieldOf(arrow, "value", shape.value, `${path}[].value`),
      ];
      return new Map_(new Field("entries", new Struct<{ key: DataType; value: DataType }>(entry), false));
    }
    case "mixed": {
      const problem = `but also ${describeRecord(shape.example)}, which has another type; map them to one type first`;
      throw invalidValue(path, shape.other, problem);
    }
    case "unsupported": {
      const name = (shape.example as object).constructor?.name;
      throw invalidValue(path, shape.example, `but Arrow has no type for ${name} values; convert them with map first`);
    }
  }
}
