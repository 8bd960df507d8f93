/** Reads the first records of CSV and JSON files on the driver, for the inference of their columns. */

import { isUtf8 } from "node:buffer";
import { VolleyError } from "volley";
import { createSource, fileSystem, type InputFile } from "volley/extend";
import { arrayLines } from "volley/formats";
import { CsvScanner, type Quoting } from "../task/csv-scanner.js";
import { ENCODING_ADVICE, readHead } from "../task/text-file.js";
import type { Action } from "./table.js";

const SAMPLE_ROWS = 20_480;
/** Once a format's `fullBytes` have been sampled, each further file gives this many rows, to keep the driver free. */
const SHORT_SAMPLE_ROWS = 1000;
const MIN_SAMPLE_BYTES = 2 * 2 ** 20;
const MAX_SAMPLE_BYTES = 32 * 2 ** 20;
/** JSON gets a larger sample, because a field may be rare. */
const LIMITS = { csv: { files: 10, fullBytes: 2 ** 20 }, json: { files: 32, fullBytes: 16 * 2 ** 20 } };

interface SampleSyntax {
  readonly quoting: Quoting;
  /** Whether the file is JSON whose values may span lines. */
  readonly isMultiLine?: boolean;
}

export interface Sample {
  readonly file: InputFile;
  /** Whole records from the start of the file, of which `rowsMax` count. */
  readonly text: string;
  readonly rowsMax: number;
}

/** @throws FILE_DAMAGED if a sample is not UTF-8 */
export async function* readSamples(
  files: readonly InputFile[],
  format: keyof typeof LIMITS,
  syntax: SampleSyntax & { readonly header: boolean },
  action: Action,
): AsyncGenerator<Sample> {
  let numFiles = 0;
  let numBytes = 0;
  for (const file of files) {
    const bytes = await readSample(file, syntax, action);
    const text = bytes.toString();
    if (!isUtf8(bytes)) {
      const line = text.slice(0, text.indexOf("\ufffd")).split("\n").length;
      const message = `${file.path}, line ${line} is not valid UTF-8. ${ENCODING_ADVICE}`;
      throw new VolleyError("FILE_DAMAGED", message, { details: { path: file.path } });
    }
    yield { file, text, rowsMax: numBytes < LIMITS[format].fullBytes ? SAMPLE_ROWS : SHORT_SAMPLE_ROWS };
    numBytes += bytes.length;
    // Files with only a header would make every column text.
    if (!syntax.header || /[^\r\n][\r\n]+[^\r\n]/.test(text)) numFiles++;
    if (numFiles === LIMITS[format].files) return;
  }
}

/** Returns whole records from the start of a file: at least `SAMPLE_ROWS`, unless they are very long. */
export async function readSample(
  file: InputFile,
  { quoting, isMultiLine }: SampleSyntax,
  { context, signal }: Action,
): Promise<Buffer> {
  for (let bytes = MIN_SAMPLE_BYTES; ; bytes *= 4) {
    // Only tasks can decompress and transcode.
    const stored =
      (file.codec ?? file.encoding) === undefined
        ? await fileSystem(context).readRange(file, 0, bytes)
        : await createSource(context, [file], readHead.bind(undefined, bytes), { name: "inferSchema" }).first({
            signal,
          });
    const isWhole = stored.length < bytes;
    const head = Buffer.concat(isMultiLine ? [...arrayLines([stored], file.path, isWhole)] : [stored]);
    if (isWhole) return head;
    const { records, lastRecordEnd } = new CsvScanner(quoting).push(head);
    if (records > SAMPLE_ROWS || bytes >= MAX_SAMPLE_BYTES)
      return head.subarray(0, lastRecordEnd || lastAsciiEnd(head));
  }
}

/** A sample without a line feed is cut between characters, after its last carriage return if it has one. */
function lastAsciiEnd(head: Buffer): number {
  return head.lastIndexOf("\r") + 1 || head.findLastIndex((byte) => byte < 128) + 1;
}
