/** Lists the commits that a table's log still has. See "Commit Provenance Information" in Delta's PROTOCOL.md. */

import type { DeltaHistoryEntry } from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import { isRecord } from "volley/schema";
import { type Action, readLines } from "./log-actions.js";
import { COMMIT, findLogSegment } from "./log-segment.js";
import { accessOf, describeTableFiles, LOG_DIRECTORY, listLog, readLogFiles, type TableAccess } from "./table-log.js";
import { listRecentLog } from "./table-state.js";
import type { DeltaCall } from "./transaction-types.js";

/** Returns the commits that the log still has, the latest first. */
export async function deltaHistory(call: DeltaCall, limit: number | undefined): Promise<DeltaHistoryEntry[]> {
  return (await deltaCommitInfos(call, limit)).map(({ version, timestamp, info }) => {
    const { operation, operationParameters, operationMetrics, engineInfo } = info;
    return {
      version,
      timestamp,
      operation: typeof operation === "string" ? operation : null,
      operationParameters: isRecord(operationParameters) ? operationParameters : {},
      operationMetrics: isRecord(operationMetrics) ? operationMetrics : {},
      engineInfo: typeof engineInfo === "string" ? engineInfo : null,
    };
  });
}

/** Like `deltaHistory`, with each `commitInfo` action as its writer has recorded it. */
export async function deltaCommitInfos(
  call: DeltaCall,
  limit: number | undefined,
): Promise<{ version: number; timestamp: Date; info: Readonly<Record<string, unknown>> }[]> {
  const table = accessOf(call);
  const files = fileSystem(table.context);
  const log = files.directory(`${table.path}/${LOG_DIRECTORY}`);
  const listed = limit === undefined ? await files.listTableFiles(log) : await lastCommits(table, limit);
  listed.sort((a, b) => (a.name < b.name ? -1 : 1));
  const commits = listed.filter(({ name }) => COMMIT.test(name));
  const names = listed.map(({ name }) => name);
  const version =
    limit === undefined
      ? findLogSegment(table.path, names, undefined).version
      : Number.parseInt(names.at(-1) ?? "0", 10);
  const sizes = new Map(commits.map(({ name, size }) => [`${log.path}/${name}`, size]));
  const described = await describeTableFiles(table, version, [...sizes.keys()], sizes);
  const infos = await readLogFiles(table, [...described.values()], readCommitInfos);
  let fileMs = Number.NEGATIVE_INFINITY;
  const entries = commits.map(({ name, modifiedMs }, index) => {
    const info = infos[index]!;
    const { inCommitTimestamp } = info;
    // As in `versionAt`, a commit is never earlier than the one before it.
    fileMs = Math.max(fileMs + 1, Math.floor(modifiedMs));
    return {
      version: Number.parseInt(name, 10),
      timestamp: new Date(typeof inCommitTimestamp === "number" ? inCommitTimestamp : fileMs),
      info,
    };
  });
  return entries.reverse();
}

/** Looks up only the files of the last commits. */
async function lastCommits(table: TableAccess, limit: number) {
  const recent = await listRecentLog(table, "metadata");
  const { version } = findLogSegment(table.path, recent, undefined);
  const lastOf = (listed: string[]) => listed.filter((name) => COMMIT.test(name)).slice(-limit);
  const names = lastOf(lastOf(recent).length === limit ? recent : await listLog(table));
  const paths = names.map((name) => `${table.path}/${LOG_DIRECTORY}/${name}`);
  const files = [...(await describeTableFiles(table, version, paths)).values()];
  return files.map(({ size, modifiedMs = 0 }, index) => ({ name: names[index]!, size, modifiedMs }));
}

function readCommitInfos(files: readonly InputFile[]): NonNullable<Action["commitInfo"]>[] {
  return files.map((file) => {
    for (const line of readLines(file, [])) {
      if (isRecord(line) && isRecord(line["commitInfo"])) return line["commitInfo"];
    }
    return {};
  });
}
