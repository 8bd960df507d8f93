/**
 * Plans one stage: the pipelines that its tasks run, and the inputs of each task.
 *
 * A task's rows flow through a chain of nodes. The chain is usually the same for all partitions, but a union maps
 * different partitions to different parents. A pipeline is therefore found by walking upstream from its last node, and
 * its generated code is cached by the path that the walk took.
 *
 * When changing this file, do not recurse over nodes, and keep the cost of a walk linear in the pipeline's length.
 */

import { UNUSED } from "../analysis/uses.js";
import { type CompiledPipeline, ownerOfEnd, runOfPipeline } from "../compiler/compile-pipeline.js";
import type { BindingRef, InputRef } from "../compiler/emit/function-builder.js";
import { inheritedFactsOf } from "../compiler/inherited-facts.js";
import type { Owner } from "../compiler/ir/pipeline.js";
import { narrowParents, stageNodes } from "../compiler/lineage-traversal.js";
import type { AliasOperator, PartitionOperator, Sink } from "../compiler/operator.js";
import { operatorOf } from "../compiler/operator-registry.js";
import { compileCached } from "../compiler/pipeline-cache.js";
import type { CompilerOptions, PipelineEnd, PipelineHead } from "../compiler/pipeline-request.js";
import type { PlanMetadata } from "../compiler/plan-metadata.js";
import { assert } from "../lib/assert.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { OptimizationName, Optimizations } from "../lib/optimizations.js";
import { consumerToKeptRows } from "../lineage/kept-rows.js";
import type { RddNode } from "../lineage/node.js";
import { StorageLevel } from "../lineage/storage-level.js";
import type { PipelineSpec, StealingSpec, TaskInput } from "../runtime/task/task-spec.js";
import { type BlockId, blockName } from "../wire/block-id.js";
import type { BindingLocation, BindingScope, CapturedBinding } from "./binding-scope.js";
import { type PlannedKeeping, planKeeping } from "./keeping-rules.js";
import type { PlannedTask } from "./planned-job.js";
import { partsOf, type RowChain, rowChainOf } from "./row-chain.js";
import { notesOf, type SharingNote } from "./sharing-notes.js";
import {
  type Obstacle,
  obstacleOfLazyReading,
  obstacleOfStage,
  offerableRowsOf,
  type Reader,
  readerOf,
  type StealingMode,
} from "./stealing-rules.js";
import { UnionLeaves } from "./union-leaves.js";

/**
 * The maximum number of operators per generated function. V8 does not optimize functions with more than 60 KB of
 * bytecode, and it inlines less into longer functions.
 */
const PIPELINE_OPERATORS_MAX = 48;

/** The source of a pipeline that runs a chain. The parts are pipelines of their own. */
const CHAIN_SOURCE = "(function (t, b, p) { return t.runs.chain(p.chain, t.inputs.open(p.inputs[0])); })";

/** Ends a stage whose chain has already called the function of its sink. */
const NO_SINK: Sink = {
  operator: {
    kind: "noSink",
    shape: "sink",
    emit: () => ({ use: UNUSED, row: () => undefined, end: () => "t.block([])" }),
  },
  params: undefined,
};

/** The result of walking upstream from a pipeline's last node to its head. */
interface Walk {
  readonly head: PipelineHead;
  readonly chain: readonly RddNode[];
  readonly key: string;
  /** The node whose checkpoint the head reads. */
  readonly checkpointed: RddNode | undefined;
  /** Set if the head reads kept rows. */
  readonly keeping: PlannedKeeping | undefined;
  /** Set if the head reads the rows of a chain. */
  readonly rowChain: RowChain | undefined;
  /** The partition and the scope of each node of the walk. A cached head has the scope of its consumer. */
  readonly positions: ReadonlyMap<Owner, Position>;
}

interface Position {
  readonly partition: number;
  readonly scope: BindingScope;
}

