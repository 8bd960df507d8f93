/** The function that every task of a query runs: find or stage the input files, run the fragment, hand on the result. */

import { statSync } from "node:fs";
import { type CollectionAccumulator, VolleyError } from "volley";
import { type Batch, localPathOf, type QueryOperator } from "volley/extend";
import { addTaskMetrics, currentScan } from "volley/internal";
import { executionError, FAULTY_OPTIMIZERS } from "../base/duckdb.js";
import { MUST_DISTRIBUTE } from "../base/must-distribute.js";
import {
  FIRST_POSITION,
  fileList,
  GENERATED_PREFIX,
  INPUT_POSITION,
  NO_HIVE_PARTITIONING,
  TASK_INDEX,
  UUID_SALT,
  withTables,
} from "../base/sql-text.js";
import type { RangeTest } from "../logical/nodes.js";
import type { KeyFilter, ShuffledRows } from "../planner/physical.js";
import { bindParameters, type QueryParameter } from "../types/parameters.js";
import { findDamagedFile } from "./damaged-files.js";
import {
  type FileScanSpec,
  requireUnchanged,
  type ScanContext,
  type Split,
  type SplitPart,
  type StagedFile,
  stageParts,
} from "./file-scan.js";
import { fileVersion } from "./footer-answers.js";
import { appendVectors, type VectorReader } from "./ingest-rows.js";
import { KernelConnection, newScratchDirectory, sharesOf } from "./kernel.js";
import { type Output, runQuery } from "./outputs.js";
import { assembleFiles, type Piece } from "./pieces.js";
import { startProfile } from "./profile.js";
import { firstRowPosition, resetRowPositions } from "./row-positions.js";
import { isLongLineError, isLooseLineError, isOtherNullError } from "./stage-text.js";
import { bindFunctions, type UserFunction } from "./user-functions.js";
import type { Values } from "./vector-table.js";

/** One parent RDD of a fragment, whose rows are Parquet pieces, the vectors of `ingestRows`, or file splits. */
export interface InputSpec {
  /** The name by which the fragment reads the input. */
  readonly name: string;
  /** A query with the input's columns and no rows. */
  readonly empty: string;
  readonly reader:
    | { readonly kind: "pieces"; readonly select: string }
    | VectorReader
    | ({ readonly kind: "files" } & FileScanSpec);
  readonly keyFilters?: readonly KeyFilter[] | undefined;
}

/** Marks a fragment that is the whole query, as the user wrote it. */
export interface WholeQuery {
  /** The number of slots whose threads and memory the task may use. */
  readonly slots: number;
  readonly parameters: readonly QueryParameter[];
}

/** What makes a task that runs again return the same random values. */
export interface Seeds {
  /** From 0 to 1. Seeds `random()`. */
  readonly seed: number;
  /** Random bits, to which each task adds its partition. They make the UUIDs of tasks with equal seeds differ. */
  readonly uuidSalt: bigint;
}

export interface FragmentSpec extends Seeds {
  readonly sql: string;
  readonly inputs: readonly InputSpec[];
  readonly output: Output;
  /** The index in the stage of the fragment's first task. */
  readonly firstPartition: number;
  /** The number of tasks of the stage. */
  readonly stageTasks: number;
  readonly timeZone: string;
  readonly whole?: WholeQuery | undefined;
}

/** What a task has done. */
export interface TaskReport {
  readonly partition: number;
  readonly rows: number;
  readonly rowsScanned: number;
  readonly bytesScanned: number;
  readonly spilledBytes: number;
  readonly shuffled?: ShuffledRows | undefined;
  /** Only a whole query has them. */
  readonly operators?: readonly QueryOperator[] | undefined;
}

/** The inputs of a task, as it has received them. */
interface Received {
  readonly partition: number;
  readonly pieces: ReadonlyMap<InputSpec, readonly string[]>;
  readonly parts: ReadonlyMap<InputSpec, readonly SplitPart[]>;
  /** The queries of the inputs that have been appended to tables. */
  readonly appended: Map<InputSpec, string>;
}

type Rows = Iterable<unknown> | AsyncIterable<unknown>;

/** Bounds the memory in which a slot remembers the versions of files. */
const MAX_CACHED_FOOTERS = 100_000;
const GOLDEN_RATIO = 0.6180339887498949;

