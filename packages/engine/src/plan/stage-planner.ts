/**
 * Plans one stage: the pipelines that its tasks run, and the inputs of each task.
 *
 * A task's rows flow through a chain of nodes. The chain is usually the same for all partitions, but a union maps
 * different partitions to different parents. A pipeline is therefore found by walking upstream from its last node, and
 * its generated code is cached by the path that the walk took.
 *
 * When changing this file, do not recurse over nodes, and keep the cost of a walk linear in the pipeline's length.
 */

import type { CompilerOptions, PipelineEnd, PipelineHead } from "../compiler/compile-pipeline.js";
import type { BindingRef, InputRef } from "../compiler/emit/function-builder.js";
import { narrowParents, stageNodes } from "../compiler/lineage-traversal.js";
import type { AliasOperator, PartitionOperator, Sink } from "../compiler/operator.js";
import { operatorOf } from "../compiler/operator-registry.js";
import { compileCached } from "../compiler/pipeline-cache.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import { assert } from "../lib/assert.js";
import type { CallSite } from "../lib/call-site.js";
import type { OptimizationName } from "../lib/optimizations.js";
import type { RddNode } from "../lineage/node.js";
import { StorageLevel } from "../lineage/storage-level.js";
import type { PipelineSpec, TaskInput } from "../runtime/task-spec.js";
import { type BlockId, blockName } from "../wire/block-id.js";
import { snapshotMetadata } from "./metadata-snapshot.js";
import type { PlannedTask } from "./planned-job.js";
import { UnionLeaves } from "./union-leaves.js";

/**
 * The maximum number of operators per generated function. V8 does not optimize functions with more than 60 KB of
 * bytecode, and it inlines less into longer functions.
 */
const PIPELINE_OPERATORS_MAX = 48;

/** The result of walking upstream from a pipeline's last node to its head. */
interface Walk {
  readonly head: PipelineHead;
  readonly chain: readonly RddNode[];
  readonly key: string;
  /** Partition of each node of the walk. */
  readonly partitions: ReadonlyMap<RddNode, number>;
}

/** A pipeline to be run for one partition of its last node. */
interface PipelineRequest {
  readonly node: RddNode;
  readonly partition: number;
  /** "root" is the stage's own output. "fill" computes a block for the node's cache, so it skips the cache lookup. */
  readonly end: "root" | (PipelineEnd & { readonly kind: "rows" | "fill" | "pairs" });
}

export interface StagePipelines {
  readonly sources: readonly string[];
  readonly pipelines: readonly PipelineSpec[];
  readonly bindings: readonly BindingRef[];
  /** The optimizations that changed each pipeline. */
  readonly passes: readonly (readonly OptimizationName[])[];
  readonly allocatingSite: string | undefined;
  /** Call site of each user function; undefined: the action's. */
  readonly sites: readonly (CallSite | undefined)[];
}

export class StagePlanner {
  readonly #metadata: PlanMetadata;
  /** The live metadata. Used for everything except the path through the lineage, which follows the snapshot. */
  readonly #liveMetadata: PlanMetadata;
  readonly #root: RddNode;
  /** Cleared after planning. A map stage must not retain its exchange, whose garbage collection frees the shuffle. */
  #end: PipelineEnd | undefined;
  #compiler: CompilerOptions | undefined;
  #allocatingSite: string | undefined;
  readonly #passes: (readonly OptimizationName[])[] = [];
  readonly #async: ReadonlySet<RddNode>;
  readonly #sources: string[] = [];
  readonly #sourceIndex = new Map<string, number>();
  readonly #pipelines: PipelineSpec[] = [];
  readonly #inputRefs: (readonly InputRef[])[] = [];
  readonly #pipelineIndex = new Map<string, number>();
  readonly #sites: (CallSite | undefined)[] = [];
  readonly #unionLeaves = new Map<RddNode, UnionLeaves>();
  #bindings: BindingRef[] = [];
  #bindingIndex = new Map<RddNode | Sink, Map<string, number>>();

  constructor(
    root: RddNode,
    end: PipelineEnd,
    metadata: PlanMetadata,
    partitions: readonly number[],
    compiler: CompilerOptions,
  ) {
    this.#compiler = compiler;
    this.#root = root;
    this.#end = end;
    const replaced = (node: RddNode) => metadata.checkpoint(node);
    const nodes = stageNodes(root, replaced);
    this.#metadata = snapshotMetadata(metadata, nodes);
    this.#liveMetadata = metadata;
    this.#async = asyncNodes(nodes, replaced);
    const uniform = nodes.every((node) => operatorOf(node).shape !== "alias");
    for (const partition of uniform ? partitions.slice(0, 1) : partitions) this.task(partition);
    this.#end = undefined;
    this.#compiler = undefined;
  }

