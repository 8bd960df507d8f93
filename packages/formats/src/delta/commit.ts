/** The last step of a change to a Delta table: tasks write the data files of a plan, and the driver commits them. */

import { type DeltaCommit, type RDD, type SaveResult, VolleyError } from "volley";
import { type Batch, type Planner, postEvent, saveFiles, type TaskOutput } from "volley/extend";
import { type InputListing, listingsOfRdd } from "volley/internal";
import type { DataFile, TableField } from "../table/table-snapshot.js";
import { isChangeFile } from "./change-feed.js";
import { checkpointIfDue } from "./checkpoint.js";
import {
  addActions,
  hasOtherMetadata,
  hasOtherProtocol,
  type NewFile,
  removedFiles,
  replacedPartitions,
  writtenPartitions,
} from "./commit-actions.js";
import { checkEarlierCommits, createCommit } from "./commit-loop.js";
import { type Footprint, readsOfTable, recordOwnCommit } from "./conflicts.js";
import type { FileAction } from "./log-actions.js";
import { nameThatNeedsMapping } from "./metadata-rules.js";
import { currentVersion, type DeltaTarget, OF_ALL_ROWS, openDelta, tableExists } from "./open-delta.js";
import { loggedValues } from "./partition-values.js";
import { type DeltaPlan, planOf } from "./plan-table.js";
import { refuseRoundedDeltaRows } from "./rounded-rows.js";
import { accessOf, resolveUri, type TableDefinition } from "./table-log.js";
import { propertyOf } from "./table-properties.js";
import type { DeltaCall, WrittenDeltaFile } from "./transaction-types.js";
import { requireWritable } from "./writer-features.js";

/** A warning stays short. */
const NAMED_PARTITIONS_MAX = 5;

/** The files of the planned snapshot that a commit removes, and the reads by which they were chosen. */
export interface ReplacedFiles {
  readonly files: readonly DataFile[];
  readonly listings: readonly InputListing[];
}

/** A job that writes data files. It is submitted before `open` and `prepare` run, so captured variables are read at once. */
interface DeltaWrite<T, Prepared> {
  open(): Promise<DeltaTarget>;
  prepare(target: DeltaTarget, planner: Planner): Promise<{ plan: DeltaPlan; prepared: Prepared }>;
  write(batches: AsyncIterable<Batch<T>>, output: TaskOutput, prepared: Prepared): Promise<WrittenDeltaFile[]>;
  /** Set for the rewrite of an upsert or a delete, which reads only what the search for its files has read. */
  readonly replaced?: ReplacedFiles | undefined;
}

/** Saves an RDD, and commits the files that `write` returns. */
export async function openAndWriteDelta<T, P>(
  call: DeltaCall,
  rdd: RDD<T>,
  job: DeltaWrite<T, P>,
): Promise<DeltaCommit> {
  // saveFiles calls these three steps in order.
  let target: DeltaTarget | undefined;
  let plan!: DeltaPlan;
  let version: number | undefined;
  const begin = async () => {
    target = await job.open();
    if (target.isDone) throw tableExists(target.table.path);
  };
  const prepare = async (planner: Planner) => {
    const result = await job.prepare(target!, planner);
    plan = result.plan;
    return result.prepared;
  };
  const commit = async (files: readonly { name: string; bytes: number }[], results: unknown[]) => {
    const nameToFile = new Map((results as WrittenDeltaFile[][]).flat().map((file) => [file.name, file]));
    const added = files.map(({ name, bytes }) => ({ ...nameToFile.get(name)!, name, bytes }));
    const { mode } = plan.target.options;
    if (job.replaced === undefined && mode?.startsWith("overwrite")) await refuseRoundedDeltaRows(rdd, plan);
    version = await commitFiles(plan, added, job.replaced ?? { files: [], listings: listingsOfRdd(rdd) });
  };
  try {
    const options = { name: call.site.operator, signal: call.signal, prepare, log: { begin, commit } };
    await saveFiles(rdd, accessOf(call).path, job.write, options);
  } catch (error) {
    if (target === undefined || !mayBeDone(target, error)) throw error;
    // The table may have been created, or have got the key, while the tasks ran.
    // A directory without a log is an error in every mode.
    const latest = target.isDone ? target : await openDelta(call, target.operation);
    if (!latest.isDone) throw error;
    return currentVersion(latest);
  }
  return finish(plan, version);
}

