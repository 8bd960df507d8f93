/** Each task keeps its first `limit + offset` rows, and one task applies the limit to those. With an order, a top-k. */

import type { LimitNode } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { gather, gatherForFallback, gatherStage, readStage, store } from "../exchanges.js";
import { type Fragment, type Relation, taskCount } from "../physical.js";
import { combine, inOneTask, isSingle, onlyFragment, orderByClause, wrap } from "../relations.js";

const ASSUMED_BYTES_PER_VALUE = 16;
/** The factor by which each batch multiplies the number of partitions read, as in `RDD.take`. */
const BATCH_GROWTH = 4;

export function planLimit(node: LimitNode, context: PlanContext): Relation {
  const { limit, offset, order } = node;
  const input = context.plan(node.input);
  // `OFFSET 0` keeps the later operators from changing the tasks of its input. See isolate-draws.ts.
  if (limit === undefined && offset === 0) return readStage(store(input), context, { hashedBy: input.hashedBy });
  const apply = (relation: Relation, clause: string, rows: number) => {
    const clauses = `${orderByClause(order)} ${clause}`;
    const step = `${order.length === 0 ? "Limit" : "TopK"}${clauses}`;
    const estimatedBytes = Math.min(relation.estimatedBytes, rows * relation.columns.length * ASSUMED_BYTES_PER_VALUE);
    return wrap(relation, step, (from) => `SELECT * FROM ${from}${clauses}`, { estimatedBytes, table: undefined });
  };

  if (limit === undefined) {
    const gathered = gatherForFallback(input, "an offset without a limit", context);
    return apply(gathered, `OFFSET ${offset}`, Number.MAX_SAFE_INTEGER);
  }
  const clause = `LIMIT ${limit} OFFSET ${offset}`;
  if (isSingle(input)) return apply(input, clause, limit);
  if (input.repeatable) return apply(inOneTask(input), clause, limit);
  const limited = apply(input, `LIMIT ${limit + offset}`, limit + offset);
  return apply(
    order.length === 0 ? gatherFirst(limited, limit + offset, context) : gather(limited, context),
    clause,
    limit,
  );
}

/** Runs the tasks in growing batches, each a stage of its own, until they have returned `rows` rows. */
function gatherFirst(input: Relation, rows: number, context: PlanContext): Relation {
  const total = taskCount(input);
  const batches: Relation[] = [];
  for (let start = 0, found = 0; start < total;) {
    const end = Math.min(total, start === 0 ? 1 : Math.max(start * BATCH_GROWTH, start + context.settings.slots));
    const step = `Partitions ${start + 1} to ${end} of ${total}, and more only if the limit needs them`;
    const batch = { ...input, fragments: sliceTasks(input.fragments, start, end) };
    const stage = gatherStage(wrap(batch, step, (from) => `SELECT * FROM ${from}`));
    batches.push(readStage(stage, context, { all: true }));
    const measured = context.measurements.get(stage.id);
    found += measured?.rows ?? 0;
    if (measured === undefined || found >= rows) break;
    start = end;
  }
  const fragments = batches.map(onlyFragment);
  const sql = fragments.map((fragment) => `(${fragment.sql})`).join(" UNION ALL ");
  return { ...batches[0]!, fragments: [combine(fragments, undefined, sql)] };
}

/** Returns the fragments that run the tasks from `start` up to `end`. */
function sliceTasks(fragments: readonly Fragment[], start: number, end: number): Fragment[] {
  let offset = 0;
  return fragments.flatMap((fragment) => {
    const first = Math.max(0, start - offset);
    const tasks = Math.min(fragment.tasks, end - offset) - first;
    offset += fragment.tasks;
    return tasks > 0 ? [{ ...fragment, tasks, firstPartition: first }] : [];
  });
}
