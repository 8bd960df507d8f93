/** The task that applies one step of a streaming DataFrame to a partition of a batch. See incremental/split-frame.ts. */

import type { Batch } from "volley/extend";
import { executionError } from "../base/duckdb.js";
import { quoteName, withTables } from "../base/sql-text.js";
import { bindParameters, type QueryParameter } from "../types/parameters.js";
import { type Field, transferType } from "../types/sql-type.js";
import { stateCodec, stateType } from "../types/state-values.js";
import { type Batches, batchVectors, INGESTED, type IngestSpec, ingestRows } from "./ingest-rows.js";
import { KernelConnection, newScratchDirectory } from "./kernel.js";
import { type Output, runQuery } from "./outputs.js";
import { assembleFiles, type Piece } from "./pieces.js";
import { queryOfPieces, type Seeds, saltUuids, seedRandom } from "./run-fragment.js";
import { bindFunctions, type UserFunction } from "./user-functions.js";
import { createVectorTable } from "./vector-table.js";

/** The table that holds the rows at the watermark. */
export const TIMED = "timed";

/** What a step does in every batch. */
export interface StepSpec {
  /** The rows are the records of the stream, or arrays of state values. Queries read them as `INGESTED`. */
  readonly input:
    | ({ readonly kind: "records" } & IngestSpec)
    | { readonly kind: "state"; readonly columns: readonly Field[] };
  /** The static sides of its joins, whose pieces are the other parents of the task. */
  readonly tables: readonly { readonly name: string; readonly select: string; readonly empty: string }[];
  /** Set if the step has the watermark: the query of `TIMED`, and the expression of its event time in microseconds. */
  readonly timed: { readonly sql: string; readonly micros: string } | undefined;
  readonly sql: string;
  readonly output: Output;
  /** Whether a partition without rows has a result too. */
  readonly runsWithoutRows: boolean;
  readonly readsClock: boolean;
  readonly isRandom: boolean;
  readonly timeZone: string;
  readonly parameters: readonly QueryParameter[];
}

/** The event times of a partition. */
export interface EventTimes {
  /** The largest that is not in the future, in epoch milliseconds, or -Infinity. */
  readonly largest: number;
  readonly futureRows: number;
  readonly nullRows: number;
}

/** What a step with the watermark needs to know of the batch. */
export interface EventTimeObserver {
  /** Later times are in the future. */
  readonly latestMs: number;
  /** Runs in each task. */
  readonly report: (partition: number, times: EventTimes) => void;
}

export interface StepBatch extends Seeds {
  /** The processing time, in epoch milliseconds. */
  readonly timeMs: number;
  readonly observer: EventTimeObserver | undefined;
  /** Set if the records arrive as Parquet pieces: the select list that decodes them, and a query for when there are none. */
  readonly pieces: { readonly select: string; readonly empty: string } | undefined;
}

/** The functions of DuckDB that read its clock, and the types of their results. */
const CLOCK_FUNCTIONS = {
  now: "TIMESTAMPTZ",
  get_current_timestamp: "TIMESTAMPTZ",
  transaction_timestamp: "TIMESTAMPTZ",
  current_localtimestamp: "TIMESTAMP",
  current_date: "DATE",
  today: "DATE",
};

