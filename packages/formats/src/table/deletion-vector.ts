/** Reads a bitmap of deleted rows. Delta's files of deletion vectors and Iceberg's Puffin files store it in the same way. */

import { crc32 } from "node:zlib";
import { readFileRange } from "volley/extend";
import { damagedFile, decoding } from "../read/random-access.js";
import { type Run, roaringRuns } from "./roaring-bitmap.js";
import type { DataFile } from "./table-snapshot.js";

/** It precedes a 64-bit Roaring bitmap in the portable format. */
const MAGIC = 1681511377;

/** Yields the rows that the deletion vector of a file has, in ascending order. */
export function* vectorRows({ path: dataPath, deletionVector }: DataFile): Generator<Run> {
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
  if (count !== cardinality)
    throw damagedFile(path, `it deletes ${count} rows, but the table's metadata says ${cardinality}`);
  yield* roaringRuns(bitmap.subarray(4));
}
