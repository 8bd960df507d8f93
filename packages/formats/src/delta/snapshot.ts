/** Turns the state of a table into the files that a scan reads. */

import type { DeltaLogOptions, RDD, VolleyContext } from "volley";
import { fileSystem } from "volley/extend";
import { type DeltaRead, warnInProcess } from "volley/internal";
import { decoding } from "../read/random-access.js";
import { deletedRows } from "../table/deleted-rows.js";
import {
  type DataFile,
  type DeletionVector,
  type DeltaSnapshot,
  type PackedFiles,
  type TableField,
  unpackFiles,
} from "../table/table-snapshot.js";
import { versionAt } from "./commit-times.js";
import { decodeZ85, relativeVectorPath } from "./deletion-vectors.js";
import type { FileAction, VectorDescriptor } from "./log-actions.js";
import { loggedValues, parseSelection, selectsLogged } from "./partition-values.js";
import { describeTableFiles, listLog, resolveUri, type TableAccess, type TableDefinition } from "./table-log.js";
import { readLatestState, readTableState, type StateDetail, type TableState } from "./table-state.js";

/** What a reader needs of a table's log. */
interface DeltaSnapshotOptions extends DeltaLogOptions {
  /** Whether to read the statistics of the data files, and to leave the files packed for a filter. */
  readonly withStatistics?: boolean | undefined;
}

/** A snapshot, and what is needed to read the commits that led to it. */
export interface LoggedSnapshot extends DeltaSnapshot {
  readonly log: { readonly table: TableAccess; readonly definition: TableDefinition };
}

/** Reads the log in a job that `collect` runs, and returns the schema and the files of a version, by default the latest. */
export async function readDeltaSnapshot(
  context: VolleyContext,
  location: string,
  options: DeltaSnapshotOptions,
  collect: <T>(rdd: RDD<T>) => Promise<T[]>,
): Promise<LoggedSnapshot> {
  const { allowedRoots = [], withStatistics = false } = options;
  const files = fileSystem(context);
  const { path } = files.directory(location);
  const roots = [path, ...allowedRoots.map(String)];
  const table: TableAccess = { context, path, roots, collect: (create) => collect(create()) };
  const detail = withStatistics ? "statistics" : "files";
  return snapshotOf(table, await readStateAsOf(table, options, detail), options);
}

/** Reads the version that the options choose, by default the latest. */
export async function readStateAsOf(
  table: TableAccess,
  { version, timestamp }: DeltaLogOptions,
  detail: StateDetail,
): Promise<TableState> {
  if (version === undefined && timestamp === undefined) return readLatestState(table, detail);
  const listed = await listLog(table);
  const isByTime = timestamp !== undefined && listed.length > 0;
  const wanted = isByTime ? await versionAt(fileSystem(table.context), table.path, timestamp) : version;
  return readTableState(table, listed, detail, wanted ?? 0);
}

/** Actions that read the same version share its files, and versions share the files that they have in common. */
const addsToFiles = new WeakMap<ReadonlyMap<string, FileAction>, readonly DataFile[]>();
const columnsToFiles = new WeakMap<readonly TableField[], WeakMap<FileAction, DataFile>>();

export function snapshotOf(
  table: TableAccess,
  state: TableDefinition & Pick<TableState, "version" | "files">,
  options: DeltaSnapshotOptions = {},
): LoggedSnapshot {
  const { path } = table;
  const { version, metadata, columns, partitionColumns } = state;
  const selection = parseSelection("partitions", options.partitions, partitionColumns, "INVALID_ARGUMENT");
  const isSelected = selectsLogged.bind(undefined, path, partitionColumns, selection);
  const packed = packedFiles(path, state);
  const staysPacked = options.withStatistics === true && options.partitions === undefined;
  const files = staysPacked ? packed : unpackFiles(packed, (file) => isInSelection(isSelected, file));
  const delta: DeltaRead = {
    path,
    tableId: metadata.id,
    version,
    isPinned: (options.version ?? options.timestamp) !== undefined,
    scanned: new Set("blocks" in files ? [] : files.map((file) => file.path)),
    wouldScan: scansAny.bind(undefined, isSelected),
  };
  return {
    path,
    label: `Delta version ${version}`,
    version,
    log: { table, definition: { protocol: state.protocol, metadata, columns, partitionColumns } },
    columns,
    partitionColumns: partitionColumns.map(({ name }) => name),
    files,
    open: openFiles.bind(undefined, table, version),
    statistics: { get: (file) => state.files.get(file)?.stats },
    listing: { paths: [], subdirectories: "skip", files: [], delta },
    deletedRows,
  };
}

