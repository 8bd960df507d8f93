/** Replays a table's log on the driver, from actions that tasks have read. See "Action Reconciliation" in PROTOCOL.md. */

import { join } from "node:path";
import { type RDD, type VolleyContext, VolleyError } from "volley";
import {
  createSource,
  type DeletionVector,
  type DeltaField,
  type DeltaSnapshot,
  type DeltaSnapshotOptions,
  entriesOf,
  type FileSystem,
  fileSystem,
  type InputFile,
  packRanges,
} from "volley/extend";
import { damagedFile, decoding, unsupportedFile } from "../read/random-access.js";
import { versionAt } from "./commit-times.js";
import { decodeZ85, deletedRows, relativeVectorPath } from "./deletion-vectors.js";
import { type Action, type FileAction, readActions, type VectorDescriptor } from "./log-actions.js";
import { findLogSegment } from "./log-segment.js";
import { mapsColumns, requireReadable } from "./protocol.js";
import { parseColumns } from "./table-schema.js";

/** A task reads about this many bytes of the log, counting each file as at least `OPEN_COST_BYTES`. */
const PARTITION_BYTES = 8 << 20;
const OPEN_COST_BYTES = 256 << 10;

/** Implements `readDeltaSnapshot` of `volley/extend`. Call that instead. */
export async function readDeltaSnapshot(
  context: VolleyContext,
  location: string,
  { version: given, timestamp, allowedRoots = [], withStatistics = false }: DeltaSnapshotOptions,
  collect: (actions: RDD<Action>) => Promise<Action[]>,
): Promise<DeltaSnapshot> {
  const files = fileSystem(context);
  const directory = files.directory(location);
  const { path } = directory;
  const listed = await directory.list("_delta_log");
  const wanted = timestamp === undefined || listed.length === 0 ? given : await versionAt(files, path, timestamp);
  const { version, names } = findLogSegment(path, listed, wanted);
  const roots = [path, ...allowedRoots.map(String)];
  const describe = (paths: string[], sizes?: ReadonlyMap<string, number>) =>
    describeFiles(files, paths, roots, sizes, `version ${version} of the Delta table ${path}`);
  const read = async (paths: string[]) => {
    if (paths.length === 0) return [];
    const ranges = Array.from((await describe(paths)).values(), (file) => ({ file, start: 0, length: file.size }));
    const splits = packRanges(ranges, PARTITION_BYTES, OPEN_COST_BYTES).map((packed) => packed.map(({ file }) => file));
    return collect(
      createSource(context, splits, readActions.bind(undefined, withStatistics), { name: "readDeltaLog" }),
    );
  };
  const actions = await read(names.map((name) => `${path}/_delta_log/${name}`));

  const protocol = actions.findLast((action) => action.protocol)?.protocol;
  if (protocol !== undefined) requireReadable(path, protocol);
  const metadata = actions.findLast((action) => action.metaData)?.metaData;
  if (protocol === undefined || metadata === undefined)
    throw damagedFile(path, "its log lacks the protocol or the schema");

  const sidecars = decoding(path, () =>
    actions.flatMap(({ sidecar }) => (sidecar ? resolveUri(path, sidecar.path, `${path}/_delta_log/_sidecars`) : [])),
  );
  // Only a checkpoint has sidecars, and it comes before the commits.
  const fileActions = (await read(sidecars)).concat(actions);

  const { columns, partitionColumns, current } = decoding(path, () => {
    const mode = mapsColumns(protocol) ? mapOf(metadata.configuration).get("delta.columnMapping.mode") : undefined;
    const columns = parseColumns(metadata.schemaString, mode?.toLowerCase() ?? "none");
    const partitionColumns = metadata.partitionColumns.map((name) => findColumn(columns, name));
    const current = currentFiles(path, fileActions).map(([file, { partitionValues, deletionVector, size, stats }]) => ({
      file,
      size: Number(size),
      stats,
      partitionValues: partitionTexts(path, partitionColumns, mapOf(partitionValues)),
      vector: deletionVector ? locateVector(path, deletionVector) : undefined,
    }));
    return { columns, partitionColumns, current };
  });

  const paths = current.flatMap(({ file, vector }) =>
    typeof vector?.source === "string" ? [file, vector.source] : file,
  );
  const sizes = new Map(
    current.flatMap(({ file, size }) => (Number.isSafeInteger(size) && size > 0 ? [[file, size]] : [])),
  );
  const stored = await describe(paths, sizes);
  return {
    path,
    version,
    columns,
    partitionColumns: partitionColumns.map(({ name }) => name),
    files: current.map(({ file, partitionValues, vector }) => ({
      ...stored.get(file)!,
      partitionValues,
      deletionVector: vector && {
        ...vector,
        source: typeof vector.source === "string" ? stored.get(vector.source)! : vector.source,
      },
    })),
    statistics: new Map(current.flatMap(({ file, stats }) => (stats ? [[stored.get(file)!.path, stats]] : []))),
    deletedRows,
  };
}