/** Runs a save with a call that counts what it commits, and adds that to its result. */
export async function countedDeltaSave(
  call: DeltaCall,
  save: (call: DeltaCall) => Promise<DeltaCommit>,
): Promise<DeltaCommit & SaveResult> {
  let saved: SaveResult = { rows: 0, files: 0, bytes: 0 };
  const onCommit: DeltaCall["onCommit"] = (adds, rows) => {
    saved = { rows, files: adds.length, bytes: adds.reduce((sum, { size = 0 }) => sum + size, 0) };
  };
  const { version } = await save({ ...call, onCommit });
  return { version, ...saved };
}

/** Whether the error may only mean that another save has done this one's work. */
function mayBeDone({ options: { mode, idempotencyKey } }: DeltaTarget, error: unknown): boolean {
  if (VolleyError.is(error, "OUTPUT_EXISTS")) return mode === "ignore" || idempotencyKey !== undefined;
  return VolleyError.is(error, "TABLE_CONFLICT") && idempotencyKey !== undefined;
}

/** Like `openAndWriteDelta`, for a table that is planned already. */
export function writeDelta<T>(
  plan: DeltaPlan,
  rdd: RDD<T>,
  write: DeltaWrite<T, undefined>["write"],
  replaced?: ReplacedFiles,
): Promise<DeltaCommit> {
  const prepare = async () => ({ plan, prepared: undefined });
  return openAndWriteDelta(plan.target.call, rdd, { open: async () => plan.target, prepare, write, replaced });
}

/** Commits without new files. If nothing changes, it returns the current version. */
export async function commitDelta(
  plan: DeltaPlan,
  replaced: ReplacedFiles = { files: [], listings: [] },
): Promise<DeltaCommit> {
  if (replaced.files.length === 0 && changesOnlyFiles(plan)) return currentVersion(plan.target);
  return finish(plan, await commitFiles(plan, [], replaced));
}

/** Commits other metadata and, for a restore, adds and removes files that exist already. */
export async function redefineDelta(
  target: DeltaTarget,
  definition: TableDefinition,
  adds: readonly FileAction[] = [],
  removed: readonly FileAction[] = [],
): Promise<DeltaCommit> {
  const { path } = target.table;
  if (target.operation.name !== "DROP TABLE") requireWritable(path, definition, target.change);
  const plan = planOf(target, definition);
  const isSame = !hasOtherMetadata(plan, target.state) && !hasOtherProtocol(plan);
  if (adds.length === 0 && removed.length === 0 && isSame) return currentVersion(target);
  const replacesAll = OF_ALL_ROWS.includes(target.operation.name);
  const footprint: Footprint = {
    path,
    partitionColumns: definition.partitionColumns,
    reads: [],
    removed: new Set(replacesAll ? target.state?.files.all().keys() : []),
    replaces: () => replacesAll,
    precedesBlindAppends: false,
  };
  return finish(plan, await createCommit(plan, footprint, { adds, removed, rowCount: 0, hasReadTable: false }));
}

/** A refresh records the versions of its inputs even if no row changes. */
function changesOnlyFiles({ target, definition }: DeltaPlan): boolean {
  return definition === target.state && target.operation.name !== "REFRESH";
}

async function finish({ target, definition }: DeltaPlan, version: number | undefined): Promise<DeltaCommit> {
  if (version === undefined) return currentVersion(target);
  const name = target.state === undefined ? nameThatNeedsMapping(definition.columns) : undefined;
  if (name !== undefined) {
    const message =
      `the name ${JSON.stringify(name)} gives the new table ${target.table.path} column mapping, which Spark reads, but Polars does not. ` +
      'For such readers, create the table with names that have no space and none of ,;{}()=. To keep the name, set warnings: { COLUMN_MAPPING_ENABLED: "ignore" }';
    postEvent(target.call.context, { kind: "warning", code: "COLUMN_MAPPING_ENABLED", message });
  }
  await checkpointIfDue(target.table, definition, version);
  return { version };
}

