/** Says how much a pipeline matters for the progress of its task. */

import { takesLinearTime } from "../analysis/constant-time.js";
import { ROW_COST, type ScanRole } from "../runtime/task/task-progress.js";
import type { Owner } from "./ir/pipeline.js";
import { bindingsOf, factsOf, operatorOf } from "./operator-registry.js";
import type { CompilerOptions, PipelineRequest } from "./pipeline-request.js";

/** Returns undefined if the rows of the pipeline are quick. */
export function scanRoleOf(
  { head, operators, end }: PipelineRequest,
  { describe }: CompilerOptions,
): ScanRole | undefined {
  const isSlow = (owner: Owner) => bindingsOf(owner).some((_, at) => !takesLinearTime(describe(owner, at)));
  const hasSlowRows = operators.some(isSlow) || (end.kind === "sink" && isSlow(end.sink));
  const operator = operatorOf(head.node);
  if (head.kind !== "operator" || operator.shape !== "partition")
    return hasSlowRows ? { cost: ROW_COST.functions, knowsSize: head.kind === "cached" } : undefined;
  if (operator.countsRows === true) return { cost: ROW_COST.calls, knowsSize: true };
  const { yields, order } = factsOf(head.node);
  // The input of a reader only describes its files, and its function is not the user's.
  if (yields === "newRows") return { cost: hasSlowRows ? ROW_COST.functions : ROW_COST.quick, knowsSize: true };
  // An operator that reorders its rows has read all of them before it yields one.
  if (hasSlowRows) return { cost: ROW_COST.functions, knowsSize: order !== "keeps" };
  return yields === "borrowedRows" && isSlow(head.node) ? { cost: ROW_COST.functions, knowsSize: false } : undefined;
}
