/**
 * Reads text files with an encoding other than UTF-8, a custom line separator or their paths. (text-lines.ts is the faster
 * reader for the default format.)
 *
 * Both ends of a split are first moved forward to a boundary, which is a position where a reader that started at the
 * beginning of the file is certain to begin a line. Neighbouring splits compute the same boundary, so together they
 * read each line exactly once. The bytes between the boundaries are then decoded and split as a string.
 */

import { VolleyError } from "../../lib/errors.js";
import { withoutSecrets } from "../../lib/files/locations.js";
import { countedChunks } from "../files/counted-chunks.js";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { decodeFile, decodeFrom, type TextDecoding } from "./open-text.js";
import { codeUnitBytes, searchableBytes } from "./text-encodings.js";
import { encodingOfFile } from "./text-lines.js";

export interface TextFormat extends TextDecoding {
  /** When undefined, lines end at \n, \r\n or \r. */
  readonly lineSep: string | undefined;
}

/** A boundary is usually within a line's length of where the search starts. */
const SEARCH_CHUNK_BYTES = 16 << 10;
/** V8's longest string. */
const LINE_CHARACTERS_MAX = 0x1fffffe8;

export function* readDelimitedText(
  io: TaskIo,
  splits: readonly FileSplit[],
  format: TextFormat,
  withPath = false,
): Generator<string | [path: string, line: string]> {
  const scan = currentScan();
  for (const split of scan.parts(splits, ({ length }) => length)) {
    const path = withoutSecrets(split.path);
    for (const lines of splitLines(textOfSplit(io, split, format), format.lineSep, split.path)) {
      io.metrics.rowsRead += lines.length;
      scan.startBatch(lines.length);
      yield* withPath ? lines.map((line): [string, string] => [path, line]) : lines;
    }
  }
}

function textOfSplit(io: TaskIo, split: FileSplit, stated: TextFormat): Iterable<string> {
  const { path, codec, length, fileLength } = split;
  if (codec !== undefined) return decodeFile(countedChunks(io, split), path, stated);
  if (length === fileLength) return decodeFile(readRange(io, split, 0, length), path, stated);
  const format = { ...stated, encoding: encodingOfFile(io, split, stated.encoding) };
  const [start, end] = lineRange(io, split, format);
  if (start >= end) return [];
  return (start === 0 ? decodeFile : decodeFrom)(readRange(io, split, start, end), path, format);
}

/** The bytes that hold the split's lines, as [start, end). */
function lineRange(io: TaskIo, split: FileSplit, { encoding, lineSep }: TextFormat): [number, number] {
  const { start, length, fileLength } = split;
  const separator = searchableBytes(lineSep ?? "\n", encoding);
  // Without boundaries, the first split reads the whole file.
  if (separator === undefined) return [0, start === 0 ? fileLength : 0];
  const boundary = (from: number, until: number) =>
    findBoundary(io, split, separator, codeUnitBytes(encoding), from, until);
  const first = start === 0 ? 0 : boundary(start, start + length);
  return first === undefined ? [0, 0] : [first, boundary(start + length, fileLength) ?? fileLength];
}

/**
 * Returns the position after the first separator that begins in [from, until) and that no earlier match overlaps.
 * The second condition matters for separators such as "||": in "|||" only the first match is a separator, and a
 * search that starts in the middle of such a run cannot tell which matches count.
 */
function findBoundary(
  io: TaskIo,
  split: FileSplit,
  separator: Buffer,
  alignment: number,
  from: number,
  until: number,
): number | undefined {
  if (from >= until) return undefined;
  const overlap = separator.length - 1;
  let windowStart = Math.max(0, from - overlap);
  let window = Buffer.alloc(0);
  let previousEnd = 0;
  for (const chunk of io.readFile({ ...split, start: windowStart, chunkBytes: SEARCH_CHUNK_BYTES })) {
    io.checkCancelled();
    window = Buffer.concat([window, chunk]);
    for (let at = window.indexOf(separator); at >= 0; at = window.indexOf(separator, at + 1)) {
      const position = windowStart + at;
      if (position >= until) return undefined;
      if (position % alignment !== 0) continue;
      if (position >= from && position >= previousEnd) return position + separator.length;
      previousEnd = position + separator.length;
    }
    const searched = Math.max(0, window.length - overlap);
    window = window.subarray(searched);
    windowStart += searched;
    if (windowStart >= until) break;
  }
  return undefined;
}

function* readRange(io: TaskIo, split: FileSplit, start: number, end: number): Generator<Uint8Array> {
  const { path } = split;
  let position = start;
  for (const chunk of countedChunks(io, { ...split, start, length: end - start })) {
    yield chunk.subarray(0, end - position);
    position += chunk.length;
    if (position >= end) return;
  }
  if (position < end) {
    throw new VolleyError(
      "FILE_UNREADABLE",
      `${path} changed while it was read: it ends at byte ${position} and had ${split.fileLength} bytes when it was listed`,
      { details: { path } },
    );
  }
}

/** Yields the lines that end in each piece of text. Each character is searched once, however long its line is. */
function* splitLines(pieces: Iterable<string>, lineSep: string | undefined, path: string): Generator<string[]> {
  // The unfinished line is `searched + tail`; a separator that the next piece completes can only begin in `tail`.
  let searched = "";
  let tail = "";
  let endedWithCarriageReturn = false;
  for (const piece of pieces) {
    if (piece === "") continue;
    const text = endedWithCarriageReturn && piece.startsWith("\n") ? piece.slice(1) : tail + piece;
    endedWithCarriageReturn = lineSep === undefined && piece.endsWith("\r");
    const lines = text.split(lineSep ?? /\r\n?|\n/);
    if (searched.length + lines[0]!.length > LINE_CHARACTERS_MAX) {
      const message = `${path} has a line of more than ${LINE_CHARACTERS_MAX} characters, the most that a string can hold`;
      throw new VolleyError("RECORD_TOO_LARGE", message, { details: { path } });
    }
    const rest = lines.pop() as string;
    if (lines.length > 0) {
      lines[0] = searched + lines[0];
      searched = "";
      yield lines;
    }
    const tailStart = Math.max(0, rest.length - ((lineSep?.length ?? 1) - 1));
    searched += rest.slice(0, tailStart);
    tail = rest.slice(tailStart);
  }
  if (searched !== "" || tail !== "") yield [searched + tail];
}