/** Returns the version of the commit, or undefined if it would change nothing. */
async function commitFiles(planned: DeltaPlan, written: readonly NewFile[], replaced: ReplacedFiles) {
  const files = written.filter(({ name }) => !isChangeFile(name));
  const rowCount = files.reduce((sum, file) => sum + file.rowCount, 0);
  const plan = rowCount === 0 ? withoutKeyOfAppend(planned) : planned;
  const { target, definition } = plan;
  const { path } = target.table;
  const replaces = replacedPartitions(plan, files);
  const pathToRemoved = removedFiles(plan, replaces, replaced.files);
  const reads = await readsOfTable(path, replaced.listings);
  const footprint: Footprint = {
    path,
    partitionColumns: definition.partitionColumns,
    // An append loses no rows, whatever it has read, and a compaction depends only on the files that it removes.
    reads: target.change === "keep" ? [] : reads.filter(({ isAsOf }) => !isAsOf),
    removed: new Set(pathToRemoved.keys()),
    replaces,
    precedesBlindAppends:
      target.operation.name === "DELETE" &&
      propertyOf(definition, "delta.isolationLevel")?.toLowerCase() !== "serializable",
  };
  await checkEarlierCommits(target, footprint);
  if (target.options.mode === "overwritePartitions") warnOfKeptPartitions(target, files, footprint);
  const changesNothing = files.length === 0 && pathToRemoved.size === 0 && changesOnlyFiles(plan);
  if (changesNothing && target.options.idempotencyKey === undefined) return undefined;
  if (target.operation.name === "OPTIMIZE") requireSameRowCount(target, replaced.files, files);

  const removed = [...pathToRemoved.values()];
  if (target.operation.name === "WRITE" && target.operation.warnsOfEmptied)
    warnOfEmptiedPartitions(plan, files, removed);
  const adds = addActions(plan, files, removed, Date.now());
  const changeFiles = addActions(
    plan,
    written.filter(({ name }) => isChangeFile(name)),
    removed,
    Date.now(),
  );
  const version = await createCommit(plan, footprint, {
    adds,
    removed,
    changeFiles,
    rowCount,
    hasReadTable: reads.length > 0,
  });
  recordOwnCommit(reads, version, adds);
  target.call.onCommit?.(adds, rowCount);
  return version;
}

/** An append may have run before its input has arrived, so without rows it leaves its key to a later one. */
function withoutKeyOfAppend(plan: DeltaPlan): DeltaPlan {
  const { operation, options } = plan.target;
  if (operation.name !== "WRITE" || options.mode !== "append") return plan;
  const keyless = { ...options, idempotencyKey: undefined };
  return { ...plan, target: { ...plan.target, options: keyless, operation: { ...operation, options: keyless } } };
}

/** A partition whose rows a filter has all removed keeps them, which its user may not expect. */
function warnOfKeptPartitions({ state, table }: DeltaTarget, files: readonly NewFile[], footprint: Footprint): void {
  const { path, partitionColumns, reads, replaces } = footprint;
  const wasRead = (add: FileAction) => reads.some((read) => read.scanned.has(resolveUri(read.path, add.path)));
  const current = [...(state?.files.all().values() ?? [])];
  const kept = current.filter((add) => wasRead(add) && !replaces(add));
  if (kept.length === 0 && files.length > 0) return;
  const what = kept.length === 0 ? "all partitions" : describePartitions(partitionColumns, kept);
  const message = `overwritePartitions kept the old rows of ${what} in ${path}, because it saved no rows to them. To empty a partition, use replaceWhere`;
  postEvent(table.context, { kind: "warning", code: "PARTITIONS_KEPT", message });
}

/** A job that comes from Spark may rely on the setting there that keeps these partitions. */
function warnOfEmptiedPartitions(plan: DeltaPlan, files: readonly NewFile[], removed: readonly FileAction[]): void {
  const { partitionColumns, allowed } = plan.layout;
  if (allowed.every((values) => values !== undefined)) return;
  const isWritten = writtenPartitions(plan, files);
  const emptied = removed.filter((add) => !isWritten(add));
  if (emptied.length === 0) return;
  const { context, path } = plan.target.table;
  const message = `the overwrite empties ${describePartitions(partitionColumns, emptied)} in ${path}. To replace only the partitions that get rows, give the session the option partitionOverwriteMode: "dynamic", or run SET spark.sql.sources.partitionOverwriteMode = dynamic`;
  postEvent(context, { kind: "warning", code: "PARTITIONS_EMPTIED", message });
}

function describePartitions(columns: readonly TableField[], files: readonly FileAction[]): string {
  const nameOf = (add: FileAction) =>
    loggedValues(columns, add)
      .map((text, index) => `${columns[index]!.name}=${text}`)
      .join("/");
  const names = [...new Set(files.map(nameOf))].sort();
  const more = names.length > NAMED_PARTITIONS_MAX ? ` and ${names.length - NAMED_PARTITIONS_MAX} more` : "";
  return names.slice(0, NAMED_PARTITIONS_MAX).join(", ") + more;
}

function requireSameRowCount(
  { call, table }: DeltaTarget,
  replaced: readonly DataFile[],
  files: readonly NewFile[],
): void {
  const sum = (counted: readonly { rowCount?: number | undefined }[]) =>
    counted.reduce((total, { rowCount = Number.NaN }) => total + rowCount, 0);
  const before = sum(replaced);
  const after = sum(files);
  if (Number.isNaN(before) || before === after) return;
  const problem = `the files to compact have ${after} rows, but the log of ${table.path} says ${before}`;
  throw new VolleyError("INVALID_DATA", `${call.site.operator}: ${problem}. Nothing was changed`);
}
