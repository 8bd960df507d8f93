/**
 * Finds the deleted rows of a data file, from its deletion vector and its delete files. See "Delete Formats" in the
 * Iceberg Table Spec.
 */

import type { InputFile } from "volley/extend";
import { formatScalar } from "volley/schema";
import { type ParquetView, readParquet } from "../parquet/parquet-reader.js";
import { BadRecords } from "../read/bad-records.js";
import type { RowRange } from "../read/format-reader.js";
import { PulledRows } from "../read/pulled-rows.js";
import { damagedFile } from "../read/random-access.js";
import { vectorRows } from "./deletion-vector.js";
import type { DataFile, EqualityDeletes, TableField } from "./table-snapshot.js";
import { tableView } from "./table-view.js";

const POSITION_COLUMNS: readonly TableField[] = [
  { name: "file_path", id: 2147483546, type: "string" },
  { name: "pos", id: 2147483545, type: "long" },
].map(({ name, id, type }) => ({
  name,
  physicalName: name,
  id,
  mappedNames: [name],
  type: { kind: "primitive", name: type },
}));

/** A delete file often applies to several data files of a task. Its contents are kept as long as the task's input. */
const fileToPositions = new WeakMap<InputFile, Map<string, number[]>>();
const deletesToKeys = new WeakMap<EqualityDeletes, Set<string>>();

type Row = Record<string, unknown>;

/** Implements `TableSnapshot.deletedRows`. */
export function* deletedRows(file: DataFile, rows?: RowRange): Generator<RowRange> {
  const { positionDeletes, equalityDeletes = [] } = file;
  if (positionDeletes === undefined && equalityDeletes.length === 0) return yield* vectorRows(file);
  const deleted = new RowSet();
  for (const [start, end] of vectorRows(file)) {
    for (let row = start; row < end; row++) deleted.add(row);
  }
  for (const deletes of positionDeletes?.files ?? []) {
    for (const row of positionsOf(deletes).get(positionDeletes!.dataPath) ?? []) deleted.add(row);
  }
  // Delete files that compare the same fields share their `columns`.
  for (const columns of new Set(equalityDeletes.map((deletes) => deletes.columns))) {
    const sets = equalityDeletes.filter((deletes) => deletes.columns === columns).map(keysOf);
    let index = 0;
    const trackIndex = (row: number) => {
      index = row;
      return false;
    };
    for (const row of readRows(file, { ...tableView(file, columns), rows, deletionTest: () => trackIndex })) {
      const key = keyOf(row, columns);
      if (sets.some((keys) => keys.has(key))) deleted.add(index);
    }
  }
  yield* deleted.ranges();
}

function positionsOf(file: InputFile): Map<string, number[]> {
  let pathToRows = fileToPositions.get(file);
  if (pathToRows !== undefined) return pathToRows;
  pathToRows = new Map();
  for (const { file_path: path, pos } of readDeleteFile(file, POSITION_COLUMNS)) {
    if (typeof path !== "string" || typeof pos !== "bigint" || pos < 0n || pos >= RowSet.ROWS_MAX)
      throw damagedFile(file.path, "it has an invalid position");
    if (!pathToRows.has(path)) pathToRows.set(path, []);
    pathToRows.get(path)!.push(Number(pos));
  }
  fileToPositions.set(file, pathToRows);
  return pathToRows;
}

function keysOf(deletes: EqualityDeletes): Set<string> {
  const { file, columns } = deletes;
  if (!deletesToKeys.has(deletes)) {
    const keys = new Set<string>();
    for (const row of readDeleteFile(file, columns)) keys.add(keyOf(row, columns));
    deletesToKeys.set(deletes, keys);
  }
  return deletesToKeys.get(deletes)!;
}

/** A field that the file lacks would be read as null, and delete the wrong rows. */
function readDeleteFile(file: InputFile, columns: readonly TableField[]): Iterable<Row> {
  const view = tableView(file, columns);
  const mapMetadata: ParquetView["mapMetadata"] = (stored) => {
    const mapped = view.mapMetadata(stored);
    const paths = new Set(
      mapped.row_groups[0]?.columns.map((chunk) => JSON.stringify(chunk.meta_data?.path_in_schema)),
    );
    const missing = leafPaths(columns).find((path) => paths.size > 0 && !paths.has(JSON.stringify(path)));
    if (missing === undefined) return mapped;
    throw damagedFile(file.path, `it lacks the column "${missing.join(".")}", by which it deletes rows`);
  };
  return readRows(file, { ...view, mapMetadata });
}

function leafPaths(fields: readonly TableField[]): string[][] {
  return fields.flatMap(({ name, type }) =>
    type.kind === "struct" ? leafPaths(type.fields).map((path) => [name, ...path]) : [[name]],
  );
}

function readRows(file: InputFile, view: ParquetView): Iterable<Row> {
  const context = {
    type: undefined,
    schema: undefined,
    columns: undefined,
    reference: undefined,
    badRecords: new BadRecords("fail"),
  };
  return new PulledRows(readParquet({ file, start: 0, length: file.size }, context, view)) as Iterable<Row>;
}

/** Null equals null, and the fields of a null struct are null. */
function keyOf(row: Row | null | undefined, fields: readonly TableField[]): string {
  let key = "";
  for (const { name, type } of fields) {
    const value = row?.[name];
    if (type.kind === "struct") key += keyOf(value as Row | null, type.fields);
    else if (value === null || value === undefined) key += ";";
    else {
      const text = typeof value === "object" ? (formatScalar(value) ?? String(value)) : String(value);
      key += `${text.length}:${text}`;
    }
  }
  return key;
}

/** A set of row indexes, with one bit for each row up to the last. */
class RowSet {
  /** No data file is nearly this long, and a damaged position must not exhaust the memory. */
  static readonly ROWS_MAX = 2 ** 31;
  #bits = new Uint8Array(0);

  add(row: number): void {
    if (row >>> 3 >= this.#bits.length) {
      const grown = new Uint8Array(Math.max((row >>> 3) + 1, 2 * this.#bits.length));
      grown.set(this.#bits);
      this.#bits = grown;
    }
    this.#bits[row >>> 3]! |= 1 << (row & 7);
  }

  *ranges(): Generator<RowRange> {
    const end = 8 * this.#bits.length;
    const has = (row: number) => row < end && (this.#bits[row >>> 3]! & (1 << (row & 7))) !== 0;
    for (let row = 0; row < end; row++) {
      const start = row;
      while (has(row)) row++;
      if (row > start) yield [start, row];
    }
  }
}
