/** Results that are available before all partitions have finished, for Spark's approximate actions. */

import type { Sink } from "../compiler/operator.js";
import { rejectSurplusArguments } from "../lib/arguments/argument-count.js";
import { assert } from "../lib/assert.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import { INT32_MAX } from "../lib/math/int32.js";
import { requireActionOptions, requireNumber } from "./arguments.js";
import type { RddBase } from "./rdd-base.js";
import type { ActionOptions } from "./rdd-context.js";

/** The longest delay that a timer supports, about 24 days. */
const TIMEOUT_MAX_MS = INT32_MAX;

/**
 * The result of an approximate action at the time it finished or timed out.
 *
 * @see Spark's PartialResult
 */
export class PartialResult<R> {
  /** The result, which is an estimate unless `isFinal` is true. */
  readonly value: R;
  /** Whether all partitions had finished. */
  readonly isFinal: boolean;
  readonly #final: Promise<R>;

  /** @internal Created by the approximate actions. */
  constructor(value: R, isFinal: boolean, final: Promise<R>) {
    this.value = value;
    this.isFinal = isFinal;
    this.#final = final;
  }

  /** Resolves with the final result once all partitions have finished. Rejects if the job fails. */
  async final(): Promise<R> {
    return this.#final;
  }
}

export function requireApproximation(
  method: string,
  timeoutMs: number,
  confidence: number,
  options: ActionOptions | undefined,
): void {
  requireNumber(timeoutMs, method, "timeoutMs", 0, TIMEOUT_MAX_MS);
  requireNumber(confidence, method, "confidence", 0, 1);
  requireActionOptions(options, method);
}

interface Approximation<R> {
  readonly sink: Sink;
  readonly site: CallSite;
  readonly timeoutMs: number;
  readonly options: ActionOptions | undefined;
  /** Merges the result rows of one partition. */
  readonly merge: (rows: readonly unknown[]) => void;
  /** Estimates the result when the fraction `done` (0 to 1) of the partitions has been merged. */
  readonly estimate: (done: number) => R;
}

/** Runs a job and resolves when it finishes or times out, whichever comes first. The job continues after a timeout. */
export function approximate<R>(
  { services, node }: RddBase,
  approximation: Approximation<R>,
): Promise<PartialResult<R>> {
  const { sink, site, timeoutMs, options, merge, estimate } = approximation;
  let total = 0;
  let merged = 0;
  const partitions = (numPartitions: number) => {
    total = numPartitions;
    return Array.from({ length: numPartitions }, (_, index) => index);
  };
  const job = services.jobs.runJobEach({ node, sink, site, options, partitions }, (_, rows) => {
    merged++;
    merge(rows);
  });
  const final = job.then(() => {
    assert(merged === total, "a finished job has reported each partition's result exactly once");
    return estimate(1);
  });
  return new Promise((resolve, reject) => {
    const stop = services.after(timeoutMs, () => {
      // The job may still fail. Avoid an unhandled rejection; callers see the error through `final()`.
      final.catch(() => undefined);
      resolve(new PartialResult(estimate(total === 0 ? 0 : Math.min(merged / total, 1)), false, final));
    });
    final.then(
      (value) => {
        stop();
        resolve(new PartialResult(value, true, final));
      },
      (error: unknown) => {
        stop();
        reject(error);
      },
    );
  });
}

rejectSurplusArguments(PartialResult);
