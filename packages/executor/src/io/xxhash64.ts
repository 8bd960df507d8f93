/** XXH64 with the seed 0, computed incrementally. See doc/xxhash_spec.md in Cyan4973/xxHash. */

const P1 = 0x9e3779b185ebca87n;
const P2 = 0xc2b2ae3d27d4eb4fn;
const P3 = 0x165667b19e3779f9n;
const P4 = 0x85ebca77c2b2ae63n;
const P5 = 0x27d4eb2f165667c5n;
const STRIPE_BYTES = 32;

const wrap = (value: bigint) => BigInt.asUintN(64, value);
const rotate = (value: bigint, bits: bigint) => wrap(value << bits) | (value >> (64n - bits));

/** V8 compiles this to machine integers only if every step is wrapped and the shifts are constant. */
function round(accumulator: bigint, lane: bigint): bigint {
  const sum = BigInt.asUintN(64, accumulator + BigInt.asUintN(64, lane * 0xc2b2ae3d27d4eb4fn));
  return BigInt.asUintN(64, BigInt.asUintN(64, (sum << 31n) | (sum >> 33n)) * 0x9e3779b185ebca87n);
}

export class Xxhash64 {
  readonly #accumulators = BigUint64Array.of(P1 + P2, P2, 0n, -P1);
  #rest: Buffer = Buffer.alloc(0);
  #length = 0;

  update(bytes: Buffer): void {
    const all = Buffer.concat([this.#rest, bytes]);
    const end = all.length - (all.length % STRIPE_BYTES);
    const lanes = new BigUint64Array(new Uint8Array(all.subarray(0, end)).buffer);
    const accumulators = this.#accumulators;
    for (let at = 0; at < lanes.length; at++) accumulators[at & 3] = round(accumulators[at & 3]!, lanes[at]!);
    this.#rest = all.subarray(end);
    this.#length += bytes.length;
  }

  /** Returns the low half of the hash, which is the checksum of a zstd frame. */
  low32(): number {
    const rest = this.#rest;
    let hash = P5;
    if (this.#length >= STRIPE_BYTES) {
      hash = wrap([1n, 7n, 12n, 18n].reduce((sum, bits, at) => sum + rotate(this.#accumulators[at]!, bits), 0n));
      for (const accumulator of this.#accumulators) hash = wrap((hash ^ round(0n, accumulator)) * P1 + P4);
    }
    hash = wrap(hash + BigInt(this.#length));
    let at = 0;
    for (; at + 8 <= rest.length; at += 8)
      hash = wrap(rotate(hash ^ round(0n, rest.readBigUInt64LE(at)), 27n) * P1 + P4);
    for (; at + 4 <= rest.length; at += 4)
      hash = wrap(rotate(hash ^ wrap(BigInt(rest.readUInt32LE(at)) * P1), 23n) * P2 + P3);
    for (; at < rest.length; at++) hash = wrap(rotate(hash ^ wrap(BigInt(rest[at]!) * P5), 11n) * P1);
    hash = wrap((hash ^ (hash >> 33n)) * P2);
    hash = wrap((hash ^ (hash >> 29n)) * P3);
    return Number(BigInt.asUintN(32, hash ^ (hash >> 32n)));
  }
}
