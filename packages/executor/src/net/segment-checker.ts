import { crc32 as zlibCrc32 } from "node:zlib";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { MapOutputIndex } from "@volley/engine/wire/messages.js";

const crc32 = zlibCrc32 as (bytes: Uint8Array, before?: number) => number;

type SegmentRanges = Pick<MapOutputIndex, "offsets" | "checksums">;

/** Verifies each segment or chunk of a streamed map output against its checksum in the index. Throws BLOCK_CORRUPT. */
export class SegmentChecker {
  readonly #index: SegmentRanges;
  #segment = 0;
  #at = 0;
  #checksum = 0;

  constructor(index: MapOutputIndex) {
    this.#index = index.chunks ?? index;
  }

  take(piece: Uint8Array): void {
    const { offsets } = this.#index;
    for (let from = 0; from < piece.byteLength;) {
      const end = offsets[this.#segment + 1];
      if (end === undefined) throw damaged("is longer than its index says");
      const until = Math.min(piece.byteLength, from + end - this.#at);
      this.#checksum = crc32(piece.subarray(from, until), this.#checksum);
      this.#at += until - from;
      from = until;
      this.#endSegments();
    }
  }

  /** Call after the last piece. */
  end(): void {
    this.#endSegments();
    if (this.#segment !== this.#index.checksums.length) throw damaged("is shorter than its index says");
  }

  /** Verifies a completed segment, and advances past it and any empty segments that follow. */
  #endSegments(): void {
    const { offsets, checksums } = this.#index;
    while (this.#segment < checksums.length && offsets[this.#segment + 1] === this.#at) {
      if (offsets[this.#segment] !== this.#at && checksums[this.#segment] !== this.#checksum)
        throw damaged("has a segment that does not match its checksum");
      this.#segment++;
      this.#checksum = 0;
    }
  }
}

/** Whether the index is well-formed and describes exactly `bytes` bytes. */
export function isIndexOf({ partitions, offsets, checksums, chunks }: MapOutputIndex, bytes: number): boolean {
  if (partitions !== undefined && (partitions.length !== checksums.length || !isStrictlyAscending(partitions)))
    return false;
  return coversExactly({ offsets, checksums }, bytes) && (chunks === undefined || coversExactly(chunks, bytes));
}

function isStrictlyAscending(values: readonly number[]): boolean {
  return values.every((value, at) => at === 0 || value > values[at - 1]!);
}

function coversExactly({ offsets, checksums }: SegmentRanges, bytes: number): boolean {
  if (offsets.length !== checksums.length + 1 || offsets[0] !== 0 || offsets.at(-1) !== bytes) return false;
  return offsets.every((offset, at) => at === 0 || offset >= offsets[at - 1]!);
}

function damaged(what: string): VolleyError {
  return new VolleyError("BLOCK_CORRUPT", `a map output ${what}`);
}
