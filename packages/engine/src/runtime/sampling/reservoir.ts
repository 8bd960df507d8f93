import type { Prng } from "../../lib/math/prng.js";

/**
 * A uniform sample of at most `size` items from a stream of unknown length. Uses Li's algorithm L, which draws the
 * number of items to skip.
 */
export class Reservoir {
  readonly items: unknown[] = [];
  seen = 0;
  readonly #size: number;
  readonly #random: Prng;
  /** The 1-based position of the next item to sample. */
  #next: number;
  /** The probability that an item is sampled. */
  #chance = 1;

  constructor(size: number, random: Prng) {
    this.#size = size;
    this.#next = size > 0 ? 1 : Number.POSITIVE_INFINITY;
    this.#random = random;
  }

  add(item: unknown): void {
    if (++this.seen >= this.#next) this.#take(item);
  }

  #take(item: unknown): void {
    const random = this.#random;
    if (this.items.length === this.#size) this.items[Math.floor(random.nextDouble() * this.#size)] = item;
    else if (this.items.push(item) < this.#size) return;
    this.#chance *= (1 - random.nextDouble()) ** (1 / this.#size);
    this.#next = this.seen + 1 + Math.floor(Math.log1p(-random.nextDouble()) / Math.log1p(-this.#chance));
  }
}
