/**
 * Seeded random numbers that are the same on every machine: xoshiro128** by Blackman and Vigna, seeded through
 * splitmix32. Sampling and partitioning depend on the sequence, so it must not change.
 */
import { assert } from "../assert.js";
import { hashDouble } from "../keys/hash.js";

/** Knuth's method is too slow above this mean, so the draw is split into parts whose sum has the same distribution. */
const POISSON_PART_MAX = 30;

const { imul } = Math;

/** Mixes numbers such as a seed, a partition and a row number into one uint32 seed. Their order matters. */
export function mixSeed(...parts: readonly number[]): number {
  let state = 0x9e3779b9;
  for (const part of parts) state = splitmix(state ^ hashDouble(part));
  return state >>> 0;
}

function splitmix(state: number): number {
  let mixed = (state + 0x9e3779b9) | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x21f0aaad);
  mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
  return mixed ^ (mixed >>> 15);
}

export class Prng {
  readonly #state = new Int32Array(4);

  /** `seed` can be any number. The same seed produces the same sequence. */
  constructor(seed: number) {
    const start = mixSeed(seed);
    this.#state[0] = splitmix(start);
    this.#state[1] = splitmix(start + 0x3c6ef372);
    this.#state[2] = splitmix(start + 0x78dde6e4);
    this.#state[3] = splitmix(start + 0xf1bbcdc8) | 1; // never all zero
  }

  /**
   * A generator whose whole state depends on `parts`. The constructor reduces its seed to 32 bits, with which two of
   * some ten thousand generators are likely to produce the same sequence.
   */
  static fromParts(...parts: readonly number[]): Prng {
    const prng = new Prng(0);
    const halves = parts.flatMap((part) => [Math.floor(part / 2 ** 32), part >>> 0]);
    for (let word = 0; word < 4; word++) prng.#state[word] = mixSeed(word, ...halves) | (word === 3 ? 1 : 0);
    return prng;
  }

  /** Starts the sequence with this index among those of a seed of four words. It is quick enough to call for each row. */
  reseed(seed: readonly number[], index: number): void {
    const low = splitmix(index | 0);
    const high = (index / 2 ** 32) | 0;
    for (let word = 0; word < 4; word++) this.#state[word] = splitmix(((seed[word] as number) ^ low) + high);
    this.#state[3] = (this.#state[3] as number) | 1;
  }

  /** Returns a random uint32. */
  nextUint32(): number {
    const state = this.#state;
    const s0 = state[0]!;
    const s1 = state[1]!;
    const s2 = state[2]! ^ s0;
    const s3 = state[3]! ^ s1;
    state[0] = s0 ^ s3;
    state[1] = s1 ^ s2;
    state[2] = s2 ^ (s1 << 9);
    state[3] = (s3 << 11) | (s3 >>> 21);
    const times5 = imul(s1, 5);
    const result = imul((times5 << 7) | (times5 >>> 25), 9);
    return result >>> 0;
  }

  /** A double in [0, 1) with 53 random bits. */
  nextDouble(): number {
    const high = this.nextUint32() >>> 5;
    const low = this.nextUint32() >>> 6;
    return (high * 67108864 + low) / 9007199254740992;
  }

  /** An integer from 0 to n - 1, each equally likely; 1 <= n <= 2^53. */
  nextInt(n: number): number {
    assert(Number.isSafeInteger(n - 1) && n >= 1, "nextInt takes an integer from 1 to 2^53");
    if (n > 4294967296) return Math.floor(this.nextDouble() * n);
    const unbiased = 4294967296 - (4294967296 % n);
    let drawn = this.nextUint32();
    while (drawn >= unbiased) drawn = this.nextUint32();
    return drawn % n;
  }

  /** A Poisson variate with the given mean. Takes time proportional to `mean`. */
  nextPoisson(mean: number): number {
    assert(mean >= 0 && mean < 1e9, "the mean of a Poisson variate is from 0 to 1e9");
    let events = 0;
    for (let rest = mean; rest > 0; rest -= POISSON_PART_MAX)
      events += this.#poissonPart(Math.min(rest, POISSON_PART_MAX));
    return events;
  }

  #poissonPart(mean: number): number {
    const limit = Math.exp(-mean);
    let product = this.nextDouble();
    let events = 0;
    while (product > limit) {
      product *= this.nextDouble();
      events++;
    }
    return events;
  }
}
