/** What a plan tells its user about work stealing: whose rows idle slots can take, why not, and what to do about it. */

import { takesConstantTime } from "../analysis/constant-time.js";
import { repartitionAdvice } from "../compiler/operator-facts.js";
import { bindingsOf, factsOf, operatorOf } from "../compiler/operator-registry.js";
import type { CompilerOptions, PipelineRequest } from "../compiler/pipeline-request.js";
import type { Run } from "../compiler/row-run.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import { OBSTACLES, type Obstacle, type StealingMode } from "./stealing-rules.js";

/** A function that may be slow. It holds no node, because a map stage must not keep its lineage alive. */
export interface SharingNote {
  readonly site: CallSite;
  /** Undefined if idle slots can take its rows. */
  readonly obstacle: Obstacle | undefined;
}

/** Returns a note for each function of a pipeline that may be slow. `ofRun` is what keeps the rows of its run. */
export function notesOf(
  { head, operators }: PipelineRequest,
  run: Run | undefined,
  ofRun: Obstacle | undefined,
  { describe }: CompilerOptions,
): SharingNote[] {
  const mayBeSlow = (node: RddNode) =>
    bindingsOf(node).some((value, at) => typeof value === "function" && !takesConstantTime(describe(node, at)));
  const stateful = operators.findLast((node) => "emit" in operatorOf(node));
  const notes = operators.filter(mayBeSlow).map((node): SharingNote => {
    const isInRun = run?.owners.has(node) === true;
    return { site: node.site, obstacle: isInRun ? ofRun : { kind: "laterState", site: stateful?.site } };
  });
  if (head.kind !== "operator" || operatorOf(head.node).shape !== "partition") return notes;
  const { site } = head.node;
  if (run?.calls !== undefined) return [{ site, obstacle: ofRun }, ...notes];
  const { yields, cost } = factsOf(head.node);
  if (!mayBeSlow(head.node) || (yields !== "borrowedRows" && cost !== "asyncCalls")) return notes;
  const isCutOff = stateful !== undefined && cost === "asyncCalls";
  return [
    { site, obstacle: isCutOff ? { kind: "laterState", site: stateful.site } : { kind: "wholePartition" } },
    ...notes,
  ];
}

/** Returns the lines of `explain`. */
export function describeSharing(notes: readonly SharingNote[]): string[] {
  if (notes.length === 0)
    return ["Its rows are not shared with idle slots, because it has no function that can be slow."];
  const lines = notes.map(({ site, obstacle }) => {
    if (obstacle === undefined) return `The rows of ${site} can be shared with idle slots.`;
    const cause = obstacle.site === undefined ? "" : `${obstacle.site} `;
    return `The rows of ${site} are not shared with idle slots, because ${cause}${OBSTACLES[obstacle.kind]}.`;
  });
  return [...new Set(lines)];
}

/** What to tell the user if a stage leaves most slots idle. */
export interface PartitionAdvice {
  /** Returns the sentences that say how to get `count` partitions. */
  readonly remedy: (count: number) => string;
  /** Set if a `flatMap` feeds another function, so that even a single row may be too much for one slot. */
  readonly afterFanOut: ((count: number) => string) | undefined;
  /** Whether `remedy` also helps a stage whose calls only wait. */
  readonly helpsWaiting?: boolean | undefined;
}

/**
 * The step nearest to the stage's end that knows how to get more partitions gives the advice. `hasRowAction` says whether the
 * stage ends in a function of each row, as with `foreach`.
 */
export function partitionAdviceOf(
  nodes: readonly RddNode[],
  hasRowAction: boolean,
  mode: StealingMode,
): PartitionAdvice {
  const adviser = nodes.findLast((node) => factsOf(node).morePartitions !== undefined);
  const advise = adviser && factsOf(adviser).morePartitions;
  // These are bound, because a closure would keep the nodes alive.
  const remedy = advise === undefined ? defaultRemedy : remedyAt.bind(undefined, advise, adviser?.site);
  if (adviser !== undefined && factsOf(adviser).ordersCalls === true)
    return { remedy, afterFanOut: undefined, helpsWaiting: true };
  const fanOut = fanOutOf(nodes, hasRowAction);
  if (fanOut === undefined) return { remedy, afterFanOut: undefined };
  // A stream has no `repartition`, and its own remedy fits any place.
  return { remedy, afterFanOut: mode === "never" ? remedy : fanOutRemedy.bind(undefined, fanOut) };
}

function remedyAt(advise: (count: number, site: string) => string, site: CallSite | undefined, count: number): string {
  return advise(count, String(site));
}

function defaultRemedy(count: number): string {
  return `To use more slots, ${repartitionAdvice(count)}`;
}

function fanOutRemedy(site: CallSite, count: number): string {
  return `If ${site} makes many rows of one, add .repartition(${count}) after it. That loses the order of the rows.`;
}

/** Returns the first step of a stage that makes several rows of one, if another function follows it there. */
function fanOutOf(nodes: readonly RddNode[], hasRowAction: boolean): CallSite | undefined {
  const at = nodes.findIndex((node) => factsOf(node).yields === "sharedObjects");
  if (at < 0) return undefined;
  const hasFunction = (node: RddNode) => bindingsOf(node).some((value) => typeof value === "function");
  return hasRowAction || nodes.slice(at + 1).some(hasFunction) ? nodes[at]?.site : undefined;
}
