/** Converts bigints that a number can represent exactly. */

const bigint = new BigInt64Array(1);
const words = new Int32Array(bigint.buffer);
const LOW = new Uint8Array(new Uint16Array([1]).buffer)[0] === 1 ? 0 : 1;
/** The limit for the high word, which corresponds to a magnitude of 2^52. */
const HIGH_MAX = 1 << 20;

/** Converts to a number, or NaN if too large. Avoids the runtime calls of bigint comparisons and conversions. */
export function smallBigint(value: bigint): number {
  bigint[0] = value;
  const high = words[1 - LOW]!;
  if (high < -HIGH_MAX || high >= HIGH_MAX || bigint[0] !== value) return Number.NaN;
  return high * 2 ** 32 + (words[LOW]! >>> 0);
}
