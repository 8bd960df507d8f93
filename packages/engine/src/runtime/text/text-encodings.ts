/** The character encodings that `textFile` reads: those of `TextDecoder`, and ISO-8859-1. */

import { TextDecoder as StandardDecoder } from "@exodus/bytes/encoding.js";

/** `TextDecoder` treats these labels as windows-1252, whereas Java and Node's `Buffer` mean ISO-8859-1. */
const LATIN1 = /^(latin-?1|l1|iso[-_]?8859[-_]?1|binary)$/;
/** Spellings that `Buffer` accepts and `TextDecoder` does not. */
const ALIASES: ReadonlyMap<string, string> = new Map([
  ["utf16le", "utf-16le"],
  ["utf16be", "utf-16be"],
  ["utf16", "utf-16"],
  ["ucs2", "utf-16le"],
]);
/** In these encodings a byte from 0x30 up can be part of a longer character. */
const MULTIBYTE = new Set(["shift_jis", "euc-jp", "euc-kr", "big5", "gbk", "gb18030"]);
const MULTIBYTE_TRAIL_MIN = 0x30;

/**
 * Returns the canonical name of an encoding, or undefined if it is unknown. "utf-16" is kept, and means that each
 * file's byte order mark decides.
 *
 * @example canonicalEncoding("latin1") // "iso-8859-1"
 */
export function canonicalEncoding(label: string): string | undefined {
  const lowerCase = label.trim().toLowerCase();
  const name = ALIASES.get(lowerCase) ?? lowerCase;
  if (name === "utf-16") return name;
  if (LATIN1.test(name)) return "iso-8859-1";
  try {
    return new TextDecoder(name).encoding;
  } catch {
    // The constructor throws only for an unknown label.
    return undefined;
  }
}

/** Returns a function that decodes successive chunks, and flushes when it is called without one. With `fatal`, invalid bytes throw. */
export function chunkDecoder(encoding: string, { fatal = false } = {}): (chunk?: Uint8Array) => string {
  if (encoding === "iso-8859-1") return (chunk) => (chunk === undefined ? "" : Buffer.from(chunk).toString("latin1"));
  // Node's own decoder lacks most of code page 949 and Hong Kong's part of Big5, and misreads them without an error.
  const decoder = new (MULTIBYTE.has(encoding) ? StandardDecoder : TextDecoder)(encoding, { ignoreBOM: true, fatal });
  // Streaming also avoids a shortcut in some Node versions that decodes windows-1252 as ISO-8859-1.
  return (chunk) => (chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true }));
}

/** The size of a code unit in bytes. Characters begin at multiples of it. */
export function codeUnitBytes(encoding: string): number {
  return encoding.startsWith("utf-16") ? 2 : 1;
}

/**
 * Encodes a separator so that it can be searched for from the middle of a file. Returns undefined if matching bytes
 * would not prove that the separator is there: they could be part of other characters, or the encoding has state.
 */
export function searchableBytes(separator: string, encoding: string): Buffer | undefined {
  // Decoding adds replacement characters and removes the byte order mark.
  if (encoding === "iso-2022-jp" || /[\ufffd\ufeff]/.test(separator)) return undefined;
  if (encoding === "utf-8") return Buffer.from(separator);
  if (encoding === "utf-16le") return Buffer.from(separator, "utf16le");
  if (encoding === "utf-16be") return Buffer.from(separator, "utf16le").swap16();
  const singleBytes = Uint8Array.from({ length: MULTIBYTE.has(encoding) ? MULTIBYTE_TRAIL_MIN : 256 }, (_, i) => i);
  const characters = chunkDecoder(encoding)(singleBytes);
  const bytes = Array.from(separator, (character) => characters.indexOf(character));
  return bytes.includes(-1) ? undefined : Buffer.from(bytes);
}

/**
 * Returns a decoder for an encoding that extends ASCII with one byte per character, such as "windows-1252". The text can
 * then be split at ASCII bytes before it is decoded. Returns undefined for any other label.
 *
 * @example singleByteDecoder("latin1")?.(Uint8Array.of(0xfc)) // "ü"
 */
export function singleByteDecoder(label: string): ((bytes: Uint8Array) => string) | undefined {
  const encoding = canonicalEncoding(label);
  if (encoding === undefined || MULTIBYTE.has(encoding) || /^(utf-|iso-2022)/.test(encoding)) return undefined;
  return chunkDecoder(encoding);
}
