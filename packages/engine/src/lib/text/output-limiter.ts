/** Limits the rate at which the output of tasks is passed on, with a token bucket. Sizes are in UTF-16 code units. */

/** Each write costs a message, so many tiny writes must not be free. */
const WRITE_COST_MIN = 32;
/** An empty bucket is full again after this time. */
const REFILL_MS = 8_000;
const NOTICE = "(tasks print too much, so some of their output is only in the log of their executor)\n";

export class OutputLimiter {
  readonly #burst: number;
  #available: number;
  #updatedAt = 0;
  #isDropping = false;

  /** Passes `burst` characters at once, and an eighth of that per second from then on. */
  constructor(burst: number) {
    this.#burst = burst;
    this.#available = burst;
  }

  /** Returns what may be passed on: the text, its start followed by a notice, or "" while output is being dropped. */
  take(text: string, nowMs: number): string {
    this.#available = Math.min(this.#burst, this.#available + ((nowMs - this.#updatedAt) * this.#burst) / REFILL_MS);
    this.#updatedAt = nowMs;
    // Resuming at once would alternate between single lines and notices.
    if (this.#isDropping && this.#available < this.#burst / 4) return "";
    const cost = Math.max(text.length, WRITE_COST_MIN);
    this.#isDropping = cost > this.#available;
    const start = this.#isDropping ? text.slice(0, this.#available) : text;
    this.#available = Math.max(0, this.#available - cost);
    if (!this.#isDropping) return text;
    return start === "" || start.endsWith("\n") ? start + NOTICE : `${start}\n${NOTICE}`;
  }
}
