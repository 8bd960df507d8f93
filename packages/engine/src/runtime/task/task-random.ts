/**
 * `Math.random` inside a task. Its sequence depends on the application's seed and on the partition that is being
 * computed, so a retry produces the same rows while another application produces different ones.
 */

import { Prng } from "../../lib/math/prng.js";

/** What a sequence belongs to. Each kind numbers its members separately. */
const STREAM_KINDS = { stage: 0, shuffle: 1, cachedRdd: 2, countedInput: 3 } as const;

interface RandomStream {
  readonly kind: keyof typeof STREAM_KINDS;
  readonly id: number;
  readonly partition: number;
  /** The version of a cached RDD, so that it draws new numbers after `unpersist`. */
  readonly version?: number | undefined;
}

const nativeRandom = Math.random;
let applicationSeed = 0;
let generator: Prng | undefined;

/** One function for all tasks, because libraries keep the `Math.random` that they find when they are loaded. */
const random = (): number => (generator === undefined ? nativeRandom() : generator.nextDouble());

/** Replaces `Math.random`, which stays unseeded until `seedRandom` is called. Returns a function that undoes both. */
export function replaceMathRandom(): () => void {
  const previous = Math.random;
  Math.random = random;
  return () => {
    Math.random = previous;
    generator = undefined;
  };
}

/** Starts the sequence of a task. */
export function seedRandom(seed: number, stream: RandomStream): void {
  applicationSeed = seed;
  generator = generatorOf(stream);
}

/** Switches to another sequence, and returns the one that was in use. */
export function useGenerator(next: Prng | undefined): Prng | undefined {
  const previous = generator;
  generator = next;
  return previous;
}

export function generatorOf({ kind, id, partition, version = 0 }: RandomStream): Prng {
  return Prng.fromParts(applicationSeed, STREAM_KINDS[kind], id, partition, ...(version > 0 ? [version] : []));
}
