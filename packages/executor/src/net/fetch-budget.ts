/** Limits the bytes in flight of the blocks that other executors push to this one. */
export class FetchBudget {
  readonly #bytesMax: number;
  #bytes = 0;
  #waiting: (() => void)[] = [];

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  #fits(bytes: number): boolean {
    return this.#bytes + bytes <= this.#bytesMax;
  }

  release(bytes: number): void {
    this.#bytes -= bytes;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const wake of waiting) wake();
  }

  /** Reserves `bytes` once they fit or nothing else is in flight, so that an oversized block still makes progress. */
  async reserveWhenAvailable(bytes: number): Promise<void> {
    while (this.#bytes > 0 && !this.#fits(bytes)) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#bytes += bytes;
  }
}
