import { type ActionOptions, RDD, type RowSchema, VolleyContext, VolleyError } from "volley";
import { CallSite, checkOptions, withCallSite } from "volley/extend";
import { copyOfValue, driverOnlyNames, requireInteger, withArgumentCheck } from "volley/internal";
import { isRecord, withJsonResults } from "volley/schema";
import { Analyzer } from "../analysis/analyzer.js";
import { requireDistinct } from "../analysis/schema.js";
import type { QueryNode } from "../execution/query-builder.js";
import { rowsTable } from "../sources/pieces-table.js";
import type { SessionSettings, Table } from "../sources/table.js";
import { splitStatements } from "../spark/text/tokens.js";
import { namedRow } from "../task/ingest-rows.js";
import {
  givenSchema,
  invalidArgument,
  namedParameters,
  namesInSchema,
  requireNames,
  templateParts,
} from "./arguments.js";
import { Catalog } from "./catalog.js";
import type { Column } from "./column.js";
import { DataFrame } from "./data-frame.js";
import { definitionOf } from "./functions/udf.js";
import { IncrementalDataFrame } from "./incremental-data-frame.js";
import { inspectionNode } from "./inspections.js";
import { DataFrameReader } from "./reader.js";
import { recordCall } from "./recorded-calls.js";
import type { Row, RowOf, Schema, StoredAs, UntypedSchema } from "./row-types.js";
import { RuntimeConfig } from "./runtime-config.js";
import { SessionState, sessionToState, throwIfCancelled } from "./session-state.js";
import { parseStatement } from "./statements/parse-statement.js";
import { runStatement, type StatementResult } from "./statements/run-statement.js";
import { nameParts, TableNames } from "./table-names.js";
import { fromSparkText, fromTemplate, fromText, namedTableNode, refuseStatement, textNode } from "./text-query.js";

/** The options of `SqlSession.create`. */
export interface SqlOptions {
  /**
   * With "auto", the default, a context with a single local executor runs a query as one multi-threaded DuckDB query
   * where it can. With "always", every query is cut into stages. `explain()` says which applies.
   */
  readonly distribute?: "auto" | "always" | undefined;
  /**
   * The largest size of a split of the input files, in bytes. By default, a split has 128 MiB of the columns that a query
   * reads, and covers at most 1 GiB of the files.
   */
  readonly maxPartitionBytes?: number | undefined;
  /** The number of partitions after a shuffle. By default there is one for each 4 MiB until the slots are filled. */
  readonly shufflePartitions?: number | undefined;
  /**
   * A side of a join is broadcast if its measured size is at most this many bytes. With -1, a side is broadcast only if
   * the join cannot be shuffled. By default, a side is broadcast if that costs less than a shuffle and fits in memory.
   */
  readonly autoBroadcastJoinThreshold?: number | undefined;
  /** The IANA time zone of TIMESTAMPTZ operations. The default is "UTC". */
  readonly timeZone?: string | undefined;
  /**
   * The directory of named Delta tables, on disk or in a cloud store. As in Spark, `db.t` is at `<warehouse>/db.db/t`, and a
   * table of the database `default` at `<warehouse>/t`.
   *
   * @experimental
   */
  readonly warehouse?: string | URL | undefined;
  /**
   * Further warehouses, by the name of their catalog, as in `{ main: "s3://lake" }`. `USE CATALOG main` or a name such as
   * `main.shop.orders` selects one. The catalog of `warehouse` is `spark_catalog`, which is current at first.
   *
   * @experimental
   */
  readonly catalogs?: Readonly<Record<string, string | URL>> | undefined;
  /**
   * With "dynamic", INSERT OVERWRITE, `insertInto` and saves with the mode "overwrite" replace only the partitions that get
   * rows. Saves of files need `partitionBy` for that. It does not affect `replaceWhere`, `overwriteSchema` or CREATE OR REPLACE.
   * The default is "static". `SET spark.sql.sources.partitionOverwriteMode` changes it.
   *
   * @experimental
   */
  readonly partitionOverwriteMode?: "static" | "dynamic" | undefined;
  /**
   * The paths of Delta tables outside the warehouse, by name, as in `{ "main.shop.orders": "s3://elsewhere/orders" }`.
   *
   * @experimental
   */
  readonly tables?: Readonly<Record<string, string | URL>> | undefined;
}

