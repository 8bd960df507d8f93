/**
 * The operator contract: how a node's partitions derive from its parents', and what the operator computes. Each
 * operator is defined in its own file with `defineOperator`.
 *
 * There are five shapes:
 * - `source` produces rows from a task input.
 * - `row` processes one row at a time (map, filter, flatMap).
 * - `partition` reads whole partitions of its parents as iterables (mapPartitions, zip, coalesce, cogroup).
 * - `alias` passes on one partition of one parent unchanged (union).
 * - `exchange` is a shuffle: one stage writes it and the next stage reads it.
 */

import type { Use } from "../analysis/uses.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { Parallelism } from "../lib/files/default-splits.js";
import type { RddNode } from "../lineage/node.js";
import type { TaskInput } from "../runtime/task/task-spec.js";
import type { OperatorEmitter } from "./emit/operator-emitter.js";
import type { PieceReader } from "./file-pieces.js";
import type { Expression, Variable } from "./ir/expression.js";
import type { StepBuilder } from "./ir/step-builder.js";
import type { OperatorFacts } from "./operator-facts.js";
import type { PlanMetadata } from "./plan-metadata.js";
import type { PrepareTools } from "./prepare-tools.js";

interface OperatorBase<P> {
  readonly kind: string;
  /** The name shown by toDebugString. Use Spark's class name where there is one. */
  readonly label: string | ((node: RddNode<P>) => string);
  /** What the planner may assume about it. Start from one of the sets in operator-facts.ts. */
  readonly facts: OperatorFacts | ((node: RddNode<P>) => OperatorFacts);
  /** User functions and values that the emitted code binds, in the order of `e.binding(index)`. Captured when the action is called. */
  bindings?(params: P): readonly unknown[];
  /**
   * @internal The fields of parameters and of bound objects that say how rows are computed, but not which. `durable` stores a
   * hash of the names and values of the others, so adding or renaming one of those makes it compute stored rows again.
   */
  readonly tuningFields?: readonly string[];
  /** Returns the parameters that `emit` depends on (all by default). Generated code is reused when they are equal. */
  codeParams?(params: P): unknown;
  /** Values known only after `prepare`, in the order of `e.late(index)`. Plain data. */
  lateBindings?(node: RddNode<P>, metadata: PlanMetadata): readonly unknown[];
  /** Computes the information needed to plan stages, such as file splits or range bounds. Runs once per node. */
  prepare?(node: RddNode<P>, tools: PrepareTools): Promise<unknown>;
  /** @internal True if `prepare` counts the rows of the input, which must therefore keep the values of that job. */
  readonly countsInput?: boolean;
  /** True if `partitions` depends on the result of `prepare`. */
  readonly countsAtRunTime?: boolean;
  /**
   * @internal For a source or an exchange: producing rows ahead of demand is unobservable, and buffering a chunk of
   * them is cheap.
   */
  readonly mayRunAhead?: boolean;
  /** Returns the number of partitions (the first parent's by default). The parents' metadata is already available. */
  partitions?(node: RddNode<P>, metadata: PlanMetadata): number;
}

/** An operator that produces rows, which is any but an alias. */
interface Producer<P> extends OperatorBase<P> {
  /**
   * What the operator itself can put into two output rows: any part of a row, or only the key of a pair. The compiler copies
   * that for each row. What a user's function returns is never copied.
   */
  readonly repeats?: "row" | "key";
  /**
   * @internal Returns what it needs of the rows of an input, if its consumers need `use` of its own rows. By default it needs
   * them whole. An operator with `lower` has no need for this.
   */
  useOfInput?(use: Use, input: number): Use;
}

/** Emits all downstream code for a row. Calls nest in the same order as the generated loop. */
export type EmitNext = (row: Expression) => void;

/** The code emitted by a custom row operator. */
export interface RowFragments {
  /** Writes this operator's part of the loop body. */
  row(row: Variable, next: EmitNext): void;
}

