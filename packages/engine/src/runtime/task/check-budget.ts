/** Limits how often a slot looks for modified state. A check reads everything, so one of a large table cannot run in every task. */

/** The time that the checks of one subject may take in any case, and their share of the time since its first. */
const FREE_MS = 5;
const TIME_SHARE = 0.02;
const SUBJECTS_MAX = 10_000;

const subjectToBudget = new Map<string, CheckBudget>();

export class CheckBudget {
  readonly #now: () => number;
  readonly #startMs: number;
  #spentMs = 0;

  /** A subject is a value at one place in the code, so the first task of other code is always checked. */
  static of(subject: string, now: () => number): CheckBudget {
    if (subjectToBudget.size >= SUBJECTS_MAX) subjectToBudget.clear();
    const known = subjectToBudget.get(subject);
    const budget = known !== undefined && known.#now === now ? known : new CheckBudget(now);
    subjectToBudget.set(subject, budget);
    return budget;
  }

  private constructor(now: () => number) {
    this.#now = now;
    this.#startMs = now();
  }

  get allowsCheck(): boolean {
    return this.#spentMs <= FREE_MS + TIME_SHARE * (this.#now() - this.#startMs);
  }

  spend<T>(work: () => T): T {
    const startMs = this.#now();
    const result = work();
    this.#spentMs += this.#now() - startMs;
    return result;
  }

  /** Code that has modified its state is checked again, so that repeating an action repeats its warning. */
  renew(): void {
    this.#spentMs = 0;
  }
}