function packedFiles(table: string, state: Pick<TableState, "files" | "partitionColumns">): PackedFiles {
  const { partitionColumns } = state;
  const addToFile = columnsToFiles.get(partitionColumns) ?? new WeakMap<FileAction, DataFile>();
  columnsToFiles.set(partitionColumns, addToFile);
  // The files of a partition share their values, so that a filter evaluates them once.
  const keyToValues = new Map<string, DataFile["partitionValues"]>();
  const describe = (path: string, add: FileAction): DataFile => {
    const { size = 0, numRecords } = add;
    const key = JSON.stringify(add.partitionValues);
    if (!keyToValues.has(key)) keyToValues.set(key, partitionTexts(table, partitionColumns, add));
    const vector = add.deletionVector && locateVector(table, add.deletionVector);
    return {
      path,
      size: Number.isSafeInteger(size) && size > 0 ? size : 0,
      partitionValues: keyToValues.get(key),
      rowCount: numRecords === undefined ? undefined : numRecords - (vector?.cardinality ?? 0),
      deletionVector: vector && {
        ...vector,
        source: typeof vector.source === "string" ? { path: vector.source, size: 0 } : vector.source,
      },
    };
  };
  const describeOnce = ([path, add]: [string, FileAction]) => {
    const file = addToFile.get(add) ?? describe(path, add);
    addToFile.set(add, file);
    return file;
  };
  const { blocks, changes } = state.files;
  let length = blocks.reduce((sum, block) => sum + block.partitionIndexes.length, 0);
  let bytes = blocks.reduce((sum, block) => sum + block.bytes, 0);
  for (const { add, remove } of changes) {
    length += add ? 1 : -1;
    bytes += (Number(add?.size) || 0) - (Number(remove?.size) || 0);
  }
  return {
    blocks,
    length,
    bytes,
    partitionsOf: ({ partitions }) =>
      decoding(table, () => partitions.map((partitionValues) => describe("", { path: "", partitionValues }))),
    unpack(indexesOf) {
      const adds = state.files.some(indexesOf);
      const files =
        addsToFiles.get(adds) ??
        decoding(table, () => Array.from(adds, describeOnce)).sort((a, b) => (a.path < b.path ? -1 : 1));
      addsToFiles.set(adds, files);
      return files;
    },
  };
}

/** Implements `DeltaSnapshot.open`. A file whose size is 0 is looked up in a cloud store too. */
async function openFiles(table: TableAccess, version: number, files: readonly DataFile[]): Promise<DataFile[]> {
  const vectorPath = ({ deletionVector: vector }: DataFile) =>
    vector === undefined || vector.source instanceof Uint8Array ? undefined : vector.source.path;
  const paths = files.flatMap((file) => [file.path, vectorPath(file) ?? []].flat());
  const sizes = new Map(files.flatMap(({ path, size }) => (size > 0 ? [[path, size]] : [])));
  const stored = await describeTableFiles(table, version, paths, sizes);
  return files.map((file) => {
    const vector = file.deletionVector;
    const source = stored.get(vectorPath(file) ?? "");
    return { ...file, ...stored.get(file.path), deletionVector: vector && source ? { ...vector, source } : vector };
  });
}

function isInSelection(isSelected: (strings: (string | null)[]) => boolean, { partitionValues = [] }: DataFile) {
  return isSelected(partitionValues.map(([, text]) => text));
}

/** It is not a closure, which would keep the whole log in memory for as long as an RDD of the table. */
async function scansAny(isSelected: (strings: (string | null)[]) => boolean, files: readonly DataFile[]) {
  return files.some((file) => isInSelection(isSelected, file));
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

function warnOfMissingZone(table: string, column: string): void {
  warnInProcess(
    "TIME_ZONE_ASSUMED",
    `the log of ${table} has no time zone for the partition column "${column}", so its values are read as UTC. ` +
      "If the writer had another time zone, they are shifted by its offset",
  );
}