/**
 * The entry point of SQL and DataFrames. The dialect is DuckDB's. Sessions of one context share no views or functions.
 *
 * @example
 * const session = await SqlSession.create(vc);
 * session.read.parquet("orders").createOrReplaceTempView("orders");
 * await session.sql`select country, sum(total) from orders where total > ${floor} group by country`.show();
 * @see Spark's SparkSession
 */
export class SqlSession {
  /** The user-defined functions that SQL text can call. */
  readonly udf: {
    /** Names the result of `udf(...)`. It replaces a function of that name in the queries that are created afterwards. */
    register(name: string, udf: (...operands: never[]) => Column<unknown>): void;
  };
  /** The views and tables that SQL text can read. */
  readonly catalog: Catalog;
  /**
   * The settings that `SET` changes.
   *
   * @experimental
   */
  readonly conf: RuntimeConfig;
  readonly #state: SessionState;

  private constructor(state: SessionState) {
    this.#state = state;
    state.owner = this;
    driverOnlyNames.set(this, "the SqlSession");
    this.udf = {
      register(name, udf) {
        requireNames([name], "udf.register");
        state.functions.set(name.toLowerCase(), definitionOf(udf));
      },
    };
    this.catalog = new Catalog(state);
    this.conf = new RuntimeConfig(state);
    withArgumentCheck(this.udf);
    sessionToState.set(this, state);
  }

