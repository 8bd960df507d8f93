/** CSV and JSON Lines. Their schema is inferred once on the driver, from the first rows of the first files. */

import { writeFileSync } from "node:fs";
import { VolleyError } from "volley";
import {
  alignCsvRanges,
  collectStep,
  createSource,
  fileSystem,
  type InputFile,
  type Planner,
  postEvent,
  separatorHint,
  splitFiles,
} from "volley/extend";
import { arrayLines, isTabSeparated, mayHaveLongNumber, quoteLongNumbers } from "volley/formats";
import { fileList, quoteString } from "../base/sql-text.js";
import { requireSchemaOrder } from "../task/csv-header.js";
import { CsvScanner, NO_QUOTING, type Quoting } from "../task/csv-scanner.js";
import { requireJsonLines } from "../task/stage-json.js";
import { firstLine, readHead } from "../task/text-file.js";
import { withText } from "../types/changed-values.js";
import { type Field, structType, type TableColumn } from "../types/sql-type.js";
import type { FileFormat } from "./file-format.js";
import { type Inspector, inspect } from "./inspector.js";
import { QUOTED, requireRegularRecords, sampleRecords } from "./irregular-csv.js";
import { asSparkInfers, withSparkDifferences } from "./spark-json-types.js";
import type { Action } from "./table.js";
import { typesThatHold, withMixedScalarsAsText } from "./types-that-hold.js";

export interface CsvDialect extends Quoting {
  readonly header: boolean;
  readonly isHeaderAssumed?: boolean;
  readonly inferSchema?: boolean | undefined;
  readonly nullValue: string;
  /** Whether the user has not said what an empty field that differs from `nullValue` is. */
  readonly isEmptyAssumed?: boolean;
  /** Whether a header decides which field belongs to which column. */
  readonly goesByName?: boolean;
  readonly dateFormat?: string | undefined;
  readonly timestampFormat?: string | undefined;
}

/** The numbers of rows and files from which DuckDB infers types. */
const SAMPLE_ROWS = 20_480;
const SAMPLE_FILES = { csv: 10, json: 32 };
const MIN_SAMPLE_BYTES = 2 * 2 ** 20;
const MAX_SAMPLE_BYTES = 32 * 2 ** 20;
/** Spark takes every object for a struct, however many or rare its fields are. */
const WITHOUT_MAPS = ", map_inference_threshold = -1, field_appearance_threshold = 0";
const ASSUMED_BYTES_PER_VALUE = { csv: 8, json: 20 };

/** Without `inferAs`, the columns are DuckDB's, and those that differ in Spark are marked. */
export function jsonFormat(isMultiLine: boolean, inferAs?: "duckdb" | "spark"): FileFormat {
  // Tasks read with explicit types, which accept only ISO dates, so no other format may be inferred as a date.
  const options = "format = 'newline_delimited', records = true, dateformat = 'iso', timestampformat = 'iso'";

  async function infer(files: readonly InputFile[], inspector: Inspector, action: Action) {
    const syntax = { count: SAMPLE_FILES.json, quoting: NO_QUOTING, header: false, isMultiLine };
    const { samples } = await copySamples(files, syntax, inspector, action);
    if (!isMultiLine) {
      for (const { bytes, file } of samples) requireJsonLines(bytes, file);
    }
    const paths = fileList(samples.map(({ path }) => path));
    const table = (extra = "") => `read_json(${paths}, ${options}, hive_partitioning = false${extra})`;
    // DuckDB takes an object with over 200 fields of one type for a map, which a record cannot be.
    const guessed = await inspector
      .columnsOf(table(inferAs === "spark" ? WITHOUT_MAPS : ""))
      .catch(() => inspector.columnsOf(table(", map_inference_threshold = -1")));
    const sampleOf = (columns: readonly Field[]) => {
      const types = columns.map(({ name, type }) => `${quoteString(name)}: ${quoteString(type.sql)}`);
      return firstRows(table(`, columns = {${types.join(", ")}}, ignore_errors = true`));
    };
    const sniffed = await withMixedScalarsAsText(guessed, sampleOf(guessed), inspector);
    for (const { bytes, path } of samples) {
      if (mayHaveLongNumber(bytes)) writeFileSync(path, quoteLongNumbers(bytes.toString("latin1")), "latin1");
    }
    const asText = withText(structType(sniffed), () => true).children;
    const columns = await typesThatHold(sniffed, {}, sampleOf(asText), inspector);
    if (inferAs === undefined) return withSparkDifferences(columns);
    return inferAs === "spark" ? asSparkInfers(columns) : columns;
  }

  return {
    name: "json",

    async describe(files, declared, action) {
      const columns =
        declared ?? (await inspect(action.settings.timeZone, (inspector) => infer(files, inspector, action)));
      return {
        layout: { format: "json", isInferred: declared === undefined, isMultiLine },
        columns,
        bytesPerRow: columns.length * ASSUMED_BYTES_PER_VALUE.json,
      };
    },

    namesOverDirectories: async () => [],

    cut: async (files, bytes) => splitFiles(files, isMultiLine ? Number.POSITIVE_INFINITY : bytes),
  };
}

