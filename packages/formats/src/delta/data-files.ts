/** Writes the rows of an RDD as the data files of a Delta table, in tasks. */

import { VolleyError } from "volley";
import type { Batch, TaskOutput } from "volley/extend";
import {
  childPath,
  combineTypes,
  entriesOf,
  type Field,
  fieldOf,
  isRecord,
  type StructType,
  type ValueType,
} from "volley/schema";
import { isJsonColumn } from "../base/json-columns.js";
import { parquetWriter } from "../parquet/parquet-writer.js";
import type { TableField, TableType } from "../table/table-snapshot.js";
import { storedTypeOf } from "../table/table-types.js";
import type { StoredColumn } from "../write/column-buffers.js";
import type { FormatWriter } from "../write/format-writer.js";
import { PartFile, PartitionedFiles } from "../write/part-files.js";
import { requireRecord, unsavableRow } from "../write/row-mismatch.js";
import { statisticsOfFooter } from "./file-statistics.js";
import { lacksColumn, similarColumn } from "./new-columns.js";
import { partitionOf, textOfValue } from "./partition-values.js";
import type { DeltaFileLayout, DeltaPartitionOfFile, WrittenDeltaFile } from "./transaction-types.js";

/** What tasks must know to write rows to a table. It is plain data. */
export interface RowLayout {
  readonly method: string;
  readonly layout: DeltaFileLayout;
  /** It tells which values are free-form JSON. */
  readonly rowType: StructType;
}

/** `prepare` returns a row as it is stored. */
export async function writeDataFiles(
  prepare: (row: unknown) => unknown,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  { method, layout, rowType }: RowLayout,
): Promise<WrittenDeltaFile[]> {
  const { stored, partitionColumns } = layout;
  const columns = withRowType(stored.map(checkedField), rowType);
  const parquet = await parquetWriter(
    {
      columns,
      partitionBy: partitionColumns.map(({ name }) => name),
      compression: undefined,
    },
    stored.map(fileField),
  );
  const written: WrittenDeltaFile[] = [];
  const directoryToValues = new Map<string, DeltaPartitionOfFile["values"]>([["", []]]);
  const format: FormatWriter<StoredColumn> = {
    ...parquet,
    open(file) {
      const writer = parquet.open(file);
      const finish = () => {
        const footer = writer.finish();
        const partitionValues = directoryToValues.get(file.name.replace(/\/?[^/]*$/, ""))!;
        const statistics = statisticsOfFooter(footer, layout);
        written.push({ name: file.name, rowCount: Number(footer.num_rows), partitionValues, statistics });
      };
      return { ...writer, finish };
    },
  };
  const directoryOf = (row: unknown) => {
    const record = requireRecord(row, "");
    const { directory, values } = partitionOf(
      layout,
      partitionColumns.map(({ name }) => fieldOf(record, name)),
      textOfValue,
    );
    directoryToValues.set(directory, values);
    return directory;
  };
  let files: PartFile<StoredColumn> | PartitionedFiles<StoredColumn> | undefined;
  const add = explainingUnknownFields(
    method,
    (row) => {
      files ??=
        partitionColumns.length > 0 ? new PartitionedFiles(format, output, directoryOf) : new PartFile(format, output);
      files.add(row);
    },
    [...stored, ...partitionColumns],
  );
  for await (const batch of batches) {
    for (const row of batch.rows()) add(prepare(row));
  }
  files?.finish();
  return written;
}

/**
 * Adds what only the type of the rows tells: which values must be converted to JSON, which a table stores as text, and
 * which times have no declared unit, and so must not be rounded.
 */
export function withRowType(fields: readonly Field[], rowType: ValueType): readonly Field[] {
  const combine = (column: ValueType, field: ValueType): ValueType => {
    const forbidsNull = column.forbidsNull === true;
    if (column.kind === "date" && field.kind === "date" && field.stored === undefined)
      return column.stored === "timestamp_us" ? { kind: "date", roundsTemporal: true, forbidsNull } : column;
    return column.kind === "string" && isJsonColumn(field) ? { ...field, forbidsNull } : column;
  };
  return (combineTypes({ kind: "struct", fields }, rowType, combine) as StructType).fields;
}

/** Returns a column as rows have it. */
export function rowField({ name, type }: TableField): Field {
  return { name, type: storedTypeOf(type) };
}

/** Like `rowField`, with the NOT NULL constraints of the column and of its parts. */
function checkedField({ name, type, forbidsNull }: TableField): Field {
  return { name, type: checkedType(type, forbidsNull) };
}

function checkedType(type: TableType, forbidsNull = false): ValueType {
  if (type.kind === "struct") return { kind: "struct", fields: type.fields.map(checkedField), forbidsNull };
  if (type.kind === "array") return { kind: "list", item: checkedType(type.element, type.forbidsNull), forbidsNull };
  if (type.kind !== "map") return { ...storedTypeOf(type), forbidsNull };
  return { kind: "map", key: checkedType(type.key), value: checkedType(type.value, type.forbidsNull), forbidsNull };
}

/** Returns a column as files have it, with the physical names and the ids of column mapping. */
function fileField({ physicalName, fieldId, type }: TableField): Field {
  return { name: physicalName, fieldId, type: fileType(type) };
}

function fileType(type: TableType): ValueType {
  if (type.kind === "struct") return { kind: "struct", fields: type.fields.map(fileField) };
  if (type.kind === "array") return { kind: "list", item: fileType(type.element) };
  return type.kind === "map"
    ? { kind: "map", key: fileType(type.key), value: fileType(type.value) }
    : storedTypeOf(type);
}

/** The writer's own advice for a field without a column is that for plain files. */
export function explainingUnknownFields(method: string, add: (row: unknown) => void, fields: readonly TableField[]) {
  return (row: unknown): void => {
    try {
      add(row);
    } catch (error) {
      const unknown = VolleyError.is(error, "INVALID_DATA")
        ? unknownField(row, { kind: "struct", fields }, "")
        : undefined;
      if (unknown === undefined) throw error;
      throw unsavableRow(unknown.problem ?? lacksColumn(method, unknown.name, fields));
    }
  };
}

interface UnknownField {
  readonly name: string;
  /** See `similarColumn`. */
  readonly problem: string | undefined;
}

function unknownField(value: unknown, type: TableType, path: string): UnknownField | undefined {
  const firstIn = (values: unknown[], of: TableType, at: string) =>
    values.map((item) => unknownField(item, of, at)).find((name) => name !== undefined);
  if (type.kind === "array" && Array.isArray(value)) return firstIn(value, type.element, `${path}[]`);
  if (type.kind === "map")
    return firstIn(entriesOf(value)?.map(([, item]) => item) ?? [], type.value, `${path}[].value`);
  if (type.kind !== "struct" || !isRecord(value)) return undefined;
  return Object.keys(value)
    .filter((name) => value[name] !== undefined)
    .map((name) => {
      const field = type.fields.find((each) => each.name === name);
      if (field !== undefined) return unknownField(value[name], field.type, childPath(path, name));
      return { name: childPath(path, name), problem: similarColumn(name, type.fields, path) };
    })
    .find((name) => name !== undefined);
}