/** `parameters` are the batches of each parent, followed by the partition. */
export async function runFragment(
  spec: FragmentSpec,
  functions: readonly UserFunction[],
  reports: CollectionAccumulator<TaskReport>,
  ...parameters: unknown[]
): Promise<Rows> {
  // Exchanges are read before DuckDB's memory is reserved, because fetching them needs memory too.
  const received = await receive(spec, parameters);
  const { slots = sharesOf(spec.stageTasks) } = spec.whole ?? {};
  const connection = await KernelConnection.open(spec.timeZone, slots, spec.whole !== undefined);
  for (const [index, input] of spec.inputs.entries()) {
    const batches = parameters[index] as AsyncIterable<Batch<Values[]>>;
    if (input.reader.kind === "vectors")
      received.appended.set(input, await appendVectors(connection, input.reader, batches));
  }
  // The inputs that have just been read say nothing about the query.
  currentScan().showShare(0);
  connection.parameters = bindParameters(spec.whole?.parameters ?? []);
  let functionError: unknown;
  const closeFunctions = bindFunctions(connection, functions, (error) => {
    functionError ??= error;
  });
  for (const { macro } of functions) {
    if (spec.sql.includes(`${macro.name}(`)) await connection.run(macro.definition);
  }
  const hasCsv = spec.inputs.some(({ reader }) => reader.kind === "files" && reader.layout.format === "csv");
  let triesParallelCsv = spec.whole !== undefined && hasCsv;
  const found = { hasOtherNulls: false, hasLooseLines: false, hasLongLines: false };
  const reportedParts = new Set<SplitPart>();
  for (;;) {
    resetRowPositions();
    const scans: StagedFile[][] = [];
    try {
      if (canCacheFooters(received, connection)) await connection.configure({ parquet_metadata_cache: "true" });
      const tables = await tablesOf(spec, received, { connection, scans, triesParallelCsv, ...found, reportedParts });
      const rows = await run(spec, withTables(tables, spec.sql), received, { connection, scans, reports });
      closeFunctions();
      return rows;
    } catch (error) {
      if (functionError !== undefined) throw functionError;
      requireUnchanged(scans.flat());
      const irregularity = irregularityOf(error, spec);
      if (irregularity !== undefined && !found[irregularity]) {
        found[irregularity] = true;
        continue;
      }
      const damaged = await findDamagedFile(error, scans.flat(), connection);
      if (damaged === undefined || !triesParallelCsv) throw damaged ?? taskError(error, spec);
      triesParallelCsv = false;
    }
  }
}

/** Returns what a text file may have that DuckDB's fastest way of reading it has failed on. */
function irregularityOf(error: unknown, { inputs }: FragmentSpec) {
  if (inputs.some(({ reader }) => reader.kind === "files" && isOtherNullError(error, reader))) return "hasOtherNulls";
  if (isLooseLineError(error)) return "hasLooseLines";
  return isLongLineError(error) ? "hasLongLines" : undefined;
}

async function receive(spec: FragmentSpec, parameters: readonly unknown[]): Promise<Received> {
  const pieces = new Map<InputSpec, string[]>();
  const parts = new Map<InputSpec, SplitPart[]>();
  for (const [index, input] of spec.inputs.entries()) {
    if (input.reader.kind === "vectors") continue;
    if (input.reader.kind === "pieces") {
      pieces.set(input, await assembleFiles(parameters[index] as AsyncIterable<Batch<Piece>>, newScratchDirectory()));
      continue;
    }
    let splits: Split[] = [];
    for await (const batch of parameters[index] as AsyncIterable<Batch<Split>>) splits = splits.concat(batch.rows());
    // Reading the splits has counted them as rows.
    addTaskMetrics({ rowsRead: -splits.length });
    parts.set(
      input,
      splits.flatMap((split) => split.parts),
    );
  }
  return { partition: spec.firstPartition + (parameters.at(-1) as number), pieces, parts, appended: new Map() };
}

/** Returns the query of each input. Adds the files of each scan to `scans`. */
async function tablesOf(
  { inputs }: FragmentSpec,
  received: Received,
  { scans, ...context }: Omit<ScanContext, "staged" | "joinKeys"> & { scans: StagedFile[][] },
): Promise<{ name: string; sql: string }[]> {
  const tables = new Map<InputSpec, { name: string; sql: string }>();
  let variables = 0;

  async function tableOf(input: InputSpec): Promise<{ name: string; sql: string }> {
    const table = tables.get(input) ?? { name: input.name, sql: (await queryOf(input)) ?? input.empty };
    tables.set(input, table);
    return table;
  }

  async function queryOf(input: InputSpec): Promise<string | undefined> {
    const { reader, keyFilters = [] } = input;
    if (reader.kind === "pieces") return queryOfPieces(reader.select, received.pieces.get(input)!);
    if (reader.kind === "vectors") return received.appended.get(input);
    const staged: StagedFile[] = [];
    scans.push(staged);
    const joinKeys = keyFilters.map((filter) => ({ operand: filter.operand, test: () => keyRange(filter) }));
    return stageParts(reader, received.parts.get(input)!, { ...context, staged, joinKeys });
  }

  async function keyRange({ operand, keys }: KeyFilter): Promise<RangeTest> {
    const read = [];
    for (const input of inputs) {
      if (new RegExp(`\\b${input.name}\\b`).test(keys)) read.push(await tableOf(input));
    }
    const name = `${GENERATED_PREFIX}keys_${variables++}`;
    // A struct keeps the type of its fields even if there are no keys.
    const range = withTables(read, `SELECT struct_pack(low := min(key), high := max(key)) FROM (${keys})`);
    await context.connection.run(`SET VARIABLE ${name} = (${range})`);
    const bound = (operator: ">=" | "<=", field: string) =>
      ({
        kind: "compare",
        operand,
        operator,
        value: { sql: `struct_extract(getvariable('${name}'), '${field}')` },
      }) as const;
    return { kind: "and", tests: [bound(">=", "low"), bound("<=", "high")] };
  }

  for (const input of inputs) await tableOf(input);
  return [...tables.values()];
}