/** What the planner has learned about one scope. */
interface ScopeState {
  readonly id: number;
  /** Calls to persist and unpersist after planning must not change the path that a task takes through the lineage. */
  readonly blockVersions: Map<RddNode, number | undefined>;
  readonly unionLeaves: Map<RddNode, UnionLeaves>;
  /** By consumer. */
  readonly keepings: WeakMap<Owner, PlannedKeeping | undefined>;
  /** By their last step. */
  readonly rowChains: Map<RddNode, RowChain | undefined>;
}

/** A value of the stage's programs. One that is known only after `prepare` has not been captured yet. */
export type StageBinding =
  | { readonly location: BindingLocation }
  | { readonly node: RddNode; readonly lateIndex: number };

export interface StageCompiler {
  readonly optimizations: Optimizations;
  readonly stealing: StealingMode;
  /** Returns a binding that its scope lacks, such as one of the sink of a sampling job. */
  capture(owner: Owner, index: number): CapturedBinding;
}

/** A pipeline to be run for one partition of its last node. */
interface PipelineRequest extends Position {
  readonly node: RddNode;
  /** "root" is the stage's own output. "fill" computes a block for the node's cache, so it skips the cache lookup. */
  readonly end: "root" | (PipelineEnd & { readonly kind: "rows" | "fill" | "pairs" });
  /** How the rows are read, as far as work stealing is concerned. */
  readonly reader: Reader;
  /** Set if the rows of the node are kept for their consumer. */
  readonly keeping?: PlannedKeeping | undefined;
  /** Set for the pipeline of a chain. It is the stage's last if its outputs go straight to the stage's end. */
  readonly rowChain?: (RowChain & { readonly isLast: boolean }) | undefined;
}

export interface StagePipelines {
  readonly sources: readonly string[];
  readonly pipelines: readonly PipelineSpec[];
  readonly bindings: readonly StageBinding[];
  /** The optimizations that changed each pipeline. */
  readonly passes: readonly (readonly OptimizationName[])[];
  readonly allocatingSite: string | undefined;
  readonly allowsStealing: boolean;
  readonly sharing: readonly SharingNote[];
  /** See `StageSpec`. */
  readonly randomStream: number | undefined;
  /** Call site of each user function; undefined: the action's. */
  readonly sites: readonly (CallSite | undefined)[];
}

export class StagePlanner {
  readonly #metadata: PlanMetadata;
  readonly #root: RddNode;
  readonly #scope: BindingScope;
  readonly #scopes = new Map<BindingScope, ScopeState>();
  /** Cleared after planning. A map stage must not retain its exchange, whose garbage collection frees the shuffle. */
  #end: PipelineEnd | undefined;
  #compiler: StageCompiler | undefined;
  #allocatingSite: string | undefined;
  readonly #passes: (readonly OptimizationName[])[] = [];
  readonly #obstacle: Obstacle | undefined;
  readonly #lazyReading: Obstacle;
  readonly #sharing: SharingNote[] = [];
  readonly #randomStream: number | undefined;
  /** What the end of the stage does with the outputs of a chain. */
  #endOfChain: Pick<StealingSpec, "isObserved" | "needsTrial"> = { isObserved: true, needsTrial: true };
  readonly #rootReader: Reader;
  readonly #rootKeeping: PlannedKeeping | undefined;
  readonly #async: ReadonlySet<RddNode>;
  /** These nodes end a pipeline, so that a task can tell their updates of accumulators from those of their consumers. */
  readonly #repeated: ReadonlySet<RddNode>;
  readonly #sources: string[] = [];
  readonly #sourceIndex = new Map<string, number>();
  readonly #pipelines: PipelineSpec[] = [];
  readonly #inputRefs: (readonly InputRef[])[] = [];
  readonly #pipelineIndex = new Map<string, number>();
  readonly #sites: (CallSite | undefined)[] = [];
  #bindings: StageBinding[] = [];
  readonly #bindingIndex = new Map<string, number>();

