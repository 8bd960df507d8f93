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
  ticksOfTime,
  timeReader,
  typeOfPart,
  UNKNOWN_TYPE,
  unscaledDecimal,
  type ValueType,
} from "volley/schema";
import { isJsonColumn, JSON_TYPE, parseDeclaredJson, parseJsonColumn } from "../base/json-columns.js";
import { decodingError, unsupportedFile } from "../read/random-access.js";
import type { CalendarCheck } from "./legacy-calendar.js";
import { plainTypeOf } from "./stored-elements.js";
import { decodeVariant, variantInteger, variantNumber } from "./variant.js";

/** Converts the values that hyparquet decodes for one node of the schema. */
export interface ValueDecoder {
  /** See `ColumnInfo.type`. */
  readonly type: string;
  /** The type with which a writer reproduces the column. */
  readonly stored: ValueType;
  /** Undefined if the values need no conversion. It is not called for nulls. */
  readonly convert?: ((value: never) => unknown) | undefined;
}

/** A field of a file whose table may have a wider type for it. The kind "date" stands for a timestamp. */
export interface TableElement extends SchemaElement {
  readonly widensTo?: ValueType;
  /** Whether the table marks the text as JSON. */
  readonly isJson?: true;
  /** The fields of a struct that the file lacks, and that have a default. */
  readonly defaults?: readonly { readonly name: string; create(requested: ValueType): unknown }[];
}

/** What decoders need to know about their file. */
export interface DecodedFile {
  /** The name of the column that is being decoded, for the guard against rounded saves. */
  readonly column?: string;
  readonly path: string;
  readonly checkCalendar: CalendarCheck;
  /** Whether the file belongs to a Delta or Iceberg table. */
  readonly isTable: boolean;
  /** Whether the node is a shredded part of a VARIANT. */
  readonly isVariant?: boolean;
}

const TEXT_ANNOTATIONS = new Set<unknown>(["UTF8", "STRING", "ENUM", "JSON"]);
const MAP_ANNOTATIONS = new Set<unknown>(["MAP", "MAP_KEY_VALUE"]);
/** The annotations that hyparquet converts correctly. */
const KEPT_ANNOTATIONS = new Set<unknown>(["UUID", "FLOAT16", "INTEGER", "UINT_32", "UINT_64"]);
/** That of PostgreSQL's `numeric`. */
const SCALE_MAX = 1000;
const JULIAN_DAY_OF_1970 = 2_440_588n;
const TYPE_NAMES: Partial<Record<ValueType["kind"], string>> = {
  date: "Date",
  bytes: "Uint8Array",
  int32: "number",
  safeint: "number",
};

export function annotationOf(element: SchemaElement): string | undefined {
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
  // With any annotation, hyparquet returns the 96 bits as they are.
  if (element.type === "INT96") return { ...physical, converted_type: "INT_64" };
  if (isThreeLevelList(node)) return { ...physical, converted_type: "LIST" };
  return TEXT_ANNOTATIONS.has(annotationOf(element)) ? { ...physical, converted_type: "UTF8" } : physical;
}

/**
 * Whether a list has the standard form, in which the repeated group only wraps the item. In the older forms, which
 * "Backward-compatibility rules" in LogicalTypes.md describes, the repeated field is the item.
 */
export function isThreeLevelList({ element, children }: SchemaTree): boolean {
  const [repeated] = children;
  if (annotationOf(element) !== "LIST" || children.length !== 1 || !isRepeated(repeated!)) return false;
  const isItem = ["array", `${element.name}_tuple`].includes(repeated!.element.name);
  return !isItem && repeated!.children.length === 1 && !isRepeated(repeated!.children[0]!);
}

export function isRepeated({ element }: SchemaTree): boolean {
  return element.repetition_type === "REPEATED";
}

function decodeValue({ convert }: ValueDecoder, value: unknown): unknown {
  if (value === null || value === undefined) return null;
  return convert === undefined ? value : convert(value as never);
}

