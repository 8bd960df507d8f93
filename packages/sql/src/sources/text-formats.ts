/** CSV and JSON Lines. Their schema is inferred once on the driver, from the first rows of the first files. */

import { type ReadJsonOptions, VolleyError } from "volley";
import { type InputFile, splitFiles } from "volley/extend";
import {
  type CsvStatement,
  csvRecords,
  type DeclaredColumn,
  describeCsv,
  describeJson,
  findingsText,
  NO_FINDINGS,
  type NullValue,
  type NumberFormat,
  nullTexts,
  readFileStart,
  sampleCsv,
  scanCsvRange,
} from "volley/formats";
import { alignRanges } from "volley/internal";
import { quoteString } from "../base/sql-text.js";
import { requireWrittenOrder } from "../task/csv-header.js";
import type { CsvLayout, TextLayout } from "../task/file-scan.js";
import { jsonProblem } from "../task/skip-bad-records.js";
import { isDateOrTimestamp } from "../types/changed-values.js";
import { isNumeric, type TableColumn } from "../types/sql-type.js";
import type { FileFormat } from "./file-format.js";
import { inferCsvColumns } from "./infer-csv.js";
import { JsonInference } from "./infer-json.js";
import { type Action, warn } from "./table.js";
import { csvSyntax, jsonSyntax, readNestedSample, readSample, readSamples, sampleCallOf } from "./text-samples.js";

export interface CsvDialect extends CsvStatement {
  readonly isHeaderAssumed?: boolean;
  readonly inferSchema?: boolean | undefined;
  /** Whether one of Spark's chains has set the options. */
  readonly isChain?: boolean;
  readonly enforceSchema?: boolean | undefined;
  readonly nullValue: NullValue;
  /** Whether the user has not said what an empty field that differs from `nullValue` is. */
  readonly isEmptyAssumed?: boolean;
  readonly decimal?: NumberFormat["decimal"] | undefined;
  readonly dateFormat?: string | undefined;
  readonly timestampFormat?: string | undefined;
}

type SkipOption = TextLayout["badRecords"];

const ASSUMED_BYTES_PER_VALUE = { csv: 8, json: 20 };
const EXPLAINED_BYTES = 2 * 2 ** 20;

export function jsonFormat(
  stated: Pick<ReadJsonOptions<unknown>, "multiLine" | "rowsAt">,
  badRecords: SkipOption,
): FileFormat {
  const rowsAt = stated.rowsAt === undefined ? undefined : [stated.rowsAt].flat();
  const multiLine = rowsAt !== undefined || stated.multiLine;

  async function infer(files: readonly InputFile[], action: Action) {
    const inference = new JsonInference();
    const read = (file: InputFile) =>
      rowsAt === undefined ? readSample(file, jsonSyntax(multiLine), action) : readNestedSample(file, rowsAt, action);
    for await (const { text, rowsMax } of readSamples(files, read)) {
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
        layout: { format: "json", isInferred: declared === undefined, multiLine, rowsAt, badRecords },
        columns,
        bytesPerRow: columns.length * ASSUMED_BYTES_PER_VALUE.json,
      };
    },

    async explain(file, _, action) {
      const { text } = await readFileStart(file, EXPLAINED_BYTES, sampleCallOf(action));
      return findingsText(text, describeJson(text, file, multiLine, "objects"), NO_FINDINGS);
    },

    cut: async (files, bytes) => splitFiles(files, multiLine ? Number.POSITIVE_INFINITY : bytes),
  };
}

/** A column whose format is stated needs no sample. */
function declaredColumn({ name, type }: TableColumn, formats: CsvLayout["formats"]): DeclaredColumn {
  const column = { name, isRequired: true };
  if (isNumeric(type)) return { ...column, kind: "number" };
  if (isDateOrTimestamp(type) && formats[type.id] === undefined) return { ...column, kind: "date" };
  return { ...column, kind: type.id === "VARCHAR" ? undefined : "other" };
}

