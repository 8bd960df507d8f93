/** Reads the data files of a Delta table in tasks. */

import { parquetSchema } from "hyparquet";
import type { BadRecordsOption } from "volley";
import {
  converterTo,
  type DeltaField,
  type DeltaFile,
  type DeltaType,
  type FileRange,
  requireColumnMapping,
  tickOf,
  ticksOfTime,
  timeReader,
  type ValueType,
} from "volley/extend";
import { readParquet } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import type { Column, RowOptions } from "../read/format-reader.js";
import { damagedFile } from "../read/random-access.js";
import { mapMetadata, withAllFields } from "./column-mapping.js";
import { deletedRows } from "./deletion-vectors.js";
import { describeType } from "./table-schema.js";

export interface DeltaSettings extends RowOptions {
  readonly badRecords: BadRecordsOption;
}

export interface DeltaPartition {
  /** Their files are `DeltaFile`s. */
  readonly ranges: readonly FileRange[];
  readonly columns: readonly DeltaField[];
}

const VALUE_KINDS = { number: "number", bigint: "bigint", boolean: "boolean", Date: "date" } as const;

export function* readDeltaPartition(
  settings: DeltaSettings,
  { ranges, columns }: DeltaPartition,
  _partition: number,
  usedFields?: readonly string[],
): Generator<unknown> {
  const context = { ...settings, usedFields, reference: undefined, badRecords: new BadRecords(settings.badRecords) };
  const onlyCounts = usedFields?.length === 0 && settings.type === undefined && settings.columns === undefined;
  for (const range of ranges) {
    const file: DeltaFile = range.file;
    // Only the footer tells which rows belong to a part of a file.
    if (onlyCounts && file.rowCount !== undefined && range.length === file.size) {
      for (let row = 0; row < file.rowCount; row++) yield {};
      continue;
    }
    const partitionValues = new Map(file.partitionValues);
    const columnOf = (field: DeltaField, stored: readonly Column<undefined>[]) => {
      const found = partitionValues.has(field.name) ? undefined : stored.find(({ name }) => name === field.name);
      if (found !== undefined) return storedColumn(file, field, found);
      return constantColumn(file, field, partitionValues.get(field.name) ?? null);
    };
    yield* readParquet(range, context, {
      mapMetadata(metadata) {
        requireColumnMapping(
          file.path,
          columns,
          parquetSchema(metadata).children.map(({ element }) => element.name),
        );
        return mapMetadata(metadata, columns);
      },
      mapColumns: (stored) => columns.map((field) => columnOf(field, stored)),
      isDeleted: file.deletionVector && deletionTest(file),
    });
  }
}

function storedColumn(file: DeltaFile, { name, type }: DeltaField, stored: Column<undefined>): Column<undefined> {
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
function constantColumn(file: DeltaFile, { name, type }: DeltaField, text: string | null): Column<undefined> {
  return {
    name,
    type: describeType(type),
    reader(wanted) {
      const parse =
        wanted.kind === "string" && describeType(type) === "Date"
          ? timeTextParser(type, wanted)
          : partitionParser(type);
      if (text !== null && parse(text) === undefined)
        throw damagedFile(file.path, `its partition value ${name}=${text} is not of the column's type`);
      const convert = converterTo(wanted, "columnar");
      const read = () => convert(text === null ? null : parse(text));
      const value = read();
      // Rows must not share a Date or an array of bytes.
      return typeof value === "object" && value !== null ? read : () => value;
    },
  };
}

/** The parser returns undefined for invalid text. See "Partition Value Serialization" in Delta's PROTOCOL.md. */
function partitionParser(type: DeltaType): (text: string) => unknown {
  const described = describeType(type);
  if (described === "string") return (text) => text;
  if (described === "Uint8Array") return (text) => new TextEncoder().encode(text);
  const kind = VALUE_KINDS[described as keyof typeof VALUE_KINDS];
  const parse = converterTo((type.kind === "decimal" ? type : { kind }) as ValueType, "text");
  const isFloat = type.kind === "primitive" && type.name === "float";
  return (text) => {
    // Rust writes an infinity as "inf", and large doubles without an exponent.
    if (kind === "number") return numberOf(text.replace(/^(-?)inf$/, "$1Infinity"), isFloat);
    const value = parse(text);
    return (typeof value === "string") === (type.kind === "decimal") ? value : undefined;
  };
}

function timeTextParser(type: DeltaType, wanted: ValueType): (text: string) => unknown {
  const tick = tickOf(type.kind === "primitive" && type.name === "date" ? "date" : "timestamp_us");
  return (text) => {
    const ticks = ticksOfTime(text, tick);
    return ticks === undefined ? undefined : timeReader(tick, wanted)(ticks);
  };
}

function numberOf(text: string, isFloat: boolean): number | undefined {
  const value = Number(text);
  if (Number.isNaN(value) && text !== "NaN") return undefined;
  return isFloat ? Math.fround(value) : value;
}

/** The returned function must be called with ascending row indexes. */
function deletionTest(file: DeltaFile): (row: number) => boolean {
  const runs = deletedRows(file);
  let run = runs.next();
  return (row) => {
    while (run.done !== true && run.value[1] <= row) run = runs.next();
    return run.done !== true && run.value[0] <= row;
  };
}
