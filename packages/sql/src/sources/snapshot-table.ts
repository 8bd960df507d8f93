/** The scan of Delta and Iceberg tables: a snapshot decides the files and the columns, and the Parquet scan reads them. */

import { inspect } from "node:util";
import type { DataFile, TableSnapshot } from "volley/formats";
import type { ScanRequest } from "../logical/scan-requests.js";
import { tableSqlType } from "../types/delta-types.js";
import { FileSource, type Listing } from "./file-table.js";
import { PARQUET } from "./parquet-format.js";
import type { Action, Table } from "./table.js";
import { skipByStatistics } from "./table-statistics.js";

/** Each file with deleted rows is a scan of its own with a bitmap in the query's text, so one query must not have many. */
const WHOLE_QUERY_VECTORS_MAX = 16;
const ASSUMED_BYTES_PER_ROW = 100;
const UNABRIDGED = { maxArrayLength: null, maxStringLength: null, depth: null };

const snapshotsOfActions = new WeakMap<Action, Map<string, Promise<TableSnapshot>>>();

/** Reads a snapshot once per action and key, because both sides of a self-join must see the same version. */
export function snapshotOfAction<S extends TableSnapshot>(
  action: Action,
  key: unknown,
  read: () => Promise<S>,
): Promise<S> {
  const snapshots = snapshotsOfActions.get(action) ?? new Map<string, Promise<TableSnapshot>>();
  snapshotsOfActions.set(action, snapshots);
  const text = inspect(key, UNABRIDGED);
  if (!snapshots.has(text)) snapshots.set(text, read());
  return snapshots.get(text) as Promise<S>;
}

/**
 * Returns the table, whose scans add to `requests` and to the paths in `scanned`. With `groups`, a scan of the whole table
 * has one task for each group of files, which must be open.
 */
export async function scanSnapshot(snapshot: TableSnapshot, action: Action, groups?: readonly (readonly DataFile[])[]) {
  const { files, open = async (some) => some } = snapshot;
  const columns = snapshot.columns.map(({ name, type }) => ({ name, type: tableSqlType(type) }));
  const partitionColumns = columns.filter(({ name }) => snapshot.partitionColumns.includes(name));
  const { bytesPerRow = ASSUMED_BYTES_PER_ROW, mayBeLegacy } =
    files.length === 0 ? {} : await PARQUET.describe(await open(files.slice(0, 1)), undefined, action);
  const layout = { format: "parquet", table: { fields: snapshot.columns, deletedRows: snapshot.deletedRows } } as const;
  const stored = columns.filter((column) => !partitionColumns.includes(column));
  const description = { layout, columns: stored, bytesPerRow, mayBeLegacy };

  const requests: ScanRequest[] = [];
  const skip: Listing["skip"] = async (some, request) => {
    requests.push(request);
    return snapshot.statistics.size === 0 ? some : skipByStatistics(snapshot, some, request, action);
  };
  const listing: Listing = { fingerprint: "", files, description, columns, partitionColumns, skip, open };
  if (groups !== undefined)
    listing.splits = groups.map((group) => ({ parts: group.map((file) => ({ file, start: 0, length: file.size })) }));
  const scanned = new Set<string>();
  const plain = new FileSource(PARQUET, [`${snapshot.path} (${snapshot.label})`]).tableOf(listing, action, scanned);
  const withDeletes = files.filter((file) => file.deletionVector ?? file.positionDeletes ?? file.equalityDeletes);
  const table: Table =
    withDeletes.length > WHOLE_QUERY_VECTORS_MAX
      ? { ...plain, whole: "it reads many deletion vectors or delete files" }
      : plain;
  return { table, listing, requests, scanned };
}
