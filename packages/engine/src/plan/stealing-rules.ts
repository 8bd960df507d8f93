/**
 * Says where work stealing cannot change what a program sees. Stealing reads rows ahead, copies inputs and outputs, and
 * runs functions in several threads at once. See docs/internals/work-stealing.md.
 */

import { isExchange, parentsFirst } from "../compiler/lineage-traversal.js";
import { operatorOf } from "../compiler/operator-registry.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import { hasDefaultCount } from "../lineage/default-count.js";
import type { RddNode } from "../lineage/node.js";
import type { Partitioner } from "../lineage/partitioner.js";
import type { CallParams } from "../operators/narrow/map-async.js";
import type { MapBatchesParams } from "../operators/narrow/map-batches.js";
import type { StealingSpec } from "../runtime/task/task-spec.js";

/** `always` ignores the numbers of partitions that a program has chosen, so that a test can steal from any program. */
export type StealingMode = "never" | "allowed" | "always";

/** What a consumer that reads all rows does with them. Undefined stands for one that may stop early. */
export type Reader = "serializes" | "observes" | undefined;

const kinds = (names: string): ReadonlySet<string> => new Set(names.split(/\s+/));

/** A stage with one of these runs no more functions at a time than it has tasks. */
const SERIAL = kinds("coalesce limit barrierMapPartitions");
const LIBRARY_FUNCTIONS = kinds("mapBatches mapBatchesAsync");
/** These read their whole input, and give no iterator to the user's code. */
const READ_ALL = kinds(`mapAsync zipWithIndex sliding cartesian glom cogroup join broadcastJoin subtractByKey commonKeys
  combineLocally groupLocally distinctLocally sampleByKeyExact extend.mergeSmallPartitions memoize.restore zip cachedOnly`);

export function isSerial(node: RddNode): boolean {
  return SERIAL.has(node.kind);
}

/** Says how `consumer` reads its input, given how its own rows are read. */
export function readerOf(consumer: RddNode, own: Reader): Reader {
  if (own === undefined) return undefined;
  if (consumer.kind === "extend.writeFiles") return "serializes";
  if (LIBRARY_FUNCTIONS.has(consumer.kind))
    return (consumer.params as MapBatchesParams).serializesInput === true ? "serializes" : undefined;
  if (consumer.kind === "extend.mergeSmallPartitions") return own;
  return READ_ALL.has(consumer.kind) ? "observes" : undefined;
}

/** Says which rows of a node may be read ahead and copied. `isStored` tells the nodes whose rows come from blocks. */
export function offerableRowsOf(
  last: RddNode,
  isStored: (node: RddNode) => boolean,
): StealingSpec["inputs"] | undefined {
  const isSource = (node: RddNode) => isExchange(node) || LIBRARY_FUNCTIONS.has(node.kind) || isStored(node);
  const computed = parentsFirst([last], (node) => (isSource(node) ? [] : node.inputs)).filter((it) => !isSource(it));
  // A generator over a partition may hold a resource for the row that it has just yielded.
  if (computed.some((node) => operatorOf(node).shape === "partition" && !READ_ALL.has(node.kind))) return undefined;
  return computed.some(mayShareObjects) ? "primitives" : "any";
}

function mayShareObjects({ kind, params }: RddNode): boolean {
  if (kind === "memoize.restore") return (params as { kind: string }).kind === "flatMap";
  if (kind !== "mapAsync") return kind === "flatMap" || kind === "flatMapValues";
  const { settings } = params as CallParams;
  return settings.kind === "flatMap" || settings.chunkSize !== undefined;
}

const nodeToIsChosen = new WeakMap<RddNode, boolean>();

/** Whether the number of a node's partitions goes back to one that the user chose, and so limits its concurrency. */
export function hasChosenCount(last: RddNode): boolean {
  for (const node of parentsFirst([last], (it) => (nodeToIsChosen.has(it) ? [] : it.inputs))) {
    if (!nodeToIsChosen.has(node)) nodeToIsChosen.set(node, isChosen(node));
  }
  return nodeToIsChosen.get(last) === true;
}

function isChosen(node: RddNode): boolean {
  const { kind, inputs } = node;
  const params = node.params as Partial<MapBatchesParams> & { hasDefaultSlices?: boolean; partitioner?: Partitioner };
  if (kind === "parallelize" || kind === "range") return params.hasDefaultSlices !== true;
  if (kind === "cursor" || kind === "coalesce" || kind === "repartition") return true;
  if (LIBRARY_FUNCTIONS.has(kind)) return params.hasChosenCount === true;
  if (isExchange(node) && params.partitioner !== undefined && !hasDefaultCount(params.partitioner)) return true;
  const ofInputs = inputs.map((input) => nodeToIsChosen.get(input) === true);
  return kind === "broadcastJoin" ? ofInputs[0] === true : ofInputs.includes(true);
}

/** Returns the user's first `flatMap` in a stage, if one of the user's functions follows it there. */
export function fanOutOf(nodes: readonly RddNode[], action: CallSite | undefined): RddNode | undefined {
  const at = nodes.findIndex(({ site }) => site.operator.startsWith("flatMap"));
  const later = [...nodes.slice(at + 1).map(({ site }) => site), action].filter((site) => site !== nodes[at]?.site);
  return later.some((site) => /^(map|filter|flatMap|foreach)/.test(site?.operator ?? "")) ? nodes[at] : undefined;
}
