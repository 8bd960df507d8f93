/** The Parquet schema with which columns are written. */

import type { SchemaElement } from "hyparquet";
import { VolleyError } from "volley";
import type { DecimalType, Field, ScalarKind } from "volley/schema";
import { storedTimeOf } from "volley/schema";
import type { LeafType } from "../write/column-values.js";
import { type Element, STORED_ELEMENTS } from "./stored-elements.js";

const INT64_DIGITS = 18;

const STRING = { type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } } as const;
const SCALAR_ELEMENTS: Readonly<Record<Exclude<ScalarKind, "date">, Element>> = {
  unknown: STRING,
  string: STRING,
  number: { type: "DOUBLE" },
  int32: { type: "INT32" },
  safeint: { type: "INT64" },
  bigint: { type: "INT64" },
  boolean: { type: "BOOLEAN" },
  bytes: { type: "BYTE_ARRAY" },
};

/** Returns the root and its descendants in depth-first order. As in Spark, every field is nullable. */
export function schemaElements(columns: readonly Field[]): SchemaElement[] {
  return [{ name: "schema", num_children: columns.length }, ...columns.flatMap((column) => elementsOf(column))];
}

function elementsOf({ name, type, fieldId }: Field, repetition: "OPTIONAL" | "REQUIRED" = "OPTIONAL"): SchemaElement[] {
  const field = { name, repetition_type: repetition, ...(fieldId !== undefined && { field_id: fieldId }) };
  switch (type.kind) {
    case "struct":
      if (type.fields.length === 0)
        throw new VolleyError("INVALID_DATA", `Parquet cannot store field "${name}", an object without fields`);
      return [{ ...field, num_children: type.fields.length }, ...type.fields.flatMap((child) => elementsOf(child))];
    case "list":
      return [
        { ...field, num_children: 1, converted_type: "LIST", logical_type: { type: "LIST" } },
        { name: "list", repetition_type: "REPEATED", num_children: 1 },
        ...elementsOf({ name: "element", type: type.item }),
      ];
    case "map":
      return [
        { ...field, num_children: 1, converted_type: "MAP", logical_type: { type: "MAP" } },
        { name: "key_value", repetition_type: "REPEATED", num_children: 2 },
        ...elementsOf({ name: "key", type: type.key }, "REQUIRED"),
        ...elementsOf({ name: "value", type: type.value }),
      ];
    default:
      return [{ ...field, ...leafElement(type) }];
  }
}

export function leafElement(type: LeafType): Element {
  if (type.kind === "decimal") return decimalElement(type);
  // DuckDB needs the older annotation too.
  if (type.stored === "json" || type.isJson === true) return { ...STORED_ELEMENTS.json, converted_type: "JSON" };
  if (type.kind === "date") return STORED_ELEMENTS[storedTimeOf(type)];
  return type.stored === undefined ? SCALAR_ELEMENTS[type.kind] : STORED_ELEMENTS[type.stored];
}

function decimalElement({ precision, scale }: DecimalType): Element {
  return {
    ...(precision <= INT64_DIGITS ? { type: "INT64" } : { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16 }),
    converted_type: "DECIMAL",
    logical_type: { type: "DECIMAL", precision, scale },
    precision,
    scale,
  };
}
