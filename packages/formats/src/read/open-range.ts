/** Opens the start of a text file for the task that reads a range of it, so that every range describes the file alike. */

import { VolleyError } from "volley";
import { type FileRange, type InputFile, readFile } from "volley/extend";
import { hasLocalLines, type OpenText, openText } from "volley/internal";

/** A later range needs little more than the first lines. */
const EXPECTED_HEAD_BYTES = 16 << 10;

/** @internal */
export interface OpenRange {
  readonly text: OpenText;
  /** Whether no other range of the file comes before this one. */
  readonly isFirst: boolean;
  /** Whether the text is the stored bytes of a file on this host. */
  readonly isLocal: boolean;
  /** Yields the text from an offset to the end of the file. Call it once, after the last use of `text`. */
  readFrom(offset: number): Iterable<Uint8Array>;
  close(): void;
}

/**
 * A range that begins the file reads it only once. Each chunk may overwrite the one before it.
 *
 * @param encoding a stated single-byte encoding
 * @internal
 */
export function openRange({ file, start, length }: FileRange, encoding = "utf-8"): OpenRange {
  const read = (from: number, expectedLength: number) =>
    readFile(file, { start: from, expectedLength, reusesBuffer: true });
  const text = openText(read(0, start === 0 ? length + 1 : EXPECTED_HEAD_BYTES), file.path, { encoding });
  const close = () => text.bytes.close();
  if (text.isTranscoded && file.firstByte !== undefined) {
    close();
    throw new VolleyError("FILE_UNSUPPORTED", `${file.path} is UTF-16, so it cannot be read from the middle`);
  }
  return {
    text,
    isFirst: start === (file.firstByte ?? 0),
    isLocal: !text.isTranscoded && hasLocalLines(file),
    readFrom(offset) {
      if (start === 0 || file.encoding !== undefined) return text.bytes.chunks(offset);
      close();
      return read(offset, Math.max(1, start + length - offset + 1));
    },
    close,
  };
}

/** Returns the range that the first task reads instead of its own, if the file turns out not to be splittable. @internal */
export function restOfFile(file: InputFile): FileRange {
  const { firstByte: start = 0, size } = file;
  return { file, start, length: size - start };
}

/** Whether a file is named like those that Volley, Spark and Hadoop write, which have nothing but records. @internal */
export function isPartFile({ path }: InputFile): boolean {
  return /[/\\]part-[^/\\]*$/.test(path);
}
