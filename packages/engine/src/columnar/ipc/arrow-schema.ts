/**
 * Encodes column types as the schema message of an Arrow stream. `read-schema.ts` decodes them.
 *
 * Field metadata holds the details that Arrow's types cannot express: `js` (the JavaScript kind, if it is not the
 * default for the Arrow type) and `nulls` (the value that a null represents, if it is not `null`).
 *
 * The schema metadata `volley` describes the row shape. With `object` or `tuple`, the row's elements are the columns.
 * With `value`, the row is the only column. With `variants`, the only column is a dense union of several row types, and
 * all rows of a batch have the same type.
 */

import type { ColumnType, StructField, StructType, VectorElement, VectorType } from "../column-type.js";
import { MESSAGE_SCHEMA, METADATA_V5, messageOf } from "./arrow-message.js";
import { FlatbufferWriter, type TableField } from "./flatbuffer-writer.js";

/**
 * Increment this, along with the protocol version, for any change that older versions cannot read. Version 2 added
 * dictionary-encoded string columns. Object files store the version, and every later one must still read their blocks.
 */
export const BLOCK_FORMAT = 2;

/** Arrow's `Type` union (Schema.fbs). */
export const ARROW = {
  Null: 1,
  Int: 2,
  FloatingPoint: 3,
  Binary: 4,
  Utf8: 5,
  Bool: 6,
  Date: 8,
  Timestamp: 10,
  List: 12,
  Struct: 13,
  Union: 14,
  FixedSizeList: 16,
} as const;
export const FIELD = { name: 0, nullable: 1, typeKind: 2, type: 3, dictionary: 4, children: 5, metadata: 6 } as const;
export const SCHEMA = { fields: 1, metadata: 2 } as const;
export const KEY_VALUE = { key: 0, value: 1 } as const;
const SINGLE = 1;
const DOUBLE = 2;
const MILLISECOND = 1;
const NANOSECOND = 3;
const DENSE = 1;

/** Bit width, signedness and floating-point flag for each typed array element type. */
export const ELEMENTS: Readonly<
  Record<VectorElement, { readonly bits: number; readonly signed: boolean; readonly float: boolean }>
> = {
  Int8: { bits: 8, signed: true, float: false },
  Uint8Clamped: { bits: 8, signed: false, float: false },
  Int16: { bits: 16, signed: true, float: false },
  Uint16: { bits: 16, signed: false, float: false },
  Int32: { bits: 32, signed: true, float: false },
  Uint32: { bits: 32, signed: false, float: false },
  Float32: { bits: 32, signed: true, float: true },
  Float64: { bits: 64, signed: true, float: true },
  BigInt64: { bits: 64, signed: true, float: false },
  BigUint64: { bits: 64, signed: false, float: false },
};

/** Describes the rows of a block. */
export interface BlockSchema {
  /** The row types of the block; a batch holds rows of one of them. */
  readonly variants: readonly ColumnType[];
  /** Whether the rows' elements are the stream's top-level columns (a single variant that is a non-nullable struct). */
  readonly isFlat: boolean;
  /** Dictionary index width in bytes for each string column, in order. 0 means that the column has no dictionary. */
  readonly indexBytes?: readonly number[];
}

/** Non-nullable plain objects and tuples are flattened: their elements become top-level columns. */
export function isFlatType(type: ColumnType): type is StructType {
  return type.kind === "struct" && type.form !== "instance" && type.nulls === "none";
}

/** Encodes the framed schema message that starts a block's stream. */
export function encodeSchema(schema: BlockSchema): Uint8Array {
  const writer = new SchemaWriter(schema.indexBytes ?? []);
  const [first] = schema.variants;
  let form = "value";
  let fields: StructField[] = [];
  if (schema.variants.length > 1) form = "variants";
  else if (schema.isFlat) form = (first as StructType).form;
  else if (first !== undefined) fields = [{ name: "value", type: first }];
  if (schema.isFlat) fields = [...(first as StructType).fields];
  const writeFields =
    form === "variants"
      ? [() => writeUnion(writer, schema.variants)]
      : fields.map((field) => () => writeField(writer, field.name, field.type));
  const root = writer.table([
    { slot: 0, size: 2, value: METADATA_V5 },
    { slot: 1, size: 1, value: MESSAGE_SCHEMA },
    {
      slot: 2,
      write: () =>
        writer.table([
          { slot: SCHEMA.fields, write: () => writer.references(writeFields) },
          { slot: SCHEMA.metadata, write: () => writeMetadata(writer, [["volley", form]]) },
        ]),
    },
    { slot: 3, size: 8, value: 0 },
  ]);
  return messageOf(writer.finish(root));
}

class SchemaWriter extends FlatbufferWriter {
  readonly #indexBytes: readonly number[];
  #stringColumnCount = 0;

  constructor(indexBytes: readonly number[]) {
    super();
    this.#indexBytes = indexBytes;
  }

  /**
   * Returns the DictionaryEncoding of the next string column, or undefined if it has none. The dictionary id is the
   * column's position among the string columns.
   */
  nextDictionary(): TableField | undefined {
    const id = this.#stringColumnCount++;
    const bytes = this.#indexBytes[id] ?? 0;
    if (bytes === 0) return undefined;
    const index = intOf(bytes * 8, false).parameters ?? [];
    const parts: TableField[] = [
      { slot: 0, size: 8, value: id },
      { slot: 1, write: () => this.table(index) },
    ];
    return { slot: FIELD.dictionary, write: () => this.table(parts) };
  }
}

