import type { VolleyContext } from "volley";
import type { DataSet } from "./data-set.ts";
import type { PartTimer } from "./part-timer.ts";

/**
 * A result that must be the same for every engine. Workloads round floating-point sums, because engines add in
 * different orders.
 */
export type Answer = string;

/** The inputs to one run of a workload. */
export interface Bench {
  /** A multiplier for data sizes. At 1, the sizes are those in the results table. */
  readonly scale: number;
  /** Returns the path of a generated file for this run's scale. */
  file(dataSet: DataSet): string;
  /** Times a part of the run and returns the job's result. A run with no timed parts is timed as a whole. */
  readonly time: PartTimer["time"];
}

export interface VolleyBench extends Bench {
  readonly vc: VolleyContext;
  /** The partitions of the sources of W2 to W7. The default of two is what the other engines use. */
  readonly partitions?: number;
}

/** The maximum ratio of Volley's time to Spark's (Scala, local[2]), either overall or per part. */
export type Goal = number | Readonly<Record<string, number>>;

/**
 * A workload, implemented in idiomatic Volley and in well-written plain Node. The Spark version has the same name in
 * `bench/peers/Workloads.scala`.
 */
export interface Workload {
  /** The id in the results table, such as `w4`. */
  readonly id: string;
  readonly name: string;
  readonly title: string;
  readonly goal: Goal;
  /** Input files, which are generated before timing starts. */
  readonly dataSets?: readonly DataSet[];
  /** The memory limit for Volley's executors and Spark's heap, in MiB. It does not apply to Node's heap. */
  readonly memoryMiB?: number;
  /** Plain JavaScript scripts. If set, the whole process is timed from start to exit, and no parts are timed. */
  readonly process?: { readonly volley: string; readonly node: string };
  volley(bench: VolleyBench): Promise<Answer>;
  node?(bench: Bench): Answer | Promise<Answer>;
  /** A hand-optimized Node version that uses typed arrays, custom hash tables and raw bytes. */
  tuned?(bench: Bench): Answer | Promise<Answer>;
}

/** Rounds a sum or score to nine significant digits. */
export function rounded(value: number): Answer {
  return value.toPrecision(9);
}

/** Scales a size and rounds it to a multiple of 1000, as the Spark version does. */
export function sized(size: number, scale: number): number {
  return Math.max(1, Math.round((size * scale) / 1000)) * 1000;
}