export interface SourceOperator<P> extends Producer<P> {
  readonly shape: "source";
  input(node: RddNode<P>, partition: number, metadata: PlanMetadata): TaskInput;
  /**
   * @internal Returns the parameters that the source would have under another `defaultParallelism`. Only a source whose
   * partitions are the same in every application has this, and its prepared value or its bindings must describe them.
   */
  withParallelism?(params: P, parallelism: Parallelism): P | undefined;
  /** @internal Whether it is known to have enough rows for all slots, without the elements that `flatMap` makes of them. */
  hasManyRows?(node: RddNode<P>, metadata: PlanMetadata): boolean;
  /** @internal Returns the splits if the program has listed them, so that `durable` can compare them. */
  givenSplits?(params: P): readonly unknown[] | undefined;
  /** @internal For a source that has `withParallelism` and reads files: lets `durable` keep the rows of unchanged files. */
  pieceReader?(params: P): PieceReader<P> | undefined;
  /** Returns the hosts that store this partition's data. */
  hosts?(node: RddNode<P>, partition: number, metadata: PlanMetadata): readonly string[];
  emit(e: OperatorEmitter<P>, next: EmitNext): void;
  /** Returns an expression for the number of rows, for sources that can count without a loop. */
  emitCount?(e: OperatorEmitter<P>): string;
  /** Returns an expression for the block of all rows, for sources that store a partition as one block. */
  emitBlock?(e: OperatorEmitter<P>): string;
}

/** A row operator that is described by IR steps, which the passes can analyze. */
export interface LoweredRowOperator<P> extends Producer<P> {
  readonly shape: "row";
  /** Appends the steps for one row, and returns the row that is passed on. */
  lower(ir: StepBuilder, row: Expression, params: P): Expression;
}

/** A row operator that writes its own code. It always receives the complete row. */
export interface CustomRowOperator<P> extends Producer<P> {
  readonly shape: "row";
  emit(e: OperatorEmitter<P>): RowFragments;
}

export type RowOperator<P> = LoweredRowOperator<P> | CustomRowOperator<P>;

export interface ParentPartition {
  readonly input: number;
  readonly partition: number;
}

export interface PartitionOperator<P> extends Producer<P> {
  readonly shape: "partition";
  /**
   * Returns, for each input, the parent partitions that are concatenated into it. An input is an iterable that the
   * generated code reads with `e.input(index)`. The default is one input with the same partition of the first parent.
   */
  inputs?(node: RddNode<P>, partition: number, metadata: PlanMetadata): readonly (readonly ParentPartition[])[];
  /** True when `emit` writes `await`: the pipeline becomes asynchronous. */
  readonly async?: boolean;
  readonly barrier?: boolean;
  /** @internal Whether its runtime counts the progress of its input rows, instead of the pipeline counting its outputs. */
  readonly countsRows?: boolean;
  /** @internal Whether it makes one independent call for each row, and so can start a run. It then reads `e.runInput()`. */
  callsEachRow?(params: P): boolean;
  /** @internal Whether its calls have a limit on their concurrency, and whether their failures are counted together. */
  callOptions?(params: P): { readonly limitsConcurrency: boolean; readonly countsFailures: boolean };
  /** Whether several of its partitions read the same partition of a parent. Accumulators count that partition once. */
  readonly rereadsPartitions?: boolean;
  emit(e: OperatorEmitter<P>, next: EmitNext): void;
}

export interface AliasOperator<P> extends OperatorBase<P> {
  readonly shape: "alias";
  partitions(node: RddNode<P>, metadata: PlanMetadata): number;
  /** Returns the parent partition that a partition maps to. By default, the parents' partitions are concatenated. */
  parent?(node: RddNode<P>, partition: number, metadata: PlanMetadata): ParentPartition;
}

