/** Actions that write CSV, JSON, Parquet and Arrow files, and Delta tables. See docs/guide/formats.md. */

import { throwInvalid } from "./arguments.js";
import type {
  DeltaCommit,
  FileFormat,
  SaveCsvOptions,
  SaveDeltaOptions,
  SaveJsonOptions,
  SaveParquetOptions,
  SaveRecordsOptions,
} from "./file-formats.js";
import { RddBase } from "./rdd-base.js";
import type { SaveOptions } from "./rdd-context.js";
import type { SaveResult } from "./save-result.js";

function save(rdd: RddBase, method: string, format: FileFormat, path: string | URL, options: SaveOptions) {
  const target: unknown = path instanceof URL ? path.href : path;
  if (typeof target !== "string" || target === "") throwInvalid(`${method} takes the path of a directory`);
  return rdd.services.files.formats().saveRecords(rdd, format, target, options);
}

export abstract class SavingRecords extends RddBase {
  /**
   * Writes objects as CSV files (part-00000.csv, ...) in the directory `path`. The columns are those of the schema or
   * of the first rows. Dates become ISO strings, and bytes become base64. See docs/guide/formats.md.
   *
   * @example await vc.parallelize([{ city: "Paris, TX", people: 24476 }]).saveAsCsvFile("out/cities", { sep: ";" })
   * @throws OUTPUT_EXISTS if `path` exists and `mode` is "errorIfExists"
   * @throws INVALID_DATA if a row does not fit the columns or has a nested value; nothing is left
   * @see RFC 4180, and Spark's DataFrameWriter.csv
   */
  async saveAsCsvFile(path: string | URL, options: SaveCsvOptions = {}): Promise<SaveResult> {
    return save(this, "saveAsCsvFile", "csv", path, options);
  }

  /**
   * Writes one JSON value per line (part-00000.json, ...) in the directory `path`. Bigints, Dates, bytes (base64) and
   * numbers that are not finite become strings. See docs/guide/formats.md.
   *
   * @example await vc.parallelize([{ id: 1n, tags: ["a"] }]).saveAsJsonFile("out/events", { compression: "gzip" })
   * @throws OUTPUT_EXISTS if `path` exists and `mode` is "errorIfExists"
   * @throws INVALID_DATA if a row does not fit the schema or has a value such as a function; nothing is left
   * @see Spark's DataFrameWriter.json
   */
  async saveAsJsonFile(path: string | URL, options: SaveJsonOptions = {}): Promise<SaveResult> {
    return save(this, "saveAsJsonFile", "json", path, options);
  }

  /**
   * Writes objects as Parquet files (part-00000.parquet, ...) in the directory `path`, one row group at a time. The
   * column types are those of the schema or of the first rows, in which numbers are doubles. See docs/guide/formats.md.
   *
   * @example await vc.parallelize([{ year: 2026, sum: 9 }]).saveAsParquetFile("out/sales", { partitionBy: ["year"] })
   * @throws OUTPUT_EXISTS if `path` exists and `mode` is "errorIfExists"
   * @throws INVALID_DATA if a row does not fit the columns; nothing is left
   * @see Spark's DataFrameWriter.parquet
   */
  async saveAsParquetFile(path: string | URL, options: SaveParquetOptions = {}): Promise<SaveResult> {
    return save(this, "saveAsParquetFile", "parquet", path, options);
  }

  /**
   * Writes objects as Arrow IPC files (part-00000.arrow, ...) in the directory `path`, with the same column types as
   * `saveAsParquetFile`. See docs/guide/formats.md. Not in Spark.
   *
   * @example await vc.parallelize([{ x: 1.5, label: "a" }]).saveAsArrowFile("out/points")
   * @throws OUTPUT_EXISTS if `path` exists and `mode` is "errorIfExists"
   * @throws INVALID_DATA if a row does not fit the columns; nothing is left
   * @see The IPC file format of Apache Arrow
   */
  async saveAsArrowFile(path: string | URL, options: SaveRecordsOptions = {}): Promise<SaveResult> {
    return save(this, "saveAsArrowFile", "arrow", path, options);
  }

  /**
   * Writes objects to a Delta Lake table, on disk or in a cloud store, in one commit. A new table gets the column types of
   * `saveAsParquetFile`. An existing one keeps its columns in every mode, and a column that a row lacks is null. After an
   * error, the table is unchanged. See docs/guide/delta-lake.md.
   *
   * @example await vc.parallelize([{ day: "2026-01-05", sum: 9 }]).saveAsDeltaTable("out/totals", { mode: "append" })
   * @throws OUTPUT_EXISTS if the table exists and `mode` is "errorIfExists", or if `path` has files but no log
   * @throws INVALID_DATA if a row does not fit the columns exactly, or is outside `replaceWhere`
   * @throws TABLE_CONFLICT if another writer has changed what this save read or replaces
   * @throws FILE_UNSUPPORTED if the table uses a writer feature that Volley does not have
   * @see Spark's `write.format("delta")`, and Delta Lake's PROTOCOL.md
   */
  async saveAsDeltaTable(path: string | URL, options: SaveDeltaOptions = {}): Promise<DeltaCommit & SaveResult> {
    const method = "saveAsDeltaTable";
    const target: unknown = path instanceof URL ? path.href : path;
    if (typeof target !== "string" || target === "") throwInvalid(`${method} takes the path of a table`);
    return this.services.files.formats().saveAsDeltaTable(this, target, options);
  }
}
