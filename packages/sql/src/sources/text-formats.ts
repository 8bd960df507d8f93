/** CSV and JSON Lines. Their schema is inferred once on the driver, from the first rows of the first files. */

import { writeFileSync } from "node:fs";
import { VolleyError } from "volley";
import {
  alignCsvRanges,
  createSource,
  fileSystem,
  type InputFile,
  type Planner,
  separatorHint,
  splitFiles,
} from "volley/extend";
import { fileList, quoteName, quoteString } from "../base/sql-text.js";
import { requireSchemaOrder } from "../task/csv-header.js";
import { CsvScanner, NO_QUOTING, type Quoting } from "../task/csv-scanner.js";
import { firstLine, readHead } from "../task/text-file.js";
import { anyScalar, isDateOrTimestamp, withText } from "../types/changed-values.js";
import { type Field, type SqlType, structType } from "../types/sql-type.js";
import type { FileFormat } from "./file-format.js";
import { type Inspector, inspect } from "./inspector.js";
import type { Action } from "./table.js";

export interface CsvDialect extends Quoting {
  readonly header: boolean;
  readonly nullValue: string;
  readonly dateFormat?: string | undefined;
  readonly timestampFormat?: string | undefined;
}

const ISO_DATE = String.raw`^\s*(\d{4}-\d\d?-\d\d?|-?infinity)`;

/** The numbers of rows and files from which DuckDB infers types. */
const SAMPLE_ROWS = 20_480;
const SAMPLE_FILES = { csv: 10, json: 32 };
const MIN_SAMPLE_BYTES = 2 * 2 ** 20;
const MAX_SAMPLE_BYTES = 32 * 2 ** 20;
const ASSUMED_BYTES_PER_VALUE = { csv: 8, json: 20 };

export const JSON_LINES: FileFormat = {
  name: "json",

  async describe(files, declared, action) {
    // Tasks read with explicit types, which accept only ISO dates, so no other format may be inferred as a date.
    const options = "format = 'newline_delimited', records = true, dateformat = 'iso', timestampformat = 'iso'";
    const columns =
      declared ??
      (await inspect(action.settings.timeZone, async (inspector) => {
        const { paths } = await copySamples(
          files,
          { count: SAMPLE_FILES.json, quoting: NO_QUOTING, header: false },
          inspector,
          action,
        );
        const table = (extra = "") => `read_json(${fileList(paths)}, ${options}, hive_partitioning = false${extra})`;
        const sniffed = await inspector.columnsOf(table());
        const asText = withText(structType(sniffed), () => true).children;
        const types = asText.map(({ name, type }) => `${quoteString(name)}: ${quoteString(type.sql)}`);
        const sample = table(`, columns = {${types.join(", ")}}, ignore_errors = true`);
        return keepIsoDates(sniffed, isDateOrTimestamp, sample, inspector);
      }));
    return {
      layout: { format: "json", isInferred: declared === undefined },
      columns,
      bytesPerRow: columns.length * ASSUMED_BYTES_PER_VALUE.json,
    };
  },

  namesOverDirectories: async () => [],

  cut: async (files, bytes) => splitFiles(files, bytes),
};

