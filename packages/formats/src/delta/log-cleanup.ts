/** Removes the part of a log that no version within the retention needs. See "Metadata Cleanup" in PROTOCOL.md. */

import { fileSystem } from "volley/extend";
import { completeCheckpoints } from "./log-segment.js";
import { LOG_DIRECTORY, logName, type TableAccess, type TableLog } from "./table-log.js";
import { integerProperty, isEnabled, LOG_RETENTION_PROPERTY, logRetentionMs } from "./table-properties.js";
import { findLogFile } from "./table-state.js";

/** Files are removed in steps of this many, the oldest first, so that what an interruption leaves has few gaps. */
const FILES_PER_STEP = 100;

/**
 * Call it after writing the checkpoint of `latest`. It removes what precedes the last earlier checkpoint that has expired
 * together with its commit. Readers that have listed the log just before the new checkpoint therefore lose no file.
 */
export async function removeExpiredLog(table: TableAccess, latest: TableLog, listed: readonly string[]): Promise<void> {
  if (!isEnabled(latest, "delta.enableExpiredLogCleanup", true)) return;
  const retentionMs = logRetentionMs(latest);
  if (retentionMs === undefined) throw new Error(`${LOG_RETENTION_PROPERTY} is not an interval`);
  const cutoffMs = Date.now() - retentionMs;
  const isYoung = async (name: string) => {
    const file = await findLogFile(table, `${table.path}/${name}`);
    return file !== undefined && (file.modifiedMs ?? Number.POSITIVE_INFINITY) > cutoffMs;
  };
  let firstKept = 0;
  for (const [version, [name]] of completeCheckpoints(listed)) {
    if (version >= latest.version) break;
    if ((await isYoung(`${LOG_DIRECTORY}/${name}`)) || (await isYoung(logName(version)))) break;
    firstKept = version;
  }
  // Under the feature checkpointProtection, the versions before a dropped feature go all at once, the commits first.
  const protectedBefore = integerProperty(latest, "delta.requireCheckpointProtectionBeforeVersion", 0);
  if (firstKept < protectedBefore) return;
  // Besides commits and checkpoints, other engines write checksums and compacted commits, and Hadoop hides its own checksums.
  const expired = listed.filter((name) => Number(/^\.?(\d{20})\./.exec(name)?.[1]) < firstKept);
  if (protectedBefore > 0)
    expired.sort((a, b) => Number(a.includes(".checkpoint.")) - Number(b.includes(".checkpoint.")));
  const files = fileSystem(table.context);
  const log = files.directory(`${table.path}/${LOG_DIRECTORY}`);
  for (let start = 0; start < expired.length; start += FILES_PER_STEP)
    await files.removeTableFiles(log, expired.slice(start, start + FILES_PER_STEP));
}
