/** Locates and reads the bitmaps of deleted rows. See "Deletion Vectors" in Delta's PROTOCOL.md. */

import { crc32 } from "node:zlib";
import { type DeltaFile, readFileRange } from "volley/extend";
import { damagedFile, decoding } from "../read/random-access.js";
import { type Run, roaringRuns } from "./roaring-bitmap.js";

const Z85 = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#";
const ENCODED_UUID_LENGTH = 20;
/** It precedes a 64-bit Roaring bitmap in the portable format. */
const MAGIC = 1681511377;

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

/** Implements `DeltaSnapshot.deletedRows`. */
export function* deletedRows({ path: dataPath, deletionVector }: DeltaFile): Generator<Run> {
  if (deletionVector === undefined) return;
  const { source, offset, size, cardinality } = deletionVector;
  const isInline = source instanceof Uint8Array;
  const path = isInline ? `the deletion vector of ${dataPath}` : source.path;
  // In a file, the bitmap is between its size and its checksum.
  const stored = Buffer.from(isInline ? source : readFileRange(source, offset, size + 8));
  const bitmap = isInline ? stored.subarray(0, size) : stored.subarray(4, 4 + size);
  if (!isInline && (stored.length < size + 8 || stored.readUInt32BE(4 + size) !== crc32(bitmap)))
    throw damagedFile(path, `the deletion vector at offset ${offset} fails its checksum`);

  // The first pass keeps a bitmap that is damaged near its end from yielding any rows.
  const count = decoding(path, () => {
    if (bitmap.readUInt32LE(0) !== MAGIC) throw new Error("unsupported format of a deletion vector");
    let sum = 0;
    for (const [start, end] of roaringRuns(bitmap.subarray(4))) sum += end - start;
    return sum;
  });
  if (count !== cardinality) throw damagedFile(path, `it deletes ${count} rows, but the log says ${cardinality}`);
  yield* roaringRuns(bitmap.subarray(4));
}
