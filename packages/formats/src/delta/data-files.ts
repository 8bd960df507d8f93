/** Writes the rows of an RDD as the data files of a Delta table, in tasks. */

import { VolleyError } from "volley";
import {
  type Batch,
  childPath,
  entriesOf,
  type Field,
  fieldOf,
  isRecord,
  type TaskOutput,
  type ValueType,
} from "volley/extend";
import { parquetWriter } from "../parquet/parquet-writer.js";
import type { TableField, TableType } from "../table/table-snapshot.js";
import { storedTypeOf } from "../table/table-types.js";
import type { FormatWriter } from "../write/format-writer.js";
import { PartFile, PartitionedFiles } from "../write/part-files.js";
import { unsavableRow } from "../write/row-mismatch.js";
import { statisticsOfFooter } from "./file-statistics.js";
import { lacksColumn } from "./new-columns.js";
import { partitionOf, textOfValue } from "./partition-values.js";
import type { DeltaFileLayout, DeltaPartitionOfFile, WrittenDeltaFile } from "./transaction-types.js";

/** `validate` applies the user's schema to a row. */
export async function writeDataFiles(
  validate: (row: unknown) => unknown,
  batches: AsyncIterable<Batch<unknown>>,
  output: TaskOutput,
  layout: DeltaFileLayout,
): Promise<WrittenDeltaFile[]> {
  const { stored, partitionColumns } = layout;
  const parquet = await parquetWriter(
    { columns: stored.map(rowField), partitionBy: partitionColumns.map(({ name }) => name), compression: undefined },
    stored.map(fileField),
  );
  const written: WrittenDeltaFile[] = [];
  const directoryToValues = new Map<string, DeltaPartitionOfFile["values"]>([["", []]]);
  const format: FormatWriter<unknown[]> = {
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
  const directoryOf = (row: Record<string, unknown>) => {
    const { directory, values } = partitionOf(
      layout,
      partitionColumns.map(({ name }) => fieldOf(row, name)),
      textOfValue,
    );
    directoryToValues.set(directory, values);
    return directory;
  };
  const encode = explainingUnknownFields(parquet.encode, [...stored, ...partitionColumns]);
  const checks = stored.flatMap((field, index) => {
    const check = nullCheck(field, field.name);
    return check === undefined ? [] : [(values: unknown[]) => check(values[index])];
  });

  const isPartitioned = partitionColumns.length > 0;
  let files: PartFile<unknown[]> | PartitionedFiles<unknown[]> | undefined;
  for await (const batch of batches) {
    for (const given of batch.rows()) {
      const row = validate(given);
      const values = encode(row);
      for (const check of checks) check(values);
      files ??= isPartitioned ? new PartitionedFiles(format, output) : new PartFile(format, output);
      files.add(values, isPartitioned ? directoryOf(row as Record<string, unknown>) : "");
    }
  }
  files?.finish();
  return written;
}

/** Returns a column as rows have it. */
export function rowField({ name, type }: TableField): Field {
  return { name, type: storedTypeOf(type) };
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

/** The encoder's own advice for a field without a column is that for plain files. */
export function explainingUnknownFields(encode: (row: unknown) => unknown[], fields: readonly TableField[]) {
  return (row: unknown): unknown[] => {
    try {
      return encode(row);
    } catch (error) {
      const name = VolleyError.is(error, "INVALID_DATA")
        ? unknownField(row, { kind: "struct", fields }, "")
        : undefined;
      throw name === undefined ? error : unsavableRow(lacksColumn(name, fields));
    }
  };
}

function unknownField(value: unknown, type: TableType, path: string): string | undefined {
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
      return field === undefined ? childPath(path, name) : unknownField(value[name], field.type, childPath(path, name));
    })
    .find((name) => name !== undefined);
}

type Check = (value: unknown) => void;

/** Returns the check of NOT NULL for an encoded value, or undefined if no part of it has that constraint. */
function nullCheck({ type, forbidsNull }: Pick<TableField, "type" | "forbidsNull">, path: string): Check | undefined {
  const checks = innerChecks(type, path);
  if (checks.length === 0 && forbidsNull !== true) return undefined;
  return (value) => {
    if (value !== null) for (const check of checks) check(value);
    else if (forbidsNull) throw unsavableRow(`the column "${path}" is NOT NULL, but it is null or missing`);
  };
}

function innerChecks(type: TableType, path: string): Check[] {
  const forEach = (check: Check | undefined, select: (item: never) => unknown): Check[] =>
    check === undefined
      ? []
      : [
          (items) => {
            for (const item of items as never[]) check(select(item));
          },
        ];
  if (type.kind === "array")
    return forEach(nullCheck({ type: type.element, forbidsNull: type.forbidsNull }, `${path}[]`), (item) => item);
  if (type.kind === "map")
    return [
      ...forEach(nullCheck({ type: type.key }, `${path}[].key`), ({ key }) => key),
      ...forEach(
        nullCheck({ type: type.value, forbidsNull: type.forbidsNull }, `${path}[].value`),
        ({ value }) => value,
      ),
    ];
  if (type.kind !== "struct") return [];
  return type.fields.flatMap((field): Check[] => {
    const check = nullCheck(field, childPath(path, field.name));
    return check === undefined ? [] : [(value) => check((value as Record<string, unknown>)[field.name])];
  });
}
