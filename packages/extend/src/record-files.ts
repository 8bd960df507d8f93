import { CallSite, optionsToCallSite } from "@volley/engine/lib/call-site.js";
import type { DeltaWrites } from "@volley/engine/rdd/delta-writes.js";
import type { DeltaSnapshotOptions, FileFormat, ReadCsvOptions } from "@volley/engine/rdd/file-formats.js";
import type { IcebergOptions } from "@volley/engine/rdd/iceberg-options.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import type { ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import type { DeltaSnapshot, TableSnapshot } from "@volley/engine/rdd/table-snapshot.js";
import type { InputFile } from "@volley/engine/runtime/stored-files.js";
import { servicesOf } from "./services-of.js";

/**
 * Reads files that the caller has listed, exactly as `csvFile`, `jsonFile`, `parquetFile` and `arrowFile` do.
 *
 * @param method the function that the user called
 * @throws INVALID_ARGUMENT for an invalid option
 * @example readRecordFiles(vc, "csv", await fileSystem(vc).listFiles("orders"), "readOrders", { schema: Order })
 */
export function readRecordFiles<T>(
  context: ContextOfRdds,
  format: FileFormat,
  files: readonly InputFile[],
  method: string,
  options: ReadCsvOptions<T>,
): RDD<T> {
  const formats = servicesOf(context, method).formats();
  return formats.readRecords(context, format, { files, method }, () => options.minPartitions ?? 1, options) as RDD<T>;
}

/** The options of `readDeltaSnapshot`. */
export interface SnapshotOptions extends DeltaSnapshotOptions {
  /** Cancels the job that reads the log. */
  readonly signal?: AbortSignal | undefined;
  /** The user's call, which the job and its errors show. */
  readonly site?: CallSite | undefined;
}

/**
 * Reads the log of a Delta Lake table in one job, and returns the schema and the data files of a version, by default the
 * latest. It fails like `deltaTable`.
 *
 * @example (await readDeltaSnapshot(vc, "s3://shop/orders", { version: 12 })).files.length
 */
export function readDeltaSnapshot(
  context: ContextOfRdds,
  path: string,
  { signal, site, ...log }: SnapshotOptions = {},
): Promise<DeltaSnapshot> {
  const formats = servicesOf(context, "readDeltaSnapshot").formats();
  const options = { signal };
  optionsToCallSite.set(options, site ?? new CallSite("readDeltaSnapshot"));
  return formats.readDeltaSnapshot(context, path, log, (actions: RDD<unknown>) => actions.collect(options));
}

/**
 * Reads the metadata of an Iceberg table, and returns the schema, the data files and the statistics of a snapshot. It
 * fails like `icebergTable`.
 *
 * @internal
 * @example (await readIcebergSnapshot(vc, "shop.orders", { catalog }, { site, signal })).files.length
 */
export function readIcebergSnapshot(
  context: ContextOfRdds,
  table: string,
  iceberg: IcebergOptions,
  { site, signal }: { readonly site: CallSite; readonly signal: AbortSignal | undefined },
): Promise<TableSnapshot> {
  const options = { signal };
  optionsToCallSite.set(options, site);
  const collect = (entries: RDD<unknown>) => entries.collect(options);
  return servicesOf(context, "readIcebergSnapshot")
    .formats()
    .readIcebergSnapshot(context, table, { ...iceberg, withStatistics: true, signal }, collect);
}

/**
 * Returns the operations that change Delta Lake tables.
 *
 * @internal
 * @example deltaWrites(vc).checkDeltaSave("exportOrders", { schema: Order })
 */
export function deltaWrites(context: ContextOfRdds): DeltaWrites {
  return servicesOf(context, "deltaWrites").formats();
}

/**
 * Checks the values of the options of `saveAsCsvFile` or a sibling, for a library that calls it later.
 *
 * @param method the function that the user called
 * @throws INVALID_ARGUMENT for an invalid option, or a schema that the format cannot store
 * @example checkSaveOptions(vc, "csv", "exportOrders", { schema: Order, sep: ";" })
 */
export function checkSaveOptions(context: ContextOfRdds, format: FileFormat, method: string, options: object): void {
  servicesOf(context, method).formats().checkSave(format, method, options);
}
