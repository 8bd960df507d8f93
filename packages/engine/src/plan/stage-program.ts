/** Compiles the pipelines of one stage, and collects what executors need to run them. */

import type { Use } from "../analysis/uses.js";
import { type CompiledPipeline, runOfPipeline } from "../compiler/compile-pipeline.js";
import type { BindingRef, InputRef } from "../compiler/emit/function-builder.js";
import { usesOfPairInputs } from "../compiler/input-use.js";
import type { Owner } from "../compiler/ir/pipeline.js";
import { compileCached } from "../compiler/pipeline-cache.js";
import type { CompilerOptions, PipelineHead, PipelineRequest } from "../compiler/pipeline-request.js";
import type { Run } from "../compiler/row-run.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { OptimizationName, Optimizations } from "../lib/optimizations.js";
import type { RddNode } from "../lineage/node.js";
import type { PipelineSpec } from "../runtime/task/task-spec.js";
import type { BindingLocation, BindingScope, CapturedBinding } from "./binding-scope.js";
import { type Demand, endKey, type PipelinePath } from "./pipeline-path.js";
import { partsOf, type RowChain } from "./row-chain.js";
import { notesOf, type SharingNote } from "./sharing-notes.js";
import type { StageLineage } from "./stage-lineage.js";
import type { StageOffers } from "./stage-offers.js";
import type { StealingMode } from "./stealing-rules.js";

/** The source of a pipeline that runs a chain. The parts are pipelines of their own. */
const CHAIN_SOURCE = "(function (t, b, p) { return t.runs.chain(p.chain, t.inputs.open(p.inputs[0])); })";

/** A value of the stage's programs. One that is known only after `prepare` has not been captured yet. */
export type StageBinding =
  { readonly location: BindingLocation } | { readonly node: RddNode; readonly lateIndex: number };

export interface StageCompiler {
  readonly optimizations: Optimizations;
  readonly stealing: StealingMode;
  /** Returns a binding that its scope lacks, such as one of the sink of a sampling job. */
  capture(owner: Owner, index: number): CapturedBinding;
}

export interface StageProgram {
  readonly sources: string[];
  readonly pipelines: PipelineSpec[];
  readonly bindings: StageBinding[];
  /** The optimizations that changed each pipeline. */
  readonly passes: (readonly OptimizationName[])[];
  readonly sharing: SharingNote[];
  /** Call site of each user function; undefined: the action's. */
  readonly sites: (CallSite | undefined)[];
  allocatingSite: string | undefined;
}

export interface PlannedPipeline {
  /** Its place in `StageProgram.pipelines`. */
  readonly index: number;
  readonly inputs: readonly InputRef[];
  /** What it needs of the pairs of each input of its head. Undefined stands for all. */
  readonly pairUses: readonly (Use | undefined)[];
}

type ScopeOf = (owner: Owner) => BindingScope;

export class StageProgramBuilder {
  readonly program: StageProgram = {
    sources: [],
    pipelines: [],
    bindings: [],
    passes: [],
    sharing: [],
    sites: [],
    allocatingSite: undefined,
  };
  readonly #lineage: StageLineage;
  readonly #offers: StageOffers;
  readonly #compiler: StageCompiler;
  readonly #sourceToIndex = new Map<string, number>();
  readonly #bindingToIndex = new Map<string, number>();

  constructor(lineage: StageLineage, offers: StageOffers, compiler: StageCompiler) {
    this.#lineage = lineage;
    this.#offers = offers;
    this.#compiler = compiler;
  }

  findChain(last: RddNode, scope: BindingScope, feedsEnd: boolean): RowChain | undefined {
    const options = this.#options(() => scope);
    return this.#offers.findChain(last, scope, feedsEnd, options);
  }

  /** Adds the fused loop of a path. If it offers rows, the next pipeline is the one that computes a chunk of them. */
  addLoop(path: PipelinePath, demand: Demand): PlannedPipeline {
    const scopeOf: ScopeOf = (owner) => (path.positions.get(owner) ?? demand).scope;
    const options = this.#options(scopeOf);
    const { head, operators } = path;
    const loop = {
      head,
      operators,
      end: this.#offers.endOf(path, demand),
      isAsync: this.#lineage.isAsync(demand.node),
    };
    const run = runOfPipeline(loop, options);
    const { inputs, obstacle } = this.#offers.offerOfRun(run, path, demand.reader);
    this.program.sharing.push(...notesOf(loop, run, obstacle, options));

    const compiled = compileCached({ ...loop, offersRows: inputs !== undefined }, options);
    const { allocates } = compiled;
    if (allocates !== undefined) this.program.allocatingSite ??= "site" in allocates ? String(allocates.site) : "";
    const index = this.program.pipelines.length;
    const checks = this.#offers.checksOfRun(run, path, demand, compiled.serializesRows);
    const stealing = inputs && { stealing: { pipeline: index + 1, inputs, ...checks } };
    this.#add(compiled, scopeOf, { ...this.#classesOf(demand), ...stealing });
    if (run !== undefined && stealing !== undefined) this.#add(compileCached(chunkOf(run, head), options), scopeOf);
    return { index, inputs: compiled.inputs, pairUses: usesOfPairInputs(loop, options) };
  }