/** The format without the option `sep`, in which the name of the first file decides between commas and tabs. */
export function csvOrTsvFormat(dialect: CsvDialect): FileFormat {
  const sepOf = (file: InputFile | undefined) => (file !== undefined && isTabSeparated(file) ? "\t" : ",");
  const formatOf = (file: InputFile | undefined) => csvFormat({ ...dialect, sep: sepOf(file) });
  return {
    name: "csv",

    async describe(files, declared, action) {
      const [first] = files;
      const other = files.find((file) => sepOf(file) !== sepOf(first));
      if (other !== undefined)
        throw new VolleyError(
          "INVALID_DATA",
          `the names of ${first?.path} and ${other.path} suggest different separators. Pass sep, or read them separately`,
        );
      const description = await formatOf(first).describe(files, declared, action);
      const [only, second] = description.columns;
      const hint = only !== undefined && second === undefined ? separatorHint(only.name, sepOf(first)) : "";
      if (hint !== "")
        postEvent(action.context, {
          kind: "log",
          level: "warn",
          message: `${first?.path} has only one column.${hint}`,
        });
      return description;
    },

    warnOfSample: async (file, ...others) => formatOf(file).warnOfSample?.(file, ...others),

    namesOverDirectories: (file, action) => formatOf(file).namesOverDirectories(file, action),

    cut: (files, ...others) => formatOf(files[0]).cut(files, ...others),
  };
}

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
    const { samples, headerLine } = await copySamples(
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
    const paths = fileList(samples.map(({ path }) => path));
    const table = (extra: string) => `read_csv(${paths}, ${readOptions}, hive_partitioning = false${extra})`;
    const dates = dateFormat === undefined ? ", dateformat = '%Y-%m-%d'" : "";
    const sniffed = await inspector
      .columnsOf(table(dialect.inferSchema === false ? ", all_varchar = true" : dates))
      .catch((error: unknown) => {
        for (const { bytes, file } of samples) requireRegularRecords(bytes, file, dialect);
        throw error;
      });
    const sample = firstRows(table(", all_varchar = true, ignore_errors = true"));
    const columns = await typesThatHold(sniffed, formats, sample, inspector);
    const layout = { options: options.join(", "), ...(header ? { headerLine } : {}) };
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
        layout: {
          format: "csv",
          isInferred: declared === undefined,
          quoting: dialect,
          header,
          isHeaderAssumed: dialect.isHeaderAssumed,
          nullValue,
          formats,
          ...layout,
        },
        columns,
        bytesPerRow,
      };
    },

    async warnOfSample(file, columns, action) {
      const isText = (column?: TableColumn) => column?.type.sql === "VARCHAR" && column.notNull !== true;
      if (dialect.isEmptyAssumed !== true || !columns.some(isText)) return;
      const sample = Buffer.from(await readSample(file, { quoting: dialect }, action));
      if (nullValue === "" && (quote === "" || !sample.includes(quote + quote))) return;
      const records = sampleRecords(sample, dialect).map(({ fields }) => fields);
      const nameOf = (field: string) =>
        field
          .replace(/^\ufeff/, "")
          .replace(QUOTED, "")
          .replaceAll(QUOTED, sep);
      const names = header ? records.shift()?.map(nameOf) : undefined;
      const empty = nullValue === "" ? QUOTED : "";
      const column = columns.find((each, position) => {
        const index = dialect.goesByName === true && names !== undefined ? names.indexOf(each.name) : position;
        return isText(each) && records.some((fields) => fields[index] === empty);
      });
      if (column === undefined) return;
      const message =
        `the column "${column.name}" of ${file.path} has empty strings, which Spark would read as nulls. ` +
        'Pass emptyValue: null for nulls, or emptyValue: "" to keep them';
      postEvent(action.context, { kind: "log", level: "warn", message });
    },

    async namesOverDirectories(file, action) {
      const line = header ? firstLine(await readSample(file, { quoting: dialect }, action)) : "";
      return line.split(sep).map((name) => (quote === "" ? name : name.replaceAll(quote, "")));
    },

    async cut(files, bytes, _, { context, site, signal, isDryRun }) {
      // The scanner that finds the starts of records knows only doubled quotes and one-byte separators.
      const isScannable = dialect.escape === quote && [sep, quote].every((text) => Buffer.byteLength(text) === 1);
      const ranges = splitFiles(files, isScannable ? bytes : Number.POSITIVE_INFINITY);
      const planner: Pick<Planner, "collect"> = { collect: (rdd) => collectStep(rdd, signal) };
      const quoting = { sep, quote, allowsSpaces: true };
      return isDryRun ? ranges : site.attribute(() => alignCsvRanges(context, ranges, quoting, planner));
    },
  };
}

