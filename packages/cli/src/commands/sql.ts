import { readFile } from "node:fs/promises";
import { Command, InvalidArgumentError } from "commander";
import { VolleyContext, VolleyError } from "volley";
import type { InputFile } from "volley/extend";
import type { CsvOptions, DataFrame, SqlSession } from "volley/sql";
import { masterOption, positiveInteger } from "../options.js";
import { optionsOfTable, type TableFlags } from "./table-flags.js";

type Format = "csv" | "json" | "parquet" | "delta" | "iceberg";

interface NamedPath {
  readonly name: string;
  readonly path: string;
}

interface Flags extends Omit<CsvOptions, keyof TableFlags>, TableFlags {
  readonly table?: readonly NamedPath[];
  readonly catalog?: readonly NamedPath[];
  readonly warehouse?: string;
  readonly limit: number;
  readonly master?: string;
}

export function sqlCommand(): Command {
  return new Command("sql")
    .description("run a SQL query over CSV, JSON or Parquet files, and print a table")
    .argument(
      "<query>",
      "one query in DuckDB's dialect or, with --warehouse or --catalog, a file of statements in Spark's",
    )
    .option("--warehouse <directory>", "the directory of the named Delta tables that the statements use")
    .option("--catalog <name=directory>", "a warehouse that is the catalog of that name; may be repeated", addPath)
    .option("--table <name=path>", "a file, directory or glob to query under that name; may be repeated", addPath)
    .option("--limit <rows>", "the number of rows to print", positiveInteger, 100)
    .option("--sep <text>", "CSV: the separator, or \\t for a tab (default: the one in the header)")
    .option("--no-header", "CSV: the first line is a row, and the columns are column0, column1 and so on")
    .option("--quote <character>", 'CSV: the quote character, or "" for none')
    .option("--escape <character>", "CSV: the character before a quote inside a quoted field")
    .option("--null-value <text>", "CSV: the text of a null value")
    .option("--skip <rows>", "CSV: the number of rows above the header", addValue)
    .option("--footer <lines>", "CSV: the number of lines at the end that are no rows, such as totals", addValue)
    .option("--decimal <mark>", 'CSV: the decimal mark of numbers, "." or ","', addValue)
    .option("--date-format <format>", "CSV: the strptime format of dates, such as %m/%d/%Y", addValue)
    .option("--timestamp-format <format>", "CSV: the strptime format of timestamps", addValue)
    .option("--multi-line", "JSON: values may span lines, and the elements of arrays are rows")
    .option("--no-multi-line", "JSON: each line is a row")
    .option("--encoding <name>", "CSV and JSON: the encoding, such as windows-1252 (default: UTF-8)")
    .addOption(masterOption())
    .addHelpText(
      "after",
      "\nWith several CSV tables, write --skip, --footer, --decimal and the formats as table=value.",
    )
    .action(runQuery);
}

function addValue(text: string, earlier: readonly string[] = []): string[] {
  return [...earlier, text];
}

/** Matches the advice of a reader's error, such as `dateFormat: "%d.%m.%Y"`. */
const READER_OPTION =
  /(?<=(?:[Pp]ass|or) )(skip|footer|decimal|dateFormat|timestampFormat|nullValue|sep|quote|escape): /g;

function asFlag(_: string, option: string): string {
  return `--${option.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)} `;
}

function addPath(text: string, earlier: readonly NamedPath[] = []): NamedPath[] {
  const [, name, path] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (name === undefined || path === undefined) throw new InvalidArgumentError("It must have the form name=path.");
  if (earlier.some((other) => other.name === name)) throw new InvalidArgumentError(`The name ${name} is used twice.`);
  return [...earlier, { name, path }];
}

async function runQuery(query: string, flags: Flags): Promise<void> {
  const { table: tables = [], catalog = [], limit, master, warehouse, ...reading } = flags;
  const { skip, footer, decimal, dateFormat, timestampFormat, ...shared } = reading;
  const catalogs = Object.fromEntries(catalog.map(({ name, path }) => [name, path]));
  const script = warehouse === undefined && catalog.length === 0 ? undefined : await readScript(query);
  const { SqlSession } = await import("volley/sql");
  const vc = await VolleyContext.create({ master, appName: "volley sql" });
  try {
    const session = await SqlSession.create(vc, { warehouse, catalogs });
    const found = await Promise.all(
      tables.map(async (table) => ({ ...table, format: await formatOf(vc, table.path) })),
    );
    const csvNames = found.filter(({ format }) => format === "csv").map(({ name }) => name);
    for (const { name, path, format } of found) {
      const own = optionsOfTable({ skip, footer, decimal, dateFormat, timestampFormat }, name, csvNames);
      readTable(session, format, path, { ...shared, ...own }).createOrReplaceTempView(name);
    }
    if (script === undefined) return await session.sql(query).show(limit);
    for (const { text, line, isQuery } of SqlSession.statementsOf(script)) {
      try {
        await (isQuery() ? session.sparkSql(text).show(limit) : session.execute(text));
      } catch (cause) {
        if (!VolleyError.is(cause)) throw cause;
        throw new VolleyError(cause.code, `${query}, line ${line}: ${cause.message}`, { cause });
      }
    }
  } catch (error) {
    const mayNeedTable = VolleyError.is(error, "SQL_ANALYSIS") || VolleyError.is(error, "SQL_UNSUPPORTED");
    if (script === undefined && tables.length === 0 && mayNeedTable)
      error.message += "\nTo query a file, name it with --table NAME=PATH.";
    if (VolleyError.is(error)) error.message = error.message.replace(READER_OPTION, asFlag);
    throw error;
  } finally {
    await vc.stop();
  }
}

async function readScript(path: string): Promise<string> {
  try {
    return await readFile(path, "utf8");
  } catch (cause) {
    const message = `with --warehouse or --catalog, the argument must be a file of statements: ${(cause as Error).message}`;
    throw new VolleyError("FILE_UNREADABLE", message, { cause });
  }
}

/** Chooses the format by the extension of the first file, because the path may be a directory or a glob. */
async function formatOf(vc: VolleyContext, path: string): Promise<Format> {
  if (path.endsWith(".metadata.json")) return "iceberg";
  const { fileSystem } = await import("volley/extend");
  let first: InputFile | undefined;
  try {
    [first] = await fileSystem(vc).listFiles(path, { subdirectories: "all" });
  } catch (error) {
    const hasLog =
      VolleyError.is(error, "FILE_UNSUPPORTED") && (await fileSystem(vc).directory(path).list("_delta_log")).length > 0;
    if (hasLog) return "delta";
    throw error;
  }
  const extension = /\.(csv|tsv|txt|json|jsonl|ndjson|parquet)(\.\w+)?$/i.exec(first?.path ?? path)?.[1]?.toLowerCase();
  if (extension === undefined) {
    const expected = ".csv, .tsv, .txt, .json, .jsonl, .ndjson or .parquet";
    throw new VolleyError(
      "INVALID_ARGUMENT",
      `the format of ${first?.path ?? path} is unknown; use files named ${expected}`,
    );
  }
  if (extension === "parquet") return "parquet";
  return extension.includes("json") ? "json" : "csv";
}

function readTable({ read }: SqlSession, format: Format, path: string, csv: CsvOptions): DataFrame {
  if (format === "csv") return read.csv(path, { ...csv, sep: csv.sep?.replace("\\t", "\t") });
  if (format === "json") return read.json(path, { encoding: csv.encoding, multiLine: csv.multiLine });
  if (format === "parquet") return read.parquet(path);
  return format === "delta" ? read.delta(path) : read.iceberg(path);
}
