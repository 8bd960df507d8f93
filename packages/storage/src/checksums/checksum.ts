/** Durable objects end with a line that holds their CRC-32, so that damage or a torn write is never mistaken for data. */

import { crc32 } from "node:zlib";

const TRAILER_BYTES = 10;

/** Concatenates the parts of an object, and appends their checksum. */
export function withChecksum(parts: readonly Uint8Array[]): Uint8Array {
  const checksum = parts.reduce((value, part) => crc32(part, value), 0);
  return Buffer.concat([...parts, trailer(checksum)]);
}

/** Returns the payload of an object that `withChecksum` created, or undefined if the object fails its checksum. */
export function checkedPayload(bytes: Uint8Array): Uint8Array | undefined {
  const payload = bytes.subarray(0, Math.max(0, bytes.length - TRAILER_BYTES));
  return trailer(crc32(payload)).equals(bytes.subarray(payload.length)) ? payload : undefined;
}

function trailer(checksum: number): Buffer {
  return Buffer.from(`\n${checksum.toString(16).padStart(8, "0")}\n`);
}
