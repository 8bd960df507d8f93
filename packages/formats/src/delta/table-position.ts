/** How far a stream or a refresh has read a table, and whether the table still has that history. */

import { createHash } from "node:crypto";
import { readCommit, type TableAccess } from "./table-log.js";

/** A hash of this size is an exact number. */
const HASH_BYTES = 6;
/** Stands for the hash of a commit that has expired, or that was not recorded. */
const UNKNOWN_COMMIT = 0;

export interface TablePosition {
  readonly version: number;
  /** Tells the commit from another one with the same version, which a table gets after a restore from a backup. */
  readonly commit?: number | undefined;
}

export async function positionAt(table: TableAccess, version: number): Promise<TablePosition & { commit: number }> {
  const actions = version < 0 ? undefined : await readCommit(table, version);
  if (actions === undefined) return { version, commit: UNKNOWN_COMMIT };
  // A commit without files is known only by its id and its time.
  const marks = actions.flatMap(({ add, remove, commitInfo }) =>
    commitInfo === undefined ? ((add ?? remove)?.path ?? []) : `${commitInfo["txnId"]} ${commitInfo["timestamp"]}`,
  );
  return { version, commit: hashOf(JSON.stringify(marks)) };
}

/** Whether the commits up to `latestVersion` follow those that were read. */
export async function continuesFrom(table: TableAccess, read: TablePosition, latestVersion: number): Promise<boolean> {
  const { version, commit = UNKNOWN_COMMIT } = read;
  if (version > latestVersion) return false;
  if (commit === UNKNOWN_COMMIT) return true;
  return [commit, UNKNOWN_COMMIT].includes((await positionAt(table, version)).commit);
}

export function hashOf(text: string): number {
  return createHash("sha256").update(text).digest().readUIntBE(0, HASH_BYTES);
}
