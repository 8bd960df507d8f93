/** The steps that all actions share: resolve a DataFrame, run its stages, and create the RDD of its result. */

import { type RDD, type SaveMode, VolleyError } from "volley";
import { postEvent, saveFiles } from "volley/extend";
import { quoteName } from "../base/sql-text.js";
import { explainPlan } from "../planner/explain.js";
import { type Relation, taskCount } from "../planner/physical.js";
import type { Action } from "../sources/table.js";
import { type FileFormat, type Output, type OutputPiece, savePieces } from "../task/outputs.js";
import type { Piece } from "../task/pieces.js";
import { keepByteOrderMarks } from "../types/byte-order-mark.js";
import { encode } from "../types/exchange-encoding.js";
import { type Field, type TableColumn, transferType } from "../types/sql-type.js";
import { QueryBuilder, type QueryNode } from "./query-builder.js";
import { StageRunner } from "./stage-runner.js";

let nextQueryId = 0;

/** A query that DuckDB has bound. */
export class BoundQuery {
  readonly columns: readonly Field[];
  readonly #builder: QueryBuilder;
  readonly #sql: string;

  private constructor(builder: QueryBuilder, sql: string, columns: readonly Field[]) {
    this.#builder = builder;
    this.#sql = sql;
    this.columns = columns;
  }

  static async of(node: QueryNode, action: Action, useCache = true): Promise<BoundQuery> {
    const builder = new QueryBuilder(action);
    const query = await builder.resolve(node, useCache);
    return new BoundQuery(builder, query.sql, await builder.columnsOf(query));
  }

  async schema(): Promise<{ name: string; type: string }[]> {
    const types = await this.#builder.typeNames(this.#sql);
    return this.columns.map(({ name }, index) => ({ name, type: types[index]! }));
  }

  /** Returns the columns of a table that stores the result. */
  tableColumns(): Promise<readonly TableColumn[]> {
    return this.#builder.tableColumns(this.#sql, this.columns);
  }

  async explain(): Promise<string> {
    return this.#builder.restoreNames(explainPlan((await this.#runner()).plan()));
  }

  /** Returns the same query with the default JavaScript values, whatever a zod schema has declared. */
  withDefaultValues(): BoundQuery {
    return new BoundQuery(
      this.#builder,
      this.#sql,
      this.columns.map(({ name, type }) => ({ name, type })),
    );
  }

  /** Passes an RDD of the rows, as JavaScript objects, to `use`. */
  async rows<T, R>(bigints: boolean, use: (rdd: RDD<T>) => R | Promise<R>): Promise<R> {
    const output = { kind: "rows", columns: this.columns, bigints } as const;
    const { rdd } = await this.#run<T>(output, (value, { type }) =>
      keepByteOrderMarks(`CAST(${value} AS ${transferType(type).sql})`, type),
    );
    return this.#builder.action.site.attribute(() => use(rdd));
  }

  /** Returns the rows as compressed Parquet pieces. */
  pieces(): Promise<{ rdd: RDD<Piece>; partitions: number }> {
    return this.#run<Piece>({ kind: "cache" }, (value, { type }) => encode(value, type));
  }

  async save(
    format: FileFormat,
    directory: string | URL,
    partitionBy: readonly string[],
    mode?: SaveMode,
  ): Promise<void> {
    const names = this.columns.map(({ name }) => name.toLowerCase());
    const keys = new Set(partitionBy.map((name) => name.toLowerCase()));
    const unknown = partitionBy.find((name) => !names.includes(name.toLowerCase()));
    if (unknown !== undefined) throw new VolleyError("SQL_ANALYSIS", `partitionBy: there is no column "${unknown}"`);
    if (keys.size < partitionBy.length || keys.size === names.length) {
      throw new VolleyError("SQL_ANALYSIS", "partitionBy must name each column once, and leave a column for the files");
    }
    const savedType = ({ type }: Field) => (format === "parquet" ? withoutHugeIntegers(type.sql) : type.sql);
    const output = { kind: "files", format, partitionBy } as const;
    const { rdd } = await this.#run<OutputPiece>(output, (value, column) => `CAST(${value} AS ${savedType(column)})`);
    const { site, signal } = this.#builder.action;
    const options = { name: site.operator, mode, signal };
    await site.attribute(() => saveFiles(rdd, directory, savePieces.bind(undefined, format), options));
  }

  async #runner(): Promise<StageRunner> {
    return new StageRunner(await this.#builder.compile(this.#sql, this.columns.length), this.#builder.action);
  }

  /** Adds the plan to the event log, for the web UI. */
  #postPlan(id: string, root: Relation): void {
    const { context, site } = this.#builder.action;
    const plan = this.#builder.restoreNames(explainPlan(root));
    postEvent(context, { kind: "queryPlan", library: "sql", id, site: String(site), plan });
  }

  async #run<T>(output: Output, convert: (value: string, column: Field) => string) {
    const runner = await this.#runner();
    const id = String(nextQueryId++);
    this.#postPlan(id, runner.plan());
    const result = await runner.runStages();
    // The measured sizes of the stages may have changed the plan.
    this.#postPlan(id, result);
    const items = this.columns.map((column, index) => {
      const alias = output.kind === "files" ? quoteName(column.name) : `c${index}`;
      return `${convert(`fragment.c${index}`, column)} AS ${alias}`;
    });
    return { rdd: runner.toRdd<T>(result.fragments, items, output), partitions: taskCount(result) };
  }
}

/** Parquet has no 128-bit integer, and DuckDB would round such a column, which every sum of integers is, to DOUBLE. */
function withoutHugeIntegers(type: string): string {
  return type.replace(/('[^']*'|"[^"]*")|U?HUGEINT/g, (_, quoted: string | undefined) => quoted ?? "DECIMAL(38, 0)");
}
