/**
 * Measures a struct in Thrift's compact protocol before hyparquet decodes it, which allocates each list at its stated
 * size. See doc/specs/thrift-compact-protocol.md in apache/thrift.
 */

import { type ByteCursor, readVarint } from "../base/varint.js";

const BYTE = 3;
const DOUBLE = 7;
const BINARY = 8;
const LIST = 9;
const STRUCT = 12;
const DEPTH_MAX = 32;

/** Returns the length of the struct at the start of `bytes`, or undefined if they end first. Throws if it is malformed. */
export function thriftLength(bytes: Uint8Array): number | undefined {
  const cursor = { bytes, at: 0 };
  skip(cursor, STRUCT, 0);
  return cursor.at <= bytes.length ? cursor.at : undefined;
}

function skip(cursor: ByteCursor, type: number, depth: number): void {
  const { bytes } = cursor;
  if (depth > DEPTH_MAX) throw new Error("its metadata is nested too deeply");
  if (type === STRUCT) {
    for (let header = bytes[cursor.at++] ?? 0; (header & 15) !== 0; header = bytes[cursor.at++] ?? 0) {
      if (header >> 4 === 0) readVarint(cursor);
      // The type of a boolean field is its value.
      if ((header & 15) >= BYTE) skip(cursor, header & 15, depth + 1);
    }
  } else if (type === LIST) {
    const header = bytes[cursor.at++] ?? 0;
    const size = header >> 4 === 15 ? readVarint(cursor) : header >> 4;
    for (let index = 0; index < size && cursor.at <= bytes.length; index++) skip(cursor, header & 15, depth + 1);
  } else if (type <= BYTE || type === DOUBLE) cursor.at += type === DOUBLE ? 8 : 1;
  else if (type < DOUBLE) readVarint(cursor);
  else if (type === BINARY) {
    const length = readVarint(cursor);
    cursor.at += length;
  } else throw new Error(`its metadata has a value of the unknown type ${type}`);
}
