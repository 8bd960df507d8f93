/** Decides which columns of a file become fields, and rejects files that lack columns or differ from the first file. */

import { VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import { nearestName, warnOnce } from "volley/internal";
import { converterTo, type StructType, UNKNOWN_TYPE, type ValueType } from "volley/schema";
import { checkReplacedValue, warnOfReplacedColumns } from "./directory-columns.js";
import type { Column, ColumnInfo, ReadContext, ReferenceColumns, RowOptions } from "./format-reader.js";

const LISTED_NAMES_MAX = 20;

export interface SelectedColumn<R> {
  readonly column: Column<R>;
  readonly type: ValueType;
}

export function selectColumns<R>(
  file: InputFile,
  stored: readonly Column<R>[],
  { type, columns, reference }: ReadContext,
): SelectedColumn<R>[] {
  const { path } = file;
  if (reference !== undefined) {
    if (type?.kind === "struct") requireCompatibleColumns(path, stored, reference, type);
    else requireSameColumns(path, stored, reference, columns);
    for (const each of [reference, ...(reference.later ?? [])])
      requireSameUnits(path, stored, each, readNames({ type, columns }));
  }
  warnOfReplacedColumns(
    file,
    stored.map(({ name }) => name),
  );
  const directories = partitionColumns(file);
  const inFile = inOrderOf(reference, stored).map((column) => {
    const directory = directories.find(({ name }) => name === column.name);
    return directory === undefined ? column : replacing(file, column, directory);
  });
  let available = [...inFile, ...directories.filter(({ name }) => !stored.some((column) => column.name === name))];
  if (columns !== undefined) available = columns.map(columnFinder(path, available));
  const fields = type?.kind === "struct" ? type.fields : [];
  warnOfSimilarColumns(fields, available);
  const keepsOthers = type?.kind !== "struct" || type.otherFields !== undefined;
  const declaredNames = new Set(fields.map(({ name }) => name));
  const availableNames = new Set(available.map(({ name }) => name));
  const others = keepsOthers ? available.filter(({ name }) => !declaredNames.has(name)) : [];
  const findColumn = columnFinder(path, available);
  return [...fields, ...others.map(({ name }) => ({ name, type: UNKNOWN_TYPE }))]
    .filter((field) => field.type.isOptional !== true || availableNames.has(field.name))
    .map((field) => ({ column: findColumn(field.name), type: field.type }));
}

/** Returns undefined if all columns are read. */
export function readNames({ type, columns }: Partial<RowOptions>): readonly string[] | undefined {
  return type?.kind === "struct" && type.otherFields === undefined ? type.fields.map(({ name }) => name) : columns;
}

/** A missing field that is not optional is an error. An optional one would just lose the values of its column. */
function warnOfSimilarColumns(fields: StructType["fields"], columns: readonly ColumnInfo[]): void {
  const names = new Set(columns.map(({ name }) => name));
  const folded = (name: string) => name.replace(/\s/g, "").toLowerCase();
  for (const { name, type } of fields) {
    if (type.isOptional !== true || names.has(name)) continue;
    const other = columns.find((column) => folded(column.name) === folded(name));
    if (other === undefined || fields.some((field) => field.name === other.name)) continue;
    warnOnce(
      "FIELD_NOT_READ",
      `The optional field "${name}" gets no values from a file whose column is named "${other.name}", because zod's names are case-sensitive, and spaces count. Declare both fields.`,
    );
  }
}

/** Returns the column of a directory, which compares its value with that of the file's own column in each record. */
function replacing<R>(file: InputFile, own: Column<R>, directory: Column<unknown>): Column<R> {
  return {
    ...directory,
    reader(type) {
      const read = directory.reader(type);
      const readOwn = own.reader(UNKNOWN_TYPE);
      return (record) => {
        checkReplacedValue(file, own.name, readOwn(record));
        return read(record);
      };
    },
  };
}

/** The `key=value` directories of a file. */
function partitionColumns(file: InputFile): Column<unknown>[] {
  return (file.partitionValues ?? []).map(([name, text]) => ({
    name,
    type: "string",
    reader(type) {
      const convert = converterTo(type, "text");
      const value = convert(text);
      // Rows must not share a Date or an array of bytes.
      return typeof value === "object" ? () => convert(text) : () => value;
    },
  }));
}

function inOrderOf<C extends ColumnInfo>(reference: ReferenceColumns | undefined, columns: readonly C[]): readonly C[] {
  if (reference === undefined) return columns;
  const positions = new Map(reference.columns.map(({ name }, position) => [name, position]));
  return columns.toSorted((a, b) => (positions.get(a.name) ?? 0) - (positions.get(b.name) ?? 0));
}

function columnFinder<C extends ColumnInfo>(path: string, columns: readonly C[]): (name: string) => C {
  const nameToColumns = new Map<string, C[]>();
  for (const column of columns) nameToColumns.set(column.name, [...(nameToColumns.get(column.name) ?? []), column]);
  return (name) => onlyColumn(path, columns, name, nameToColumns.get(name));
}

function onlyColumn<C extends ColumnInfo>(
  path: string,
  columns: readonly C[],
  name: string,
  [found, duplicate]: C[] = [],
): C {
  if (found === undefined) {
    const nearest = nearestName(
      name,
      columns.map((column) => column.name),
    );
    const hint = nearest === undefined ? "" : `. Did you mean ${JSON.stringify(nearest)}?`;
    throw invalidColumns(path, `has no column ${JSON.stringify(name)}. Its columns are ${listNames(columns)}${hint}`);
  }
  if (duplicate === undefined) return found;
  throw invalidColumns(path, `has several columns named ${JSON.stringify(name)}. Pass a schema that leaves them out`);
}

function requireSameColumns(
  path: string,
  stored: readonly ColumnInfo[],
  reference: ReferenceColumns,
  selected: readonly string[] | undefined,
): void {
  const here = typesByName(stored);
  const there = typesByName(reference.columns);
  for (const name of selected ?? new Set([...there.keys(), ...here.keys()])) {
    const difference = differenceOf(JSON.stringify(name), here.get(name), there.get(name));
    if (difference !== undefined) throw differentSchema(path, reference, difference);
  }
}

/**
 * A schema unifies the numeric types, and checks nested values itself. Any other difference would make a bad record of
 * every row in the file, which `badRecords` must not hide.
 */
function requireCompatibleColumns(
  path: string,
  stored: readonly ColumnInfo[],
  reference: ReferenceColumns,
  { fields }: StructType,
): void {
  const here = typesByName(stored);
  const there = typesByName(reference.columns);
  const familyOf = (type: string) => (type === "bigint" || type === "decimal" ? "number" : type.split("<")[0]);
  for (const { name, type } of fields) {
    const own = here.get(name);
    const other = there.get(name);
    if (type.kind === "unknown" || own === undefined || other === undefined || familyOf(own) === familyOf(other))
      continue;
    const difference = differenceOf(JSON.stringify(name), own, other);
    if (difference !== undefined) throw differentSchema(path, reference, difference);
  }
}

/** A plain integer has no unit, so it fits any. */
function requireSameUnits(
  path: string,
  stored: readonly ColumnInfo[],
  reference: ReferenceColumns,
  selected: readonly string[] | undefined,
): void {
  for (const { name, units } of stored) {
    const other =
      units && selected?.includes(name) !== false && reference.columns.find((column) => column.name === name)?.units;
    if (other && other !== units)
      throw differentSchema(
        path,
        reference,
        `its column ${JSON.stringify(name)} counts time in ${units}, not in ${other}`,
      );
  }
}

function typesByName(columns: readonly ColumnInfo[]): Map<string, string> {
  return new Map(columns.map(({ name, type }) => [name, type]));
}

function differentSchema(path: string, reference: ReferenceColumns, difference: string): VolleyError {
  const advice = "Read the files separately, or pass a schema with only the columns that they have in common.";
  return invalidColumns(path, `has a different schema than ${reference.path}: ${difference}.\n${advice}`);
}

function differenceOf(name: string, here: string | undefined, there: string | undefined): string | undefined {
  if (here === there) return undefined;
  if (here === undefined) return `it has no column ${name}`;
  if (there === undefined) return `it has the additional column ${name}`;
  return here === "null" || there === "null" ? undefined : `its column ${name} has the type ${here}, not ${there}`;
}

function listNames(columns: readonly ColumnInfo[]): string {
  const names = columns.slice(0, LISTED_NAMES_MAX).map(({ name }) => JSON.stringify(name.slice(0, 100)));
  return names.join(", ") + (columns.length > names.length ? ` and ${columns.length - names.length} more` : "");
}

function invalidColumns(path: string, problem: string): VolleyError {
  return new VolleyError("INVALID_DATA", `${path} ${problem}`, { details: { path } });
}
