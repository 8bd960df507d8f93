/** The packed rows of a map task. They are packed in runs of bounded size, and finished runs can be spilled. */

import type { PackedSegments } from "./packed-segments.js";

/** A spilled run is stored in pieces of whole segments of about this size. One piece per run is read at a time. */
const PIECE_BYTES = 64 << 10;
const NO_BYTES = new Uint8Array(0);

interface Run {
  readonly offsets: Uint32Array;
  /** The bytes that are in memory, which start at the offset `start`. */
  bytes: Uint8Array;
  start: number;
  /** The spilled pieces that have not been read, last first. */
  pieces?: { readonly start: number; readonly handle: number }[];
}

export class PackedRuns {
  /** The rows and the bytes of each segment in all runs. The last segment holds the schemas. */
  readonly rows: Float64Array;
  readonly lengths: Float64Array;
  rowCount = 0;
  byteLength = 0;
  segmentBytesMax = 0;
  readonly #runs: Run[] = [];

  constructor(numPartitions: number) {
    this.rows = new Float64Array(numPartitions + 1);
    this.lengths = new Float64Array(numPartitions + 1);
  }

  add({ bytes, offsets, rows }: PackedSegments): void {
    this.#runs.push({ offsets, bytes, start: 0 });
    this.byteLength += bytes.length;
    for (let segment = 0; segment < rows.length; segment++) {
      this.rowCount += rows[segment]!;
      this.rows[segment]! += rows[segment]!;
      this.lengths[segment]! += offsets[segment + 1]! - offsets[segment]!;
      this.segmentBytesMax = Math.max(this.segmentBytesMax, this.lengths[segment]!);
    }
  }

  /** Spills the runs that are in memory. `write` returns the handle with which `segment` reads a piece back. */
  spill(write: (piece: Uint8Array) => number): void {
    for (const run of this.#runs) {
      if (run.pieces !== undefined) continue;
      run.pieces = [];
      let start = 0;
      for (const end of run.offsets) {
        if (end === start || (end - start < PIECE_BYTES && end < run.bytes.length)) continue;
        run.pieces.push({ start, handle: write(run.bytes.subarray(start, end)) });
        start = end;
      }
      run.pieces.reverse();
      run.bytes = NO_BYTES;
    }
  }

  /** Returns the slices of a segment in the order of their rows. Segments must be requested in ascending order. */
  segment(index: number, read: (handle: number) => Uint8Array): Uint8Array {
    const joined = this.#runs.length === 1 ? undefined : new Uint8Array(this.lengths[index]!);
    let at = 0;
    for (const run of this.#runs) {
      const from = run.offsets[index]!;
      const until = run.offsets[index + 1]!;
      if (from === until) continue;
      if (until > run.start + run.bytes.length) {
        const { start, handle } = run.pieces!.pop()!;
        // The host may reuse the buffer that it reads into.
        [run.start, run.bytes] = [start, new Uint8Array(read(handle))];
      }
      const slices = run.bytes.subarray(from - run.start, until - run.start);
      if (joined === undefined) return slices;
      joined.set(slices, at);
      at += slices.length;
    }
    return joined ?? NO_BYTES;
  }
}