  /** Returns the data to send to executors. Call it only once, after construction. */
  takeResult(): StagePipelines {
    const bindings = this.#bindings;
    this.#bindings = [];
    this.#bindingIndex = new Map();
    return {
      sources: this.#sources,
      pipelines: this.#pipelines,
      bindings,
      sites: this.#sites,
      passes: this.#passes,
      allocatingSite: this.#allocatingSite,
    };
  }

  /** The pipeline and inputs of one task. */
  task(partition: number): PlannedTask {
    const table: TaskInput[] = [];
    const entries = new Map<string, number>();
    const cachedBlocks: string[] = [];
    const queue: { request: PipelineRequest; at: number }[] = [];
    const enter = (request: PipelineRequest): number => {
      const key = `${request.node.id}:${request.partition}:${endKey(request.end)}`;
      const known = entries.get(key);
      if (known !== undefined) return known;
      const at = table.push({ kind: "list", items: [] }) - 1;
      entries.set(key, at);
      queue.push({ request, at });
      return at;
    };
    const cached = (block: BlockId) => cachedBlocks.push(blockName(block));
    const root = this.#resolvePipeline({ node: this.#root, partition, end: "root" }, table, enter, cached);
    for (let next = 0; next < queue.length; next++) {
      const { request, at } = queue[next]!;
      const { pipeline, inputs } = this.#resolvePipeline(request, table, enter, cached);
      table[at] = { kind: "pipeline", pipeline, partition: request.partition, inputs };
    }
    return { pipeline: root.pipeline, roots: root.inputs, inputs: table, cachedBlocks, hosts: [] };
  }

