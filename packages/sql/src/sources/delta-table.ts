/** The table of `session.read.delta`: the log decides the files and the columns, and the Parquet scan reads them. */

import { inspect } from "node:util";
import {
  type DeltaFile,
  type DeltaLogOptions,
  type DeltaRead,
  type DeltaSnapshot,
  type DeltaType,
  readDeltaSnapshot,
} from "volley/extend";
import { Analyzer } from "../analysis/analyzer.js";
import type { ScanRequest } from "../logical/scan-requests.js";
import { deltaSqlType } from "../types/delta-types.js";
import { skipByStatistics } from "./delta-statistics.js";
import { FileSource, filesFor, type Listing } from "./file-table.js";
import { PARQUET } from "./parquet-format.js";
import type { Action, Table } from "./table.js";

/** Each such file is a scan of its own with its bitmap in the query's text, so one query must not have many. */
const WHOLE_QUERY_VECTORS_MAX = 16;
const ASSUMED_BYTES_PER_ROW = 100;
const UNABRIDGED = { maxArrayLength: null, maxStringLength: null };

/** Both sides of a self-join must see the same version. */
const snapshotsOfActions = new WeakMap<Action, Map<string, Promise<DeltaSnapshot>>>();

export async function deltaTable(path: string, options: DeltaLogOptions, action: Action): Promise<Table> {
  return snapshotTable(await snapshotOf(path, options, action), action);
}

/** With `groups`, a scan of the whole table has one task for each group of files. */
export async function snapshotTable(
  snapshot: DeltaSnapshot,
  action: Action,
  groups?: readonly (readonly DeltaFile[])[],
): Promise<Table> {
  const columns = snapshot.columns.map(({ name, type }) => ({ name, type: deltaSqlType(type) }));
  const partitionColumns = columns.filter(({ name }) => snapshot.partitionColumns.includes(name));
  const files = snapshot.files.map((file) => withSqlPartitionValues(file, snapshot));
  const { bytesPerRow = ASSUMED_BYTES_PER_ROW, mayBeLegacy } =
    files.length === 0 ? {} : await PARQUET.describe(files, undefined, action);
  const delta = { fields: snapshot.columns, deletedRows: snapshot.deletedRows };
  const stored = columns.filter((column) => !partitionColumns.includes(column));
  const description = { layout: { format: "parquet", delta } as const, columns: stored, bytesPerRow, mayBeLegacy };

  const requests: ScanRequest[] = [];
  const skip: Listing["skip"] = async (some, request) => {
    requests.push(request);
    return snapshot.statistics.size === 0 ? some : skipByStatistics(snapshot, some, request, action);
  };
  const splits = groups?.map((group) => ({ parts: group.map((file) => ({ file, start: 0, length: file.size })) }));
  const listing = { fingerprint: "", files, description, columns, partitionColumns, skip, ...(splits && { splits }) };
  const scanned = new Set<string>();
  const source = new FileSource(PARQUET, [`${snapshot.path} (Delta version ${snapshot.version})`]);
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
  const table = { ...source.tableOf(listing, action, scanned), listings: () => listings };
  const vectors = files.filter(({ deletionVector }) => deletionVector !== undefined);
  return vectors.length > WHOLE_QUERY_VECTORS_MAX ? { ...table, whole: "it reads many deletion vectors" } : table;
}

function snapshotOf(path: string, options: DeltaLogOptions, action: Action): Promise<DeltaSnapshot> {
  const { context, site, signal } = action;
  const snapshots = snapshotsOfActions.get(action) ?? new Map<string, Promise<DeltaSnapshot>>();
  snapshotsOfActions.set(action, snapshots);
  const { version, timestamp, allowedRoots, partitions } = options;
  const key = JSON.stringify([path, version, timestamp, allowedRoots, inspect(partitions, UNABRIDGED)]);
  if (!snapshots.has(key))
    snapshots.set(key, readDeltaSnapshot(context, path, { ...options, withStatistics: true, signal, site }));
  return snapshots.get(key)!;
}

/** DuckDB casts only ASCII text to BLOB, and takes a backslash as an escape. */
function withSqlPartitionValues(file: DeltaFile, { columns }: DeltaSnapshot): DeltaFile {
  const isBinary = (type: DeltaType) => type.kind === "primitive" && type.name === "binary";
  const partitionValues = file.partitionValues?.map(([key, text]) => {
    const isEscaped = text !== null && isBinary(columns.find(({ name }) => name === key)!.type);
    return [key, isEscaped ? Buffer.from(text).toString("hex").replaceAll(/../g, "\\x$&") : text] as const;
  });
  return { ...file, partitionValues };
}
