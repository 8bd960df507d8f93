/**
 * Hashes keys by value to a uint32 that is the same in every process. The hashes are a stored format: streams and
 * `memoize` find their entries by them, so another hash silently loses a key. Any change needs a migration of both, and
 * must increment WIRE_VERSION. recorded-hashes.test.ts has the recorded values.
 *
 * Columns compute the same hashes without materializing JavaScript values. Numbers are hashed by value whatever the
 * column type (`hashInt32`, `hashDouble`). Strings are hashed as UTF-16 code units, which for an ASCII column are its
 * bytes (`hashAscii`).
 */

import { indicesOf, isSparseArray } from "../values/sparse-arrays.js";
import { temporalKey } from "../values/temporal.js";
import { compositeKind, unsupportedPrimitive } from "./key-kind.js";

const HASH_UNDEFINED = 0x1f83d9ab;
const HASH_NULL = 0x5be0cd19;
const HASH_TRUE = 0x3c6ef372;
const HASH_FALSE = 0xa54ff53a;
/** A hole in an array: neither undefined nor null. */
const HASH_HOLE = 0x510e527f;
const HASH_NAN = 0x7ff80000;

const SEED_DOUBLE = 0x9b05688c;
const SEED_STRING = 0x6a09e667;
const SEED_BIGINT = 0xbb67ae85;
const SEED_DATE = 0x428a2f98;
const SEED_BYTES = 0xe9b5dba5;
const SEED_ARRAY = 0x71374491;
const SEED_OBJECT = 0xb5c0fbcf;

const scratchDouble = new Float64Array(1);
const scratchWords = new Uint32Array(scratchDouble.buffer);
const scratchBigint = new BigInt64Array(scratchDouble.buffer);
/** The index of a double's low word, so that hashes do not depend on the machine's byte order. */
const LOW_WORD = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1 ? 0 : 1;
const HIGH_WORD = 1 - LOW_WORD;

/** Returns the hash of a key, from 0 to 2^32 - 1. Throws UNSUPPORTED_KEY if the value is not a valid key. */
export function hashKey(value: unknown): number {
  if (typeof value === "string") return hashString(value);
  if (typeof value === "number") return (value | 0) === value ? hashInt32(value | 0) : hashDouble(value);
  return hashOther(value, 0) >>> 0;
}

/** Computes `hash % numPartitions`. Without the integer coercions, V8 divides as doubles: 24 ns instead of 2. */
export function partitionOfHash(hash: number, numPartitions: number): number {
  return ((hash >>> 0) % (numPartitions >>> 0)) | 0;
}

/** Hash of a number that is an int32. */
export function hashInt32(value: number): number {
  return finalize(value) >>> 0;
}

/** Hash of any number. */
export function hashDouble(value: number): number {
  if ((value | 0) === value) return finalize(value | 0) >>> 0;
  if (value !== value) return HASH_NAN;
  scratchDouble[0] = value;
  return finalize(mixWord(mixWord(SEED_DOUBLE, scratchWords[LOW_WORD]!), scratchWords[HIGH_WORD]!)) >>> 0;
}

/** Hash of a Date with this timestamp. Digits below a millisecond do not count. */
export function hashTime(time: number): number {
  return finalize(mixWord(SEED_DATE, hashDouble(time))) >>> 0;
}

/** Hash of a string: murmur3 over its UTF-16 code units, two to a word. */
export function hashString(value: string): number {
  const length = value.length;
  const even = length & ~1;
  let hash = SEED_STRING;
  for (let i = 0; i < even; i += 2) {
    hash = mixWord(hash, value.charCodeAt(i) | (value.charCodeAt(i + 1) << 16));
  }
  if (even < length) hash ^= scramble(value.charCodeAt(even));
  return finalize(hash ^ length) >>> 0;
}

/** `hashString` of the ASCII bytes in [start, end), without allocating the string. */
export function hashAscii(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start;
  const even = start + (length & ~1);
  let hash = SEED_STRING;
  for (let i = start; i < even; i += 2) {
    hash = mixWord(hash, bytes[i]! | (bytes[i + 1]! << 16));
  }
  if (even < end) hash ^= scramble(bytes[even]!);
  return finalize(hash ^ length) >>> 0;
}

/** `hashKey` for a batch of equal-length arrays, given one column of element hashes per position. */
export function hashTuples(columns: readonly Uint32Array[], count: number): Uint32Array {
  const hashes = new Uint32Array(count);
  for (let i = 0; i < count; i++) {
    let hash = SEED_ARRAY;
    for (let position = 0; position < columns.length; position++) hash = mixWord(hash, columns[position]![i]!);
    hashes[i] = finalize(hash ^ columns.length);
  }
  return hashes;
}