  #resolvePipeline(
    request: PipelineRequest,
    table: TaskInput[],
    enter: (request: PipelineRequest) => number,
    cached: (block: BlockId) => void,
  ) {
    const walk = this.#walk(request);
    const pipeline = this.#pipeline(walk, request);
    const inputs = this.#inputRefs[pipeline]!.map(({ node, what }) => {
      const partition = walk.partitions.get(node);
      assert(partition !== undefined, "every input belongs to a node on the walk");
      return this.#input(node, what, partition, walk.head, table, enter, cached);
    });
    return { pipeline, inputs };
  }

  #walk({ node: last, partition: wanted, end }: PipelineRequest): Walk {
    const metadata = this.#metadata;
    const chain: RddNode[] = [];
    const partitions = new Map<RddNode, number>();
    let pathKey = `${endKey(end)}|${last.id}`;
    let node = last;
    let partition = wanted;
    let aliased = false;
    const finish = (kind: PipelineHead["kind"]): Walk => {
      partitions.set(node, partition);
      return { head: { kind, node }, chain: chain.reverse(), key: `${pathKey}|${kind}|${node.id}`, partitions };
    };
    for (;;) {
      const isLast = node === last;
      if (metadata.storageLevel(node) !== StorageLevel.NONE && !(isLast && end !== "root" && end.kind === "fill"))
        return finish("cached");
      const checkpoint = metadata.checkpoint(node);
      if (checkpoint !== undefined) {
        node = checkpoint;
        pathKey += "|c";
        continue;
      }
      const operator = operatorOf(node);
      if (operator.shape === "row") {
        if (chain.length >= PIPELINE_OPERATORS_MAX) return finish("continued");
        chain.push(node);
        partitions.set(node, partition);
        // Upstream of an alias, the last node alone no longer identifies the path.
        if (aliased) pathKey += `|${node.id}`;
        node = node.inputs[0]!;
      } else if (operator.shape === "alias") {
        ({ node, partition } = this.#resolveAlias(operator, node, partition));
        aliased = true;
      } else return finish("operator");
    }
  }

  /** Resolves a partition of an alias to the underlying node and partition. */
  #resolveAlias(operator: AliasOperator<unknown>, node: RddNode, partition: number) {
    if (operator.parent !== undefined) {
      const parent = operator.parent(node, partition, this.#metadata);
      return { node: node.inputs[parent.input]!, partition: parent.partition };
    }
    let leaves = this.#unionLeaves.get(node);
    if (leaves === undefined) {
      leaves = new UnionLeaves(node, this.#metadata);
      this.#unionLeaves.set(node, leaves);
    }
    return leaves.of(partition);
  }

  #pipeline(walk: Walk, request: PipelineRequest): number {
    const known = this.#pipelineIndex.get(walk.key);
    if (known !== undefined) return known;
    assert(
      this.#end !== undefined && this.#compiler !== undefined,
      "every pipeline is known once the stage is planned",
    );
    const end = request.end === "root" ? this.#end : request.end;
    const compiled = compileCached(
      { head: walk.head, chain: walk.chain, end, isAsync: this.#async.has(request.node) },
      this.#compiler,
    );
    this.#passes.push(compiled.passes);
    const { allocates } = compiled;
    if (allocates !== undefined) this.#allocatingSite ??= "site" in allocates ? String(allocates.site) : "";
    const index = this.#pipelines.length;
    this.#pipelines.push({
      source: this.#source(compiled.source),
      bindings: compiled.bindings.map((ref) => this.#binding(ref)),
      firstSite: this.#sites.length,
    });
    for (const owner of compiled.sites) this.#sites.push("site" in owner ? owner.site : undefined);
    this.#inputRefs.push(compiled.inputs);
    this.#pipelineIndex.set(walk.key, index);
    return index;
  }

  #source(source: string): number {
    let index = this.#sourceIndex.get(source);
    if (index === undefined) {
      index = this.#sources.push(source) - 1;
      this.#sourceIndex.set(source, index);
    }
    return index;
  }

  #binding(ref: BindingRef): number {
    let ofOwner = this.#bindingIndex.get(ref.owner);
    if (ofOwner === undefined) {
      ofOwner = new Map();
      this.#bindingIndex.set(ref.owner, ofOwner);
    }
    const key = `${ref.late}:${ref.index}`;
    let index = ofOwner.get(key);
    if (index === undefined) {
      index = this.#bindings.push(ref) - 1;
      ofOwner.set(key, index);
    }
    return index;
  }

  #input(
    node: RddNode,
    what: InputRef["what"],
    partition: number,
    head: PipelineHead,
    table: TaskInput[],
    enter: (request: PipelineRequest) => number,
    cached: (block: BlockId) => void,
  ): number {
    const add = (input: TaskInput) => table.push(input) - 1;
    const rows = (of: RddNode, at: number, end: PipelineRequest["end"] = { kind: "rows" }) =>
      enter({ node: of, partition: at, end });
    switch (what.kind) {
      case "partition":
        return add({ kind: "partition", partition });
      case "cached": {
        const block: BlockId = { kind: "rdd", rddId: node.id, partition };
        cached(block);
        return add({
          kind: "cached",
          block,
          // Use the live level, so that tasks that start after an unpersist cache nothing.
          level: this.#liveMetadata.storageLevel(node).name,
          compute: rows(node, partition, { kind: "fill", node }),
        });
      }
      case "input": {
        if (head.kind === "continued" && head.node === node) return rows(node, partition);
        const parents = inputsOf(node, partition, this.#metadata)[what.input];
        assert(parents !== undefined, `input ${what.input} of ${node.kind}`);
        const end: PipelineRequest["end"] = what.pairs === true ? { kind: "pairs", consumer: node } : { kind: "rows" };
        const items = parents.map(({ input, partition: at }) => {
          const parent = node.inputs[input]!;
          const walk = what.blocks === true ? this.#walk({ node: parent, partition: at, end }) : undefined;
          if (walk?.head.kind !== "cached" || walk.chain.length > 0) return rows(parent, at, end);
          const of = walk.head.node;
          const own = walk.partitions.get(of) as number;
          return this.#input(of, { kind: "cached" }, own, walk.head, table, enter, cached);
        });
        return items.length === 1 ? items[0]! : add({ kind: "list", items });
      }
      case "own": {
        const operator = operatorOf(node);
        if (operator.shape === "exchange") return add({ kind: "shuffle", shuffleId: node.id, partition });
        assert(operator.shape === "source", `${node.kind} has no input of its own`);
        return add(operator.input(node, partition, this.#metadata));
      }
    }
  }
}

function endKey(end: PipelineRequest["end"]): string {
  if (end === "root") return end;
  if (end.kind === "pairs") return `pairs for ${end.consumer.id}`;
  return end.kind;
}

function inputsOf(node: RddNode, partition: number, metadata: PlanMetadata) {
  const operator = operatorOf(node) as PartitionOperator<unknown>;
  return operator.inputs?.(node, partition, metadata) ?? [[{ input: 0, partition }]];
}

/**
 * Returns the nodes that produce rows asynchronously: async operators and everything downstream of them in the stage.
 */
function asyncNodes(
  parentsFirst: readonly RddNode[],
  replaced: (node: RddNode) => RddNode | undefined,
): ReadonlySet<RddNode> {
  const found = new Set<RddNode>();
  for (const node of parentsFirst) {
    const operator = operatorOf(node);
    const isAsync = operator.shape === "partition" && operator.async === true;
    if (isAsync || narrowParents(node, replaced).some((parent) => found.has(parent))) found.add(node);
  }
  return found;
}
