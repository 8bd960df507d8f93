/** Sorts a small input in one task. A large one is first partitioned into ranges, whose bounds come from a sample. */

import type { SortNode } from "../../logical/nodes.js";
import { type PlanContext, shufflePartitionsFor, sizeOf, withinPartitionLimit } from "../context.js";
import { afterStages, createStage, readStage, store } from "../exchanges.js";
import { type KeySample, type Relation, taskCount } from "../physical.js";
import { inOneTask, isSingle, orderByClause, wrap } from "../relations.js";

const MAX_GATHERED_BYTES = 16 * 2 ** 20;
const SAMPLES_PER_RANGE = 60;
const MIN_SAMPLES_PER_TASK = 20;

export function planSort(node: SortNode, context: PlanContext): Relation {
  const input = context.plan(node.input);
  const clause = orderByClause(node.order);
  const sort = (relation: Relation) => wrap(relation, `Sort${clause}`, (from) => `SELECT * FROM ${from}${clause}`);
  if (isSingle(input)) return sort(input);
  if (input.repeatable) return sort(inOneTask(input));

  const stage = store(input);
  const bytes = sizeOf(stage, context);
  const isSmall = bytes <= withinPartitionLimit(MAX_GATHERED_BYTES, context);
  if (isSmall) return sort(readStage(stage, context, { all: true }));
  return sort(partitionByRange(node, readStage(stage, context), shufflePartitionsFor(bytes, context), context));
}

function partitionByRange(node: SortNode, input: Relation, count: number, context: PlanContext): Relation {
  // The constant last key makes the result a BLOB. For short keys DuckDB would return a BIGINT.
  const keys = [...node.order.map(({ column, direction }) => `${column}, '${direction}'`), "'', 'ASC NULLS LAST'"];
  const sortKey = `create_sort_key(${keys.join(", ")})`;
  const size = Math.max(MIN_SAMPLES_PER_TASK, Math.ceil((SAMPLES_PER_RANGE * count) / taskCount(input)));
  const sampleQuery = (from: string) =>
    `SELECT hex(${sortKey}) AS key, (SELECT greatest(count(*) / ${size}, 1) FROM ${from}) AS weight ` +
    `FROM (SELECT * FROM ${from} USING SAMPLE reservoir(${size} ROWS) REPEATABLE (1))`;
  const sample = createStage(wrap(input, "Sample", sampleQuery, { columns: ["key", "weight"] }), { kind: "sample" });

  const bounds = rangeBounds(context.measurements.get(sample.id)?.samples ?? [], count);
  const keyed = wrap(
    afterStages(input, [sample]),
    undefined,
    (from) => `SELECT *, ${sortKey} AS sort_key FROM ${from}`,
  );
  const partition = binarySearch(bounds, 0, bounds.length);
  const label = `range of${orderByClause(node.order)}`;
  return readStage(createStage(keyed, { kind: "shuffle", partition, count, label }), context);
}

/** Returns up to `count - 1` ascending keys that divide the sampled rows into ranges of similar size. */
function rangeBounds(samples: readonly KeySample[], count: number): string[] {
  const sorted = samples.toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
  const rowsPerRange = sorted.reduce((sum, { weight }) => sum + weight, 0) / count;
  const bounds: string[] = [];
  let rows = 0;
  for (const { key, weight } of sorted) {
    rows += weight;
    const isDue = rows >= rowsPerRange * (bounds.length + 1);
    if (isDue && bounds.length < count - 1 && key !== bounds.at(-1)) bounds.push(key);
  }
  return bounds;
}

/** Returns an expression for the range, from `low` to `high`, that contains `sort_key`. Bounds are inclusive maxima. */
function binarySearch(bounds: readonly string[], low: number, high: number): string {
  if (low === high) return String(low);
  const middle = (low + high) >> 1;
  const below = binarySearch(bounds, low, middle);
  const above = binarySearch(bounds, middle + 1, high);
  return `CASE WHEN sort_key <= unhex('${bounds[middle]}') THEN ${below} ELSE ${above} END`;
}
