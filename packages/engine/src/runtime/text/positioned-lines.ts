/** Reads lines together with their positions, like Hadoop's TextInputFormat. */

import type { FileSplit, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { linesDecoder } from "./decode-lines.js";
import type { TextDecoding } from "./open-text.js";
import { type LinesPlace, readWholeLines } from "./text-lines.js";

/** The position of a line in a file. */
export interface LinePosition {
  /** The file's absolute path or URL. */
  readonly path: string;
  /** The offset of the line's first byte. In a compressed file, it counts the decompressed bytes, and in UTF-16 those of UTF-8. */
  readonly offset: number;
}

const LF = 10;
const CR = 13;

export function* readPositionedLines(
  io: TaskIo,
  splits: readonly FileSplit[],
  decoding: TextDecoding,
): Generator<[LinePosition, string]> {
  const scan = currentScan();
  const decode = linesDecoder(decoding);
  const withPositions = (bytes: Uint8Array, place: LinesPlace) => positioned(decode(bytes), bytes, place);
  for (const rows of readWholeLines(io, splits, withPositions, decoding)) {
    io.metrics.rowsRead += rows.length;
    scan.startBatch(rows.length);
    yield* rows;
  }
}

/** Offsets are taken from the bytes, because the length of a decoded line does not determine its size. */
function positioned(
  lines: string[],
  bytes: Uint8Array,
  { path, start, isFirst }: LinesPlace,
): [LinePosition, string][] {
  let at = 0;
  return lines.map((line) => {
    const offset = isFirst && at === 0 ? 0 : start + at;
    // A line has at least as many bytes as UTF-16 code units.
    at += line.length;
    while (at < bytes.length && bytes[at] !== LF && bytes[at] !== CR) at++;
    at += bytes[at] === CR && bytes[at + 1] === LF ? 2 : 1;
    return [{ path, offset }, line];
  });
}
