/** The sources. The driver plans one query per partition, and tasks run them. */

import { type RDD, type VolleyContext, VolleyError } from "volley";
import { createSourceAsync, declareFacts, type Planner, postEvent, type Splits } from "volley/extend";
import { loadScope } from "volley/internal";
import { declareReaderSchemas, declareRowType, type Field, typeOfSchema, type ZodSchema } from "volley/schema";
import { findTable, missingColumn, type Table } from "./catalog.js";
import { typeOfColumn } from "./column-types.js";
import { Connection, quoteName } from "./connection.js";
import { queryParameter } from "./format-values.js";
import {
  invalid,
  type PostgresQueryOptions,
  type PostgresRow,
  type PostgresTableOptions,
  validateOptions,
} from "./options.js";
import { rangeConditions } from "./ranges.js";
import { type ReadSource, type ReadSplit, readRows } from "./read-task.js";
import { declareTable } from "./rounded-rows.js";
import { beginInSnapshot } from "./snapshot.js";
import { exportSnapshot, type HeldSnapshot, releaseWhenCollected } from "./snapshot-holders.js";

/** Planning takes a connection. A program that starts many reads at once plans this many at a time. */
const PLANNING_CONNECTIONS_MAX = 4;
const contextToPlans = new WeakMap<VolleyContext, Promise<unknown>[]>();

/**
 * Reads a table or view as one object per row. With `partitionColumn`, tasks read ranges of that column in parallel.
 * They share a snapshot, which the first action takes and later actions on the RDD reuse.
 *
 * @throws POSTGRES_TABLE_NOT_FOUND, UNAUTHORIZED, POSTGRES_UNAVAILABLE or PACKAGE_UNAVAILABLE, from the action
 * @throws INVALID_DATA from the action, if a column is missing or a value does not match `schema`
 * @example postgresTable(vc, { url, table: "orders", where: "total > 0", partitionColumn: "id", numPartitions: 8 })
 * @see Spark's DataFrameReader.jdbc
 */
export function postgresTable<T = PostgresRow>(context: VolleyContext, options: PostgresTableOptions<T>): RDD<T> {
  validateOptions(
    "postgresTable",
    options,
    ["url", "table"],
    ["columns", "where", "partitionColumn", "numPartitions", "schema"],
  );
  const { url, partitionColumn } = options;
  const numPartitions = options.numPartitions ?? (partitionColumn === undefined ? 1 : context.defaultParallelism);
  if (numPartitions > 1 && partitionColumn === undefined)
    throw invalid("postgresTable: numPartitions needs a partitionColumn");
  const settings = { ...options, columns: options.columns?.slice(), numPartitions };
  const purpose = `read table ${quoteName(options.table)}`;

  const loaded = loadScope.getStore();
  let fields: Field[] = [];
  let planned: ReadSplit[] = [];
  // The RDD's lineage refers to this function for as long as the RDD can be computed.
  const splits = (): Promise<ReadSplit[]> =>
    inTurn(context, async () => {
      const connection = await Connection.open(url, purpose);
      let snapshot: HeldSnapshot | undefined;
      try {
        const table = await findTable(connection, settings.table);
        declareTable(rows, url, table.name);
        const sqlTypeOf = (name: string) => table.columns.find((column) => column.name === name)!.type;
        fields = selectedColumns(table, settings).map((name) => ({ name, type: typeOfColumn(sqlTypeOf(name)) }));
        if (partitionColumn !== undefined) snapshot = await exportSnapshot(context, url, purpose);
        planned = await planTable(connection, table, settings, snapshot?.id);
        if (planned.length > 1) releaseWhenCollected(splits, snapshot!);
        else snapshot?.release();
        if (snapshot !== undefined) loaded?.addEventListener("abort", snapshot.release);
        return planned;
      } catch (error) {
        snapshot?.release();
        throw error;
      } finally {
        await connection.close();
      }
    });
  const schema = options.schema as ZodSchema | undefined;
  const rows: RDD<T> = source<T>(context, splits, { url, purpose, schema }, "postgresTable");
  declareFacts(rows, { morePartitions });
  const findType = (planner: Planner) => planner.numPartitions(rows).then(() => ({ kind: "struct", fields }) as const);
  return declareRowType(rows, findType, schema);
}

