/** The table of `session.read.delta`. It records what its scans read, so that a save can detect a conflicting commit. */

import type { DeltaLogOptions } from "volley";
import { type DataFile, type DeltaSnapshot, readDeltaSnapshot, type TableType, unpackFiles } from "volley/formats";
import type { DeltaRead } from "volley/internal";
import { collectStep } from "volley/internal";
import { Analyzer } from "../analysis/analyzer.js";
import { filesFor, type Listing } from "./file-table.js";
import { type NarrowedSnapshot, scanSnapshot, snapshotOfAction } from "./snapshot-table.js";
import type { Action, Table } from "./table.js";
import { skipByStatistics } from "./table-statistics.js";

export async function deltaTable(path: string, options: DeltaLogOptions, action: Action): Promise<Table> {
  const { context, site, signal } = action;
  const { version, timestamp, allowedRoots, partitions } = options;
  const key = ["delta", path, version, timestamp, allowedRoots?.map(String), partitions];
  const read = () =>
    readDeltaSnapshot(context, path, { ...options, withStatistics: true }, (rdd) =>
      site.attribute(() => collectStep(rdd, signal)),
    );
  const snapshot = await snapshotOfAction(action, key, read);
  return { ...(await snapshotTable(snapshot, action)), delta: { snapshot, options } };
}

/** The table of VERSION AS OF and TIMESTAMP AS OF, whose rows may overwrite those of later versions. */
export async function deltaTableAsOf(path: string, options: DeltaLogOptions, action: Action): Promise<Table> {
  const table = await deltaTable(path, options, action);
  const listings = (table.listings?.() ?? []).map((listing) => ({
    ...listing,
    delta: listing.delta && { ...listing.delta, isAsOf: true },
  }));
  return { ...table, listings: () => listings };
}

/**
 * Returns the number of rows if the log has that of every file. An earlier version is scanned instead, which fails if a
 * vacuum has deleted its files.
 */
export async function countInLog(path: string, options: DeltaLogOptions, { context, site, signal }: Action) {
  if ((options.version ?? options.timestamp) !== undefined) return undefined;
  const { files } = await readDeltaSnapshot(context, path, options, (rdd) =>
    site.attribute(() => collectStep(rdd, signal)),
  );
  const count = unpackFiles(files).reduce((sum, { rowCount = Number.NaN }) => sum + rowCount, 0);
  return Number.isSafeInteger(count) ? count : undefined;
}

/** With `groups`, a scan of the whole table has one task for each group of files. */
export async function snapshotTable(
  snapshot: DeltaSnapshot & NarrowedSnapshot,
  action: Action,
  groups?: readonly (readonly DataFile[])[],
): Promise<Table> {
  const hasBinary = snapshot.columns.some(
    ({ name, type }) => isBinary(type) && snapshot.partitionColumns.includes(name),
  );
  const files = hasBinary
    ? unpackFiles(snapshot.files).map((file) => withSqlPartitionValues(file, snapshot))
    : snapshot.files;
  const { table, listing, requests, scanned } = await scanSnapshot({ ...snapshot, files }, action, groups);
  const read = snapshot.listing.delta!;
  // A cached DataFrame can be saved after its action has ended, so this has its own analyzer.
  const wouldScan: DeltaRead["wouldScan"] = (added, statistics) =>
    Analyzer.using(action.settings.timeZone, async (analyzer) => {
      const later: Listing = {
        ...listing,
        files: added.map((file) => withSqlPartitionValues(file, snapshot)),
        skip: (some, request) => skipByStatistics({ ...snapshot, statistics }, some, request, { ...action, analyzer }),
      };
      for (const request of requests) {
        const paths = new Set((await filesFor(later, request, { ...action, analyzer })).map(({ path }) => path));
        if (
          await read.wouldScan(
            added.filter(({ path }) => paths.has(path)),
            statistics,
          )
        )
          return true;
      }
      return false;
    });
  const listings = [{ ...snapshot.listing, delta: { ...read, scanned, wouldScan } }];
  return { ...table, listings: () => listings };
}

function isBinary(type: TableType): boolean {
  return type.kind === "primitive" && type.name === "binary";
}

/** DuckDB casts only ASCII text to BLOB, and takes a backslash as an escape. */
function withSqlPartitionValues(file: DataFile, { columns }: DeltaSnapshot): DataFile {
  const partitionValues = file.partitionValues?.map(([key, text]) => {
    const isEscaped = text !== null && isBinary(columns.find(({ name }) => name === key)!.type);
    return [key, isEscaped ? Buffer.from(text).toString("hex").replaceAll(/../g, "\\x$&") : text] as const;
  });
  return { ...file, partitionValues };
}
