/** The ways in which a task hands on the result of its query. */

import { existsSync } from "node:fs";
import { join, relative, sep } from "node:path";
import type { DuckDBDataChunk, DuckDBValue } from "@duckdb/node-api";
import type { DeltaFileLayout, SaveSettings } from "volley/formats";
import { quoteName, quoteString } from "../base/sql-text.js";
import type { ShuffledRows } from "../planner/physical.js";
import type { Field } from "../types/sql-type.js";
import { stateCodec } from "../types/state-values.js";
import { toJs } from "../types/to-js.js";
import { type DeltaPiece, deltaCopyOptions } from "./delta-output.js";
import { statisticsOfFiles } from "./delta-statistics.js";
import { type KernelConnection, newScratchDirectory, runningTask, slotMemory } from "./kernel.js";
import { cutIntoPieces } from "./pieces.js";
import { directoryOfSave } from "./save-files.js";

/** The column of a shuffled query that holds the reduce partition. */
export const PARTITION_COLUMN = "_partition";

export type FileFormat = "parquet" | "csv" | "json";

/** The options of a save, with their defaults. */
export type FileSettings = SaveSettings & { readonly format: FileFormat };

export type Output =
  /** Yields `[partition, piece]`. The partition is the task's own, or the first one. */
  | { readonly kind: "exchange"; readonly target: "own" | "first" }
  /** The partition is the value of `PARTITION_COLUMN`. Each task sends its rows with the value `count` to another one. */
  | { readonly kind: "exchange"; readonly target: "column"; readonly count: number }
  /** Yields compressed pieces. */
  | { readonly kind: "cache" }
  /** Yields JavaScript objects. The query returns the transfer types of the columns. */
  | {
      readonly kind: "rows";
      readonly columns: readonly Field[];
      readonly bigints: boolean;
      readonly keepsDigits?: boolean;
    }
  /** Yields `[time, values]` for the state of a stream. The query returns a DOUBLE, and then the state types of the columns. */
  | { readonly kind: "state"; readonly columns: readonly Field[] }
  /** Yields the pieces of the data files of a Delta table. */
  | { readonly kind: "delta"; readonly layout: DeltaFileLayout; readonly partitionBy: readonly string[] }
  /** Yields each `WrittenFile` to `saveWrittenFiles`, which must run in the same task. */
  | {
      readonly kind: "files";
      readonly singleFile?: boolean;
      readonly settings: FileSettings;
      readonly partitionBy: readonly string[];
    };

type CopiedOutput = Exclude<Output, { kind: "rows" | "state" }>;

export interface WrittenFile {
  readonly path: string;
  /** The `key=value` directories that contain the file. */
  readonly directory: string;
  /** For CSV and JSON, DuckDB reports only the total, which the first file then has. */
  readonly rows: number;
  /** What DuckDB reports of the columns of a Parquet file. */
  readonly statistics?: DuckDBValue | undefined;
}

/** Keeps the reports of a stage linear in its number of tasks. */
const REPORTED_PARTITIONS_MAX = 8;

/**
 * The values of a row group take at most this fraction of DuckDB's memory in a slot. Neither writing nor reading a row
 * group can spill, and each holds it more than once, beside the joins and sorts of the query. Narrow rows reach DuckDB's
 * limit of 122,880 rows first.
 */
const ROW_GROUP_MEMORY_FRACTION = 1 / 8;

const STAR_KEY = "volley_star_column";

const COPY_OPTIONS = {
  // Exchanges are read once, so dictionaries and compression would cost more than they save.
  exchange: "FORMAT parquet, COMPRESSION uncompressed, DICTIONARY_SIZE_LIMIT 0",
  parquet: "FORMAT parquet",
  csv: "FORMAT csv",
  json: "FORMAT json",
} as const;

/**
 * Runs the query, and returns the rows of the task. `partition` is the task's index in its stage. `onFinished` is called
 * with the number of the query's rows, before the connection runs anything else.
 */
