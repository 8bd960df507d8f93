/**
 * Says where work stealing cannot change what a program sees, from the facts of the operators. Stealing reads rows ahead, copies
 * inputs and outputs, and runs functions in several threads at once. See docs/internals/work-stealing.md.
 */

import { parentsFirst } from "../compiler/lineage-traversal.js";
import { factsOf, operatorOf } from "../compiler/operator-registry.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { RddNode } from "../lineage/node.js";
import type { StealingSpec } from "../runtime/task/task-spec.js";

/** `always` ignores the numbers of partitions that a program has chosen, so that a test can steal from any program. */
export type StealingMode = "never" | "allowed" | "always";

/** What a consumer that reads all rows does with them. Undefined stands for one that may stop early. */
export type Reader = "serializes" | "observes" | undefined;

/** Why the rows of a function stay in their task. Each text completes "because", after the call that is the cause. */
export const OBSTACLES = {
  stream: "the job belongs to a stream",
  disabled: "workStealing is disabled",
  serial: "limits the stage to one thread for each task",
  chosenCount: "has chosen the number of partitions, which limits the concurrency",
  lazyReader: "may stop reading them at any row",
  partialAction: "the action may stop at any row",
  borrowedRows: "may hold a resource for each row that it yields",
  laterState: "follows it, and keeps state from row to row",
  wholePartition: "it does not get its rows one at a time",
} as const;

export interface Obstacle {
  readonly kind: keyof typeof OBSTACLES;
  readonly site?: CallSite | undefined;
}

/** Returns what keeps all rows of a stage in their tasks, if anything does. */
export function obstacleOfStage(nodes: readonly RddNode[], mode: StealingMode, isOn: boolean): Obstacle | undefined {
  if (mode === "never") return { kind: "stream" };
  if (!isOn) return { kind: "disabled" };
  const serial = nodes.findLast((node) => factsOf(node).isSerial);
  return serial && { kind: "serial", site: serial.site };
}

/** Returns what keeps the rows whose reader may stop early in their tasks. */
export function obstacleOfLazyReading(nodes: readonly RddNode[], stopsEarly: boolean): Obstacle {
  if (stopsEarly) return { kind: "partialAction" };
  const isLazy = (node: RddNode) => operatorOf(node).shape === "partition" && factsOf(node).reads === "lazily";
  return { kind: "lazyReader", site: nodes.findLast(isLazy)?.site };
}

/** Says how `consumer` reads its input, given how its own rows are read. */
export function readerOf(consumer: RddNode, own: Reader): Reader {
  const { reads } = factsOf(consumer);
  if (own === undefined || reads === "lazily") return undefined;
  return reads === "forwards" ? own : reads;
}

/** Says which rows of a node may be read ahead and copied. `isStored` tells the nodes whose rows come from blocks. */
export function offerableRowsOf(
  last: RddNode,
  isStored: (node: RddNode) => boolean,
): StealingSpec["inputs"] | Obstacle {
  const isSource = (node: RddNode) => factsOf(node).yields === "newRows" || isStored(node);
  const computed = parentsFirst([last], (node) => (isSource(node) ? [] : node.inputs)).filter((it) => !isSource(it));
  const lender = computed.findLast((node) => factsOf(node).yields === "borrowedRows");
  if (lender !== undefined) return { kind: "borrowedRows", site: lender.site };
  return computed.some((node) => factsOf(node).yields === "sharedObjects") ? "primitives" : "any";
}
