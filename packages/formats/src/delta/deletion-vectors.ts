/** Locates the bitmaps of deleted rows. See "Deletion Vectors" in Delta's PROTOCOL.md. */

const Z85 = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
const ENCODED_UUID_LENGTH = 20;

/** Decodes ZeroMQ's Base85, in which five characters stand for four bytes. */
export function decodeZ85(text: string): Buffer {
  const digits = Array.from(text, (character) => Z85.indexOf(character));
  if (digits.length % 5 !== 0 || digits.includes(-1)) throw new Error("a deletion vector is not valid Z85");
  const bytes = Buffer.alloc((digits.length / 5) * 4);
  for (let at = 0; at < digits.length; at += 5)
    bytes.writeUInt32BE(
      digits.slice(at, at + 5).reduce((sum, digit) => sum * 85 + digit),
      (at / 5) * 4,
    );
  return bytes;
}

/** Returns the path, relative to the table, that an optional directory followed by an encoded UUID stands for. */
export function relativeVectorPath(encoded: string): string {
  const directory = encoded.slice(0, -ENCODED_UUID_LENGTH);
  const hex = decodeZ85(encoded.slice(-ENCODED_UUID_LENGTH)).toString("hex");
  const name = `deletion_vector_${hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-")}.bin`;
  return directory === "" ? name : `${directory}/${name}`;
}
