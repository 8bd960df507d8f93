import { gzipSync } from "node:zlib";
import type { SchemaElement } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { VolleyError } from "volley";
import { containsKind, type DecimalType, type OutputWriter, type ScalarKind, type ValueType } from "volley/extend";
import { columnOf, columnValuesEncoder } from "../write/column-values.js";
import { COLUMNAR_BATCH_BYTES, type FormatWriter, type WriteSettings } from "../write/format-writer.js";
import { type Element, STORED_ELEMENTS } from "./stored-elements.js";

const CODECS = { snappy: "SNAPPY", gzip: "GZIP", none: "UNCOMPRESSED" } as const;

const INT64_DIGITS = 18;

const STRING = { type: "BYTE_ARRAY", converted_type: "UTF8", logical_type: { type: "STRING" } } as const;
const SCALAR_ELEMENTS: Readonly<Record<ScalarKind, Element>> = {
  unknown: STRING,
  string: STRING,
  number: { type: "DOUBLE" },
  int32: { type: "INT32" },
  safeint: { type: "INT64" },
  bigint: { type: "INT64" },
  boolean: { type: "BOOLEAN" },
  date: STORED_ELEMENTS.timestamp_ms,
  bytes: { type: "BYTE_ARRAY" },
};

export function parquetWriter({ columns, partitionBy, codec = "snappy" }: WriteSettings): FormatWriter<unknown[]> {
  const schema: SchemaElement[] = [
    { name: "schema", num_children: columns.length },
    ...columns.flatMap(({ name, type }) => elementsOf(name, type)),
  ];
  return {
    extension: ".parquet",
    codec: undefined,
    batchBytes: COLUMNAR_BATCH_BYTES,
    encode: columnValuesEncoder(columns, partitionBy),
    open(file) {
      const bytes = new ByteWriter();
      const compressors = { GZIP: (input: Uint8Array) => gzipSync(input) };
      const elements = schema.map((element) => ({ ...element }));
      const writer = new ParquetWriter({ writer: bytes, schema: elements, codec: CODECS[codec], compressors });
      return {
        write(rows) {
          const columnData = columns.map(({ name, type }, index) => {
            const data = columnOf(rows, index);
            // hyparquet-writer's dictionaries merge 0 and -0.
            const isPlain = containsKind(type, "number") && containsNegativeZero(data);
            return isPlain ? { name, data, encoding: "PLAIN" as const } : { name, data };
          });
          writer.write({ columnData, rowGroupSize: rows.length });
          drain(bytes, file, rows.length);
        },
        finish() {
          // DuckDB needs this annotation. Any earlier, it would make the writer encode the text as a JSON string.
          for (const element of elements) if (element.logical_type?.type === "JSON") element.converted_type = "JSON";
          writer.finish();
          drain(bytes, file, 0);
        },
      };
    },
  };
}

function containsNegativeZero(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return Object.is(value, -0);
  return (Array.isArray(value) ? value : Object.values(value)).some(containsNegativeZero);
}

/** Moves the buffered bytes to the file. The writer keeps counting its `offset` in the file. */
function drain(bytes: ByteWriter, file: OutputWriter, rows: number): void {
  file.write(bytes.getBytes(), rows);
  bytes.index = 0;
}

/** Returns a field and its descendants in depth-first order. As in Spark, every field is nullable. */
function elementsOf(name: string, type: ValueType, repetition: "OPTIONAL" | "REQUIRED" = "OPTIONAL"): SchemaElement[] {
  const field = { name, repetition_type: repetition };
  switch (type.kind) {
    case "struct":
      if (type.fields.length === 0)
        throw new VolleyError("INVALID_DATA", `Parquet cannot store field "${name}", an object without fields`);
      return [
        { ...field, num_children: type.fields.length },
        ...type.fields.flatMap((child) => elementsOf(child.name, child.type)),
      ];
    case "list":
      return [
        { ...field, num_children: 1, converted_type: "LIST", logical_type: { type: "LIST" } },
        { name: "list", repetition_type: "REPEATED", num_children: 1 },
        ...elementsOf("element", type.item),
      ];
    case "map":
      return [
        { ...field, num_children: 1, converted_type: "MAP", logical_type: { type: "MAP" } },
        { name: "key_value", repetition_type: "REPEATED", num_children: 2 },
        ...elementsOf("key", type.key, "REQUIRED"),
        ...elementsOf("value", type.value),
      ];
    case "decimal":
      return [{ ...field, ...decimalElement(type) }];
    default:
      return [{ ...field, ...(type.stored === undefined ? SCALAR_ELEMENTS[type.kind] : STORED_ELEMENTS[type.stored]) }];
  }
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
