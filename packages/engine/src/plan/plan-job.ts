/**
 * Splits a lineage into stages at its exchanges: one map stage per shuffle (shared by all its consumers), plus the
 * result stage.
 */

import type { Use } from "../analysis/uses.js";
import { isExchange, parentsFirst, stageNodes } from "../compiler/lineage-traversal.js";
import type { Sink } from "../compiler/operator.js";
import { bindingsOf, factsOf, operatorOf } from "../compiler/operator-registry.js";
import type { PipelineEnd } from "../compiler/pipeline-request.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import { VolleyError } from "../lib/errors.js";
import type { RddNode } from "../lineage/node.js";
import type { BindingLocation, BindingScope } from "./binding-scope.js";
import type { PlannedJob, PlannedStage } from "./planned-job.js";
import { partitionAdviceOf } from "./sharing-notes.js";
import { planPipelines } from "./stage-planner.js";
import type { StageBinding, StageCompiler } from "./stage-program.js";

export interface PlanRequest {
  readonly node: RddNode;
  readonly sink: Sink;
  /** Partitions of `node` to compute. */
  readonly partitions: readonly number[];
  readonly site: CallSite;
  /** The name of the result stage. By default it is named after the action. */
  readonly stageName?: string | undefined;
  readonly metadata: PlanMetadata;
  readonly compiler: StageCompiler;
  /** The values that `node` runs with. */
  readonly scope: BindingScope;
  /** Returns the values that a shuffle is written with. */
  readonly scopeOfShuffle: (exchange: RddNode) => BindingScope;
  /** Whether stages list their operators. Resolving the call sites is expensive. */
  readonly listsOperators?: boolean | undefined;
  /** Returns the stage that an earlier job planned for a shuffle whose output is available or being computed. */
  readonly plannedStage: (exchange: RddNode) => PlannedStage | undefined;
  /** What the shuffles that are planned now are written with, if not with whole rows. See shuffle-pruning.ts. */
  readonly exchangeToUse: ReadonlyMap<RddNode, Use>;
  readonly nextStageId: () => number;
  readonly nextStageKey: () => number;
  /** Captures values that became known after the action was called into a separate envelope. */
  readonly captureLate: (values: readonly unknown[]) => readonly BindingLocation[];
}

/** The exchanges that a stage ending at `root` reads. */
function parentExchanges(root: RddNode, metadata: Pick<PlanMetadata, "checkpoint">): RddNode[] {
  return stageNodes(root, (node) => metadata.checkpoint(node)).filter(
    (node) => isExchange(node) && metadata.checkpoint(node) === undefined,
  );
}

export function planJob(request: PlanRequest): PlannedJob {
  const { node, sink, partitions, site, metadata } = request;
  const exchanges = parentsFirst(parentExchanges(node, metadata), (exchange) => parentsOf(exchange, request));
  const mapStages = exchanges.map((exchange) => request.plannedStage(exchange) ?? planMapStage(request, exchange));
  const resultStage = planStage(request, node, { kind: "sink", sink }, partitions, site, {});
  const { stageName: name = resultStage.name } = request;
  return { stages: [...mapStages, { ...resultStage, name }], description: site.toString() };
}

/**
 * Returns the exchanges that an exchange's map stage reads. A stage that is already planned keeps its original parents,
 * even if part of its lineage has been checkpointed since.
 */
function parentsOf(exchange: RddNode, request: PlanRequest): RddNode[] {
  const root = exchange.inputs[0]!;
  const planned = request.plannedStage(exchange);
  if (planned === undefined) return parentExchanges(root, request.metadata);
  const ids = planned.parentShuffleIds;
  const fullLineage = parentsFirst([root], (node) => (isExchange(node) ? [] : node.inputs));
  return fullLineage.filter((parent) => ids.includes(parent.id));
}

export function planMapStage(request: PlanRequest, exchange: RddNode): PlannedStage {
  const { metadata } = request;
  const root = exchange.inputs[0]!;
  const partitions = everyPartition(root, metadata);
  const use = request.exchangeToUse.get(exchange);
  return planStage(
    { ...request, scope: request.scopeOfShuffle(exchange) },
    root,
    { kind: "write", node: exchange, use },
    partitions,
    exchange.site,
    {
      shuffleId: exchange.id,
      reducePartitions: metadata.numPartitions(exchange),
      writtenUse: use,
    },
  );
}

function everyPartition(node: RddNode, metadata: PlanMetadata): readonly number[] {
  return Array.from({ length: metadata.numPartitions(node) }, (_, index) => index);
}

