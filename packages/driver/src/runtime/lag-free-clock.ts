/**
 * The scheduler's clock: monotonic milliseconds, excluding time during which the event loop was blocked. The driver
 * shares its event loop with the user's script. If the script blocks it or pauses in a debugger, heartbeats wait unread
 * in their sockets, and executors must not be declared lost because of that.
 *
 * The driver reads the clock at least once every TICK_MS. The clock advances by at most `stepMaxMs` between two
 * readings, and any excess counts as lag.
 */
export class LagFreeClock {
  readonly #read: () => number;
  readonly #stepMaxMs: number;
  #lastRead: number;
  #now = 0;
  #lagMs = 0;

  /** `read` returns monotonic milliseconds. */
  constructor(read: () => number, stepMaxMs: number) {
    this.#read = read;
    this.#stepMaxMs = stepMaxMs;
    this.#lastRead = read();
  }

  now(): number {
    const read = this.#read();
    const passed = read - this.#lastRead;
    // Never go backwards, even if the time source does.
    const counted = Math.max(0, Math.min(passed, this.#stepMaxMs));
    this.#lastRead = read;
    this.#now += counted;
    this.#lagMs += passed - counted;
    return this.#now;
  }

  /** The total milliseconds excluded so far. */
  get lagMs(): number {
    return this.#lagMs;
  }
}
