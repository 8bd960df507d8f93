/** The scan of Delta and Iceberg tables: a snapshot decides the files and the columns, and the Parquet scan reads them. */

import { inspect } from "node:util";
import { type DataFile, type FileBlock, type PackedFiles, type TableSnapshot, unpackFiles } from "volley/formats";
import type { ScanRequest } from "../logical/scan-requests.js";
import { tableSqlType } from "../types/delta-types.js";
import { FileSource, filesFor, type Listing, WHOLE_TABLE } from "./file-table.js";
import { PARQUET } from "./parquet-format.js";
import type { Action, Table, WholeTable } from "./table.js";
import { skipByStatistics, statisticsTest } from "./table-statistics.js";

/** Each file with deleted rows is a scan of its own with a bitmap in the query's text, so one query must not have many. */
const WHOLE_QUERY_VECTORS_MAX = 16;
const ASSUMED_BYTES_PER_ROW = 100;

const snapshotsOfActions = new WeakMap<Action, Map<string, Promise<TableSnapshot>>>();

/** Returns text that differs for different plain values. */
export function unabridged(value: unknown): string {
  // `refresh` stores a hash of it, which must not depend on how a version of Node breaks lines.
  const layout = { compact: true, breakLength: Number.POSITIVE_INFINITY };
  const limits = { maxArrayLength: null, maxStringLength: null, depth: null };
  return [inspect(value, { ...layout, ...limits, customInspect: false }), ...temporalTextsIn(value)].join(" ");
}

/** `inspect` shows only the type of a value of `Temporal`. */
function temporalTextsIn(value: unknown): string[] {
  const strings: string[] = [];
  const containers = new Set<object>([[value]]);
  for (const container of containers) {
    const members = container instanceof Map || container instanceof Set ? container : Object.values(container);
    for (const member of members) {
      if (typeof member !== "object" || member === null || ArrayBuffer.isView(member)) continue;
      if (String(member[Symbol.toStringTag]).startsWith("Temporal.")) strings.push(String(member));
      else containers.add(member);
    }
  }
  return strings;
}

/** A snapshot whose scans apply a further test to the files that their filters have not skipped. */
export interface NarrowedSnapshot {
  readonly narrow?: (files: readonly DataFile[]) => Promise<readonly DataFile[]>;
}

/** Reads a snapshot once per action and key, because both sides of a self-join must see the same version. */
export function snapshotOfAction<S extends TableSnapshot>(
  action: Action,
  key: unknown,
  read: () => Promise<S>,
): Promise<S> {
  const snapshots = snapshotsOfActions.get(action) ?? new Map<string, Promise<TableSnapshot>>();
  snapshotsOfActions.set(action, snapshots);
  const text = unabridged(key);
  if (!snapshots.has(text)) snapshots.set(text, read());
  return snapshots.get(text) as Promise<S>;
}

/**
 * Returns the table, whose scans add to `requests` and to the paths in `scanned`. With `groups`, a scan of the whole table
 * has one task for each group of files, which must be open.
 */