  constructor(
    root: RddNode,
    scope: BindingScope,
    end: PipelineEnd,
    metadata: PlanMetadata,
    partitions: readonly number[],
    compiler: StageCompiler,
  ) {
    this.#compiler = compiler;
    this.#root = root;
    this.#scope = scope;
    this.#end = end;
    const replaced = (node: RddNode) => metadata.checkpoint(node);
    const nodes = stageNodes(root, replaced);
    this.#metadata = withCurrentCheckpoints(metadata, nodes);
    this.#async = asyncNodes(nodes, replaced);
    this.#repeated = new Set(nodes.filter((node) => scope.isRepeated(node)));
    const stopsEarly = end.kind === "sink" && end.sink.operator.stopsEarly === true;
    this.#obstacle = obstacleOfStage(nodes, compiler.stealing, compiler.optimizations.has("workStealing"));
    this.#lazyReading = obstacleOfLazyReading(nodes, stopsEarly);
    this.#rootReader = stopsEarly ? undefined : "observes";
    const keeping = this.#keepingOf(ownerOfEnd(end) as Owner, root, scope);
    // If no row was kept, the functions fuse with the shuffle's writer, and draw the numbers that they drew in the extra job.
    const isFused = end.kind === "write" && keeping?.rows.isEmpty === true;
    this.#rootKeeping = isFused ? undefined : keeping;
    this.#randomStream = isFused ? keeping.rows.randomStream : undefined;
    const uniform = nodes.every((node) => operatorOf(node).shape !== "alias");
    for (const partition of uniform ? partitions.slice(0, 1) : partitions) this.task(partition);
    this.#end = undefined;
    this.#compiler = undefined;
  }

  /** Returns the data to send to executors. Call it only once, after construction. */
  takeResult(): StagePipelines {
    const bindings = this.#bindings;
    this.#bindings = [];
    this.#bindingIndex.clear();
    return {
      sources: this.#sources,
      pipelines: this.#pipelines,
      bindings,
      sites: this.#sites,
      passes: this.#passes,
      allocatingSite: this.#allocatingSite,
      allowsStealing: this.#obstacle === undefined && this.#rootReader !== undefined,
      sharing: this.#sharing,
      randomStream: this.#randomStream,
    };
  }

  /** The pipeline and inputs of one task. */
  task(partition: number): PlannedTask {
    const table: TaskInput[] = [];
    const entries = new Map<string, number>();
    const cachedBlocks: string[] = [];
    const queue: { request: PipelineRequest; at: number }[] = [];
    const enter = (request: PipelineRequest): number => {
      const key = `${request.node.id}:${request.partition}:${this.#stateOf(request.scope).id}:${endKey(request.end)}:${request.reader}:${request.keeping?.rows.rddId}:${request.rowChain?.isLast}`;
      const known = entries.get(key);
      if (known !== undefined) return known;
      const at = table.push({ kind: "list", items: [] }) - 1;
      entries.set(key, at);
      queue.push({ request, at });
      return at;
    };
    const cached = (block: BlockId) => cachedBlocks.push(blockName(block));
    const last: PipelineRequest = {
      node: this.#root,
      partition,
      scope: this.#scope,
      end: "root",
      reader: this.#rootReader,
      keeping: this.#rootKeeping,
    };
    const root = this.#resolvePipeline(last, table, enter, cached);
    for (let next = 0; next < queue.length; next++) {
      const { request, at } = queue[next]!;
      const { pipeline, inputs } = this.#resolvePipeline(request, table, enter, cached);
      const isRepeated = this.#repeated.has(request.node) && endKey(request.end) === "rows";
      const name = isRepeated && { repeated: `rdd ${request.node.id} partition ${request.partition}` };
      table[at] = { kind: "pipeline", pipeline, partition: request.partition, inputs, ...name };
    }
    return { pipeline: root.pipeline, roots: root.inputs, inputs: table, cachedBlocks, hosts: [] };
  }

