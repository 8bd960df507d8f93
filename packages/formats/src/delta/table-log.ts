/** Replays a table's log on the driver, from actions that tasks have read. See "Action Reconciliation" in PROTOCOL.md. */

import { type RDD, type VolleyContext, VolleyError } from "volley";
import { createSource, fileSystem, type InputFile, packRanges } from "volley/extend";
import { collectStep, isRemote, joinPath, pathOfFileUrl } from "volley/internal";
import { parseJson } from "volley/schema";
import { damagedFile, decoding, unsupportedFile } from "../read/random-access.js";
import type { TableField } from "../table/table-snapshot.js";
import {
  type Action,
  actionsOfLine,
  type FileAction,
  type LogDetail,
  type Metadata,
  readActions,
} from "./log-actions.js";
import { findLogSegment } from "./log-segment.js";
import { mapsColumns, type Protocol, requireReadable } from "./protocol.js";
import { isSameName, parseColumns } from "./table-schema.js";
import type { DeltaCall } from "./transaction-types.js";

export const LOG_DIRECTORY = "_delta_log";
export const LAST_CHECKPOINT = `${LOG_DIRECTORY}/_last_checkpoint`;

/** The usual size of a row of a checkpoint. */
const BYTES_PER_ACTION = 50;

/** A task reads about this many bytes of the log, counting each file as at least `OPEN_COST_BYTES`. */
const PARTITION_BYTES = 8 << 20;
const OPEN_COST_BYTES = 256 << 10;
const PLAIN_PATH = /^(?:\w[\w.=-]*\/)*\w[\w.=-]*$/;

/** A table, and the means to read it. */
export interface TableAccess {
  readonly context: VolleyContext;
  /** An absolute path or a URL. */
  readonly path: string;
  /** The directories in which its files may be. */
  readonly roots: readonly string[];
  /** Runs a job on the RDD that `create` returns. */
  collect<T>(create: () => RDD<T>): Promise<T[]>;
}

/** What the `protocol` and `metaData` actions say. */
export interface TableDefinition {
  readonly protocol: Protocol;
  readonly metadata: Metadata;
  readonly columns: readonly TableField[];
  readonly partitionColumns: readonly TableField[];
}

/** The actions that make up a version. */
export interface TableLog extends TableDefinition {
  readonly version: number;
  /** In the order in which they are replayed. */
  readonly actions: readonly Action[];
  /** The files of the log that have these actions, in the same order. */
  readonly sources: readonly InputFile[];
}

export function accessOf(
  { context, path: location, site, signal }: DeltaCall,
  allowedRoots: readonly (string | URL)[] = [],
): TableAccess {
  const { path } = fileSystem(context).directory(location);
  const collect = <T>(create: () => RDD<T>) => site.attribute(() => collectStep(create(), signal));
  return { context: context as VolleyContext, path, roots: [path, ...allowedRoots.map(String)], collect };
}

/** Returns the sorted names in the log. */
export function listLog({ context, path }: TableAccess): Promise<string[]> {
  return fileSystem(context).directory(path).list(LOG_DIRECTORY);
}

/** Returns what `_last_checkpoint` says, or undefined if it is missing or damaged. The checkpoint may not exist. */
export async function lastCheckpoint({ context, path }: TableAccess) {
  const bytes = await fileSystem(context).directory(path).read(LAST_CHECKPOINT);
  try {
    const { version, size, sizeInBytes } = JSON.parse(new TextDecoder().decode(bytes)) as Record<string, number>;
    if (version === undefined || !Number.isSafeInteger(version) || version < 0) return undefined;
    return { version, bytes: Number(sizeInBytes) || Number(size) * BYTES_PER_ACTION || 0 };
  } catch {
    // The file only saves work, and some writers do not replace it atomically.
    return undefined;
  }
}

/** Reads a version, by default the latest. `listed` is the result of `listLog`. */
export async function readTableLog(
  table: TableAccess,
  listed: readonly string[],
  detail: LogDetail,
  wanted?: number,
): Promise<TableLog> {
  const { path } = table;
  const { version, names } = findLogSegment(path, listed, wanted);
  const describe = async (paths: string[]) => [...(await describeTableFiles(table, version, paths)).values()];
  const files = await describe(names.map((name) => `${path}/${LOG_DIRECTORY}/${name}`));
  const actions = await readLogFiles(table, files, readActions.bind(undefined, detail));

  const protocol = actions.findLast((action) => action.protocol)?.protocol;
  if (protocol !== undefined) requireReadable(path, protocol);
  const metadata = actions.findLast((action) => action.metaData)?.metaData;
  if (protocol === undefined || metadata === undefined)
    throw damagedFile(path, "its log lacks the protocol or the schema");

  const sidecarOf = ({ sidecar }: Action) =>
    sidecar ? resolveUri(path, sidecar.path, `${path}/${LOG_DIRECTORY}/_sidecars`) : [];
  const sidecars = await describe(decoding(path, () => actions.flatMap(sidecarOf)));
  const inSidecars =
    detail === "metadata" ? [] : await readLogFiles(table, sidecars, readActions.bind(undefined, detail));
  // Only a checkpoint has sidecars, and it comes before the commits.
  const sources = [...sidecars, ...files];
  return { ...defineTable(path, protocol, metadata), version, actions: inSidecars.concat(actions), sources };
}

export function defineTable(path: string, protocol: Protocol, metadata: Metadata): TableDefinition {
  return decoding(path, () => {
    const columns = parseColumns(metadata.schemaString, mappingMode({ protocol, metadata }));
    const partitionColumns = metadata.partitionColumns.map((name) => {
      const column = columns.find((other) => isSameName(other.name, name));
      if (column === undefined) throw new Error(`the partition column "${name}" is not in the schema`);
      return column;
    });
    return { protocol, metadata, columns, partitionColumns };
  });
}

