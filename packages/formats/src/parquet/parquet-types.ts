/**
 * Maps Parquet's types to JavaScript values (LogicalTypes.md in apache/parquet-format). hyparquet would round decimals,
 * decode binary values as text, share one Date among rows and turn map keys into strings. It is therefore given a
 * schema without those annotations, and the stored values are converted here.
 */

import type { SchemaElement, SchemaTree } from "hyparquet";
import {
  decimalColumnType,
  decimalText,
  isTemporal,
  tickOf,
  timeReader,
  typeOfPart,
  typeOfStored,
  UNKNOWN_TYPE,
  type ValueType,
} from "volley/extend";
import { unsupportedFile } from "../read/random-access.js";
import type { CalendarCheck } from "./legacy-calendar.js";
import { plainTypeOf } from "./stored-elements.js";

/** Converts the values that hyparquet decodes for one node of the schema. */
export interface ValueDecoder {
  /** See `ColumnInfo.type`. */
  readonly type: string;
  /** The type with which a writer reproduces the column. */
  readonly stored: ValueType;
  /** Undefined if the values need no conversion. It is not called for nulls. */
  readonly convert?: ((value: never) => unknown) | undefined;
}

/** What decoders need to know about their file. */
export interface DecodedFile {
  readonly path: string;
  readonly checkCalendar: CalendarCheck;
}

const TEXT_ANNOTATIONS = new Set<unknown>(["UTF8", "STRING", "ENUM", "JSON"]);
const MAP_ANNOTATIONS = new Set<unknown>(["MAP", "MAP_KEY_VALUE"]);
/** The annotations that hyparquet converts correctly. */
const KEPT_ANNOTATIONS = new Set<unknown>(["VARIANT", "UUID", "FLOAT16", "INTEGER", "UINT_32", "UINT_64"]);
/** That of PostgreSQL's `numeric`. */
const SCALE_MAX = 1000;
const TYPE_NAMES: Partial<Record<ValueType["kind"], string>> = {
  date: "Date",
  bytes: "Uint8Array",
  int32: "number",
  safeint: "number",
};

function annotationOf(element: SchemaElement): string | undefined {
  return element.logical_type?.type ?? element.converted_type;
}

/** Returns the schema as hyparquet should see it. It has the same shape. */
export function schemaForDecoding(node: SchemaTree): SchemaTree {
  return { ...node, element: elementForDecoding(node), children: node.children.map(schemaForDecoding) };
}

function elementForDecoding(node: SchemaTree): SchemaElement {
  const { element } = node;
  if (KEPT_ANNOTATIONS.has(annotationOf(element))) return element;
  const { converted_type: _converted, logical_type: _logical, ...physical } = element;
  if (isThreeLevelList(node)) return { ...physical, converted_type: "LIST" };
  return TEXT_ANNOTATIONS.has(annotationOf(element)) ? { ...physical, converted_type: "UTF8" } : physical;
}

/**
 * Whether a list has the standard form, in which the repeated group only wraps the item. In the older forms, which
 * "Backward-compatibility rules" in LogicalTypes.md describes, the repeated field is the item.
 */
function isThreeLevelList({ element, children }: SchemaTree): boolean {
  const [repeated] = children;
  if (annotationOf(element) !== "LIST" || children.length !== 1 || !isRepeated(repeated!)) return false;
  const isItem = ["array", `${element.name}_tuple`].includes(repeated!.element.name);
  return !isItem && repeated!.children.length === 1 && !isRepeated(repeated!.children[0]!);
}

function isRepeated({ element }: SchemaTree): boolean {
  return element.repetition_type === "REPEATED";
}

export function decodeValue({ convert }: ValueDecoder, value: unknown): unknown {
  if (value === null || value === undefined) return null;
  return convert === undefined ? value : convert(value as never);
}

/** `requested` is the type that the user's schema gives the node. It decides whether timestamps are read as text. */
export function decoderOf(node: SchemaTree, file: DecodedFile, requested = UNKNOWN_TYPE): ValueDecoder {
  if (!isRepeated(node)) return itemDecoder(node, file, requested);
  return listDecoder(itemDecoder(node, file, typeOfPart(requested, "item")));
}

/** The decoder of one occurrence of a node. */
function itemDecoder(node: SchemaTree, file: DecodedFile, requested: ValueType): ValueDecoder {
  const [repeated, sibling] = node.children;
  if (repeated === undefined) return scalarDecoder(node, file, requested);
  const annotation = annotationOf(node.element);
  if (annotation === "VARIANT") return variantDecoder(node, file);
  if (sibling !== undefined || !isRepeated(repeated)) return structDecoder(node, file, requested);
  const [first, second] = repeated.children;
  if (isThreeLevelList(node)) return listDecoder(decoderOf(first!, file, typeOfPart(requested, "item")));
  // hyparquet returns other lists, and maps, as a struct with one repeated field.
  if (annotation === "LIST") return unwrapping(repeated, decoderOf(repeated, file, requested));
  if (!MAP_ANNOTATIONS.has(annotation) || first === undefined) return structDecoder(node, file, requested);
  const part = (of: SchemaTree, name: "item" | "key" | "value") =>
    unwrapping(of, decoderOf(of, file, typeOfPart(requested, name)));
  // A map without values is a list of its keys.
  if (second === undefined) return unwrapping(repeated, listDecoder(part(first, "item")));
  return unwrapping(repeated, mapDecoder(part(first, "key"), part(second, "value")));
}

