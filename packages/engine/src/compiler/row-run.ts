/**
 * Finds the run of a pipeline: its last operators, if they treat each row independently of the others. Their random numbers
 * depend on the position of the row, and idle slots may compute them. See docs/internals/work-stealing.md.
 */

import { takesConstantTime } from "../analysis/constant-time.js";
import type { ValueInfo } from "../analysis/function-info.js";
import type { RddNode } from "../lineage/node.js";
import type { Owner } from "./ir/pipeline.js";
import type { Sink } from "./operator.js";
import { bindingsOf, operatorOf } from "./operator-registry.js";

export interface Run {
  /** The asynchronous operator at the start of the run, if there is one. */
  readonly calls: RddNode | undefined;
  readonly operators: readonly RddNode[];
  /** The sink, if it keeps nothing of its rows. Its function is then part of the run. */
  readonly sink: Sink | undefined;
  readonly owners: ReadonlySet<Owner>;
}

/** Returns the run of a pipeline, which may have no operator. */
export function runOf(head: RddNode | undefined, all: readonly RddNode[], end: Sink | undefined): Run {
  // An operator that writes its own code, such as `sample`, keeps state between rows.
  const operators = all.slice(all.findLastIndex((node) => "emit" in operatorOf(node)) + 1);
  const calls = head !== undefined && operators.length === all.length && callsEachRow(head) ? head : undefined;
  const sink = end?.operator.dropsRows === true ? end : undefined;
  const owners = [calls, ...operators, sink].filter((owner) => owner !== undefined);
  return { calls, operators, sink, owners: new Set(owners) };
}

/** Whether the rows of a run can neither be slow nor draw random numbers. */
export function isQuickRun({ calls, owners }: Run, describe: (owner: Owner, binding: number) => ValueInfo): boolean {
  const isQuick = (owner: Owner) => bindingsOf(owner).every((_, index) => takesConstantTime(describe(owner, index)));
  return calls === undefined && [...owners].every(isQuick);
}

export function callsEachRow(node: RddNode): boolean {
  const operator = operatorOf(node);
  return operator.shape === "partition" && operator.callsEachRow?.(node.params) === true;
}