function planStage(
  request: PlanRequest,
  root: RddNode,
  end: PipelineEnd,
  partitions: readonly number[],
  site: CallSite,
  shuffle: Pick<PlannedStage, "shuffleId" | "reducePartitions" | "writtenUse">,
): PlannedStage {
  const { metadata } = request;
  const nodes = stageNodes(root, (node) => metadata.checkpoint(node));
  const barriers = nodes.filter((node) => isBarrier(node) && metadata.checkpoint(node) === undefined);
  for (const node of barriers) requireAllTasks(node, partitions.length, metadata);
  const {
    planner,
    sources,
    pipelines,
    bindings,
    sites,
    passes,
    allocatingSite,
    allowsStealing,
    sharing,
    randomStream,
  } = planPipelines(root, request.scope, end, metadata, partitions, request.compiler);
  const hasRowAction = end.kind === "sink" && end.sink.operator.callsEachRow === true;
  return Object.freeze({
    stageId: request.nextStageId(),
    name: site.toString(),
    spec: {
      stageKey: request.nextStageKey(),
      sources,
      pipelines,
      bindings: resolveBindings(request, bindings),
      shuffleId: shuffle.shuffleId,
      ...(allowsStealing && { sharesRowFunctions: true }),
      ...(randomStream !== undefined && { randomStream }),
      ...(metadata.numPartitions(root) === 1 && { hasOnePartition: true }),
      ...(nodes.some(hasOpenCalls) && { hasOpenCalls: true }),
    },
    ...shuffle,
    parentShuffleIds: nodes
      .filter((node) => isExchange(node) && metadata.checkpoint(node) === undefined)
      .map((node) => node.id),
    partitions,
    passes,
    allocatingSite,
    sharing,
    partitionAdvice: partitionAdviceOf(nodes, hasRowAction, request.compiler.stealing),
    barrier: barriers.length > 0,
    callsFunctions: sites.length > 0,
    task: (partition: number) => planner.task(partition),
    rddIds: nodes.map((node) => node.id),
    operators: request.listsOperators ? [...new Set(nodes.map((node) => String(node.site)))] : undefined,
    functions: () => functionsOf(sites),
    site: (index: number) => {
      const at = sites[index] ?? site;
      return { operator: at.operator, place: at.place };
    },
  });
}

/** The function of a partition may fill a buffer and flush it at the end, and an asynchronous one may count its calls in flight. */
function hasOpenCalls(node: RddNode): boolean {
  const operator = operatorOf(node);
  if (operator.shape !== "partition") return false;
  const isOpen = operator.async === true || factsOf(node).yields === "borrowedRows";
  return isOpen && bindingsOf(node).some((value) => typeof value === "function");
}

function isBarrier(node: RddNode): boolean {
  const operator = operatorOf(node);
  return operator.shape === "partition" && operator.barrier === true;
}

/** Barrier tasks may wait for each other, so running only some of them, or two in one task, would deadlock. */
function requireAllTasks(node: RddNode, tasks: number, metadata: PlanMetadata): void {
  const wanted = metadata.numPartitions(node);
  if (tasks === wanted || tasks === 0) return;
  throw new VolleyError(
    "INVALID_ARGUMENT",
    `${node.site}: a barrier of ${wanted} partitions cannot run as ${tasks} ${tasks === 1 ? "task" : "tasks"}; call localCheckpoint() and then count() on it before using first, take, coalesce, union or similar methods`,
  );
}

function resolveBindings(request: PlanRequest, bindings: readonly StageBinding[]): readonly BindingLocation[] {
  const late: unknown[] = [];
  const lateAt: number[] = [];
  const resolved = bindings.map((binding, at): BindingLocation => {
    if ("location" in binding) return binding.location;
    const { node, lateIndex } = binding;
    late.push(operatorOf(node).lateBindings?.(node, request.metadata)[lateIndex]);
    lateAt.push(at);
    return [0, 0];
  });
  if (late.length > 0) {
    request.captureLate(late).forEach((place, index) => {
      resolved[lateAt[index]!] = place;
    });
  }
  return resolved;
}

/** Returns the distinct call sites of user functions. Only called on failure: resolving a location is expensive. */
function functionsOf(sites: readonly (CallSite | undefined)[]) {
  const known = [...new Set(sites)].filter((site) => site !== undefined);
  return known.map(({ operator, place }) => ({ operator, place }));
}