export function mappingMode({ protocol, metadata }: Pick<TableDefinition, "protocol" | "metadata">): string {
  const mode = mapsColumns(protocol) ? metadata.configuration?.["delta.columnMapping.mode"] : undefined;
  return mode?.toLowerCase() ?? "none";
}

/** Calls `read` in tasks, for groups of the files, and returns what it yields in order. */
export async function readLogFiles<T>(
  { context, collect }: TableAccess,
  files: readonly InputFile[],
  read: (files: readonly InputFile[]) => Iterable<T>,
): Promise<T[]> {
  if (files.length === 0) return [];
  const ranges = files.map((file) => ({ file, start: 0, length: file.size }));
  const splits = packRanges(ranges, PARTITION_BYTES, OPEN_COST_BYTES).map((packed) => packed.map(({ file }) => file));
  return collect(() => createSource(context, splits, read, { name: "readDeltaLog" }));
}

/** Returns the name of a version's commit or, with another ending, of its checkpoint, relative to the table. */
export function logName(version: number, ending = "json"): string {
  return `${LOG_DIRECTORY}/${String(version).padStart(20, "0")}.${ending}`;
}

/** Reads one commit on the driver. Returns undefined if the log does not have it. */
export async function readCommit({ context, path }: TableAccess, version: number): Promise<Action[] | undefined> {
  const files = fileSystem(context);
  const describe = () => files.describeFiles([`${path}/${logName(version)}`], [path]);
  const [file] = await describe()
    // A file that another writer creates during the lookup is taken for a broken link.
    .catch((error: unknown) => (VolleyError.is(error, "FILE_UNREADABLE") ? describe() : Promise.reject(error)))
    .catch((error: unknown) => (VolleyError.is(error, "FILE_NOT_FOUND") ? [] : Promise.reject(error)));
  if (file === undefined) return undefined;
  if (file.size === 0) throw damagedFile(file.path, "it is empty");
  const lines = new TextDecoder().decode(await files.readRange(file, 0, file.size)).split("\n");
  return decoding(file.path, () => lines.flatMap((line) => (line.trim() === "" ? [] : actionsOfLine(parseJson(line)))));
}

/** Returns the files that were added and not removed, by absolute path. */
export function currentFiles(table: string, actions: Iterable<Action>): Map<string, FileAction> {
  const files = new Map<string, FileAction>();
  for (const { add, remove } of actions) {
    if (add !== undefined) files.set(resolveUri(table, add.path), add);
    if (remove === undefined) continue;
    // A commit that deletes more rows adds a file with a new vector and removes it with the old one, in any order.
    const path = resolveUri(table, remove.path);
    const added = files.get(path);
    if (added !== undefined && vectorId(added) === vectorId(remove)) files.delete(path);
  }
  return files;
}

/** A path and this id identify a file with its deleted rows. */
export function vectorId({ deletionVector: vector }: FileAction): string {
  return vector ? `${vector.storageType}${vector.pathOrInlineDv}@${vector.offset ?? ""}` : "";
}

/** A shallow clone refers to the files of another table by absolute URIs. */
export function resolveUri(table: string, uri: string, base = table): string {
  const isLocal = !isRemote(table);
  // Most paths need neither decoding nor normalizing, and a log has many.
  if (PLAIN_PATH.test(uri) && !base.endsWith("/")) return `${base}/${uri}`;
  const [, scheme, rest = uri] = /^([a-z][a-z\d+.-]*):(\/.*)$/is.exec(uri) ?? [];
  const path = decodeURIComponent(rest);
  if (scheme === undefined && !path.startsWith("/")) return isLocal ? joinPath(base, path) : `${base}/${path}`;
  // Hadoop has its own names for this scheme.
  if (/^s3[an]?$/i.test(scheme ?? "")) return `s3:${path}`;
  if (!isLocal && table.startsWith(`${scheme}:`)) return `${scheme}:${path}`;
  // A user who can write to a bucket must not be able to make the driver read its local files.
  if (isLocal && /^(?:file)?$/i.test(scheme ?? ""))
    return joinPath(pathOfFileUrl("", path.replace(/^\/\/(?:localhost)?(?=\/)/, ""))!);
  throw unsupportedFile(table, `its log refers to ${uri}, which is in another kind of storage`);
}

/** Returns the files that the log of a version names, by the given paths. */
export async function describeTableFiles(
  { context, path, roots }: TableAccess,
  version: number,
  paths: readonly string[],
  sizes?: ReadonlyMap<string, number>,
): Promise<Map<string, InputFile>> {
  const distinct = [...new Set(paths)];
  try {
    const described = await fileSystem(context).describeFiles(
      distinct,
      roots,
      distinct.map((each) => sizes?.get(each)),
    );
    return new Map(described.map((file, index) => [distinct[index]!, file]));
  } catch (cause) {
    if (!VolleyError.is(cause) || !["FILE_NOT_FOUND", "PATH_NOT_ALLOWED"].includes(cause.code)) throw cause;
    const advice =
      cause.code === "PATH_NOT_ALLOWED"
        ? "If the table is a shallow clone that you trust, list the directories of its files in the option allowedRoots"
        : "VACUUM deletes the files of old versions";
    const message = `version ${version} of the Delta table ${path} cannot be read: ${cause.message}. ${advice}`;
    throw new VolleyError(cause.code, message, { cause, details: cause.details });
  }
}
