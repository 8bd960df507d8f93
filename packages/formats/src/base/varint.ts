export interface ByteCursor {
  readonly bytes: Uint8Array;
  at: number;
}

/** Reads an unsigned LEB128 integer. Bytes beyond the end count as zero. */
export function readVarint(cursor: ByteCursor): number {
  let value = 0;
  for (let weight = 1; weight < 2 ** 70; weight *= 128) {
    const byte = cursor.bytes[cursor.at++] ?? 0;
    value += (byte & 127) * weight;
    if (byte < 128) return value;
  }
  throw new Error("an integer is too long");
}
