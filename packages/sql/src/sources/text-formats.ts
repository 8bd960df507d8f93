/** CSV and JSON Lines. Their schema is inferred once on the driver, from the first rows of the first files. */

import { VolleyError } from "volley";
import { alignCsvRanges, type InputFile, type Planner, splitFiles } from "volley/extend";
import { columnNames, isTabSeparated } from "volley/formats";
import { collectStep, separatorHint } from "volley/internal";
import { quoteString } from "../base/sql-text.js";
import { requireWrittenOrder } from "../task/csv-header.js";
import { csvRecords } from "../task/csv-records.js";
import { NO_QUOTING, type Quoting } from "../task/csv-scanner.js";
import type { TextLayout } from "../task/file-scan.js";
import { jsonProblem } from "../task/skip-bad-records.js";
import { JSON_HEAD_BYTES, requireJsonLines } from "../task/stage-json.js";
import type { TableColumn } from "../types/sql-type.js";
import type { FileFormat } from "./file-format.js";
import { inferCsvColumns } from "./infer-csv.js";
import { JsonInference } from "./infer-json.js";
import { type Action, warn } from "./table.js";
import { readSample, readSamples } from "./text-samples.js";

export interface CsvDialect extends Quoting {
  readonly header: boolean;
  readonly isHeaderAssumed?: boolean;
  readonly inferSchema?: boolean | undefined;
  readonly enforceSchema?: boolean | undefined;
  readonly nullValue: string;
  /** Whether the user has not said what an empty field that differs from `nullValue` is. */
  readonly isEmptyAssumed?: boolean;
  readonly dateFormat?: string | undefined;
  readonly timestampFormat?: string | undefined;
}

type SkipOption = TextLayout["badRecords"];

const ASSUMED_BYTES_PER_VALUE = { csv: 8, json: 20 };

export function jsonFormat(isMultiLine: boolean, badRecords: SkipOption): FileFormat {
  async function infer(files: readonly InputFile[], action: Action) {
    const inference = new JsonInference();
    const samples = readSamples(files, "json", { quoting: NO_QUOTING, header: false, isMultiLine }, action);
    for await (const { file, text, rowsMax } of samples) {
      if (!isMultiLine) requireJsonLines(Buffer.from(text.slice(0, JSON_HEAD_BYTES)), file);
      for (const line of text.split("\n", rowsMax)) {
        if (badRecords === undefined || jsonProblem(line.trim()) === undefined) inference.addLine(line);
      }
    }
    return inference.columns(files[0]?.path ?? "the input", (message) => warn(action, "SCHEMA_GUESSED", message));
  }

  return {
    name: "json",

    async describe(files, declared, action) {
      const columns = declared ?? (await infer(files, action));
      return {
        layout: { format: "json", isInferred: declared === undefined, isMultiLine, badRecords },
        columns,
        bytesPerRow: columns.length * ASSUMED_BYTES_PER_VALUE.json,
      };
    },

    cut: async (files, bytes) => splitFiles(files, isMultiLine ? Number.POSITIVE_INFINITY : bytes),
  };
}

/** The format without the option `sep`, in which the name of the first file decides between commas and tabs. */
export function csvOrTsvFormat(dialect: CsvDialect, badRecords: SkipOption): FileFormat {
  const sepOf = (file: InputFile | undefined) => (file !== undefined && isTabSeparated(file) ? "\t" : ",");
  const formatOf = (file: InputFile | undefined) => csvFormat({ ...dialect, sep: sepOf(file) }, badRecords);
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
      if (hint !== "") warn(action, "FORMAT_MISMATCH", `${first?.path} has only one column.${hint}`);
      return description;
    },

    warnOfSample: async (file, ...others) => formatOf(file).warnOfSample?.(file, ...others),

    cut: (files, ...others) => formatOf(files[0]).cut(files, ...others),
  };
}

export function csvFormat(dialect: CsvDialect, badRecords: SkipOption): FileFormat {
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
  const options = Object.entries(settings).map(([name, value]) => `${name} = ${quoteString(value)}`);

  return {
    name: "csv",

    async describe(files, declared, action) {
      const { isHeaderAssumed, enforceSchema } = dialect;
      const layout = {
        format: "csv",
        isInferred: declared === undefined,
        options: options.join(", "),
        quoting: dialect,
        header,
        isHeaderAssumed,
        enforceSchema,
        nullValue,
        formats,
        badRecords,
      } as const;
      if (declared !== undefined && !header)
        requireWrittenOrder(
          declared.map(({ name }) => name),
          files[0]?.path ?? "the input",
        );
      const settings = { ...layout, keepsText: dialect.inferSchema === false, numFiles: files.length };
      const columns = declared ?? (await inferCsvColumns(readSamples(files, "csv", layout, action), settings, action));
      const bytesPerRow = columns.length * ASSUMED_BYTES_PER_VALUE.csv;
      return { layout, columns, bytesPerRow };
    },

    async warnOfSample(file, columns, action) {
      const isText = (column?: TableColumn) => column?.type.sql === "VARCHAR" && column.notNull !== true;
      if (dialect.isEmptyAssumed !== true || !columns.some(isText)) return;
      const sample = await readSample(file, { quoting: dialect }, action);
      if (nullValue === "" && (quote === "" || !sample.includes(quote + quote))) return;
      const records = [...csvRecords(sample.toString(), dialect)].filter(({ text }) => text !== "");
      const names = header ? columnNames(records.shift()?.fields ?? []) : undefined;
      const column = columns.find((each, position) => {
        const byName = names?.findIndex((name) => name.toLowerCase() === each.name.toLowerCase());
        const index = dialect.enforceSchema ? position : (byName ?? position);
        return (
          isText(each) &&
          records.some(({ fields, quoted }) => fields[index] === "" && (nullValue !== "" || quoted.includes(index)))
        );
      });
      if (column === undefined) return;
      const message =
        `the column "${column.name}" of ${file.path} has empty strings, which Spark would read as nulls. ` +
        'Pass emptyValue: null for nulls, or emptyValue: "" to keep them';
      warn(action, "EMPTY_STRINGS_KEPT", message);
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
