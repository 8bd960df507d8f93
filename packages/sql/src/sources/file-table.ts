/** The table of `session.read`: lists the files, describes them, and cuts them into splits. */

import { isAbsolute } from "node:path";
import { VolleyError } from "volley";
import { fileSystem, type InputFile, packRanges } from "volley/extend";
import { refuseWebPages } from "volley/formats";
import { type InputListing, withoutSecrets } from "volley/internal";
import { resolveSchema } from "../analysis/schema.js";
import type { ColumnBinding } from "../logical/nodes.js";
import { allOf } from "../logical/range-tests.js";
import type { ScanRequest } from "../logical/scan-requests.js";
import type { FileScanSpec, SelectedColumn, Split, SplitPart } from "../task/file-scan.js";
import { NARROW_COLUMNS_MAX } from "../task/wide-text.js";
import type { TableColumn } from "../types/sql-type.js";
import type { FileDescription, FileFormat } from "./file-format.js";
import { chosenFiles, type ListingOptions } from "./listing-options.js";
import { checkPartitionColumn, inferPartitionColumn, partitionKeys, prunePartitions } from "./partition-columns.js";
import { enlargedSplitBytes, MIN_SPLIT_BYTES, splitBytes, totalBytes } from "./split-size.js";
import { type Action, bytesOfColumns, emptyQuery, type Table, type TableScan } from "./table.js";
import { refuseTwoReadings, withWrittenColumns } from "./written-columns.js";

/** A split has at most about this many files, however small they are. */
const FILES_PER_SPLIT = 200;
/** The stored size of a compressed file that one query inflates to the scratch directory. */
const INFLATED_BYTES_MAX = 2 ** 30;
const FIXED_VALUE_BYTES = 8;
/** A footer does not tell the size of the values that a dictionary encodes. */
const MIN_VARIABLE_VALUE_BYTES = 16;

export const WHOLE_TABLE: ScanRequest = { bindings: [], conditions: [], fields: new Map(), rowLimit: undefined };

/** The information about one listing of the files. It is kept until a file changes. */
export interface Listing {
  readonly fingerprint: string;
  readonly files: readonly InputFile[];
  /** The number of the table's files, if some have been skipped already. */
  readonly totalCount?: number;
  readonly description: FileDescription;
  readonly columns: readonly TableColumn[];
  readonly partitionColumns: readonly TableColumn[];
  /** Returns those of the files that a scan must read, if more is known of them than their directories. */
  readonly skip?: ((files: readonly InputFile[], request: ScanRequest) => Promise<readonly InputFile[]>) | undefined;
  /** Makes the files that a scan has not skipped readable, if they are not yet. */
  readonly open?: ((files: readonly InputFile[]) => Promise<readonly InputFile[]>) | undefined;
  /** What `explain()` says about the first file. */
  readonly findings?: string;
  /** The splits of all files, if they are given, or if the files are text. Cutting CSV files takes a job. */
  splits?: readonly Split[];
}

export class FileSource {
  readonly #format: FileFormat;
  readonly #paths: readonly (string | URL)[];
  readonly #schema: ReadonlyMap<string, string> | undefined;
  readonly #pathColumn: string | undefined;
  readonly #options: ListingOptions;
  #listing: Listing | undefined;

  constructor(
    format: FileFormat,
    paths: readonly (string | URL)[],
    schema?: ReadonlyMap<string, string>,
    pathColumn?: string,
    options: ListingOptions = {},
  ) {
    this.#options = options;
    this.#format = format;
    this.#paths = paths;
    this.#schema = schema;
    this.#pathColumn = pathColumn;
  }