/** Returns a function that converts the values of a top-level column, and throws FILE_DAMAGED for one that is invalid. */
export function valueConverter(decoder: ValueDecoder, path: string): (value: unknown) => unknown {
  return (value) => {
    try {
      return decodeValue(decoder, value);
    } catch (cause) {
      throw decodingError(path, cause);
    }
  };
}

/** `requested` is the type that the user's schema gives the node. It decides whether timestamps are read as text. */
export function decoderOf(node: SchemaTree, file: DecodedFile, requested = UNKNOWN_TYPE): ValueDecoder {
  if (!isRepeated(node)) return itemDecoder(node, file, requested);
  return listDecoder(itemDecoder(node, file, typeOfPart(requested, "item")));
}

/** The decoder of one occurrence of a node. */
function itemDecoder(node: SchemaTree, file: DecodedFile, requested: ValueType): ValueDecoder {
  const [repeated, sibling] = node.children;
  if (repeated === undefined) return widened(scalarDecoder(node, file, requested), node.element, requested);
  const annotation = annotationOf(node.element);
  if (annotation === "VARIANT") return variantDecoder(node, file);
  if (sibling !== undefined || !isRepeated(repeated)) return structDecoder(node, file, requested);
  const [first, second] = repeated.children;
  if (isThreeLevelList(node)) return listDecoder(decoderOf(first!, file, typeOfPart(requested, "item")));
  // Other lists, and maps, are assembled as a struct with one repeated field.
  if (annotation === "LIST") return unwrapping(repeated, decoderOf(repeated, file, requested));
  if (!MAP_ANNOTATIONS.has(annotation) || first === undefined) return structDecoder(node, file, requested);
  const part = (of: SchemaTree, name: "item" | "key" | "value") =>
    unwrapping(of, decoderOf(of, file, typeOfPart(requested, name)));
  // A map without values is a list of its keys.
  if (second === undefined) return unwrapping(repeated, listDecoder(part(first, "item")));
  return unwrapping(repeated, mapDecoder(part(first, "key"), part(second, "value")));
}

function variantDecoder(node: SchemaTree, file: DecodedFile): ValueDecoder {
  const columns = structDecoder(node, { ...file, isVariant: true }, UNKNOWN_TYPE);
  const convert = (stored: unknown) => decodeVariant(decodeValue(columns, stored) as never);
  return { type: "variant", stored: { kind: "unknown", opaque: "VARIANT" }, convert };
}

function unwrapping({ element }: SchemaTree, decoder: ValueDecoder): ValueDecoder {
  const { type, stored } = decoder;
  return { type, stored, convert: (wrapper: Record<string, unknown>) => decodeValue(decoder, wrapper[element.name]) };
}

