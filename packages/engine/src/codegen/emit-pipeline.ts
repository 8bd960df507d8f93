/**
 * A straight run of operators as the source of one function: the first one makes rows, each next one takes them one by one, the end
 * is a sink, a shuffle's writing half, or `yield`.
 */

import { functionFacts } from "../closure/facts.js";
import { assert } from "../lib/assert.js";
import { operatorOf } from "../operators/define-operator.js";
import type { EmitNext, RowFragments, Sink, SinkFragments } from "../operators/operator.js";
import type { RddNode } from "../rdd/node.js";
import { CHUNK_ROWS } from "../task/chunked-rows.js";
import { emitRowWriter } from "./emit-row-writer.js";
import { rowToRead } from "./narrow-row.js";
import { OperatorEmitter } from "./operator-emitter.js";
import type { Reads } from "./param-reads.js";
import type { PartitionVector } from "./partition-vectors.js";
import { type BindingRef, type InputRef, PipelineDraft, type SiteRef } from "./pipeline-draft.js";
import { lentText, type RowRef, wholeText } from "./row-ref.js";

export type PipelineHead =
  /** The head's own code. */
  | { readonly kind: "operator"; readonly node: RddNode }
  /** The cached rows of a persisted node; computed by another pipeline (port 0) when they are not there. */
  | { readonly kind: "cached"; readonly node: RddNode }
  /** Rows of a pipeline that was cut because it grew too long. */
  | { readonly kind: "continued"; readonly node: RddNode };

export type PipelineEnd =
  /** Rows for another pipeline. `reads`: what that reads of each, if not all. */
  | { readonly kind: "rows"; readonly reads?: Reads; readonly vectors?: VectorsRead | undefined }
  /** One block of all rows, to be kept as the cached partition of `node`. */
  | { readonly kind: "fill"; readonly node: RddNode }
  /** Keys and values of pairs, for `consumer`: it is who asks for pairs. */
  | { readonly kind: "pairs"; readonly consumer: RddNode }
  | { readonly kind: "sink"; readonly sink: Sink }
  | { readonly kind: "write"; readonly node: RddNode };

/** What the first function of `consumer` only reads. */
export interface VectorsRead {
  readonly consumer: RddNode;
  readonly list: readonly PartitionVector[];
}

export interface PipelineText {
  readonly source: string;
  readonly bindings: readonly BindingRef[];
  readonly inputs: readonly InputRef[];
  readonly sites: readonly SiteRef[];
  /** Whether all between a source and the end takes each row by itself. */
  readonly takesEachRow: boolean;
}

/** `chain` are the row operators between head and end, first to last. `isAsync`: something before it is. */
export function emitPipeline(
  head: PipelineHead,
  chain: readonly RddNode[],
  end: PipelineEnd,
  isAsync: boolean,
): PipelineText {
  const draft = new PipelineDraft();
  draft.isAsync = isAsync;
  const block = chain.length === 0 && givesRows(end) && !isAsync ? blockOf(draft, head) : undefined;
  if (block !== undefined)
    return textOf(
      draft,
      draft.source("task", () => block),
      false,
    );
  if (end.kind === "pairs" && chain.length === 0 && emitOwnBatches(draft, head, end.consumer))
    return textOf(
      draft,
      draft.source("rows", () => undefined),
      false,
    );
  const takesEach = head.kind === "operator" && chain.every(takesEachRow);
  draft.readsParts = takesEach && takesParts(end);
  const isChunked = end.kind === "rows" && !isAsync && mayRunAhead(head, chain);
  const last = isChunked
    ? rowChunks(draft, end.reads, chain.length === 0 && head.kind === "cached" ? end.vectors : undefined)
    : endFragments(draft, end);
  const count = last.rows !== undefined && chain.length === 0 ? countOf(draft, head) : undefined;
  const ends: (() => void)[] = [];
  if (count !== undefined && last.rows !== undefined) last.rows(count);
  else {
    let next: EmitNext = last.row;
    for (let index = chain.length - 1; index >= 0; index--) {
      const fragments = rowFragments(draft, chain[index] as RddNode);
      if (fragments.end !== undefined) ends.unshift(fragments.end);
      const following = next;
      next = (row) => fragments.row(row, following);
    }
    emitHead(draft, head, next);
  }
  const source = draft.source(end.kind === "rows" || end.kind === "pairs" ? "rows" : "task", () => {
    for (const write of ends) write();
    return last.end?.();
  });
  return textOf(draft, isChunked ? oneByOne(source) : source, takesEach && !chain.some(keepsState));
}

