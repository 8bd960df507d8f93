import {
  type BadRecordsOption,
  type CsvLayoutOptions,
  type DeltaLogOptions,
  type EncodingOptions,
  type IcebergOptions,
  type RDD,
  type ReadCsvOptions,
  type RowSchema,
  VolleyError,
} from "volley";
import { CallSite, checkOptions, type OptionRule } from "volley/extend";
import { checkedIcebergOptions, checkFormatOptions, csvCharacters, readRecordFiles } from "volley/formats";
import { canonicalEncoding, withoutSecrets } from "volley/internal";
import { copyOfData, isZodSchema } from "volley/schema";
import { resolveSchema } from "../analysis/schema.js";
import { GENERATED_PREFIX } from "../base/sql-text.js";
import { jsonValue } from "../delta/values.js";
import type { QueryNode } from "../execution/query-builder.js";
import { template } from "../expression/node.js";
import { itemsOf } from "../frame/columns.js";
import { project } from "../frame/merge.js";
import { countInLog, deltaTable, deltaTableAsOf } from "../sources/delta-table.js";
import type { FileFormat } from "../sources/file-format.js";
import { FileSource } from "../sources/file-table.js";
import { icebergTable } from "../sources/iceberg-table.js";
import { LISTING_RULES, type ListingOptions } from "../sources/listing-options.js";
import { MERGED_PARQUET, PARQUET } from "../sources/parquet-format.js";
import { rowsTable } from "../sources/pieces-table.js";
import { recordTable } from "../sources/record-table.js";
import type { Action, GivenSchema, Table } from "../sources/table.js";
import { csvFormat, jsonFormat } from "../sources/text-formats.js";
import { lineToRow } from "../task/text-file.js";
import { scalarType } from "../types/sql-type.js";
import { givenSchema, invalidArgument, namesInSchema, tablePath } from "./arguments.js";
import { DataFrame } from "./data-frame.js";
import { OptionChain, type Options, readOptions } from "./option-chain.js";
import { withSchema } from "./projections.js";
import { recordCall } from "./recorded-calls.js";
import type { Row, RowOf, Schema, UntypedSchema } from "./row-types.js";
import type { SessionState } from "./session-state.js";
import { nameParts } from "./table-names.js";

const MAX_DUCKDB_SEP_BYTES = 4;
/** The column from which `inputFileName` is computed, unless the user has named one. */
const PATH_COLUMN = `${GENERATED_PREFIX}path`;

/** A query selects its columns, and the session decides the partitions. */
const WITHOUT = ["columns", "minPartitions"];
/** `givenSchema` checks the schema of text files, which may also have type names. */
const TEXT_ROUTE = { without: WITHOUT, own: { schema: undefined, ...LISTING_RULES } };

const BOOLEAN: OptionRule = [(value) => typeof value === "boolean", "true or false"];
const EMPTY_VALUE: OptionRule = [(value) => value === "" || value === null, '"" or null'];
const DUCKDB_SEP: OptionRule = [
  (value) => typeof value === "string" && !/[\r\n]/.test(value) && Buffer.byteLength(value) <= MAX_DUCKDB_SEP_BYTES,
  `1 to ${MAX_DUCKDB_SEP_BYTES} bytes other than the quote or a line break`,
];

/** A file, a directory or a glob pattern, or several of them. Each may be local, in a cloud store, or one `http(s)://` file. */
export type Paths = string | URL | readonly (string | URL)[];

/** The options that all readers of files with columns have. */
export interface PathOptions extends ListingOptions {
  /** Adds a text column of this name with the absolute path or the URL of each row's file. */
  readonly pathColumn?: string | undefined;
}

/** The options of CSV and JSON files. */
export interface TextOptions extends PathOptions {
  /** An encoding of `textFile`, such as "utf-16" or "windows-1252". The default is UTF-8, or what a byte order mark says. Only UTF-8 is split. */
  readonly encoding?: string | undefined;
  /** With a zod schema, the zone of the times that have none. The default is the session's. */
  readonly timeZone?: string | undefined;
  /**
   * What to do with a record that is malformed, or has a value that the schema rejects. The default is "fail". A value that
   * an inferred type cannot hold always fails the action.
   */
  readonly badRecords?: BadRecordsOption | undefined;
}