export async function runQuery(
  connection: KernelConnection,
  sql: string,
  output: Output,
  partition: number,
  onFinished: (rows: number, shuffled?: ShuffledRows) => Promise<void>,
): Promise<Iterable<unknown> | AsyncIterable<unknown>> {
  if (output.kind === "rows" || output.kind === "state") {
    // A temporary table can spill, and reading it needs no long step that could not be cancelled.
    const [count] = await (await connection.run(`CREATE TEMP TABLE result AS ${sql}`)).getRows();
    await onFinished(Number(count![0]));
    return readResult(connection, output.kind === "rows" ? objectReader(output) : stateReader(output.columns));
  }
  const files = await copyResult(connection, sql, output);
  const rows = files.reduce((sum, file) => sum + file.rows, 0);
  const isShuffle = output.kind === "exchange" && output.target === "column";
  await onFinished(rows, isShuffle ? { rows, ...shuffledRows(files, output.count, partition) } : undefined);
  const pathToStatistics =
    output.kind === "delta" ? await statisticsOfFiles(output.layout, files, connection) : undefined;
  // Closing frees the kernel's memory for the operator that receives the pieces.
  connection.close();
  if (output.kind !== "files") return piecesOf(files, output, partition, pathToStatistics);
  // Saved output keeps one file even without rows, so that it can be read back.
  return rows > 0 || partition === 0 ? files.map(({ path, directory, rows }) => ({ path, directory, rows })) : [];
}

function copyResult(connection: KernelConnection, sql: string, output: CopiedOutput): Promise<WrittenFile[]> {
  switch (output.kind) {
    case "files": {
      const { settings, partitionBy } = output;
      return copyToFiles(connection, sql, settings.format, partitionBy, copyOptions(settings), directoryOfSave());
    }
    case "delta":
      return copyToFiles(connection, sql, "parquet", output.partitionBy, deltaCopyOptions(output.layout));
    case "cache":
      return copyToFiles(connection, sql, "parquet");
    case "exchange":
      return copyToFiles(connection, sql, "exchange", output.target === "column" ? [PARTITION_COLUMN] : []);
  }
}

/** Text is compressed when it is saved, because its header may be replaced first. */
function copyOptions({ format, compression = "snappy", header, sep, nullValue }: FileSettings): string {
  if (format === "parquet") return `, COMPRESSION ${compression === "none" ? "uncompressed" : compression}`;
  return format === "csv" ? `, HEADER ${header}, DELIMITER ${quoteString(sep)}, NULLSTR ${quoteString(nullValue)}` : "";
}

async function copyToFiles(
  connection: KernelConnection,
  sql: string,
  format: keyof typeof COPY_OPTIONS,
  partitionBy: readonly string[] = [],
  options = "",
  directory = newScratchDirectory(),
): Promise<WrittenFile[]> {
  const target = join(directory, "output");
  // Even in quotes, DuckDB takes the name * for all columns.
  const keys = partitionBy.map((name) => (name === "*" ? STAR_KEY : quoteName(name)));
  const query = keys.includes(STAR_KEY) ? `SELECT * RENAME ("*" AS ${STAR_KEY}) FROM (${sql})` : sql;
  const partitioning = keys.length === 0 ? "" : `, PARTITION_BY (${keys.join(", ")})`;
  // Where the temporary directory ignores case, `US` and `us` share a directory, and one file would replace the other.
  const naming = partitionBy.length === 0 || format === "exchange" ? "" : ", FILENAME_PATTERN 'data_{i}_{uuid}'";
  const copy = `COPY (${query}) TO ${quoteString(target)} (${COPY_OPTIONS[format]}${partitioning}${naming}${options}`;
  let written: Omit<WrittenFile, "directory">[];
  if (format === "csv" || format === "json") {
    const [[total, paths]] = (await (await connection.run(`${copy}, RETURN_FILES)`)).getRowsJS()) as [
      [bigint, string[]],
    ];
    written = paths.map((path, index) => ({ path, rows: index === 0 ? Number(total) : 0 }));
  } else {
    const groupBytes = Math.ceil(slotMemory() * ROW_GROUP_MEMORY_FRACTION);
    const rows = await (await connection.run(`${copy}, ROW_GROUP_SIZE_BYTES ${groupBytes}, RETURN_STATS)`)).getRows();
    written = rows.map(([path, count, , , statistics]) => ({ path: String(path), rows: Number(count), statistics }));
  }
  const files = written.map((file) => ({
    ...file,
    path: storedPath(file.path),
    directory: relative(target, file.path).split(sep).slice(0, -1).join("/").replace(`${STAR_KEY}=`, "%2A="),
  }));
  // A partition may have several files, which DuckDB numbers in the order of their rows.
  return files.sort((a, b) => a.path.length - b.path.length || (a.path < b.path ? -1 : 1));
}

