/** Writes the state of a version as one Parquet file, so that readers need not replay every commit. See "Checkpoints" in PROTOCOL.md. */

import { createSourceAsync, fileSystem, type InputFile, postEvent } from "volley/extend";
import { parquetWriter } from "../parquet/parquet-writer.js";
import { encodeInMemory } from "../write/part-files.js";
import { type Action, readActions, STATE_COLUMNS } from "./log-actions.js";
import {
  LOG_DIRECTORY,
  listLog,
  logName,
  readTableState,
  resolveUri,
  type TableAccess,
  type TableDefinition,
  vectorId,
} from "./table-log.js";
import { integerProperty, isEnabled, retentionMs } from "./table-properties.js";

const INTERVAL_DEFAULT = 10;

interface CheckpointSpec {
  readonly path: string;
  readonly sources: readonly InputFile[];
  /** The tombstones of files that were removed before this time are left out. */
  readonly expiredMs: number;
}

/** Writes a checkpoint of the version if one is due. The version is already committed, so a failure is only a warning. */
export async function checkpointIfDue(table: TableAccess, definition: TableDefinition, version: number): Promise<void> {
  const interval = integerProperty(definition, "delta.checkpointInterval", INTERVAL_DEFAULT);
  if (version === 0 || version % Math.max(1, interval) !== 0) return;
  try {
    if (
      isEnabled(definition, "delta.checkpoint.writeStatsAsStruct") ||
      !isEnabled(definition, "delta.checkpoint.writeStatsAsJson", true)
    )
      throw new Error(
        "the table's properties ask for statistics as structs, so its checkpoints are left to other engines",
      );
    await writeCheckpoint(table, version);
  } catch (error) {
    const message = `version ${version} of ${table.path} is committed, but has no checkpoint: ${(error as Error).message}`;
    postEvent(table.context, { kind: "log", level: "warn", message });
  }
}

async function writeCheckpoint(table: TableAccess, version: number): Promise<void> {
  const { context, path } = table;
  const state = await readTableState(table, await listLog(table), "metadata", version);
  const expiredMs = Date.now() - (retentionMs(state) ?? Number.POSITIVE_INFINITY);
  const spec: CheckpointSpec = { path, sources: state.sources, expiredMs };
  const [encoded] = await table.collect(() => createSourceAsync(context, [spec], encodeState, { name: "checkpoint" }));
  const { bytes, rows } = encoded!;
  const directory = fileSystem(context).directory(path);
  if (!(await directory.create(logName(version, "checkpoint.parquet"), bytes))) return;
  const last = JSON.stringify({ version, size: rows, sizeInBytes: bytes.length });
  await directory.write(`${LOG_DIRECTORY}/_last_checkpoint`, Buffer.from(last));
}

async function encodeState({ path, sources, expiredMs }: CheckpointSpec) {
  const keyToAction = new Map<string, Action>();
  for (const action of readActions("tombstones", sources)) {
    const { add, remove, txn, domainMetadata: domain, metaData, protocol } = action;
    const file = add ?? remove;
    if (file) {
      // In a checkpoint, no action is a change of data.
      const key = `file ${resolveUri(path, file.path)}\0${vectorId(file)}`;
      keyToAction.set(key, { [add ? "add" : "remove"]: { ...file, dataChange: false } });
    } else if (txn) keyToAction.set(`txn ${txn.appId}`, action);
    else if (domain) keyToAction.set(`domain ${domain.domain}`, action);
    else if (metaData || protocol) keyToAction.set(metaData ? "metaData" : "protocol", action);
  }
  const actions = [...keyToAction.values()].filter(
    ({ remove, domainMetadata }) => !((remove?.deletionTimestamp ?? expiredMs) < expiredMs || domainMetadata?.removed),
  );
  const format = await parquetWriter({ columns: STATE_COLUMNS, partitionBy: [], compression: undefined });
  const file = encodeInMemory(format);
  for (const action of actions) file.add(action);
  return [{ bytes: file.finish(), rows: actions.length }];
}
