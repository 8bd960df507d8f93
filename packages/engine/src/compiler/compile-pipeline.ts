/**
 * Compiles a pipeline, a chain of operators without a shuffle, to the source of one function:
 *
 *     operators -> IR (`ir/`) -> passes (`passes/`) -> source (`emit/`)
 *
 * With no pass enabled the function calls each user function once per row, in order. That defines the result.
 *
 * A function may modify the row that it is given, so lowering copies the values that an operator itself repeats.
 */

import { constructsTypedArrays } from "../analysis/array-allocations.js";
import { hasSideEffects } from "../analysis/effects.js";
import { UNKNOWN, type ValueInfo } from "../analysis/function-info.js";
import { spreadRewriteOffset } from "../analysis/spread-rewrite.js";
import { ESCAPES } from "../analysis/uses.js";
import { assert } from "../lib/assert.js";
import type { OptimizationName, Optimizations } from "../lib/optimizations.js";
import type { RddNode } from "../lineage/node.js";
import { SCAN } from "./emit/expressions.js";
import { type BindingRef, FunctionBuilder, type InputRef, POOL } from "./emit/function-builder.js";
import { OperatorEmitter, type Scanner } from "./emit/operator-emitter.js";
import {
  type EndFragments,
  flattenChunks,
  writeBlock,
  yieldCachedPairBatches,
  yieldChunks,
  yieldPairBatches,
  yieldRows,
} from "./emit/pipeline-ends.js";
import { emitBatchScan, emitTextScan, type ScanVersions } from "./emit/scans.js";
import { emitSteps, newVariable } from "./emit/steps.js";
import { PipelineStepBuilder } from "./ir/builder.js";
import { type Expression, tuple } from "./ir/expression.js";
import type { Owner, Pipeline, Scan, Step } from "./ir/pipeline.js";
import type { RowFragments, Sink } from "./operator.js";
import { bindingsOf, operatorOf, repeatedPartOf } from "./operator-registry.js";
import { runPasses } from "./passes/passes.js";

export interface PipelineHead {
  /**
   * `operator` runs the node's own code, `cached` reads its cached block, and `continued` reads the rows of a
   * pipeline that was split because it grew too long, or at an RDD that the action repeats.
   */
  readonly kind: "operator" | "cached" | "continued";
  readonly node: RddNode;
}

export type PipelineEnd =
  /** Yields rows to another pipeline. */
  | { readonly kind: "rows" }
  /** Yields batches of pairs to `consumer`. */
  | { readonly kind: "pairs"; readonly consumer: RddNode }
  /** Writes the block that becomes the cached partition of `node`. */
  | { readonly kind: "fill"; readonly node: RddNode }
  /** Writes the map output of the shuffle `node`. */
  | { readonly kind: "write"; readonly node: RddNode }
  | { readonly kind: "sink"; readonly sink: Sink };

export interface PipelineRequest {
  readonly head: PipelineHead;
  /** The row operators between the head and the end, first to last. */
  readonly chain: readonly RddNode[];
  readonly end: PipelineEnd;
  readonly isAsync: boolean;
}

export interface CompilerOptions {
  readonly optimizations: Optimizations;
  /** Describes an element of an operator's `bindings` as it was when the action was called. */
  describe(owner: Owner, binding: number): ValueInfo;
}

export interface CompiledPipeline {
  readonly source: string;
  readonly bindings: readonly BindingRef[];
  readonly inputs: readonly InputRef[];
  readonly sites: readonly Owner[];
  /** The optimizations that changed the pipeline or its functions. */
  readonly passes: readonly OptimizationName[];
  /** The first operator that constructs a typed array for each row, unless such arrays are pooled. */
  readonly allocates: Owner | undefined;
}

export function compilePipeline(request: PipelineRequest, options: CompilerOptions): CompiledPipeline {
  return new PipelineCompiler(request, options).compile();
}

/** Returns the operator at the end of a pipeline, if there is one. */
export function ownerOfEnd(end: PipelineEnd): Owner | undefined {
  if (end.kind === "rows") return undefined;
  if (end.kind === "pairs") return end.consumer;
  return end.kind === "sink" ? end.sink : end.node;
}

class PipelineCompiler {
  readonly #request: PipelineRequest;
  readonly #options: CompilerOptions;
  readonly #fn: FunctionBuilder;
  readonly #endOwner: Owner;
  readonly #fired = new Set<OptimizationName>();
  #isFold = false;
  /** The code of the operators in the chain that write their own. */
  readonly #customSteps = new Map<RddNode, RowFragments>();

