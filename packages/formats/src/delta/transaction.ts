/**
 * One change to a Delta table. It reads the log, has tasks write data files, and then creates the next commit file, which
 * only one writer can do. A writer that loses reads the winner's commit, and tries the next version unless they conflict.
 * See "Optimistic Concurrency Control" in Delta's PROTOCOL.md.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { type DeltaCommit, type RDD, type SaveDeltaOptions, VolleyError } from "volley";
import {
  type Batch,
  type DeltaRead,
  fileSystem,
  type InputFile,
  type InputListing,
  listingsOfRdd,
  type Planner,
  postEvent,
  saveFiles,
  type TaskOutput,
} from "volley/extend";
import { decoding } from "../read/random-access.js";
import type { DataFile, DeltaSnapshot, TableField } from "../table/table-snapshot.js";
import { checkpointIfDue } from "./checkpoint.js";
import {
  conflictError,
  type Footprint,
  fileConflict,
  hasSameLayout,
  isOwnCommit,
  readsOfTable,
  recordOwnCommit,
} from "./conflicts.js";
import { FileList } from "./file-list.js";
import { indexedFields, statisticsJson } from "./file-statistics.js";
import type { Action, FileAction } from "./log-actions.js";
import { createTable, withNewFields, withOtherColumns } from "./new-columns.js";
import {
  canonicalLogged,
  loggedValues,
  parseSelection,
  partitionOfStrings,
  selectsLogged,
} from "./partition-values.js";
import { requireReadable } from "./protocol.js";
import { snapshotOf } from "./snapshot.js";
import {
  accessOf,
  defineTable,
  logName,
  readCommit,
  resolveUri,
  type TableAccess,
  type TableDefinition,
} from "./table-log.js";
import { isEnabled, propertyOf } from "./table-properties.js";
import { isSameName } from "./table-schema.js";
import { findLogFile, isUnchanged, readLatestState, type TableState } from "./table-state.js";
import { listLogOfTarget } from "./target-directory.js";
import type { DeltaBatch, DeltaCall, DeltaFileLayout, DeltaOperation, WrittenDeltaFile } from "./transaction-types.js";
import { type Change, requireWritable } from "./writer-features.js";

/** An object store may reject both of two simultaneous writes, so that a version stays free although creating it failed. */
const FREE_VERSION_ATTEMPTS = 20;
const FREE_VERSION_DELAY_MS = 100;
/** A warning stays short. */
const NAMED_PARTITIONS_MAX = 5;

const LOG_IS_GONE = "the log that the commit continues has been removed meanwhile";

const CHANGES: Readonly<Record<Exclude<DeltaOperation["name"], "WRITE">, Change>> = {
  MERGE: "rewrite",
  DELETE: "rewrite",
  OPTIMIZE: "keep",
  RESTORE: "overwrite",
  "SET TBLPROPERTIES": "keep",
};

type NewFile = WrittenDeltaFile & { readonly bytes: number };

/** Starts a change to a table. Nothing is read yet. */
export function deltaTransaction(call: DeltaCall, operation: DeltaOperation): DeltaTransaction {
  return new DeltaTransaction(call, operation);
}

/** One commit in preparation. Call `begin`, then `layoutFor` if there are rows, and then `write` or `commit`. */
export class DeltaTransaction {
  /** Call it in a task, with the text of a row's partition values. Throws INVALID_DATA if the save cannot store them. */
  readonly partitionOf = partitionOfStrings;
  readonly #call: DeltaCall;
  readonly #table: TableAccess;
  readonly #operation: DeltaOperation;
  readonly #options: SaveDeltaOptions & { readonly partitionBy: readonly string[] };
  readonly #batch: DeltaBatch | undefined;
  readonly #change: Change;
  /** Whether the commit sets the metadata as a whole, so that it cannot follow another change of it. */
  readonly #setsMetadata: boolean;
  /** Identifies the commit, in case its writer is told that it has failed although it has not. */
  readonly #id = randomUUID();
  #begun: Promise<boolean> | undefined;
  /** Undefined if the table does not exist. */
  #state: TableState | undefined;
  /** The table as the data files are written for it. */
  #planned: { readonly definition: TableDefinition; readonly layout: DeltaFileLayout } | undefined;
  #replaced: readonly DataFile[] = [];
  #listings: readonly InputListing[] = [];
  #committed: { readonly version: number; readonly definition: TableDefinition } | undefined;

