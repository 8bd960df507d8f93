/** A randomized timeout, which makes it unlikely that two nodes start an election at the same time. */
export class ElectionTimer {
  readonly #minimumTicks: number;
  readonly #random: () => number;
  #elapsed = 0;
  #timeout = 0;

  constructor(minimumTicks: number, random: () => number) {
    this.#minimumTicks = minimumTicks;
    this.#random = random;
    this.reset();
  }

  /** Whether the timer was reset too recently for any node's timeout to have expired since. */
  get isFresh(): boolean {
    return this.#elapsed < this.#minimumTicks;
  }

  reset(): void {
    this.#elapsed = 0;
    this.#timeout = this.#minimumTicks + Math.floor(this.#random() * this.#minimumTicks);
  }

  /** Returns whether the timeout has expired. */
  tick(): boolean {
    return ++this.#elapsed >= this.#timeout;
  }
}
