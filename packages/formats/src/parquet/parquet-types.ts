/**
 * Maps Parquet's types to JavaScript values (LogicalTypes.md in apache/parquet-format). hyparquet would round decimals,
 * decode binary values as text, share one Date among rows and turn map keys into strings. It is therefore given a
 * schema without those annotations, and the stored values are converted here.
 */

import type { SchemaElement, SchemaTree } from "hyparquet";
import { isListLike } from "hyparquet/src/schema.js";
import { VolleyError } from "volley";
import { decimalText } from "volley/extend";
import { dateOfDays, dateOfTicks } from "../read/stored-dates.js";

/** Converts the values that hyparquet decodes for one node of the schema. */
export interface ValueDecoder {
  /** See `ColumnInfo.type`. */
  readonly type: string;
  /** Undefined if the values need no conversion. It is not called for nulls. */
  readonly convert?: ((value: never) => unknown) | undefined;
}

const TICKS_PER_MILLISECOND = { MILLIS: 1n, MICROS: 1000n, NANOS: 1_000_000n };
const TEXT_ANNOTATIONS = new Set<unknown>(["UTF8", "STRING", "ENUM", "JSON"]);
const MAP_ANNOTATIONS = new Set<unknown>(["MAP", "MAP_KEY_VALUE"]);
/** The annotations that hyparquet converts correctly. */
const KEPT_ANNOTATIONS = new Set<unknown>(["LIST", "VARIANT", "UUID", "FLOAT16", "INTEGER", "UINT_32", "UINT_64"]);

function annotationOf(element: SchemaElement): string | undefined {
  return element.logical_type?.type ?? element.converted_type;
}

/** Returns the element as hyparquet should see it. */
export function elementForDecoding(element: SchemaElement): SchemaElement {
  if (KEPT_ANNOTATIONS.has(annotationOf(element))) return element;
  const { converted_type: _converted, logical_type: _logical, ...physical } = element;
  return TEXT_ANNOTATIONS.has(annotationOf(element)) ? { ...physical, converted_type: "UTF8" } : physical;
}

export function decodeValue({ convert }: ValueDecoder, value: unknown): unknown {
  if (value === null || value === undefined) return null;
  return convert === undefined ? value : convert(value as never);
}

export function decoderOf(node: SchemaTree): ValueDecoder {
  return node.element.repetition_type === "REPEATED" ? listDecoder(itemDecoder(node)) : itemDecoder(node);
}

/** The decoder of one occurrence of a node. */
function itemDecoder(node: SchemaTree): ValueDecoder {
  const [repeated, sibling] = node.children;
  if (repeated === undefined) return scalarDecoder(node.element);
  const annotation = annotationOf(node.element);
  if (annotation === "VARIANT") return variantDecoder(node);
  if (sibling !== undefined || repeated.element.repetition_type !== "REPEATED") return structDecoder(node);
  const [first, second] = repeated.children;
  if (isListLike(node)) return listDecoder(first === undefined ? itemDecoder(repeated) : decoderOf(first));
  // hyparquet returns other lists, and maps, as a struct with one repeated field.
  if (annotation === "LIST") {
    const hasWrapper = first !== undefined && second === undefined;
    return unwrapping(repeated, listDecoder(hasWrapper ? unwrapping(first, decoderOf(first)) : itemDecoder(repeated)));
  }
  const isMap = MAP_ANNOTATIONS.has(annotation) && first !== undefined && second !== undefined;
  return isMap ? unwrapping(repeated, mapDecoder(first, second)) : structDecoder(node);
}

/**
 * hyparquet assembles a VARIANT from its shredded columns before they could be converted here, so a decimal would lose
 * its scale and a date would be a number.
 */
