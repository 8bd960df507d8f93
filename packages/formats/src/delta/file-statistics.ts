/**
 * The statistics of new data files. Readers skip files by them, so a bound that is not certain is left out. See "Per-file
 * Statistics" in Delta's PROTOCOL.md.
 */

import type { FileMetaData, Statistics } from "hyparquet";
import { ticksOfTime } from "volley/schema";
import type { TableField, TableType } from "../table/table-snapshot.js";
import { typeName } from "../table/table-types.js";
import { textOfStored } from "./partition-values.js";
import { isWithin, statisticsColumns } from "./statistics-columns.js";
import type { TableDefinition } from "./table-log.js";
import { integerProperty } from "./table-properties.js";
import type { DeltaFileLayout, FieldStatistics, WrittenDeltaFile } from "./transaction-types.js";

const INDEXED_FIELDS_DEFAULT = 32;
const STRING_LENGTH_MAX = 256;
const TRUNCATED_CHARACTERS = 64;
/** The characters whose successor is not a character, or has another place in the order of UTF-16. */
const WITHOUT_SUCCESSOR = [0xd7ff, 0xffff, 0x10ffff];
const HAS_BOUNDS = /^(byte|short|integer|long|float|double|boolean|decimal.*|date|timestamp.*|string)$/;

/** Returns the scalar fields that get statistics, as the table's properties choose them. */
export function indexedFields(table: TableDefinition, stored: readonly TableField[]): DeltaFileLayout["indexed"] {
  const leavesOf = (field: TableField): TableField[][] =>
    field.type.kind === "struct" ? field.type.fields.flatMap(leavesOf).map((path) => [field, ...path]) : [[field]];
  const leaves = stored.flatMap(leavesOf);
  const named = statisticsColumns(table);
  const count = integerProperty(table, "delta.dataSkippingNumIndexedCols", INDEXED_FIELDS_DEFAULT);
  const isChosen = (path: TableField[], index: number) => {
    const names = path.map(({ name }) => name);
    return named?.some((outer) => isWithin(names, outer)) ?? (count < 0 || index < count);
  };
  return leaves.filter((path, index) => isChosen(path, index) && !["array", "map"].includes(path.at(-1)!.type.kind));
}

/** Combines the row groups of a footer that `parquetWriter` has returned. */
export function statisticsOfFooter(
  { row_groups: groups }: FileMetaData,
  { indexed }: DeltaFileLayout,
): FieldStatistics[] {
  const keys = groups[0]!.columns.map(({ meta_data: chunk }) => JSON.stringify(chunk!.path_in_schema));
  return indexed.map((path) => {
    const { type } = path.at(-1)!;
    const index = keys.indexOf(JSON.stringify(path.map(({ physicalName }) => physicalName)));
    const chunks = groups.map(({ num_rows: rows, columns }) => ({ rows, ...columns[index]!.meta_data!.statistics }));
    const hasCounts = chunks.every((chunk) => chunk.null_count !== undefined);
    const nullCount = hasCounts ? chunks.reduce((sum, chunk) => sum + Number(chunk.null_count), 0) : undefined;
    const withValues = chunks.filter((chunk) => chunk.null_count !== chunk.rows);
    const bound = (key: keyof Statistics, sign: number) => {
      const values: unknown[] = withValues.map((chunk) => chunk[key]);
      if (values.length === 0 || values.includes(undefined) || !HAS_BOUNDS.test(typeName(type))) return undefined;
      const extreme = values.reduce((a, b) => (compare(a, b) * sign > 0 ? a : b));
      return extreme instanceof Uint8Array ? Buffer.from(extreme).toString() : textOfStored(type, extreme);
    };
    return { nullCount, min: bound("min_value", -1), max: bound("max_value", 1) };
  });
}

function compare(a: unknown, b: unknown): number {
  return a instanceof Uint8Array ? Buffer.compare(a, b as Uint8Array) : (a as bigint) < (b as bigint) ? -1 : 1;
}

/**
 * Returns the field `stats` of an `add` action. It is built as text, so that 64-bit integers keep all digits. `deltalake`
 * takes a field without bounds for one without values, so a file has the bounds of all fields or of none. A field with a
 * NaN has none, because engines disagree on its place.
 */
