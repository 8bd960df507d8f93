import murmurhash from "murmurhash";
import { xoroshiro128plusFromState } from "pure-rand/generator/xoroshiro128plus";

/** Returns a uniform number in [0, 1). */
export type Random = () => number;

/**
 * Returns a generator that is determined by its keys. Tasks derive their generators from the user's seed and the
 * identity of the data, so a retry draws the same numbers.
 */
export function createRandom(...keys: readonly (string | number | bigint)[]): Random {
  const bytes = Buffer.from(JSON.stringify(keys.map((key) => (typeof key === "bigint" ? `${key}n` : key))));
  const generator = xoroshiro128plusFromState([1, 2, 3, 4].map((word) => murmurhash.v3(bytes, word) | 0));
  return () => (generator.next() >>> 0) / 2 ** 32;
}

/** Draws from the standard normal distribution, with the Box-Muller transform. */
export function drawGaussian(random: Random): number {
  return Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
}

/** Returns a function that draws from a Poisson distribution with a small mean, by inversion. */
export function poissonSampler(random: Random, mean: number): () => number {
  const probabilityOfZero = Math.exp(-mean);
  return () => {
    let count = 0;
    let probability = probabilityOfZero;
    for (let rest = random() - probability; rest > 0; rest -= probability) probability *= mean / ++count;
    return count;
  };
}

/** Draws `count` different integers below `limit` with Floyd's algorithm, and returns them in ascending order. */
export function drawSubset(random: Random, count: number, limit: number): Int32Array {
  const chosen = new Set<number>();
  for (let last = limit - count; last < limit; last++) {
    const candidate = Math.floor(random() * (last + 1));
    chosen.add(chosen.has(candidate) ? last : candidate);
  }
  return Int32Array.from(chosen).sort();
}