  constructor(request: PipelineRequest, options: CompilerOptions) {
    this.#request = request;
    this.#options = options;
    const analyzed = options.optimizations.has("copyElision") ? options.describe : () => UNKNOWN;
    this.#fn = new FunctionBuilder(request.isAsync, options.optimizations.has("stringDictionaries"), analyzed);
    this.#endOwner = ownerOfEnd(request.end) ?? request.head.node;
  }

  compile(): CompiledPipeline {
    const source = (this.#request.chain.length === 0 ? this.#forwardBlocks() : undefined) ?? this.#loopOverRows();
    const { bindings, inputs, sites } = this.#fn;
    const { optimizations, describe } = this.#options;
    // Capture applies this rewrite to the function's own source, so it is only reported here.
    const isRewritten = (value: ValueInfo) =>
      value.kind === "function" && spreadRewriteOffset(value.tree?.root, value.source) !== undefined;
    if (
      optimizations.has("spreadRewrite") &&
      bindings.some((it) => !it.late && isRewritten(describe(it.owner, it.index)))
    )
      this.#fired.add("spreadRewrite");
    return { source, bindings, inputs, sites, passes: [...this.#fired], allocates: this.#allocatingOperator() };
  }

  /** Compiles a pipeline whose head already has the rows in the form that the end needs. */
  #forwardBlocks(): string | undefined {
    const { head, end, isAsync } = this.#request;
    const e = new OperatorEmitter(this.#fn, head.node);
    const operator = operatorOf(head.node);
    if (end.kind === "pairs" && head.kind === "cached") {
      yieldCachedPairBatches(new OperatorEmitter(this.#fn, end.consumer), cachedBatches(e));
      return this.#fn.finish(true, () => undefined);
    }
    if (end.kind === "pairs" && head.kind === "operator" && operator.shape === "exchange")
      return operator.emitPairBatches?.(e) === true ? this.#fn.finish(true, () => undefined) : undefined;
    if (isAsync || !(end.kind === "fill" || (end.kind === "sink" && end.sink.operator.returnsRows === true)))
      return undefined;
    if (head.kind === "cached") return this.#fn.finish(false, () => `t.blocks.cachedBlock(${e.cached()})`);
    const block = head.kind === "operator" && operator.shape === "source" ? operator.emitBlock?.(e) : undefined;
    return block === undefined ? undefined : this.#fn.finish(false, () => block);
  }

  #loopOverRows(): string {
    const { head, chain, end, isAsync } = this.#request;
    const mayRunAhead =
      head.kind === "cached" || (head.kind === "operator" && operatorOf(head.node).mayRunAhead === true);
    const isChunked = end.kind === "rows" && chain.length === 0 && !isAsync && mayRunAhead;
    const sink = this.#emitEnd(isChunked);
    this.#isFold = sink.releasesArrays !== undefined;
    for (const node of chain) {
      const operator = operatorOf(node);
      assert(operator.shape === "row", `${node.kind} is a row operator`);
      if ("emit" in operator) this.#customSteps.set(node, operator.emit(new OperatorEmitter(this.#fn, node)));
    }
    const count = sink.rowCount !== undefined && chain.length === 0 ? this.#knownRowCount() : undefined;
    if (count === undefined) this.#emitHead(sink);
    else sink.rowCount?.(count);
    const source = this.#fn.finish(end.kind === "rows" || end.kind === "pairs", () => sink.end?.());
    return isChunked ? flattenChunks(source) : source;
  }

  #emitEnd(isChunked: boolean): EndFragments {
    const { end } = this.#request;
    const e = new OperatorEmitter(this.#fn, this.#endOwner);
    switch (end.kind) {
      case "rows":
        return isChunked ? yieldChunks(e) : yieldRows(e);
      case "pairs":
        return yieldPairBatches(e);
      case "fill":
        return writeBlock(e);
      case "sink":
        return end.sink.operator.emit(e);
      case "write": {
        const operator = operatorOf(end.node);
        assert(operator.shape === "exchange", "only an exchange writes a shuffle");
        return operator.emitWrite(e);
      }
    }
  }

  /** Returns code for the number of the head's rows, if that needs no loop. */
  #knownRowCount(): string | undefined {
    const { head, isAsync } = this.#request;
    const e = new OperatorEmitter(this.#fn, head.node);
    const operator = operatorOf(head.node);
    if (head.kind === "cached") return isAsync ? undefined : `t.blocks.cachedCount(${e.cached()})`;
    return head.kind === "operator" && operator.shape === "source" ? operator.emitCount?.(e) : undefined;
  }

  #emitHead(sink: EndFragments): void {
    const fn = this.#fn;
    const { head } = this.#request;
    const scanner: Scanner = {
      batches: (batches, arePairs) => {
        const row = newVariable(fn);
        emitBatchScan(fn, batches, this.#optimize({ kind: "batches", row, arePairs }, row, sink));
      },
      records: (row) => {
        const { optimized, emitRow } = this.#optimize({ kind: "records", row }, row, sink);
        const { fields, parts } = optimized.scan as Scan & { kind: "records" };
        return { fields, parts, emitRow: () => emitRow(optimized) };
      },
      lines: (input) => {
        const row = newVariable(fn);
        emitTextScan(fn, input, this.#optimize({ kind: "lines", row }, row, sink));
      },
    };
    const isRange = head.kind === "operator" && head.node.kind === "range";
    const next = (row: Expression) => {
      const { optimized, emitRow } = this.#optimize({ kind: "custom", isRange }, row, sink);
      emitRow(optimized);
    };
    const e = new OperatorEmitter(fn, head.node, scanner);
    const operator = operatorOf(head.node);
    if (head.kind === "cached") e.scanBatches(cachedBatches(e));
    else if (head.kind === "continued") e.iterate(e.input(0), next);
    else if (operator.shape === "exchange") operator.emitRead(e, next);
    else {
      assert(operator.shape === "source" || operator.shape === "partition", `${head.node.kind} can start a pipeline`);
      operator.emit(e, next);
    }
  }

  #optimize(scan: Scan, row: Expression, sink: EndFragments): ScanVersions {
    const original = this.#lower(scan, row, sink);
    const { pipeline: optimized, fired } = runPasses(original, this.#options.optimizations);
    for (const name of fired) this.#fired.add(name);
    const fn = this.#fn;
    fn.pooledSources ??= optimized.pooledSources;
    const emitRow = ({ steps, output }: Pipeline) => {
      if (optimized.pooledSources !== undefined) {
        if (scan.kind === "batches") fn.beforeRows.add(`${POOL}.check(t.batches.holdsPlainData(${SCAN.batch}));`);
        fn.w.line(sink.releasesArrays!(POOL));
      }
      emitSteps(fn, steps, () => sink.row(output));
    };
    return { original, optimized, emitRow };
  }

  /** Builds the IR of everything that happens to a scanned row. */
  #lower(scan: Scan, scanned: Expression, sink: EndFragments): Pipeline {
    const steps: Step[] = [];
    const context = { steps, describe: this.#options.describe, newVariable: () => newVariable(this.#fn) };
    const { head, chain } = this.#request;
    let row = scanned;
    if (head.kind === "operator") row = withCopies(new PipelineStepBuilder(context, head.node), head.node, row);
    for (const node of chain) {
      const ir = new PipelineStepBuilder(context, node);
      const operator = operatorOf(node);
      row = "lower" in operator ? operator.lower(ir, row) : ir.custom(this.#customSteps.get(node) as RowFragments, row);
      row = withCopies(ir, node, row);
    }
    const output = sink.lower?.(new PipelineStepBuilder(context, this.#endOwner), row) ?? row;
    const bindings = () => this.#knownBindings();
    const isPure = () => bindings()?.some(hasSideEffects) === false;
    const outputUse = sink.use ?? ESCAPES;
    return { scan, steps, output, outputUse, sinkCapabilities: sink.capabilities ?? [], isPure, bindings };
  }

  #knownBindings(): ValueInfo[] | undefined {
    const { chain, end } = this.#request;
    // A consumer runs between the rows, and nothing is known about it or about an operator's own code.
    if (end.kind === "rows" || end.kind === "pairs" || this.#customSteps.size > 0) return undefined;
    const owners = end.kind === "fill" ? chain : [...chain, this.#endOwner];
    return owners.flatMap((owner) => this.#describe(owner));
  }

  #describe(owner: Owner): ValueInfo[] {
    return bindingsOf(owner).map((_, at) => this.#options.describe(owner, at));
  }

  #allocatingOperator(): Owner | undefined {
    const { chain, end } = this.#request;
    const hasPool = this.#fired.has("arrayPooling");
    const owners = end.kind === "sink" && this.#isFold ? [...chain, end.sink] : chain;
    return owners.find((owner) => this.#describe(owner).some((value) => constructsTypedArrays(value, hasPool)));
  }
}

function withCopies(ir: PipelineStepBuilder, node: RddNode, row: Expression): Expression {
  const repeated = repeatedPartOf(node);
  if (repeated === undefined) return row;
  if (repeated === "row") return ir.copy(row);
  const [key, value] = ir.unpair(row);
  return tuple(ir.copy(key), value);
}

function cachedBatches(e: OperatorEmitter<unknown>): string {
  return `t.blocks.cachedBatches${e.isAsync ? "Async" : ""}(${e.cached()})`;
}
