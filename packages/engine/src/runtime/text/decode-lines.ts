/** Decodes complete lines of bytes to strings, from UTF-8 or a single-byte encoding. */

import type { TextDecoding } from "./open-text.js";
import { singleByteDecoder } from "./text-encodings.js";

/** Returns a function that decodes bytes which start at the beginning of a line, and end at the end of a line or of the file. */
export function linesDecoder({ encoding }: TextDecoding): (bytes: Uint8Array) => string[] {
  const decode = singleByteDecoder(encoding) ?? decodeText;
  return (bytes) => linesOf(decode(bytes));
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
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString();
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
