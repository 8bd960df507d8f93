/**
 * Creates the next commit file, which only one writer can do. A writer that loses reads the winner's commit, and tries the
 * next version unless they conflict. See "Optimistic Concurrency Control" in Delta's PROTOCOL.md.
 */

import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { VolleyError } from "volley";
import { fileSystem, type InputFile } from "volley/extend";
import { hasChangeFeed } from "./change-feed.js";
import { commitActions, type FileChanges, txnsOf } from "./commit-actions.js";
import { conflictError, type Footprint, fileConflict, hasSameLayout, isOwnCommit } from "./conflicts.js";
import type { Action } from "./log-actions.js";
import { neededProtocol } from "./metadata-rules.js";
import { type DeltaTarget, tableExists } from "./open-delta.js";
import type { DeltaPlan } from "./plan-table.js";
import { type Protocol, requireReadable } from "./protocol.js";
import { defineTable, logName, readCommit, type TableAccess, type TableDefinition } from "./table-log.js";
import { isEnabled, newConstraint } from "./table-properties.js";
import { findLogFile, isUnchanged } from "./table-state.js";
import { requireWritable } from "./writer-features.js";

/** An object store may reject both of two simultaneous writes, so that a version stays free although creating it failed. */
const FREE_VERSION_ATTEMPTS = 20;
const FREE_VERSION_DELAY_MS = 100;

const LOG_IS_GONE = "the log that the commit continues has been removed meanwhile";

/** Returns the version of the commit. */
export async function createCommit(plan: DeltaPlan, footprint: Footprint, changes: FileChanges): Promise<number> {
  const { call, table, state } = plan.target;
  const { context, path } = table;
  // Identifies the commit, in case its writer is told that it has failed although it has not.
  const txnId = randomUUID();
  const directory = fileSystem(context).directory(path);
  let current: TableDefinition | undefined = state;
  let version = (state?.version ?? -1) + 1;
  // A version is also free if the table was replaced, or if its commit has expired. The one before it is then gone too.
  let anchor: InputFile | undefined = state?.anchor;
  for (let failures = 0; failures < FREE_VERSION_ATTEMPTS;) {
    const winner = await readCommit(table, version);
    if (winner?.some(({ commitInfo }) => commitInfo?.["txnId"] === txnId)) return version;
    if (winner !== undefined) {
      current = definitionAfter(plan, current, version, winner);
      const problem = await fileConflict(footprint, version, winner);
      if (problem !== undefined) throw conflictError(path, version, winner, problem);
      const passed = `${path}/${logName(version)}`;
      anchor = (await findLogFile(table, passed)) ?? { path: passed, size: 0 };
      version++;
      failures = 0;
      continue;
    }
    if (anchor !== undefined && !(await isUnchanged(table, anchor))) {
      if (failures > 0) throw unknownOutcome(path, version, LOG_IS_GONE);
      throw conflictError(path, version - 1, [], "is no longer in the log: it has expired, or the table was replaced");
    }
    if (failures++ > 0) await delay(FREE_VERSION_DELAY_MS * Math.random());
    const timestamp = Date.now();
    const inCommitTimestamp = await commitTime(table, current, version - 1, timestamp);
    const actions = commitActions(plan, changes, { txnId, current, timestamp, inCommitTimestamp });
    const lines = actions.map((action) => `${JSON.stringify(action)}\n`);
    const { site, signal } = call;
    // After an attempt whose outcome is not known yet, the files must stay.
    if (signal?.aborted && failures === 1)
      throw new VolleyError("CANCELLED", `${site.operator} was cancelled`, { cause: signal.reason });
    // The writer may have been paused just before its request. A failed lookup says nothing against the commit.
    const follows = async () => anchor === undefined || isUnchanged(table, anchor).catch(() => true);
    const isCreated = await directory
      .create(logName(version), Buffer.from(lines.join("")))
      .catch(async (cause: unknown) => {
        throw unknownOutcome(path, version, (await follows()) ? (cause as Error).message : LOG_IS_GONE, cause);
      });
    if (!isCreated) continue;
    if (!(await follows())) throw unknownOutcome(path, version, LOG_IS_GONE);
    return version;
  }
  throw new VolleyError("OUTPUT_FAILED", `cannot create ${path}/${logName(version)}, although it does not exist`);
}

