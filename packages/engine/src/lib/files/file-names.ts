/**
 * File names that are not valid UTF-8. On POSIX systems a name is a sequence of bytes, and Node replaces invalid bytes
 * with U+FFFD, after which the file cannot be opened. As in Python (PEP 383), each invalid byte is represented by the
 * lone surrogate U+DC00 + byte instead, so a path remains a string and converts back to the original bytes.
 */

const ESCAPE_BASE = 0xdc00;
/** With the `u` flag, the second half of a surrogate pair does not match. */
const ESCAPED_BYTE = /([\udc80-\udcff])/u;
const UTF8_SEQUENCE_BYTES_MAX = 4;

/** Decodes a directory entry without losing any byte. */
export function decodeFileName(bytes: Buffer): string {
  let name = "";
  for (let at = 0; at < bytes.length;) {
    const [character = ""] = bytes.toString("utf8", at, at + UTF8_SEQUENCE_BYTES_MAX);
    const encoded = Buffer.from(character);
    const isValid = encoded.equals(bytes.subarray(at, at + encoded.length));
    name += isValid ? character : String.fromCharCode(ESCAPE_BASE + bytes[at]!);
    at += isValid ? encoded.length : 1;
  }
  return name;
}

/** Returns the path in the form that `node:fs` needs: unchanged, or as bytes if it contains escaped bytes. */
export function systemPath(path: string): string | Buffer {
  if (!ESCAPED_BYTE.test(path)) return path;
  const pieces = path.split(ESCAPED_BYTE);
  return Buffer.concat(
    pieces.map((piece, index) => (index % 2 === 0 ? Buffer.from(piece) : Buffer.of(piece.charCodeAt(0) - ESCAPE_BASE))),
  );
}
