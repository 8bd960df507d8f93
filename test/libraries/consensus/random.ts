import { Prng } from "../../../packages/engine/src/lib/math/prng.ts";

/** Seeded random choices. */
export class Random {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  /** Returns a number in [0, 1). */
  next(): number {
    return this.#prng.nextDouble();
  }

  pick<T>(items: readonly T[]): T {
    return items[this.#prng.nextInt(items.length)]!;
  }
}
