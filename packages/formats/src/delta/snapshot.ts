/** Turns the state of a table into the files that a scan reads. */

import type { DeltaLogOptions, RDD, VolleyContext } from "volley";
import { type DeltaRead, fileSystem } from "volley/extend";
import { decoding } from "../read/random-access.js";
import { deletedRows } from "../table/deleted-rows.js";
import type { DeletionVector, DeltaSnapshot, TableField } from "../table/table-snapshot.js";
import { versionAt } from "./commit-times.js";
import { decodeZ85, relativeVectorPath } from "./deletion-vectors.js";
import type { FileAction, VectorDescriptor } from "./log-actions.js";
import { loggedValues, parseSelection, selectsLogged } from "./partition-values.js";
import {
  currentFiles,
  describeTableFiles,
  listLog,
  readTableState,
  resolveUri,
  type TableAccess,
  type TableState,
} from "./table-log.js";

/** What a reader needs of a table's log. */
interface DeltaSnapshotOptions extends DeltaLogOptions {
  /** Whether to read the statistics of the data files. */
  readonly withStatistics?: boolean | undefined;
}

/** Reads the log in a job that `collect` runs, and returns the schema and the files of a version, by default the latest. */
export async function readDeltaSnapshot(
  context: VolleyContext,
  location: string,
  options: DeltaSnapshotOptions,
  collect: <T>(rdd: RDD<T>) => Promise<T[]>,
): Promise<DeltaSnapshot> {
  const { version, timestamp, allowedRoots = [], withStatistics = false } = options;
  const files = fileSystem(context);
  const { path } = files.directory(location);
  const roots = [path, ...allowedRoots.map(String)];
  const table: TableAccess = { context, path, roots, collect: (create) => collect(create()) };
  const listed = await listLog(table);
  const wanted = timestamp === undefined || listed.length === 0 ? version : await versionAt(files, path, timestamp);
  return snapshotOf(
    table,
    await readTableState(table, listed, withStatistics ? "statistics" : "files", wanted),
    options,
  );
}

export async function snapshotOf(
  table: TableAccess,
  { version, metadata, columns, partitionColumns, actions }: TableState,
  options: DeltaSnapshotOptions = {},
): Promise<DeltaSnapshot> {
  const { path } = table;
  const selection = parseSelection("partitions", options.partitions, partitionColumns, "INVALID_ARGUMENT");
  const isSelected = selectsLogged.bind(undefined, path, partitionColumns, selection);
  const current = decoding(path, () =>
    Array.from(currentFiles(path, actions), ([file, add]) => ({
      file,
      add,
      partitionValues: partitionTexts(path, partitionColumns, add),
      vector: add.deletionVector && locateVector(path, add.deletionVector),
    })),
  )
    .filter(({ partitionValues }) => isSelected(partitionValues.map(([, text]) => text)))
    .sort((a, b) => (a.file < b.file ? -1 : 1));

  const paths = current.flatMap(({ file, vector }) =>
    typeof vector?.source === "string" ? [file, vector.source] : file,
  );
  const sizes = new Map(
    current.flatMap(({ file, add: { size = 0 } }) => (Number.isSafeInteger(size) && size > 0 ? [[file, size]] : [])),
  );
  const stored = await describeTableFiles(table, version, paths, sizes);
  const delta: DeltaRead = {
    path,
    tableId: metadata.id,
    version,
    isPinned: (options.version ?? options.timestamp) !== undefined,
    scanned: new Set(current.map(({ file }) => file)),
    wouldScan: scansAny.bind(undefined, isSelected),
  };
  return {
    path,
    label: `Delta version ${version}`,
    version,
    columns,
    partitionColumns: partitionColumns.map(({ name }) => name),
    files: current.map(({ file, add: { numRecords }, partitionValues, vector }) => ({
      ...stored.get(file)!,
      partitionValues,
      rowCount: numRecords === undefined ? undefined : numRecords - (vector?.cardinality ?? 0),
      deletionVector: vector && {
        ...vector,
        source: typeof vector.source === "string" ? stored.get(vector.source)! : vector.source,
      },
    })),
    statistics: new Map(
      current.flatMap(({ file, add: { stats } }) => (stats ? [[stored.get(file)!.path, stats]] : [])),
    ),
    listing: { paths: [], subdirectories: "skip", files: [], delta },
    deletedRows,
  };
}

/** It is not a closure, which would keep the whole log in memory for as long as an RDD of the table. */
async function scansAny(isSelected: (strings: (string | null)[]) => boolean, files: DeltaSnapshot["files"]) {
  return files.some(({ partitionValues = [] }) => isSelected(partitionValues.map(([, text]) => text)));
}

export function locateVector(
  table: string,
  { storageType, pathOrInlineDv: text, offset, sizeInBytes, cardinality }: VectorDescriptor,
): Omit<DeletionVector, "source"> & { readonly source: string | Uint8Array } {
  // A file of deletion vectors begins with one byte for its format version.
  const position = { offset: offset ?? 1, size: sizeInBytes, cardinality };
  if (storageType === "i") return { ...position, source: new Uint8Array(decodeZ85(text)) };
  if (storageType === "u") return { ...position, source: `${table}/${relativeVectorPath(text)}` };
  if (storageType === "p") return { ...position, source: resolveUri(table, text) };
  throw new Error(`unsupported storage type "${storageType}" of a deletion vector`);
}

/** Older writers leave out the zone of a timestamp, which is taken as UTC. */
export function partitionTexts(table: string, columns: readonly TableField[], action: FileAction) {
  return loggedValues(columns, action).map((text, index) => {
    const { name, type } = columns[index]!;
    const lacksZone = type.kind === "primitive" && type.name === "timestamp" && /^\S+ [\d:.]+$/.test(text ?? "");
    if (lacksZone) warnOfMissingZone(table, name);
    return [name, lacksZone ? `${text}Z` : text] as const;
  });
}

const warnedTables = new Set<string>();

function warnOfMissingZone(table: string, column: string): void {
  if (warnedTables.has(table)) return;
  warnedTables.add(table);
  process.emitWarning(
    `the log of ${table} has no time zone for the partition column "${column}", so its values are read as UTC. ` +
      "If the writer had another time zone, they are shifted by its offset",
    "VolleyWarning",
  );
}
