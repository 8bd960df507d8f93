/** Carries files through RDDs. Exchanges and caches hold Parquet files, cut into pieces of bounded size. */

import { closeSync, openSync, readSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Batch } from "volley/extend";

const PIECE_BYTES = 4 * 2 ** 20;

export interface Piece {
  /** Whether the piece starts a new file. */
  readonly first: boolean;
  /** The number of rows of the file in its first piece, and 0 in the others. */
  readonly rows: number;
  readonly bytes: Uint8Array;
}

/** Yields the contents of a local file, in buffers of their own. An empty file has one empty chunk. */
export function* readChunks(path: string, chunkBytes = PIECE_BYTES, start = 0): Generator<Uint8Array> {
  const { size } = statSync(path);
  const descriptor = openSync(path, "r");
  try {
    let offset = start;
    do {
      const buffer = new Uint8Array(Math.min(chunkBytes, size - offset));
      const length = readSync(descriptor, buffer, 0, buffer.length, offset);
      yield buffer.subarray(0, length);
      offset += length;
    } while (offset < size);
  } finally {
    closeSync(descriptor);
  }
}

/** Yields the pieces of a file, and then removes it. */
export function* cutIntoPieces(path: string, rows: number): Generator<Piece> {
  let first = true;
  for (const bytes of readChunks(path)) {
    yield { first, rows: first ? rows : 0, bytes };
    first = false;
  }
  rmSync(path);
}

/** Writes the files that the pieces make up to a directory, and returns their paths in order. */
export async function assembleFiles(batches: AsyncIterable<Batch<Piece>>, directory: string): Promise<string[]> {
  const paths: string[] = [];
  for await (const batch of batches) {
    for (const { first, bytes } of batch.rows()) {
      if (first) paths.push(join(directory, `${paths.length}.parquet`));
      writeFileSync(paths.at(-1) as string, bytes, { flag: "a" });
    }
  }
  return paths;
}

/** Returns the size of a partition of pieces. */
export async function measurePieces(batches: AsyncIterable<Batch<Piece>>): Promise<{ rows: number; bytes: number }[]> {
  const size = { rows: 0, bytes: 0 };
  for await (const batch of batches) {
    for (const { rows, bytes } of batch.rows()) {
      size.rows += rows;
      size.bytes += bytes.length;
    }
  }
  return [size];
}

/** Stops after a chunk for which `continues` returns false. */
export function writeChunks(
  path: string,
  chunks: Iterable<Uint8Array>,
  continues?: (chunk: Uint8Array) => boolean,
): void {
  writeFileSync(path, "");
  for (const chunk of chunks) {
    writeFileSync(path, chunk, { flag: "a" });
    if (continues?.(chunk) === false) return;
  }
}

/** Pairs each piece with its own partition, for a shuffle that only stores them. */
export async function* keepInPartition(
  batches: AsyncIterable<Batch<Piece>>,
  partition: number,
): AsyncGenerator<readonly [number, Piece]> {
  for await (const batch of batches) {
    for (const piece of batch.rows()) yield [partition, piece];
  }
}
