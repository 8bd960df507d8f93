/** Cuts a lineage into stages at its exchanges: one map stage for each shuffle (shared in diamonds), and the result stage. */

import type { PipelineEnd } from "../codegen/emit-pipeline.js";
import type { BindingRef } from "../codegen/pipeline-draft.js";
import { operatorOf } from "../operators/define-operator.js";
import { isInPlace } from "../operators/join-in-place.js";
import type { Sink } from "../operators/operator.js";
import type { CallSite } from "../rdd/call-site.js";
import type { RddNode } from "../rdd/node.js";
import { VolleyError } from "../wire/errors.js";
import type { Facts } from "./facts.js";
import { parentsRead, type ShuffleFacts, stageFacts } from "./joins-in-place.js";
import { isExchange, parentsFirst, stageNodes } from "./lineage.js";
import type { PlannedJob, PlannedStage } from "./planned-job.js";
import { sharePartitions } from "./shared-partitions.js";
import { StagePlanner } from "./stage-planner.js";

export interface PlanRequest {
  readonly node: RddNode;
  readonly sink: Sink;
  /** Partitions of `node` to compute. */
  readonly partitions: readonly number[];
  /** Several tasks may share one of them: each gives a result. */
  readonly inParts?: boolean | undefined;
  readonly site: CallSite;
  readonly facts: Facts;
  /** The stage that an earlier job planned for a shuffle whose output is there or on its way. */
  readonly plannedStage: (exchange: RddNode) => PlannedStage | undefined;
  /** Default: nothing depends on how large shuffles are. */
  readonly shuffles?: Omit<ShuffleFacts, "isPlanned">;
  readonly nextStageId: () => number;
  readonly nextStageKey: () => number;
  /** [envelope, root] of an operator's binding, captured when the action was called. */
  readonly captured: (owner: RddNode | Sink, index: number) => readonly [number, number];
  /** Puts values found since then into an envelope of their own. */
  readonly captureLate: (values: readonly unknown[]) => readonly (readonly [number, number])[];
}

/** The exchanges that a stage ending at `root` reads. */
export function parentExchanges(root: RddNode, facts: Pick<Facts, "checkpoint">): RddNode[] {
  return stageNodes(root, (node) => facts.checkpoint(node)).filter(
    (node) => isExchange(node) && facts.checkpoint(node) === undefined,
  );
}

export function planJob(request: PlanRequest): PlannedJob {
  const facts = resultFacts(request);
  const order = exchangesOf(request, facts);
  const stages = order.map((exchange) => request.plannedStage(exchange) ?? planMapStage(request, exchange));
  return { stages: [...stages, planResultStage({ ...request, facts })], description: request.site.toString() };
}

/** The exchanges of all stages before the last, parents first. */
function exchangesOf(request: PlanRequest, facts = resultFacts(request)): RddNode[] {
  return parentsFirst(parentExchanges(request.node, facts), (exchange) => parentsOf(exchange, request));
}

/**
 * Shuffles that were not written yet, though something depends on how large they are: whoever writes them first, and then plans, may find that others need not be. Parents first.
 */
export function shufflesToMeasure(request: PlanRequest): readonly RddNode[] {
  const { shuffles } = request;
  if (shuffles === undefined) return [];
  const wanted = new Set<RddNode>();
  const sizeOf = (exchange: RddNode): number => {
    const size = shuffles.sizeOf(exchange);
    if (size === undefined) wanted.add(exchange);
    return size ?? 0;
  };
  const order = exchangesOf({ ...request, shuffles: { ...shuffles, sizeOf } });
  return order.filter((exchange) => wanted.has(exchange));
}

function resultFacts(request: PlanRequest): Facts {
  return factsOf(request.node, request.inParts !== true, request);
}

function mapFacts(exchange: RddNode, request: PlanRequest): Facts {
  return factsOf(exchange.inputs[0] as RddNode, false, request);
}

function factsOf(root: RddNode, asksForEnds: boolean, { facts, shuffles, plannedStage }: PlanRequest): Facts {
  if (shuffles === undefined) return facts;
  return stageFacts(root, asksForEnds, facts, {
    ...shuffles,
    isPlanned: (exchange) => plannedStage(exchange) !== undefined,
  });
}

/** The exchanges that an exchange's stage reads. One that is planned already reads what it read then, whatever was checkpointed since. */
function parentsOf(exchange: RddNode, request: PlanRequest): RddNode[] {
  const root = exchange.inputs[0] as RddNode;
  const planned = request.plannedStage(exchange);
  if (planned === undefined) return parentExchanges(root, mapFacts(exchange, request));
  const ids = planned.parentShuffleIds;
  const uncut = parentsFirst([root], (node) => (isExchange(node) ? [] : parentsRead(node, ids)));
  return uncut.filter((parent) => ids.includes(parent.id));
}

