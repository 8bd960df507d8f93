/** Splits the lines of text files into words in their UTF-8 bytes, without creating a string per line or word. */

import { PADDING_BYTES, StringViews } from "../../columnar/strings/string-views.js";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import { decodeText, isAscii, linesOf } from "./decode-lines.js";
import { readWholeLines } from "./text-lines.js";
import { Separators, WordScanner } from "./word-scanner.js";
import type { WordSplit } from "./word-split.js";

const LF = 10;
const CR = 13;

/** Yields the words in order, many at a time. Each iteration refills and yields the same object. */
export function* readWords(io: TaskIo, splits: readonly FileSplit[], split: WordSplit): Generator<StringViews> {
  const separators = new Separators(split);
  const words = new StringViews();
  for (const chunk of readWholeLines(io, splits, (bytes) => bytes)) {
    if (chunk.byteLength === 0) continue;
    words.isAscii = isAscii(chunk);
    const isScannable = split.transforms.length === 0 && !chunk.includes(CR);
    const length = load(words, isScannable ? chunk : normalize(chunk, split));
    const scanner = new WordScanner(words.bytes, length, separators);
    while (scanner.next(words)) yield words;
    io.metrics.rowsRead += scanner.lines;
  }
}

/** Returns the lines, each transformed and terminated by a line feed. */
function normalize(chunk: Uint8Array, { transforms }: WordSplit): Uint8Array {
  let text = decodeText(chunk).replace(/\r\n?/g, "\n");
  if (!text.endsWith("\n")) text += "\n";
  for (const transform of transforms) {
    // Case conversion never looks across a line feed, so it can run on all lines at once.
    text =
      transform === "trim"
        ? linesOf(text)
            .map((line) => `${line.trim()}\n`)
            .join("")
        : text[transform]();
  }
  return Buffer.from(text);
}

/** Copies lines into the scanner's buffer, which needs a final line feed and padding. Returns their length. */
function load(words: StringViews, lines: Uint8Array): number {
  const length = lines.byteLength;
  if (words.bytes.byteLength < length + 1 + PADDING_BYTES) {
    words.bytes = new Uint8Array(length + 1 + PADDING_BYTES);
    words.view = new DataView(words.bytes.buffer);
  }
  words.bytes.set(lines);
  words.bytes[length] = LF;
  return lines[length - 1] === LF ? length : length + 1;
}
