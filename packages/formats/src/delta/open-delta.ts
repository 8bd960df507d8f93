/**
 * The first step of a change to a Delta table: it reads the log, and checks that the operation is allowed. The later steps
 * are `planTable` and `commitDelta`. Each takes the immutable result of the one before it.
 */

import { type DeltaCommit, type SaveDeltaOptions, VolleyError } from "volley";
import { postEvent } from "volley/extend";
import { accessOf, type TableAccess } from "./table-log.js";
import { isSameName } from "./table-schema.js";
import { readLatestState, type StateDetail, type TableState } from "./table-state.js";
import { listLogOfTarget } from "./target-directory.js";
import type { DeltaBatch, DeltaCall, DeltaOperation } from "./transaction-types.js";
import { type Change, refuseClustered, requireWritable } from "./writer-features.js";

const CHANGES: Readonly<Record<Exclude<DeltaOperation["name"], "WRITE">, Change>> = {
  MERGE: "rewrite",
  UPDATE: "rewrite",
  DELETE: "rewrite",
  OPTIMIZE: "keep",
  RESTORE: "overwrite",
  REFRESH: "overwrite",
  "SET TBLPROPERTIES": "keep",
  "ADD COLUMNS": "keep",
  "ADD CONSTRAINT": "keep",
  "DROP CONSTRAINT": "keep",
  // As in Spark, a table that only accepts appends can be dropped.
  "DROP TABLE": "keep",
};

/** The operations that change only the metadata, whatever the rows are. */
const OF_METADATA: readonly DeltaOperation["name"][] = ["SET TBLPROPERTIES", "ADD COLUMNS", "DROP CONSTRAINT"];
/** The operations that set the metadata, and decide or check all rows. They cannot follow a commit that adds any. */
export const OF_ALL_ROWS: readonly DeltaOperation["name"][] = ["RESTORE", "ADD CONSTRAINT", "DROP TABLE"];

/** A table as one operation has found it. */
export interface DeltaTarget {
  readonly call: DeltaCall;
  readonly table: TableAccess;
  readonly operation: DeltaOperation;
  readonly options: SaveDeltaOptions & { readonly partitionBy: readonly string[] };
  readonly change: Change;
  /** Whether the commit sets the metadata as a whole, so that it cannot follow another change of it. */
  readonly setsMetadata: boolean;
  readonly mustBeNew: boolean;
  /** Undefined if the table does not exist. */
  readonly state: TableState | undefined;
  /** Whether the operation has nothing to do, because of its mode or because the table has its batch or key. */
  readonly isDone: boolean;
}

export async function openDelta(call: DeltaCall, operation: DeltaOperation): Promise<DeltaTarget> {
  const { name, batch } = operation;
  const target = targetOf(call, operation);
  const { table, options, mustBeNew } = target;
  const detail = detailOf(target);
  const listed = await listLogOfTarget(table, detail, ["WRITE", "MERGE", "REFRESH"].includes(name));
  if (listed === undefined) {
    batch?.checkLastBatch?.(-1);
    return { ...target, state: undefined, isDone: false };
  }
  const { idempotencyKey: key } = options;
  const refusesExisting = mustBeNew && options.mode !== "ignore";
  // With a key, this may repeat the save that has created the table, which only the log can tell.
  if (refusesExisting && key === undefined) throw tableExists(table.path);
  const state = await readLatestState(table, detail, listed);
  if (key !== undefined && state.txns.has(key)) {
    const message = `${call.site} saves nothing, because ${table.path} already has the idempotencyKey ${JSON.stringify(key)}. If these are new or corrected rows, give them another key`;
    postEvent(call.context, { kind: "warning", code: "SAVE_SKIPPED", message });
    return { ...target, state, isDone: true };
  }
  if (refusesExisting) throw tableExists(table.path);
  if (mustBeNew) return { ...target, state, isDone: true };
  checkExistingTable(target, state);
  return { ...target, state, isDone: batch !== undefined && hasBatch(table.path, state, batch) };
}

/** What is known of an operation before its table is read. */
type UnreadTarget = Omit<DeltaTarget, "state" | "isDone">;