function variantDecoder(node: SchemaTree): ValueDecoder {
  const needsConversion = ({ element, children }: SchemaTree): boolean =>
    children.length > 0
      ? children.some(needsConversion)
      : ["decimal", "Date"].includes(scalarDecoder(element).type) || annotationOf(element) === "TIME";
  if (!needsConversion(node)) return { type: "variant" };
  const convert = () => {
    throw new VolleyError(
      "FILE_UNSUPPORTED",
      `the Parquet column "${node.path.join(".")}" is a VARIANT with shredded decimals, dates or times, which Volley ` +
        "cannot read. Leave it out with the option columns or a schema, or write it as JSON",
    );
  };
  return { type: "variant", convert };
}

function unwrapping({ element }: SchemaTree, decoder: ValueDecoder): ValueDecoder {
  return {
    type: decoder.type,
    convert: (wrapper: Record<string, unknown>) => decodeValue(decoder, wrapper[element.name]),
  };
}

function listDecoder(item: ValueDecoder): ValueDecoder {
  return { type: `list<${item.type}>`, convert: (items: unknown[]) => items.map((value) => decodeValue(item, value)) };
}

function mapDecoder(keyNode: SchemaTree, valueNode: SchemaTree): ValueDecoder {
  const [key, value] = [unwrapping(keyNode, decoderOf(keyNode)), unwrapping(valueNode, decoderOf(valueNode))];
  return {
    type: `map<${key.type}, ${value.type}>`,
    convert: (entries: Record<string, unknown>[]) =>
      new Map(entries.map((entry) => [decodeValue(key, entry), decodeValue(value, entry)])),
  };
}

function structDecoder({ children }: SchemaTree): ValueDecoder {
  const fields = children.map((child) => [child.element.name, decoderOf(child)] as const);
  const types = fields.map(([name, { type }]) => `${name}: ${type}`);
  return {
    type: `struct<${types.sort().join(", ")}>`,
    convert(struct: Record<string, unknown>) {
      for (const [name, decoder] of fields) struct[name] = decodeValue(decoder, struct[name]);
      return struct;
    },
  };
}

function scalarDecoder(element: SchemaElement): ValueDecoder {
  const { type, logical_type: logical } = element;
  const annotation = annotationOf(element);
  if (TEXT_ANNOTATIONS.has(annotation) || annotation === "UUID") return { type: "string" };
  if (annotation === "NULL") return { type: "null" };
  if (annotation === "DATE") return { type: "Date", convert: dateOfDays };
  if (annotation === "DECIMAL") {
    const scale = logical?.type === "DECIMAL" ? logical.scale : (element.scale ?? 0);
    return { type: "decimal", convert: (value: StoredInteger) => decimalText(integerOf(value), scale) };
  }
  const unit = timestampUnit(element);
  if (unit !== undefined)
    return { type: "Date", convert: (ticks: bigint) => dateOfTicks(ticks, TICKS_PER_MILLISECOND[unit]) };
  if (type === "BOOLEAN") return { type: "boolean" };
  if (type === "INT64") return { type: "bigint" };
  if (!type?.endsWith("BYTE_ARRAY") || annotation === "FLOAT16") return { type: "number" };
  // The copy does not retain the page.
  return { type: "Uint8Array", convert: (bytes: Uint8Array) => new Uint8Array(bytes) };
}

function timestampUnit({ type, logical_type: logical, converted_type: converted }: SchemaElement) {
  if (logical?.type === "TIMESTAMP") return logical.unit;
  if (converted === "TIMESTAMP_MILLIS") return "MILLIS";
  if (converted === "TIMESTAMP_MICROS") return "MICROS";
  // Spark's timestamps.
  return type === "INT96" ? "NANOS" : undefined;
}

type StoredInteger = number | bigint | Uint8Array;

/** Bytes are in big-endian two's complement. */
function integerOf(value: StoredInteger): bigint {
  if (typeof value !== "object") return BigInt(value);
  return BigInt.asIntN(8 * value.length, BigInt(`0x0${Buffer.from(value).toString("hex")}`));
}