/** Windows drops the final dots of a directory's name when DuckDB creates it, but not when Node opens it. */
function storedPath(path: string): string {
  return process.platform !== "win32" || existsSync(path) ? path : path.replace(/(=[^\\/]*?)\.+(?=[\\/])/g, "$1");
}

/** The choice for spread rows depends on nothing that could differ when the task runs again. */
function reducePartition(directory: string, count: number, mapPartition: number): number {
  const value = Number(directory.split("=")[1]);
  return value === count ? mapPartition % count : value;
}

function shuffledRows(files: readonly WrittenFile[], count: number, mapPartition: number): Omit<ShuffledRows, "rows"> {
  const partitionToRows = new Map<number, number>();
  let spreadRows = 0;
  for (const { directory, rows } of files) {
    const partition = reducePartition(directory, count, mapPartition);
    partitionToRows.set(partition, (partitionToRows.get(partition) ?? 0) + rows);
    if (directory.endsWith(`=${count}`)) spreadRows += rows;
  }
  return { spreadRows, largest: [...partitionToRows].sort((a, b) => b[1] - a[1]).slice(0, REPORTED_PARTITIONS_MAX) };
}

function* piecesOf(
  files: readonly WrittenFile[],
  output: Exclude<CopiedOutput, { kind: "files" }>,
  partition: number,
  pathToStatistics: ReadonlyMap<string, DeltaPiece["statistics"]> | undefined,
): Generator<unknown> {
  for (const { path, directory, rows } of files) {
    if (rows === 0) continue;
    for (const piece of cutIntoPieces(path, rows)) {
      if (output.kind === "delta")
        yield {
          ...piece,
          directory,
          statistics: piece.first ? pathToStatistics!.get(path)! : [],
        } satisfies DeltaPiece;
      else if (output.kind === "cache") yield piece;
      else if (output.target === "column") yield [reducePartition(directory, output.count, partition), piece];
      else yield [output.target === "own" ? partition : 0, piece];
    }
  }
}

type ChunkReader = (chunk: DuckDBDataChunk) => unknown[];

async function* readResult(connection: KernelConnection, rowsOf: ChunkReader): AsyncGenerator<unknown> {
  const result = await connection.native.stream("SELECT * FROM result");
  try {
    for await (const chunk of result) {
      runningTask().signal.throwIfAborted();
      yield* rowsOf(chunk);
    }
  } finally {
    result.closeSync();
    connection.close();
  }
}

function objectReader({ columns, bigints, keepsDigits }: Output & { kind: "rows" }): ChunkReader {
  const fields = columns.map(({ name, type, declared }) => ({
    name,
    convert: toJs(type, { bigints, keepsDigits, label: `column "${name}"`, column: name }, declared),
    isExact: declared?.isExact === true,
  }));
  const template = Object.fromEntries(columns.map(({ name }) => [name, null]));
  return (chunk) => {
    // Copies of one template share a shape, and have an own property even for a column named `__proto__`.
    const rows = Array.from({ length: chunk.rowCount }, (): Record<string, unknown> => ({ ...template }));
    for (const [index, { name, convert, isExact }] of fields.entries()) {
      const vector = chunk.getColumnVector(index);
      rows.forEach((row, position) => {
        row[name] = convert(vector.getItem(position));
        if (isExact && row[name] === undefined) delete row[name];
      });
    }
    return rows;
  };
}

function stateReader(columns: readonly Field[]): ChunkReader {
  const codecs = columns.map(({ type }) => stateCodec(type));
  return (chunk) => {
    const vectors = codecs.map(({ read }, index) => ({ read, vector: chunk.getColumnVector(index + 1) }));
    const valuesAt = (position: number) => vectors.map(({ read, vector }) => read(vector.getItem(position)));
    return chunk.getColumnValues(0).map((time, position) => [time, valuesAt(position)]);
  };
}