export function statisticsJson({ indexed }: DeltaFileLayout, { rowCount, statistics }: WrittenDeltaFile): string {
  const entries = indexed.map((path, index) => {
    const { type } = path.at(-1)!;
    const { nullCount, min, max } = statistics[index]!;
    const low = boundJson(type, min, false);
    const high = boundJson(type, max, true);
    const bounds = low !== undefined && high !== undefined ? { minValues: low, maxValues: high } : {};
    const names = path.map(({ physicalName }) => physicalName);
    const lacksBounds = HAS_BOUNDS.test(typeName(type)) && nullCount !== rowCount && !("minValues" in bounds);
    return {
      names,
      lacksBounds,
      ...bounds,
      nullCount: nullCount === undefined ? undefined : JSON.stringify(nullCount),
    };
  });
  const section = (key: "minValues" | "maxValues" | "nullCount") =>
    `"${key}":${objectJson(entries.flatMap((entry) => (entry[key] === undefined ? [] : [[entry.names, entry[key]] as const])))}`;
  const bounds = entries.some(({ lacksBounds }) => lacksBounds)
    ? ""
    : `${section("minValues")},${section("maxValues")},`;
  return `{"numRecords":${JSON.stringify(rowCount)},${bounds}${section("nullCount")}}`;
}

/** Returns nested objects, given the JSON text at each path. */
function objectJson(entries: readonly (readonly [path: readonly string[], json: string])[]): string {
  const members = Array.from(new Set(entries.map(([[name]]) => name)), (name) => {
    const inner = entries.filter(([[first]]) => first === name).map(([path, json]) => [path.slice(1), json] as const);
    return `${JSON.stringify(name)}:${inner[0]![0].length === 0 ? inner[0]![1] : objectJson(inner)}`;
  });
  return `{${members.join(",")}}`;
}

function boundJson(type: TableType, text: string | undefined, isMax: boolean): string | undefined {
  const name = typeName(type);
  if (text === undefined || !HAS_BOUNDS.test(name)) return undefined;
  if (name === "string") return JSON.stringify(stringBound(text, isMax));
  if (name === "date") return /^\d{4}-\d\d-\d\d$/.test(text) ? `"${text}"` : undefined;
  if (name.startsWith("timestamp")) return timestampBound(text, name === "timestamp", isMax);
  if (name === "boolean") return String(text === "true" || text === "1");
  if (name === "float") return floatBound(Math.fround(Number(text)), isMax);
  if (name === "double") return floatBound(Number(text), isMax);
  const number = text.replace(/^(-?)\./, "$10.");
  return /^-?(0|[1-9]\d*)(\.\d+)?$/.test(number) ? number : undefined;
}

/** The log has milliseconds, so the minimum is rounded down and the maximum up. */
function timestampBound(text: string, isInstant: boolean, isMax: boolean): string | undefined {
  const microseconds = ticksOfTime(text, 1000n);
  if (microseconds === undefined) return undefined;
  const shifted = isMax ? microseconds + 999n : microseconds;
  const iso = new Date(Number((shifted - (((shifted % 1000n) + 1000n) % 1000n)) / 1000n)).toJSON() ?? "";
  if (!/^(?!0000)\d{4}-/.test(iso)) return undefined;
  return `"${isInstant ? iso : iso.slice(0, -1)}"`;
}

function floatBound(value: number, isMax: boolean): string | undefined {
  // Some readers order -0 before 0.
  if (value === 0) return isMax ? "0.0" : "-0.0";
  return Number.isFinite(value) ? String(value) : undefined;
}

/** Shortens long text outwards: a minimum to its beginning, and a maximum to the next text after all with that beginning. */
function stringBound(text: string, isMax: boolean): string | undefined {
  // U+FFFD may stand for a character that truncation has cut.
  const [intact = ""] = text.split("\ufffd", 1);
  if (intact === text && text.length <= STRING_LENGTH_MAX) return text;
  const codes = Array.from(intact, (character) => character.codePointAt(0)!).slice(0, TRUNCATED_CHARACTERS);
  if (!isMax) return String.fromCodePoint(...codes);
  const last = codes.findLastIndex((code) => !WITHOUT_SUCCESSOR.includes(code));
  return last < 0 ? undefined : String.fromCodePoint(...codes.slice(0, last), codes[last]! + 1);
}
