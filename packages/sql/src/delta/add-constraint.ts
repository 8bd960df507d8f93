/** Adds a CHECK constraint to a Delta table, if all of its rows satisfy it. */

import { type DeltaCommit, VolleyError } from "volley";
import { addDeltaConstraint, type DeltaCall, type DeltaPlan, plannedSnapshot } from "volley/formats";
import type { Action } from "../sources/table.js";
import { requireSparkCondition } from "../spark/text/condition-syntax.js";
import { countRows, filesNode, queryNode, repeatOnConflict } from "./changes.js";
import { violates } from "./constraints.js";
import { sideItems, targetSide } from "./row-expressions.js";

export function addConstraint(action: Action, call: DeltaCall, name: string, condition: string): Promise<DeltaCommit> {
  requireSparkCondition(condition);
  const checkRows = async (plan: DeltaPlan) => {
    const snapshot = plannedSnapshot(plan);
    const existing = filesNode({ action, plan, snapshot }, snapshot.files);
    const rows = `SELECT ${sideItems(targetSide(snapshot.columns))} FROM existing`;
    const violations = queryNode(
      action,
      { existing },
      async (builder) => `SELECT 1 FROM (${rows}) WHERE ${await violates(condition, plan, builder)}`,
    );
    const count = await countRows(action, violations);
    if (count > 0)
      throw new VolleyError(
        "INVALID_DATA",
        `cannot add the constraint ${name}: CHECK (${condition}) is false or null for ${count} of the table's rows`,
      );
  };
  return repeatOnConflict(
    () => addDeltaConstraint(call, name, condition, checkRows),
    () => true,
  );
}
