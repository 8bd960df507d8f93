import type { DeltaCommit, SaveDeltaOptions, SaveOptions } from "volley";
import { CallSite, checkOptions } from "volley/extend";
import { DELTA_SAVE_OPTIONS, deltaTransaction } from "volley/formats";
import { saveToDelta } from "../execution/delta-save.js";
import type { QueryNode } from "../execution/query-builder.js";
import type { FileFormat } from "../task/outputs.js";
import { invalidArgument, requireNames, tablePath } from "./arguments.js";
import type { ColumnName } from "./row-types.js";
import type { SessionState } from "./session-state.js";

/** The options of the methods of `DataFrame.write`. */
export interface WriteOptions<T> extends SaveOptions {
  /** Columns whose values become `key=value` directories. The files do not contain them. */
  readonly partitionBy?: ColumnName<T> | readonly ColumnName<T>[] | undefined;
  /**
   * Saves one ordinary file at the path, instead of a directory of parts. The rows are computed in parallel and keep their
   * order, and one task writes them. It cannot be combined with `partitionBy` or with the modes that keep existing rows.
   */
  readonly singleFile?: boolean | undefined;
}

/** The options of `DataFrame.write.delta`. They mean the same as in `saveAsDeltaTable`. */
export interface WriteDeltaOptions<T>
  extends Omit<WriteOptions<T>, "singleFile">,
    Pick<SaveDeltaOptions, "replaceWhere" | "mergeSchema"> {}

/**
 * Saves a DataFrame as a Delta table, or as a directory of `part-*` files, followed by `_SUCCESS`. A save that fails leaves nothing. The files
 * are numbered in the order of the rows. Each method fails with `OUTPUT_EXISTS` if the directory exists, unless `mode`
 * says otherwise.
 *
 * @example await orders.write.parquet("out/orders", { partitionBy: ["country"] })
 */
export class DataFrameWriter<T> {
  readonly #session: SessionState;
  readonly #node: QueryNode;

  /** @internal */
  constructor(session: SessionState, node: QueryNode) {
    this.#session = session;
    this.#node = node;
  }

  /** Writes Snappy-compressed Parquet. A 128-bit integer, such as a sum, is stored as `DECIMAL(38, 0)`. */
  parquet(directory: string | URL, options: WriteOptions<T> = {}): Promise<void> {
    return this.#write("parquet", directory, options);
  }

  /** Writes CSV files, each with a header. */
  csv(directory: string | URL, options: WriteOptions<T> = {}): Promise<void> {
    return this.#write("csv", directory, options);
  }

  /** Writes one JSON object per line. */
  json(directory: string | URL, options: WriteOptions<T> = {}): Promise<void> {
    return this.#write("json", directory, options);
  }

  /**
   * Writes to a Delta Lake table in one commit, with the modes and the errors of `saveAsDeltaTable`. Columns are matched by
   * name, and converted to the table's types if no value changes. In a new table, TIMESTAMPTZ becomes `timestamp`, and
   * TIMESTAMP becomes `timestamp_ntz`.
   *
   * @see docs/guide/delta-lake.md
   */
  async delta(table: string | URL, options: WriteDeltaOptions<T> = {}): Promise<DeltaCommit> {
    const name = "write.delta";
    checkOptions(options, name, DELTA_SAVE_OPTIONS);
    const partitionBy = [options.partitionBy ?? []].flat() as unknown[];
    requireNames(partitionBy, name);
    const { context } = this.#session;
    const call = { context, path: tablePath(table, name), site: new CallSite(name), signal: options.signal };
    const transaction = deltaTransaction(call, {
      name: "WRITE",
      options: { ...options, partitionBy },
    });
    return this.#session.run(this.#node, call, (query) => saveToDelta(query, transaction));
  }

  async #write(format: FileFormat, directory: string | URL, options: WriteOptions<T>): Promise<void> {
    const name = `write.${format}`;
    checkOptions(options, name, ["partitionBy", "singleFile", "mode", "signal"]);
    const { mode, signal, singleFile = false } = options;
    const partitionBy = [options.partitionBy ?? []].flat() as unknown[];
    requireNames(partitionBy, name);
    if (typeof singleFile !== "boolean") throw invalidArgument(name, "true or false as singleFile", singleFile);
    if (singleFile && partitionBy.length > 0)
      throw invalidArgument(name, "no partitionBy with singleFile", partitionBy);
    if (singleFile && format !== "parquet" && /\.(?:gz|bz2|zst)$/i.test(String(directory)))
      throw invalidArgument(name, "the path of an uncompressed file", directory);
    const action = { site: new CallSite(name), signal };
    await this.#session.run(this.#node, action, (query) =>
      query.save(format, directory, partitionBy, mode, singleFile),
    );
  }
}
