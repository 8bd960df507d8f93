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

/** Returns the files in the order of their commits, the removed files of a commit first. */
export async function filesOfBatch(
  call: DeltaCall,
  { start, end, changes, checkLatest }: DeltaBatchRange,
  options: DeltaLogOptions,
): Promise<Pick<TableSnapshot, "columns"> & { readonly files: readonly ChangedFile[] }> {
  const table = accessOf(call, options.allowedRoots);
  const latest = await readLatestState(table, "metadata");
  await checkLatest({ tableId: latest.metadata.id ?? null, version: latest.version });
  const { version } = end;
  if (start === undefined) {
    const snapshot = snapshotOf(table, await readStateAsOf(table, { version }, "files"), options);
    const files = await snapshot.open(unpackFiles(snapshot.files));
    const change = { version, sign: 1, isCompared: false } as const;
    return { columns: snapshot.columns, files: files.map((file) => ({ ...file, change })) };
  }
  const commits: Commit[] = [];
  for await (const commit of readCommits(table, start.version, version)) commits.push(commit);
  const state = latest.version === version ? latest : await readStateAsOf(table, { version }, "metadata");
  const files: ChangedFile[] = [];
  for (const commit of commits) {
    await requireReadableSchema(table, commit);
    // The log decides this, because a vacuum may have deleted the removed files.
    if (!changes && removesSelectedRows(table, state, commit, options))
      throw unsupported(table, commit, "removes rows", "To read inserted and deleted rows, pass changes: true");
    const groups = await new FileCounts(table).add(commit).open({ ...state, version: commit.version }, options);
    const isCompared = new Set(groups.map(({ sign }) => sign)).size > 1;
    for (const { sign, snapshot } of groups) {
      for (const file of unpackFiles(snapshot.files))
        files.push({ ...file, change: { version: commit.version, sign, isCompared } });
    }
  }
  return { columns: state.columns, files };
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
  const advice = "Only added columns are supported. Read the table again, with a new checkpointLocation";
  throw unsupported(table, commit, "changes the schema", advice);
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

function unsupported({ path }: TableAccess, { version }: Commit, problem: string, advice: string): VolleyError {
  const message = `deltaSource cannot read version ${version} of ${path}, which ${problem}. ${advice}`;
  return new VolleyError("FILE_UNSUPPORTED", message, { details: { path, version } });
}
