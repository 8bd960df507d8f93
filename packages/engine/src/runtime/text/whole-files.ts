/** Files that are read whole or in records of equal length. */

import { VolleyError } from "../../lib/errors.js";
import { countedChunks } from "../files/counted-chunks.js";
import type { FileSplit, TaskIo } from "../task/task-io.js";
import { currentScan } from "../task/task-progress.js";
import { decodeFile, type TextDecoding } from "./open-text.js";

/** Yields `[path, bytes]` for each file, reading each file on demand. */
export function* wholeFiles(io: TaskIo, splits: readonly FileSplit[]): Generator<[path: string, bytes: Uint8Array]> {
  currentScan().expect(splits.length);
  for (const split of splits) {
    io.checkCancelled();
    io.metrics.rowsRead++;
    yield [split.path, readWhole(io, split)];
  }
}

/** Yields `[path, text]` for each file. */
export function* wholeTexts(
  io: TaskIo,
  splits: readonly FileSplit[],
  decoding: TextDecoding,
): Generator<[path: string, text: string]> {
  for (const [path, bytes] of wholeFiles(io, splits)) yield [path, [...decodeFile([bytes], path, decoding)].join("")];
}

/** Yields records of `length` bytes. A split owns the records that begin inside it. */
export function* fixedRecords(io: TaskIo, splits: readonly FileSplit[], length: number): Generator<Uint8Array> {
  for (const split of splits) {
    const first = Math.ceil(split.start / length);
    const until = Math.ceil((split.start + split.length) / length);
    if (split.fileLength % length !== 0) {
      throw new VolleyError(
        "FILE_DAMAGED",
        `${split.path} has ${split.fileLength} bytes, which is not a multiple of the record length of ${length} bytes`,
      );
    }
    if (first < until) yield* records(io, split, first, until, length);
  }
}

function* records(io: TaskIo, split: FileSplit, first: number, until: number, length: number): Generator<Uint8Array> {
  const start = first * length;
  let left = until - first;
  currentScan().follow(() => 1 - left / (until - first));
  let record = new Uint8Array(length);
  let filled = 0;
  for (const chunk of io.readFile({ ...split, start, length: left * length })) {
    io.checkCancelled();
    for (let at = 0; at < chunk.byteLength;) {
      const part = chunk.subarray(at, at + length - filled);
      record.set(part, filled);
      filled += part.byteLength;
      at += part.byteLength;
      if (filled < length) continue;
      io.metrics.bytesRead += length;
      io.metrics.rowsRead++;
      yield record;
      record = new Uint8Array(length);
      filled = 0;
      if (--left === 0) return;
    }
  }
  throw new VolleyError(
    "FILE_DAMAGED",
    `${split.path} ended ${left} records too early: it was changed while it was read`,
  );
}

/** Reads a whole file into a new buffer. */
function readWhole(io: TaskIo, split: FileSplit): Uint8Array {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for (const chunk of countedChunks(io, { ...split, start: 0, length: split.fileLength })) {
    length += chunk.byteLength;
    // Copy the chunk, because the reader may reuse its memory.
    chunks.push(chunk.slice());
  }
  const all = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    all.set(chunk, at);
    at += chunk.byteLength;
  }
  return all;
}