export interface ExchangeOperator<P> extends Producer<P> {
  readonly shape: "exchange";
  partitions(node: RddNode<P>, metadata: PlanMetadata): number;
  /** The end of the map stage: a sink whose result is a MapOutput. `use` is a result of `useOfInput`, or whole rows. */
  emitWrite(e: OperatorEmitter<P>, use: Use): SinkFragments;
  /** The beginning of the reduce stage. */
  emitRead(e: OperatorEmitter<P>, next: EmitNext): void;
  /** Writes code that yields the shuffle's batches of pairs unchanged. Returns false if they need processing. */
  emitPairBatches?(e: OperatorEmitter<P>): boolean;
}

/** What an action computes in each partition. */
export interface SinkOperator<P> {
  readonly kind: string;
  readonly shape: "sink";
  /** Whether the result is a block of all rows in the cache's format, so that a stored block can be returned as is. */
  readonly returnsRows?: boolean;
  /** Whether it uses nothing of what its `lower` returns, so that another slot can run those steps too. */
  readonly dropsRows?: boolean;
  /** Whether it calls the user's function once for each row. */
  readonly callsEachRow?: boolean;
  /** Whether it may stop before the last row, so that no row may be computed ahead. */
  readonly stopsEarly?: boolean;
  bindings?(params: P): readonly unknown[];
  /** Returns the parameters that `emit` depends on (all by default). */
  codeParams?(params: P): unknown;
  emit(e: OperatorEmitter<P>): SinkFragments;
}

/**
 * A kind of expression that a sink handles without materializing it:
 * - `copiesRows` and `copiesValues`: a `stored` row, or a pair with a `stored` value.
 * - `writesFields`: a literal.
 * - `hashesWords`: a `word` as its key.
 *
 * `releasesArrays` means that the sink implements the method of that name.
 */
export type SinkCapability = "releasesArrays" | "copiesRows" | "copiesValues" | "writesFields" | "hashesWords";

export interface SinkFragments {
  readonly capabilities?: readonly SinkCapability[];
  /**
   * The parts of its input that the sink may modify or keep in a value together with other rows. By default that is all of
   * it. It is `UNUSED` for a sink that only reads or serializes rows.
   */
  readonly use?: Use;
  /** Appends steps that compute the part of a row that the sink needs. By default `row` gets the complete row. */
  lower?(ir: StepBuilder, row: Expression): Expression;
  /** Writes the sink's part of the loop body. It may be called more than once, for alternative loops. */
  row(row: Expression): void;
  /** Returns the statement that lets an `ArrayPool` reuse the arrays that the sink no longer holds, between two rows. */
  releasesArrays?(pool: string): string;
  /** Called instead of `row` with code for the number of rows, if that is known without a loop. */
  rowCount?(count: string): void;
  /** Writes the code after the loop. Returns code for the task's result: a block or a MapOutput. */
  end(): string;
}

/**
 * The argument of `defineOperator`. `shape` determines the members other than `kind`, `label` and `emit`: `source`
 * produces rows from a task input, `row` processes one row at a time, `partition` reads whole partitions as iterables,
 * `alias` passes on a parent's partition, and `exchange` is a shuffle.
 */
export type Operator<P> =
  SourceOperator<P> | RowOperator<P> | PartitionOperator<P> | AliasOperator<P> | ExchangeOperator<P>;
export type AnyOperator = Operator<never>;

/** An action's sink and its parameters. Like a node, it is immutable data. */
export interface Sink<P = unknown> {
  readonly operator: SinkOperator<P>;
  readonly params: P;
  /** The call site of the sink's user code, if it differs from the action's. */
  readonly site?: CallSite;
  /** Another job of the action reads the same rows, so this one adds to accumulators only for the results that it stores. */
  readonly isUncounted?: boolean;
  /** For an extra job over the input of the node that is being prepared: costly rows are kept for that node. */
  readonly keepsRows?: boolean;
}
