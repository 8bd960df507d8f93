/** Counts the attempts and the failed rows of one action's asynchronous operators. */

/** Executors choose the names of operators, so their number needs a limit. */
const OPERATORS_MAX = 10_000;

export class CallTally {
  readonly #warn: (message: string) => void;
  readonly #isDurable: boolean;
  readonly #warnsAtEnd: boolean;
  readonly #idToAttempts = new Map<number, number>();
  /** By operator and partition, so that a retried task replaces its count. */
  readonly #siteToFailures = new Map<string, Map<string, number>>();
  /** The rows that have failed at the start of each task, since a task of the operator last had its first success. */
  readonly #siteToSeries = new Map<string, { total: number; readonly taskToRows: Map<string, number> }>();

  /** With `isDurable`, the action stores its rows for later runs. With `warnsAtEnd`, only `logFailures` warns, where it may throw. */
  constructor(warn: (message: string) => void, isDurable = false, warnsAtEnd = false) {
    this.#warnsAtEnd = warnsAtEnd;
    this.#warn = warn;
    this.#isDurable = isDurable;
  }

  /** Counts an attempt, and returns whether it is within the budget. */
  spend(operatorId: number, maxCalls: number): boolean {
    const attempts = (this.#idToAttempts.get(operatorId) ?? 0) + 1;
    return (
      this.#idToAttempts.size < OPERATORS_MAX && this.#idToAttempts.set(operatorId, attempts) && attempts <= maxCalls
    );
  }

  /** `rows` is the task's count so far, and `error` is its first error. */
  failed(site: string, task: string, rows: number, error: string): void {
    if (!this.#siteToFailures.has(site) && this.#siteToFailures.size < OPERATORS_MAX) {
      this.#siteToFailures.set(site, new Map([[task, rows]]));
      if (this.#warnsAtEnd) return;
      this.#warn(`a call of ${site} failed, and onError replaces its result: ${error.replace(/\p{Cc}/gu, " ")}`);
      if (this.#isDurable)
        this.#warn(
          `durable stores the results of onError like other rows, so a rerun does not repeat the failed calls of ${site}. To repeat only those, use the option memoize, and change the revision of durable`,
        );
    }
    this.#siteToFailures.get(site)?.set(task, rows);
  }

  /** Records that a task's first `rows` rows have failed, or with 0 a success. Returns the sum since the last success. */
  series(site: string, task: string, rows: number): number {
    if (rows === 0) this.#siteToSeries.delete(site);
    if (rows === 0 || this.#siteToSeries.size >= OPERATORS_MAX) return 0;
    const series = this.#siteToSeries.get(site) ?? { total: 0, taskToRows: new Map<string, number>() };
    this.#siteToSeries.set(site, series);
    series.total += rows - (series.taskToRows.get(task) ?? 0);
    series.taskToRows.set(task, rows);
    return series.total;
  }

  /** Logs the counts of a job that has ended. */
  logFailures(): void {
    for (const [site, tasks] of this.#siteToFailures) {
      const rows = [...tasks.values()].reduce((a, b) => a + b, 0);
      this.#warn(`${rows} ${rows === 1 ? "row" : "rows"} of ${site} ended in onError`);
    }
    this.#siteToFailures.clear();
  }
}
