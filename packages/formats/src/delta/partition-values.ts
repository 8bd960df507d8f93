/**
 * The text of partition values. Writers spell the same value in several ways, so values are compared in one canonical
 * form, which is also the one that Volley writes. See "Partition Value Serialization" in Delta's PROTOCOL.md.
 */

import { type ErrorCode, type PartitionSelection, VolleyError } from "volley";
import { partitionDirectory } from "volley/extend";
import { showValue } from "volley/internal";
import { decimalText, formatScalar, tickOf, timeReader } from "volley/schema";
import { damagedFile } from "../read/random-access.js";
import type { TableField, TableType } from "../table/table-snapshot.js";
import { storedTypeOf, typeName } from "../table/table-types.js";
import { type LeafType, scalarEncoder } from "../write/column-values.js";
import { unsavableRow } from "../write/row-mismatch.js";
import type { FileAction } from "./log-actions.js";
import { isSameName } from "./table-schema.js";
import type { DeltaFileLayout, DeltaPartitionOfFile } from "./transaction-types.js";

/** For each partition column, the canonical strings of the selected values. Undefined selects any. */
export type Selection = DeltaFileLayout["allowed"];

const NUMBER = /^[+-]?(?:(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|inf(?:inity)?|nan)$/i;

/** Returns the text of a value of a Parquet column's physical type, or undefined for a year that has no four digits. */
export function textOfStored(type: TableType, value: unknown): string | undefined {
  if (type.kind === "decimal") return decimalText(value as bigint, type.scale);
  const name = typeName(type);
  if (name !== "date" && !name.startsWith("timestamp")) return formatScalar(value);
  const text = timeReader(tickOf(name === "date" ? "date" : "timestamp_us"), { kind: "string" })(value as bigint);
  if (typeof text !== "string" || !/^(?!0000)\d{4}-/.test(text)) return undefined;
  return name === "timestamp_ntz" ? text.replace("T", " ").slice(0, -1) : text;
}

/** Returns the canonical text of a row's value, or undefined if the column cannot hold it exactly. */
export function textOfValue(type: TableType, value: unknown): string | null | undefined {
  if (value === null || value === undefined) return null;
  // Every reader takes the empty string for null.
  if (value === "") return undefined;
  if (type.kind === "primitive" && type.name === "binary") return typeof value === "string" ? value : undefined;
  const stored = scalarEncoder(storedTypeOf(type) as LeafType)(value);
  return stored === undefined ? undefined : textOfStored(type, stored);
}

/** Like `textOfValue`, for text from a log, from DuckDB or from the user. */
function canonicalText(type: TableType, text: string | null): string | null | undefined {
  return textOfValue(type, text === null ? null : parse(typeName(type), text));
}

function parse(name: string, text: string): unknown {
  if (name === "boolean") return /^(true|false)$/i.test(text) ? /^t/i.test(text) : text;
  if (["byte", "short", "integer", "long"].includes(name))
    return /^[+-]?\d+$/.test(text) ? (name === "long" ? BigInt(text) : Number(text)) : text;
  if ((name !== "float" && name !== "double") || !NUMBER.test(text)) return text;
  const value = Number(text.replace(/inf(inity)?/i, "Infinity"));
  return name === "float" ? Math.fround(value) : value;
}

/** Returns the partition values of a file as its writer spelled them. An empty string is null for every type. */
export function loggedValues(columns: readonly TableField[], { partitionValues }: FileAction): (string | null)[] {
  const values = new Map(Object.entries(partitionValues ?? {}));
  return columns.map(({ name, physicalName, unusedPhysicalName }) => {
    const key = values.has(physicalName)
      ? physicalName
      : [...values.keys()].find((key) => isSameName(key, physicalName));
    if (key === undefined && (values.has(name) || values.has(unusedPhysicalName ?? name)))
      throw new Error(`the values of the partition column "${name}" do not follow the table's column mapping`);
    return values.get(key ?? physicalName) || null;
  });
}

/** Like `canonicalText`, but throws FILE_DAMAGED for invalid text. */
export function canonicalLogged(table: string, { name, type }: TableField, text: string | null): string | null {
  const canonical = canonicalText(type, text);
  if (canonical !== undefined) return canonical;
  throw damagedFile(table, `the partition value ${name}=${text} in its log is not of the column's type`);
}

/** Checks the user's `option`. `code` is that of the error for a value that its column cannot hold. */
export function parseSelection(
  option: string,
  given: PartitionSelection | undefined,
  columns: readonly TableField[],
  code: ErrorCode,
): Selection {
  const selection: (string | null)[][] = [];
  for (const [name, values] of Object.entries(given ?? {})) {
    const index = columns.findIndex((column) => isSameName(column.name, name));
    if (index < 0 || selection[index] !== undefined) {
      const known =
        columns.length === 0 ? "is not partitioned" : `is partitioned by ${columns.map(({ name }) => name).join(", ")}`;
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `${option} must name partition columns, once each. It has "${name}", and the table ${known}`,
      );
    }
    const column = columns[index]!;
    selection[index] = [values].flat().map((value) => {
      const text = typeof value === "string" ? canonicalText(column.type, value) : textOfValue(column.type, value);
      if (text === undefined) throw new VolleyError(code, `${option}: ${cannotHold(column, value)}`);
      return text;
    });
  }
  return columns.map((_, index) => selection[index]);
}

/** Whether the partition with these values from a log is selected. */
export function selectsLogged(
  table: string,
  columns: readonly TableField[],
  selection: Selection,
  strings: readonly (string | null)[],
): boolean {
  return selection.every((values, at) => values?.includes(canonicalLogged(table, columns[at]!, strings[at]!)) ?? true);
}

/** Call it in a task, with the text of a row's partition values. Throws INVALID_DATA if the save cannot store them. */
export function partitionOfStrings(layout: DeltaFileLayout, strings: readonly (string | null)[]): DeltaPartitionOfFile {
  return partitionOf(layout, strings, canonicalText);
}

/** Returns the partition of a row that has these values. Throws INVALID_DATA if the save cannot store them. */
export function partitionOf<V>(
  { partitionColumns, allowed }: DeltaFileLayout,
  given: readonly V[],
  toText: (type: TableType, value: V) => string | null | undefined,
): DeltaPartitionOfFile {
  const values = partitionColumns.map((column, index) => {
    const text = toText(column.type, given[index]!);
    if (text === undefined) throw unsavableRow(cannotHold(column, given[index]));
    if (text === null && column.forbidsNull)
      throw unsavableRow(`the column "${column.name}" is NOT NULL, but it is null`);
    if (allowed[index]?.includes(text) !== false) return text;
    throw unsavableRow(
      `it has ${column.name} = ${showValue(text)}, but replaceWhere selects ${showValue(allowed[index])}`,
    );
  });
  const directory = partitionDirectory(values.map((text, index) => [partitionColumns[index]!.physicalName, text]));
  return { directory, values };
}

function cannotHold({ name, type }: TableField, value: unknown): string {
  if (value === "")
    return `the partition column "${name}" cannot hold the empty string, which Delta reads as null. Replace it with null or other text`;
  const hint = typeName(type) === "date" ? ". A Date must be at midnight UTC" : "";
  return `the partition column "${name}" has the type ${typeName(type)}, which cannot hold ${showValue(value)} exactly${hint}`;
}