/** The options of JSON files. */
export interface JsonOptions extends TextOptions {
  /** Whether a value may span lines, and the elements of an array are rows. By default, the start of each file decides. */
  readonly multiLine?: boolean | undefined;
  /** The key of the array whose elements are the rows, such as "features", or the keys that lead to it. One task reads each file. */
  readonly rowsAt?: string | readonly string[] | undefined;
}

/** The dialect of CSV files. */
export interface CsvOptions extends TextOptions, CsvLayoutOptions {
  /**
   * Whether each file starts with the names of the columns. The default is true. Without a header, a schema goes by position,
   * and inferred columns are named `_c0`, `_c1` and so on.
   */
  readonly header?: boolean | undefined;
  /** With false, every column of the files is text. The default is true, unless there is a schema. */
  readonly inferSchema?: boolean | undefined;
  /** With true, a schema of type names goes by position and not by the header, as in Spark. The default is false. */
  readonly enforceSchema?: boolean | undefined;
  /** The field separator. By default, each file's header shows a comma, a semicolon, a tab or a bar. */
  readonly sep?: string | undefined;
  /** The quote character, or "" for none. The default is `"`. */
  readonly quote?: string | undefined;
  /** The character before a quote inside a quoted field. The default is the quote. With any other, files are not split. */
  readonly escape?: string | undefined;
  /** The text of a null value, or a list of such strings. The default is the empty field. In numbers and dates, a blank field is always null. */
  readonly nullValue?: string | readonly string[] | undefined;
  /**
   * What an empty text field is if it is not `nullValue`, because it is quoted or `nullValue` is another text. The default is
   * the empty string, with a warning if the start of the first file has one that Spark would read as null.
   */
  readonly emptyValue?: "" | null | undefined;
  /** False promises that no quoted field has a line break. With a zod schema, that saves one pass over files that are split. */
  readonly multiLine?: boolean | undefined;
}

/** The options that go with a zod schema. They mean the same as in `csvFile`, `jsonFile` and `parquetFile`. */
export interface ZodReadOptions<T> {
  /** Picks columns by name, converts and validates their values on the executors, and determines the row type. */
  readonly schema: RowSchema<T>;
  /** What to do with a record that is malformed or that the schema rejects. The default is "fail". */
  readonly badRecords?: BadRecordsOption | undefined;
}

interface TableSchemaOptions {
  readonly schema?: RowSchema | undefined;
  readonly badRecords?: BadRecordsOption | undefined;
}

/** What a reader does besides scanning its table. */
interface Steps {
  readonly count?: QueryNode["count"];
  /** Returns the SQL of a column as the DataFrame has it. */
  readonly convert?: ((sql: string, index: number, table: Table) => string) | undefined;
}

interface SchemaOptions extends TextOptions {
  readonly schema?: Schema | RowSchema | UntypedSchema | undefined;
}

/**
 * Creates DataFrames from files. Nothing is read until an action runs, and every action lists the files again.
 *
 * Directories are read at any depth, without names that begin with `_` or `.`. Directories named `key=value` become
 * columns, and a filter on them skips files. Actions fail with `FILE_NOT_FOUND` for a path that matches nothing, and with
 * `FILE_DAMAGED` for a malformed file or a row that does not fit its SQL types.
 *
 * With a zod schema, rows have the same values and errors as in the readers of RDDs. A type that SQL cannot store throws
 * `INVALID_ARGUMENT` at once.
 */
export class DataFrameReader extends OptionChain {
  readonly #session: SessionState;

  /** @internal */
  constructor(session: SessionState) {
    super();
    this.#session = session;
  }

  /** Sets the option `schema`. */
  schema(schema: UntypedSchema | Schema | RowSchema): this {
    return this.option("schema", schema);
  }

  /**
   * Reads the chain's format. The type argument is not checked.
   *
   * @example session.read.format("csv").option("header", true).option("inferSchema", true).load("orders/")
   */
  load<T = Row>(paths?: Paths, options: object = {}): DataFrame<T> {
    const [format, path] = this.target("load", ["csv", "json", "parquet", "text", "delta", "iceberg"], options);
    return (this[format] as (paths: unknown) => DataFrame<T>)(paths ?? path);
  }