function textOf({ bindings, inputs, sites }: PipelineDraft, source: string, takesEachRow: boolean): PipelineText {
  return { source, bindings, inputs, sites, takesEachRow };
}

/** Whether the end is one block of all rows. */
function givesRows(end: PipelineEnd): boolean {
  return end.kind === "fill" || (end.kind === "sink" && end.sink.operator.givesRows === true);
}

/** The block in which the head's rows lie already, as an expression. */
function blockOf(draft: PipelineDraft, head: PipelineHead): string | undefined {
  const emitter = new OperatorEmitter(draft, head.node);
  if (head.kind === "cached") return `t.cachedBlock(${emitter.cached()})`;
  const operator = operatorOf(head.node);
  return head.kind === "operator" && operator.shape === "source" ? operator.emitBlock?.(emitter) : undefined;
}

function takesParts(end: PipelineEnd): boolean {
  return end.kind === "sink" && end.sink.operator.takesParts?.(end.sink.params) === true;
}

function takesEachRow(node: RddNode): boolean {
  const operator = operatorOf(node);
  return operator.shape === "row" && operator.eachRow === true;
}

/** Whether a function of the node counts rows, or remembers those it has seen, in what it has captured: each partition begins anew, and an estimate does not mind. */
export function keepsState(node: RddNode): boolean {
  const functions =
    operatorOf(node)
      .bindings?.(node.params)
      .filter((binding) => typeof binding === "function") ?? [];
  return functions.some((f) => {
    const { assignedNames, mutatedNames } = functionFacts(Function.prototype.toString.call(f));
    return assignedNames.length > 0 || mutatedNames.length > 0;
  });
}

interface EndFragments {
  row(row: RowRef): void;
  rows?: ((count: string) => void) | undefined;
  end?: (() => string | undefined) | undefined;
}

function endFragments(draft: PipelineDraft, end: PipelineEnd): EndFragments {
  switch (end.kind) {
    case "rows":
      return { row: (row) => draft.body.line(`yield ${wholeText(rowToRead(end.reads, row))};`) };
    case "pairs":
      return pairBatches(draft, end.consumer);
    case "fill":
      return emitRowWriter(new OperatorEmitter(draft, end.node));
    case "sink":
      return end.sink.operator.emit(new OperatorEmitter(draft, end.sink));
    case "write": {
      const operator = operatorOf(end.node);
      assert(operator.shape === "exchange", "only an exchange writes");
      return operator.emitWrite(new OperatorEmitter(draft, end.node)) satisfies SinkFragments;
    }
  }
}

/** Hands pairs over in the batches in which the head has them already. False: it has none. */
function emitOwnBatches(draft: PipelineDraft, head: PipelineHead, consumer: RddNode): boolean {
  const [e, own] = [new OperatorEmitter(draft, consumer), new OperatorEmitter(draft, head.node)];
  if (head.kind === "cached") {
    const [batch, rows, index] = [e.fresh("batch"), e.fresh("rows"), e.fresh("i")];
    e.w.block(e.forEach(batch, cachedBatches(draft, own)), () => {
      e.w.block(`if (!t.hasPairs(${batch}))`, () => {
        e.w.line(`const ${rows} = ${batch}.column();`);
        e.loop(`for (let ${index} = 0; ${index} < ${rows}.length; ${index}++)`, () => {
          e.pair(e.assign(`${rows}[${index}]`));
        });
      });
      e.w.line(`yield ${batch};`);
    });
    return true;
  }
  const operator = operatorOf(head.node);
  const batches = operator.shape === "exchange" ? operator.emitPairBatches?.(own) : undefined;
  if (batches !== undefined) e.w.line(`yield* ${batches};`);
  return batches !== undefined;
}

function cachedBatches(draft: PipelineDraft, e: OperatorEmitter<unknown>): string {
  return draft.isAsync ? `t.cachedBatchesAsync(${e.cached()})` : `t.cachedBatches(${e.cached()})`;
}

