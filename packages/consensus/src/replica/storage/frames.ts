/**
 * The checksummed frames that log and snapshot files consist of.
 *
 *     payload length (u32) | CRC-32 of the payload (u32) | CRC-32 of these eight bytes (u32) | payload
 *
 * The header has its own checksum so that a damaged length cannot make the rest of a file look like a torn write.
 */

import { crc32 } from "node:zlib";

const HEADER_BYTES = 12;

export function frame(payload: Uint8Array): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(payload.length, 0);
  header.writeUInt32LE(crc32(payload), 4);
  header.writeUInt32LE(crc32(header.subarray(0, 8)), 8);
  return Buffer.concat([header, payload]);
}

export interface Frames {
  /** The payloads of the intact frames at the start of the file. */
  readonly payloads: Buffer[];
  /** The length of those frames in bytes. */
  readonly intactBytes: number;
  /** What follows them. */
  readonly rest: "nothing" | "torn" | "damaged";
}

/**
 * Splits a file into frames. Each frame is synced before the next is written, so a crash can tear only the last one.
 * A bad frame that is followed by another write was once durable, and is therefore damage.
 */
export function readFrames(file: Buffer): Frames {
  const payloads: Buffer[] = [];
  let offset = 0;
  while (offset < file.length) {
    const end = frameEnd(file, offset);
    const payload = file.subarray(offset + HEADER_BYTES, end);
    if (end === undefined || end > file.length || crc32(payload) !== file.readUInt32LE(offset + 4)) {
      const isLast = end === undefined ? !hasHeaderAfter(file, offset) : end >= file.length;
      return { payloads, intactBytes: offset, rest: isLast ? "torn" : "damaged" };
    }
    payloads.push(payload);
    offset = end;
  }
  return { payloads, intactBytes: offset, rest: "nothing" };
}

/** Returns where the frame at `offset` ends, or undefined if there is no valid header at `offset`. */
function frameEnd(file: Buffer, offset: number): number | undefined {
  if (offset + HEADER_BYTES > file.length) return undefined;
  if (crc32(file.subarray(offset, offset + 8)) !== file.readUInt32LE(offset + 8)) return undefined;
  return offset + HEADER_BYTES + file.readUInt32LE(offset);
}

function hasHeaderAfter(file: Buffer, offset: number): boolean {
  for (let next = offset + 1; next < file.length; next++) {
    if (frameEnd(file, next) !== undefined) return true;
  }
  return false;
}