  #resolvePipeline(
    request: PipelineRequest,
    table: TaskInput[],
    enter: (request: PipelineRequest) => number,
    cached: (block: BlockId) => void,
  ) {
    if (request.rowChain !== undefined) return this.#resolveChain(request, request.rowChain, enter);
    const walk = this.#walk(request);
    const pipeline = this.#pipeline(walk, request);
    const reader = walk.chain.length > 0 && request.reader === "serializes" ? "observes" : request.reader;
    const inputs = this.#inputRefs[pipeline]!.map(({ node, what }) => {
      const position = walk.positions.get(node);
      assert(position !== undefined, "every input belongs to a node on the walk");
      if (walk.rowChain !== undefined && what.kind === "input") {
        const rowChain = { ...walk.rowChain, isLast: request.end === "root" && walk.chain.length === 0 };
        return enter({ ...position, node, end: { kind: "rows" }, reader, rowChain });
      }
      if (walk.keeping !== undefined && what.kind === "input") {
        const input = keptInput(walk.keeping, { ...position, node, end: { kind: "rows" }, reader }, enter);
        cached(input.block);
        return table.push(input) - 1;
      }
      return this.#input(node, what, { ...position, reader }, walk.head, table, enter, cached);
    });
    return { pipeline, inputs };
  }

  #resolveChain(request: PipelineRequest, chain: RowChain, enter: (request: PipelineRequest) => number) {
    const { node, partition, scope, reader } = request;
    const key = `chain ${reader} ${request.rowChain?.isLast}|${node.id} in ${this.#stateOf(scope).id}`;
    const pipeline = this.#pipelineIndex.get(key) ?? this.#addChain(request, chain);
    this.#pipelineIndex.set(key, pipeline);
    const [first = node] = chain.steps;
    const keeping = this.#keepingOf(first, chain.input, scope);
    const input = {
      node: chain.input,
      partition,
      scope,
      end: { kind: "rows" },
      reader: reader && "observes",
      keeping,
    } as const;
    return { pipeline, inputs: [enter(input)] };
  }

  #addChain(request: PipelineRequest, chain: RowChain): number {
    const { node, scope, reader } = request;
    const isLast = request.rowChain?.isLast === true;
    const { options, bindingOf } = this.#compilerIn(() => scope);
    const offerable = this.#offerableRows(chain.input, chain.input, reader, (it) => this.#isStored(scope, it));
    const obstacle = typeof offerable === "object" ? offerable : undefined;
    const isAsync = this.#async.has(node);
    const parts = partsOf(chain, isLast ? this.#sinkOfRows : undefined, isAsync);
    const firstPart = this.#pipelines.length;
    for (const part of parts) {
      this.#sharing.push(...notesOf(part, runOfPipeline(part, options), obstacle, options));
      this.#add(compileCached(part, options), bindingOf, {});
    }
    const endsWithFanOut = parts.findIndex((part) => (part.chain.at(-1) ?? part.head.node) === chain.fanOut);
    const isObserved = reader === "observes";
    const outputs = isLast ? this.#endOfChain : { isObserved, needsTrial: true };
    this.#passes.push(obstacle === undefined ? ["workStealing"] : []);
    this.#inputRefs.push([]);
    const index = this.#pipelines.length;
    this.#pipelines.push({
      source: this.#source(CHAIN_SOURCE),
      bindings: this.#pipelines.slice(firstPart).flatMap(({ bindings }) => bindings),
      firstSite: this.#sites.length,
      chain: {
        parts: parts.map((_, at) => firstPart + at),
        ...(endsWithFanOut >= 0 && { firstPartOfElements: endsWithFanOut + 1 }),
        lastPartOfCalls: parts.findLastIndex(({ head }) => head.kind === "operator"),
        isAsync,
        ...(typeof offerable === "string" && { stealing: { pipeline: index, inputs: offerable, ...outputs } }),
      },
    });
    return index;
  }

  /** The sink of the stage, if other slots may call its function. */
  get #sinkOfRows(): Sink | undefined {
    const end = this.#end;
    return end?.kind === "sink" && end.sink.operator.dropsRows === true ? end.sink : undefined;
  }

  #rowChainAt(last: RddNode, scope: BindingScope, isLast: boolean): RowChain | undefined {
    const { rowChains } = this.#stateOf(scope);
    // Tasks are resolved again later, and must then take the same path.
    if (rowChains.has(last) || this.#compiler === undefined || this.#compiler.stealing === "never")
      return rowChains.get(last);
    const endsAtInput = (step: RddNode) => {
      const input = step.inputs[0] as RddNode;
      const isCut = this.#isStored(scope, input) || this.#repeated.has(input) || scope.enter(input) !== scope;
      return isCut || this.#keepingOf(step, input, scope) !== undefined;
    };
    const mayBeShortList = (node: RddNode) => {
      const operator = operatorOf(node);
      if (operator.shape !== "source" || this.#isStored(scope, node)) return false;
      return operator.hasManyRows?.(node, this.#metadata) !== true;
    };
    const { describe } = this.#compilerIn(() => scope).options;
    const chain = rowChainOf(last, isLast ? this.#sinkOfRows : undefined, { endsAtInput, mayBeShortList, describe });
    rowChains.set(last, chain);
    return chain;
  }

  #isStored(scope: BindingScope, node: RddNode): boolean {
    return this.#readsBlocks(scope, node) || this.#metadata.checkpoint(node) !== undefined;
  }

  #stateOf(scope: BindingScope): ScopeState {
    let state = this.#scopes.get(scope);
    if (state === undefined) {
      state = {
        id: this.#scopes.size,
        blockVersions: new Map(),
        unionLeaves: new Map(),
        keepings: new WeakMap(),
        rowChains: new Map(),
      };
      this.#scopes.set(scope, state);
    }
    return state;
  }

  #blockVersion(scope: BindingScope, node: RddNode): number | undefined {
    const { blockVersions } = this.#stateOf(scope);
    if (!blockVersions.has(node)) blockVersions.set(node, scope.blockVersion(node));
    return blockVersions.get(node);
  }

  #readsBlocks(scope: BindingScope, node: RddNode): boolean {
    return this.#blockVersion(scope, node) !== undefined;
  }

  #keepingOf(consumer: Owner, input: RddNode, scope: BindingScope): PlannedKeeping | undefined {
    const { keepings } = this.#stateOf(scope);
    const rows = consumerToKeptRows.get(consumer);
    // Tasks are resolved again later, and must then take the same path.
    if (rows !== undefined && this.#compiler !== undefined && !keepings.has(consumer)) {
      keepings.set(
        consumer,
        planKeeping(rows, input, scope, (node) => this.#isStored(scope, node)),
      );
    }
    return keepings.get(consumer);
  }

  #walk({ node: last, partition: wanted, scope: outer, end, reader, keeping: ofLast }: PipelineRequest): Walk {
    const metadata = this.#metadata;
    const chain: RddNode[] = [];
    const positions = new Map<Owner, Position>();
    let pathKey = `${endKey(end)} ${reader}|${last.id} in ${this.#stateOf(outer).id}`;
    let node = last;
    let partition = wanted;
    let scope = outer;
    let aliased = false;
    let keeping = ofLast;
    let checkpointed: RddNode | undefined;
    let rowChain: RowChain | undefined;
    let endsRun = true;
    const finish = (kind: PipelineHead["kind"]): Walk => {
      positions.set(node, { partition, scope });
      return {
        head: { kind, node },
        chain: chain.reverse(),
        key: `${pathKey}|${kind}|${node.id}|${keeping?.rows.rddId}`,
        keeping,
        rowChain,
        positions,
        checkpointed,
      };
    };
    for (;;) {
      if (keeping !== undefined) return finish("continued");
      const isFilled = node === last && end !== "root" && end.kind === "fill";
      if (!isFilled && this.#readsBlocks(scope, node)) return finish("cached");
      const checkpoint = metadata.checkpoint(node);
      if (checkpoint !== undefined) {
        checkpointed = node;
        node = checkpoint;
        scope = this.#scope;
        pathKey += "|c";
        continue;
      }
      const endsHere = isFilled || (node === last && endKey(end) === "rows");
      if (!endsHere && this.#repeated.has(node)) return finish("continued");
      const inner = scope.enter(node);
      if (inner !== scope) pathKey += `|${node.id} in ${this.#stateOf(inner).id}`;
      scope = inner;
      if (endsRun) rowChain = this.#rowChainAt(node, scope, end === "root" && chain.length === 0);
      if (rowChain !== undefined) return finish("continued");
      const operator = operatorOf(node);
      endsRun = operator.shape !== "row" || "emit" in operator;
      if (operator.shape === "row") {
        if (chain.length >= PIPELINE_OPERATORS_MAX) return finish("continued");
        chain.push(node);
        positions.set(node, { partition, scope });
        // Upstream of an alias, the last node alone no longer identifies the path.
        if (aliased) pathKey += `|${node.id}`;
        keeping = this.#keepingOf(node, node.inputs[0]!, scope);
        node = node.inputs[0]!;
      } else if (operator.shape === "alias") {
        ({ node, partition } = this.#resolveAlias(operator, node, { partition, scope }));
        aliased = true;
      } else return finish("operator");
    }
  }

  /** Resolves a partition of an alias to the underlying node and partition. */
  #resolveAlias(operator: AliasOperator<unknown>, node: RddNode, { partition, scope }: Position) {
    if (operator.parent !== undefined) {
      const parent = operator.parent(node, partition, this.#metadata);
      return { node: node.inputs[parent.input]!, partition: parent.partition };
    }
    const { unionLeaves } = this.#stateOf(scope);
    let leaves = unionLeaves.get(node);
    if (leaves === undefined) {
      const isLeaf = (union: RddNode) =>
        this.#repeated.has(union) ||
        this.#readsBlocks(scope, union) ||
        this.#metadata.checkpoint(union) !== undefined ||
        scope.enter(union) !== scope;
      leaves = new UnionLeaves(node, this.#metadata, isLeaf);
      unionLeaves.set(node, leaves);
    }
    return leaves.of(partition);
  }

  #pipeline(walk: Walk, request: PipelineRequest): number {
    const known = this.#pipelineIndex.get(walk.key);
    if (known !== undefined) return known;
    assert(this.#end !== undefined, "every pipeline is known once the stage is planned");
    const feedsEnd = request.end === "root" && walk.rowChain !== undefined && walk.chain.length === 0;
    const isSinkInChain = feedsEnd && this.#sinkOfRows !== undefined;
    const planned = request.end === "root" ? this.#end : request.end;
    const end: PipelineEnd =
      isSinkInChain && this.#sinkOfRows?.operator.callsEachRow === true ? { kind: "sink", sink: NO_SINK } : planned;
    const { options, bindingOf } = this.#compilerIn((owner) => (walk.positions.get(owner) ?? request).scope);
    const own = { head: walk.head, chain: walk.chain, end, isAsync: this.#async.has(request.node) };
    const run = runOfPipeline(own, options);
    const { node: head } = walk.head;
    const { scope } = walk.positions.get(head) as Position;
    const isStored = (node: RddNode) =>
      (node !== head || walk.head.kind === "cached") && !walk.chain.includes(node) && this.#isStored(scope, node);
    const input = run?.calls?.inputs[0] ?? walk.chain.at(-(run?.chain.length ?? 0) - 1) ?? head;
    const offerable = run && this.#offerableRows(input, walk.checkpointed ?? head, request.reader, isStored);
    const inputs = typeof offerable === "string" ? offerable : undefined;
    for (const note of notesOf(own, run, typeof offerable === "object" ? offerable : undefined, options))
      this.#sharing.push(note);
    const compiled = compileCached({ ...own, offersRows: inputs !== undefined }, options);
    // Any other pipeline hands its rows to a consumer as they are, and so must create them from the consumer's classes.
    const isSerialized = request.end === "root" || request.end.kind === "fill";
    const classes = isSerialized
      ? request.scope.classEnvelopeIds.map((id) => this.#binding({ location: [id, 0] }))
      : [];
    const { allocates } = compiled;
    if (allocates !== undefined) this.#allocatingSite ??= "site" in allocates ? String(allocates.site) : "";
    const index = this.#pipelines.length;
    const isObserved = request.reader === "observes" && (!compiled.serializesRows || end.kind === "pairs");
    const savesRows = end.kind === "sink" && end.sink.operator.returnsRows !== true && run?.sink === undefined;
    const needsTrial = isObserved || savesRows || end.kind === "rows";
    if (feedsEnd)
      this.#endOfChain = isSinkInChain ? { isObserved: false, needsTrial: false } : { isObserved, needsTrial };
    const stealing = inputs && { stealing: { pipeline: index + 1, inputs, isObserved, needsTrial } };
    this.#add(compiled, bindingOf, { ...(classes.length > 0 && { classes }), ...stealing });
    if (run !== undefined && stealing !== undefined) {
      const isAsync = run.calls !== undefined;
      const head: PipelineHead = isAsync ? walk.head : { kind: "chunk", node: walk.head.node };
      const ofChunk = { head, chain: run.chain, end: { kind: "chunk", sink: run.sink }, isAsync } as const;
      this.#add(compileCached(ofChunk, options), bindingOf, {});
    }
    this.#pipelineIndex.set(walk.key, index);
    return index;
  }

  #compilerIn(scopeOf: (owner: Owner) => BindingScope) {
    const compiler = this.#compiler;
    assert(compiler !== undefined, "every pipeline is known once the stage is planned");
    const captured = (owner: Owner, index: number) =>
      scopeOf(owner).find(owner, index) ?? compiler.capture(owner, index);
    const options: CompilerOptions = {
      optimizations: compiler.optimizations,
      describe: (owner, index) => captured(owner, index).info,
    };
    const bindingOf = ({ owner, index, late }: BindingRef): StageBinding =>
      late && "inputs" in owner ? { node: owner, lateIndex: index } : { location: captured(owner, index).location };
    return { options, bindingOf };
  }

  /** Says which rows of `input` may be offered. `head` is the start of the pipeline. */
  #offerableRows(
    input: RddNode,
    head: RddNode,
    reader: Reader,
    isStored: (node: RddNode) => boolean,
  ): StealingSpec["inputs"] | Obstacle {
    if (this.#obstacle !== undefined) return this.#obstacle;
    if (reader === undefined) return this.#lazyReading;
    const { countChosenAt } = inheritedFactsOf(head);
    if (this.#compiler?.stealing !== "always" && countChosenAt !== undefined)
      return { kind: "chosenCount", site: countChosenAt };
    return offerableRowsOf(input, isStored);
  }

  #add(
    compiled: CompiledPipeline,
    bindingOf: (ref: BindingRef) => StageBinding,
    rest: Pick<PipelineSpec, "classes" | "stealing">,
  ): void {
    this.#passes.push(rest.stealing === undefined ? compiled.passes : [...compiled.passes, "workStealing"]);
    this.#pipelines.push({
      source: this.#source(compiled.source),
      bindings: compiled.bindings.map((ref) => this.#binding(bindingOf(ref))),
      firstSite: this.#sites.length,
      ...rest,
    });
    for (const owner of compiled.sites) this.#sites.push("site" in owner ? owner.site : undefined);
    this.#inputRefs.push(compiled.inputs);
  }

  #source(source: string): number {
    let index = this.#sourceIndex.get(source);
    if (index === undefined) {
      index = this.#sources.push(source) - 1;
      this.#sourceIndex.set(source, index);
    }
    return index;
  }

  #binding(binding: StageBinding): number {
    const key = "location" in binding ? String(binding.location) : `late ${binding.node.id} ${binding.lateIndex}`;
    let index = this.#bindingIndex.get(key);
    if (index === undefined) {
      index = this.#bindings.push(binding) - 1;
      this.#bindingIndex.set(key, index);
    }
    return index;
  }

  #input(
    node: RddNode,
    what: InputRef["what"],
    { partition, scope, reader: ownReader }: Position & { readonly reader: Reader },
    head: PipelineHead,
    table: TaskInput[],
    enter: (request: PipelineRequest) => number,
    cached: (block: BlockId) => void,
  ): number {
    const add = (input: TaskInput) => table.push(input) - 1;
    const isContinued = head.kind === "continued" && head.node === node;
    const reader = isContinued ? ownReader : readerOf(node, ownReader);
    const rows = (of: RddNode, at: number, end: PipelineRequest["end"] = { kind: "rows" }) =>
      enter({
        node: of,
        partition: at,
        scope,
        end,
        reader,
        keeping: isContinued ? undefined : this.#keepingOf(node, of, scope),
      });
    switch (what.kind) {
      case "partition":
        return add({ kind: "partition", partition });
      case "cached": {
        const version = this.#blockVersion(scope, node) ?? 0;
        const block: BlockId = { kind: "rdd", rddId: node.id, partition, ...(version > 0 && { version }) };
        cached(block);
        return add({
          kind: "cached",
          block,
          // Use the live level, so that tasks that start after an unpersist cache nothing.
          level: scope.cacheLevel(node).name,
          compute: enter({
            node,
            partition,
            scope: scope.enter(node),
            end: { kind: "fill", node },
            reader: "serializes",
          }),
        });
      }
      case "input": {
        if (isContinued) return rows(node, partition);
        const parents = inputsOf(node, partition, this.#metadata)[what.input];
        assert(parents !== undefined, `input ${what.input} of ${node.kind}`);
        const end: PipelineRequest["end"] = what.pairs === true ? { kind: "pairs", consumer: node } : { kind: "rows" };
        const items = parents.map(({ input, partition: at }) => {
          const parent = node.inputs[input]!;
          const walk =
            what.blocks === true ? this.#walk({ node: parent, partition: at, scope, end, reader }) : undefined;
          if (walk?.head.kind !== "cached" || walk.chain.length > 0) return rows(parent, at, end);
          const of = walk.head.node;
          const own = walk.positions.get(of) as Position;
          return this.#input(of, { kind: "cached" }, { ...own, reader }, walk.head, table, enter, cached);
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

/** Task inputs are resolved later, and again after failures. A checkpoint that is made meanwhile must not change them. */
function withCurrentCheckpoints(metadata: PlanMetadata, nodes: readonly RddNode[]): PlanMetadata {
  const checkpoints = new Map<RddNode, RddNode>();
  for (const node of nodes) {
    const checkpoint = metadata.checkpoint(node);
    if (checkpoint !== undefined) checkpoints.set(node, checkpoint);
  }
  return {
    numPartitions: (node) => metadata.numPartitions(node),
    prepared: (node) => metadata.prepared(node),
    storageLevel: (node) => metadata.storageLevel(node),
    checkpoint: (node) => checkpoints.get(node),
  };
}

/** An extra job reads costly rows to their end, so they may be stolen even if its sink stops early. */
function keptInput(
  { rows, isFilling, keepsAll }: PlannedKeeping,
  request: PipelineRequest,
  enter: (request: PipelineRequest) => number,
): TaskInput & { readonly kind: "cached" } {
  const { rddId, randomStream, isObserved, state } = rows;
  const ownReader = isObserved ? "observes" : "serializes";
  return {
    kind: "cached",
    block: { kind: "rdd", rddId, partition: request.partition },
    level: StorageLevel.MEMORY_AND_DISK.name,
    compute: enter({ ...request, reader: isFilling || request.reader !== undefined ? ownReader : undefined }),
    kept: { state, randomStream, isObserved, keepsAll },
  };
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