function firstRows(table: string): string {
  return `(FROM ${table} LIMIT ${SAMPLE_ROWS})`;
}

interface SampleSyntax {
  readonly quoting: Quoting;
  /** Whether the file is JSON whose values may span lines. */
  readonly isMultiLine?: boolean;
}

interface Sample {
  readonly file: InputFile;
  /** The local copy of `bytes`. */
  readonly path: string;
  readonly bytes: Buffer;
}

/** Copies the start of the first `count` files that have rows. A file with only a header would make every column text. */
async function copySamples(
  files: readonly InputFile[],
  { count, header, ...syntax }: SampleSyntax & { count: number; header: boolean },
  inspector: Inspector,
  action: Action,
): Promise<{ samples: Sample[]; headerLine: string }> {
  const samples: Sample[] = [];
  let headerLine: string | undefined;
  for (const file of files) {
    const sample = await readSample(file, syntax, action);
    const hasRows =
      !header || /[\r\n][^\r\n]/.test(Buffer.from(sample.subarray(0, MIN_SAMPLE_BYTES)).toString("latin1"));
    if (!hasRows && (samples.length > 0 || file !== files.at(-1))) continue;
    const path = inspector.localPath(file);
    writeFileSync(path, sample);
    headerLine ??= firstLine(sample);
    if (samples.push({ file, path, bytes: Buffer.from(sample.buffer, sample.byteOffset, sample.length) }) === count)
      break;
  }
  return { samples, headerLine: headerLine ?? "" };
}

/** Returns whole records from the start of a file: as many as DuckDB looks at, unless they are very long. */
async function readSample(
  file: InputFile,
  { quoting, isMultiLine }: SampleSyntax,
  { context, signal }: Action,
): Promise<Uint8Array> {
  for (let bytes = MIN_SAMPLE_BYTES; ; bytes *= 4) {
    // Only tasks can decompress and transcode.
    const stored =
      (file.codec ?? file.encoding) === undefined
        ? await fileSystem(context).readRange(file, 0, bytes)
        : await createSource(context, [file], readHead.bind(undefined, bytes), { name: "inferSchema" }).first({
            signal,
          });
    const head = isMultiLine ? Buffer.concat([...arrayLines([stored], file.path, stored.length < bytes)]) : stored;
    if (head.length < bytes) return head;
    const { records, lastRecordEnd } = new CsvScanner(quoting).push(head);
    if (records > SAMPLE_ROWS || bytes >= MAX_SAMPLE_BYTES) return head.subarray(0, lastRecordEnd || head.length);
  }
}
