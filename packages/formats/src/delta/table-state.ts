/**
 * The state of a table's version. A context keeps the latest state of the tables that it has used, and applies only newer
 * commits to it, so that the cost of an action does not grow with the age of a table.
 */

import { type VolleyContext, VolleyError } from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import { FileList, listOfAdds } from "./file-list.js";
import { type Action, type LogDetail, readActions, type Txn } from "./log-actions.js";
import { completeCheckpoints, findLogSegment } from "./log-segment.js";
import { requireReadable } from "./protocol.js";
import {
  defineTable,
  describeTableFiles,
  LOG_DIRECTORY,
  lastCheckpoint,
  listLog,
  logName,
  readLogFiles,
  readTableLog,
  type TableAccess,
  type TableDefinition,
} from "./table-log.js";

/** A context keeps this many states, and drops the one that it has not used for the longest time. */
const KEPT_STATES_MAX = 16;
/** After more commits than this, reading a checkpoint is likely to cost less. */
const APPLIED_COMMITS_MAX = 1000;
/** A state with more unpacked actions than this starts again from a newer checkpoint, so that it does not grow for ever. */
const KEPT_CHANGES_MAX = 5000;

export type StateDetail = Exclude<LogDetail, "tombstones">;

export interface TableState extends TableDefinition {
  readonly version: number;
  /** It is empty at the detail "metadata". */
  readonly files: FileList;
  /** The last batch of each streaming query, by its id. */
  readonly txns: ReadonlyMap<string, Txn>;
  /** The file of the log that has this version. While it is unchanged, the table has not been replaced. */
  readonly anchor: InputFile;
  /** The checkpoint or the first commit from which the state was built. */
  readonly origin: InputFile;
}

const contextToStates = new WeakMap<VolleyContext, Map<string, TableState>>();

function keptStates({ context }: TableAccess): Map<string, TableState> {
  const states = contextToStates.get(context) ?? new Map<string, TableState>();
  contextToStates.set(context, states);
  return states;
}

/** Like `listLog`, but leaves out the old names that reading the latest version does not need. */
export async function listRecentLog(table: TableAccess, detail: StateDetail): Promise<string[]> {
  const last = await lastCheckpoint(table);
  if (last === undefined) return listLog(table);
  const kept = keptStates(table).get(`${detail} ${table.path}`)?.version ?? last.version;
  const first = last.version - kept > APPLIED_COMMITS_MAX ? last.version : Math.min(kept, last.version);
  const files = fileSystem(table.context);
  const log = files.directory(`${table.path}/${LOG_DIRECTORY}`);
  const listed = await files.listAfter(log, String(first).padStart(20, "0"));
  return completeCheckpoints(listed).has(last.version) ? listed : listLog(table);
}

/** Reads the latest version. `listed` is the result of `listRecentLog`. */
export async function readLatestState(
  table: TableAccess,
  detail: StateDetail,
  listed?: readonly string[],
): Promise<TableState> {
  const names = listed ?? (await listRecentLog(table, detail));
  const { version, names: needed } = findLogSegment(table.path, names, undefined);
  const states = keptStates(table);
  const key = `${detail} ${table.path}`;
  let state: TableState;
  try {
    const kept = states.get(key);
    const isUseful = kept && (kept.files.changes.length <= KEPT_CHANGES_MAX || kept.origin.path.endsWith(needed[0]!));
    const advanced = isUseful ? await advance(table, kept, names, version, detail) : undefined;
    state = advanced ?? (await readTableState(table, names, detail, version));
  } catch (error) {
    if (!VolleyError.is(error) || error.code === "CANCELLED") throw error;
    // Another writer may have removed the listed files, which it does only after it has written a newer checkpoint.
    const now = await listLog(table);
    if (now.includes(needed[0]!)) throw error;
    states.delete(key);
    return readLatestState(table, detail, now);
  }
  states.delete(key);
  states.set(key, state);
  for (const oldest of [...states.keys()].slice(0, -KEPT_STATES_MAX)) states.delete(oldest);
  return state;
}

/** Reads a version from its checkpoint. `listed` is the result of `listLog`. */
export async function readTableState(
  table: TableAccess,
  listed: readonly string[],
  detail: StateDetail,
  wanted: number,
): Promise<TableState> {
  const { actions, sources, ...definition } = await readTableLog(table, listed, detail, wanted);
  const origin = sources.find(({ path }) => !path.includes("/_sidecars/")) ?? sources[0]!;
  return { ...definition, ...replay(table, actions), origin, anchor: sources.at(-1)! };
}

/** Applies the commits up to `version`. Returns undefined if the log does not continue that of the state. */
async function advance(
  table: TableAccess,
  state: TableState,
  listed: readonly string[],
  version: number,
  detail: StateDetail,
): Promise<TableState | undefined> {
  const { path } = table;
  const count = version - state.version;
  if (count < 0 || count > APPLIED_COMMITS_MAX) return undefined;
  if (!(await isUnchanged(table, state.anchor)) || !(await isUnchanged(table, state.origin))) return undefined;
  if (count === 0) return state;
  const names = Array.from({ length: count }, (_, index) => logName(state.version + 1 + index));
  const present = new Set(listed);
  if (!names.every((name) => present.has(name.slice(LOG_DIRECTORY.length + 1)))) return undefined;
  const paths = names.map((name) => `${path}/${name}`);
  const commits = [...(await describeTableFiles(table, version, paths)).values()];
  const actions = await readLogFiles<Action>(table, commits, readActions.bind(undefined, detail));
  const protocol = actions.findLast((action) => action.protocol)?.protocol ?? state.protocol;
  requireReadable(path, protocol);
  const metadata = actions.findLast((action) => action.metaData)?.metaData ?? state.metadata;
  const isSame = protocol === state.protocol && metadata === state.metadata;
  const definition = isSame ? state : defineTable(path, protocol, metadata);
  return { ...definition, ...replay(table, actions, state), version, origin: state.origin, anchor: commits.at(-1)! };
}

function replay({ path }: TableAccess, actions: readonly Action[], before?: TableState) {
  const txns = new Map(before?.txns);
  for (const { txn } of actions) {
    if (txn !== undefined) txns.set(txn.appId, txn);
  }
  const files = new FileList(path, actions, before?.files);
  // The partition values of removed files, which the blocks still have, may not fit a later schema.
  const layouts = [before?.metadata, ...actions.map(({ metaData }) => metaData)].flatMap((metadata) =>
    metadata ? JSON.stringify([metadata.schemaString, metadata.partitionColumns]) : [],
  );
  return { txns, files: new Set(layouts).size > 1 ? listOfAdds(path, files.all().values()) : files };
}

/** Returns a file of the log as it is now, or undefined if it does not exist. */
export async function findLogFile({ context, path }: TableAccess, file: string): Promise<InputFile | undefined> {
  try {
    return (await fileSystem(context).describeFiles([file], [path]))[0];
  } catch (error) {
    if (VolleyError.is(error, "FILE_NOT_FOUND")) return undefined;
    throw error;
  }
}

/** Whether the log still has this very file. */
export async function isUnchanged(table: TableAccess, file: InputFile): Promise<boolean> {
  const found = await findLogFile(table, file.path);
  return found !== undefined && found.version === file.version && found.size === file.size;
}