function targetOf(call: DeltaCall, operation: DeltaOperation): UnreadTarget {
  const { name } = operation;
  const given: SaveDeltaOptions = operation.options ?? {};
  const options = { ...given, partitionBy: [given.partitionBy ?? []].flat() };
  const { mode = "errorIfExists", replaceWhere, overwriteSchema = false } = options;
  if (replaceWhere !== undefined && mode !== "overwrite")
    throw invalidOperation(call, 'replaceWhere needs the mode "overwrite"');
  if (overwriteSchema && (mode !== "overwrite" || replaceWhere !== undefined))
    throw invalidOperation(
      call,
      'overwriteSchema needs the mode "overwrite" without replaceWhere, because it replaces all rows',
    );
  const change = changeOf(operation, mode);
  const setsMetadata = overwriteSchema || OF_ALL_ROWS.includes(name) || OF_METADATA.includes(name);
  const mustBeNew = name === "WRITE" && (mode === "errorIfExists" || mode === "ignore");
  return { call, table: accessOf(call), operation, options, change, setsMetadata, mustBeNew };
}

function changeOf(operation: DeltaOperation, mode: SaveDeltaOptions["mode"]): Change {
  if (operation.name === "WRITE") return mode === "overwrite" || mode === "overwritePartitions" ? "overwrite" : "keep";
  return operation.name === "MERGE" && operation.onlyInserts ? "insert" : CHANGES[operation.name];
}

/** Says how much of the log is needed: an append reads no list of files, and an overwrite no statistics of them. */
function detailOf({ operation: { name }, change }: UnreadTarget): StateDetail {
  if (name !== "WRITE" && !OF_METADATA.includes(name)) return "statistics";
  return change === "keep" ? "metadata" : "files";
}

function checkExistingTable(target: UnreadTarget, state: TableState): void {
  const { call, table, operation, options, change, setsMetadata } = target;
  requireWritable(table.path, state, change);
  if (operation.name === "OPTIMIZE") refuseClustered(table.path, state, "compact its files");
  if (options.overwriteSchema) refuseClustered(table.path, state, "replace its columns");
  const { batch } = operation;
  batch?.checkLastBatch?.(Number(state.txns.get(batch.queryId)?.version ?? -1));
  const { partitionBy } = options;
  const names = state.partitionColumns.map(({ name }) => name);
  const isSame = partitionBy.length === names.length && partitionBy.every((name, at) => isSameName(name, names[at]!));
  if (partitionBy.length === 0 || setsMetadata || isSame) return;
  throw invalidOperation(
    call,
    `partitionBy is ${JSON.stringify(partitionBy)}, but ${table.path} is ` +
      `${names.length === 0 ? "not partitioned" : `partitioned by ${JSON.stringify(names)}`}. ` +
      "Leave out partitionBy to keep the table's partitioning",
  );
}

/** Returns the state for an operation that creates no table. Throws FILE_NOT_FOUND if there is none. */
export function existingState({ state, table: { path } }: DeltaTarget): TableState {
  if (state !== undefined) return state;
  throw new VolleyError("FILE_NOT_FOUND", `there is no Delta table at ${path}. Create it first`, { details: { path } });
}

/** The result of an operation that makes no commit. */
export function currentVersion({ state }: DeltaTarget): DeltaCommit {
  return { version: state?.version ?? -1 };
}

/** A restored checkpoint divides the input into other batches, so skipping those in the log would lose or repeat rows. */
function hasBatch(path: string, { txns }: TableState, batch: DeltaBatch): boolean {
  const last = txns.get(batch.queryId);
  if (last === undefined || last.version < batch.batchId) return false;
  if (last.version === batch.batchId && (last.lastUpdated ?? batch.batchTimeMs) === batch.batchTimeMs) return true;
  throw new VolleyError(
    "OUTPUT_EXISTS",
    `${path} has batches of this query, up to ${last.version}, that its checkpoint does not record, as after ` +
      "a restore from a backup. Continue with the newer checkpoint, or write to another table",
  );
}

export function tableExists(path: string): VolleyError {
  const message = `the Delta table ${path} already exists. Pass the mode "append" or "overwrite" to change it`;
  return new VolleyError("OUTPUT_EXISTS", message, { details: { path } });
}

export function invalidOperation({ site }: DeltaCall, problem: string): VolleyError {
  return new VolleyError("INVALID_ARGUMENT", `${site.operator}: ${problem}`);
}
