/**
 * Computes the starting partition of Spark's round-robin `repartition`: `new
 * XORShiftRandom(partition).nextInt(numPartitions)`. Using the same start gives each output partition the same rows as
 * in Spark.
 */

const ARRAY_SEED = 0x3c074a61;
const BYTES = 8;

/** A number from 0 to `numPartitions` - 1; the first row goes to the partition after it. */
export function roundRobinStart(partition: number, numPartitions: number): number {
  const low = hashLong(partition, ARRAY_SEED);
  let seed = (BigInt(hashLong(partition, low) >>> 0) << 32n) | BigInt(low >>> 0);
  seed ^= BigInt.asUintN(64, seed << 21n);
  seed ^= seed >> 35n;
  seed ^= seed << 4n;
  const drawn = Number(BigInt.asUintN(31, seed));
  const isPowerOfTwo = (numPartitions & (numPartitions - 1)) === 0;
  return isPowerOfTwo ? Math.floor((numPartitions * drawn) / 2 ** 31) : drawn % numPartitions;
}

/** 32-bit MurmurHash3 of the eight big-endian bytes of a long whose low four bytes are `value`. */
function hashLong(value: number, seed: number): number {
  const swapped = (value << 24) | ((value & 0xff00) << 8) | ((value >>> 8) & 0xff00) | (value >>> 24);
  let hash = mix(mix(seed, 0), swapped) ^ BYTES;
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

function mix(hash: number, block: number): number {
  const scrambled = Math.imul(rotate(Math.imul(block, 0xcc9e2d51), 15), 0x1b873593);
  return (Math.imul(rotate(hash ^ scrambled, 13), 5) + 0xe6546b64) | 0;
}

function rotate(bits: number, by: number): number {
  return (bits << by) | (bits >>> (32 - by));
}