  constructor(call: DeltaCall, operation: DeltaOperation) {
    this.#call = call;
    this.#table = accessOf(call);
    this.#operation = operation;
    const { name, options = {}, batch } = operation;
    this.#options = { ...options, partitionBy: [options.partitionBy ?? []].flat() };
    this.#batch = batch;
    const { mode, replaceWhere, overwriteSchema = false } = this.#options;
    if (replaceWhere !== undefined && mode !== "overwrite")
      throw this.#invalid('replaceWhere needs the mode "overwrite"');
    if (overwriteSchema && (mode !== "overwrite" || replaceWhere !== undefined))
      throw this.#invalid(
        'overwriteSchema needs the mode "overwrite" without replaceWhere, because it replaces all rows',
      );
    const ofSave = mode === "overwrite" || mode === "overwritePartitions" ? "overwrite" : "keep";
    this.#change = name === "WRITE" ? ofSave : CHANGES[name];
    this.#setsMetadata = overwriteSchema || name === "RESTORE" || name === "SET TBLPROPERTIES";
  }

  /** Whether the table existed when the transaction began. */
  get exists(): boolean {
    return this.#state !== undefined;
  }

  /** The table when the transaction began, or undefined if it did not exist. */
  get state(): TableState | undefined {
    return this.#state;
  }

  /** Reads the log, once. Resolves with false if the save has nothing to do, because of its mode or its batch. */
  begin(): Promise<boolean> {
    this.#begun ??= this.#begin();
    return this.#begun;
  }

  async #begin(): Promise<boolean> {
    const table = this.#table;
    const { name } = this.#operation;
    const ofSave = this.#change === "keep" ? "metadata" : "files";
    const detail = name === "WRITE" || name === "SET TBLPROPERTIES" ? ofSave : "statistics";
    const listed = await listLogOfTarget(table, detail, name === "WRITE" || name === "MERGE");
    if (listed === undefined) return true;
    if (this.#mustBeNew() && this.#options.mode !== "ignore") throw this.#exists();
    const state = await readLatestState(table, detail, listed);
    this.#state = state;
    if (this.#mustBeNew()) return false;
    requireWritable(table.path, state, this.#change);
    const { partitionBy } = this.#options;
    const names = state.partitionColumns.map(({ name }) => name);
    if (
      partitionBy.length > 0 &&
      !this.#setsMetadata &&
      (partitionBy.length !== names.length || !partitionBy.every((name, at) => isSameName(name, names[at]!)))
    )
      throw this.#invalid(
        `partitionBy is ${JSON.stringify(partitionBy)}, but ${table.path} is ` +
          `${names.length === 0 ? "not partitioned" : `partitioned by ${JSON.stringify(names)}`}. ` +
          "Leave out partitionBy to keep the table's partitioning",
      );
    return !this.#hasBatch(state);
  }

  /** The version that the transaction starts from, with statistics, and with the columns that `layoutFor` has added. */
  async snapshot(): Promise<DeltaSnapshot> {
    await this.begin();
    this.layoutFor([]);
    const { version = -1, files = new FileList(this.#table.path) } = this.#state ?? {};
    return snapshotOf(this.#table, { ...this.#planned!.definition, version, files }, { withStatistics: true });
  }

  /** Whether any of these listings is a read of this table. */
  async isReadBy(listings: readonly InputListing[]): Promise<boolean> {
    return (await readsOfTable(this.#table.path, listings)).length > 0;
  }

  /**
   * Decides the table's columns, given the fields of the rows. The name of a primitive type that Delta lacks may be any
   * other text, which an error then shows. A later call starts from the columns of the earlier one.
   */
  layoutFor(fields: readonly TableField[]): DeltaFileLayout {
    const [method, { path }] = [this.#call.site.operator, this.#table];
    const { partitionBy, mergeSchema = false, overwriteSchema } = this.#options;
    const known = this.#planned?.definition ?? this.#state;
    if (known === undefined) return this.#plan(createTable(method, path, fields, partitionBy));
    if (overwriteSchema === true && known === this.#state)
      return this.#plan(withOtherColumns(method, path, known, fields, partitionBy));
    return this.#plan(withNewFields(method, path, known, fields, mergeSchema));
  }

  #plan(definition: TableDefinition): DeltaFileLayout {
    const method = this.#call.site.operator;
    const { mode, replaceWhere } = this.#options;
    const { columns, partitionColumns } = definition;
    if (mode === "overwritePartitions" && partitionColumns.length === 0)
      throw this.#invalid('the mode "overwritePartitions" needs partitionBy, or a table that is partitioned');
    const stored = columns.filter((column) => !partitionColumns.includes(column));
    const allowed = parseSelection(`${method}: replaceWhere`, replaceWhere, partitionColumns, "INVALID_DATA");
    const layout = { stored, partitionColumns, indexed: indexedFields(definition, stored), allowed };
    this.#planned = { definition, layout };
    return layout;
  }

  /** Makes the commit remove files of `snapshot`, which were chosen by reading `listings`. */
  replace(files: readonly DataFile[], listings: readonly InputListing[]): void {
    this.#replaced = files;
    this.#listings = listings;
  }

  /**
   * Saves an RDD, and commits the files that `write` returns. It submits the job at once, so that captured variables are
   * read now. `prepare` may call `layoutFor`.
   */
  async write<T, Prepared = undefined>(
    rdd: RDD<T>,
    write: (batches: AsyncIterable<Batch<T>>, output: TaskOutput, prepared: Prepared) => Promise<WrittenDeltaFile[]>,
    prepare?: (planner: Planner) => Promise<Prepared>,
  ): Promise<DeltaCommit> {
    const { site, signal } = this.#call;
    const begin = async () => {
      if (!(await this.begin())) throw this.#exists();
    };
    const commit = (files: readonly { name: string; bytes: number }[], results: unknown[]) => {
      const nameToFile = new Map((results as WrittenDeltaFile[][]).flat().map((file) => [file.name, file]));
      const added = files.map(({ name, bytes }) => ({ ...nameToFile.get(name)!, name, bytes }));
      // The rewrite of an upsert or a delete reads only what the search for its files has read.
      return this.#commit(added, this.#operation.name === "WRITE" ? listingsOfRdd(rdd) : this.#listings);
    };
    try {
      const options = { name: site.operator, signal, prepare, log: { begin, commit } };
      await saveFiles(rdd, this.#table.path, write, options);
    } catch (error) {
      if (this.#options.mode !== "ignore" || !VolleyError.is(error, "OUTPUT_EXISTS")) throw error;
      // The table may have been created while the tasks ran. A directory without a log is an error in every mode.
      const listed = this.exists ? undefined : await listLogOfTarget(this.#table, "metadata", true);
      if (listed !== undefined) this.#state = await readLatestState(this.#table, "metadata", listed);
      if (!this.exists) throw error;
    }
    return this.#finish();
  }

  /** Commits without new files. If nothing changes, it returns the current version. */
  async commit(): Promise<DeltaCommit> {
    const isRedefined = this.#planned !== undefined && this.#planned.definition !== this.#state;
    if (this.#replaced.length > 0 || isRedefined) {
      this.layoutFor([]);
      await this.#commit([], this.#listings);
    }
    return this.#finish();
  }

  /** Commits other metadata and, for a restore, adds and removes files that exist already. */
  async redefine(
    definition: TableDefinition,
    adds: readonly FileAction[] = [],
    removed: readonly FileAction[] = [],
  ): Promise<DeltaCommit> {
    const { path } = this.#table;
    requireWritable(path, definition, this.#change);
    this.#plan(definition);
    // A restore decides all rows, so it cannot follow any change of them.
    const replacesAll = this.#change === "overwrite";
    const footprint: Footprint = {
      path,
      partitionColumns: definition.partitionColumns,
      reads: [],
      removed: new Set(replacesAll ? this.#state?.files.all().keys() : []),
      replaces: () => replacesAll,
      precedesBlindAppends: false,
    };
    if (adds.length > 0 || removed.length > 0 || this.#hasOtherMetadata(this.#state))
      await this.#commitActions(footprint, adds, removed, { rowCount: 0, reads: [] });
    return this.#finish();
  }

  async #finish(): Promise<DeltaCommit> {
    if (this.#committed === undefined) return { version: this.#state?.version ?? -1 };
    const { version, definition } = this.#committed;
    await checkpointIfDue(this.#table, definition, version);
    return { version };
  }

  async #commit(files: readonly NewFile[], listings: readonly InputListing[]): Promise<void> {
    const { path } = this.#table;
    const { definition } = this.#planned!;
    const replaces = this.#replacedPartitions(files);
    const removed = this.#removedFiles(replaces);
    const reads = await readsOfTable(path, listings);
    const footprint: Footprint = {
      path,
      partitionColumns: definition.partitionColumns,
      // An append loses no rows, whatever it has read, and a compaction depends only on the files that it removes.
      reads: this.#change === "keep" ? [] : reads,
      removed: new Set(removed.keys()),
      replaces,
      precedesBlindAppends:
        this.#operation.name === "DELETE" &&
        propertyOf(definition, "delta.isolationLevel")?.toLowerCase() !== "serializable",
    };
    await this.#checkEarlierCommits(footprint);
    if (this.#options.mode === "overwritePartitions") this.#warnOfKeptPartitions(files, footprint);
    if (files.length === 0 && removed.size === 0 && definition === this.#state) return;
    if (this.#operation.name === "OPTIMIZE") this.#requireSameRowCount(files);

    const adds = this.#addActions(files, [...removed.values()]);
    const rowCount = files.reduce((sum, file) => sum + file.rowCount, 0);
    await this.#commitActions(footprint, adds, [...removed.values()], { rowCount, reads });
  }

  async #commitActions(
    footprint: Footprint,
    adds: readonly FileAction[],
    removed: readonly FileAction[],
    { rowCount, reads }: { readonly rowCount: number; readonly reads: readonly DeltaRead[] },
  ): Promise<void> {
    const { definition } = this.#planned!;
    const dataChange = this.#operation.name !== "OPTIMIZE";
    const operationMetrics = {
      numAddedFiles: String(adds.length),
      numRemovedFiles: String(removed.length),
      numOutputRows: String(rowCount),
    };
    const version = await this.#createCommit(footprint, async (current, previous) => {
      const timestamp = Date.now();
      const batch = this.#batch;
      return [
        {
          commitInfo: {
            ...(await this.#commitTime(current, previous, timestamp)),
            ...this.#commitInfo(timestamp, operationMetrics, reads),
          },
        },
        ...(current === undefined ? [{ protocol: definition.protocol }] : []),
        ...(this.#hasOtherMetadata(current) ? [{ metaData: definition.metadata }] : []),
        ...(batch ? [{ txn: { appId: batch.queryId, version: batch.batchId, lastUpdated: batch.batchTimeMs } }] : []),
        ...removed.map((add) => ({ remove: removeAction(add, timestamp, dataChange) })),
        ...adds.map((add) => ({ add: { ...add, dataChange } })),
      ];
    });
    this.#committed = { version, definition };
    recordOwnCommit(reads, version, adds);
    this.#call.onCommit?.(adds);
  }

  /** Whether the commit must have the planned metadata, if it follows `current`. */
  #hasOtherMetadata(current: TableDefinition | undefined): boolean {
    const { definition } = this.#planned!;
    if (current === undefined) return true;
    if (!this.#setsMetadata) return !hasSameLayout(current, definition);
    return !isDeepStrictEqual(current.metadata, definition.metadata);
  }

  /** Returns the version of the commit. `actionsAfter` receives the table as of the version before it, if there is one. */
  async #createCommit(
    footprint: Footprint,
    actionsAfter: (current: TableDefinition | undefined, previous: number) => Promise<Action[]>,
  ): Promise<number> {
    const { context, path } = this.#table;
    const directory = fileSystem(context).directory(path);
    let current: TableDefinition | undefined = this.#state;
    let version = (this.#state?.version ?? -1) + 1;
    // A version is also free if the table was replaced, or if its commit has expired. The one before it is then gone too.
    let anchor: InputFile | undefined = this.#state?.anchor;
    for (let failures = 0; failures < FREE_VERSION_ATTEMPTS; ) {
      const winner = await readCommit(this.#table, version);
      if (winner?.some(({ commitInfo }) => commitInfo?.["txnId"] === this.#id)) return version;
      if (winner !== undefined) {
        current = this.#definitionAfter(current, version, winner);
        const problem = await fileConflict(footprint, version, winner);
        if (problem !== undefined) throw conflictError(path, version, winner, problem);
        const passed = `${path}/${logName(version)}`;
        anchor = (await findLogFile(this.#table, passed)) ?? { path: passed, size: 0 };
        version++;
        failures = 0;
        continue;
      }
      if (anchor !== undefined && !(await isUnchanged(this.#table, anchor))) {
        if (failures > 0) throw this.#unknownOutcome(version, LOG_IS_GONE);
        throw conflictError(
          path,
          version - 1,
          [],
          "is no longer in the log: it has expired, or the table was replaced",
        );
      }
      if (failures++ > 0) await delay(FREE_VERSION_DELAY_MS * Math.random());
      const lines = (await actionsAfter(current, version - 1)).map((action) => `${JSON.stringify(action)}\n`);
      const { site, signal } = this.#call;
      // After an attempt whose outcome is not known yet, the files must stay.
      if (signal?.aborted && failures === 1)
        throw new VolleyError("CANCELLED", `${site.operator} was cancelled`, { cause: signal.reason });
      const isCreated = await directory
        .create(logName(version), Buffer.from(lines.join("")))
        .catch((cause: unknown) => Promise.reject(this.#unknownOutcome(version, (cause as Error).message, cause)));
      if (!isCreated) continue;
      // The writer may have been paused just before its request. A failed lookup says nothing against the commit.
      const follows = anchor === undefined || (await isUnchanged(this.#table, anchor).catch(() => true));
      if (!follows) throw this.#unknownOutcome(version, LOG_IS_GONE);
      return version;
    }
    throw new VolleyError("OUTPUT_FAILED", `cannot create ${path}/${logName(version)}, although it does not exist`);
  }

  #unknownOutcome(version: number, problem: string, cause?: unknown): VolleyError {
    const code = VolleyError.is(cause, "UNAUTHORIZED") ? "UNAUTHORIZED" : "OUTPUT_FAILED";
    const message = `${problem}. Version ${version} may or may not have been committed: see the table's history`;
    return new VolleyError(code, message, { cause, details: { path: this.#table.path } });
  }

  /** Returns the table after another writer's commit. Throws TABLE_CONFLICT if this transaction cannot follow it. */
  #definitionAfter(current: TableDefinition | undefined, version: number, winner: readonly Action[]): TableDefinition {
    const { path } = this.#table;
    const { definition } = this.#planned!;
    const conflict = (problem: string) => conflictError(path, version, winner, problem);
    if (this.#mustBeNew()) throw this.#exists();
    if (winner.some(({ txn }) => txn !== undefined && txn.appId === this.#batch?.queryId))
      throw conflict("has a batch of this streaming query, which must be running twice");
    const protocol = winner.findLast((action) => action.protocol)?.protocol;
    const metadata = winner.findLast((action) => action.metaData)?.metaData;
    if (
      current !== undefined &&
      protocol !== undefined &&
      JSON.stringify(protocol) !== JSON.stringify(current.protocol)
    )
      throw conflict("changed the table's protocol");
    if (current !== undefined && metadata === undefined) return current;
    if (current !== undefined && this.#setsMetadata) throw conflict("changed the table's schema or properties");
    // An upsert has not searched the rows of the table that the other writer has created.
    if (current === undefined && this.#change === "rewrite") throw conflict("created the table");
    const newProtocol = protocol ?? current?.protocol;
    if (newProtocol === undefined || metadata === undefined) throw conflict("created the table");
    requireReadable(path, newProtocol);
    // Two writers may create the same table or add the same column, and a change of properties leaves the files valid.
    const next = defineTable(path, newProtocol, metadata);
    if (!hasSameLayout(next, definition))
      throw conflict(current === undefined ? "created the table with other columns" : "changed the table's schema");
    requireWritable(path, next, this.#change);
    return next;
  }

  /** The job may have read the table before the transaction began, and must not undo the commits in between. */
  async #checkEarlierCommits(footprint: Footprint): Promise<void> {
    const { path, reads } = footprint;
    const state = this.#state;
    if (state === undefined || reads.length === 0) return;
    if (reads.some(({ tableId }) => tableId !== state.metadata.id))
      throw conflictError(
        path,
        state.version,
        [],
        "belongs to a new table, which has replaced the one that this job read",
      );
    // The files that the commit removes are those of the later version.
    const earlier: Footprint = { ...footprint, removed: new Set() };
    for (let version = Math.min(...reads.map((read) => read.version)) + 1; version <= state.version; version++) {
      if (reads.every((read) => read.version >= version || isOwnCommit(read, version))) continue;
      const actions = await readCommit(this.#table, version);
      const problem =
        actions === undefined
          ? "came after the version that this job read, and is no longer in the log"
          : actions.some(({ metaData }) => metaData)
            ? "changed the table's schema or properties after this job had read it"
            : await fileConflict(earlier, version, actions);
      if (problem !== undefined) throw conflictError(path, version, actions ?? [], problem);
    }
  }

  /** Returns the test of whether the save replaces the partition of a file in the log. */
  #replacedPartitions(files: readonly NewFile[]): Footprint["replaces"] {
    if (this.#change !== "overwrite") return () => false;
    if (this.#options.overwriteSchema === true) return () => true;
    const { path } = this.#table;
    const { partitionColumns: columns, allowed } = this.#planned!.layout;
    if (this.#options.mode === "overwrite")
      return (file) =>
        selectsLogged(
          path,
          columns,
          allowed,
          decoding(path, () => loggedValues(columns, file)),
        );
    const written = new Set(files.map(({ partitionValues }) => JSON.stringify(partitionValues)));
    return (file) => written.has(this.#partitionKey(file));
  }

  /** A partition whose rows a filter has all removed keeps them, which its user may not expect. */
  #warnOfKeptPartitions(files: readonly NewFile[], { path, partitionColumns, reads, replaces }: Footprint): void {
    const wasRead = (add: FileAction) => reads.some((read) => read.scanned.has(resolveUri(read.path, add.path)));
    const nameOf = (add: FileAction) =>
      loggedValues(partitionColumns, add)
        .map((text, index) => `${partitionColumns[index]!.name}=${text}`)
        .join("/");
    const current = [...(this.#state?.files.all().values() ?? [])];
    const kept = [...new Set(current.filter((add) => wasRead(add) && !replaces(add)).map(nameOf))].sort();
    if (kept.length === 0 && files.length > 0) return;
    const more = kept.length > NAMED_PARTITIONS_MAX ? ` and ${kept.length - NAMED_PARTITIONS_MAX} more` : "";
    const what = kept.length === 0 ? "all partitions" : kept.slice(0, NAMED_PARTITIONS_MAX).join(", ") + more;
    const message = `overwritePartitions kept the old rows of ${what} in ${path}, because it saved no rows to them. To empty a partition, use replaceWhere`;
    postEvent(this.#table.context, { kind: "log", level: "warn", message });
  }

  #partitionKey(file: FileAction): string {
    const { path } = this.#table;
    const columns = this.#planned!.layout.partitionColumns;
    const strings = decoding(path, () => loggedValues(columns, file));
    return JSON.stringify(strings.map((text, index) => canonicalLogged(path, columns[index]!, text)));
  }

  /** Returns the `add` actions of the files to remove, by absolute path. */
  #removedFiles(replaces: Footprint["replaces"]): Map<string, FileAction> {
    const current = this.#state?.files ?? new FileList(this.#table.path);
    const removed = new Map(this.#change === "overwrite" ? [...current.all()].filter(([, add]) => replaces(add)) : []);
    for (const file of this.#replaced) {
      const add = current.get(file.path);
      if (add === undefined) throw new VolleyError("FILE_UNSUPPORTED", `cannot find the log's entry of ${file.path}`);
      removed.set(file.path, add);
    }
    return removed;
  }

  #addActions(files: readonly NewFile[], removed: readonly FileAction[]): FileAction[] {
    const { layout } = this.#planned!;
    // Rewritten rows keep the spelling of their partition, because other engines read a timestamp without a zone in theirs.
    const rewritten = this.#change === "overwrite" ? [] : removed;
    const keyToSpelling = new Map(rewritten.map((add) => [this.#partitionKey(add), add.partitionValues]));
    return files.map((file) => ({
      path: file.name.split("/").map(encodeURIComponent).join("/").replaceAll("%3D", "="),
      partitionValues:
        keyToSpelling.get(JSON.stringify(file.partitionValues)) ??
        Object.fromEntries(
          layout.partitionColumns.map(({ physicalName }, at) => [physicalName, file.partitionValues[at]!]),
        ),
      size: file.bytes,
      modificationTime: Date.now(),
      stats: statisticsJson(layout, file),
    }));
  }

  #requireSameRowCount(files: readonly NewFile[]): void {
    const sum = (counted: readonly { rowCount?: number | undefined }[]) =>
      counted.reduce((total, { rowCount = Number.NaN }) => total + rowCount, 0);
    const [before, after] = [sum(this.#replaced), sum(files)];
    if (Number.isNaN(before) || before === after) return;
    const problem = `the files to compact have ${after} rows, but the log of ${this.#table.path} says ${before}`;
    throw new VolleyError("INVALID_DATA", `${this.#call.site.operator}: ${problem}. Nothing was changed`);
  }

  /** See "In-Commit Timestamps". They must increase, whatever the clocks of the writers say. */
  async #commitTime(current: TableDefinition | undefined, previous: number, nowMs: number) {
    const hasFeature = current?.protocol.writerFeatures?.includes("inCommitTimestamp") === true;
    if (!hasFeature || !isEnabled(current, "delta.enableInCommitTimestamps")) return {};
    const lastMs = (await readCommit(this.#table, previous))?.[0]?.commitInfo?.["inCommitTimestamp"];
    return { inCommitTimestamp: Math.max(nowMs, typeof lastMs === "number" ? lastMs + 1 : 0) };
  }

  #commitInfo(timestamp: number, operationMetrics: Readonly<Record<string, string>>, reads: readonly DeltaRead[]) {
    const operation = this.#operation;
    const isSave = operation.name === "WRITE";
    return {
      timestamp,
      operation: isSave && this.#batch !== undefined ? "STREAMING UPDATE" : operation.name,
      operationParameters: isSave ? this.#saveParameters() : operation.parameters,
      readVersion: this.#state?.version,
      isBlindAppend: isSave && this.#change === "keep" && reads.length === 0,
      operationMetrics,
      engineInfo: "Volley",
      txnId: this.#id,
    };
  }

  /** They have Spark's names. */
  #saveParameters(): Record<string, string> {
    const batch = this.#batch;
    const outputMode = this.#change === "keep" ? "Append" : "Complete";
    if (batch !== undefined) return { outputMode, queryId: batch.queryId, epochId: String(batch.batchId) };
    const { mode = "errorIfExists", replaceWhere } = this.#options;
    const { partitionColumns, allowed } = this.#planned!.layout;
    const selected = partitionColumns.flatMap(({ name }, index) => (allowed[index] ? [[name, allowed[index]]] : []));
    return {
      mode: this.#change === "overwrite" ? "Overwrite" : mode.replace(/^./, (first) => first.toUpperCase()),
      partitionBy: JSON.stringify(partitionColumns.map(({ name }) => name)),
      ...(replaceWhere && { replaceWhere: JSON.stringify(Object.fromEntries(selected)) }),
    };
  }

  /** A restored checkpoint divides the input into other batches, so skipping those in the log would lose or repeat rows. */
  #hasBatch({ txns }: TableState): boolean {
    const batch = this.#batch;
    const last = batch && txns.get(batch.queryId);
    if (batch === undefined || last === undefined || last.version < batch.batchId) return false;
    if (last.version === batch.batchId && (last.lastUpdated ?? batch.batchTimeMs) === batch.batchTimeMs) return true;
    throw new VolleyError(
      "OUTPUT_EXISTS",
      `${this.#table.path} has batches of this query, up to ${last.version}, that its checkpoint does not record, as after ` +
        "a restore from a backup. Continue with the newer checkpoint, or write to another table",
    );
  }

  #mustBeNew(): boolean {
    const { mode = "errorIfExists" } = this.#options;
    return this.#operation.name === "WRITE" && (mode === "errorIfExists" || mode === "ignore");
  }

  #exists(): VolleyError {
    const { path } = this.#table;
    const message = `the Delta table ${path} already exists. Pass the mode "append" or "overwrite" to change it`;
    return new VolleyError("OUTPUT_EXISTS", message, { details: { path } });
  }

  #invalid(problem: string): VolleyError {
    return new VolleyError("INVALID_ARGUMENT", `${this.#call.site.operator}: ${problem}`);
  }
}

/** The path and the deletion vector must be exactly those of the `add` action, or readers would keep the file. */
function removeAction(add: FileAction, deletionTimestamp: number, dataChange: boolean): FileAction {
  const { path, partitionValues = {}, size, tags, deletionVector } = add;
  const extendedFileMetadata = size !== undefined;
  return { path, deletionTimestamp, dataChange, extendedFileMetadata, partitionValues, size, tags, deletionVector };
}
