/**
 * Finds the chains of a stage. A fused loop shares only the rows that it reads, and only up to the next asynchronous operator.
 * A chain is compiled in parts instead, so that it can share its rows through such operators, and the elements of a `flatMap`.
 * The rules read only the lineage and the functions, because the parts determine the random numbers of a row.
 */

import { hasNoLoop, takesLinearTime } from "../analysis/constant-time.js";
import type { ValueInfo } from "../analysis/function-info.js";
import type { Owner } from "../compiler/ir/pipeline.js";
import type { Sink } from "../compiler/operator.js";
import { bindingsOf, factsOf, operatorOf } from "../compiler/operator-registry.js";
import type { PipelineRequest } from "../compiler/pipeline-request.js";
import { callsEachRow } from "../compiler/row-run.js";
import type { RddNode } from "../lineage/node.js";

const STEPS_MAX = 48;

export interface RowChain {
  readonly input: RddNode;
  readonly steps: readonly RddNode[];
  /** The first step that makes several rows of one, if a slow function follows it. */
  readonly fanOut: RddNode | undefined;
}

export interface ChainContext {
  /** Whether a pipeline must end at the input of this step, or read that from somewhere else. */
  endsAtInput(step: RddNode): boolean;
  /** Whether the rows of a node come straight from a source that may have only a few. */
  mayBeShortList(node: RddNode): boolean;
  describe(owner: Owner, binding: number): ValueInfo;
}

/** Returns the chain that ends with `last`, and then with `sink`, unless fused loops share their rows as well. */
export function rowChainOf(last: RddNode, sink: Sink | undefined, context: ChainContext): RowChain | undefined {
  const passes = (owner: Owner, test: (value: ValueInfo) => boolean) =>
    bindingsOf(owner).every((_, at) => test(context.describe(owner, at)));
  const isSlow = (step: RddNode) => callsEachRow(step) || !passes(step, hasNoLoop);
  const all = stepsEndingWith(last, context);
  // A quick filter stays fused with its source.
  const start = all.findIndex((step) => factsOf(step).rowsFrom !== "inputs" || !passes(step, takesLinearTime));
  const steps = start < 0 ? [] : all.slice(start);
  const input = steps[0]?.inputs[0];
  if (input === undefined) return undefined;
  const fanOutAt = steps.findIndex((step) => factsOf(step).yields === "sharedObjects");
  const hasSlowEnd = (sink !== undefined && !passes(sink, hasNoLoop)) || steps.slice(fanOutAt + 1).some(isSlow);
  const fanOut = hasSlowEnd ? steps[fanOutAt] : undefined;
  const lastCallsAt = steps.findLastIndex(callsEachRow);
  if (lastCallsAt >= 0)
    return fanOut !== undefined || steps.slice(0, lastCallsAt).some(isSlow) ? { input, steps, fanOut } : undefined;
  // A fused loop is several times as fast for cheap rows, reads fewer columns, and copies fewer joined values.
  const source = all[0]?.inputs[0];
  return fanOut !== undefined && source !== undefined && context.mayBeShortList(source)
    ? { input, steps, fanOut }
    : undefined;
}

function stepsEndingWith(last: RddNode, { endsAtInput }: ChainContext): RddNode[] {
  const steps: RddNode[] = [];
  for (let node = last; steps.length < STEPS_MAX && canPrecede(node, steps); node = node.inputs[0] as RddNode) {
    steps.unshift(node);
    if (endsAtInput(node)) break;
  }
  return steps;
}

function canPrecede(node: RddNode, laterSteps: readonly RddNode[]): boolean {
  const operator = operatorOf(node);
  if (operator.shape === "row") return !("emit" in operator);
  const options =
    operator.shape === "partition" && callsEachRow(node) ? operator.callOptions?.(node.params) : undefined;
  // A limit on the calls must not limit the other steps, and a chunk records the failures of one operator.
  if (options === undefined || options.limitsConcurrency) return false;
  return !options.countsFailures || !laterSteps.some(callsEachRow);
}

/** Returns the pipelines of a chain. One begins at each asynchronous operator, and after the fan-out. */
export function partsOf({ steps, fanOut }: RowChain, sink: Sink | undefined, isAsync: boolean): PipelineRequest[] {
  const parts: { head: PipelineRequest["head"]; operators: RddNode[] }[] = [];
  for (const step of steps) {
    const input = step.inputs[0] as RddNode;
    if (callsEachRow(step)) parts.push({ head: { kind: "operator", node: step }, operators: [] });
    else if (parts.length === 0 || input === fanOut)
      parts.push({ head: { kind: "chunk", node: input }, operators: [step] });
    else parts.at(-1)?.operators.push(step);
  }
  if (fanOut !== undefined && fanOut === steps.at(-1))
    parts.push({ head: { kind: "chunk", node: fanOut }, operators: [] });
  return parts.map((part) => ({
    ...part,
    isAsync,
    end: { kind: "chunk", sink: part === parts.at(-1) ? sink : undefined },
  }));
}