  /** Like `session.table`. With an option such as `versionAsOf`, the name must be that of a Delta table. */
  table<T = Row>(name: string): DataFrame<T> {
    if (Object.keys(this.#options("delta", {})).length === 0) return this.#session.owner.table(name);
    return this.delta(this.#session.tables.resolve(nameParts(name, "read.table")).path);
  }

  #options<Given extends object | undefined>(format: string, given: Given): Given {
    return this.collected(given, (options) => readOptions(format, options));
  }

  #skipOption({ badRecords }: TextOptions = {}) {
    const { mode } = this.collected<Options>({}, (options) => options);
    if (mode === "dropmalformed") return "dropMalformed";
    return badRecords === "fail" ? undefined : badRecords;
  }

  /**
   * Reads the columns of Parquet files that a zod schema names.
   *
   * @example session.read.parquet("orders/", { schema: z.object({ id: z.bigint(), total: z.number() }) })
   */
  parquet<T>(paths: Paths, options: PathOptions & ZodReadOptions<T>): DataFrame<T>;
  /**
   * Reads Parquet files, with the columns of the first one. With `mergeSchema`, the footers of all files are read, and
   * their columns are merged by name: a column is null in the files that lack it, and has a type that holds the values of
   * all files. A schema in Spark's DDL picks such columns by name, and an action fails if a value does not fit its type. The type
   * argument is not checked.
   *
   * @example session.read.parquet<{ id: number; total: number }>("s3://shop/orders")
   */
  parquet<T = Row>(
    paths: Paths,
    options?: PathOptions & { readonly schema?: UntypedSchema | undefined; readonly mergeSchema?: boolean | undefined },
  ): DataFrame<T>;
  parquet(paths: Paths, given?: SchemaOptions & { readonly mergeSchema?: boolean | undefined }): DataFrame<unknown> {
    const options = this.#options("parquet", given);
    // Most scripts pass no options, and then need not load the formats.
    if (options === undefined) return this.#read(PARQUET, paths, {});
    const hasTypeNames = typeof options?.schema === "string" || Array.isArray(options?.schema);
    const schema = hasTypeNames ? givenSchema(options.schema, "read.parquet") : undefined;
    if (schema?.kind === "names") {
      const { node } = new DataFrameReader(this.#session).parquet(paths, {
        ...options,
        schema: undefined,
        mergeSchema: true,
      });
      const types = new Map(schema.types);
      if (options.pathColumn !== undefined) types.set(options.pathColumn, "varchar");
      const build: QueryNode["build"] = async (builder) =>
        withSchema(await node.build(builder), await resolveSchema(builder.action.analyzer, types), builder);
      return new DataFrame(this.#session, recordCall({ ...node, build }, "read.parquet", [options.schema]));
    }
    checkFormatOptions("read", "parquet", options, "read.parquet", {
      without: WITHOUT,
      own: { mergeSchema: BOOLEAN, ...LISTING_RULES },
    });
    const { mergeSchema = false, ...others } = options;
    if (mergeSchema && options.schema !== undefined) {
      const advice = "Declare the columns that some files lack as optional";
      throw new VolleyError(
        "INVALID_ARGUMENT",
        `read.parquet: a schema cannot be combined with mergeSchema. ${advice}`,
      );
    }
    return this.#read(mergeSchema ? MERGED_PARQUET : PARQUET, paths, others);
  }

  /** Reads one JSON object per line, with the fields that a zod schema names. */
  json<T>(paths: Paths, options: JsonOptions & ZodReadOptions<T>): DataFrame<T>;
  /** Reads one JSON object per line. The schema selects fields by name and determines the row type. */
  json<const S extends Schema>(paths: Paths, options: JsonOptions & { readonly schema: S }): DataFrame<RowOf<S>>;
  /** Reads one JSON object per line, with the types that JSON states, or those of a schema in Spark's DDL. The type argument is not checked. */
  json<T = Row>(paths: Paths, options?: JsonOptions & { readonly schema?: UntypedSchema | undefined }): DataFrame<T>;
  json(paths: Paths, given?: JsonOptions & SchemaOptions): DataFrame<unknown> {
    const options = this.#options("json", given);
    if (options !== undefined) checkFormatOptions("read", "json", options, "read.json", TEXT_ROUTE);
    return this.#read(jsonFormat(options ?? {}, this.#skipOption(options)), paths, options ?? {});
  }

  /**
   * Reads the columns of CSV files that a zod schema names. `sep` must be one ASCII character.
   *
   * @example session.read.csv("orders/", { schema: z.object({ country: z.string(), total: z.number().nullable() }) })
   */
  csv<T>(paths: Paths, options: CsvOptions & ZodReadOptions<T>): DataFrame<T>;
  /**
   * Reads CSV files. A schema of type names picks columns by the header of each file, and determines the row type. An
   * action fails with `INVALID_DATA` if a header lacks one of its names.
   *
   * @example session.read.csv("orders/", { schema: { country: "varchar not null", total: "double" } })
   */
  csv<const S extends Schema>(paths: Paths, options: CsvOptions & { readonly schema: S }): DataFrame<RowOf<S>>;
  /**
   * Reads CSV files, and infers numbers, booleans, dates and timestamps. A schema in Spark's DDL works like one of type
   * names. The type argument is not checked.
   */
  csv<T = Row>(paths: Paths, options?: CsvOptions & { readonly schema?: UntypedSchema | undefined }): DataFrame<T>;
  csv(paths: Paths, given: CsvOptions & SchemaOptions = {}): DataFrame<unknown> {
    const options = this.#options("csv", given);
    const method = "read.csv";
    const isZod = isZodSchema(options?.schema);
    const own = {
      ...TEXT_ROUTE.own,
      emptyValue: EMPTY_VALUE,
      ...(!isZod && { sep: DUCKDB_SEP, inferSchema: BOOLEAN, enforceSchema: BOOLEAN }),
    };
    checkFormatOptions("read", "csv", options, method, { without: WITHOUT, own });
    const { header = true, enforceSchema } = options;
    if (enforceSchema === true && options.schema === undefined)
      throw new VolleyError("INVALID_ARGUMENT", `${method}: enforceSchema needs a schema of type names`);
    const characters = csvCharacters(options, method);
    // The characters become part of SQL text.
    if (
      Object.values(characters)
        .flat()
        .some((text) => text.includes("\0"))
    )
      throw invalidArgument(method, "options without the character NUL", characters);
    const { skip, footer, decimal, dateFormat, timestampFormat } = options;
    const { emptyValue, ...others } = options;
    const dialect = {
      ...characters,
      header,
      isHeaderAssumed: options.header === undefined,
      isEmptyAssumed: emptyValue === undefined,
      enforceSchema,
      inferSchema: options.inferSchema,
      // Only a chain replaces the options.
      isChain: options !== given,
      hasDefaultSep: options.sep === undefined,
      skip,
      footer,
      decimal,
      dateFormat,
      timestampFormat,
    };
    const format = csvFormat(dialect, this.#skipOption(options));
    return this.#read(format, paths, others, emptyValue === null ? withoutEmptyStrings : undefined);
  }

  /**
   * Reads the lines of text files, as `vc.textFile` does, into the column `value`.
   *
   * @example session.read.text("logs/").where((c) => c.value.contains("ERROR"))
   */
  text(paths: Paths, given: Pick<PathOptions, "includeHidden"> & EncodingOptions = {}): DataFrame<{ value: string }> {
    const options = this.#options("text", given);
    const method = "read.text";
    checkOptions(options, method, { includeHidden: BOOLEAN, encoding: undefined, invalidBytes: undefined });
    const { includeHidden, encoding, invalidBytes } = options;
    const list = pathList(paths, method);
    const schema = givenSchema({ value: "varchar not null" }, method);
    return this.#fromRdd(method, list, schema, () =>
      this.#session.context.textFile(list, { includeHidden, encoding, invalidBytes }).map(lineToRow),
    );
  }

  /** Reads the columns of a Delta Lake table that a zod schema names. Only the option `partitions` skips files. */
  delta<T>(path: string | URL, options: DeltaLogOptions & ZodReadOptions<T>): DataFrame<T>;
  /**
   * Reads a Delta Lake table, on disk or in a cloud store. Every action reads the log, and sees the latest version unless `version`
   * or `timestamp` selects an earlier one. The type argument is not checked. Actions fail like those of `vc.deltaTable`.
   *
   * @example session.read.delta<{ id: number; total: number }>("s3://shop/orders", { version: 12 })
   * @see docs/guide/delta-lake.md
   */
  delta<T = Row>(path: string | URL, options?: DeltaLogOptions & { readonly schema?: undefined }): DataFrame<T>;
  delta(path: string | URL, given: DeltaLogOptions & TableSchemaOptions = {}): DataFrame<unknown> {
    const options = this.#options("delta", given);
    const method = "read.delta";
    checkFormatOptions("read", "delta", options, method, { without: WITHOUT });
    const location = tablePath(path, method);
    const log = copyOfData({ ...options });
    return this.#readTable(method, location, options, {
      inSql: (action) => deltaTable(location, log, action),
      asRdd: () => this.#session.context.deltaTable(location, log),
      count: (action) => countInLog(location, log, action),
      convert: withJsonTypes,
    });
  }

  /** @internal Reads the version that AS OF selects. */
  deltaAsOf(path: string, options: DeltaLogOptions): DataFrame<unknown> {
    const table = (action: Action) => deltaTableAsOf(path, options, action);
    return this.#frame("read.delta", [path], undefined, table, { convert: withJsonTypes });
  }

  /** Reads the columns of an Apache Iceberg table that a zod schema names. Filters then skip no files. */
  iceberg<T>(table: string | URL, options: IcebergOptions & ZodReadOptions<T>): DataFrame<T>;
  /**
   * Reads an Apache Iceberg table, by its name in `catalog` or from the path of a metadata file. Every action reads the
   * metadata, and sees the current snapshot unless `snapshotId` selects another. Filters skip files by their partitions
   * and statistics. The type argument is not checked. Actions fail like those of `vc.icebergTable`.
   *
   * @example session.read.iceberg("shop.orders", { catalog: { uri: "https://catalog.example.com" } })
   * @see docs/guide/iceberg.md
   */
  iceberg<T = Row>(table: string | URL, options?: IcebergOptions & { readonly schema?: undefined }): DataFrame<T>;
  iceberg(table: string | URL, given: IcebergOptions & TableSchemaOptions = {}): DataFrame<unknown> {
    const options = this.#options("iceberg", given);
    const method = "read.iceberg";
    checkFormatOptions("read", "iceberg", options, method, { without: WITHOUT });
    const checked = checkedIcebergOptions(options, method);
    const name = tablePath(table, method);
    const { schema, badRecords } = options;
    return this.#readTable(method, name, options, {
      inSql: (action) => icebergTable(name, checked, action),
      asRdd: () => this.#session.context.icebergTable(name, { ...checked, schema, badRecords }),
    });
  }

  /** With a schema, the reader of RDDs reads the table, so that the values and the errors are the same in both APIs. */
  #readTable(
    method: string,
    location: string,
    options: TableSchemaOptions,
    { inSql, asRdd, ...steps }: Steps & { inSql(action: Action): Promise<Table>; asRdd(): RDD<unknown> },
  ): DataFrame<unknown> {
    const schema = givenSchema(options.schema, method);
    if (schema !== undefined) return this.#fromRdd(method, [location], schema, asRdd);
    rejectBadRecords(options, method);
    return this.#frame(method, [location], schema, inSql, steps);
  }

  #fromRdd<T>(
    method: string,
    paths: readonly (string | URL)[],
    schema: GivenSchema | undefined,
    create: () => RDD<unknown>,
  ): DataFrame<T> {
    const site = new CallSite(method);
    // An RDD keeps its snapshot. Each action needs a new one, which both sides of a self-join share.
    const actionToRows = new WeakMap<Action, RDD<object>>();
    return this.#frame(method, paths, schema, (action) => {
      const rows = actionToRows.get(action) ?? (site.attribute(create) as RDD<object>);
      actionToRows.set(action, rows);
      return rowsTable(rows, schema, site, action, { isValidated: true });
    });
  }

  #frame<T>(
    method: string,
    paths: readonly (string | URL)[],
    schema: GivenSchema | undefined,
    table: (action: Action) => Promise<Table>,
    { count, convert }: Steps = {},
  ): DataFrame<T> {
    const node: QueryNode = {
      site: new CallSite(method),
      names: namesInSchema(schema),
      origin: describeRead(method, paths),
      readsStorage: true,
      count,
      async build(builder) {
        const source = await table(builder.action);
        const rows = await builder.table(source);
        const own = itemsOf(rows);
        const items = own.map((item, index) => {
          const write = (sql: string) => convert?.(sql, index, source) ?? sql;
          return write("x") === "x" ? item : { ...item, value: template([item.value], write) };
        });
        return items.every((item, index) => item === own[index]) ? rows : project(rows, items);
      },
    };
    // The table describes its own path and options.
    return new DataFrame(
      this.#session,
      recordCall(node, method, [{ readsEmptyAsNull: convert === withoutEmptyStrings }]),
    );
  }

  #read<T>(format: FileFormat, paths: Paths, options: SchemaOptions, convert?: Steps["convert"]): DataFrame<T> {
    const method = `read.${format.name}`;
    const list = pathList(paths, method);
    const { schema, table } = this.#files(format, list, options);
    const { pathColumn = PATH_COLUMN } = options;
    const withColumn = { ...options, pathColumn };
    let tableWithPaths = options.pathColumn === undefined ? undefined : table;
    const open = async (action: Action): Promise<Table> => ({
      ...(await table(action)),
      withPaths: async () => {
        tableWithPaths ??= this.#files(format, list, withColumn).table;
        return { table: await tableWithPaths(action), pathColumn };
      },
    });
    // The names are left to an action if the schema may lack one.
    return this.#frame(method, list, options.pathColumn === undefined ? schema : undefined, open, { convert });
  }

  /** Returns the schema of some files, and the function that opens them for an action. */
  #files(format: FileFormat, list: (string | URL)[], options: SchemaOptions) {
    const method = `read.${format.name}`;
    const { pathGlobFilter, basePath, recursiveFileLookup, ...ofRecords } = options;
    const { pathColumn, includeHidden } = options;
    const listing = { includeHidden, pathGlobFilter, basePath, recursiveFileLookup };
    let schema = givenSchema(options.schema, method);
    if (pathColumn !== undefined && schema?.kind === "zod" && !schema.columns.some(({ name }) => name === pathColumn))
      schema = { ...schema, columns: [...schema.columns, { name: pathColumn, type: scalarType("VARCHAR") }] };
    let table: (action: Action) => Promise<Table>;
    if (schema?.kind === "zod") {
      const source = { ...schema, format, paths: list, listing, options: ofRecords as ReadCsvOptions<unknown> };
      // Creating an RDD without files validates the options now, at the user's line.
      readRecordFiles(this.#session.context, format.name, [], method, source.options);
      table = (action) => recordTable(source, action);
    } else {
      if (format.name === "parquet") rejectBadRecords(options, method);
      if ("timeZone" in options && options.timeZone !== undefined)
        throw new VolleyError(
          "INVALID_ARGUMENT",
          `${method}: timeZone needs a zod schema. Without one, give it to SqlSession.create`,
        );
      const encoding = canonicalEncoding(options.encoding ?? "utf-8") ?? "utf-8";
      const source = new FileSource(
        encoding === "utf-8" ? format : { ...format, encoding },
        list,
        schema?.types,
        pathColumn,
        listing,
      );
      table = (action) => source.table(action);
    }
    const definition = [describeRead(method, list), { ...options }];
    return { schema, table: async (action: Action): Promise<Table> => ({ ...(await table(action)), definition }) };
  }
}

function withoutEmptyStrings(sql: string, index: number, { columns }: Table): string {
  const column = columns[index];
  return column?.type.sql === "VARCHAR" && column.notNull !== true ? `nullif(${sql}, '')` : sql;
}

/** A query carries the mark of a JSON column in its type, so that a copy of the table has the mark too. */
function withJsonTypes(sql: string, index: number, { delta }: Table): string {
  const column = delta?.snapshot.columns[index];
  return column === undefined ? sql : jsonValue(sql, column.type);
}

function pathList(paths: Paths, method: string): (string | URL)[] {
  const list = [paths].flat();
  if (list.length > 0 && list.every((path) => path instanceof URL || (typeof path === "string" && path !== "")))
    return list;
  throw invalidArgument(method, "a path or an array of paths", paths);
}

function rejectBadRecords({ badRecords }: SchemaOptions, method: string): void {
  if (badRecords !== undefined) throw new VolleyError("INVALID_ARGUMENT", `${method}: badRecords needs a zod schema`);
}

function describeRead(method: string, paths: readonly (string | URL)[]): string {
  return `${method}(${paths.map((path) => JSON.stringify(withoutSecrets(String(path)))).join(", ")})`;
}