/**
 * hyparquet assembles a VARIANT from its shredded columns before they could be converted here, so a decimal would lose
 * its scale and a date would be a number.
 */
function variantDecoder(node: SchemaTree, file: DecodedFile): ValueDecoder {
  const needsConversion = (part: SchemaTree): boolean =>
    part.children.length > 0
      ? part.children.some(needsConversion)
      : ["decimal", "Date"].includes(scalarDecoder(part, file, UNKNOWN_TYPE).type) ||
        annotationOf(part.element) === "TIME";
  const reject = () => {
    throw unsupportedFile(
      file.path,
      `the Parquet column "${node.path.join(".")}" is a VARIANT with shredded decimals, dates or times, which Volley ` +
        "cannot read. Leave it out with the option columns or a schema, or write it as JSON",
    );
  };
  const stored: ValueType = { kind: "unknown", opaque: "VARIANT" };
  return { type: "variant", stored, convert: needsConversion(node) ? reject : undefined };
}

function unwrapping({ element }: SchemaTree, decoder: ValueDecoder): ValueDecoder {
  return { ...decoder, convert: (wrapper: Record<string, unknown>) => decodeValue(decoder, wrapper[element.name]) };
}

function listDecoder(item: ValueDecoder): ValueDecoder {
  return {
    type: `list<${item.type}>`,
    stored: { kind: "list", item: item.stored },
    convert: (items: unknown[]) => items.map((value) => decodeValue(item, value)),
  };
}

function mapDecoder(key: ValueDecoder, value: ValueDecoder): ValueDecoder {
  return {
    type: `map<${key.type}, ${value.type}>`,
    stored: { kind: "map", key: key.stored, value: value.stored },
    convert: (entries: Record<string, unknown>[]) =>
      new Map(entries.map((entry) => [decodeValue(key, entry), decodeValue(value, entry)])),
  };
}

function structDecoder({ children }: SchemaTree, file: DecodedFile, requested: ValueType): ValueDecoder {
  const fields = children.map(
    (child) => [child.element.name, decoderOf(child, file, typeOfPart(requested, child.element))] as const,
  );
  const types = fields.map(([name, { type }]) => `${name}: ${type}`);
  return {
    type: `struct<${types.sort().join(", ")}>`,
    stored: { kind: "struct", fields: fields.map(([name, { stored }]) => ({ name, type: stored })) },
    convert(struct: Record<string, unknown>) {
      for (const [name, decoder] of fields) struct[name] = decodeValue(decoder, struct[name]);
      return struct;
    },
  };
}

function scalarDecoder(node: SchemaTree, file: DecodedFile, requested: ValueType): ValueDecoder {
  const { element } = node;
  const annotation = annotationOf(element);
  if (TEXT_ANNOTATIONS.has(annotation))
    return { type: "string", stored: annotation === "JSON" ? typeOfStored("json") : { kind: "string" } };
  if (annotation === "NULL") return { type: "null", stored: UNKNOWN_TYPE };
  if (annotation === "DECIMAL") {
    const { precision = 0, scale = 0 } = element.logical_type?.type === "DECIMAL" ? element.logical_type : element;
    // A damaged scale would make every value a huge string.
    if (!(Math.abs(scale) <= SCALE_MAX)) throw unsupportedFile(file.path, `a decimal has the scale ${scale}`);
    const convert = (value: StoredInteger) => decimalText(integerOf(value), scale);
    return { type: "decimal", stored: decimalColumnType(precision, scale), convert };
  }
  const stored = plainTypeOf(element);
  const type = TYPE_NAMES[stored.kind] ?? stored.kind;
  if (stored.kind === "date" && isTemporal(stored.stored)) {
    const tick = element.type === "INT96" ? 1n : tickOf(stored.stored);
    return { type, stored, convert: file.checkCalendar(node, tick, timeReader(tick, requested)) };
  }
  // The copy does not retain the page.
  return { type, stored, convert: stored.kind === "bytes" ? (bytes: Uint8Array) => new Uint8Array(bytes) : undefined };
}

type StoredInteger = number | bigint | Uint8Array;

/** Bytes are in big-endian two's complement. */
function integerOf(value: StoredInteger): bigint {
  if (typeof value !== "object") return BigInt(value);
  return BigInt.asIntN(8 * value.length, BigInt(`0x0${Buffer.from(value).toString("hex")}`));
}
