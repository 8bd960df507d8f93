/** The table of `session.read`: lists the files, describes them, and cuts them into splits. */

import { VolleyError } from "volley";
import { fileSystem, type InputFile, packRanges } from "volley/extend";
import { resolveSchema } from "../analysis/schema.js";
import type { ColumnBinding, Expression } from "../logical/nodes.js";
import type { Split } from "../task/file-scan.js";
import type { TableColumn } from "../types/sql-type.js";
import type { FileDescription, FileFormat } from "./file-format.js";
import { inferPartitionColumn, partitionKeys, prunePartitions } from "./partition-columns.js";
import { type Action, bytesOfColumns, emptyQuery, type Table, type TableScan } from "./table.js";

/** Smaller inputs are not cut just to use more slots. */
const MIN_SPLIT_BYTES = 4 * 2 ** 20;
/** A split has at most about this many files, however small they are. */
const FILES_PER_SPLIT = 200;

/** The information about one listing of the files. It is kept until a file changes. */
interface Listing {
  readonly fingerprint: string;
  readonly files: readonly InputFile[];
  readonly description: FileDescription;
  readonly columns: readonly TableColumn[];
  readonly partitionColumns: readonly TableColumn[];
  /** The splits of all files. Cutting CSV files takes a job. */
  splits?: readonly Split[];
}

export class FileSource {
  readonly #format: FileFormat;
  readonly #paths: readonly (string | URL)[];
  readonly #schema: Readonly<Record<string, string>> | undefined;
  #listing: Listing | undefined;

  constructor(format: FileFormat, paths: readonly (string | URL)[], schema?: Readonly<Record<string, string>>) {
    this.#format = format;
    this.#paths = paths;
    this.#schema = schema;
  }

  /** Every action lists the files again, so it sees the files that exist when it starts. */
  async table(action: Action): Promise<Table> {
    const files = await listFiles(this.#format, this.#paths, action);
    const fingerprint = JSON.stringify(files);
    const isCurrent = this.#listing?.fingerprint === fingerprint && files.every(({ version }) => version !== undefined);
    const listing = isCurrent
      ? (this.#listing as Listing)
      : { fingerprint, files, ...(await this.#describe(files, action)) };
    this.#listing = listing;
    return {
      columns: listing.columns,
      estimatedRows: totalBytes(files) / listing.description.bytesPerRow,
      scan: (bindings, conditions) => this.#scan(listing, bindings, conditions, action),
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
      partitionColumns.push(find(declared ?? [], key) ?? (await inferPartitionColumn(key, files, action.analyzer)));
    }
    const declaredInFiles = declared?.filter(({ name }) => find(partitionColumns, name) === undefined);
    const description = await this.#format.describe(files, declaredInFiles, action);
    // As in DuckDB, a directory overrides a stored column of the same name.
    const first = (declared ?? description.columns).map((column) => find(partitionColumns, column.name) ?? column);
    return { description, partitionColumns, columns: [...new Set([...first, ...partitionColumns])] };
  }

  async #scan(
    listing: Listing,
    bindings: readonly ColumnBinding[],
    conditions: readonly Expression[],
    action: Action,
  ): Promise<TableScan> {
    const { columns, description } = listing;
    const selected = bindings.map(({ name, index }) => {
      const column = columns[index]!;
      return { alias: name, column, isStored: !listing.partitionColumns.includes(column) };
    });
    const fromDirectories = selected.filter(({ isStored }) => !isStored);
    const files = await prunePartitions(listing.files, fromDirectories, conditions, action.analyzer);
    const readsAll = files.length === listing.files.length;
    const splits = (readsAll && listing.splits) || (await this.#split(files, description, action));
    if (readsAll && !action.isDryRun) listing.splits = splits;

    const scanned = { listed: listing.files, files, columns, selected, count: splits.length };
    return {
      source: scanSource({ format: this.#format, paths: this.#paths, ...scanned }),
      input: {
        rdd: action.context.parallelize(splits, splits.length),
        empty: emptyQuery(columns, bindings),
        reader: { kind: "files", layout: description.layout, stored: description.columns, selected },
      },
    };
  }

  async #split(files: readonly InputFile[], description: FileDescription, action: Action): Promise<Split[]> {
    const bytes = splitBytes(files, action);
    if (totalBytes(files) <= Math.min(bytes, MIN_SPLIT_BYTES)) {
      return [{ parts: files.map((file) => ({ file, start: 0, length: file.size })) }];
    }
    const parts = await this.#format.cut(files, bytes, description, action);
    return packRanges(parts, bytes, bytes / FILES_PER_SPLIT).map((packed) => ({ parts: packed }));
  }
}

/** An empty text file has no rows, but an empty Parquet file is damaged. */
export async function listFiles(format: FileFormat, paths: readonly (string | URL)[], { context }: Action) {
  const isParquet = format.name === "parquet";
  const listed = await fileSystem(context).listFiles(paths, { subdirectories: "all", raw: isParquet });
  return isParquet ? listed : listed.filter(({ size }) => size > 0);
}

/** Returns the size of the splits of these files. */
export function splitBytes(files: readonly InputFile[], { context, settings }: Action): number {
  const perSlot = Math.ceil(totalBytes(files) / context.defaultParallelism);
  return Math.min(settings.maxPartitionBytes, Math.max(MIN_SPLIT_BYTES, perSlot));
}

interface FileScan {
  readonly format: FileFormat;
  readonly paths: readonly (string | URL)[];
  readonly listed: readonly InputFile[];
  /** The listed files that are read. */
  readonly files: readonly InputFile[];
  readonly columns: readonly TableColumn[];
  readonly selected: readonly { readonly alias: string; readonly column: TableColumn }[];
  /** The number of tasks. */
  readonly count: number;
}

/** Describes a scan of files to the planner. */
export function scanSource({ format, paths, listed, files, columns, selected, count }: FileScan) {
  const fileCount = files.length === listed.length ? files.length : `${files.length} of ${listed.length}`;
  const items = selected.map(({ alias, column }) => `${column.name} AS ${alias}`);
  const total = totalBytes(files);
  return {
    kind: "partitions",
    label: `${format.name} ${paths.join(", ")} (files: ${fileCount}) [${items.join(", ")}]`,
    count,
    bytes: bytesOfColumns(total, selected, columns),
    cheap: total <= MIN_SPLIT_BYTES && files.length <= 1,
  } as const;
}

export function totalBytes(files: readonly InputFile[]): number {
  return files.reduce((sum, { size }) => sum + size, 0);
}