  /** Every action lists the files again, so it sees the files that exist when it starts. */
  async table(action: Action): Promise<Table> {
    const { files: listed, input } = await listFiles(this.#format, this.#paths, action, this.#options);
    const files = listed.map((file) => withPathColumn(file, this.#pathColumn));
    const fingerprint = JSON.stringify(files);
    const isCurrent = this.#listing?.fingerprint === fingerprint && files.every(({ version }) => version !== undefined);
    const listing = isCurrent
      ? (this.#listing as Listing)
      : { fingerprint, files, ...(await this.#describe(files, action)) };
    this.#listing = listing;
    const current = withWrittenColumns(listing, this.#paths.join("\0"), action.textColumns);
    const [first] = action.isDryRun ? files : [];
    const findings = first && (await this.#format.explain?.(first, current.description, action));
    const shown = findings === undefined ? current : { ...current, findings };
    const read = { format: this.#format, paths: this.#paths, listing: shown, inputs: [input] };
    return { ...this.tableOf(shown, action, input.scanned), listings: () => [input], read };
  }

  /** Returns the table of files that the caller has listed and described. Its scans add their files to `scanned`. */
  tableOf(listing: Listing, action: Action, scanned: { add(path: string): unknown } = new Set()): Table {
    const filesOf = async (request: ScanRequest) => {
      const files = await filesFor(listing, request, action);
      for (const file of files) {
        scanned.add(file.path);
        action.scannedFiles.set(file.path, file);
      }
      return files;
    };
    const { open = async (files) => files } = listing;
    const filesOfAll = async (requests: readonly ScanRequest[] = [WHOLE_TABLE]) => {
      const needed = new Set((await Promise.all(requests.map(filesOf))).flat());
      return open(listing.files.filter((file) => needed.has(file)));
    };
    return {
      columns: listing.columns,
      label: withoutSecrets(this.#paths.join(", ")),
      estimatedRows: totalBytes(listing.files) / listing.description.bytesPerRow,
      scan: async (request, mayEnlargeSplits = false) =>
        this.#scan(listing, await open(await filesOf(request)), { ...request, mayEnlargeSplits }, action),
      whole: reasonToDistribute(listing) ?? {
        needsRequests:
          listing.partitionColumns.length > 0 ||
          listing.skip !== undefined ||
          isInferredJson(listing) ||
          hasCompressed(listing.files) ||
          listing.columns.some(({ written }) => written?.twoReadings !== undefined) ||
          (listing.description.layout.format !== "parquet" && listing.columns.length > NARROW_COLUMNS_MAX) ||
          listing.description.mayBeLegacy === true,
        scan: async (bindings, requests) =>
          this.#scanWhole(listing, await filesOfAll(requests), bindings, requests, action),
      },
    };
  }

  async #describe(files: readonly InputFile[], action: Action): Promise<Omit<Listing, "fingerprint" | "files">> {
    const declared = this.#schema && (await resolveSchema(action.analyzer, this.#schema));
    if (declared === undefined && files.length === 0) {
      throw new VolleyError("FILE_NOT_FOUND", `${this.#paths.join(", ")} has no data from which to infer the columns`);
    }
    const find = (columns: readonly TableColumn[], name: string) =>
      columns.find((column) => column.name.toLowerCase() === name.toLowerCase());
    const partitionColumns: TableColumn[] = [];
    for (const key of partitionKeys(files)) {
      const column = find(declared ?? [], key);
      if (column !== undefined) await checkPartitionColumn(column, files, action.analyzer);
      partitionColumns.push(column ?? inferPartitionColumn(key, files, action));
    }
    const declaredInFiles = declared?.filter(({ name }) => find(partitionColumns, name) === undefined);
    const description = forStream(await this.#format.describe(files, declaredInFiles, action), action);
    if (files[0] !== undefined) await this.#format.warnOfSample?.(files[0], description.columns, action);
    if (this.#pathColumn !== undefined && find(description.columns, this.#pathColumn) !== undefined)
      throw new VolleyError(
        "INVALID_DATA",
        `pathColumn: the files have a column "${this.#pathColumn}". Choose another name`,
      );
    // As in Spark, a directory overrides a stored column of the same name.
    const first = (declared ?? description.columns).map((column) => find(partitionColumns, column.name) ?? column);
    return { description, partitionColumns, columns: [...new Set([...first, ...partitionColumns])] };
  }

  async #scan(
    listing: Listing,
    files: readonly InputFile[],
    request: ScanRequest & { readonly mayEnlargeSplits: boolean },
    action: Action,
  ): Promise<TableScan> {
    const { conditions } = request;
    const { description } = listing;
    // A scan with a limit stages ever longer prefixes of a file, and would report the same bad records each time.
    const rowLimit = skipsBadRecords(description) ? undefined : request.rowLimit;
    const selected = selectColumns(listing, request.bindings).map((item) => {
      const isNarrowed = description.layout.format === "parquet" && item.column.notNull !== true;
      return isNarrowed ? { ...item, fields: request.fields.get(item.alias) } : item;
    });
    const stored = selected.flatMap(({ column, isStored }) => (isStored ? [column.name] : []));
    const enlarged = request.mayEnlargeSplits ? enlargedSplitBytes(files, stored, description, action) : undefined;
    const isReusable = files.length === listing.files.length && rowLimit === undefined;
    const splits =
      (isReusable && listing.splits) ||
      (await splitInput(this.#format, files, description, rowLimit, action, enlarged));
    if (isReusable && !action.isDryRun && description.columnShares === undefined) listing.splits = splits;
    const range = allOf(conditions.map((condition) => condition.range));
    const scan = this.#tableScan(listing, files, splits, { selected, range, rowLimit }, action);
    return { ...scan, source: { ...scan.source, hasLargeSplits: enlarged !== undefined } };
  }

  /** DuckDB itself skips the columns and the row groups that the query does not need. */
  #scanWhole(
    listing: Listing,
    files: readonly InputFile[],
    bindings: readonly ColumnBinding[],
    requests: readonly ScanRequest[] | undefined,
    action: Action,
  ): TableScan {
    const onlyCounts =
      isInferredJson(listing) &&
      !skipsBadRecords(listing.description) &&
      requests?.every((request) => request.bindings.length === 0);
    const layout = { ...listing.description.layout, ...(onlyCounts && { isInferred: false }) };
    const used =
      requests && new Set(requests.flatMap((item) => item.bindings.map(({ index }) => listing.columns[index])));
    const selected = selectColumns(listing, bindings).map((item) => ({
      ...item,
      isUnused: used?.has(item.column) === false,
    }));
    // DuckDB itself stops at a limit, but only after a file has been inflated.
    const isLimited = hasCompressed(files) && requests?.length === 1 && !skipsBadRecords(listing.description);
    const spec = { selected, layout, rowLimit: isLimited ? requests[0]?.rowLimit : undefined };
    return this.#tableScan(listing, files, [{ parts: files.map(wholeFile) }], spec, action);
  }

  #tableScan(
    { columns, description, files: listed, totalCount = 0, findings }: Listing,
    files: readonly InputFile[],
    splits: readonly Split[],
    spec: Pick<FileScanSpec, "selected"> & Partial<FileScanSpec>,
    action: Action,
  ) {
    const { selected } = spec;
    if (!action.isDryRun) refuseTwoReadings(selected, listed[0]);
    const source = scanSource({
      format: this.#format,
      paths: this.#paths,
      listed: { length: Math.max(totalCount, listed.length) },
      files,
      columns,
      selected,
      count: splits.length,
      findings,
    });
    const rowBytes = selected.reduce((sum, { column }) => sum + plainBytes(column, description), 0);
    const columnToIndex = new Map(columns.map((column, index) => [column, index]));
    const bindings = selected.map(({ alias, column }) => ({ name: alias, index: columnToIndex.get(column) as number }));
    const rows = totalBytes(files) / description.bytesPerRow;
    return {
      // Running the scan again would add its bad records to the accumulator twice.
      source: {
        ...source,
        cheap: source.cheap && !skipsBadRecords(description),
        rows,
        bytes: rows * Math.max(1, rowBytes),
      },
      input: {
        rdd: action.context.parallelize(splits, splits.length),
        empty: emptyQuery(columns, bindings),
        reader: {
          kind: "files",
          layout: description.layout,
          stored: description.columns,
          hasSeveralFiles: listed.length > 1,
          ...spec,
        },
      },
    } satisfies TableScan;
  }
}

export async function splitInput(
  format: FileFormat,
  files: readonly InputFile[],
  description: FileDescription,
  rowLimit: number | undefined,
  action: Action,
  bytes = splitBytes(files, action),
): Promise<Split[]> {
  if (totalBytes(files) <= Math.min(bytes, MIN_SPLIT_BYTES)) return [{ parts: files.map(wholeFile) }];
  // A task stops reading at the limit, whereas cutting reads every footer, or all of a CSV file.
  const isLimited = rowLimit !== undefined && rowLimit * description.bytesPerRow <= Math.max(bytes, MIN_SPLIT_BYTES);
  const parts = isLimited ? files.map(wholeFile) : await format.cut(files, bytes, description, action);
  return packRanges(parts, bytes, bytes / FILES_PER_SPLIT).map((packed) => ({ parts: packed }));
}

/** The path is read like the value of a `key=value` directory, so a filter on it skips files. */
function withPathColumn(file: InputFile, name: string | undefined): InputFile {
  if (name === undefined) return file;
  return { ...file, partitionValues: [...(file.partitionValues ?? []), [name, withoutSecrets(file.path)]] };
}

function forStream(description: FileDescription, { batch }: Action): FileDescription {
  const { layout } = description;
  if (batch === undefined || layout.format === "parquet") return description;
  const { hasBadRecordSink } = batch;
  const badRecords = hasBadRecordSink ? "skip" : layout.badRecords;
  return { ...description, layout: { ...layout, badRecords, stream: { hasBadRecordSink } } };
}

function wholeFile(file: InputFile): SplitPart {
  const { firstByte: start = 0, size } = file;
  return { file, start, length: size - start };
}

function selectColumns({ columns, partitionColumns }: Listing, bindings: readonly ColumnBinding[]): SelectedColumn[] {
  return bindings.map(({ name, index }) => {
    const column = columns[index]!;
    return { alias: name, column, isStored: !partitionColumns.includes(column) };
  });
}

export async function filesFor(listing: Listing, request: ScanRequest, { analyzer }: Action) {
  const { bindings, conditions } = request;
  const fromDirectories = selectColumns(listing, bindings).filter(({ isStored }) => !isStored);
  const files = await prunePartitions(listing.files, fromDirectories, conditions, analyzer);
  return listing.skip?.(files, request) ?? files;
}

function skipsBadRecords({ layout }: FileDescription): boolean {
  return layout.format !== "parquet" && layout.badRecords !== undefined;
}

function isInferredJson({ description: { layout } }: Listing): boolean {
  return layout.format === "json" && layout.isInferred;
}

function hasCompressed(files: readonly InputFile[]): boolean {
  return files.some(({ codec }) => codec !== undefined);
}

/** One task would do the work that these files need before DuckDB sees them on a single thread. */
function reasonToDistribute(listing: Listing): string | undefined {
  const { files } = listing;
  if (files.some(({ path }) => !isAbsolute(path))) return "it reads remote files";
  if (totalBytes(files) <= MIN_SPLIT_BYTES) return undefined;
  // Tasks inflate several files at once, whereas one file is best inflated first, and then read by all threads.
  const isInflatedFirst = files.length === 1 && totalBytes(files) <= INFLATED_BYTES_MAX;
  if (hasCompressed(files) && !isInflatedFirst) return "it reads compressed files";
  if (files.some(({ encoding }) => encoding !== undefined)) return "it converts text to UTF-8";
  if (skipsBadRecords(listing.description)) return "it looks for bad records";
  return isInferredJson(listing) ? "it checks the fields of JSON without a schema" : undefined;
}

/** Returns the estimated size of a value in an exchange, which has no dictionaries and no compression. */
function plainBytes({ name, type }: TableColumn, { bytesPerValue }: FileDescription): number {
  const isFixed = type.children.length === 0 && !["VARCHAR", "BLOB", "VARIANT"].includes(type.id);
  return isFixed ? FIXED_VALUE_BYTES : Math.max(MIN_VARIABLE_VALUE_BYTES, bytesPerValue?.get(name) ?? 0);
}

/** An empty text file has no rows, but an empty Parquet file is damaged. */
export async function listFiles(
  format: FileFormat,
  paths: readonly (string | URL)[],
  { context, batch }: Action,
  options: ListingOptions,
) {
  const { includeHidden } = options;
  const isParquet = format.name === "parquet";
  const listed =
    batch?.files ??
    chosenFiles(
      await fileSystem(context).listFiles(paths, { subdirectories: "all", raw: isParquet, includeHidden }),
      options,
    );
  if (format.name === "csv") await refuseWebPages(context, listed);
  const files = isParquet
    ? listed
    : listed.flatMap((file) => (file.size > 0 ? [{ ...file, encoding: format.encoding }] : []));
  const input = {
    paths: paths.map(String),
    subdirectories: "all",
    includeHidden,
    files,
    scanned: new Set<string>(),
  } satisfies InputListing;
  return { files, input };
}

interface FileScan {
  readonly format: FileFormat;
  readonly paths: readonly (string | URL)[];
  readonly listed: { readonly length: number };
  /** The listed files that are read. */
  readonly files: readonly InputFile[];
  readonly columns: readonly TableColumn[];
  readonly selected: readonly { readonly alias: string; readonly column: TableColumn }[];
  /** The number of tasks. */
  readonly count: number;
  readonly findings?: string | undefined;
}

/** Describes a scan of files to the planner. */
export function scanSource({ format, paths, listed, files, columns, selected, count, findings }: FileScan) {
  const fileCount = files.length === listed.length ? files.length : `${files.length} of ${listed.length}`;
  const items = selected.map(({ alias, column }) => `${column.name} AS ${alias}`);
  const total = totalBytes(files);
  return {
    kind: "partitions",
    label: `${format.name} ${paths.map((path) => withoutSecrets(String(path))).join(", ")} (files: ${fileCount}${findings === undefined ? "" : `, ${findings}`}) [${items.join(", ")}]`,
    count,
    bytes: bytesOfColumns(total, selected, columns),
    cheap: total <= MIN_SPLIT_BYTES && files.length <= 1,
  } as const;
}
