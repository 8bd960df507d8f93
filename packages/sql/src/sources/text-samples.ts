/** Reads the first records of CSV and JSON files on the driver, for the inference of their columns. */

import { isUtf8 } from "node:buffer";
import { VolleyError } from "volley";
import { createSource, type InputFile } from "volley/extend";
import {
  arrayLines,
  type CsvDescription,
  type CsvStatement,
  describeCsv,
  describeJson,
  type JsonShape,
  readFileStart,
  type SampleCall,
  sampledBytes,
} from "volley/formats";
import { collectStep, ENCODING_ADVICE, type OpenText } from "volley/internal";
import { CsvScanner, NO_QUOTING } from "../task/csv-scanner.js";
import { firstNestedRows } from "../task/stage-json.js";
import type { Action } from "./table.js";

const SAMPLE_ROWS = 20_480;
/** Once a format's `fullBytes` have been sampled, each further file gives this many rows, to keep the driver free. */
const SHORT_SAMPLE_ROWS = 1000;
const MIN_SAMPLE_BYTES = 2 * 2 ** 20;
const MAX_SAMPLE_BYTES = 32 * 2 ** 20;
/** JSON gets a larger sample, because a field may be rare. */
const LIMITS = { csv: { files: 10, fullBytes: 2 ** 20 }, json: { files: 32, fullBytes: 16 * 2 ** 20 } };

type SampleSyntax<Layout> = (text: OpenText, file: InputFile, isWhole: boolean) => { layout: Layout; bytes: Buffer };

export interface Sample<Layout> {
  readonly file: InputFile;
  readonly layout: Layout;
  /** Whole records from the header on, or one line for each JSON value. `rowsMax` of them count. */
  readonly text: string;
  readonly rowsMax: number;
}

export function csvSyntax(
  stated: CsvStatement,
  declared?: Parameters<typeof describeCsv>[3],
): SampleSyntax<CsvDescription> {
  return (text, file, isWhole) => {
    const layout = describeCsv(text, file, stated, declared);
    return { layout, bytes: sampledBytes(text, layout, layout.start, isWhole) };
  };
}

export function jsonSyntax(multiLine: boolean | undefined): SampleSyntax<JsonShape> {
  return (text, file, isWhole) => {
    const layout = describeJson(text, file, multiLine, "objects");
    const chunks = text.bytes.chunks(text.start);
    const lines =
      layout === "lines" ? chunks : arrayLines(chunks, file.path, { isWhole, isOneArray: layout === "array" });
    return { layout, bytes: Buffer.concat([...lines]) };
  };
}

export function sampleCallOf({ context, signal }: Action): SampleCall {
  return { context, collect: (rdd) => collectStep(rdd, signal) };
}

/** @throws FILE_DAMAGED if a sample is not UTF-8 */
export async function* readSamples<Layout extends CsvDescription | JsonShape>(
  files: readonly InputFile[],
  read: (file: InputFile) => Promise<{ layout: Layout; bytes: Buffer }>,
): AsyncGenerator<Sample<Layout>> {
  let numFiles = 0;
  let numBytes = 0;
  for (const file of files) {
    const { layout, bytes } = await read(file);
    const text = bytes.toString();
    if (!isUtf8(bytes)) {
      const line = text.slice(0, text.indexOf("\ufffd")).split("\n").length + linesAbove(layout);
      const message = `${file.path}, line ${line} is not valid UTF-8. ${ENCODING_ADVICE}`;
      throw new VolleyError("FILE_DAMAGED", message, { details: { path: file.path } });
    }
    const limits = LIMITS[typeof layout === "string" ? "json" : "csv"];
    yield { file, layout, text, rowsMax: numBytes < limits.fullBytes ? SAMPLE_ROWS : SHORT_SAMPLE_ROWS };
    numBytes += bytes.length;
    // Files with only a header would make every column text.
    if (typeof layout === "string" || layout.fields.length === 0 || /[^\r\n][\r\n]+[^\r\n]/.test(text)) numFiles++;
    if (numFiles === limits.files) return;
  }
}

/** Returns the number of a file's lines that come before its sample. */
export function linesAbove(layout: CsvDescription | JsonShape): number {
  return typeof layout === "string" || layout.start !== layout.first?.start ? 0 : layout.first.line - 1;
}

/** Returns whole records from the start of a file: at least `SAMPLE_ROWS`, unless they are very long. */
export async function readSample<Layout extends CsvDescription | JsonShape>(
  file: InputFile,
  syntax: SampleSyntax<Layout>,
  action: Action,
): Promise<{ layout: Layout; bytes: Buffer }> {
  for (let length = MIN_SAMPLE_BYTES; ; length *= 4) {
    const { text, isWhole } = await readFileStart(file, length, sampleCallOf(action));
    const { layout, bytes } = syntax(text, file, isWhole);
    if (isWhole) return { layout, bytes };
    const { records, lastRecordEnd } = new CsvScanner(typeof layout === "string" ? NO_QUOTING : layout.quoting).push(
      bytes,
    );
    if (records > SAMPLE_ROWS || length >= MAX_SAMPLE_BYTES)
      return { layout, bytes: bytes.subarray(0, lastRecordEnd || lastAsciiEnd(bytes)) };
  }
}

/** Like `readSample`, with the option `rowsAt`. A task reads the file, because the rows may begin anywhere in it. */
export async function readNestedSample(
  file: InputFile,
  rowsAt: readonly string[],
  { context, signal }: Action,
): Promise<{ layout: JsonShape; bytes: Buffer }> {
  const read = firstNestedRows.bind(undefined, rowsAt, { rows: SAMPLE_ROWS, bytes: MAX_SAMPLE_BYTES });
  const lines = await collectStep(createSource(context, [file], read, { name: "inferSchema" }), signal);
  const bytes = Buffer.concat(lines);
  return { layout: "values", bytes: bytes.subarray(0, bytes.lastIndexOf("\n") + 1 || lastAsciiEnd(bytes)) };
}

/** A sample without a line feed is cut between characters, after its last carriage return if it has one. */
function lastAsciiEnd(head: Buffer): number {
  return head.lastIndexOf("\r") + 1 || head.findLastIndex((byte) => byte < 128) + 1;
}