/**
 * Reads the result of a query as one object per row, in one partition. Every action runs the query again.
 *
 * @throws POSTGRES_QUERY_FAILED, UNAUTHORIZED, POSTGRES_UNAVAILABLE or PACKAGE_UNAVAILABLE, from the action
 * @throws INVALID_DATA from the action, if a value does not match `schema`
 * @example postgresQuery(vc, { url, query: "SELECT * FROM orders WHERE day >= $1", values: [new Date("2026-01-01")] })
 * @see the `query` option of Spark's JDBC source
 */
export function postgresQuery<T = PostgresRow>(context: VolleyContext, options: PostgresQueryOptions<T>): RDD<T> {
  validateOptions("postgresQuery", options, ["url", "query"], ["values", "schema"]);
  const { url, query, values } = options;
  const schema = options.schema as ZodSchema | undefined;
  const split = { query, values: values?.map(queryParameter) };
  // The server quotes a value that it rejects.
  postEvent(context, { kind: "secrets", values: (split.values ?? []).flat(Number.POSITIVE_INFINITY).map(String) });
  const rows = source<T>(context, [split], { url, purpose: "run the query", schema }, "postgresQuery");
  return declareReaderSchemas(rows, schema);
}

function source<T>(context: VolleyContext, splits: Splits<ReadSplit>, from: ReadSource, name: string): RDD<T> {
  return createSourceAsync(context, splits, readRows.bind(undefined, from), { name }) as RDD<T>;
}

function inTurn<T>(context: VolleyContext, plan: () => Promise<T>): Promise<T> {
  const plans = contextToPlans.get(context) ?? [];
  contextToPlans.set(context, plans);
  const planned = Promise.resolve(plans.length < PLANNING_CONNECTIONS_MAX ? undefined : plans.shift()).then(plan);
  plans.push(Promise.allSettled([planned]));
  return planned;
}

type TableSettings = PostgresTableOptions<unknown> & { readonly numPartitions: number };

async function planTable(
  connection: Connection,
  table: Table,
  settings: TableSettings,
  snapshotId: string | undefined,
): Promise<ReadSplit[]> {
  const { where = "true", partitionColumn, numPartitions } = settings;
  // The line break ends a comment at the end of the condition.
  const rows = `${table.name} WHERE (${where}\n)`;
  const query = `SELECT ${selectedColumns(table, settings).map(quoteName).join(", ")} FROM ${rows}`;
  if (partitionColumn === undefined || snapshotId === undefined) return [{ query }];
  const column = table.columns.find(({ name }) => name === partitionColumn);
  if (column === undefined) throw invalid(`partitionColumn: ${missingColumn(table, partitionColumn)}`);
  const snapshot = { id: snapshotId, table: table.name };
  await connection.begin(beginInSnapshot(snapshot));
  const conditions = await rangeConditions(connection, rows, column, numPartitions);
  if (conditions.length === 1) return [{ query }];
  return conditions.map((condition) => ({ query: `${query} AND (${condition})`, snapshot }));
}

function selectedColumns(table: Table, { columns, schema }: TableSettings): readonly string[] {
  const existing = table.columns.map(({ name }) => name);
  const row = schema && typeOfSchema(schema as unknown as ZodSchema, "in");
  const fields = row?.kind === "struct" && row.otherFields !== "kept" ? row.fields : undefined;
  const wanted = fields?.filter(({ name, type }) => type.isOptional !== true || existing.includes(name));
  const names = columns ?? wanted?.map(({ name }) => name) ?? existing;
  const missing = names.find((name) => !existing.includes(name));
  if (missing !== undefined) throw new VolleyError("INVALID_DATA", missingColumn(table, missing));
  return names;
}

function morePartitions(count: number, site: string): string {
  return `Pass a partitionColumn and numPartitions: ${count} to ${site}.`;
}
