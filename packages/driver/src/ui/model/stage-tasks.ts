import { CallTree } from "@volley/engine/lib/call-tree.js";
import { type Bar, METRICS, type Task, type TaskDetails } from "../page-data.js";
import { mergeBars } from "./timeline.js";

const BARS_TARGET = 500;
const SAMPLE_MAX = 1_000;
const LISTED_MAX = 10;
const MEASURES = ["runMs", ...METRICS] as const;

/** A summary of a stage's finished attempts, whose size does not depend on their number. */
export class StageTasks {
  readonly profile = new CallTree();
  #bars: Bar[] = [];
  #mergeAt = 2 * BARS_TARGET;
  /** Every `#stride`-th successful attempt. The stride doubles whenever the sample is full. */
  #sample: Task[] = [];
  #stride = 1;
  #successes = 0;
  /** Exact, because a sample is likely to miss the one task of a skewed partition. */
  readonly #ranges = MEASURES.map((name) => ({ name, min: Number.POSITIVE_INFINITY, max: 0 }));
  readonly #slowest: Task[] = [];
  readonly #failures: Task[] = [];

  get bars(): readonly Bar[] {
    return this.#bars;
  }

  add(task: Task, bar: Bar): void {
    if (this.#bars.push(bar) >= this.#mergeAt) {
      this.#bars = mergeBars(this.#bars, BARS_TARGET);
      this.#mergeAt = this.#bars.length + 2 * BARS_TARGET;
    }
    if (bar.state === "succeeded") this.#addSuccess(task);
    else if (bar.state === "failed" && this.#failures.push(task) > LISTED_MAX) this.#failures.shift();
  }

  #addSuccess(task: Task): void {
    for (const range of this.#ranges) {
      range.min = Math.min(range.min, task[range.name]);
      range.max = Math.max(range.max, task[range.name]);
    }
    if (task.runMs > (this.#slowest[LISTED_MAX - 1]?.runMs ?? -1)) {
      this.#slowest.push(task);
      this.#slowest.sort((a, b) => b.runMs - a.runMs).splice(LISTED_MAX);
    }
    if (this.#successes++ % this.#stride !== 0 || this.#sample.push(task) <= SAMPLE_MAX) return;
    this.#sample = this.#sample.filter((_, index) => index % 2 === 0);
    this.#stride *= 2;
  }

  statistics(): Omit<TaskDetails, "bars"> {
    const entries = this.#ranges.map(({ name, min, max }) => {
      const values = this.#sample.map((task) => task[name]).sort((a, b) => a - b);
      return [name, [min, ...[0.25, 0.5, 0.75].map((share) => values[Math.round(share * (values.length - 1))]), max]];
    });
    const quartiles = this.#successes === 0 ? undefined : Object.fromEntries(entries);
    return { quartiles, slowest: this.#slowest, failures: this.#failures, profile: this.profile.nodes };
  }
}