export function planMapStage(request: PlanRequest, exchange: RddNode): PlannedStage {
  const facts = mapFacts(exchange, request);
  const root = exchange.inputs[0] as RddNode;
  const partitions = everyPartition(root, facts);
  return planStage({ ...request, facts }, root, { kind: "write", node: exchange }, partitions, exchange.site, {
    shuffleId: exchange.id,
    reducePartitions: facts.numPartitions(exchange),
  });
}

function planResultStage(request: PlanRequest): PlannedStage {
  const { node, facts, inParts } = request;
  const partitions = inParts === true ? everyPartition(node, facts) : request.partitions;
  return planStage(request, node, { kind: "sink", sink: request.sink }, partitions, request.site, {});
}

function everyPartition(node: RddNode, facts: Facts): readonly number[] {
  return Array.from({ length: facts.numPartitions(node) }, (_, index) => index);
}

function planStage(
  request: PlanRequest,
  root: RddNode,
  end: PipelineEnd,
  partitions: readonly number[],
  site: CallSite,
  shuffle: { readonly shuffleId?: number; readonly reducePartitions?: number },
): PlannedStage {
  const { facts } = request;
  const nodes = stageNodes(root, (node) => facts.checkpoint(node));
  const barriers = nodes.filter((node) => isBarrier(node) && facts.checkpoint(node) === undefined);
  for (const node of barriers) requireAllTasks(node, partitions.length, facts);
  const planner = new StagePlanner(root, end, facts, partitions);
  const { sources, pipelines, bindings, sites } = planner.takeResult();
  const mayShare = end.kind === "write" || request.inParts === true;
  const shared = mayShare ? sharePartitions(planner, partitions.length) : undefined;
  return Object.freeze({
    stageId: request.nextStageId(),
    name: site.toString(),
    spec: {
      stageKey: request.nextStageKey(),
      sources,
      pipelines,
      bindings: resolveBindings(request, bindings),
      shuffleId: shuffle.shuffleId,
    },
    ...shuffle,
    parentShuffleIds: nodes
      .filter((node) => isExchange(node) && facts.checkpoint(node) === undefined)
      .map((node) => node.id),
    partitions: shared === undefined ? partitions : [...shared.tasks.keys()],
    partitionOf: shared?.partitionOf,
    barrier: barriers.length > 0,
    task: (partition: number) => shared?.tasks[partition] ?? planner.task(partition),
    rddIds: nodes.map((node) => node.id),
    joinsInPlace: nodes.filter(isInPlace).map((node) => node.id),
    functions: () => functionsOf(sites),
    site: (index: number) => {
      const at = sites[index] ?? site;
      return { operator: at.operator, place: at.place };
    },
  });
}

function isBarrier(node: RddNode): boolean {
  const operator = operatorOf(node);
  return operator.shape === "cut" && operator.barrier === true;
}

/** Tasks of a barrier may wait for each other: with a part of them, or with two in one, that would be forever. */
function requireAllTasks(node: RddNode, tasks: number, facts: Facts): void {
  const wanted = facts.numPartitions(node);
  if (tasks === wanted || tasks === 0) return;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${node.site}: a barrier of ${wanted} partitions cannot run as ${tasks} ${tasks === 1 ? "task" : "tasks"}; before first, take, coalesce, union and the like call its localCheckpoint(), then count()`,
  );
}

function resolveBindings(request: PlanRequest, refs: readonly BindingRef[]): readonly (readonly [number, number])[] {
  const late: unknown[] = [];
  const lateAt: number[] = [];
  const resolved = refs.map((ref, at): readonly [number, number] => {
    if (!ref.late) return request.captured(ref.owner, ref.index);
    const node = ref.owner as RddNode;
    late.push(operatorOf(node).lateBindings?.(node, request.facts)[ref.index]);
    lateAt.push(at);
    return [0, 0];
  });
  if (late.length > 0) {
    request.captureLate(late).forEach((place, index) => {
      resolved[lateAt[index] as number] = place;
    });
  }
  return resolved;
}

/** Each call site that has a function of the user's, once. Only failures ask: to read a place is dear. */
function functionsOf(sites: readonly (CallSite | undefined)[]) {
  const known = [...new Set(sites)].filter((site) => site !== undefined);
  return known.map(({ operator, place }) => ({ operator, place }));
}
