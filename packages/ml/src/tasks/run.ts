import { type RDD, VolleyError } from "volley";
import { postEvent, type RddLike, Run, withRdd } from "volley/extend";
import type { WarningCode } from "volley/internal";

/** The progress of an iterative `fit`. */
export interface IterationReport {
  /** The number of the iteration that has just ended, from 1. */
  readonly iteration: number;
  /** The value of the objective on the training rows. Each learner documents its own. */
  readonly loss: number;
  /** The loss on the validation rows, if boosting has `validationIndicatorCol`. */
  readonly validationLoss?: number;
}

/** The options of `fit`. */
export interface FitOptions {
  /** Cancels the running job, which makes `fit` reject with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
  /** Called on the driver after each iteration. If it returns a promise, training waits for it. */
  readonly onIteration?: ((report: IterationReport) => unknown) | undefined;
}

/** One call of `fit`, `evaluate` or a statistic. */
export type FitRun = Run<IterationReport>;

/** Validates the arguments and calls `body`. However it ends, the RDDs that it persisted are unpersisted. */
export async function startRun<Row, T>(
  name: string,
  rows: RddLike<Row>,
  options: FitOptions,
  body: (run: FitRun, rows: RDD<unknown>) => Promise<T>,
): Promise<T> {
  const run: FitRun = new Run(name, options, { callback: "onIteration" });
  return run.execute(() =>
    withRdd(rows, name, run.action, (rdd) => run.track(rdd.context, "ml", () => body(run, rdd as RDD<unknown>))),
  );
}

/** Reports a condition, which throws if it is an error. */
export function warn(
  { context }: Pick<RDD<unknown>, "context">,
  code: WarningCode,
  name: string,
  problem: string,
): void {
  postEvent(context, { kind: "warning", code, message: `${name}: ${problem}` });
}

export function adviseMoreIterations(rows: Pick<RDD<unknown>, "context">, run: FitRun, maxIter: number): void {
  // With 0, the user has asked for the starting point.
  if (maxIter > 0)
    warn(
      rows,
      "NOT_CONVERGED",
      run.name,
      `it has not converged after maxIter (${maxIter}) iterations; raise maxIter, or tol`,
    );
}

export function noRows(run: FitRun, weightCol?: string): VolleyError {
  const orWeightless = weightCol === undefined ? "" : ` or all weights in the column "${weightCol}" are 0`;
  return new VolleyError("EMPTY_COLLECTION", `${run.name} needs at least one row, but the RDD is empty${orWeightless}`);
}
