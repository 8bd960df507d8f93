/** Checks rows against the column types of a Parquet or Arrow file, and appends their values straight to Arrow's buffers. */

import type { DataType, Schema } from "apache-arrow";
import {
  childPath,
  entriesOf,
  type Field,
  fieldOf,
  kindOf,
  type StructType,
  savedTimeReporter,
  type ValueType,
} from "volley/schema";
import { compileCached } from "../base/generated-code.js";
import { ListBuffer, type StoredColumn, StructBuffer } from "../write/column-buffers.js";
import { type LeafType, scalarEncoder, valueMismatch } from "../write/column-values.js";
import type { RowBuffer } from "../write/format-writer.js";
import { requireFields, requireRecord, rowMismatch, unsavableRow } from "../write/row-mismatch.js";
import { type Builder, type Column, leafColumn } from "./arrow-arrays.js";
import type { Arrow } from "./load-arrow.js";

/**
 * `schema` has the Arrow types of `columns`. Rows may also have the fields of `partitionBy`, which are not stored. `add` throws
 * INVALID_DATA for a value that does not fit.
 */
export function arrowRowBuffer(
  arrow: Arrow,
  schema: Schema,
  columns: readonly Field[],
  partitionBy: readonly string[],
): RowBuffer<StoredColumn> {
  const size = { bytes: 0 };
  const { buffer, append } = recordColumn({ arrow, size }, columns, new arrow.Struct(schema.fields), "", partitionBy);
  return {
    length: () => buffer.length,
    bytes: () => size.bytes,
    add(row) {
      const { bytes } = size;
      try {
        append(row);
      } catch (error) {
        buffer.truncate(buffer.length);
        size.bytes = bytes;
        throw error;
      }
    },
    addStored: (rows, index) => buffer.addStored(rows, index),
    stored: () => buffer.stored(),
    clear() {
      buffer.truncate(0);
      size.bytes = 0;
    },
  };
}

function columnOf(builder: Builder, type: ValueType, arrowType: DataType, path: string): Column {
  const { buffer, append } = presentColumn(builder, type, arrowType, path);
  return {
    buffer,
    append(value) {
      if (value !== null && value !== undefined) append(value);
      else if (type.forbidsNull) throw unsavableRow(`the column "${path}" is NOT NULL, but it is null or missing`);
      else buffer.addNull();
    },
  };
}

/** Its `append` is not called for null. */
function presentColumn(builder: Builder, type: ValueType, arrowType: DataType, path: string): Column {
  switch (type.kind) {
    case "struct":
      return structColumn(builder, type, arrowType, path);
    case "list": {
      const items = columnOf(builder, type.item, arrowType.children[0]!.type, `${path}[]`);
      const buffer = new ListBuffer(builder.size, items.buffer);
      const append = (list: unknown) => {
        if (kindOf(list) !== "list") throw valueMismatch(path, type, list);
        for (const item of list as Iterable<unknown>) items.append(item);
        buffer.end();
      };
      return { buffer, append };
    }
    case "map":
      return mapColumn(builder, type, arrowType.children[0]!.type, path);
    default:
      return scalarColumn(builder, type, arrowType, path);
  }
}

function structColumn(builder: Builder, type: StructType, arrowType: DataType, path: string): Column {
  const record = recordColumn(builder, type.fields, arrowType, path, []);
  // A file does not say whether a struct with the fields "0", "1" and so on was a tuple.
  if (!type.fields.every(({ name }, at) => name === String(at))) return record;
  const append = (value: unknown) => {
    if (Array.isArray(value) && value.length === type.fields.length) record.append({ ...value });
    else if (type.isTuple === true) throw valueMismatch(path, type, value);
    else record.append(value);
  };
  return { buffer: record.buffer, append };
}

function recordColumn(
  builder: Builder,
  fields: readonly Field[],
  { children }: DataType,
  path: string,
  ignored: readonly string[],
): Column {
  const columns = fields.map(({ name, type }, at) =>
    columnOf(builder, type, children[at]!.type, childPath(path, name)),
  );
  const buffer = new StructBuffer(
    builder.size,
    columns.map((column) => column.buffer),
  );
  const names = fields.map(({ name }) => name);
  const allowed = new Set([...names, ...ignored]);
  const check = (value: unknown) => {
    const record = requireRecord(value, path);
    return hasOnly(record, names) ? record : requireFields(record, allowed, path);
  };
  const create = compileCached<(...parameters: unknown[]) => Column["append"]>(
    appenderSource(fields),
    "columns, buffer, check, fieldOf",
  );
  return { buffer, append: create(columns, buffer, check, fieldOf) };
}

/** Whether the fields of an object are among `names` and in their order, which is quicker to test than to look each up. */
function hasOnly(record: object, names: readonly string[]): boolean {
  let at = 0;
  for (const name in record) {
    while (at < names.length && names[at] !== name) at++;
    if (at === names.length) return false;
  }
  return true;
}

/** Each field is read by its own line of code, and the commonest values are appended there too. */
function appenderSource(fields: readonly Field[]): string {
  const declarations = fields.map((_, at) => `const { buffer: buffer${at}, append: append${at} } = columns[${at}];`);
  const statements = fields.map(({ name, type }, at) => {
    const key = JSON.stringify(name);
    const general = `append${at}(typeof value === "function" ? fieldOf(record, ${key}) : value);`;
    const read = name === "__proto__" ? `value = fieldOf(record, ${key});` : `value = record[${key}];`;
    if (type.kind === "number" && type.stored === undefined)
      return `${read} if (typeof value === "number") buffer${at}.add(value); else ${general}`;
    if (type.kind === "string" && type.stored === undefined)
      return `${read} if (typeof value === "string" && value.isWellFormed()) buffer${at}.addText(value); else ${general}`;
    return `${read} ${general}`;
  });
  return `${declarations.join("\n")}
    return (given) => {
      const record = check(given);
      let value;
      ${statements.join("\n")}
      buffer.end();
    };`;
}

function mapColumn(builder: Builder, type: ValueType & { kind: "map" }, { children }: DataType, path: string): Column {
  const keys = columnOf(builder, type.key, children[0]!.type, `${path}[].key`);
  const values = columnOf(builder, type.value, children[1]!.type, `${path}[].value`);
  const pairs = new StructBuffer(builder.size, [keys.buffer, values.buffer]);
  const buffer = new ListBuffer(builder.size, pairs);
  const append = (map: unknown) => {
    const entries = entriesOf(map);
    if (entries === undefined) throw valueMismatch(path, type, map);
    for (const [key, value] of entries) {
      if (key === null || key === undefined) throw rowMismatch(path, map, "the key of a map cannot be null");
      keys.append(key);
      values.append(value);
      pairs.end();
    }
    buffer.end();
  };
  return { buffer, append };
}

function scalarColumn(builder: Builder, type: LeafType, arrowType: DataType, path: string): Column {
  const { buffer, append } = leafColumn(builder, arrowType);
  const encode = scalarEncoder(type);
  const isTime = type.kind !== "decimal" && (type.stored?.includes("timestamp") ?? type.kind === "date");
  const report = isTime ? savedTimeReporter(path) : undefined;
  const isBinaryUuid = builder.arrow.DataType.isFixedSizeBinary(arrowType);
  return {
    buffer,
    append(value) {
      const encoded = encode(value);
      if (encoded === undefined) throw valueMismatch(path, type, value);
      report?.(value);
      append(isBinaryUuid ? Buffer.from((encoded as string).replaceAll("-", ""), "hex") : encoded);
    },
  };
}
