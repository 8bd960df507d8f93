/**
 * Estimates distinct counts in fixed space using HyperLogLog (Flajolet et al., 2007) over the engine's 32-bit key hash,
 * with linear counting for small cardinalities. Registers are plain bytes, so that they can be serialized as rows.
 */

import { hashKey } from "../keys/hash.js";

/** 2^18 registers: a quarter of a MiB, an error of 0.2 %. */
const PRECISION_MAX = 18;
const PRECISION_MIN = 4;
/** The number of possible hash values. */
const HASHES = 2 ** 32;

/**
 * Allocates 2^p registers for a relative standard deviation of about `relativeSD`, using Spark's rule p = ceil(2
 * log2(1.054 / relativeSD)).
 */
export function newRegisters(relativeSD: number): Uint8Array {
  const precision = Math.ceil(2 * Math.log2(1.054 / relativeSD));
  return new Uint8Array(2 ** Math.min(PRECISION_MAX, Math.max(PRECISION_MIN, precision)));
}

/** Adds a value, using key equality. Returns the registers. */
export function addToRegisters(registers: Uint8Array, value: unknown): Uint8Array {
  const hash = remix(hashKey(value));
  const precision = 31 - Math.clz32(registers.length);
  const register = hash >>> (32 - precision);
  // One plus the number of leading zeros in the remaining bits, capped at their width if all are zero.
  const rank = Math.min(Math.clz32(hash << precision), 32 - precision) + 1;
  if (rank > registers[register]!) registers[register] = rank;
  return registers;
}

/** Merges `others` into `registers`. */
export function mergeRegisters(registers: Uint8Array, others: Uint8Array): Uint8Array {
  for (let index = 0; index < registers.length; index++) {
    if (others[index]! > registers[index]!) registers[index] = others[index]!;
  }
  return registers;
}

/** Returns the estimated number of distinct values, rounded to an integer. */
export function estimateDistinct(registers: Uint8Array): number {
  const m = registers.length;
  let sum = 0;
  let zeros = 0;
  for (const register of registers) {
    sum += 2 ** -register;
    if (register === 0) zeros++;
  }
  const estimate = (alpha(m) * m * m) / sum;
  if (estimate <= 2.5 * m && zeros > 0) return Math.round(m * Math.log(m / zeros));
  // Correct for hash collisions, which become common as the count approaches the size of the hash space.
  if (estimate > HASHES / 30)
    return Math.round(-HASHES * Math.log(1 - Math.min(estimate / HASHES, 1 - Number.EPSILON)));
  return Math.round(estimate);
}

function alpha(m: number): number {
  if (m === 16) return 0.673;
  if (m === 32) return 0.697;
  return m === 64 ? 0.709 : 0.7213 / (1 + 1.079 / m);
}

/** Remixes the hash. Keys in a partition share the same hash remainder, which would bias the registers. */
function remix(hash: number): number {
  let mixed = (hash + 0x9e3779b9) | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return (mixed ^ (mixed >>> 15)) >>> 0;
}
