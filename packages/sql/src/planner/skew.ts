/**
 * The `skewJoin` optimization, after Spark's adaptive execution. A partition that is much larger than the others is read
 * by several tasks, each of which takes the rows of some map tasks. A join repeats its other side for each of them.
 *
 * Precondition: the join could broadcast that other side, so each row of the split side is joined on its own. Both sides
 * are stored, so every task sees the same rows.
 */

import type { ShuffleSlice } from "volley/internal";
import { type PlannerInput, withinPartitionLimit } from "./context.js";
import type { ExchangeInput, Measurement, Relation } from "./physical.js";

/** A partition is skewed if it has this many times the bytes of an average one. */
const SKEW_FACTOR = 1.5;
/** Further tasks would cost more than they save for a smaller partition. */
const SKEWED_BYTES_MIN = 4 * 2 ** 20;

/** Returns the input of a relation that only reads the partitions of a stage. */
export function storedInput({ fragments }: Relation): ExchangeInput | undefined {
  const [fragment, other] = fragments;
  const input = fragment?.inputs[0];
  if (other !== undefined || input?.kind !== "exchange" || input.all || input.slices !== undefined) return undefined;
  return fragment!.sql === `SELECT * FROM ${input.name}` && fragment!.firstPartition === undefined ? input : undefined;
}

/** Returns the measurement of a relation that only reads a shuffle that has finished. */
export function shuffleMeasurement(relation: Relation, { measurements }: PlannerInput): Measurement | undefined {
  const stage = storedInput(relation)?.stage;
  return stage?.output.kind === "shuffle" ? measurements.get(stage.id) : undefined;
}

/** Returns the estimated number of rows that each map task has written to a partition. */
export function rowsByMapTask({ tasks = [], partitionBytes = [] }: Measurement, partition: number): number[] {
  return Array.from(tasks, (task) => {
    if (task === undefined) return 0;
    const known = task.largest.find(([index]) => index === partition);
    const otherRows = task.largest.reduce((rest, [, rows]) => rest - rows, task.rows);
    return known?.[1] ?? otherRows / Math.max(1, partitionBytes.length - task.largest.length);
  });
}

/** Returns the slices of about `meanBytes` that make up a partition. It has only one unless it is skewed. */
export function slicesOf(
  measurement: Measurement | undefined,
  partition: number,
  meanBytes: number,
  context: PlannerInput,
): ShuffleSlice[] {
  const bytes = measurement?.partitionBytes?.[partition] ?? 0;
  const limit = Math.max(SKEW_FACTOR * meanBytes, withinPartitionLimit(SKEWED_BYTES_MIN, context));
  if (context.settings.splitsSkew !== true || bytes <= limit) return [{ partition }];
  const weights = rowsByMapTask(measurement!, partition);
  const target = weights.reduce((sum, rows) => sum + rows, 0) / Math.ceil(bytes / meanBytes);
  const slices: ShuffleSlice[] = [];
  let from = 0;
  let rows = 0;
  for (const [task, weight] of weights.entries()) {
    if (rows > 0 && weight > 0 && rows + weight / 2 > target) {
      slices.push({ partition, mapRange: [from, task] });
      from = task;
      rows = 0;
    }
    rows += weight;
  }
  return from === 0 ? [{ partition }] : [...slices, { partition, mapRange: [from, weights.length] }];
}

/** Returns a relation whose task i reads slice i of the stage that `relation` reads. */
export function readSlices(relation: Relation, slices: readonly ShuffleSlice[], step?: string): Relation {
  const inputs = [{ ...storedInput(relation)!, slices }];
  const fragment = { ...relation.fragments[0]!, inputs, tasks: slices.length, steps: step === undefined ? [] : [step] };
  return { ...relation, fragments: [fragment], hashedBy: undefined, repeatable: false };
}

/** Splits the skewed partitions of a shuffle whose reader does not need equal keys to be in one task. */
export function splitSkewed(relation: Relation, context: PlannerInput): Relation {
  const measurement = shuffleMeasurement(relation, context);
  const sizes = measurement?.partitionBytes ?? [];
  const slices = sizes.flatMap((_, index) => slicesOf(measurement, index, measurement!.bytes / sizes.length, context));
  return slices.length === sizes.length ? relation : readSlices(relation, slices);
}