  /** Adds the parts of a chain, and then the pipeline that runs them. */
  addChain(chain: RowChain & { readonly isLast: boolean }, demand: Demand): PlannedPipeline {
    const { pipelines, passes, sharing, sites } = this.program;
    const scopeOf: ScopeOf = () => demand.scope;
    const options = this.#options(scopeOf);
    const { inputs, obstacle } = this.#offers.offerOfChain(chain, demand);
    const isAsync = this.#lineage.isAsync(demand.node);
    const parts = partsOf(chain, chain.isLast ? this.#offers.sharedSink : undefined, isAsync);
    const firstPart = pipelines.length;
    for (const part of parts) {
      sharing.push(...notesOf(part, runOfPipeline(part, options), obstacle, options));
      this.#add(compileCached(part, options), scopeOf);
    }

    const index = pipelines.length;
    const endsWithFanOut = parts.findIndex((part) => (part.operators.at(-1) ?? part.head.node) === chain.fanOut);
    const checks = this.#offers.checksOfChain(chain.isLast, demand.reader);
    passes.push(inputs === undefined ? [] : ["workStealing"]);
    pipelines.push({
      source: this.#indexOfSource(CHAIN_SOURCE),
      bindings: pipelines.slice(firstPart).flatMap(({ bindings }) => bindings),
      firstSite: sites.length,
      chain: {
        parts: parts.map((_, at) => firstPart + at),
        ...(endsWithFanOut >= 0 && { firstPartOfElements: endsWithFanOut + 1 }),
        lastPartOfCalls: parts.findLastIndex(({ head }) => head.kind === "operator"),
        isAsync,
        ...(inputs && { stealing: { pipeline: index, inputs, ...checks } }),
      },
    });
    return { index, inputs: [], pairUses: [] };
  }

  /** A pipeline that encodes its rows names their classes. Any other must create its rows from the classes of its consumer. */
  #classesOf({ end, scope }: Demand): Pick<PipelineSpec, "classes"> {
    const isSerialized = end === "root" || endKey(end) === "fill";
    if (!isSerialized || scope.classEnvelopeIds.length === 0) return {};
    return { classes: scope.classEnvelopeIds.map((id) => this.#indexOfBinding({ location: [id, 0] })) };
  }

  #options(scopeOf: ScopeOf): CompilerOptions {
    const describe = (owner: Owner, index: number) => this.#captured(scopeOf(owner), owner, index).info;
    return { optimizations: this.#compiler.optimizations, describe };
  }

  #captured(scope: BindingScope, owner: Owner, index: number): CapturedBinding {
    return scope.find(owner, index) ?? this.#compiler.capture(owner, index);
  }

  #add(compiled: CompiledPipeline, scopeOf: ScopeOf, rest: Pick<PipelineSpec, "classes" | "stealing"> = {}): void {
    const { pipelines, passes, sites } = this.program;
    const bindingOf = ({ owner, index, late }: BindingRef): StageBinding =>
      late && "inputs" in owner
        ? { node: owner, lateIndex: index }
        : { location: this.#captured(scopeOf(owner), owner, index).location };
    passes.push(rest.stealing === undefined ? compiled.passes : [...compiled.passes, "workStealing"]);
    pipelines.push({
      source: this.#indexOfSource(compiled.source),
      bindings: compiled.bindings.map((ref) => this.#indexOfBinding(bindingOf(ref))),
      firstSite: sites.length,
      ...rest,
    });
    for (const owner of compiled.sites) sites.push("site" in owner ? owner.site : undefined);
  }

  #indexOfSource(source: string): number {
    return indexIn(this.program.sources, this.#sourceToIndex, source, source);
  }

  #indexOfBinding(binding: StageBinding): number {
    const key = "location" in binding ? String(binding.location) : `late ${binding.node.id} ${binding.lateIndex}`;
    return indexIn(this.program.bindings, this.#bindingToIndex, key, binding);
  }
}

/** Returns the pipeline that applies a run to a chunk of offered rows. */
function chunkOf(run: Run, head: PipelineHead): PipelineRequest {
  const isAsync = run.calls !== undefined;
  return {
    head: isAsync ? head : { kind: "chunk", node: head.node },
    operators: run.operators,
    end: { kind: "chunk", sink: run.sink },
    isAsync,
  };
}

/** Returns the index of the item with this key, and adds the item if the key is new. */
function indexIn<T>(list: T[], keyToIndex: Map<string, number>, key: string, item: T): number {
  const index = keyToIndex.get(key) ?? list.push(item) - 1;
  keyToIndex.set(key, index);
  return index;
}
