/**
 * Compiles a pipeline, a sequence of operators without a shuffle, to the source of one function:
 *
 *     operators -> IR (`ir/`) -> passes (`passes/`) -> source (`emit/`)
 *
 * With no pass enabled the function calls each user function once per row, in order. That defines the result.
 *
 * A function may modify the row that it is given, so lowering copies the values that an operator itself repeats.
 */

import { constructsTypedArrays } from "../analysis/array-allocations.js";
import { editsInConstantTime, takesConstantTime } from "../analysis/constant-time.js";
import { hasSideEffects } from "../analysis/effects.js";
import { UNKNOWN, type ValueInfo } from "../analysis/function-info.js";
import { spreadRewriteOffset } from "../analysis/spread-rewrite.js";
import { ESCAPES } from "../analysis/uses.js";
import { assert } from "../lib/assert.js";
import type { OptimizationName } from "../lib/optimizations.js";
import type { RddNode } from "../lineage/node.js";
import { SCAN } from "./emit/expressions.js";
import { type BindingRef, FunctionBuilder, type InputRef, POOL, ROW_RUN, ROW_SCAN } from "./emit/function-builder.js";
import { emitOffer, emitOutputs, shapedLike } from "./emit/offers.js";
import { OperatorEmitter, type Scanner } from "./emit/operator-emitter.js";
import {
  type EndFragments,
  flattenChunks,
  writeBlock,
  yieldCachedPairBatches,
  yieldChunks,
  yieldNothing,
  yieldPairBatches,
  yieldRows,
} from "./emit/pipeline-ends.js";
import { emitBatchScan, emitTextScan, type ScanVersions } from "./emit/scans.js";
import { emitSteps, newVariable } from "./emit/steps.js";
import { PipelineStepBuilder } from "./ir/builder.js";
import { constant, type Expression, tuple, type Variable } from "./ir/expression.js";
import type { Owner, Pipeline, Scan, Step } from "./ir/pipeline.js";
import type { RowFragments } from "./operator.js";
import { bindingsOf, operatorOf, repeatedPartOf } from "./operator-registry.js";
import { runPasses } from "./passes/passes.js";
import type { CompilerOptions, PipelineEnd, PipelineRequest } from "./pipeline-request.js";
import { isQuickRun, type Run, runOf } from "./row-run.js";
import { scanRoleOf } from "./scan-role.js";

export interface CompiledPipeline {
  readonly source: string;
  readonly bindings: readonly BindingRef[];
  readonly inputs: readonly InputRef[];
  readonly sites: readonly Owner[];
  /** The optimizations that changed the pipeline or its functions. */
  readonly passes: readonly OptimizationName[];
  /** The first operator that constructs a typed array for each row, unless such arrays are pooled. */
  readonly allocates: Owner | undefined;
  /** Whether the end only reads or serializes its rows. */
  readonly serializesRows: boolean;
}

export function compilePipeline(request: PipelineRequest, options: CompilerOptions): CompiledPipeline {
  return new PipelineCompiler(request, options).compile();
}

/** Returns the operator at the end of a pipeline, if there is one. */
export function ownerOfEnd(end: PipelineEnd): Owner | undefined {
  if (end.kind === "rows") return undefined;
  if (end.kind === "pairs") return end.consumer;
  return end.kind === "sink" || end.kind === "chunk" ? end.sink : end.node;
}

export function runOfPipeline(
  { head, operators, end }: PipelineRequest,
  { describe }: CompilerOptions,
): Run | undefined {
  const run = runOf(head.kind === "operator" ? head.node : undefined, operators, "sink" in end ? end.sink : undefined);
  // Even a quick part of a chain tells the next part the positions of its rows.
  return end.kind !== "chunk" && isQuickRun(run, describe) ? undefined : run;
}

class PipelineCompiler {
  readonly #request: PipelineRequest;
  readonly #options: CompilerOptions;
  readonly #fn: FunctionBuilder;
  readonly #endOwner: Owner;
  readonly #fired = new Set<OptimizationName>();
  readonly #run: Run | undefined;
  /** What the fused loop passes to the sink. */
  #output: Expression = constant(undefined);
  #serializesRows = false;
  #isFold = false;
  /** The code of the row operators that write their own. */
  readonly #customSteps = new Map<RddNode, RowFragments>();

  constructor(request: PipelineRequest, options: CompilerOptions) {
    this.#request = request;
    this.#options = options;
    const analyzed = options.optimizations.has("copyElision") ? options.describe : () => UNKNOWN;
    this.#fn = new FunctionBuilder(request.isAsync, options.optimizations.has("stringDictionaries"), analyzed);
    this.#fn.describe = options.describe;
    this.#fn.elidesCopies = options.optimizations.has("copyElision");
    this.#endOwner = ownerOfEnd(request.end) ?? request.head.node;
    this.#run = runOfPipeline(request, options);
  }

