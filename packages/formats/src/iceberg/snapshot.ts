/** Turns a snapshot of an Iceberg table into the files that a scan reads. Tasks decode the manifests. */

import type { IcebergOptions, RDD, VolleyContext } from "volley";
import { createSource, fileSystem, packRanges, postEvent } from "volley/extend";
import { decoding } from "../read/random-access.js";
import { deletedRows } from "../table/deleted-rows.js";
import type { DataFile, TableField, TableSnapshot } from "../table/table-snapshot.js";
import { typeName } from "../table/table-types.js";
import { indexDeletes } from "./delete-index.js";
import { type ManifestEntry, type ManifestInfo, parseManifestList, readManifests } from "./manifests.js";
import { type OpenTable, openTable } from "./open-table.js";
import { bucketHash } from "./stored-values.js";
import { type FieldPath, parseMetadata, type SnapshotMetadata } from "./table-metadata.js";

/** A task reads about this many bytes of manifests, which are compressed, counting each as at least `OPEN_COST_BYTES`. */
const PARTITION_BYTES = 2 << 20;
const OPEN_COST_BYTES = 64 << 10;

interface SnapshotOptions extends IcebergOptions {
  readonly withStatistics?: boolean;
  readonly signal?: AbortSignal | undefined;
}

type Collect = <T>(rdd: RDD<T>) => Promise<T[]>;

/** Reads the metadata in a job that `collect` runs, and returns the schema and the files of a snapshot. */
export async function readIcebergSnapshot(
  context: VolleyContext,
  name: string,
  options: SnapshotOptions,
  collect: Collect,
): Promise<TableSnapshot> {
  const table = await openTable(context, name, options, options.signal);
  const wantedId = options.snapshotId === undefined ? undefined : BigInt(options.snapshotId);
  const metadata = decoding(table.name, () => parseMetadata(table.name, table.metadata, wantedId));
  const entries = await readEntries(context, table, metadata, options.withStatistics === true, collect);
  const described = await table.describe(entries);
  const entryToFile = new Map(entries.map((entry, index) => [entry, described[index]!]));
  const data = entries.filter(({ content }) => content === "data").sort((a, b) => (a.path < b.path ? -1 : 1));
  warnOfMissingFiles(context, table, "data", data.length, metadata.dataFileCount);
  warnOfMissingFiles(context, table, "delete", entries.length - data.length, metadata.deleteFileCount);

  const identities = data.map((entry) => identityValues(entry, metadata));
  // The text of bytes has another form in `partitionValues`, and SQL has no literal with a NUL character.
  const isInAllFiles = ({ id, type }: TableField) =>
    typeName(type) !== "binary" && identities.every((values) => id! in values && !values[id!]?.includes("\0"));
  const partitionColumns = data.length === 0 ? [] : metadata.columns.filter(isInAllFiles);
  const files = decoding(table.name, () => {
    const deletesOf = indexDeletes(entries, metadata, (entry) => entryToFile.get(entry)!);
    return data.map(
      (entry, index): DataFile => ({
        ...entryToFile.get(entry)!,
        ...deletesOf(entry),
        partitionValues: partitionColumns.map(({ name, id }) => [name, identities[index]![id!]!]),
        defaults: identities[index],
      }),
    );
  });
  const hasBuckets = [...metadata.idToSpec.values()].flat().some(({ transform }) => transform === "bucket");
  return {
    path: table.name,
    label: `Iceberg snapshot ${metadata.snapshotId ?? "none"}`,
    columns: metadata.columns,
    partitionColumns: partitionColumns.map(({ name }) => name),
    files,
    statistics: new Map(
      data.flatMap(({ statistics }, index) => (statistics ? [[files[index]!.path, statistics]] : [])),
    ),
    hasExactBounds: true,
    bucketHash: hasBuckets ? bucketHash : undefined,
    deletedRows,
  };
}

/** Nothing else tells that a manifest list is cut off after a block, but the summary is only informative. */
function warnOfMissingFiles(
  context: VolleyContext,
  { name }: OpenTable,
  kind: "data" | "delete",
  found: number,
  expected: number,
): void {
  if (!(found < expected)) return;
  const message =
    `the snapshot of the Iceberg table ${name} has ${found} ${kind} files, but its summary says ${expected}. Its metadata may be damaged. ` +
    'Read an earlier snapshot with the option snapshotId. If only the summary is wrong, give the context the option warnings: { TABLE_METADATA_DAMAGED: "warn" }';
  postEvent(context, { kind: "warning", code: "TABLE_METADATA_DAMAGED", message });
}

async function readEntries(
  context: VolleyContext,
  table: OpenTable,
  metadata: SnapshotMetadata,
  withStatistics: boolean,
  collect: Collect,
): Promise<ManifestEntry[]> {
  const infos = await listManifests(context, table, metadata);
  if (infos.length === 0) return [];
  const files = await table.describe(infos);
  const fileToInfo = new Map(files.map((file, index) => [file, infos[index]!]));
  const ranges = files.map((file) => ({ file, start: 0, length: file.size }));
  const { idToPath, idToSpec, columns } = metadata;
  // A field that has been removed from the name mapping is null in files without ids, whatever their statistics say.
  const isReliable = (path: FieldPath) =>
    columns.includes(path[0]!) && path.every(({ mappedNames }) => mappedNames?.length !== 0);
  const current = new Map([...idToPath].filter(([, path]) => isReliable(path)));
  const read = readManifests.bind(undefined, {
    idToPath,
    idToSpec,
    statisticsOf: withStatistics ? current : undefined,
  });
  const splits = packRanges(ranges, PARTITION_BYTES, OPEN_COST_BYTES).map((packed) =>
    packed.map(({ file }) => ({ file, info: fileToInfo.get(file)! })),
  );
  return collect(createSource(context, splits, read, { name: "readIcebergManifests" }));
}

async function listManifests(
  context: VolleyContext,
  table: OpenTable,
  { manifestList, manifests }: SnapshotMetadata,
): Promise<ManifestInfo[]> {
  if (manifestList === undefined) return manifests.map((path) => ({ path, sequenceNumber: 0n }));
  const [file] = await table.describe([{ path: manifestList }]);
  const bytes = await fileSystem(context).readRange(file!, 0, file!.size);
  return decoding(file!.path, () => parseManifestList(bytes));
}

/** Returns the values that all rows of a file have because of its partition, by field id. */
function identityValues(
  { specId, partition }: ManifestEntry,
  { idToSpec }: SnapshotMetadata,
): Record<number, string | null> {
  const values: Record<number, string | null> = {};
  for (const [index, { transform, sourceId }] of idToSpec.get(specId)!.entries()) {
    if (transform === "identity" && sourceId !== undefined) values[sourceId] = partition[index]!;
  }
  return values;
}
