/**
 * Chooses the seeds of every generated test. The environment variable `SEEDS`, such as `7` or `1-300`, replaces the few
 * seeds that a test runs by itself. The stress suites and the nightly workflow set it.
 */

const PROGRESS_INTERVAL_MS = 30_000;

export function hasChosenSeeds(): boolean {
  return Boolean(process.env["SEEDS"]);
}

/** Returns the consecutive seeds that `SEEDS` names, or those of `fallback` if it is not set. */
export function chooseSeeds(fallback: string): [number, ...number[]] {
  const text = process.env["SEEDS"] || fallback;
  const match = /^(\d+)(?:-(\d+))?$/.exec(text);
  const first = Number(match?.[1]);
  const last = Number(match?.[2] ?? first);
  // An empty list would let a misspelled range pass without testing anything.
  if (!(first <= last)) throw new Error(`SEEDS must be a number or a range such as 1-300, but it is "${text}".`);
  return [first, ...Array.from({ length: last - first }, (_, index) => first + 1 + index)];
}

/** Returns the sentence that tells how to run `command` with one seed. */
export function howToRepeat(seed: number | string, command: string): string {
  return `Repeat it with: SEEDS=${seed} ${command}`;
}

/** Prints the progress of a long run, and the command that repeats each failure. */
export class SeedProgress {
  readonly #numSeeds: number;
  readonly #command: string;
  readonly #startedAt = performance.now();
  #printedAt = this.#startedAt;
  #numDone = 0;
  #numFailed = 0;

  /** `command` runs the test, as in `npm run stress sim`. */
  constructor(seeds: readonly number[], command: string) {
    this.#numSeeds = seeds.length;
    this.#command = command;
  }

  /** Records that a seed has ended. `options` are added to the command that repeats it. */
  finish(seed: number, hasPassed: boolean, options = ""): void {
    this.#numDone++;
    if (!hasPassed) {
      this.#numFailed++;
      print(`Seed ${seed} failed. ${howToRepeat(seed, `${this.#command} ${options}`.trim())}`);
    }
    const now = performance.now();
    if (now - this.#printedAt < PROGRESS_INTERVAL_MS) return;
    this.#printedAt = now;
    const seconds = Math.round((now - this.#startedAt) / 1000);
    print(`${this.#command}: ${this.#numDone} of ${this.#numSeeds} seeds in ${seconds} s, ${this.#numFailed} failed`);
  }
}

/** Vitest holds back the console's output of tests that pass. */
function print(line: string): void {
  process.stderr.write(`${line}\n`);
}
