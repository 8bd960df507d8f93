import { VolleyError } from "@volley/engine/lib/errors.js";
import { encodingOfMark, requireText } from "@volley/engine/runtime/text/file-signatures.js";
import { chunkDecoder } from "@volley/engine/runtime/text/text-encodings.js";

/**
 * Converts the chunks of a text file to UTF-8, without its byte order mark. `encoding` is a canonical name, and "utf-16" is
 * little-endian unless the mark says otherwise. Throws INVALID_DATA for bytes that are not valid in the encoding.
 */
export function* toUtf8(chunks: Iterable<Uint8Array>, encoding: string, path: string): Generator<Uint8Array> {
  let decode: ReturnType<typeof chunkDecoder> | undefined;
  let chunkCount = 0;
  const convert = (chunk?: Uint8Array) => {
    try {
      const text = decode?.(chunk) ?? "";
      return Buffer.from(chunkCount++ === 0 ? text.replace(/^\ufeff/, "") : text);
    } catch (cause) {
      const message = `${path} is not valid ${encoding.toUpperCase()}. Check the option encoding`;
      throw new VolleyError("INVALID_DATA", message, { cause, details: { path } });
    }
  };
  for (const chunk of chunks) {
    if (decode === undefined) {
      const actual = encoding !== "utf-16" ? encoding : encodingOfMark(chunk) === "utf-16be" ? "utf-16be" : "utf-16le";
      requireText(chunk, path, actual);
      decode = chunkDecoder(actual, { fatal: true });
    }
    yield convert(chunk);
  }
  const rest = convert();
  if (rest.length > 0) yield rest;
}
