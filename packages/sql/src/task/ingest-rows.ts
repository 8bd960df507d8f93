/** Converts a partition of JavaScript objects to Parquet pieces. */

import type { DuckDBValue } from "@duckdb/node-api";
import { VolleyError } from "volley";
import type { Batch } from "volley/extend";
import { showValue, warnOnce } from "volley/internal";
import { fieldOf, isRecord, storedRow, type ZodSchema } from "volley/schema";
import { duckdb, executionError } from "../base/duckdb.js";
import { encode } from "../types/exchange-encoding.js";
import { fromJs } from "../types/from-js.js";
import { type SqlType, structType, type TableColumn, transferType } from "../types/sql-type.js";
import { KernelConnection } from "./kernel.js";
import { copyToFiles } from "./outputs.js";
import { cutIntoPieces, type Piece } from "./pieces.js";
import { unknownFieldFinder } from "./unknown-fields.js";

export const INGESTED = "ingested";

export interface IngestSpec {
  readonly columns: readonly TableColumn[];
  readonly timeZone: string;
  /** Whether the columns were inferred from a sample, in which case another field would be lost unnoticed. */
  readonly inferred: boolean;
  /** Checks and converts each row first. */
  readonly schema?: ZodSchema | undefined;
}

export async function* ingestRows(spec: IngestSpec, batches: AsyncIterable<Batch<unknown>>): AsyncGenerator<Piece> {
  const { columns } = spec;
  const connection = await KernelConnection.open(spec.timeZone);
  const types = columns.map(({ type }) => transferType(type));
  await ingest(connection, types, batches, rowConverter(spec));

  const items = columns.map(({ type }, index) => `${encode(`CAST(c${index} AS ${type.sql})`, type)} AS c${index}`);
  const files = await copyToFiles(connection, `SELECT ${items.join(", ")} FROM ${INGESTED}`, "exchange").catch(
    (error: unknown) => Promise.reject(executionError(error)),
  );
  connection.close();
  for (const { path, rows } of files) yield* cutIntoPieces(path, rows);
}

/** Creates the table `INGESTED`, with the columns `c0`, `c1` and so on. */
export async function ingest(
  connection: KernelConnection,
  types: readonly SqlType[],
  batches: AsyncIterable<Pick<Batch<unknown>, "rows">>,
  convert: (row: unknown) => DuckDBValue[],
): Promise<void> {
  await connection.run(
    `CREATE TEMP TABLE ${INGESTED} (${types.map(({ sql }, index) => `c${index} ${sql}`).join(", ")})`,
  );
  const appender = await connection.native.createAppender(INGESTED, "main", "temp");
  try {
    const writer = duckdb().DuckDBDataChunkWriter.forAppender(appender);
    for await (const batch of batches) {
      for (const row of batch.rows()) writer.appendRow(convert(row));
    }
    writer.flush();
  } finally {
    appender.closeSync();
  }
}

export function rowConverter({ columns, inferred, schema }: IngestSpec): (row: unknown) => DuckDBValue[] {
  const fields = columns.map((column) => ({
    ...column,
    convert: fromJs(column.type, `column "${column.name}"`, column.declared),
  }));
  const findUnknown = inferred ? unknownFieldFinder(structType(columns)) : undefined;
  const invalid = (problem: string, row: unknown) => new VolleyError("INVALID_DATA", `${problem}: ${showValue(row)}`);
  let isFirst = true;
  return (input) => {
    const isList = !inferred && schema === undefined && Array.isArray(input);
    if (isList && input.length !== columns.length) throw invalid(`a row must have ${columns.length} values`, input);
    const row = isList
      ? Object.fromEntries(columns.map(({ name }, index) => [name, input[index]]))
      : storedRow(schema, input, invalidRow);
    if (!isRecord(row)) throw invalid("a row of a DataFrame must be an object", row);
    if (isFirst) warnOfOtherCase(columns, row);
    isFirst = false;
    const extra = findUnknown?.(row);
    if (extra !== undefined) throw invalid(`pass a schema, because the first rows have no field "${extra}"`, row);
    return fields.map(({ name, notNull, convert }) => {
      const value = convert(fieldOf(row, name));
      if (value === null && notNull) throw invalid(`column "${name}" is declared "not null"`, row);
      return value;
    });
  };
}

/** Names in SQL are not case-sensitive, but the fields of a row are. */
function warnOfOtherCase(columns: readonly TableColumn[], row: object): void {
  const keys = Object.keys(row);
  for (const { name } of columns.filter((column) => !keys.includes(column.name))) {
    const other = keys.find((key) => key.toLowerCase() === name.toLowerCase());
    if (other !== undefined)
      warnOnce(
        "FIELD_NOT_READ",
        `The column "${name}" is null in rows that have the field "${other}". Spell it that way in the schema`,
      );
  }
}

function invalidRow(problem: string): VolleyError {
  return new VolleyError("INVALID_DATA", `createDataFrame: ${problem}`);
}
