/** Opens a file as text. This is the one place where a byte order mark is read, and where other encodings are decoded. */

import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { VolleyError } from "../../lib/errors.js";
import { ChunkHead } from "./chunk-head.js";
import { requireText, SIGNATURE_BYTES } from "./file-signatures.js";
import { chunkDecoder } from "./text-encodings.js";

/** How the bytes of a text file become characters. */
export interface TextDecoding {
  /** A result of `canonicalEncoding`. With "utf-8" and "utf-16", a byte order mark decides. */
  readonly encoding: string;
  /** Whether invalid bytes become U+FFFD, instead of failing the task. */
  readonly replacesInvalid?: boolean | undefined;
}

const UTF_8: TextDecoding = { encoding: "utf-8" };

/** A text file whose ASCII characters are single bytes. */
export interface OpenText {
  /** The encoding of the stored bytes. */
  readonly encoding: string;
  /** Whether `bytes` are converted from UTF-16 to UTF-8. Their offsets are then not the file's, so it cannot be split. */
  readonly isTranscoded: boolean;
  /** The offset in `bytes` of the first character. */
  readonly start: number;
  readonly bytes: ChunkHead;
}

/**
 * Opens a file in UTF-8, in a single-byte encoding, or in UTF-16 with a byte order mark. `chunks` begin at its start.
 *
 * @throws FILE_UNSUPPORTED for a known binary format, and FILE_NOT_TEXT for a mark that contradicts `decoding`
 */
export function openText(chunks: Iterable<Uint8Array>, path: string, decoding = UTF_8): OpenText {
  const stored = new ChunkHead(chunks);
  const { encoding, markBytes } = findEncoding(stored, path, decoding.encoding);
  if (!encoding.startsWith("utf-16")) return { encoding, isTranscoded: false, start: markBytes, bytes: stored };
  const strings = decodeFrom(stored.chunks(markBytes), path, { ...decoding, encoding });
  return { encoding, isTranscoded: true, start: 0, bytes: new ChunkHead(encodeAll(strings)) };
}

/** Returns the encoding of a file, and the length of its byte order mark. It throws like `openText`. */
export function findEncoding(bytes: ChunkHead, path: string, stated: string): { encoding: string; markBytes: number } {
  try {
    const head = bytes.first(SIGNATURE_BYTES);
    requireText(head, path, stated);
    const marked = getBOMEncoding(head);
    if (marked === null) return { encoding: stated === "utf-16" ? "utf-16le" : stated, markBytes: 0 };
    if (stated === "utf-8" || marked.startsWith(stated))
      return { encoding: marked, markBytes: Buffer.byteLength("\ufeff", marked === "utf-8" ? "utf8" : "utf16le") };
    const message = `${path} is ${marked.toUpperCase()}, not ${stated.toUpperCase()}, as its byte order mark says. Remove the option encoding`;
    throw new VolleyError("FILE_NOT_TEXT", message, { details: { path } });
  } catch (error) {
    bytes.close();
    throw error;
  }
}

/** Decodes a file in any encoding from its start, without its byte order mark. */
export function* decodeFile(chunks: Iterable<Uint8Array>, path: string, decoding: TextDecoding): Generator<string> {
  const stored = new ChunkHead(chunks);
  const { encoding, markBytes } = findEncoding(stored, path, decoding.encoding);
  yield* decodeFrom(stored.chunks(markBytes), path, { ...decoding, encoding });
}

/** Like `decodeFile`, but yields UTF-8. */
export function toUtf8(chunks: Iterable<Uint8Array>, path: string, decoding: TextDecoding): Generator<Uint8Array> {
  return encodeAll(decodeFile(chunks, path, decoding));
}

/** Decodes whole characters whose encoding is known. Throws INVALID_DATA for bytes that are not valid in it. */
export function* decodeFrom(chunks: Iterable<Uint8Array>, path: string, decoding: TextDecoding): Generator<string> {
  const decode = chunkDecoder(decoding.encoding, { fatal: decoding.replacesInvalid !== true });
  const convert = (chunk?: Uint8Array) => {
    try {
      return decode(chunk);
    } catch (cause) {
      throw invalidText(path, decoding, { cause });
    }
  };
  for (const chunk of chunks) yield convert(chunk);
  yield convert();
}

/** `place` follows the path in the message. */
export function invalidText(
  path: string,
  { encoding, replacesInvalid }: TextDecoding,
  { place = "", cause }: { place?: string; cause?: unknown },
): VolleyError {
  const advice = encoding === "utf-8" ? ENCODING_ADVICE : "Check the option encoding";
  // The readers of records, which have no such option, leave it undefined.
  const other = replacesInvalid === false ? '. To read invalid bytes as U+FFFD, pass invalidBytes: "replace"' : "";
  const message = `${path}${place} is not valid ${encoding.toUpperCase()}. ${advice}${other}`;
  return new VolleyError("INVALID_DATA", message, { cause, details: { path } });
}

export const ENCODING_ADVICE =
  'Set the option encoding, for example to "windows-1252". It applies to all files of the input, so read mixed ones with binaryFiles';

function* encodeAll(strings: Iterable<string>): Generator<Uint8Array> {
  for (const text of strings) yield Buffer.from(text);
}