export async function scanSnapshot(
  snapshot: TableSnapshot & NarrowedSnapshot,
  action: Action,
  groups?: readonly (readonly DataFile[])[],
) {
  const { files: all, open = async (some) => some } = snapshot;
  const files = "blocks" in all ? sampleOf(all) : all;
  const columns = snapshot.columns.map(({ name, type }) => ({ name, type: tableSqlType(type) }));
  const partitionColumns = columns.filter(({ name }) => snapshot.partitionColumns.includes(name));
  const {
    bytesPerRow = ASSUMED_BYTES_PER_ROW,
    mayBeLegacy,
    columnShares,
  } = files.length === 0 ? {} : await PARQUET.describe(await open(files.slice(0, 1)), undefined, action);
  const layout = { format: "parquet", table: { fields: snapshot.columns, deletedRows: snapshot.deletedRows } } as const;
  const stored = columns.filter((column) => !partitionColumns.includes(column));
  const description = { layout, columns: stored, bytesPerRow, mayBeLegacy, columnShares };

  const requests: ScanRequest[] = [];
  const skip: Listing["skip"] = async (some, request) => {
    requests.push(request);
    const passing = await skipByStatistics(snapshot, some, request, action);
    return snapshot.narrow?.(passing) ?? passing;
  };
  const listing: Listing = { fingerprint: "", files, description, columns, partitionColumns, skip, open };
  if (groups !== undefined)
    listing.splits = groups.map((group) => ({ parts: group.map((file) => ({ file, start: 0, length: file.size })) }));
  const scanned = new Set<string>();
  const source = new FileSource(PARQUET, [`${snapshot.path} (${snapshot.label})`]);
  let plain = source.tableOf(listing, action, scanned);
  if ("blocks" in all && all.blocks.length > 0) {
    const tableFor = async (some: readonly ScanRequest[] = [WHOLE_TABLE]) => {
      const files = await unpackFor(some, { ...snapshot, files: all }, listing, action);
      return source.tableOf({ ...listing, files, totalCount: all.length }, action, scanned);
    };
    const scan: WholeTable["scan"] = async (bindings, some) => {
      const { whole } = await tableFor(some);
      if (typeof whole === "string") throw new Error(`the sample of ${snapshot.path} does not show that ${whole}`);
      return whole.scan(bindings, some);
    };
    plain = {
      columns,
      estimatedRows: Math.max(plain.estimatedRows, all.bytes / bytesPerRow),
      scan: async (request, mayEnlargeSplits) => (await tableFor([request])).scan(request, mayEnlargeSplits),
      whole: typeof plain.whole === "string" ? plain.whole : { needsRequests: true, scan },
    };
  }
  const withDeletes = files.filter((file) => file.deletionVector ?? file.positionDeletes ?? file.equalityDeletes);
  const table: Table =
    withDeletes.length > WHOLE_QUERY_VECTORS_MAX
      ? { ...plain, whole: "it reads many deletion vectors or delete files" }
      : plain;
  return { table: { ...table, definition: [snapshot.path, snapshot.columns] }, listing, requests, scanned };
}

/** Returns enough files to plan with: the first of each block, and those outside the blocks. */
function sampleOf(packed: PackedFiles): readonly DataFile[] {
  const sample = packed.unpack(() => [0]);
  return sample.length > 0 ? sample : unpackFiles(packed);
}

/** Returns the files, without the packed ones that all requests skip by their partitions or their statistics. */
async function unpackFor(
  requests: readonly ScanRequest[],
  snapshot: TableSnapshot & { readonly files: PackedFiles },
  listing: Listing,
  action: Action,
): Promise<readonly DataFile[]> {
  const { blocks, partitionsOf, unpack } = snapshot.files;
  const partitions = blocks.map(partitionsOf);
  const blockToChosen = new Map<FileBlock, Set<number>>();
  for (const request of requests) {
    const passing = new Set(await filesFor({ ...listing, files: partitions.flat(), skip: undefined }, request, action));
    const blockToPasses = new Map(blocks.map((block, at) => [block, partitions[at]!.map((each) => passing.has(each))]));
    const candidates = blocks.filter((block) => blockToPasses.get(block)?.includes(true));
    const test = await statisticsTest(snapshot, request, action);
    for (const block of (await test?.passingBlocks(candidates)) ?? candidates) {
      const passes = blockToPasses.get(block);
      const chosen = blockToChosen.get(block) ?? new Set<number>();
      for (const index of (await test?.passingIndexes(block)) ?? block.partitionIndexes.keys()) {
        if (passes?.[block.partitionIndexes[index]!]) chosen.add(index);
      }
      blockToChosen.set(block, chosen);
    }
  }
  return unpack((block) => [...(blockToChosen.get(block) ?? [])]);
}
