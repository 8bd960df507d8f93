import type {
  ActionOptions,
  DeltaCommit,
  SaveCsvOptions,
  SaveDeltaOptions,
  SaveJsonOptions,
  SaveParquetOptions,
  SaveRecordsOptions,
  SaveResult,
} from "volley";
import { CallSite, checkOptions } from "volley/extend";
import { checkFormatOptions, countedDeltaSave, openDelta, saveSettings } from "volley/formats";
import { insertRows } from "../delta/insert.js";
import { saveToDelta, withDynamicOverwrite } from "../delta/save.js";
import type { QueryNode } from "../execution/query-builder.js";
import type { FileFormat } from "../task/outputs.js";
import { invalidArgument, requireNames, tablePath } from "./arguments.js";
import type { OneOrList } from "./column.js";
import { namesOf } from "./column-arguments.js";
import { OptionChain, saveOptions } from "./option-chain.js";
import type { ColumnName } from "./row-types.js";
import type { SessionState } from "./session-state.js";
import { nameParts } from "./table-names.js";

/** The options that all methods for files have. They mean the same as in `saveAsJsonFile`. */
export interface WriteOptions<T, Compression = "gzip">
  extends Omit<SaveRecordsOptions<Compression>, "schema" | "partitionBy"> {
  /** Columns whose values become `key=value` directories. The files do not contain them. */
  readonly partitionBy?: ColumnName<T> | readonly ColumnName<T>[] | undefined;
}

/** The options of `write.csv`. They mean the same as in `saveAsCsvFile`. */
export interface WriteCsvOptions<T> extends WriteOptions<T>, Omit<SaveCsvOptions, keyof SaveRecordsOptions> {}

/** The options of `write.json`. They mean the same as in `saveAsJsonFile`. */
export interface WriteJsonOptions<T> extends WriteOptions<T>, Pick<SaveJsonOptions, "array"> {}

/** The options of `write.parquet`. They mean the same as in `saveAsParquetFile`. */
export type WriteParquetOptions<T> = WriteOptions<T, NonNullable<SaveParquetOptions["compression"]>>;

/** The options of `write.delta`. They mean the same as in `saveAsDeltaTable`. */
export interface WriteDeltaOptions<T>
  extends Pick<WriteOptions<T>, "partitionBy">,
    Omit<SaveDeltaOptions, "schema" | "partitionBy"> {}

/**
 * The options of `write.insertInto`.
 *
 * @experimental
 */
export interface InsertIntoOptions extends ActionOptions {
  /** Replaces all rows of the table, unless the session's `partitionOverwriteMode` is "dynamic". The default is false. */
  readonly overwrite?: boolean | undefined;
}

/** A DataFrame already has column types. */
const ROUTE = { without: ["schema"] };

/**
 * Saves a DataFrame as a Delta table, or as a directory of `part-*` files, followed by `_SUCCESS`. A save that fails leaves nothing. The files
 * are numbered in the order of the rows. Each method fails with `OUTPUT_EXISTS` if the directory exists, unless `mode`
 * says otherwise.
 *
 * @example await orders.write.parquet("out/orders", { partitionBy: ["country"] })
 */
export class DataFrameWriter<T> extends OptionChain {
  readonly #session: SessionState;
  readonly #node: QueryNode;

  /** @internal */
  constructor(session: SessionState, node: QueryNode) {
    super();
    this.#session = session;
    this.#node = node;
  }

  /** Sets the option `mode`. Spark's "error" is "errorIfExists". */
  mode(mode: string): this {
    return this.option("mode", mode);
  }

  /** Sets the option `partitionBy`. */
  partitionBy(...columns: OneOrList<ColumnName<T>>[]): this {
    return this.option("partitionBy", namesOf(columns, "partitionBy"));
  }

  /**
   * Writes the chain's format.
   *
   * @example await orders.write.format("delta").mode("append").partitionBy("country").save("out/orders")
   */
  async save(path?: string | URL, options: object = {}): Promise<SaveResult> {
    const [format, chosen] = this.target("save", ["csv", "json", "parquet", "delta"], options);
    return this[format](tablePath(path ?? (chosen as string), "save"));
  }

  /** Writes Parquet, by default with Snappy. A sum of integers is stored as BIGINT, and any other HUGEINT as `DECIMAL(38, 0)`. */
  async parquet(directory: string | URL, options: WriteParquetOptions<T> = {}): Promise<SaveResult> {
    return this.#write("parquet", directory, options);
  }

  /** Writes CSV files, by default with commas and a header. */
  async csv(directory: string | URL, options: WriteCsvOptions<T> = {}): Promise<SaveResult> {
    return this.#write("csv", directory, options);
  }

