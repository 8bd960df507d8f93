import { Prng } from "@volley/engine/lib/math/prng.js";

/** Seeded choices for a generated test. */
export class Random {
  readonly #prng: Prng;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
  }

  int(below: number): number {
    return this.#prng.nextInt(below);
  }

  /** Returns true with probability 1/`n`. */
  once(n: number): boolean {
    return this.int(n) === 0;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.int(choices.length)] as T;
  }

  list<T>(length: number, make: () => T): T[] {
    return Array.from({ length }, make);
  }
}