  /** Creates DataFrames from files. Each use begins a new chain. */
  get read(): DataFrameReader {
    return new DataFrameReader(this.#state);
  }

  /** Stops the context, which all of its sessions share. */
  stop(): Promise<void> {
    return this.#state.context.stop();
  }

  /** @internal Returns the base class of the DataFrames of `volley/streaming`. */
  static incrementalDataFrame(): typeof IncrementalDataFrame {
    return IncrementalDataFrame;
  }

  /** @internal Splits a script for the command `volley sql`. `isQuery` throws for an invalid statement. */
  static statementsOf(script: string): { text: string; line: number; isQuery(): boolean }[] {
    return Array.from(splitStatements(script), (each) => ({
      ...each,
      isQuery: () => parseStatement(each.text) === undefined,
    }));
  }

  /**
   * Creates a session. It needs no cleanup beyond stopping the context.
   *
   * @throws PACKAGE_UNAVAILABLE if `@duckdb/node-api` is not installed in the required version
   * @throws INVALID_ARGUMENT for an unknown option or an invalid value
   */
  static async create(context: VolleyContext, options: SqlOptions = {}): Promise<SqlSession> {
    if (!(context instanceof VolleyContext)) throw invalidArgument("SqlSession.create", "a VolleyContext", context);
    const settings = settingsOf(options);
    try {
      await Analyzer.using(settings.timeZone, async () => undefined);
    } catch (error) {
      if (VolleyError.is(error, "PACKAGE_UNAVAILABLE") || !VolleyError.is(error)) throw error;
      throw new VolleyError("INVALID_ARGUMENT", `timeZone: ${error.message}`);
    }
    const state = new SessionState(context, settings, new TableNames(context, options));
    state.overwritesDynamically = options.partitionOverwriteMode === "dynamic";
    state.isOverwriteModeStated = options.partitionOverwriteMode !== undefined;
    return new SqlSession(state);
  }

  /**
   * Returns the result of one query over the session's views. An interpolated DataFrame is a subquery, and an
   * `identifier` is a name. Any other value is a parameter,
   * never text: a whole number is an integer, another number a DOUBLE, and a Date a TIMESTAMP. With a `timeZone` other
   * than UTC, a Date is a TIMESTAMPTZ, except where the query uses it as a TIMESTAMP or a DATE. The type argument is not
   * checked.
   *
   * @throws INVALID_ARGUMENT for a value inside quotes
   * @example session.sql<{ country: string }>`select country from ${orders} where total > ${floor}`
   */
  sql<T = Row>(strings: TemplateStringsArray, ...values: unknown[]): DataFrame<T>;
  /**
   * Returns the result of one query over the session's views, with the values of its `$name` parameters.
   *
   * @example session.sql("select country from orders where total > $floor", { floor: 10 })
   */
  sql<T = Row>(text: string, parameters?: Readonly<Record<string, unknown>>): DataFrame<T>;
  sql(source: string | TemplateStringsArray, ...values: unknown[]): DataFrame<unknown> {
    if (typeof source === "string" && values.slice(1).some((value) => value !== undefined))
      throw invalidArgument("sql", "the text and one object of named parameters", values);
    const query =
      typeof source === "string"
        ? fromText(source, values[0])
        : fromTemplate(this.#state, templateParts(source, "sql", "a string or a template literal"), values);
    refuseStatement(query.text, "sql");
    const node = textNode(this.#state, query, new CallSite("sql"));
    return new DataFrame(this.#state, recordCall(node, "sql", [source, ...values]));
  }

  /**
   * Like `sql`, for a query in a subset of Spark's SQL, with Spark's meaning. docs/libraries/spark-sql.md lists
   * the subset. Register user-defined functions first. It also takes SHOW TABLES, SHOW DATABASES, DESCRIBE and DESCRIBE HISTORY.
   *
   * @throws SQL_UNSUPPORTED, with the name of the construct, for anything outside the subset
   * @example session.sparkSql`select id, tag from ${orders} lateral view explode(tags) t as tag where total > ${least}`
   * @experimental
   */
  sparkSql<T = Row>(strings: TemplateStringsArray, ...values: unknown[]): DataFrame<T>;
  /**
   * Returns the result of a query in a subset of Spark's SQL, with the values of its `:name` parameters.
   *
   * @example session.sparkSql("select country from orders where total > :least", { least: 10 })
   * @experimental
   */
  sparkSql<T = Row>(text: string, parameters?: Readonly<Record<string, unknown>>): DataFrame<T>;
  sparkSql(source: string | TemplateStringsArray, ...given: unknown[]): DataFrame<unknown> {
    const isText = typeof source === "string";
    const parameters = isText ? namedParameters(given, "sparkSql") : {};
    const written = isText ? [source] : templateParts(source, "sparkSql", "a string or a template literal");
    refuseStatement(written.join("?"), "sparkSql");
    const site = new CallSite("sparkSql");
    const node =
      inspectionNode(this.#state, written, given, site) ??
      recordCall(textNode(this.#state, fromSparkText(this.#state, written, given, parameters), site), "sparkSql", [
        source,
        ...given,
      ]);
    return new DataFrame(this.#state, node);
  }

  /**
   * Runs one statement of Spark's SQL at once, with the values of its `:name` parameters: CREATE, DROP, USE, SET, INSERT, UPDATE,
   * DELETE, MERGE, TRUNCATE, ALTER TABLE, OPTIMIZE, VACUUM, CACHE, UNCACHE or REFRESH. A change of a table is one commit, with the errors of `DeltaTable`.
   *
   * @throws SQL_UNSUPPORTED, before anything changes, with the name of any other statement or clause
   * @example await session.execute("create or replace temp view limits as select :least as least", { least: 10 })
   * @see docs/guide/warehouse.md
   * @experimental
   */
  async execute(
    text: string,
    parameters: Readonly<Record<string, unknown>> = {},
    options: ActionOptions = {},
  ): Promise<StatementResult> {
    if (typeof text !== "string" || !isRecord(parameters))
      throw invalidArgument("execute", "the text and one object of named parameters", [text, parameters]);
    checkOptions(options, "execute", ["signal"]);
    const execution = { session: this.#state, text, parameters, site: new CallSite("execute"), signal: options.signal };
    try {
      throwIfCancelled(execution);
      const statement = parseStatement(text);
      if (statement === undefined)
        throw new VolleyError(
          "SQL_UNSUPPORTED",
          "execute returns no rows. Run SELECT, SHOW and DESCRIBE with sparkSql",
        );
      return (await runStatement(execution, statement)) ?? {};
    } catch (error) {
      throw withCallSite(error, execution.site);
    }
  }

  /**
   * Returns a view, or else a table such as "shop.orders", whose latest version every action reads. An action fails with
   * `SQL_ANALYSIS` if there is neither.
   */
  table<T = Row>(name: string): DataFrame<T> {
    const parts = nameParts(name, "table");
    const { views, tables } = this.#state;
    const current = views.get(name.toLowerCase()) ?? views.get(parts.join(".").toLowerCase());
    if (current === undefined && (parts.length > 1 || tables.hasPath(parts.join())))
      return new DataFrame(this.#state, namedTableNode(this.#state, tables.resolve(parts), new CallSite("table")));
    const node: QueryNode = {
      site: new CallSite("table"),
      names: current?.names,
      origin: `table(${JSON.stringify(name)})`,
      inputs: () => [current ?? views.get(name.toLowerCase()) ?? []].flat(),
      async build(builder) {
        const view = current ?? views.get(name.toLowerCase());
        if (view !== undefined) return builder.resolve(view);
        throw new VolleyError(
          "SQL_ANALYSIS",
          `there is no view "${name}". Create it with createOrReplaceTempView, or give the session the option warehouse`,
        );
      },
    };
    return new DataFrame(this.#state, recordCall(node, "table", [name]));
  }

  /**
   * Returns the integers from `start` up to `end`, or from 0 up to `start`, as the BIGINT column `id` in one partition.
   * `step` may be negative, but not 0.
   */
  range(start: number, end?: number, step = 1): DataFrame<{ id: number }> {
    const bounds = end === undefined ? [0, start] : [start, end];
    for (const bound of bounds) requireInteger(bound, "range", "a bound", Number.MIN_SAFE_INTEGER);
    if (!Number.isSafeInteger(step) || step === 0)
      throw invalidArgument("range", "an integer other than 0 as step", step);
    const node: QueryNode = {
      site: new CallSite("range"),
      names: ["id"],
      build: (builder) => builder.text([], `SELECT * FROM range(${bounds.join(", ")}, ${step}) AS numbers(id)`),
    };
    return new DataFrame(this.#state, recordCall(node, "range", [bounds, step]));
  }

  /**
   * Returns a DataFrame of the output of a zod schema for each object. The schema runs on the executors, and an action
   * fails with `INVALID_DATA` if it rejects a row.
   *
   * @throws INVALID_ARGUMENT, with the name of the field, for a type that SQL cannot store
   * @example session.createDataFrame([{ id: 1n }], z.object({ id: z.bigint() }))
   */
  createDataFrame<Output, T extends object = object>(
    rows: readonly T[] | RDD<T>,
    schema: RowSchema<Output>,
  ): DataFrame<Output>;
  /**
   * Returns a DataFrame of objects, with the columns of the schema. An RDD keeps its partitions, and its rows stay on the
   * executors. An action fails with `INVALID_DATA` if a value does not fit its type.
   */
  createDataFrame<const S extends Schema, T extends object = object>(
    rows: readonly T[] | RDD<T>,
    schema: S,
  ): DataFrame<RowOf<S>>;
  /**
   * Like that, with a schema in Spark's DDL. A row may also be an array of the values. The type argument is not checked.
   *
   * @example session.createDataFrame([[1, "Ada"]], "id int, name string")
   */
  createDataFrame<T = Row>(rows: readonly object[] | RDD<object>, schema: UntypedSchema): DataFrame<T>;
  /**
   * Returns a DataFrame of arrays, with these names for their values. Types are inferred as for objects, except that a column of
   * whole numbers is a BIGINT, as in PySpark. The type argument is not checked.
   *
   * @example session.createDataFrame([[1, "Ada"]], ["id", "name"])
   */
  createDataFrame<T = Row>(
    rows: readonly (readonly unknown[])[] | RDD<readonly unknown[]>,
    names: readonly string[],
  ): DataFrame<T>;
  /**
   * Returns a DataFrame of objects, with types inferred from all rows of an array or from the first 1,000 of an RDD. A
   * number is a DOUBLE, a bigint a BIGINT, and a Date a TIMESTAMPTZ.
   */
  createDataFrame<T extends object>(rows: readonly T[] | RDD<T>): DataFrame<StoredAs<T>>;
  createDataFrame(given: readonly object[] | RDD<object>, schema?: unknown): DataFrame<unknown> {
    if (!Array.isArray(given) && !(given instanceof RDD))
      throw invalidArgument("createDataFrame", "an array or an RDD", given);
    const names = Array.isArray(schema) && typeof schema[0] === "string" ? [...schema] : undefined;
    const columns = names === undefined ? givenSchema(schema, "createDataFrame") : undefined;
    const rows = names === undefined ? given : withNames(given, names);
    const data = rows instanceof RDD ? rows : copyOfRows(this.#state.context, rows, columns?.kind === "zod");
    const site = new CallSite("createDataFrame");
    let table: Table | undefined;
    const node: QueryNode = {
      site,
      names: namesInSchema(columns) ?? (data instanceof RDD ? undefined : namesInRows(data)),
      async build(builder) {
        table ??= await rowsTable(data, columns, site, builder.action, { infersIntegers: names !== undefined });
        return builder.table(table);
      },
    };
    const frame = new DataFrame<Row>(this.#state, recordCall(node, "createDataFrame", []));
    // An object puts a name such as `2024` first.
    return names === undefined ? frame : frame.select(...names);
  }
}

function withNames(rows: readonly object[] | RDD<object>, names: readonly string[]): readonly object[] | RDD<object> {
  requireNames(names, "createDataFrame");
  requireDistinct(names);
  const name = namedRow.bind(undefined, names);
  return rows instanceof RDD ? rows.map(name) : rows.map(name);
}

/** The caller may change its rows after the call. A zod schema may ask for the instances that `toJSON` would replace. */
function copyOfRows(context: VolleyContext, rows: readonly object[], hasZodSchema: boolean): readonly object[] {
  return copyOfValue(context, hasZodSchema ? [...rows] : (rows.map(withJsonResults) as object[]));
}

/** The first rows nearly always have all fields, and an action corrects the names. */
function namesInRows(rows: readonly object[]): string[] {
  return [...new Set(rows.slice(0, 100).filter(isRecord).flatMap(Object.keys))];
}

function settingsOf(options: SqlOptions): SessionSettings {
  checkOptions(options, "SqlSession.create", [
    "distribute",
    "maxPartitionBytes",
    "shufflePartitions",
    "autoBroadcastJoinThreshold",
    "timeZone",
    "warehouse",
    "catalogs",
    "partitionOverwriteMode",
    "tables",
  ]);
  const {
    distribute = "auto",
    maxPartitionBytes,
    autoBroadcastJoinThreshold,
    shufflePartitions,
    timeZone = "UTC",
    partitionOverwriteMode = "static",
  } = options;
  if (maxPartitionBytes !== undefined) requireInteger(maxPartitionBytes, "SqlSession.create", "maxPartitionBytes", 1);
  if (autoBroadcastJoinThreshold !== undefined)
    requireInteger(autoBroadcastJoinThreshold, "SqlSession.create", "autoBroadcastJoinThreshold", -1);
  if (shufflePartitions !== undefined) requireInteger(shufflePartitions, "SqlSession.create", "shufflePartitions", 1);
  if (typeof timeZone !== "string") throw invalidArgument("SqlSession.create", "a string as timeZone", timeZone);
  if (distribute !== "auto" && distribute !== "always")
    throw invalidArgument("SqlSession.create", '"auto" or "always" as distribute', distribute);
  if (partitionOverwriteMode !== "static" && partitionOverwriteMode !== "dynamic")
    throw invalidArgument(
      "SqlSession.create",
      '"static" or "dynamic" as partitionOverwriteMode',
      partitionOverwriteMode,
    );
  return { distribute, maxPartitionBytes, autoBroadcastJoinThreshold, shufflePartitions, timeZone };
}
