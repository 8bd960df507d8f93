/**
 * The DuckDB instance in which the driver parses, binds and optimizes queries. It never runs a query over data, and the
 * only files that it can open are the copies of footers in `COPIES_DIRECTORY`. All sessions of a process share it, because
 * views and functions are resolved before it sees them.
 */

import { randomUUID } from "node:crypto";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DuckDBConnection, DuckDBInstance, DuckDBType, DuckDBValue } from "@duckdb/node-api";
import { VolleyError } from "volley";
import {
  BASE_SETTINGS,
  CORRECTED_FUNCTIONS,
  duckdb,
  FAULTY_OPTIMIZERS,
  planningError,
  TOO_DEEP,
} from "../base/duckdb.js";
import { queryTooDeep } from "../base/limits.js";
import { INPUT_POSITION, quoteString } from "../base/sql-text.js";
import { TABLE_FUNCTION } from "../logical/builder.js";
import { parseTree, type QueryTree, stringifyTree } from "../logical/syntax-tree.js";
import { containsVariant, encode } from "../types/exchange-encoding.js";
import { bindStatement, type Parameters } from "../types/parameters.js";
import { describeType, type Field } from "../types/sql-type.js";
import { printInPieces } from "./deep-trees.js";
import { FUNCTIONS } from "./function-catalog.js";

/** These optimizers would build statistics of one moment, or intermediate states of their own, into the plan. */
const DISABLED_OPTIMIZERS = [
  FAULTY_OPTIMIZERS,
  "statistics_propagation",
  "compressed_materialization",
  "late_materialization",
  "in_clause",
  "grouping_sets",
  "partial_aggregate_pushdown",
  // Tasks apply it to their fragments. Here it would add a projection for each step of a chain of columns.
  "common_subexpressions",
];

interface DeclaredTable {
  readonly columns: readonly { readonly name: string; readonly type: DuckDBType }[];
  readonly estimatedRows: number;
}

/** Exists while a file is being inspected. */
export const COPIES_DIRECTORY = join(tmpdir(), `volley-sql-${randomUUID()}`);

/** The tables of the queries that are being planned, by id. */
const declaredTables = new Map<number, DeclaredTable>();
let lastTableId = 0;
let database: Promise<DuckDBInstance> | undefined;

async function createDatabase(): Promise<DuckDBInstance> {
  const api = duckdb();
  const instance = await api.DuckDBInstance.create(":memory:", { ...BASE_SETTINGS, temp_directory: "" });
  const connection = await instance.connect();
  await connection.run(
    `SET disabled_optimizers = '${DISABLED_OPTIMIZERS.join(",")}';
     SET allowed_directories = [${quoteString(COPIES_DIRECTORY)}]; SET enable_external_access = false`,
  );
  await connection.run(CORRECTED_FUNCTIONS);
  connection.registerTableFunction(
    api.DuckDBTableFunction.create({
      name: TABLE_FUNCTION,
      parameterTypes: [api.INTEGER],
      bindFunction(info) {
        const table = declaredTables.get(Number(info.getParameter(0)));
        if (table === undefined) return info.setError("unknown table");
        for (const { name, type } of table.columns) info.addResultColumn(name, type);
        info.setCardinality(Math.max(1, Math.round(table.estimatedRows)), false);
      },
      initFunction: (info) => info.setError("tables are read only by executors"),
      mainFunction: (info) => info.setError("tables are read only by executors"),
    }),
  );
  // Tasks define it as a window. As a volatile function, it keeps its place in the plan, but lets filters pass.
  connection.registerScalarFunction(
    api.DuckDBScalarFunction.create({
      name: INPUT_POSITION,
      parameterTypes: [],
      returnType: api.BIGINT,
      volatile: true,
      mainFunction: (info) => info.setError("positions are computed only by executors"),
    }),
  );
  connection.closeSync();
  return instance;
}

/** Opens a connection, which the caller closes. */
export async function connectOnDriver(): Promise<DuckDBConnection> {
  duckdb();
  database ??= createDatabase();
  return (await database).connect();
}

/** A connection for planning one query. Its methods throw VolleyErrors, and may be called concurrently. */
export class Analyzer {
  readonly functions = FUNCTIONS;
  readonly #connection: DuckDBConnection;
  readonly #tableIds: number[] = [];
  /** DuckDB's type for the SQL of a typed NULL. The columns and the tables of a query have few different ones. */
  readonly #nullToType = new Map<string, DuckDBType>();
  /** A query is parsed once to find its views, and right afterwards to be resolved. */
  #lastParsed: { readonly sql: string; readonly tree: QueryTree } | undefined;
  #queue: Promise<unknown> = Promise.resolve();

  private constructor(connection: DuckDBConnection) {
    this.#connection = connection;
  }

