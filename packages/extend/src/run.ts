import { checkOptions, SIGNAL_RULE } from "@volley/engine/lib/arguments/check-options.js";
import { CallSite, optionsToCallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import type { ActionOptions, ContextOfRdds } from "@volley/engine/rdd/rdd-context.js";
import { runComputation } from "./computation.js";
import { postEvent } from "./post-event.js";
import { releaseRdd, retainRdd } from "./retain.js";
import { userFunctionError } from "./task/user-function-error.js";

/** Describes the options that a `Run` accepts besides `signal`. */
export interface RunSettings {
  /** The name of the option that receives progress reports, such as "onIteration". */
  readonly callback: string;
  /** The names of the other options, which the caller checks. */
  readonly otherOptions?: readonly string[];
}

/**
 * One call of an algorithm that runs several jobs: its cancellation, its progress reports of type `Report`, and the RDDs
 * that it has persisted.
 *
 * @example
 * const run = new Run("center", options, { callback: "onIteration" });
 * return run.execute(() => run.persist(blocks).count(run.action));
 */
export class Run<Report = never> {
  /** The function that the user called, for errors and the web UI. */
  readonly name: string;
  /** The options to pass to every action, whose job and errors then show `name` and the user's line. */
  readonly action: ActionOptions;
  /** The user's progress callback, if there is one. */
  readonly onProgress: ((report: Report) => unknown) | undefined;
  readonly #callbackName: string;
  readonly #persisted = new Set<RDD<unknown>>();
  #isRecorded = false;
  #post: ((metrics: Record<string, number>) => void) | undefined;

  /** Validates the user's options. */
  constructor(name: string, options: ActionOptions, { callback, otherOptions = [] }: RunSettings) {
    const rules = {
      ...Object.fromEntries(otherOptions.map((option) => [option, undefined])),
      signal: SIGNAL_RULE,
      [callback]: [(value: unknown) => typeof value === "function", "a function"] as const,
    };
    checkOptions(options, name, rules);
    this.name = name;
    this.action = options.signal === undefined ? {} : { signal: options.signal };
    optionsToCallSite.set(this.action, new CallSite(name));
    this.onProgress = (options as Record<string, (report: Report) => unknown>)[callback];
    this.#callbackName = callback;
  }

  /**
   * Calls `body`. However it ends, the RDDs that the run has persisted are released.
   *
   * @throws CANCELLED if the signal is aborted
   */
  async execute<T>(body: () => Promise<T>): Promise<T> {
    try {
      this.#throwIfCancelled();
      return await body();
    } finally {
      await Promise.all([...this.#persisted].map((rdd) => this.unpersist(rdd)));
    }
  }

  /** Calls `body` as one entry of the web UI, which charts the numbers in the reports of this run. */
  track<T>(context: ContextOfRdds, library: string, body: () => Promise<T>): Promise<T> {
    this.#post = (metrics) => postEvent(context, { kind: "libraryProgress", library, id: this.name, metrics });
    return runComputation(
      context,
      { library, name: this.name, site: optionsToCallSite.get(this.action) },
      (isRecorded) => {
        this.#isRecorded = isRecorded;
        return body();
      },
    );
  }

  /** Whether the user's callback or the web UI receives reports. If not, a report that costs a job can be skipped. */
  get isObserved(): boolean {
    return this.onProgress !== undefined || this.#isRecorded;
  }

  /** Persists an RDD until the run ends. Partitions that do not fit in memory go to disk. */
  persist<T>(rdd: RDD<T>): RDD<T> {
    retainRdd(rdd, this);
    this.#persisted.add(rdd as RDD<unknown>);
    return rdd;
  }

  /** Releases an RDD before the run ends. */
  unpersist(rdd: RDD<unknown>): Promise<void> {
    this.#persisted.delete(rdd);
    return releaseRdd(rdd, this);
  }

  /**
   * Calls the user's progress callback, and waits for it.
   *
   * @throws USER_FUNCTION_FAILED if the callback throws, and CANCELLED if the signal is aborted
   */
  async report(report: Report): Promise<void> {
    const numbers = Object.entries<unknown>(Object(report)).filter(([, value]) => Number.isFinite(value));
    this.#post?.(Object.fromEntries(numbers) as Record<string, number>);
    try {
      await this.onProgress?.(report);
    } catch (error) {
      throw userFunctionError(this.#callbackName, error);
    }
    this.#throwIfCancelled();
  }

  #throwIfCancelled(): void {
    const { signal } = this.action;
    if (signal?.aborted) throw new VolleyError("CANCELLED", `${this.name} was cancelled`, { cause: signal.reason });
  }
}