function listDecoder(item: ValueDecoder): ValueDecoder {
  return {
    type: `list<${item.type}>`,
    stored: { kind: "list", item: item.stored },
    convert:
      item.convert === undefined ? undefined : (items: unknown[]) => items.map((value) => decodeValue(item, value)),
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

function structDecoder({ children, element }: SchemaTree, file: DecodedFile, requested: ValueType): ValueDecoder {
  const { defaults = [] } = element as TableElement;
  const fields = children.map(
    (child) => [child.element.name, decoderOf(child, file, typeOfPart(requested, child.element))] as const,
  );
  const converted = fields.filter(([, decoder]) => decoder.convert !== undefined);
  const convert = (struct: Record<string, unknown>) => {
    for (const [name, decoder] of converted) struct[name] = decodeValue(decoder, struct[name]);
    for (const field of defaults) struct[field.name] = field.create(typeOfPart(requested, field));
    return struct;
  };
  const types = fields.map(([name, { type }]) => `${name}: ${type}`);
  return {
    type: `struct<${types.sort().join(", ")}>`,
    stored: { kind: "struct", fields: fields.map(([name, { stored }]) => ({ name, type: stored })) },
    convert: converted.length + defaults.length === 0 ? undefined : convert,
  };
}

function scalarDecoder(node: SchemaTree, file: DecodedFile, requested: ValueType): ValueDecoder {
  const { element } = node;
  const annotation = annotationOf(element);
  if (annotation === "JSON" && !file.isTable)
    return { type: "json", stored: JSON_TYPE, convert: requested.kind === "string" ? undefined : parseJsonColumn };
  // Table formats have no JSON type, so only a mark or the user's schema says that a column is free-form.
  const isMarked = (element as TableElement).isJson === true && requested.kind !== "string";
  const parsesText = isMarked || (file.isTable && isJsonColumn(requested));
  if (TEXT_ANNOTATIONS.has(annotation))
    return { type: "string", stored: { kind: "string" }, convert: parsesText ? parseDeclaredJson : undefined };
  if (annotation === "NULL") return { type: "null", stored: UNKNOWN_TYPE };
  if (annotation === "DECIMAL") {
    const { precision = 0, scale = 0 } = element.logical_type?.type === "DECIMAL" ? element.logical_type : element;
    // A damaged scale would make every value a huge string.
    if (!(Math.abs(scale) <= SCALE_MAX)) throw unsupportedFile(file.path, `a decimal has the scale ${scale}`);
    const decode = file.isVariant === true ? variantNumber : decimalText;
    const convert = (value: StoredInteger) => decode(integerOf(value), scale);
    return { type: "decimal", stored: decimalColumnType(precision, scale), convert };
  }
  const stored = plainTypeOf(element);
  const type = TYPE_NAMES[stored.kind] ?? stored.kind;
  if (stored.kind === "date" && isTemporal(stored.stored)) {
    const tick = element.type === "INT96" ? 1n : tickOf(stored.stored);
    const read = file.checkCalendar(node, tick, timeReader(tick, requested, file.column));
    return { type, stored, convert: element.type === "INT96" ? (bits: bigint) => read(nanosecondsOf(bits)) : read };
  }
  if (file.isVariant === true && stored.kind === "bigint" && stored.stored === undefined)
    return { type, stored, convert: variantInteger };
  // The copy does not retain the page.
  return { type, stored, convert: stored.kind === "bytes" ? (bytes: Uint8Array) => new Uint8Array(bytes) : undefined };
}

/** Converts the values of a file that was written before its table's column got a wider type. */
function widened(
  decoder: ValueDecoder,
  { widensTo: to, type: physical }: TableElement,
  requested: ValueType,
): ValueDecoder {
  const { type, stored } = decoder;
  const isInteger = (type === "number" && physical === "INT32") || type === "bigint";
  if (to?.kind === "bigint" && isInteger && type === "number") return { type: "bigint", stored: to, convert: BigInt };
  if (to?.kind === "decimal" && (isInteger || (stored.kind === "decimal" && stored.scale < to.scale))) {
    const convert = (value: unknown) => {
      const unscaled = unscaledDecimal(decodeValue(decoder, value), to.precision, to.scale);
      if (unscaled === undefined) throw new Error("a value does not fit the decimal type of its column");
      return decimalText(unscaled, to.scale);
    };
    return { type: "decimal", stored: to, convert };
  }
  if (to?.kind !== "date" || stored.kind !== "date" || stored.stored !== "date" || requested.kind !== "string")
    return decoder;
  const read = timeReader(tickOf("timestamp_us"), requested);
  return {
    ...decoder,
    convert: (days: unknown) => read(ticksOfTime(decodeValue(decoder, days), tickOf("timestamp_us"))!),
  };
}

/** An INT96 has a Julian day in its upper bits, and the nanoseconds since midnight in the lower 64. */
function nanosecondsOf(bits: bigint): bigint {
  const day = tickOf("date");
  const time = BigInt.asUintN(64, bits);
  if (time > day) throw new Error("an INT96 timestamp has an invalid time of day");
  return ((bits >> 64n) - JULIAN_DAY_OF_1970) * day + time;
}

type StoredInteger = number | bigint | Uint8Array;

/** Bytes are in big-endian two's complement. */
function integerOf(value: StoredInteger): bigint {
  if (typeof value !== "object") return BigInt(value);
  return BigInt.asIntN(8 * value.length, BigInt(`0x0${Buffer.from(value).toString("hex")}`));
}
