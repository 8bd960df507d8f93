import { CallSite, checkOptions } from "volley/extend";
import type { FileFormat } from "../sources/file-format.js";
import { FileSource } from "../sources/file-table.js";
import { PARQUET } from "../sources/parquet-format.js";
import { csvFormat, JSON_LINES } from "../sources/text-formats.js";
import { copySchema, invalidArgument } from "./arguments.js";
import { DataFrame } from "./data-frame.js";
import type { Row, RowOf, Schema } from "./row-types.js";
import type { SessionState } from "./session-state.js";

/** A file, a directory or a glob pattern, or several of them. Each may be local, `s3://`, or one `http(s)://` file. */
export type Paths = string | URL | readonly (string | URL)[];

/** The dialect of CSV files. */
export interface CsvOptions {
  /** Whether each file starts with the names of the columns. The default is true. */
  readonly header?: boolean | undefined;
  /** The field separator. The default is a comma. */
  readonly sep?: string | undefined;
  /** The quote character, or "" for none. The default is `"`. */
  readonly quote?: string | undefined;
  /** The character before a quote inside a quoted field. The default is the quote. With any other, files are not split. */
  readonly escape?: string | undefined;
  /** The text of a null value. The default is the empty field. */
  readonly nullValue?: string | undefined;
}

/**
 * Creates DataFrames from files. Nothing is read until an action runs, and every action lists the files again.
 *
 * Directories are read at any depth, without names that begin with `_` or `.`. Directories named `key=value` become
 * columns, and a filter on them skips files. Actions fail with `FILE_NOT_FOUND` for a path that matches nothing, and with
 * `FILE_DAMAGED` for a malformed file or a row that does not fit the schema.
 */
export class DataFrameReader {
  readonly #session: SessionState;

  /** @internal */
  constructor(session: SessionState) {
    this.#session = session;
  }

  /**
   * Reads Parquet files, with the columns of the first one. The type argument is not checked.
   *
   * @example session.read.parquet<{ id: number; total: number }>("s3://shop/orders")
   */
  parquet<T = Row>(paths: Paths): DataFrame<T> {
    return this.#read(PARQUET, paths, undefined);
  }

  /** Reads one JSON object per line. The schema selects fields by name and determines the row type. */
  json<const S extends Schema>(paths: Paths, options: { readonly schema: S }): DataFrame<RowOf<S>>;
  /** Reads one JSON object per line, and infers the types as DuckDB does. The type argument is not checked. */
  json<T = Row>(paths: Paths, options?: { readonly schema?: undefined }): DataFrame<T>;
  json(paths: Paths, options: { readonly schema?: Schema | undefined } = {}): DataFrame<unknown> {
    checkOptions(options, "read.json", ["schema"]);
    return this.#read(JSON_LINES, paths, options.schema);
  }

  /**
   * Reads CSV files. The schema names and types the columns by position, and determines the row type.
   *
   * @example session.read.csv("orders/", { schema: { country: "varchar not null", total: "double" } })
   */
  csv<const S extends Schema>(paths: Paths, options: CsvOptions & { readonly schema: S }): DataFrame<RowOf<S>>;
  /** Reads CSV files, and infers the types as DuckDB does. The type argument is not checked. */
  csv<T = Row>(paths: Paths, options?: CsvOptions & { readonly schema?: undefined }): DataFrame<T>;
  csv(paths: Paths, options: CsvOptions & { readonly schema?: Schema | undefined } = {}): DataFrame<unknown> {
    const method = "read.csv";
    checkOptions(options, method, ["schema", "header", "sep", "quote", "escape", "nullValue"]);
    const { header = true, sep = ",", quote = '"', nullValue = "" } = options;
    const dialect = { header, sep, quote, escape: options.escape ?? quote, nullValue };
    const isText = (value: unknown, min: number, max: number) =>
      typeof value === "string" &&
      !/[\0\r\n]/.test(value) &&
      Buffer.byteLength(value) >= min &&
      Buffer.byteLength(value) <= max;
    if (typeof header !== "boolean") throw invalidArgument(method, "a boolean as header", header);
    if (!isText(sep, 1, 4) || sep === quote)
      throw invalidArgument(method, "1 to 4 bytes other than the quote as sep", sep);
    if (!isText(quote, 0, 1)) throw invalidArgument(method, "one ASCII character as quote", quote);
    if (!isText(dialect.escape, 0, 1)) throw invalidArgument(method, "one ASCII character as escape", dialect.escape);
    if (!isText(nullValue, 0, 1000) || nullValue.includes(sep)) {
      throw invalidArgument(method, "a string without the separator as nullValue", nullValue);
    }
    return this.#read(csvFormat(dialect), paths, options.schema);
  }

  #read<T>(format: FileFormat, paths: Paths, schema: Schema | undefined): DataFrame<T> {
    const method = `read.${format.name}`;
    const list = [paths].flat();
    if (list.length === 0 || !list.every((path) => path instanceof URL || (typeof path === "string" && path !== ""))) {
      throw invalidArgument(method, "a path or an array of paths", paths);
    }
    const source = new FileSource(format, list, copySchema(schema, method));
    return new DataFrame(this.#session, {
      site: new CallSite(method),
      build: async (builder) => builder.table(await source.table(builder.action)),
    });
  }
}