function unknownOutcome(path: string, version: number, problem: string, cause?: unknown): VolleyError {
  const code = VolleyError.is(cause, "UNAUTHORIZED") ? "UNAUTHORIZED" : "OUTPUT_FAILED";
  const message = `${problem}. Version ${version} may or may not have been committed: see the table's history`;
  return new VolleyError(code, message, { cause, details: { path } });
}

/** Returns the table after another writer's commit. Throws TABLE_CONFLICT if this transaction cannot follow it. */
function definitionAfter(
  { target, definition }: DeltaPlan,
  current: TableDefinition | undefined,
  version: number,
  winner: readonly Action[],
): TableDefinition {
  const { path } = target.table;
  const conflict = (problem: string) => conflictError(path, version, winner, problem);
  if (target.mustBeNew) throw tableExists(path);
  // A refresh records its own version.
  if (target.operation.name === "REFRESH") throw conflict("was committed during the refresh");
  if (txnsOf(target.operation).some(({ appId }) => winner.some(({ txn }) => txn?.appId === appId)))
    throw conflict("has a batch of this streaming query, which must be running twice");
  const protocol = winner.findLast((action) => action.protocol)?.protocol;
  const metadata = winner.findLast((action) => action.metaData)?.metaData;
  if (current !== undefined && protocol !== undefined && !isSameProtocol(protocol, current))
    throw conflict("changed the table's protocol");
  if (current !== undefined && metadata === undefined) return current;
  if (current !== undefined && target.setsMetadata) throw conflict("changed the table's schema or properties");
  // An upsert has not searched the rows of the table that the other writer has created.
  if (current === undefined && target.change === "rewrite") throw conflict("created the table");
  const newProtocol = protocol ?? current?.protocol;
  if (newProtocol === undefined || metadata === undefined) throw conflict("created the table");
  requireReadable(path, newProtocol);
  // Two writers may create the same table or add the same column, and a change of properties leaves the files valid.
  const next = defineTable(path, newProtocol, metadata);
  if (!hasSameLayout(next, definition))
    throw conflict(current === undefined ? "created the table with other columns" : "changed the table's schema");
  if (newConstraint(next, definition) !== undefined) throw conflict("added a constraint");
  if (target.change === "rewrite" && hasChangeFeed(next) && !hasChangeFeed(definition))
    throw conflict("switched the change data feed on");
  requireWritable(path, next, target.change);
  return next;
}

/** Any writer adds a feature that the table needs and lacks, so that is no conflict. */
function isSameProtocol(protocol: Protocol, table: TableDefinition): boolean {
  return [table.protocol, neededProtocol(table)].some((own) => JSON.stringify(own) === JSON.stringify(protocol));
}

/** The job may have read the table before the transaction began, and must not undo the commits in between. */
export async function checkEarlierCommits({ table, state }: DeltaTarget, footprint: Footprint): Promise<void> {
  const { path, reads } = footprint;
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
    const actions = await readCommit(table, version);
    const problem =
      actions === undefined
        ? "came after the version that this job read, and is no longer in the log"
        : actions.some(({ metaData }) => metaData)
          ? "changed the table's schema or properties after this job had read it"
          : await fileConflict(earlier, version, actions);
    if (problem !== undefined) throw conflictError(path, version, actions ?? [], problem);
  }
}

/** See "In-Commit Timestamps". They must increase, whatever the clocks of the writers say. */
async function commitTime(table: TableAccess, current: TableDefinition | undefined, previous: number, nowMs: number) {
  const hasFeature = current?.protocol.writerFeatures?.includes("inCommitTimestamp") === true;
  if (!hasFeature || !isEnabled(current, "delta.enableInCommitTimestamps")) return undefined;
  const lastMs = (await readCommit(table, previous))?.[0]?.commitInfo?.["inCommitTimestamp"];
  return Math.max(nowMs, typeof lastMs === "number" ? lastMs + 1 : 0);
}