async function run(
  spec: FragmentSpec,
  sql: string,
  { partition, pieces }: Received,
  task: { connection: KernelConnection; scans: readonly StagedFile[][]; reports: CollectionAccumulator<TaskReport> },
): Promise<Rows> {
  const { connection, scans, reports } = task;
  // No other task depends on the rows of a whole query, so DuckDB's own random seeds will do.
  if (spec.whole === undefined) await seedRandom(connection, spec, partition);
  if (spec.sql.includes(UUID_SALT)) await saltUuids(connection, spec, partition);
  if (spec.sql.includes(TASK_INDEX)) await connection.run(`SET VARIABLE ${TASK_INDEX} = ${partition}`);
  if (spec.sql.includes(INPUT_POSITION)) await connection.run(`SET VARIABLE ${FIRST_POSITION} = ${firstRowPosition()}`);

  const files = scans.flat();
  const copies = files.filter(({ localPath, part }) => localPath !== part.file.path);
  // Late materialization can fail with an internal error on a filter on a field of a struct.
  const hasNested = spec.inputs.some(
    ({ reader }) => reader.kind === "files" && reader.selected.some(({ column }) => column.type.children.length > 0),
  );
  if (spec.whole !== undefined && !hasNested) await connection.configure({ disabled_optimizers: FAULTY_OPTIMIZERS });
  const finishProfile = await startProfile(connection, scans);
  const scan = currentScan();
  connection.onProgress = (share) => scan.showShare(share);
  return runQuery(connection, sql, spec.output, partition, async (rows, shuffled) => {
    connection.onProgress = undefined;
    if (spec.output.kind === "rows") scan.expect(rows);
    const { rowsScanned, bytesRead, spilledBytes, operators } = await finishProfile();
    requireUnchanged(files);
    const exchanged = [...pieces.values()].flat().reduce((sum, path) => sum + statSync(path).size, 0);
    // DuckDB also counts the bytes that it reads back after spilling.
    const limit =
      spilledBytes > 0 || files.length === 0 ? files.reduce((sum, { part }) => sum + part.length, 0) : bytesRead;
    const bytesScanned = Math.max(0, Math.min(bytesRead - exchanged, limit));
    // The bytes of copies were counted when they were fetched. A sparse copy takes only the blocks that it has.
    const copied = copies.reduce((sum, { localPath }) => sum + statSync(localPath).blocks * 512, 0);
    const inPlace = copies.length === files.length ? 0 : Math.max(0, bytesScanned - copied);
    addTaskMetrics({ rowsRead: rowsScanned, bytesRead: inPlace, spilledBytes });
    reports.add({
      partition,
      rows,
      rowsScanned,
      bytesScanned,
      spilledBytes,
      shuffled,
      operators: spec.whole && operators,
    });
  });
}

export async function seedRandom(connection: KernelConnection, { seed }: Seeds, partition: number): Promise<void> {
  await connection.run(`SELECT setseed(${(seed + partition * GOLDEN_RATIO) % 1})`);
}

export async function saltUuids(connection: KernelConnection, { uuidSalt }: Seeds, partition: number): Promise<void> {
  // The lowest 62 bits are random in every version of UUID.
  await connection.run(`SET VARIABLE ${UUID_SALT} = ${BigInt.asUintN(62, uuidSalt + BigInt(partition))}`);
}

/** Returns the query of the files that an input's pieces make up. */
export function queryOfPieces(select: string, paths: readonly string[]): string | undefined {
  if (paths.length === 0) return undefined;
  return `SELECT ${select} FROM read_parquet(${fileList(paths)}, ${NO_HIVE_PARTITIONING})`;
}

/**
 * Copies and exchanges are read once, so caching only their footers would just take memory. DuckDB keeps the old footer of
 * a file that is rewritten with the same modification time.
 */
function canCacheFooters({ parts }: Received, { kernel: { pathToVersion } }: KernelConnection): boolean {
  const localPaths = [...parts].flatMap(([{ reader }, own]) =>
    reader.kind === "files" && reader.layout.format === "parquet"
      ? own.flatMap(({ file }) => localPathOf(file) ?? [])
      : [],
  );
  return (
    localPaths.length > 0 &&
    localPaths.every((localPath) => {
      const version = fileVersion(localPath);
      if (!pathToVersion.has(localPath) && pathToVersion.size < MAX_CACHED_FOOTERS)
        pathToVersion.set(localPath, version);
      return pathToVersion.get(localPath) === version;
    })
  );
}

/** A whole query that runs out of memory is not retried, because the driver distributes it instead. */
function taskError(cause: unknown, { whole }: FragmentSpec): VolleyError {
  const error = executionError(cause);
  if (whole === undefined || error.code !== "OUT_OF_MEMORY") return error;
  return new VolleyError(MUST_DISTRIBUTE, "one DuckDB query ran out of memory, so the query is distributed instead");
}
