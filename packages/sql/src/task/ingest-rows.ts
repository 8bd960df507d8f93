/** Converts a partition of JavaScript objects to vectors, and appends those to a table for the query of the same task. */

import type { DuckDBValue } from "@duckdb/node-api";
import { VolleyError } from "volley";
import type { Batch } from "volley/extend";
import { showValue, warnOnce } from "volley/internal";
import { fieldOf, isRecord, storedRow, type ZodSchema } from "volley/schema";
import { executionError } from "../base/duckdb.js";
import { selectList } from "../base/sql-text.js";
import type { ColumnBinding } from "../logical/nodes.js";
import { decode, encode } from "../types/exchange-encoding.js";
import { fromJs } from "../types/from-js.js";
import { type SqlType, structType, type TableColumn, transferType } from "../types/sql-type.js";
import type { KernelConnection } from "./kernel.js";
import { unknownFieldFinder } from "./unknown-fields.js";
import { createVectorTable, type Values, VECTOR_ROWS } from "./vector-table.js";

export const INGESTED = "ingested";

export type Batches = AsyncIterable<Pick<Batch<unknown>, "rows">>;
/** Pushes each value of a row to its column. */
type AddRow = (row: unknown, columns: DuckDBValue[][]) => void;

export interface IngestSpec {
  readonly columns: readonly TableColumn[];
  readonly timeZone: string;
  /** Whether the columns were inferred from a sample, in which case another field would be lost unnoticed. */
  readonly inferred: boolean;
  /** Checks and converts each row first. */
  readonly schema?: ZodSchema | undefined;
  /** Set if the rows are known to be plain objects of scalars, so that no part of them has `toJSON`. */
  readonly arePlain?: boolean;
}

/** Yields the values of each column for a vector of rows. They stay in the task, whose query appends them. */
export function ingestRows(spec: IngestSpec, batches: Batches): AsyncGenerator<Values[]> {
  return batchVectors(batches, spec.columns.length, rowConverter(spec));
}

/** Like `ingestRows`, for a synchronous source. It saves measuring each row for a batch. */
export function ingestRecords(
  spec: IngestSpec,
  limit: number | undefined,
  rows: Iterable<unknown>,
): Iterable<Values[]> {
  return inVectors(
    limit === undefined ? rows : Iterator.from(rows).take(limit),
    spec.columns.length,
    rowConverter(spec),
  );
}

export async function* batchVectors(batches: Batches, width: number, add: AddRow): AsyncGenerator<Values[]> {
  for await (const batch of batches) yield* inVectors(batch.rows(), width, add);
}

function* inVectors(rows: Iterable<unknown>, width: number, add: AddRow): Generator<Values[]> {
  const empty = () => Array.from({ length: width }, (): DuckDBValue[] => []);
  let columns = empty();
  for (const row of rows) {
    add(row, columns);
    if (columns[0]!.length < VECTOR_ROWS) continue;
    yield columns;
    columns = empty();
  }
  if (columns[0]!.length > 0) yield columns;
}

/** How a task reads the vectors of `ingestRows`. */
export interface VectorReader {
  readonly kind: "vectors";
  readonly types: readonly SqlType[];
  readonly bindings: readonly ColumnBinding[];
}

/** Returns the query of the bound columns. Text that is no value of its type fails here, whatever the query reads. */
export async function appendVectors(
  connection: KernelConnection,
  { types, bindings }: VectorReader,
  batches: AsyncIterable<Batch<Values[]>>,
): Promise<string> {
  const needsCast = (type: SqlType) => transferType(type).sql !== type.sql;
  const bound = new Set(bindings.map(({ index }) => index));
  // A table needs a column to have rows.
  if (bound.size === 0) bound.add(0);
  const columns = types.flatMap((type, index) => (bound.has(index) || needsCast(type) ? { type, index } : []));
  async function* read() {
    for await (const batch of batches)
      yield* batch.rows().map((vectors) => columns.map(({ index }) => vectors[index]!));
  }
  const table = await createVectorTable(
    connection,
    columns.map(({ type }) => transferType(type)),
    read(),
  );
  const isCast = types.some(needsCast);
  if (isCast) {
    const items = columns.map(({ type }, at) => `${encode(`CAST(c${at} AS ${type.sql})`, type)} AS c${at}`);
    await connection
      .run(`CREATE OR REPLACE TEMP TABLE ${table} AS SELECT ${items.join(", ")} FROM ${table}`)
      .catch((error: unknown) => Promise.reject(executionError(error)));
  }
  const indexToName = new Map(columns.map(({ index }, at) => [index, `c${at}`]));
  const items = bindings.map(({ name, index }) => {
    const value = indexToName.get(index)!;
    return `${isCast ? decode(value, types[index]!) : value} AS ${name}`;
  });
  return `SELECT ${selectList(items)} FROM ${table}`;
}

/** Returns the object that has the values of an array under these names. */
export function namedRow(names: readonly string[], values: object): object {
  if (Array.isArray(values) && values.length === names.length)
    return Object.fromEntries(names.map((name, index) => [name, values[index]]));
  const problem = `with a list of names, each row must be an array of ${names.length} values`;
  throw new VolleyError("INVALID_DATA", `createDataFrame: ${problem}, not ${showValue(values)}`);
}

function rowConverter({ columns, inferred, schema, arePlain }: IngestSpec): AddRow {
  const fields = columns.map((column) => ({
    name: column.name,
    notNull: column.notNull,
    isBigint: column.type.id === "BIGINT",
    convert: fromJs(column.type, `column "${column.name}"`, column.declared, {
      column: column.name,
      isInferred: inferred,
    }),
  }));
  const findUnknown = inferred ? unknownFieldFinder(structType(columns)) : undefined;
  const invalid = (problem: string, row: unknown) => new VolleyError("INVALID_DATA", `${problem}: ${showValue(row)}`);
  let isFirst = true;
  function recordOf(input: unknown): Record<string, unknown> {
    const isList = !inferred && schema === undefined && Array.isArray(input);
    if (isList && input.length !== columns.length) throw invalid(`a row must have ${columns.length} values`, input);
    const row = isList
      ? Object.fromEntries(columns.map(({ name }, index) => [name, input[index]]))
      : storedRow(schema, input, invalidRow);
    if (!isRecord(row)) throw invalid("a row of a DataFrame must be an object", row);
    return row;
  }
  return (input, values) => {
    const row = arePlain ? (input as Record<string, unknown>) : recordOf(input);
    if (isFirst) warnOfOtherCase(columns, row);
    isFirst = false;
    const extra = findUnknown?.(row);
    if (extra !== undefined) throw invalid(`pass a schema, because the first rows have no field "${extra}"`, row);
    for (let index = 0; index < fields.length; index++) {
      const { name, notNull, isBigint, convert } = fields[index]!;
      const field = fieldOf(row, name);
      // A vector takes such a number without the cost of a bigint.
      const value = isBigint && Number.isSafeInteger(field) ? (field as number) : convert(field);
      if (value === null && notNull) throw invalid(`column "${name}" is declared "not null"`, row);
      values[index]!.push(value);
    }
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
