/** Filters, projections and `unnest` stay in the fragment of their input. */

import { selectList } from "../../base/sql-text.js";
import { columnsOf, type FilterNode, type ProjectNode } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import type { Relation } from "../physical.js";
import { aliased, reducedSize, wrap } from "../relations.js";

/** The assumed share of rows that pass a condition. Conditions are seldom independent, so only a few count. */
const SELECTIVITY = 0.5;
const MAX_COUNTED_CONDITIONS = 2;

export function planFilter(node: FilterNode, context: PlanContext): Relation {
  const input = context.plan(node.input);
  const condition = node.conditions.map(({ sql }) => `(${sql})`).join(" AND ");
  const share = SELECTIVITY ** Math.min(node.conditions.length, MAX_COUNTED_CONDITIONS);
  return wrap(input, `Filter ${condition}`, (from) => `SELECT * FROM ${from} WHERE ${condition}`, {
    ...reducedSize(input, share),
    repeatable: input.repeatable && !node.conditions.some(({ volatile }) => volatile),
  });
}

export function planProject(node: ProjectNode, context: PlanContext): Relation {
  const input = context.plan(node.input);
  const columns = columnsOf(node);
  const computed = aliased(node.computed);
  const step = computed.length === 0 ? undefined : `Project ${computed.join(", ")}`;
  return wrap(input, step, (from) => `SELECT ${selectList([...node.kept, ...computed])} FROM ${from}`, {
    columns,
    estimatedBytes: (input.estimatedBytes * Math.max(1, columns.length)) / Math.max(1, input.columns.length),
    repeatable: input.repeatable && !node.computed.some(({ expression }) => expression.volatile || expression.unnests),
  });
}