export function csvFormat(dialect: CsvDialect): FileFormat {
  const { header, sep, quote, nullValue, dateFormat, timestampFormat } = dialect;
  const formats: Record<string, string | undefined> = {
    DATE: dateFormat,
    TIMESTAMP: timestampFormat,
    TIMESTAMP_TZ: timestampFormat,
  };
  const settings = {
    delim: sep,
    quote,
    escape: dialect.escape,
    nullstr: nullValue,
    comment: "",
    ...(dateFormat && { dateformat: dateFormat }),
    ...(timestampFormat && { timestampformat: timestampFormat }),
  };
  const options = ["skip = 0", ...Object.entries(settings).map(([name, value]) => `${name} = ${quoteString(value)}`)];

  async function infer(files: readonly InputFile[], inspector: Inspector, action: Action) {
    const { paths, headerLine } = await copySamples(
      files,
      { count: SAMPLE_FILES.csv, quoting: dialect, header },
      inspector,
      action,
    );
    // DuckDB's own error for quoted names with another separator does not say what is wrong.
    const hint = quote !== "" && headerLine.startsWith(quote) ? separatorHint(headerLine, sep) : "";
    if (hint !== "")
      throw new VolleyError(
        "FILE_DAMAGED",
        `${files[0]!.path} has text after a closing quote in its first line${hint}`,
      );
    const readOptions = `${options.join(", ")}, header = ${header}`;
    const table = (extra: string) => `read_csv(${fileList(paths)}, ${readOptions}, hive_partitioning = false${extra})`;
    const sniffed = await inspector.columnsOf(table(dateFormat === undefined ? ", dateformat = '%Y-%m-%d'" : ""));
    const isGuessed = (type: SqlType) => isDateOrTimestamp(type) && formats[type.id] === undefined;
    const sample = table(", all_varchar = true, ignore_errors = true");
    const columns = await keepIsoDates(sniffed, isGuessed, sample, inspector);
    // Without a format, a later value with a time would be cut to its date.
    const strictDates = dateFormat === undefined ? ["dateformat = '%Y-%m-%d'"] : [];
    const layout = { options: [...options, ...strictDates].join(", "), ...(header ? { headerLine } : {}) };
    return { columns, layout };
  }

  return {
    name: "csv",

    async describe(files, declared, action) {
      if (declared !== undefined && !header)
        requireSchemaOrder(
          declared.map(({ name }) => name),
          undefined,
          files[0]?.path ?? "the input",
        );
      const { columns, layout } =
        declared === undefined
          ? await inspect(action.settings.timeZone, (inspector) => infer(files, inspector, action))
          : { columns: declared, layout: { options: options.join(", ") } };
      const bytesPerRow = columns.length * ASSUMED_BYTES_PER_VALUE.csv;
      return {
        layout: { format: "csv", quoting: dialect, header, nullValue, formats, ...layout },
        columns,
        bytesPerRow,
      };
    },

    async namesOverDirectories(file, action) {
      const line = header ? firstLine(await readSample(file, dialect, action)) : "";
      return line.split(sep).map((name) => (quote === "" ? name : name.replaceAll(quote, "")));
    },

    async cut(files, bytes, _, { context, site, signal, isDryRun }) {
      // The scanner that finds the starts of records knows only doubled quotes and one-byte separators.
      const isScannable = dialect.escape === quote && [sep, quote].every((text) => Buffer.byteLength(text) === 1);
      const ranges = splitFiles(files, isScannable ? bytes : Number.POSITIVE_INFINITY);
      const planner: Pick<Planner, "collect"> = { collect: (rdd) => rdd.collect({ signal }) };
      const quoting = { sep, quote, allowsSpaces: true };
      return isDryRun ? ranges : site.attribute(() => alignCsvRanges(context, ranges, quoting, planner));
    },
  };
}

/**
 * DuckDB guesses the order of the day and the month, so an inferred date that is not in ISO 8601 becomes text. `sample`
 * is a table with text in place of the dates.
 */
async function keepIsoDates(
  columns: readonly Field[],
  isGuessed: (type: SqlType) => boolean,
  sample: string,
  inspector: Inspector,
): Promise<readonly Field[]> {
  const row = structType(columns);
  const paths: string[] = [];
  withText(row, (type, path) => isGuessed(type) && paths.push(path) > 0);
  if (paths.length === 0) return columns;
  const isOther = (text: string) => `NOT regexp_matches(${text}, ${quoteString(ISO_DATE)})`;
  const tests = paths.map((wanted) => {
    const index = Number(wanted.split("/")[1]);
    const { name, type } = columns[index]!;
    const asText = withText(type, (_, path) => path === wanted, `/${index}`);
    return `bool_or(${anyScalar(quoteName(name), asText, type, isOther)})`;
  });
  const [hasOthers = []] = await inspector.query(`SELECT ${tests.join(", ")} FROM ${sample}`);
  return withText(row, (_, path) => hasOthers[paths.indexOf(path)] === true).children;
}

/** Copies the start of the first `count` files that have rows. A file with only a header would make every column text. */
async function copySamples(
  files: readonly InputFile[],
  { count, quoting, header }: { count: number; quoting: Quoting; header: boolean },
  inspector: Inspector,
  action: Action,
): Promise<{ paths: string[]; headerLine: string }> {
  const paths: string[] = [];
  let headerLine: string | undefined;
  for (const file of files) {
    const sample = await readSample(file, quoting, action);
    const hasRows =
      !header || /[\r\n][^\r\n]/.test(Buffer.from(sample.subarray(0, MIN_SAMPLE_BYTES)).toString("latin1"));
    if (!hasRows && (paths.length > 0 || file !== files.at(-1))) continue;
    const path = inspector.localPath(file);
    writeFileSync(path, sample);
    headerLine ??= firstLine(sample);
    if (paths.push(path) === count) break;
  }
  return { paths, headerLine: headerLine ?? "" };
}

/** Returns whole records from the start of a file: as many as DuckDB looks at, unless they are very long. */
async function readSample(file: InputFile, quoting: Quoting, { context, signal }: Action): Promise<Uint8Array> {
  for (let bytes = MIN_SAMPLE_BYTES; ; bytes *= 4) {
    // Only tasks can decompress and transcode.
    const head =
      (file.codec ?? file.encoding) === undefined
        ? await fileSystem(context).readRange(file, 0, bytes)
        : await createSource(context, [file], readHead.bind(undefined, bytes), { name: "inferSchema" }).first({
            signal,
          });
    if (head.length < bytes) return head;
    const { records, lastRecordEnd } = new CsvScanner(quoting).push(head);
    if (records > SAMPLE_ROWS || bytes >= MAX_SAMPLE_BYTES) return head.subarray(0, lastRecordEnd || head.length);
  }
}