  /** Writes one JSON object per line, or with `array` one array. */
  async json(directory: string | URL, options: WriteJsonOptions<T> = {}): Promise<SaveResult> {
    return this.#write("json", directory, options);
  }

  /**
   * Writes to a Delta Lake table in one commit, with the modes and the errors of `saveAsDeltaTable`. Columns are matched by
   * name, and converted to the table's types if no value changes. In a new table, TIMESTAMPTZ becomes `timestamp`, and
   * TIMESTAMP becomes `timestamp_ntz`.
   *
   * @see docs/guide/delta-lake.md
   */
  async delta(table: string | URL, options: WriteDeltaOptions<T> = {}): Promise<DeltaCommit & SaveResult> {
    return this.#saveDelta("write.delta", table, options);
  }

  /**
   * Like `delta`, for a table with a name such as "shop.orders". Columns are matched by name.
   *
   * @throws SQL_ANALYSIS if no option of the session gives the name a path
   * @see docs/guide/warehouse.md
   * @experimental
   */
  async saveAsTable(name: string, options: WriteDeltaOptions<T> = {}): Promise<DeltaCommit & SaveResult> {
    const method = "write.saveAsTable";
    return this.#saveDelta(method, this.#session.tables.resolve(nameParts(name, method)).path, options);
  }

  /**
   * Adds the rows to an existing table, in one commit. As in INSERT, columns are matched by position, whatever their names, and
   * converted as by Spark's CAST.
   *
   * @throws SQL_ANALYSIS if the numbers of columns differ
   * @throws FILE_NOT_FOUND if there is no such table
   * @see docs/guide/warehouse.md
   * @experimental
   */
  async insertInto(name: string, given: InsertIntoOptions = {}): Promise<DeltaCommit & SaveResult> {
    const options = this.collected(given, ({ mode, ...others }) => ({ overwrite: mode === "overwrite", ...others }));
    const method = "write.insertInto";
    checkOptions(options, method, {
      overwrite: [(value) => typeof value === "boolean", "true or false"],
      signal: undefined,
    });
    const { overwrite = false, signal } = options;
    const { path } = this.#session.tableToChange(nameParts(name, method));
    const call = { context: this.#session.context, path, site: new CallSite(method), signal };
    const { overwritesDynamically: isDynamic, isOverwriteModeStated: isModeStated } = this.#session;
    const insert = { rows: this.#node, overwrite, isDynamic, isModeStated };
    return this.#session.perform(`${method}(${JSON.stringify(name)})`, call, (action) =>
      countedDeltaSave(call, (counted) => insertRows(action, counted, insert)),
    );
  }

  #saveDelta(name: string, table: string | URL, given: WriteDeltaOptions<T>): Promise<DeltaCommit & SaveResult> {
    const options = this.collected(given, (collected, { format = "delta", path }) => {
      if (name === "write.saveAsTable" && (format !== "delta" || path !== undefined))
        throw invalidArgument(
          name,
          "the format delta, and its path from the session's warehouse or tables",
          path ?? format,
        );
      return saveOptions("delta", collected);
    });
    checkFormatOptions("save", "delta", options, name, ROUTE);
    const partitionBy = [options.partitionBy ?? []].flat() as unknown[];
    requireNames(partitionBy, name);
    const { context, overwritesDynamically } = this.#session;
    const call = { context, path: tablePath(table, name), site: new CallSite(name), signal: options.signal };
    const operation = { name: "WRITE", options: { ...options, partitionBy } } as const;
    return this.#session.run(this.#node, call, (query) =>
      countedDeltaSave(call, async (counted) => {
        const target = withDynamicOverwrite(await openDelta(counted, operation), overwritesDynamically);
        return saveToDelta(query.withBigintSums(), target);
      }),
    );
  }

  async #write(format: FileFormat, directory: string | URL, given: WriteParquetOptions<T>): Promise<SaveResult> {
    const options = this.collected(given, (collected) => saveOptions(format, collected));
    const name = `write.${format}`;
    checkFormatOptions("save", format, options, name, ROUTE);
    const { signal, singleFile = false } = options;
    const settings = saveSettings(format, name, options, String(directory));
    const { sep, nullValue, partitionBy } = settings;
    // These become part of SQL text.
    requireNames(partitionBy, name);
    if (`${sep}${nullValue}`.includes("\0"))
      throw invalidArgument(name, "options without the character NUL", { sep, nullValue });
    const isDynamic = this.#session.overwritesDynamically && options.mode === "overwrite" && partitionBy.length > 0;
    const mode = isDynamic ? "overwritePartitions" : options.mode;
    const action = { site: new CallSite(name), signal };
    return this.#session.run(this.#node, action, (query) =>
      (format === "parquet" ? query.withBigintSums() : query).save(
        { ...settings, format },
        directory,
        mode,
        singleFile,
      ),
    );
  }
}