export function csvFormat(dialect: CsvDialect, badRecords: SkipOption): FileFormat {
  const { header, sep, quote, nullValue, dateFormat, timestampFormat } = dialect;
  const formats: Record<string, string | undefined> = {
    DATE: dateFormat,
    TIMESTAMP: timestampFormat,
    TIMESTAMP_TZ: timestampFormat,
  };
  const settings = {
    quote,
    escape: dialect.escape,
    comment: "",
    ...(dateFormat && { dateformat: dateFormat }),
    ...(timestampFormat && { timestampformat: timestampFormat }),
  };
  const options = Object.entries(settings).map(([name, value]) => `${name} = ${quoteString(value)}`);
  const nulls = nullTexts(nullValue);
  options.push(`nullstr = [${nulls.map(quoteString).join(", ")}]`);

  return {
    name: "csv",

    async describe(files, declared, action) {
      const { isHeaderAssumed, enforceSchema } = dialect;
      const layout = {
        format: "csv",
        isInferred: declared === undefined,
        options: options.join(", "),
        stated: dialect,
        declared: declared?.map((column) => declaredColumn(column, formats)),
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
      const settings = {
        ...layout,
        options: dialect,
        keepsText: dialect.inferSchema === false,
        isChain: dialect.isChain === true,
        numFiles: files.length,
      };
      // DuckDB applies the stated formats of dates.
      const sampled = { ...dialect, dateFormat: undefined, timestampFormat: undefined };
      const { columns, findings } =
        declared === undefined
          ? await inferCsvColumns(
              readSamples(files, (file) => readSample(file, csvSyntax(dialect), action)),
              settings,
              action,
            )
          : {
              columns: declared,
              findings: await sampleCsv(
                files,
                sampled,
                layout.declared ?? [],
                sampleCallOf(action),
                action.batch?.findings,
              ),
            };
      const bytesPerRow = columns.length * ASSUMED_BYTES_PER_VALUE.csv;
      return { layout: { ...layout, findings }, columns, bytesPerRow };
    },

    async explain(file, { layout }, action) {
      const { declared, findings } = layout as CsvLayout;
      const { text } = await readFileStart(file, EXPLAINED_BYTES, sampleCallOf(action));
      return findingsText(
        text,
        describeCsv(text, file, dialect, dialect.enforceSchema ? undefined : declared),
        findings,
      );
    },

    async warnOfSample(file, columns, action) {
      const isText = (column?: TableColumn) => column?.type.sql === "VARCHAR" && column.notNull !== true;
      if (dialect.isEmptyAssumed !== true || !columns.some(isText)) return;
      const declared = columns.map((column) => ({ ...declaredColumn(column, formats), isRequired: false }));
      // The scan reports what is wrong with the file.
      const { layout, bytes: sample } = await readSample(
        file,
        csvSyntax({ ...dialect, skip: dialect.skip ?? 0 }, declared),
        action,
      ).catch((error: unknown) =>
        VolleyError.is(error, "INVALID_DATA") ? { layout: undefined, bytes: undefined } : Promise.reject(error),
      );
      if (layout === undefined) return;
      if (nulls.includes("") && (quote === "" || !sample.includes(quote + quote))) return;
      const records = [...csvRecords(sample.toString(), layout.quoting)].filter(({ text }) => text !== "");
      if (header) records.shift();
      const keyToIndex = new Map(layout.names.map((name, index) => [name.toLowerCase(), index]));
      const column = columns.find((each, position) => {
        const byName = header ? (keyToIndex.get(each.name.toLowerCase()) ?? -1) : undefined;
        const index = dialect.enforceSchema ? position : (byName ?? position);
        return (
          isText(each) &&
          records.some(({ fields, quoted }) => fields[index] === "" && (!nulls.includes("") || quoted.includes(index)))
        );
      });
      if (column === undefined) return;
      const message =
        `the column "${column.name}" of ${file.path} has empty strings, which Spark would read as nulls. ` +
        'Pass emptyValue: null for nulls, or emptyValue: "" to keep them';
      warn(action, "EMPTY_STRINGS_KEPT", message);
    },

    async cut(files, bytes, { layout }, action) {
      // The scanner that finds the starts of records knows only doubled quotes and one-byte separators.
      const isScannable = dialect.escape === quote && [sep, quote].every((text) => Buffer.byteLength(text) === 1);
      const ranges = splitFiles(files, isScannable ? bytes : Number.POSITIVE_INFINITY);
      const declared = dialect.enforceSchema ? undefined : (layout as CsvLayout).declared;
      const scan = scanCsvRange.bind(undefined, { ...dialect, allowsSpaces: true }, declared);
      const { context, site, isDryRun } = action;
      return isDryRun ? ranges : site.attribute(() => alignRanges(context, ranges, scan, sampleCallOf(action)));
    },
  };
}
