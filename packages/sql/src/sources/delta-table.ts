/** The table of `session.read.delta`: the log decides the files and the columns, and the Parquet scan reads them. */

import {
  type DeltaFile,
  type DeltaLogOptions,
  type DeltaSnapshot,
  type DeltaType,
  readDeltaSnapshot,
} from "volley/extend";
import { deltaSqlType } from "../types/delta-types.js";
import { skipByStatistics } from "./delta-statistics.js";
import { FileSource, type Listing } from "./file-table.js";
import { PARQUET } from "./parquet-format.js";
import type { Action, Table } from "./table.js";

/** Each such file is a scan of its own with its bitmap in the query's text, so one query must not have many. */
const WHOLE_QUERY_VECTORS_MAX = 16;
const ASSUMED_BYTES_PER_ROW = 100;

/** Both sides of a self-join must see the same version. */
const snapshotsOfActions = new WeakMap<Action, Map<string, Promise<DeltaSnapshot>>>();

export async function deltaTable(path: string, options: DeltaLogOptions, action: Action): Promise<Table> {
  const snapshot = await snapshotOf(path, options, action);
  const columns = snapshot.columns.map(({ name, type }) => ({ name, type: deltaSqlType(type) }));
  const partitionColumns = columns.filter(({ name }) => snapshot.partitionColumns.includes(name));
  const files = snapshot.files.map((file) => withSqlPartitionValues(file, snapshot));
  const { bytesPerRow = ASSUMED_BYTES_PER_ROW, mayBeLegacy } =
    files.length === 0 ? {} : await PARQUET.describe(files, undefined, action);
  const delta = { fields: snapshot.columns, deletedRows: snapshot.deletedRows };
  const stored = columns.filter((column) => !partitionColumns.includes(column));
  const description = { layout: { format: "parquet", delta } as const, columns: stored, bytesPerRow, mayBeLegacy };

  const source = new FileSource(PARQUET, [`${snapshot.path} (Delta version ${snapshot.version})`]);
  const skip: Listing["skip"] =
    snapshot.statistics.size === 0 ? undefined : (some, request) => skipByStatistics(snapshot, some, request, action);
  const table = source.tableOf({ fingerprint: "", files, description, columns, partitionColumns, skip }, action);
  const vectors = files.filter(({ deletionVector }) => deletionVector !== undefined);
  return vectors.length > WHOLE_QUERY_VECTORS_MAX ? { ...table, whole: "it reads many deletion vectors" } : table;
}

function snapshotOf(path: string, options: DeltaLogOptions, action: Action): Promise<DeltaSnapshot> {
  const { context, site, signal } = action;
  const snapshots = snapshotsOfActions.get(action) ?? new Map<string, Promise<DeltaSnapshot>>();
  snapshotsOfActions.set(action, snapshots);
  const key = JSON.stringify([path, options.version, options.timestamp, options.allowedRoots]);
  if (!snapshots.has(key))
    snapshots.set(key, readDeltaSnapshot(context, path, { ...options, withStatistics: true, signal, site }));
  return snapshots.get(key)!;
}

/** DuckDB casts only ASCII text to BLOB, and takes a backslash as an escape. */
function withSqlPartitionValues(file: DeltaFile, { columns }: DeltaSnapshot): DeltaFile {
  const isBinary = (type: DeltaType) => type.kind === "primitive" && type.name === "binary";
  const partitionValues = file.partitionValues?.map(([key, text]) => {
    const isEscaped = text !== null && isBinary(columns.find(({ name }) => name === key)!.type);
    return [key, isEscaped ? Buffer.from(text).toString("hex").replaceAll(/../g, "\\x$&") : text] as const;
  });
  return { ...file, partitionValues };
}
