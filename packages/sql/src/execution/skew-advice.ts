/** Names the key that makes one task of a query much larger than the others, where the planner cannot split it. */

import type { PlannerInput } from "../planner/context.js";
import { readStage } from "../planner/exchanges.js";
import type { ExchangeInput, KeySample, Relation } from "../planner/physical.js";
import { wrap } from "../planner/relations.js";
import { readSlices, rowsByMapTask } from "../planner/skew.js";

/** The limits are those of the same advice for RDDs. */
const SKEW_ROWS_MIN = 10_000;
const SKEW_FACTOR = 3;
const SKEW_SHARE = 0.6;
const KEY_LENGTH_MAX = 100;

/**
 * Returns the advice for an input of a stage that is about to run, if it has a skewed key. `sample` runs a relation that
 * has the columns of a `KeySample`. It reads only the rows that one map task has written to the largest partition.
 */
export async function skewAdvice(
  { stage, all, slices }: ExchangeInput,
  context: PlannerInput,
  sample: (relation: Relation) => Promise<KeySample[]>,
): Promise<((label: (columns: string) => string) => string) | undefined> {
  const { output } = stage;
  const measurement = context.measurements.get(stage.id);
  // Partial aggregates have at most one row per key and task.
  if (all || output.kind !== "shuffle" || output.keys === undefined || stage.states !== undefined) return undefined;
  const { partitionBytes = [], bytes, rows = 0 } = measurement!;
  const partition = indexOfMax(partitionBytes);
  const isSkewed = (share: number) =>
    share * rows >= SKEW_ROWS_MIN && share >= Math.min(SKEW_SHARE, SKEW_FACTOR / output.count);
  const isSplit = slices?.some((slice) => slice.partition === partition && slice.mapRange !== undefined) === true;
  const partitionShare = partitionBytes[partition]! / bytes;
  if (output.count < 2 || isSplit || !isSkewed(partitionShare)) return undefined;

  const task = indexOfMax(rowsByMapTask(measurement!, partition));
  const part = readSlices(readStage(stage, context), [{ partition, mapRange: [task, task + 1] }]);
  const keys = output.keys.join(", ");
  const text = output.keys.map((key) => `coalesce(CAST(${key} AS VARCHAR), 'NULL')`).join(" || ', ' || ");
  const query = (from: string) =>
    `SELECT left(${text}, ${KEY_LENGTH_MAX}) AS key, CAST(count(*) / sum(count(*)) OVER () AS DOUBLE) AS weight ` +
    `FROM ${from} GROUP BY ${keys} ORDER BY 2 DESC LIMIT 1`;
  const [top] = await sample(wrap(part, undefined, query, { columns: ["key", "weight"] }));
  const share = (top?.weight ?? 0) * partitionShare;
  if (top === undefined || !isSkewed(share)) return undefined;
  return (label) =>
    `The key ${label(keys)} = ${top.key} has about ${Math.round(share * 100)}% of ${rows.toLocaleString("en-US")} shuffled rows, ` +
    `and one of ${output.count} tasks must process them all. More partitions cannot help. Filter the key out, ` +
    "handle its rows in a query of their own, or add a column to the key.";
}

function indexOfMax(numbers: readonly number[]): number {
  return numbers.reduce((best, number, index) => (number > numbers[best]! ? index : best), 0);
}