/** Like `hashTuples`, for objects with these field names. */
export function hashRecords(names: readonly string[], columns: readonly Uint32Array[], count: number): Uint32Array {
  const nameHashes = names.map(hashString);
  const hashes = new Uint32Array(count);
  for (let i = 0; i < count; i++) {
    let sum = 0;
    for (let position = 0; position < columns.length; position++) {
      const hash = mixWord(nameHashes[position]!, columns[position]![i]!);
      sum = (sum + finalize(hash)) | 0;
    }
    hashes[i] = finalize(mixWord(SEED_OBJECT, sum) ^ columns.length);
  }
  return hashes;
}

function hashOther(value: unknown, depth: number): number {
  switch (typeof value) {
    case "boolean":
      return value ? HASH_TRUE : HASH_FALSE;
    case "undefined":
      return HASH_UNDEFINED;
    case "bigint":
      return hashBigint(value);
    case "object":
      return value === null ? HASH_NULL : hashComposite(value, depth);
    default:
      throw unsupportedPrimitive(value);
  }
}

function hashNested(value: unknown, depth: number): number {
  if (typeof value === "string") return hashString(value);
  if (typeof value === "number") return hashDouble(value);
  return hashOther(value, depth);
}

function hashBigint(value: bigint): number {
  // This store truncates to 64 bits. Shifting and comparing bigints is many times slower in V8.
  scratchBigint[0] = value;
  if (scratchBigint[0] !== value) return finalize(mixWord(SEED_BIGINT, hashString(value.toString(16))));
  return finalize(mixWord(mixWord(SEED_BIGINT, scratchWords[LOW_WORD]!), scratchWords[HIGH_WORD]!));
}

function hashComposite(value: object, depth: number): number {
  const kind = compositeKind(value, depth);
  if (kind === "array") return hashArray(value as readonly unknown[], depth + 1);
  if (kind === "object") return hashObject(value as Readonly<Record<string, unknown>>, depth + 1);
  if (kind === "bytes") return hashBytes(value as Uint8Array);
  if (kind === "temporal") return hashString(temporalKey(value)) | 0;
  return hashTime((value as Date).getTime()) | 0;
}

/** murmur3 over the bytes, read as little-endian words. */
function hashBytes(bytes: Uint8Array): number {
  let hash = SEED_BYTES;
  let word = 0;
  for (let i = 0; i < bytes.length; i++) {
    word |= bytes[i]! << ((i & 3) << 3);
    if ((i & 3) === 3) {
      hash = mixWord(hash, word);
      word = 0;
    }
  }
  return finalize(hash ^ scramble(word) ^ bytes.length);
}

function hashArray(items: readonly unknown[], depth: number): number {
  if (isSparseArray(items)) return hashObject(Object.fromEntries(indicesOf(items).map((i) => [i, items[i]])), depth);
  let hash = SEED_ARRAY;
  for (let i = 0; i < items.length; i++) {
    const item = items[i];
    const isHole = item === undefined && !(i in items);
    hash = mixWord(hash, isHole ? HASH_HOLE : hashNested(item, depth));
  }
  return finalize(hash ^ items.length);
}

/** Entry hashes are summed, so that property order does not matter. */
function hashObject(entries: Readonly<Record<string, unknown>>, depth: number): number {
  const names = Object.keys(entries);
  let sum = 0;
  for (const name of names) {
    sum = (sum + finalize(mixWord(hashString(name), hashNested(entries[name], depth)))) | 0;
  }
  return finalize(mixWord(SEED_OBJECT, sum) ^ names.length);
}

/** murmur3's scrambling of one word. */
function scramble(word: number): number {
  const multiplied = Math.imul(word, 0xcc9e2d51);
  return Math.imul((multiplied << 15) | (multiplied >>> 17), 0x1b873593);
}

/** murmur3's mixing step, which adds one word to the hash. */
function mixWord(hash: number, word: number): number {
  const mixed = hash ^ scramble(word);
  return (Math.imul((mixed << 13) | (mixed >>> 19), 5) + 0xe6546b64) | 0;
}

/** murmur3's finalizer, which makes every input bit affect every output bit. */
function finalize(hash: number): number {
  let mixed = hash ^ (hash >>> 16);
  mixed = Math.imul(mixed, 0x85ebca6b);
  mixed ^= mixed >>> 13;
  mixed = Math.imul(mixed, 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
