/**
 * Drops a table. A half-deleted log could read as an older version, so the order matters:
 *
 * 1. A last commit removes all rows, and requires a writer feature that no engine has, so that no commit can follow it.
 * 2. The data files are deleted, by the rules of vacuum.ts.
 * 3. The log is deleted, and that commit last. While it exists, another drop can continue the work. A new table's log
 *    has the same names, so a cloud store deletes only the listed versions, and on a disk one rename takes the whole log away.
 */

import { createHash, randomUUID } from "node:crypto";
import { lstatSync } from "node:fs";
import { mkdir, readdir, rename, rm, rmdir } from "node:fs/promises";
import { VolleyError } from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import { isRemote, type TableFile } from "volley/internal";
import { redefineDelta } from "./commit.js";
import { COMMIT } from "./log-segment.js";
import { existingState, openDelta } from "./open-delta.js";
import { accessOf, LOG_DIRECTORY, listLog, logName, readCommit, readTableLog, type TableAccess } from "./table-log.js";
import { findLogFile, isUnchanged } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";
import { FILES_PER_STEP, isRemovable, ownershipTest } from "./vacuum.js";
import { cannotChange, DROPPED_FEATURE, WRITER_VERSION_MAX } from "./writer-features.js";

/** A drop has no period of retention, so a file that the log lacks is deleted only if an engine has named it. */
const WRITTEN_FILE = /^(part-.*\.parquet|deletion_vector_.*\.bin)$/;

export async function dropDelta(call: DeltaCall): Promise<void> {
  const table = accessOf(call);
  if (!isRemote(table.path) && lstatSync(table.path, { throwIfNoEntry: false })?.isSymbolicLink())
    throw cannotChange(table.path, "it is a symbolic link, so its files are elsewhere. Remove the link instead");
  const latest = Number.parseInt((await listLog(table)).findLast((name) => COMMIT.test(name)) ?? "0", 10);
  const version = (await isDrop(table, latest)) ? latest : await commitDrop(call);
  const last = logName(version);
  const marker = await findLogFile(table, `${table.path}/${last}`);
  if (marker === undefined || !(await isDrop(table, version))) return;

  const files = fileSystem(table.context);
  const directory = files.directory(table.path);
  const listed = (await files.listTableFiles(directory)).filter(isRemovable);
  const log = listed.map(({ name }) => name).filter((name) => name.startsWith(`${LOG_DIRECTORY}/`) && name !== last);
  const data = await dataFiles(table, listed);
  const nameToVersion = new Map(listed.map(({ name, version }) => [name, version])).set(last, marker.version);
  for (const names of isRemote(table.path) ? [data, log, [last]] : [data]) {
    for (let start = 0; start < names.length; start += FILES_PER_STEP) {
      if (call.signal?.aborted)
        throw new VolleyError("CANCELLED", "DROP TABLE was cancelled. Run it again", { cause: call.signal.reason });
      // Another drop may have finished, and the names may now be those of a new table.
      if (!(await isUnchanged(table, marker))) return;
      await files.removeTableFiles(directory, names.slice(start, start + FILES_PER_STEP), nameToVersion);
    }
  }
  if (isRemote(table.path)) return;
  await removeEmptyDirectories(table.path);
  await removeLocalLog(table, marker);
  await removeEmptyDirectories(table.path);
}

/**
 * A new table's log has the same names, so a drop that stalls after its last check must not be able to delete by name. The log
 * moves into a directory that exists only while this table is being dropped. Once another drop has moved it there, or has
 * taken that directory away, a late rename fails.
 */
async function removeLocalLog(table: TableAccess, marker: InputFile): Promise<void> {
  const trash = `${table.path}/.dropped-${createHash("sha256").update(String(marker.version)).digest("hex").slice(0, 16)}`;
  const own = `${trash}-${randomUUID()}`;
  const unlessDone = (cause: NodeJS.ErrnoException) => {
    if (["ENOENT", "ENOTEMPTY", "EEXIST"].includes(cause.code ?? "")) return;
    const details = { path: table.path };
    throw new VolleyError("OUTPUT_FAILED", `cannot remove ${table.path}: ${cause.message}`, { cause, details });
  };
  await mkdir(trash).catch(unlessDone);
  if (await isUnchanged(table, marker))
    await rename(`${table.path}/${LOG_DIRECTORY}`, `${trash}/${LOG_DIRECTORY}`).catch(unlessDone);
  await rename(trash, own).catch(unlessDone);
  await rm(own, { recursive: true, force: true }).catch(unlessDone);
  // Another drop may have removed the directory while it was empty.
  if (await isUnchanged(table, marker)) await removeLocalLog(table, marker);
}

async function isDrop(table: TableAccess, version: number): Promise<boolean> {
  const actions = (await readCommit(table, version)) ?? [];
  return actions.some(({ protocol }) => protocol?.writerFeatures?.includes(DROPPED_FEATURE));
}

async function commitDrop(call: DeltaCall): Promise<number> {
  const target = await openDelta(call, { name: "DROP TABLE", parameters: {} });
  const state = existingState(target);
  const writerFeatures = [...(state.protocol.writerFeatures ?? []), DROPPED_FEATURE];
  const protocol = { ...state.protocol, minWriterVersion: WRITER_VERSION_MAX, writerFeatures };
  return (await redefineDelta(target, { ...state, protocol }, [], [...state.files.all().values()])).version;
}

/** Returns the table's data files and change data, with the checksums that Hadoop keeps beside them. */
async function dataFiles(table: TableAccess, listed: readonly TableFile[]): Promise<string[]> {
  try {
    const log = await readTableLog(table, await listLog(table), "tombstones");
    const mentioned = log.actions.flatMap(({ add, remove }) => add ?? remove ?? []);
    const isOwn = ownershipTest(table.path, log, mentioned, listed, WRITTEN_FILE);
    const names = listed.map(({ name }) => name);
    return names.filter(
      (name) => name.startsWith("_change_data/") || isOwn(name.replace(/(^|\/)\.([^/]+)\.crc$/, "$1$2")),
    );
  } catch (error) {
    // An earlier drop has begun to delete the log, so it has deleted the data.
    if (VolleyError.is(error, "FILE_NOT_FOUND")) return [];
    throw error;
  }
}

/** Spark creates no table where there are directories. Unlike a recursive removal, this cannot delete a new table's files. */
async function removeEmptyDirectories(path: string): Promise<void> {
  try {
    for (const entry of await readdir(path, { withFileTypes: true })) {
      if (entry.isDirectory()) await removeEmptyDirectories(`${path}/${entry.name}`);
    }
    await rmdir(path);
  } catch (cause) {
    const { code = "", message } = cause as NodeJS.ErrnoException;
    if (["ENOENT", "ENOTEMPTY", "EEXIST", "ENOTDIR", "EBUSY"].includes(code)) return;
    throw new VolleyError("OUTPUT_FAILED", `cannot remove ${path}: ${message}`, { cause, details: { path } });
  }
}
