/**
 * Drops the rows of a join's large side that have no match, before they are shuffled. Each of its tasks reads the keys of
 * the small side, which may be few even if that side's rows are too large to broadcast.
 */

import type { JoinNode } from "../../logical/nodes.js";
import type { PlannerInput } from "../context.js";
import { afterStages, gatherStage, readStage } from "../exchanges.js";
import { dependenciesOf, type Relation, type Stage } from "../physical.js";
import { combine, onlyFragment, wrap } from "../relations.js";
import { paysToBroadcast, type Size, sizeOfStage, tableBytes } from "./broadcast-cost.js";
import { keptByMatching, keyEqualities, opposite, type Side } from "./join-operator.js";
import { withKeyFilters } from "./key-filters.js";

const MIN_BYTES_PER_KEY = 8;
/** Up to this size, reading all columns of the small side costs less than a stage that picks its keys. */
const MAX_BYTES_WITH_OTHER_COLUMNS = 8 * 2 ** 20;
/** The assumed share of the shuffle that dropping saves. A whole table probably has every key that refers to it. */
const SAVED_SHARE = 0.75;
const SAVED_SHARE_OF_WHOLE_TABLE = 0.1;
const WHOLE_TABLE_SHARE = 0.9;

/** Whether the result of a join stays the same without the rows of `side` that have no match. */
function ignoresUnmatched({ type }: JoinNode, side: Side): boolean {
  if (side === "right") return type !== "right" && type !== "full";
  return type === "inner" || type === "semi" || type === "right";
}

/** Returns `large`, which is the join's `side`, without its unmatched rows if that pays. `small` has the other side. */
export function dropUnmatched(
  node: JoinNode,
  side: Side,
  large: Relation,
  small: Stage,
  context: PlannerInput,
): Relation {
  if (!ignoresUnmatched(node, side)) return large;
  const rows = readStage(small, context);
  const saved = (rows.table?.share ?? 0) >= WHOLE_TABLE_SHARE ? SAVED_SHARE_OF_WHOLE_TABLE : SAVED_SHARE;
  const receiver = { relation: large, savedBytes: large.estimatedBytes * saved };
  const pays = (size: Size) => paysToBroadcast(size, receiver, context);
  const columns = [...new Set(node.keys.map((key) => key[opposite(side)]))];
  const whole = sizeOfStage(small, context);
  const hasFewOthers = columns.length === small.columns.length || whole.bytes <= MAX_BYTES_WITH_OTHER_COLUMNS;
  if (hasFewOthers && pays(whole)) return semiJoin(node, side, keptByMatching(large, rows), small, context);

  const bytes = Math.min(whole.bytes, whole.rows * columns.length * MIN_BYTES_PER_KEY);
  if (!pays({ ...whole, bytes })) return large;
  const distinct = wrap(
    afterStages(rows, dependenciesOf(large)),
    `Distinct on ${columns.join(", ")}`,
    (from) => `SELECT DISTINCT ${columns.join(", ")} FROM ${from}`,
    { columns, estimatedBytes: bytes },
  );
  const keys = gatherStage(distinct);
  if (!pays(sizeOfStage(keys, context))) return afterStages(large, [keys]);
  return semiJoin(node, side, keptByMatching(large, rows), keys, context);
}

function semiJoin(node: JoinNode, side: Side, large: Relation, stage: Stage, context: PlannerInput): Relation {
  const whole = readStage(stage, context, {
    all: true,
    tableBytes: tableBytes(sizeOfStage(stage, context)),
  });
  const keys = onlyFragment(whole);
  const condition = keyEqualities(node)
    .map((sql) => `(${sql})`)
    .join(" AND ");
  const fragments = withKeyFilters(node, side, large, whole).fragments.map((fragment) =>
    combine(
      [fragment, keys],
      `DropUnmatched on ${condition}`,
      `SELECT * FROM (${fragment.sql}) AS l SEMI JOIN (${keys.sql}) AS r ON ${condition}`,
    ),
  );
  return { ...large, fragments, repeatable: false };
}
