/** The choices of one random program. */

import { Prng } from "@volley/engine/lib/prng.js";

/** Faults need several rare things at once: a program that has a habit does that thing all the time. */
const HABITS = ["brief", "handsOn", "changes", "vectors", "texts", "caches", "narrow", "variables", "aliases"] as const;
type Habit = (typeof HABITS)[number];

/** Most faults have been found by these together. */
const ALIASING: readonly Habit[] = ["brief", "changes", "narrow", "aliases"];

export class Dice {
  /** Some values of the program are not of the shape that its functions expect. */
  readonly isDirty: boolean;
  readonly #habits: readonly Habit[];
  readonly #prng: Prng;
  #names = 0;

  constructor(seed: number) {
    this.#prng = new Prng(seed);
    this.#habits = seed % 3 === 1 && this.oneIn(2) ? ALIASING : HABITS.filter(() => this.below(5) < 2);
    this.isDirty = seed % 3 === 0;
  }

  likes(habit: Habit): boolean {
    return this.#habits.includes(habit) && !this.oneIn(5);
  }

  below(count: number): number {
    return count === 0 ? 0 : this.#prng.nextInt(count);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  pick<const T>(...choices: readonly T[]): T {
    return choices[this.below(choices.length)] as T;
  }

  /** Only the chosen one is made. */
  make<T>(...makers: readonly (() => T)[]): T {
    return this.pick(...makers)();
  }

  name(): string {
    return `n${this.#names++}`;
  }
}
