/** A query without a rule runs in one task, into which its pruned and filtered inputs are gathered. */

import { selectList, withTables } from "../../base/sql-text.js";
import type { OpaqueNode } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { fallbackStep, gather } from "../exchanges.js";
import type { Relation } from "../physical.js";
import { combine, isSingle, onlyFragment, planAs, positionalNames } from "../relations.js";

export function planOpaque(node: OpaqueNode, context: PlanContext): Relation {
  const inputs = node.inputs.map(({ plan }) => planAs(plan, positionalNames(plan.outputs.length), context));
  const gathered = inputs.map((input) => gather(input, context));
  const fragments = gathered.map(onlyFragment);
  const tables = node.inputs.map(({ name }, index) => ({ name, sql: fragments[index]?.sql as string }));
  const aliases = node.columns.length === 0 ? "" : ` AS opaque(${node.columns.join(", ")})`;
  const sql = withTables(tables, `SELECT ${selectList(node.columns)} FROM (${node.query.sql})${aliases}`);
  const step = inputs.every(isSingle) ? (node.step ?? `Query ${node.query.sql}`) : fallbackStep(node.reason);
  return {
    fragments: [combine(fragments, step, sql)],
    columns: node.columns,
    hashedBy: undefined,
    estimatedBytes: gathered.reduce((sum, input) => sum + input.estimatedBytes, 0),
    repeatable: false,
    measuredStages: gathered.flatMap((input) => input.measuredStages),
  };
}