  compile(): CompiledPipeline {
    const source = (this.#request.operators.length === 0 ? this.#forwardBlocks() : undefined) ?? this.#loopOverRows();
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
    return {
      source,
      bindings,
      inputs,
      sites,
      passes: [...this.#fired],
      allocates: this.#allocatingOperator(),
      serializesRows: this.#serializesRows,
    };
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
    const { head, operators, end, isAsync } = this.#request;
    const mayRunAhead =
      head.kind === "cached" || (head.kind === "operator" && operatorOf(head.node).mayRunAhead === true);
    const isChunked = end.kind === "rows" && operators.length === 0 && !isAsync && mayRunAhead;
    const sink = this.#emitEnd(isChunked);
    this.#serializesRows = sink.use?.kind === "unused" || this.#run?.sink !== undefined;
    this.#isFold = sink.releasesArrays !== undefined;
    for (const node of operators) {
      const operator = operatorOf(node);
      assert(operator.shape === "row", `${node.kind} is a row operator`);
      if ("emit" in operator) this.#customSteps.set(node, operator.emit(new OperatorEmitter(this.#fn, node)));
    }
    const count = sink.rowCount !== undefined && operators.length === 0 ? this.#knownRowCount() : undefined;
    if (count === undefined) this.#fn.counting = this.#counting(isChunked);
    this.#fn.scanRole = scanRoleOf(this.#request, this.#options);
    if (count === undefined) this.#emitRun(sink);
    else sink.rowCount?.(count);
    const source = this.#fn.finish(yields(end), () => sink.end?.());
    return isChunked ? flattenChunks(source) : source;
  }

  #counting(isChunked: boolean): FunctionBuilder["counting"] {
    const { head, end } = this.#request;
    if (end.kind === "chunk") return "none";
    const operator = operatorOf(head.node);
    if (isChunked || (head.kind === "operator" && operator.shape === "partition" && operator.countsRows === true))
      return "runtime";
    const isQuick = this.#run === undefined ? editsInConstantTime : takesConstantTime;
    return this.#knownBindings()?.every(isQuick) === true ? "batches" : "rows";
  }

  #emitEnd(isChunked: boolean): EndFragments {
    const { end } = this.#request;
    const e = new OperatorEmitter(this.#fn, this.#endOwner);
    switch (end.kind) {
      case "rows":
        return isChunked ? yieldChunks(e) : yieldRows(e);
      case "chunk":
        return end.sink === undefined ? yieldRows(e) : yieldNothing(e, end.sink.operator.emit(e));
      case "pairs":
        if (end.use !== undefined) this.#fired.add("shufflePruning");
        return yieldPairBatches(e, end.use);
      case "fill":
        return writeBlock(e);
      case "sink":
        return end.sink.operator.emit(e);
      case "write": {
        const operator = operatorOf(end.node);
        assert(operator.shape === "exchange", "only an exchange writes a shuffle");
        if (end.use !== undefined) this.#fired.add("shufflePruning");
        return operator.emitWrite(e, end.use ?? ESCAPES);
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

  /** Writes the loop, with the start and the end of the run if there is one. */
  #emitRun(sink: EndFragments): void {
    const fn = this.#fn;
    const { end, offersRows } = this.#request;
    const run = this.#run;
    if (run === undefined) return this.#emitHead(sink);
    fn.runOwners = run.owners;
    fn.w.line(`const ${ROW_RUN} = ${end.kind === "chunk" ? "p.chunk.run" : "t.runs.start(p.stealing)"};`);
    if (end.kind === "chunk") fn.runInput = () => "p.chunk.rows";
    fn.showsIterables = end.kind === "chunk";
    if (offersRows !== true) return this.#emitHead(sink);
    const emitOutput = (output: Variable) => this.#emitOutput(output, sink);
    const { calls } = run;
    if (calls === undefined) {
      this.#emitHead(sink);
      return emitOutputs(fn, "for", `${ROW_RUN}.finish()`, emitOutput);
    }
    fn.runInput = (open) => `${ROW_RUN}.until(${open()})`;
    const emitLoops = () => {
      this.#emitHead(sink);
      emitOutputs(fn, "for await", `${ROW_RUN}.rest(${ROW_SCAN})`, (output) => {
        emitOutput(output);
        fn.w.line(fn.site(calls));
      });
    };
    fn.w.block("try", emitLoops, `} finally { await ${ROW_RUN}.closeSource(); }`);
  }

  /** Writes the sink's code for an output of an offered row. */
  #emitOutput(output: Variable, sink: EndFragments): void {
    if (this.#run?.sink !== undefined) return sink.row(output);
    const steps: Step[] = [];
    const context = { steps, describe: this.#options.describe, newVariable: () => newVariable(this.#fn) };
    const lowered = sink.lower?.(new PipelineStepBuilder(context, this.#endOwner), output) ?? output;
    emitSteps(this.#fn, steps, () => sink.row(shapedLike(this.#output, lowered)));
  }

  /** Writes the steps and the sink for one row. The run begins after the last operator that writes its own code. */
  #emitSteps({ scan, steps, output }: Pipeline, scanned: Expression, sink: EndFragments): void {
    const fn = this.#fn;
    const start = steps.findLastIndex(({ kind }) => kind === "custom") + 1;
    const before = steps[start - 1];
    const emitRun = () => emitSteps(fn, steps.slice(start), () => sink.row(output));
    emitSteps(fn, steps.slice(0, start), () => {
      // An asynchronous operator begins its rows itself, and a scan of words has replaced the functions.
      if (this.#run === undefined || this.#run.calls !== undefined || scan.kind === "words") return emitRun();
      if (this.#request.offersRows !== true) {
        fn.w.line(`${ROW_RUN}.begin();`);
        return emitRun();
      }
      const first: Expression = scan.kind === "fields" ? { kind: "line" } : scanned;
      emitOffer(fn, before?.kind === "custom" ? before.result : first, (it) => this.#emitOutput(it, sink), emitRun);
    });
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
    else if (head.kind === "chunk") e.iterate("p.chunk.rows", next);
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
    const hasBatches = scan.kind === "custom" ? scan.isRange : scan.kind !== "records";
    this.#output = optimized.output;
    const emitRow = (pipeline: Pipeline) => {
      // Counting can fail the task. The handler must then not read the variables of the last row's site, which are unset again.
      if (fn.counting === "rows" || (fn.counting === "batches" && !hasBatches))
        fn.w.line(`$s = 0; ${ROW_SCAN}.next();`);
      if (optimized.pooledSources !== undefined) {
        if (scan.kind === "batches") fn.beforeRows.add(`${POOL}.check(t.batches.holdsPlainData(${SCAN.batch}));`);
        fn.w.line(sink.releasesArrays!(POOL));
      }
      this.#emitSteps(pipeline, row, sink);
    };
    return { original, optimized, emitRow };
  }

  /** Builds the IR of everything that happens to a scanned row. */
  #lower(scan: Scan, scanned: Expression, sink: EndFragments): Pipeline {
    const steps: Step[] = [];
    const context = { steps, describe: this.#options.describe, newVariable: () => newVariable(this.#fn) };
    const { head, operators } = this.#request;
    let row = scanned;
    if (head.kind === "operator") row = withCopies(new PipelineStepBuilder(context, head.node), head.node, row);
    for (const node of operators) {
      const ir = new PipelineStepBuilder(context, node);
      const operator = operatorOf(node);
      row =
        "lower" in operator
          ? operator.lower(ir, row, node.params)
          : ir.custom(this.#customSteps.get(node) as RowFragments, row);
      row = withCopies(ir, node, row);
    }
    const output = sink.lower?.(new PipelineStepBuilder(context, this.#endOwner), row) ?? row;
    const bindings = () => this.#knownBindings();
    const isPure = () => bindings()?.some(hasSideEffects) === false;
    const outputUse = sink.use ?? ESCAPES;
    // A stolen row has no columns to copy, so the bytes of a map output would depend on which rows were stolen.
    const isStolenOften = this.#request.offersRows === true && !isPure();
    const sinkCapabilities = (sink.capabilities ?? []).filter((name) => !(isStolenOften && name === "copiesValues"));
    return { scan, steps, output, outputUse, sinkCapabilities, isPure, bindings };
  }

  #knownBindings(): ValueInfo[] | undefined {
    const { operators, end } = this.#request;
    // A consumer runs between the rows, and nothing is known about it or about an operator's own code.
    if (yields(end) || this.#customSteps.size > 0) return undefined;
    const owners = end.kind === "fill" ? operators : [...operators, this.#endOwner];
    return owners.flatMap((owner) => this.#describe(owner));
  }

  #describe(owner: Owner): ValueInfo[] {
    return bindingsOf(owner).map((_, at) => this.#options.describe(owner, at));
  }

  #allocatingOperator(): Owner | undefined {
    const { operators, end } = this.#request;
    const hasPool = this.#fired.has("arrayPooling");
    const owners = end.kind === "sink" && this.#isFold ? [...operators, end.sink] : operators;
    return owners.find((owner) => this.#describe(owner).some((value) => constructsTypedArrays(value, hasPool)));
  }
}

function yields({ kind }: PipelineEnd): boolean {
  return kind === "rows" || kind === "pairs" || kind === "chunk";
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