/** Whether nobody can tell that rows are made before they are asked for: they are at hand, and meet no function of the user's. */
function mayRunAhead(head: PipelineHead, chain: readonly RddNode[]): boolean {
  if (!chain.every((node) => takesEachRow(node) && operatorOf(node).bindings === undefined)) return false;
  if (head.kind !== "operator") return head.kind === "cached";
  return operatorOf(head.node).mayRunAhead === true;
}

/** Rows gathered in arrays, for `ChunkedRows`. */
function rowChunks(draft: PipelineDraft, reads: Reads, vectors: VectorsRead | undefined): EndFragments {
  const textOf = (part: RowRef) => (vectors && viewText(draft, vectors, part)) ?? wholeText(part);
  const [chunk, count] = [draft.let("chunk", "t.emptyChunk()"), draft.let("n", "0")];
  return {
    row(row) {
      draft.body.line(`${chunk}[${count}++] = ${textOf(rowToRead(reads, row, textOf))};`);
      draft.body.line(`if (${count} === ${CHUNK_ROWS}) { yield ${chunk}; ${chunk} = t.emptyChunk(); ${count} = 0; }`);
    },
    end: () => void draft.body.line(`if (${count} > 0) yield ${chunk}.slice(0, ${count});`),
  };
}

/** Undefined where the part of a row is none of these vectors. */
function viewText(draft: PipelineDraft, { consumer, list }: VectorsRead, part: RowRef): string | undefined {
  if (part.kind !== "columns") return undefined;
  const needs = list.find(({ path }) => JSON.stringify(path) === JSON.stringify(part.path))?.needs;
  if (needs === undefined) return undefined;
  const vector = part.reads.vector(part.path);
  vector.scratch.isAhead = true;
  return lentText(vector, draft.binding(consumer, 0, false), needs);
}

/** The source of a pipeline that gives rows, of one that gives chunks of them. */
function oneByOne(source: string): string {
  return `((chunks) => (t, b, p) => t.oneByOne(chunks(t, b, p)))${source}`;
}

/** Keys and values gathered in two arrays: a pair is built and asked for one by one no more. */
function pairBatches(draft: PipelineDraft, consumer: RddNode): EndFragments {
  const e = new OperatorEmitter(draft, consumer);
  const [keys, values] = [e.let("keys", "[]"), e.let("values", "[]")];
  const hand = `yield t.pairs(${keys}, ${values});`;
  return {
    row(row) {
      const [key, value] = e.pair(row);
      e.w.line(`${keys}.push(${wholeText(key)});`);
      e.w.block(`if (${values}.push(${wholeText(value)}) === ${CHUNK_ROWS})`, () =>
        e.w.line(`${hand} ${keys} = []; ${values} = [];`),
      );
    },
    end() {
      e.w.line(`if (${keys}.length > 0) ${hand}`);
      return undefined;
    },
  };
}

function rowFragments(draft: PipelineDraft, node: RddNode): RowFragments {
  const operator = operatorOf(node);
  assert(operator.shape === "row", `${node.kind} takes rows`);
  return operator.emit(new OperatorEmitter(draft, node));
}

/** The number of the head's rows as an expression, where it is known without a loop. */
function countOf(draft: PipelineDraft, head: PipelineHead): string | undefined {
  const emitter = new OperatorEmitter(draft, head.node);
  if (head.kind === "cached") return draft.isAsync ? undefined : `t.cachedCount(${emitter.cached()})`;
  const operator = operatorOf(head.node);
  if (head.kind !== "operator" || operator.shape !== "source" || operator.emitCount === undefined) return undefined;
  return operator.emitCount(emitter);
}

function emitHead(draft: PipelineDraft, head: PipelineHead, next: EmitNext): void {
  const emitter = new OperatorEmitter(draft, head.node);
  if (head.kind === "cached") {
    return emitter.batches(cachedBatches(draft, emitter), next);
  }
  if (head.kind === "continued") return emitter.iterate(emitter.port(0), next);
  const operator = operatorOf(head.node);
  switch (operator.shape) {
    case "source":
    case "cut":
      return operator.emit(emitter, next);
    case "exchange":
      return operator.emitRead(emitter, next);
    default:
      assert(false, `${head.node.kind} cannot begin a pipeline`);
  }
}