  /** Calls `use` with a new connection, and closes it afterwards. */
  static async using<T>(timeZone: string, use: (analyzer: Analyzer) => Promise<T>): Promise<T> {
    const analyzer = new Analyzer(await connectOnDriver());
    try {
      await analyzer.query(`SET TimeZone = ${quoteString(timeZone)}`);
      return await use(analyzer);
    } finally {
      await analyzer.#queue;
      analyzer.#connection.closeSync();
      for (const id of analyzer.#tableIds) declaredTables.delete(id);
    }
  }

  /** Runs `use` after all earlier calls have finished, because a connection handles one statement at a time. */
  withConnection<T>(use: (connection: DuckDBConnection) => Promise<T>): Promise<T> {
    const result = this.#queue.then(() => use(this.#connection)).catch((error) => Promise.reject(planningError(error)));
    this.#queue = Promise.allSettled([result]);
    return result;
  }

  query(sql: string, parameters?: Parameters, optimizes = true): Promise<DuckDBValue[][]> {
    const run = async (connection: DuckDBConnection) => {
      // `prepare` rejects several statements, whereas `run` would execute all of them.
      const statement = await connection.prepare(sql);
      try {
        if (parameters !== undefined) bindStatement(statement, parameters);
        return await (await statement.run()).getRows();
      } finally {
        statement.destroySync();
      }
    };
    return this.withConnection(async (connection) => {
      if (optimizes) return run(connection);
      await connection.run("SET enable_optimizer = false");
      return run(connection).finally(() => connection.run("SET enable_optimizer = true"));
    });
  }

  /** Returns the columns of a query without parameters, without running it. */
  async columnsOf(sql: string): Promise<Field[]> {
    return (await this.#nativeColumnsOf(sql)).map(({ name, type }) => ({ name, type: describeType(type) }));
  }

  /** Like `columnsOf`, with parameters. The types of a prepared statement are not final until those are bound. */
  describe(sql: string, parameters: Parameters): Promise<Field[]> {
    return this.withConnection(async (connection) => {
      // `prepare` rejects several statements, whereas `run` would execute all of them.
      const statement = await connection.prepare(`SELECT * FROM (${sql}) LIMIT 0`);
      try {
        bindStatement(statement, parameters);
        const result = await statement.run();
        return result.columnNames().map((name, index) => ({ name, type: describeType(result.columnType(index)) }));
      } finally {
        statement.destroySync();
      }
    });
  }

  /** Declares a table for this connection's queries, and returns the id to pass to `TABLE_FUNCTION`. VARIANT is encoded. */
  async declareTable(columns: readonly Field[], estimatedRows: number): Promise<number> {
    const nulls = columns.map(({ type }) =>
      containsVariant(type) ? encode(`CAST(NULL AS ${type.sql})`, type) : `NULL::${type.sql}`,
    );
    const unknown = [...new Set(nulls)].filter((sql) => !this.#nullToType.has(sql));
    const found = unknown.length === 0 ? [] : await this.#nativeColumnsOf(`SELECT ${unknown.join(", ")}`);
    for (const [index, { type }] of found.entries()) this.#nullToType.set(unknown[index]!, type);
    const id = ++lastTableId;
    const named = columns.map(({ name }, index) => ({ name, type: this.#nullToType.get(nulls[index]!)! }));
    declaredTables.set(id, { columns: named, estimatedRows });
    this.#tableIds.push(id);
    return id;
  }

  /** @throws SQL_PARSE, or SQL_UNSUPPORTED if the text is not exactly one query */
  async parse(sql: string): Promise<QueryTree> {
    const tree = this.#lastParsed?.sql === sql ? this.#lastParsed.tree : await this.#parse(sql);
    this.#lastParsed = { sql, tree };
    return tree;
  }

  async #parse(sql: string): Promise<QueryTree> {
    if (sql.includes("\0"))
      throw new VolleyError("SQL_PARSE", "the text has a NUL character; use a parameter or chr(0)");
    const [[json]] = (await this.query("SELECT json_serialize_sql($sql)", textParameter("sql", sql))) as [[string]];
    const parsed = parseTree(json) as ParseResult;
    if (parsed.error_type === "parser") {
      if (TOO_DEEP.test(parsed.error_message ?? "")) throw queryTooDeep();
      throw new VolleyError("SQL_PARSE", `${parsed.error_message}${excerpt(sql, parsed.position)}`);
    }
    const [statement, ...others] = parsed.statements ?? [];
    if (statement !== undefined && others.length === 0) return statement.node;
    throw new VolleyError(
      "SQL_UNSUPPORTED",
      "the text must be exactly one query, such as a SELECT, and a PIVOT must list its values with IN. " +
        "Use createOrReplaceTempView to define views and DataFrame.write to save results",
    );
  }

  print(trees: readonly QueryTree[]): Promise<string[]> {
    return printInPieces(trees, (pieces) => this.#print(pieces));
  }

  async #print(trees: readonly QueryTree[]): Promise<string[]> {
    const api = duckdb();
    const rows = await this.query("SELECT json_deserialize_sql(unnest($trees))", {
      values: { trees: api.listValue(trees.map(stringifyTree)) },
      types: { trees: api.LIST(api.VARCHAR) },
    });
    return rows.map(([text]) => text as string);
  }

  #nativeColumnsOf(sql: string): Promise<DeclaredTable["columns"]> {
    return this.withConnection(async (connection) => {
      const statement = await connection.prepare(sql);
      try {
        const column = (index: number) => ({ name: statement.columnName(index), type: statement.columnType(index) });
        return Array.from({ length: statement.columnCount }, (_, index) => column(index));
      } finally {
        statement.destroySync();
      }
    });
  }
}

interface ParseResult {
  readonly statements?: readonly { readonly node: QueryTree }[];
  readonly error_type?: string;
  readonly error_message?: string;
  readonly position?: string;
}

function textParameter(name: string, value: string): Parameters {
  return { values: { [name]: value }, types: { [name]: duckdb().VARCHAR } };
}

/** Returns the text from the position of a syntax error, which is a byte offset, to the end of its line. */
function excerpt(sql: string, position: string | undefined): string {
  const bytes = Buffer.from(sql);
  const [rest = ""] = bytes
    .subarray(Number(position ?? bytes.length))
    .toString()
    .split("\n");
  if (rest === "") return "";
  const line = bytes.subarray(0, Number(position)).toString().split("\n").length;
  return ` in line ${line} of the query: ${rest.slice(0, 60)}`;
}
