/** zod's `z.date()` reads text without a zone as UTC on every route, whereas a cast uses the session's time zone. */

import type { ReadCsvOptions } from "volley";
import type { InputFile } from "volley/extend";
import { readRecordFiles } from "volley/formats";
import { parseIsoDate, showValue } from "volley/internal";
import { isZoned, type TableColumn } from "../types/sql-type.js";
import { hasZone } from "./infer-text.js";
import { type Action, warn } from "./table.js";

const SAMPLE_RECORDS = 100;

/** Warns if a column of instants has such text in the first records of a file, and the session would show another hour. */
export async function warnOfLocalTimes(
  file: InputFile,
  format: "csv" | "json",
  { columns, options }: { readonly columns: readonly TableColumn[]; readonly options: ReadCsvOptions<unknown> },
  { context, settings, site, signal }: Action,
): Promise<void> {
  const instants = columns.filter(({ type }) => isZoned(type));
  if (settings.timeZone === "UTC" || instants.length === 0) return;
  const untyped = { ...options, schema: undefined, badRecords: "skip", minPartitions: 1 } as const;
  const records = await site.attribute(() =>
    readRecordFiles(context, format, [file], `read.${format}`, untyped).take(SAMPLE_RECORDS, { signal }),
  );
  for (const { name } of instants) {
    const text = records.map((record): unknown => Object(record)[name]).find(isLocalTime);
    if (text === undefined) continue;
    const message =
      `z.date() reads ${showValue(text)} in the column ${showValue(name)} as a time in UTC, and not in ${settings.timeZone}. ` +
      'For a local time, read it with z.string(), and cast it to "timestamp" or "date"';
    warn({ context }, "TIME_ZONE_ASSUMED", message);
  }
}

function isLocalTime(value: unknown): boolean {
  return typeof value === "string" && parseIsoDate(value) !== undefined && !hasZone(value);
}
