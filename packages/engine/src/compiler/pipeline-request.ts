/** What the planner asks the compiler for. */

import type { ValueInfo } from "../analysis/function-info.js";
import type { Use } from "../analysis/uses.js";
import type { Optimizations } from "../lib/optimizations.js";
import type { RddNode } from "../lineage/node.js";
import type { Owner } from "./ir/pipeline.js";
import type { Sink } from "./operator.js";

export interface PipelineHead {
  /**
   * `operator` runs the node's own code, `cached` reads its cached block, and `continued` reads the rows of a
   * pipeline that was split because it grew too long, or at an RDD that the action repeats or keeps. `chunk` reads rows that a
   * task has offered.
   */
  readonly kind: "operator" | "cached" | "continued" | "chunk";
  readonly node: RddNode;
}

export type PipelineEnd =
  /** Yields rows to another pipeline. */
  | { readonly kind: "rows" }
  /** Yields the outputs of offered rows. With a sink, it runs the steps of that, and yields undefined for each row. */
  | { readonly kind: "chunk"; readonly sink: Sink | undefined }
  /** Yields batches of pairs to `consumer`. With `use`, it may leave out their other parts. */
  | { readonly kind: "pairs"; readonly consumer: RddNode; readonly use?: Use | undefined }
  /** Writes the block that becomes the cached partition of `node`. */
  | { readonly kind: "fill"; readonly node: RddNode }
  /** Writes the map output of the shuffle `node`. With `use`, it leaves out the other parts of the rows. */
  | { readonly kind: "write"; readonly node: RddNode; readonly use?: Use | undefined }
  | { readonly kind: "sink"; readonly sink: Sink };

export interface PipelineRequest {
  readonly head: PipelineHead;
  /** The row operators between the head and the end, first to last. */
  readonly operators: readonly RddNode[];
  readonly end: PipelineEnd;
  readonly isAsync: boolean;
  /** Whether other slots may steal the rows of its run. */
  readonly offersRows?: boolean;
}

export interface CompilerOptions {
  readonly optimizations: Optimizations;
  /** Describes an element of an operator's `bindings` as it was when the action was called. */
  describe(owner: Owner, binding: number): ValueInfo;
}
