/** Says what one step of a lineage reads of its input, so that uses can be followed from an action back to its shuffles. */

import { leavesOutParts } from "../analysis/compare-uses.js";
import { UNKNOWN } from "../analysis/function-info.js";
import { ESCAPES, type Use } from "../analysis/uses.js";
import type { RddNode } from "../lineage/node.js";
import { FunctionBuilder } from "./emit/function-builder.js";
import { OperatorEmitter } from "./emit/operator-emitter.js";
import { PipelineStepBuilder } from "./ir/builder.js";
import { type Expression, variable } from "./ir/expression.js";
import type { Owner, Step } from "./ir/pipeline.js";
import type { StepBuilder } from "./ir/step-builder.js";
import type { Sink } from "./operator.js";
import { operatorOf } from "./operator-registry.js";
import { neededOfRow } from "./passes/row-use.js";
import type { CompilerOptions, PipelineRequest } from "./pipeline-request.js";

type Describe = CompilerOptions["describe"];

/** Returns what a node needs of the rows of one input, if its consumers need `use` of its own. */
export function useOfInput(node: RddNode, input: number, use: Use, describe: Describe): Use {
  const operator = operatorOf(node);
  if (operator.shape === "alias") return use;
  if ("lower" in operator) return useOfSteps(node, (ir, row) => operator.lower(ir, row, node.params), use, describe);
  return operator.useOfInput?.(use, input) ?? ESCAPES;
}

/** Returns what an action needs of its rows. */
export function useOfSink(sink: Sink, describe: Describe): Use {
  // The code is thrown away. Only the steps matter.
  const { lower } = sink.operator.emit(new OperatorEmitter(new FunctionBuilder(false, false, () => UNKNOWN), sink));
  return lower === undefined ? ESCAPES : useOfSteps(sink, lower, ESCAPES, describe);
}

/**
 * Returns what a pipeline that begins with a join or a grouping needs of each input of that, or undefined for one that it needs
 * whole. No shuffle need lie between an input and the join, so the pipeline that computes the input can leave out the rest.
 */
export function usesOfPairInputs(
  { head, operators, end }: PipelineRequest,
  { optimizations, describe }: CompilerOptions,
): (Use | undefined)[] {
  const operator = operatorOf(head.node);
  const hasUses = head.kind === "operator" && operator.shape === "partition" && operator.useOfInput !== undefined;
  if (!hasUses || !optimizations.has("shufflePruning")) return [];
  let use = ESCAPES;
  if (end.kind === "sink") use = useOfSink(end.sink, describe);
  else if ("use" in end) use = end.use ?? ESCAPES;
  for (const node of operators.toReversed()) use = useOfInput(node, 0, use, describe);
  return head.node.inputs.map((_, input) => {
    const needed = useOfInput(head.node, input, use, describe);
    return leavesOutParts(needed) ? needed : undefined;
  });
}

function useOfSteps(
  owner: Owner,
  lower: (ir: StepBuilder, row: Expression) => Expression,
  use: Use,
  describe: Describe,
): Use {
  const steps: Step[] = [];
  let variables = 0;
  const newVariable = () => variable(`v${variables++}`);
  const row = newVariable();
  const output = lower(new PipelineStepBuilder({ steps, describe, newVariable }, owner), row);
  return neededOfRow(row, steps, output, use);
}
