/** Lets a library read rows twice, to infer their types and to use them, without repeating calls that cost time or money. */

import { factsOf } from "@volley/engine/compiler/operator-registry.js";
import { CallSite } from "@volley/engine/lib/call-sites/call-site.js";
import { take } from "@volley/engine/operators/actions/take.js";
import { keptCalls } from "@volley/engine/operators/narrow/kept-calls.js";
import { recomputedFunctions } from "@volley/engine/plan/keeping-rules.js";
import type { RDD } from "@volley/engine/rdd/rdd.js";
import { baseOf, derive } from "@volley/engine/rdd/rdd-base.js";
import { isStored } from "./merge-small-partitions.js";

export interface KeepableRows<T> {
  /** The same rows. Both inference and the later jobs must read this RDD. */
  readonly rdd: RDD<T>;
  /** Whether computing the rows calls an asynchronous function. */
  readonly hasCalls: boolean;
  /**
   * Runs the jobs of inference, which keep the partitions that were costly. Such a partition is computed to its end, so
   * each job should read at least `width` partitions, or slots would be idle meanwhile.
   */
  keep<R>(infer: (width: number) => Promise<R>): Promise<R>;
  /** Returns the first rows in the same way. Accumulators do not count them. */
  take(count: number, signal: AbortSignal | undefined): Promise<T[]>;
  /** Frees the rows. Call it when the action ends. */
  release(): void;
}

/** @example const { rdd, keep, release } = keepableRows(labels, "save") */
export function keepableRows<T>(rows: RDD<T>, method: string): KeepableRows<T> {
  const { services, node: root } = baseOf(rows);
  const functions = recomputedFunctions(root, (node) => isStored(services.lineage, node)).filter(
    (node) => factsOf(node).cost !== "asyncBatches",
  );
  const rdd: RDD<T> = functions.length === 0 ? rows : derive(rows, new CallSite(method), keptCalls);
  const { node } = baseOf(rdd);
  const keeping = rdd === rows ? undefined : services.lineage.keepInputOf(node);
  const keep: KeepableRows<T>["keep"] = (infer) => keeping?.fill(() => infer(services.defaultParallelism)) ?? infer(1);
  return {
    rdd,
    hasCalls: functions.some((node) => factsOf(node).cost === "asyncCalls"),
    keep,
    take: (count, signal) => {
      const site = new CallSite("take");
      return keep((width) => firstRows(rdd, count, width, site, signal));
    },
    release: () => keeping?.release(),
  };
}

/** Each round reads this many times more partitions than the one before. */
const SCALE_UP_FACTOR = 4;

async function firstRows<T>(
  rdd: RDD<T>,
  count: number,
  width: number,
  site: CallSite,
  signal: AbortSignal | undefined,
) {
  const { services, node } = baseOf(rdd);
  const request = { node, site, sink: { ...take(count), isUncounted: true }, options: { signal }, action: {} };
  let rows: T[] = [];
  let total = 1;
  for (let start = 0, end = width; start < total && rows.length < count; start = end, end *= SCALE_UP_FACTOR) {
    const partitions = (numPartitions: number) => {
      total = numPartitions;
      return Array.from({ length: Math.min(end, total) - start }, (_, index) => start + index);
    };
    rows = [rows, ...(await services.jobs.runJob({ ...request, partitions }))].flat() as T[];
  }
  return rows.slice(0, count);
}
