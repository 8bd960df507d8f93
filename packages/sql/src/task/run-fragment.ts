/** The function that every task of a query runs: stage the inputs as files, run the fragment, hand on the result. */

import type { Batch } from "volley/extend";
import { executionError } from "../base/duckdb.js";
import { fileList, UUID_SALT, withTables } from "../base/sql-text.js";
import { findDamagedFile } from "./damaged-files.js";
import { type FileScanSpec, type Split, type StagedFile, stageSplits } from "./file-scan.js";
import { KernelConnection, newScratchDirectory } from "./kernel.js";
import { type Output, runQuery } from "./outputs.js";
import { assembleFiles, type Piece } from "./pieces.js";
import { bindFunctions, type UserFunction } from "./user-functions.js";

/** One parent RDD of a fragment, whose rows are Parquet pieces or file splits. */
export interface InputSpec {
  /** The name by which the fragment reads the input. */
  readonly name: string;
  /** A query with the input's columns and no rows. */
  readonly empty: string;
  readonly reader: { readonly kind: "pieces"; readonly select: string } | ({ readonly kind: "files" } & FileScanSpec);
}

export interface FragmentSpec {
  readonly sql: string;
  readonly inputs: readonly InputSpec[];
  readonly output: Output;
  /** The index in the stage of the fragment's first task. */
  readonly firstPartition: number;
  readonly timeZone: string;
  /** From 0 to 1. Seeds `random()`, so that a task that runs again returns the same rows. */
  readonly seed: number;
  /** Random bits, to which each task adds its partition. They make the UUIDs of tasks with equal seeds differ. */
  readonly uuidSalt: bigint;
}

type Batches<T> = AsyncIterable<Batch<T>>;

const GOLDEN_RATIO = 0.6180339887498949;

/** `parameters` are the batches of each parent, followed by the partition. */
export async function runFragment(
  spec: FragmentSpec,
  functions: readonly UserFunction[],
  ...parameters: unknown[]
): Promise<Iterable<unknown> | AsyncIterable<unknown>> {
  const partition = spec.firstPartition + (parameters.at(-1) as number);
  const queries = new Map<InputSpec, string | undefined>();
  // Exchanges are read before DuckDB's memory is reserved, because fetching them needs memory too.
  for (const [index, input] of spec.inputs.entries()) {
    if (input.reader.kind !== "pieces") continue;
    queries.set(input, await stagePieces(input.reader.select, parameters[index] as Batches<Piece>));
  }

  const connection = await KernelConnection.open(spec.timeZone);
  const files: StagedFile[] = [];
  let functionError: unknown;
  bindFunctions(connection, functions, (error) => {
    functionError ??= error;
  });
  try {
    for (const [index, input] of spec.inputs.entries()) {
      if (input.reader.kind !== "files") continue;
      queries.set(input, await stageSplits(input.reader, parameters[index] as Batches<Split>, connection, files));
    }
    const tables = spec.inputs.map((input) => ({ name: input.name, sql: queries.get(input) ?? input.empty }));
    await connection.run(`SELECT setseed(${(spec.seed + partition * GOLDEN_RATIO) % 1})`);
    // The lowest 62 bits are random in every version of UUID.
    const salt = BigInt.asUintN(62, spec.uuidSalt + BigInt(partition));
    if (spec.sql.includes(UUID_SALT)) await connection.run(`SET VARIABLE ${UUID_SALT} = ${salt}`);
    return await runQuery(connection, withTables(tables, spec.sql), spec.output, partition);
  } catch (error) {
    throw functionError ?? (await findDamagedFile(error, files, connection)) ?? executionError(error);
  }
}

/** Returns the query that reads a partition of pieces, or undefined if the partition is empty. */
async function stagePieces(select: string, batches: Batches<Piece>): Promise<string | undefined> {
  const paths = await assembleFiles(batches, newScratchDirectory());
  if (paths.length === 0) return undefined;
  return `SELECT ${select} FROM read_parquet(${fileList(paths)}, hive_partitioning = false)`;
}