function writeMetadata(writer: FlatbufferWriter, pairs: readonly (readonly [string, string])[]): number {
  return writer.references(
    pairs.map(
      ([key, value]) =>
        () =>
          writer.table([
            { slot: KEY_VALUE.key, write: () => writer.string(key) },
            { slot: KEY_VALUE.value, write: () => writer.string(value) },
          ]),
    ),
  );
}

interface ArrowShape {
  readonly arrow: number;
  readonly parameters?: readonly TableField[];
  readonly children?: readonly (() => number)[];
  readonly js?: string;
  readonly dictionary?: TableField | undefined;
}

function writeField(writer: SchemaWriter, name: string, type: ColumnType): number {
  const shape = arrowShape(writer, type);
  const metadata: [string, string][] = [];
  if (shape.js !== undefined) metadata.push(["js", shape.js]);
  if (type.nulls === "undefined" || type.nulls === "missing") metadata.push(["nulls", type.nulls]);
  return writeArrowField(writer, name, shape, metadata);
}

function writeArrowField(
  writer: FlatbufferWriter,
  name: string,
  shape: ArrowShape,
  metadata: readonly (readonly [string, string])[],
): number {
  const fields: TableField[] = [
    { slot: FIELD.name, write: () => writer.string(name) },
    { slot: FIELD.nullable, size: 1, value: 1 },
    { slot: FIELD.typeKind, size: 1, value: shape.arrow },
    { slot: FIELD.type, write: () => writer.table(shape.parameters ?? []) },
    { slot: FIELD.children, write: () => writer.references(shape.children ?? []) },
  ];
  if (shape.dictionary !== undefined) fields.push(shape.dictionary);
  if (metadata.length > 0) fields.push({ slot: FIELD.metadata, write: () => writeMetadata(writer, metadata) });
  return writer.table(fields);
}

function writeUnion(writer: SchemaWriter, variants: readonly ColumnType[]): number {
  const ids = variants.map((_, index) => index);
  const shape: ArrowShape = {
    arrow: ARROW.Union,
    parameters: [
      { slot: 0, size: 2, value: DENSE },
      { slot: 1, write: () => writer.int32s(ids) },
    ],
    children: variants.map((type, index) => () => writeField(writer, String(index), type)),
  };
  return writeArrowField(writer, "value", shape, []);
}

function intOf(bits: number, signed: boolean): ArrowShape {
  return {
    arrow: ARROW.Int,
    parameters: [
      { slot: 0, size: 4, value: bits },
      { slot: 1, size: 1, value: signed ? 1 : 0 },
    ],
  };
}

function floatOf(precision: number): ArrowShape {
  return { arrow: ARROW.FloatingPoint, parameters: [{ slot: 0, size: 2, value: precision }] };
}

function arrowShape(writer: SchemaWriter, type: ColumnType): ArrowShape {
  switch (type.kind) {
    case "null":
      return { arrow: ARROW.Null };
    case "bool":
      return { arrow: ARROW.Bool };
    case "int32":
      return intOf(32, true);
    case "float64":
      return floatOf(DOUBLE);
    case "bigint":
      return intOf(64, true);
    case "date":
      return {
        arrow: ARROW.Timestamp,
        parameters: [
          { slot: 0, size: 2, value: MILLISECOND },
          { slot: 1, write: () => writer.string("UTC") },
        ],
      };
    case "time": {
      const js = type.form;
      if (js === "PlainDate") return { arrow: ARROW.Date, parameters: [{ slot: 0, size: 2, value: MILLISECOND }], js };
      const zone = js === "PlainDateTime" ? [] : [{ slot: 1, write: () => writer.string("UTC") }];
      return { arrow: ARROW.Timestamp, parameters: [{ slot: 0, size: 2, value: NANOSECOND }, ...zone], js };
    }
    case "utf8":
      return { arrow: ARROW.Utf8, dictionary: writer.nextDictionary() };
    case "any":
      return { arrow: ARROW.Binary, js: "any" };
    case "bytes":
      return type.form === "Uint8Array" ? { arrow: ARROW.Binary } : { arrow: ARROW.Binary, js: type.form };
    case "list":
      return { arrow: ARROW.List, children: [() => writeField(writer, "item", type.item)] };
    case "vector":
      return vectorShape(writer, type);
    case "struct": {
      const children = type.fields.map((field) => () => writeField(writer, field.name, field.type));
      if (type.form === "object") return { arrow: ARROW.Struct, children };
      return { arrow: ARROW.Struct, children, js: type.form === "tuple" ? "tuple" : `class:${type.classId}` };
    }
  }
}

function vectorShape(writer: FlatbufferWriter, type: VectorType): ArrowShape {
  const { bits, signed, float } = ELEMENTS[type.element];
  const item = float ? floatOf(bits === 64 ? DOUBLE : SINGLE) : intOf(bits, signed);
  const children = [() => writeArrowField(writer, "item", item, [])];
  const js = `${type.element}Array`;
  if (type.width === undefined) return { arrow: ARROW.List, children, js };
  return { arrow: ARROW.FixedSizeList, parameters: [{ slot: 0, size: 4, value: type.width }], children, js };
}
