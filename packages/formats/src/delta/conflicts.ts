/**
 * Decides whether a commit can follow those that other writers have made since its job read the table. The rules are
 * those of Delta's WriteSerializable isolation, except that only a delete may follow an append to what it has read.
 */

import { realpath } from "node:fs/promises";
import { VolleyError } from "volley";
import type { DeltaRead, InputListing } from "volley/internal";
import { isRecord } from "volley/schema";
import { decoding } from "../read/random-access.js";
import type { TableField } from "../table/table-snapshot.js";
import type { Action, FileAction } from "./log-actions.js";
import { partitionTexts } from "./snapshot.js";
import { resolveUri, type TableDefinition } from "./table-log.js";

/** What a commit depends on. */
export interface Footprint {
  readonly path: string;
  readonly partitionColumns: readonly TableField[];
  /** What the job has read of this table. */
  readonly reads: readonly DeltaRead[];
  /** The absolute paths of the files that the commit removes. */
  readonly removed: ReadonlySet<string>;
  /** Whether the commit counts as made before an append that has read nothing, whose rows it then leaves alone. */
  readonly precedesBlindAppends: boolean;
  /** Whether the commit replaces all rows of a file's partition. */
  replaces(file: FileAction): boolean;
}

/**
 * The commits that were computed from a read, with the paths of their files. They do not conflict with later saves of the
 * same RDD, such as one for each partition.
 */
const readToOwnCommits = new WeakMap<DeltaRead, Map<number, readonly string[]>>();

/** Returns the reads of the table from which a save's rows come. */
export async function readsOfTable(path: string, listings: readonly InputListing[]): Promise<DeltaRead[]> {
  // A URL has no real path.
  const resolve = (location: string) => realpath(location).catch(() => location);
  const reads: DeltaRead[] = [];
  for (const { delta } of listings) {
    if (delta !== undefined && (delta.path === path || (await resolve(delta.path)) === (await resolve(path))))
      reads.push(delta);
  }
  // A job that reads the latest version and an old one, as to recover rows, has seen the changes between them.
  return reads.some(({ isPinned }) => !isPinned) ? reads.filter(({ isPinned }) => !isPinned) : reads;
}

export function recordOwnCommit(reads: readonly DeltaRead[], version: number, adds: readonly FileAction[]): void {
  for (const read of reads) {
    const paths = adds.map((add) => resolveUri(read.path, add.path));
    readToOwnCommits.set(read, (readToOwnCommits.get(read) ?? new Map()).set(version, paths));
  }
}

export function isOwnCommit(read: DeltaRead, version: number): boolean {
  return readToOwnCommits.get(read)?.has(version) === true;
}

/** Returns how another writer's commit conflicts with the files that a commit depends on, if it does. */
export async function fileConflict(footprint: Footprint, version: number, actions: readonly Action[]) {
  const { path, partitionColumns, removed, replaces } = footprint;
  const reads = footprint.reads.filter((read) => read.version < version && !isOwnCommit(read, version));
  const removes = actions.flatMap(({ remove }) => remove ?? []);
  // A compaction adds no rows.
  const adds = actions.flatMap(({ add }) => (add === undefined || add.dataChange === false ? [] : add));
  if (removes.some((remove) => removed.has(resolveUri(path, remove.path))))
    return "removed a file that this job replaces";
  if (adds.some(replaces)) return "added rows where this job replaces all";
  if (footprint.precedesBlindAppends && removes.length === 0 && isBlindAppend(actions)) return undefined;
  for (const read of reads) {
    const written = new Set([...(readToOwnCommits.get(read)?.values() ?? [])].flat());
    const pathOf = (file: FileAction) => resolveUri(read.path, file.path);
    if (removes.map(pathOf).some((file) => read.scanned.has(file) || written.has(file)))
      return "removed a file that this job has read";
    const files = decoding(path, () =>
      adds.map((add) => ({ path: pathOf(add), size: 0, partitionValues: partitionTexts(path, partitionColumns, add) })),
    );
    const statistics = new Map(adds.flatMap((add) => (add.stats ? [[pathOf(add), add.stats]] : [])));
    if (files.length > 0 && (await read.wouldScan(files, statistics)))
      return "added rows that this job would have read";
  }
  return undefined;
}

function isBlindAppend(actions: readonly Action[]): boolean {
  const { isBlindAppend, operation, operationParameters } = actions.find((each) => each.commitInfo)?.commitInfo ?? {};
  if (typeof isBlindAppend === "boolean") return isBlindAppend;
  // `deltalake` records only the mode.
  return operation === "WRITE" && isRecord(operationParameters) && operationParameters["mode"] === "Append";
}

/** Whether files that were written for one definition are valid under the other. */
export function hasSameLayout(a: TableDefinition, b: TableDefinition): boolean {
  const describe = ({ columns, partitionColumns }: TableDefinition) => JSON.stringify([columns, partitionColumns]);
  return describe(a) === describe(b);
}

/** `actions` are those of the other writer's commit, and `problem` is what it did. */
export function conflictError(path: string, version: number, actions: readonly Action[], problem: string): VolleyError {
  const operation = actions.find((action) => action.commitInfo)?.commitInfo?.["operation"];
  const named = typeof operation === "string" ? ` (${operation.slice(0, 80)})` : "";
  return new VolleyError(
    "TABLE_CONFLICT",
    `cannot commit to the Delta table ${path}: version ${version}${named} ${problem}. Nothing was written. ` +
      "Read the latest version, with a new RDD or an uncached DataFrame, and repeat the operation",
    { details: { path, version, ...(typeof operation === "string" && { operation }) } },
  );
}
