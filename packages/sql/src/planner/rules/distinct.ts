/** Removes duplicates in each task, shuffles by the keys, and removes duplicates again. */

import type { DistinctNode } from "../../logical/nodes.js";
import type { PlanContext } from "../context.js";
import { groupBy } from "../exchanges.js";
import type { Relation } from "../physical.js";
import { isGroupedBy, orderByClause, wrap } from "../relations.js";

export function planDistinct(node: DistinctNode, context: PlanContext): Relation {
  const keys = node.keys.join(", ");
  const distinct = (relation: Relation) =>
    wrap(
      relation,
      `Distinct on ${keys}`,
      (from) => `SELECT DISTINCT ON (${keys}) * FROM ${from}${orderByClause(node.order)}`,
      { table: undefined },
    );
  const local = distinct(context.plan(node.input));
  return isGroupedBy(local, node.keys) ? local : distinct(groupBy(local, node.keys, context));
}