/** Returns the files that were added and not removed, by absolute path. */
function currentFiles(table: string, actions: readonly Action[]): [string, FileAction][] {
  const vectorId = ({ deletionVector: vector }: FileAction) =>
    vector ? `${vector.storageType}${vector.pathOrInlineDv}@${vector.offset ?? ""}` : "";
  const files = new Map<string, FileAction>();
  for (const { add, remove } of actions) {
    if (add !== undefined) files.set(resolveUri(table, add.path), add);
    if (remove === undefined) continue;
    // A commit that deletes more rows adds a file with a new vector and removes it with the old one, in any order.
    const path = resolveUri(table, remove.path);
    const added = files.get(path);
    if (added !== undefined && vectorId(added) === vectorId(remove)) files.delete(path);
  }
  return [...files].sort(([a], [b]) => (a < b ? -1 : 1));
}

/** A shallow clone refers to the files of another table by absolute URIs. */
function resolveUri(table: string, uri: string, base = table): string {
  const isS3 = table.startsWith("s3://");
  const [, scheme, rest = uri] = /^([a-z][a-z\d+.-]*):(\/.*)$/is.exec(uri) ?? [];
  const path = decodeURIComponent(rest);
  if (scheme === undefined && !path.startsWith("/")) return isS3 ? `${base}/${path}` : join(base, path);
  if (/^s3[an]?$/i.test(scheme ?? "")) return `s3:${path}`;
  // A user who can write to a bucket must not be able to make the driver read its local files.
  if (!isS3 && /^(?:file)?$/i.test(scheme ?? "")) return join(path.replace(/^\/\/(?:localhost)?(?=\/)/, ""));
  throw unsupportedFile(table, `its log refers to ${uri}, which is in another kind of storage`);
}

function locateVector(
  table: string,
  { storageType, pathOrInlineDv: text, offset, sizeInBytes, cardinality }: VectorDescriptor,
): Omit<DeletionVector, "source"> & { readonly source: string | Uint8Array } {
  // A file of deletion vectors begins with one byte for its format version.
  const position = { offset: offset ?? 1, size: sizeInBytes, cardinality: Number(cardinality) };
  if (storageType === "i") return { ...position, source: new Uint8Array(decodeZ85(text)) };
  if (storageType === "u") return { ...position, source: `${table}/${relativeVectorPath(text)}` };
  if (storageType === "p") return { ...position, source: resolveUri(table, text) };
  throw new Error(`unsupported storage type "${storageType}" of a deletion vector`);
}

/** An empty string is null for every type. Older writers leave out the zone of a timestamp, which is taken as UTC. */
function partitionTexts(table: string, columns: readonly DeltaField[], values: ReadonlyMap<string, string | null>) {
  return columns.map(({ name, physicalName, unusedPhysicalName, type }) => {
    const key = values.has(physicalName)
      ? physicalName
      : [...values.keys()].find((key) => isSameName(key, physicalName));
    if (key === undefined && (values.has(name) || values.has(unusedPhysicalName ?? name)))
      throw new Error(`the values of the partition column "${name}" do not follow the table's column mapping`);
    const text = values.get(key ?? physicalName) || null;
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

async function describeFiles(
  files: FileSystem,
  paths: string[],
  roots: string[],
  sizes: ReadonlyMap<string, number> | undefined,
  subject: string,
): Promise<Map<string, InputFile>> {
  const distinct = [...new Set(paths)];
  try {
    const described = await files.describeFiles(
      distinct,
      roots,
      distinct.map((path) => sizes?.get(path)),
    );
    return new Map(described.map((file, index) => [distinct[index]!, file]));
  } catch (cause) {
    if (!VolleyError.is(cause) || !["FILE_NOT_FOUND", "PATH_NOT_ALLOWED"].includes(cause.code)) throw cause;
    const advice =
      cause.code === "PATH_NOT_ALLOWED"
        ? "If the table is a shallow clone that you trust, list the directories of its files in the option allowedRoots"
        : "VACUUM deletes the files of old versions";
    throw new VolleyError(cause.code, `${subject} cannot be read: ${cause.message}. ${advice}`, {
      cause,
      details: cause.details,
    });
  }
}

function findColumn(columns: readonly DeltaField[], name: string): DeltaField {
  const column = columns.find((other) => isSameName(other.name, name));
  if (column === undefined) throw new Error(`the partition column "${name}" is not in the schema`);
  return column;
}

function isSameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

function mapOf(values: unknown): Map<string, string | null> {
  return new Map(entriesOf(values) as [string, string | null][] | undefined);
}
