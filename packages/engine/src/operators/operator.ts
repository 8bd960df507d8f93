/**
 * The operator contract: how a node's partitions derive from its parents', and what the operator computes. Each
 * operator is defined in its own file with `defineOperator`, and other packages define theirs in the same way.
 *
 * There are five shapes:
 * - `source` produces rows from a task input.
 * - `row` processes one row at a time (map, filter, flatMap).
 * - `cut` reads whole partitions of its parents as iterables (mapPartitions, zip, coalesce, cogroup).
 * - `alias` passes on one partition of one parent unchanged (union).
 * - `exchange` is a shuffle: one stage writes it and the next stage reads it.
 */

import type { OperatorEmitter } from "../compiler/emit/operator-emitter.js";
import type { Expression, Variable } from "../compiler/ir/expression.js";
import type { StepBuilder } from "../compiler/ir/step-builder.js";
import type { Facts } from "../plan/facts.js";
import type { PrepareTools } from "../plan/prepare.js";
import type { CallSite } from "../rdd/call-site.js";
import type { RddNode } from "../rdd/node.js";
import type { TaskInput } from "../task/task-spec.js";

interface OperatorBase<P> {
  readonly kind: string;
  /** How toDebugString calls it: Spark's class name where there is one. */
  readonly label: string | ((node: RddNode<P>) => string);
  /** User functions and values that the emitted code binds, in the order of `e.binding(index)`. Captured when the action is called. */
  bindings?(params: P): readonly unknown[];
  /** What of the parameters `emit` reads: where that is the same, the text is not written again. Default: all of them. */
  codeParams?(params: P): unknown;
  /** Values known only after `prepare`, in the order of `e.late(index)`. Plain data. */
  lateBindings?(node: RddNode<P>, facts: Facts): readonly unknown[];
  /** What must be found out before stages can be cut: splits of files, bounds of ranges. Done once a node. */
  prepare?(node: RddNode<P>, tools: PrepareTools): Promise<unknown>;
  /** True when `partitions` needs what `prepare` finds. */
  readonly countsAtRunTime?: boolean;
  /** @internal Of a source or an exchange: nobody can tell when it makes some rows before they are asked for, and a chunk of them is no burden. */
  readonly mayRunAhead?: boolean;
  /** Number of partitions; facts of its parents are known. Default: that of the first parent. */
  partitions?(node: RddNode<P>, facts: Facts): number;
}

/** Called in the order of the loop's nesting: `next` writes all that follows. */
export type EmitNext = (row: Expression) => void;

/** The code of a row operator that writes its own. */
export interface RowFragments {
  /** Writes this operator's part of the loop body. */
  row(row: Variable, next: EmitNext): void;
}

export interface SourceOperator<P> extends OperatorBase<P> {
  readonly shape: "source";
  input(node: RddNode<P>, partition: number, facts: Facts): TaskInput;
  /** Hosts where this partition's data lies. */
  hosts?(node: RddNode<P>, partition: number, facts: Facts): readonly string[];
  emit(e: OperatorEmitter<P>, next: EmitNext): void;
  /** Emits nothing but the number of rows, as an expression, where that needs no loop. */
  emitCount?(e: OperatorEmitter<P>): string;
  /** The same for the block of all rows, where they lie in one. */
  emitBlock?(e: OperatorEmitter<P>): string;
}

/** A row operator that is described by IR steps, which the passes can analyze. */
export interface LoweredRowOperator<P> extends OperatorBase<P> {
  readonly shape: "row";
  /** Appends the steps for one row, and returns the row that is passed on. */
  lower(ir: StepBuilder, row: Expression): Expression;
}

/** A row operator that writes its own code. It always receives the complete row. */
export interface CustomRowOperator<P> extends OperatorBase<P> {
  readonly shape: "row";
  emit(e: OperatorEmitter<P>): RowFragments;
}

export type RowOperator<P> = LoweredRowOperator<P> | CustomRowOperator<P>;

export interface ParentPartition {
  readonly input: number;
  readonly partition: number;
}

export interface CutOperator<P> extends OperatorBase<P> {
  readonly shape: "cut";
  /** For each port (an iterable that the code reads by `e.port(index)`): the parents' partitions in it, one after the other. Default: one port, the same partition of the first parent. */
  ports?(node: RddNode<P>, partition: number, facts: Facts): readonly (readonly ParentPartition[])[];
  /** True when `emit` writes `await`: the pipeline becomes asynchronous. */
  readonly async?: boolean;
  readonly barrier?: boolean;
  emit(e: OperatorEmitter<P>, next: EmitNext): void;
}

export interface AliasOperator<P> extends OperatorBase<P> {
  readonly shape: "alias";
  partitions(node: RddNode<P>, facts: Facts): number;
  /** Where a partition comes from. Default: its parents' partitions, one parent after the other. */
  parent?(node: RddNode<P>, partition: number, facts: Facts): ParentPartition;
}

export interface ExchangeOperator<P> extends OperatorBase<P> {
  readonly shape: "exchange";
  partitions(node: RddNode<P>, facts: Facts): number;
  /** The end of the map stage: a sink whose result is a MapOutput. */
  emitWrite(e: OperatorEmitter<P>): SinkFragments;
  /** The beginning of the reduce stage. */
  emitRead(e: OperatorEmitter<P>, next: EmitNext): void;
  /** Writes code that yields the shuffle's batches of pairs unchanged. Returns false if they need processing. */
  emitPairBatches?(e: OperatorEmitter<P>): boolean;
}

/** What an action computes in each partition. */
export interface SinkOperator<P> {
  readonly kind: string;
  readonly shape: "sink";
  /** Its result is a block of all rows, as a cache keeps them: such a block is given as it lies there. */
  readonly returnsRows?: boolean;
  bindings?(params: P): readonly unknown[];
  /** What of the parameters `emit` reads. Default: all of them. */
  codeParams?(params: P): unknown;
  emit(e: OperatorEmitter<P>): SinkFragments;
}

/**
 * A kind of expression that a sink handles without materializing it:
 * - `copiesRows` and `copiesValues`: a `stored` row, or a pair with a `stored` value.
 * - `writesFields`: a literal.
 * - `hashesWords`: a `word` as its key.
 */
export type SinkCapability = "copiesRows" | "copiesValues" | "writesFields" | "hashesWords";

export interface SinkFragments {
  readonly capabilities?: readonly SinkCapability[];
  /** Appends steps that compute the part of a row that the sink needs. By default `row` gets the complete row. */
  lower?(ir: StepBuilder, row: Expression): Expression;
  /** Writes the sink's part of the loop body. It may be called more than once, for alternative loops. */
  row(row: Expression): void;
  /** Called instead of `row` with code for the number of rows, if that is known without a loop. */
  rowCount?(count: string): void;
  /** Writes the code after the loop. Returns code for the task's result: a block or a MapOutput. */
  end(): string;
}

/**
 * What `defineOperator` takes: `shape` says which members there are beside `kind`, `label` and `emit`. `source` makes rows from a task's input, `row` takes
 * one row after the other, `cut` whole partitions as iterables, `alias` passes a parent's partition on, `exchange` is a shuffle.
 */
export type Operator<P> = SourceOperator<P> | RowOperator<P> | CutOperator<P> | AliasOperator<P> | ExchangeOperator<P>;
export type AnyOperator = Operator<never>;

/** An action's sink with its parameters: frozen data, as a node is. */
export interface Sink<P = unknown> {
  readonly operator: SinkOperator<P>;
  readonly params: P;
  /** Whose code it runs, where that is not the action's own. */
  readonly site?: CallSite;
}