/** `parameters` are the batches of each parent, followed by the partition. */
export async function runStep(
  spec: StepSpec,
  functions: readonly UserFunction[],
  batch: StepBatch,
  ...parameters: unknown[]
): Promise<Iterable<unknown> | AsyncIterable<unknown>> {
  const partition = parameters.at(-1) as number;
  const rest = (parameters[0] as Batches)[Symbol.asyncIterator]();
  const first = await rest.next();
  if (first.done && !spec.runsWithoutRows) {
    batch.observer?.report(partition, { largest: Number.NEGATIVE_INFINITY, futureRows: 0, nullRows: 0 });
    return [];
  }
  const tables: { name: string; sql: string }[] = [];
  for (const [index, { name, select, empty }] of spec.tables.entries()) {
    const paths = await assembleFiles(parameters[index + 1] as AsyncIterable<Batch<Piece>>, newScratchDirectory());
    tables.push({ name, sql: queryOfPieces(select, paths) ?? empty });
  }
  const rows = continued(first, rest);
  if (batch.pieces !== undefined) {
    const paths = await assembleFiles(rows as AsyncIterable<Batch<Piece>>, newScratchDirectory());
    tables.push({ name: INGESTED, sql: queryOfPieces(batch.pieces.select, paths) ?? batch.pieces.empty });
  }
  const connection = await KernelConnection.open(spec.timeZone);
  if (batch.pieces === undefined) await ingestInput(connection, spec.input, rows);

  connection.parameters = bindParameters(spec.parameters);
  let functionError: unknown;
  const closeFunctions = bindFunctions(connection, functions, (error) => {
    functionError ??= error;
  });
  try {
    for (const { macro } of functions) await connection.run(macro.definition);
    if (spec.readsClock) await fixClock(connection, batch.timeMs);
    if (spec.isRandom) {
      await seedRandom(connection, batch, partition);
      await saltUuids(connection, batch, partition);
    }
    if (spec.timed !== undefined) {
      await connection.run(`CREATE TEMP TABLE ${TIMED} AS ${withTables(tables, spec.timed.sql)}`);
      batch.observer?.report(partition, await eventTimes(connection, spec.timed.micros, batch.observer.latestMs));
    }
    return await runQuery(connection, withTables(tables, spec.sql), spec.output, partition, async () =>
      closeFunctions(),
    );
  } catch (error) {
    throw functionError ?? executionError(error);
  }
}

async function* continued<T>(first: IteratorResult<T>, rest: AsyncIterator<T>): AsyncGenerator<T> {
  if (first.done) return;
  yield first.value;
  yield* { [Symbol.asyncIterator]: () => rest };
}

async function ingestInput(connection: KernelConnection, input: StepSpec["input"], batches: Batches): Promise<void> {
  const types = input.columns.map(({ type }) => (input.kind === "records" ? transferType(type) : stateType(type)));
  const vectors = input.kind === "records" ? ingestRows(input, batches) : stateVectors(input.columns, batches);
  await createVectorTable(connection, types, vectors, INGESTED);
}

function stateVectors(fields: readonly Field[], batches: Batches) {
  const codecs = fields.map(({ type }) => stateCodec(type));
  return batchVectors(batches, codecs.length, (row, columns) => {
    for (let at = 0; at < codecs.length; at++) columns[at]!.push(codecs[at]!.write((row as unknown[])[at]));
  });
}

/** As in Spark, the current time is that of the batch, also when the batch is repeated. The macros end with the connection. */
async function fixClock(connection: KernelConnection, timeMs: number): Promise<void> {
  const time = `make_timestamptz(${Math.round(timeMs * 1000)})`;
  for (const [name, type] of Object.entries(CLOCK_FUNCTIONS))
    await connection.run(`CREATE TEMP MACRO ${quoteName(name)}() AS CAST(${time} AS ${type})`);
}

async function eventTimes(connection: KernelConnection, micros: string, latestMs: number): Promise<EventTimes> {
  const isFuture = `time > CAST('${latestMs}' AS DOUBLE)`;
  const result = await connection.run(
    `SELECT max(time) FILTER (NOT ${isFuture}), count(*) FILTER (${isFuture}), count(*) - count(time)
     FROM (SELECT floor(${micros} / 1000) AS time FROM ${TIMED})`,
  );
  const [largest, futureRows, nullRows] = (await result.getRows())[0] ?? [];
  return {
    largest: Number(largest ?? Number.NEGATIVE_INFINITY),
    futureRows: Number(futureRows),
    nullRows: Number(nullRows),
  };
}
