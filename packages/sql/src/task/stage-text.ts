/** Prepares a part of a CSV or JSON file for a scan. */

import { VolleyError } from "volley";
import { nullTexts, openRange, RECORD_TOO_LONG } from "volley/formats";
import { parseError } from "../base/duckdb.js";
import type { FileScanSpec, Reader, Staging, TextLayout } from "./file-scan.js";
import { scanQuery } from "./scan-query.js";
import { setPartAside } from "./skip-bad-records.js";
import { stageCsv } from "./stage-csv.js";
import { stageJson } from "./stage-json.js";
import { isMisreadError } from "./text-conversions.js";
import { RecordTooLong } from "./text-file.js";

/** A scan with a limit copies this much text first, and then ever more until it has enough rows. */
const FIRST_PREFIX_BYTES = 2 ** 20;
const PREFIX_GROWTH = 8;

/** The reader of a part whose file is read whole by the task of its first part. */
const NO_ROWS = { options: "", runs: [], isComplete: true };

export async function stageText(layout: TextLayout, staging: Staging): Promise<Reader> {
  const { spec, file, connection, rowLimit } = staging;
  if (rowLimit === undefined) return stageLines(layout, staging, Number.POSITIVE_INFINITY);
  // Lines are counted by DuckDB, because some are not rows.
  for (let bytes = FIRST_PREFIX_BYTES; ; bytes *= PREFIX_GROWTH) {
    const reader = await stageLines(layout, staging, bytes);
    if (reader === NO_ROWS) return reader;
    const query = scanQuery({ ...spec, selected: [] }, { reader, files: [file] });
    const [row] = await (await connection.run(`SELECT count(*) FROM (${query} LIMIT ${rowLimit})`)).getRows();
    const rows = Number(row![0]);
    if (rows >= rowLimit || reader.isComplete) return { ...reader, rows };
  }
}

/** Stages the whole part, or its records within about `maxBytes`. */
async function stageLines(
  layout: TextLayout,
  staging: Staging,
  maxBytes: number,
): Promise<Reader & { isComplete: boolean }> {
  const { part } = staging.file;
  const opened = openRange(part);
  try {
    if (opened.text.isTranscoded && !opened.isFirst) return NO_ROWS;
    if (layout.format === "csv") return await stageCsv(layout, staging, opened, maxBytes);
    return (await stageJson(layout, staging, opened, maxBytes)) ?? NO_ROWS;
  } catch (error) {
    // A stream must get past a wrong header. If the bytes of the file are damaged, setting it aside fails too.
    const isRefused = VolleyError.is(error, "INVALID_DATA") || VolleyError.is(error, "FILE_DAMAGED");
    if (isRefused && layout.format === "csv" && layout.stream?.hasBadRecordSink) {
      setPartAside(staging, error.message);
      return NO_ROWS;
    }
    if (!(error instanceof RecordTooLong)) throw error;
    const { path } = part.file;
    throw new VolleyError("INVALID_DATA", `${path}: ${RECORD_TOO_LONG}`, { details: { path } });
  } finally {
    opened.close();
  }
}

/** Whether DuckDB could not convert a blank field, or a quoted null, which pandas writes for a missing number if it quotes all fields. */
export function isOtherNullError(error: unknown, { layout }: FileScanSpec): boolean {
  const { text } = parseError(error);
  if (layout.format !== "csv" || !(isMisreadError(text) || text.startsWith("CSV Error"))) return false;
  const isShown = (value: string) => text.includes(` value "${value}"`) || text.includes(` string "${value}"`);
  return / (value|string) " *"/.test(text) || nullTexts(layout.nullValue).some(isShown);
}

/** Whether a line of CSV may have only spaces, or a final separator. */
export function isLooseLineError(error: unknown): boolean {
  const [, expected, found] = /Expected Number of Columns: (\d+) Found: (\d+)/.exec(parseError(error).text) ?? [];
  return found === "1" || Number(found) === Number(expected) + 1;
}

/** Whether a line of JSON is longer than DuckDB was told to expect. */
export function isLongLineError(error: unknown): boolean {
  return parseError(error).text.includes('"maximum_object_size" of');
}
