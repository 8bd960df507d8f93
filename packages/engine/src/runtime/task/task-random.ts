/**
 * `Math.random` inside a task. Its sequence depends on the application's seed and on the partition that is being
 * computed, so a retry produces the same rows while another application produces different ones. In a run of row
 * operators, each row has a sequence of its own, so that it does not matter which slot computes the row.
 */

// biome-ignore lint/correctness/noNodejsModules: the language has no other way to follow a call through its awaits
import { AsyncLocalStorage } from "node:async_hooks";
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
let hasDrawn = false;
/** The row whose synchronous function is running, and that of each asynchronous call. */
let activeRow: RowRandom | undefined;
const rowOfCall = new AsyncLocalStorage<RowRandom>();

/** The random numbers of the current row of a run. A row that draws none costs nothing. */
export class RowRandom {
  /** The index of the current row in its partition. */
  position: number;
  readonly #seed: readonly number[];
  #generator: Prng | undefined;
  #seededAt = -1;

  constructor(seed: readonly number[], firstPosition: number) {
    this.#seed = seed;
    this.position = firstPosition - 1;
  }

  enter(): void {
    activeRow = this;
  }

  leave(): void {
    activeRow = undefined;
  }

  call(f: (row: never) => unknown, row: unknown): unknown {
    this.enter();
    const result = f(row as never);
    this.leave();
    return result;
  }

  /** Gives an asynchronous call the numbers of its row. They differ from those that later operators draw for that row. */
  callAsync<T>(position: number, call: () => T): T {
    return rowOfCall.run(new RowRandom(this.#seed.toReversed(), position + 1), call);
  }

  nextDouble(): number {
    this.#generator ??= new Prng(0);
    if (this.#seededAt !== this.position) this.#generator.reseed(this.#seed, this.position);
    this.#seededAt = this.position;
    return this.#generator.nextDouble();
  }
}

/** Returns the seed of a run that starts now. */
export function nextRunSeed(): number[] {
  return Array.from({ length: 4 }, () => (generator?.nextUint32() ?? 0) | 0);
}

/** One function for all tasks, because libraries keep the `Math.random` that they find when they are loaded. */
const random = (): number => {
  const seeded = activeRow ?? rowOfCall.getStore() ?? generator;
  if (seeded === undefined) return nativeRandom();
  hasDrawn = true;
  return seeded.nextDouble();
};

/** Whether the latest task of this thread has drawn a number that depends on the seed. */
export function hasDrawnRandom(): boolean {
  return hasDrawn;
}

/** Replaces `Math.random`, which stays unseeded until `seedRandom` is called. Returns a function that undoes both. */
export function replaceMathRandom(): () => void {
  const previous = Math.random;
  Math.random = random;
  hasDrawn = false;
  return () => {
    Math.random = previous;
    generator = undefined;
    activeRow = undefined;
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
