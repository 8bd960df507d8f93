/** Decodes complete lines of UTF-8 bytes to strings. */

import { requireText } from "./file-signatures.js";

/**
 * Decodes the lines in `bytes`, which must start at the beginning of a line and end at the end of a line or of the
 * file. `start` is the file offset, used to detect the byte order mark. As in Spark, invalid UTF-8 becomes U+FFFD, so
 * that one character in another encoding in a log does not fail the job.
 */
export function decodeLines(bytes: Uint8Array, path: string, start: number): string[] {
  return linesOf(decodeText(stripByteOrderMark(bytes, path, start)));
}

/** Strips the byte order mark, if there is one, from bytes at the start of a file. */
export function stripByteOrderMark(bytes: Uint8Array, path: string, start: number): Uint8Array {
  if (start !== 0) return bytes;
  requireText(bytes, path);
  return bytes[0] === 0xef && bytes[1] === 0xbb && bytes[2] === 0xbf ? bytes.subarray(3) : bytes;
}

export function linesOf(text: string): string[] {
  const lines = text.split("\n");
  if (lines.at(-1) === "") lines.pop();
  return text.includes("\r") ? withoutCarriageReturns(lines) : lines;
}

/** Faster than splitting with a regular expression: nearly all files that contain \r have it only before each \n. */
function withoutCarriageReturns(pieces: string[]): string[] {
  if (pieces.every((piece) => piece.indexOf("\r") === piece.length - 1 && piece !== ""))
    return pieces.map((piece) => piece.slice(0, -1));
  return pieces.flatMap((piece) => (piece.endsWith("\r") ? piece.slice(0, -1) : piece).split("\r"));
}

export function decodeText(bytes: Uint8Array): string {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  return buffer.toString(isAscii(bytes) ? "latin1" : "utf8");
}

/** Checks four bytes at a time. */
export function isAscii(bytes: Uint8Array): boolean {
  const { buffer, byteOffset, byteLength } = bytes;
  // A Uint32Array must start at a multiple of four bytes in its buffer.
  const head = Math.min(byteLength, -byteOffset & 3);
  const wordCount = (byteLength - head) >>> 2;
  const tail = head + wordCount * 4;
  if (!areAsciiBytes(bytes, 0, head) || !areAsciiBytes(bytes, tail, byteLength)) return false;
  return wordCount === 0 || areAsciiWords(new Uint32Array(buffer, byteOffset + head, wordCount));
}

function areAsciiBytes(bytes: Uint8Array, from: number, until: number): boolean {
  for (let index = from; index < until; index++) {
    if (bytes[index]! > 127) return false;
  }
  return true;
}

function areAsciiWords(words: Uint32Array): boolean {
  let index = 0;
  for (const eightsEnd = words.length - 7; index < eightsEnd; index += 8) {
    const first = words[index]! | words[index + 1]! | words[index + 2]! | words[index + 3]!;
    const last = words[index + 4]! | words[index + 5]! | words[index + 6]! | words[index + 7]!;
    if (((first | last) & 0x80808080) !== 0) return false;
  }
  for (; index < words.length; index++) {
    if ((words[index]! & 0x80808080) !== 0) return false;
  }
  return true;
}
