/** Finds the files of one batch of `deltaSource`. */

import { isDeepStrictEqual } from "node:util";
import { type DeltaLogOptions, VolleyError } from "volley";
import type { ChangedFile } from "../table/changed-rows.js";
import { type TableField, type TableSnapshot, type TableType, unpackFiles } from "../table/table-snapshot.js";
import { type Commit, changesRows, FileCounts, readCommits } from "./changed-files.js";
import { listOfAdds } from "./file-list.js";
import { readStateAsOf, snapshotOf } from "./snapshot.js";
import { accessOf, defineTable, type TableAccess, type TableDefinition } from "./table-log.js";
import { continuesFrom, positionAt, type TablePosition } from "./table-position.js";
import { readLatestState } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";

const READ_AGAIN = "Read the whole table again with a new checkpointLocation, which starts without state";

/** A stream has read the table with this id up to this version. */
export interface DeltaOffset extends TablePosition {
  readonly tableId: string | null;
}

export interface DeltaBatchRange {
  /** Undefined if the batch is the snapshot of `end`. */
  readonly start: DeltaOffset | undefined;
  readonly end: DeltaOffset;
  /** Whether commits may remove rows. */
  readonly changes: boolean;
  /** Throws if the table, as it is now, does not have the batch. */
  checkLatest(latest: DeltaOffset): Promise<void>;
}

/** The result has no `commit`. See `deltaOffsetAt`. */
export async function latestDeltaOffset(call: DeltaCall, { allowedRoots }: DeltaLogOptions): Promise<DeltaOffset> {
  const { metadata, version } = await readLatestState(accessOf(call, allowedRoots), "metadata");
  return { tableId: metadata.id ?? null, version };
}

/** Returns the offset to record for a version of the table that `latest` describes. */
export async function deltaOffsetAt(
  call: DeltaCall,
  { allowedRoots }: DeltaLogOptions,
  { tableId }: DeltaOffset,
  version: number,
): Promise<DeltaOffset> {
  return { tableId, ...(await positionAt(accessOf(call, allowedRoots), version)) };
}

/** Whether the table, which has the id of `read`, still has the commits that a stream has read. */
export function continuesOffset(
  call: DeltaCall,
  { allowedRoots }: DeltaLogOptions,
  read: DeltaOffset,
  latest: DeltaOffset,
): Promise<boolean> {
  return continuesFrom(accessOf(call, allowedRoots), read, latest.version);
}

/**
 * Returns the files in the order of their commits, the removed files of a commit first. Without `changes`, the caller must
 * check that a commit which replaces files, such as a rebuild, has added all of their rows again.
 */
export async function filesOfBatch(
  call: DeltaCall,
  { start, end, changes, checkLatest }: DeltaBatchRange,
  options: DeltaLogOptions,
): Promise<Pick<TableSnapshot, "path" | "columns"> & { readonly files: readonly ChangedFile[] }> {
  const table = accessOf(call, options.allowedRoots);
  const latest = await readLatestState(table, "metadata");
  await checkLatest({ tableId: latest.metadata.id ?? null, version: latest.version });
  const { version } = end;
  if (start === undefined) {
    const snapshot = snapshotOf(table, await readStateAsOf(table, { version }, "files"), options);
    const files = await snapshot.open(unpackFiles(snapshot.files));
    const change = { version, sign: 1, isCompared: false } as const;
    return { path: table.path, columns: snapshot.columns, files: files.map((file) => ({ ...file, change })) };
  }
  const commits: Commit[] = [];
  for await (const commit of readCommits(table, start.version, version)) commits.push(commit);
  const state = latest.version === version ? latest : await readStateAsOf(table, { version }, "metadata");
  const files: ChangedFile[] = [];
  for (const commit of commits) {
    await requireReadableSchema(table, commit);
    const opening = new FileCounts(table).add(commit).open({ ...state, version: commit.version }, options);
    const groups = await opening.catch((error: unknown) => {
      // Only the log is left to decide this, if a vacuum has deleted the removed files.
      if (changes || !VolleyError.is(error, "FILE_NOT_FOUND") || !removesSelectedRows(table, state, commit, options))
        throw error;
      const problem = `replaces or removes files that cannot be compared, because ${error.message}`;
      throw unsupported(table.path, commit.version, problem, READ_AGAIN);
    });
    const isCompared = new Set(groups.map(({ sign }) => sign)).size > 1;
    if (!changes && !isCompared && groups[0]?.sign === -1) throw removesRows(table.path, commit.version);
    for (const { sign, snapshot } of groups) {
      for (const file of unpackFiles(snapshot.files))
        files.push({ ...file, change: { version: commit.version, sign, isCompared } });
    }
  }
  return { path: table.path, columns: state.columns, files };
}

/** A commit may remove rows from the partitions that the stream does not read. */
function removesSelectedRows(
  table: TableAccess,
  state: TableDefinition,
  { version, actions }: Commit,
  { partitions }: DeltaLogOptions,
): boolean {
  const removed = actions.filter(changesRows).flatMap(({ remove }) => remove ?? []);
  if (removed.some(({ partitionValues }) => partitionValues === undefined)) return true;
  const files = listOfAdds(table.path, removed);
  return unpackFiles(snapshotOf(table, { ...state, version, files }, { partitions }).files).length > 0;
}

async function requireReadableSchema(table: TableAccess, commit: Commit): Promise<void> {
  const metadata = commit.actions.findLast(({ metaData }) => metaData)?.metaData;
  if (metadata === undefined || commit.version === 0) return;
  const before = await readStateAsOf(table, { version: commit.version - 1 }, "metadata");
  const protocol = commit.actions.findLast((action) => action.protocol)?.protocol ?? before.protocol;
  const after = defineTable(table.path, protocol, metadata);
  const hasSamePartitions = isDeepStrictEqual(before.metadata.partitionColumns, metadata.partitionColumns);
  if (hasSamePartitions && hasAllFields(after.columns, before.columns)) return;
  throw unsupported(
    table.path,
    commit.version,
    "changes the schema",
    `Only added columns are supported. ${READ_AGAIN}`,
  );
}

function hasAllFields(fields: readonly TableField[], earlier: readonly TableField[]): boolean {
  return earlier.every(({ name, physicalName, type }) =>
    fields.some((field) => field.name === name && field.physicalName === physicalName && extendsType(field.type, type)),
  );
}

function extendsType(type: TableType, earlier: TableType): boolean {
  if (type.kind === "struct" && earlier.kind === "struct") return hasAllFields(type.fields, earlier.fields);
  if (type.kind === "array" && earlier.kind === "array") return extendsType(type.element, earlier.element);
  if (type.kind === "map" && earlier.kind === "map")
    return extendsType(type.key, earlier.key) && extendsType(type.value, earlier.value);
  return isDeepStrictEqual(type, earlier);
}

/** Returns the error for a commit that a stream of appended rows cannot read. */
export function removesRows(path: string, version: number): VolleyError {
  return unsupported(path, version, "removes rows", "To read inserted and deleted rows, pass changes: true");
}

function unsupported(path: string, version: number, problem: string, advice: string): VolleyError {
  const message = `deltaSource cannot read version ${version} of ${path}, which ${problem}. ${advice}`;
  return new VolleyError("FILE_UNSUPPORTED", message, { details: { path, version } });
}
