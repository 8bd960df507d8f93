/** Presents a Parquet file with the columns of its table. */

import { parquetSchema } from "hyparquet";
import { copyOfDate } from "volley/internal";
import { converterTo, type ValueType } from "volley/schema";
import type { ParquetView } from "../parquet/parquet-reader.js";
import type { Column } from "../read/format-reader.js";
import { damagedFile, decoding } from "../read/random-access.js";
import { mapMetadata, withAllFields } from "./column-mapping.js";
import { fieldsOfFile, requireColumnMapping } from "./fields-of-file.js";
import type { DataFile, TableField } from "./table-snapshot.js";
import { describeType, typeName } from "./table-types.js";
import { rowValue, scalarValue } from "./table-values.js";

export function tableView(file: DataFile, columns: readonly TableField[]) {
  const partitionValues = new Map(file.partitionValues);
  let fields = columns;
  const columnOf = (field: TableField, stored: readonly Column<undefined>[]) => {
    const text = partitionValues.get(field.name);
    if (text !== undefined) return constantColumn(field, (wanted) => partitionValue(file, field, text, wanted));
    const found = stored.find(({ name }) => name === field.name);
    if (found !== undefined) return storedColumn(file, field, found);
    const { type, initialDefault = null } = field;
    return constantColumn(field, (wanted) => decoding(file.path, () => rowValue(type, initialDefault, wanted)));
  };
  return {
    mapMetadata(metadata) {
      const elements = parquetSchema(metadata).children.map(({ element }) => element);
      requireColumnMapping(
        file.path,
        columns,
        elements.map(({ name }) => name),
      );
      fields = fieldsOfFile(
        file,
        columns,
        elements.some(({ field_id: id }) => id !== undefined),
      );
      return mapMetadata(metadata, fields);
    },
    mapColumns: (stored) => fields.map((field) => columnOf(field, stored)),
  } satisfies ParquetView;
}

function storedColumn(file: DataFile, { name, type }: TableField, stored: Column<undefined>): Column<undefined> {
  const expected = describeType(type);
  if (stored.type === expected || stored.type === "null") return stored;
  return {
    name,
    stored: stored.stored,
    type: expected,
    reader(wanted) {
      // Only the fields of structs may differ.
      if (!expected.includes("struct<") || stored.type.split("<")[0] !== expected.split("<")[0])
        throw damagedFile(file.path, `its column "${name}" has the type ${stored.type}, but the table has ${expected}`);
      const read = stored.reader(wanted);
      return wanted.kind === "unknown" ? (record) => withAllFields(read(record), type) : read;
    },
  };
}

/** A partition column, or a column that was added after the file was written. */
function constantColumn({ name, type }: TableField, create: (wanted: ValueType) => unknown): Column<undefined> {
  return {
    name,
    type: describeType(type),
    reader(wanted) {
      const convert = converterTo(wanted, "columnar");
      const value = convert(create(wanted));
      // Rows must not share a Date or an array of bytes.
      if (value instanceof Date) return () => copyOfDate(value);
      return typeof value === "object" && value !== null ? () => convert(create(wanted)) : () => value;
    },
  };
}

/** See "Partition Value Serialization" in Delta's PROTOCOL.md. */
function partitionValue(file: DataFile, { name, type }: TableField, text: string | null, wanted: ValueType): unknown {
  if (text === null) return null;
  const value = typeName(type) === "binary" ? new TextEncoder().encode(text) : scalarValue(type, text, wanted);
  if (value !== undefined) return value;
  throw damagedFile(file.path, `its partition value ${name}=${text} is not of the column's type`);
}
