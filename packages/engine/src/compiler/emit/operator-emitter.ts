import { affectsOnlyArguments, hasSideEffects } from "../../analysis/effects.js";
import type { ValueInfo } from "../../analysis/function-info.js";
import { mayTryReducer } from "../../analysis/merge-functions.js";
import { UNUSED, type Use, useOfArgument } from "../../analysis/uses.js";
import { writtenPaths } from "../../analysis/written-paths.js";
import type { UsedParts } from "../../columnar/used-parts.js";
import { assert } from "../../lib/assert.js";
import type { RddNode } from "../../lineage/node.js";
import { type Expression, type Variable, variable } from "../ir/expression.js";
import type { EmitNext, Sink } from "../operator.js";
import type { CodeWriter } from "./code-writer.js";
import { codeOf, SCAN } from "./expressions.js";
import { type FunctionBuilder, type InputRef, ROW_RUN, ROW_SCAN } from "./function-builder.js";
import { emitBlockWrite, emitSegmentWrite } from "./row-writers.js";
import { emitCall, emitUnnest, emitUnpair, newVariable } from "./steps.js";

/** Rows per inner loop of a range: few enough that V8 has seen that loop end before it optimizes the function. */
const RANGE_CHUNK_ROWS = 512;

/** Runs the rest of the pipeline over a scan, which gives the passes a chance to optimize the scan. */
export interface Scanner {
  batches(batches: string, arePairs: boolean): void;
  lines(input: string): void;
  /** Optimizes the steps for the rows in `row`. Returns the fields that they read, and a function that writes them. */
  records(row: Variable): {
    readonly fields: readonly string[] | undefined;
    readonly parts: UsedParts | undefined;
    emitRow(): void;
  };
}

/**
 * The interface through which an operator writes its part of a pipeline. Strings are JavaScript code, in which `t` is
 * the task runtime. Rows are IR expressions: use `code` to turn one into a variable name.
 */
export class OperatorEmitter<P> {
  /** Writes lines and blocks of code. */
  readonly w: CodeWriter;
  /** The node's parameters. Read only those that affect the code, and pass values as bindings. */
  readonly params: P;
  readonly #fn: FunctionBuilder;
  readonly #owner: RddNode<P> | Sink<P>;
  readonly #scanner: Scanner | undefined;

  /** @internal */
  constructor(fn: FunctionBuilder, owner: RddNode<P> | Sink<P>, scanner?: Scanner) {
    this.#fn = fn;
    this.#owner = owner;
    this.#scanner = scanner;
    this.params = owner.params;
    this.w = fn.w;
  }

  /** The operator's node. Sinks have none. The code may depend on the number of its inputs, but on nothing else. */
  get node(): RddNode<P> {
    assert("inputs" in this.#owner, "a sink has no node");
    return this.#owner;
  }

  // Names and values

  /** Returns the name of the operator's `bindings[index]`. */
  binding(index: number): string {
    return this.#fn.binding(this.#owner, index);
  }

  /** Makes the pipeline use another value for `bindings[index]`. `wrap` turns the code of the original into that value's. */
  wrapBinding(index: number, wrap: (code: string) => string): void {
    this.#fn.bindingToWrap.set(this.binding(index), wrap);
  }

  /** Returns the name of the operator's `lateBindings[index]`. */
  late(index: number): string {
    return this.#fn.binding(this.#owner, index, true);
  }

  /** Declares a variable that lives for the whole partition. */
  let(prefix: string, init?: string): string {
    return this.#fn.let(prefix, init);
  }

  /** Declares a variable for the whole partition that starts as 0 and is updated for each row. */
  total(): string {
    return this.#fn.total();
  }

  /** Returns a unique name without declaring it. */
  fresh(prefix: string): string {
    return this.#fn.fresh(prefix);
  }

  /** Evaluates code once and stores the result in a variable of the current loop iteration. */
  assign(code: string): Variable {
    return variable(this.#fn.local(this.fresh("v"), code));
  }

  /** Returns a variable that holds a row. Call it once per row, because it allocates a row that is still a literal. */
  materialize(row: Expression): Variable {
    return row.kind === "variable" ? row : this.assign(codeOf(row));
  }

  /** Returns the name of the variable that `materialize` returns. */
  code(row: Expression): string {
    return this.materialize(row).name;
  }

  // User functions and errors

  /** Calls the user function `bindings[index]`. If it throws, the error shows `record` or the first argument. */
  apply(index: number, values: readonly Expression[], record?: Expression): Variable {
    const args = values.map((value) => this.materialize(value));
    const result = newVariable(this.#fn);
    emitCall(this.#fn, { owner: this.#owner, binding: index, args, result, record: record ?? args[0]! });
    return result;
  }

  /**
   * Returns the value with which the state of the reducers `bindings[index]` starts. It is a copy if they may modify it,
   * because a function can return one captured object for many rows.
   */
  adopt(value: Variable, reducers: readonly number[]): Variable {
    if (reducers.every((index) => !hasSideEffects(this.#fn.analyzed(this.#owner, index)))) return value;
    const copy = this.assign(`typeof ${value.name} === "object" ? t.rows.copier.copy(${value.name}) : ${value.name}`);
    return this.withOwnMembers(copy, reducers);
  }

  /** Returns a state that shares no enum member which the reducers `bindings[index]` visibly modify. */
  withOwnMembers(state: Variable, reducers: readonly number[]): Variable {
    const paths = writtenPaths(reducers.map((index) => this.#fn.analyzed(this.#owner, index)));
    if (paths.length === 0) return state;
    return this.assign(`t.rows.withOwnMembers(${state.name}, ${this.let("paths", JSON.stringify(paths))})`);
  }

  /** Whether the function `bindings[index]` is known to modify nothing but its arguments. */
  affectsOnlyArguments(index: number): boolean {
    return affectsOnlyArguments(this.#fn.analyzed(this.#owner, index));
  }

  /** @internal Returns what is known about `bindings[index]`. */
  describe(index: number): ValueInfo {
    return this.#fn.describe(this.#owner, index);
  }

  /** @internal Returns the name of a new `ReducerCheck` for `bindings[index]`, unless that function cannot be tried. */
  reducerCheck(index: number): string | undefined {
    if (!mayTryReducer(this.describe(index))) return undefined;
    const check = this.let("check");
    this.w.line(`${check} = t.tables.reducerCheck(${this.binding(index)});`);
    return check;
  }

  /** Returns the use of pairs whose values are adopted, or else are the second argument of `bindings[index]`. */
  useByReducer(index: number): Use {
    return { kind: "array", elements: [UNUSED, useOfArgument(this.#fn.analyzed(this.#owner, index), 1)] };
  }

  /** Returns the key and the value of a row. The task fails with NOT_A_PAIR if the row is not a pair. */
  pair(row: Expression): readonly [key: Expression, value: Expression] {
    if (row.kind === "tuple" && row.items.length === 2) return row.items as readonly [Expression, Expression];
    const key = newVariable(this.#fn);
    const value = newVariable(this.#fn);
    emitUnpair(this.#fn, this.#owner, this.materialize(row), key, value);
    return [key, value];
  }

  /** Attributes any error in the code that follows to this operator, and makes the error show `record`. */
  mark(record?: Expression): void {
    this.w.line(this.#fn.site(this.#owner, record));
  }

  /** Attributes an error in the code that follows to no operator, instead of the last one that ran. */
  unmark(): void {
    this.w.line("$s = 0;");
  }

  /** Returns code for a number that identifies this operator in errors and memory reports. */
  site(): string {
    this.#fn.site(this.#owner);
    return `p.firstSite + ${this.#fn.sites.length - 1}`;
  }

  // Inputs

  /** Returns code for the index of this node's partition. */
  partition(): string {
    return `${this.#input({ kind: "partition" })}.partition`;
  }

  /** Returns code for the task input of a source or a shuffle. */
  taskInput(): string {
    return this.#input({ kind: "own" });
  }

  /** Returns code for the task input of a persisted node. */
  cached(): string {
    return this.#input({ kind: "cached" });
  }

  /** Returns code for an iterable over the rows of an input. It is asynchronous if the pipeline is. */
  input(input: number): string {
    return `t.inputs.open(${this.#input({ kind: "input", input })})`;
  }

  /** @internal Like `input(0)`, for an operator that can start a run. */
  runInput(): string {
    return this.#fn.runInput(() => this.input(0));
  }

  /** @internal Returns code for the run that this operator starts, if it does. */
  run(): string {
    return this.#fn.runOwners.has(this.#owner) ? ROW_RUN : "undefined";
  }

  /** Like `input`, but the iterable yields batches of pairs. */
  pairInput(input: number): string {
    return `t.inputs.open(${this.#input({ kind: "input", input, pairs: true })})`;
  }

  /** @internal Returns code for the task inputs of an input. Cached partitions among them have the kind "cached". */
  blockInput(input: number): string {
    return `t.inputs.parts(${this.#input({ kind: "input", input, blocks: true })})`;
  }

  /** Returns code for a synchronous iterator over the rows of an input. Asynchronous rows are buffered first. */
  syncInput(input: number): string {
    const rows = this.input(input);
    return this.#fn.isAsync ? `(await t.rows.gather(${rows}))[Symbol.iterator]()` : `${rows}[Symbol.iterator]()`;
  }

  /**
   * Returns the name of an iterator over an input for a user function, which may stop reading it or resume after a
   * `break`. The iterator is closed by `release` or at the end of the task.
   */
  borrowInput(input: number): string {
    const rows = this.fresh("rows");
    this.w.line(`const ${rows} = t.rows.borrowed.lend(${this.syncInput(input)});`);
    return rows;
  }

  /** Closes iterators that `borrowInput` returned. */
  release(...iterators: readonly string[]): void {
    this.w.line(`t.rows.borrowed.release(${iterators.join(", ")});`);
  }

  #input(what: InputRef["what"]): string {
    return this.#fn.input({ node: this.node, what });
  }

  // Scans: each of these feeds the rest of the pipeline, so only the first operator can use them.

  /** Scans an iterable of `BatchView`. */
  scanBatches(batches: string): void {
    this.#scan().batches(batches, false);
  }

  /** Returns code for a new `BlockWriter`. */
  blockWriter(): string {
    return `t.blocks.writer(${this.#fn.usesDictionaries ? "" : "false"})`;
  }

  /** Scans batches whose rows are known to be pairs. */
  scanPairs(batches: string): void {
    this.#scan().batches(batches, true);
  }

  /** Scans the lines of the text file splits that are this source's input. */
  scanLines(): void {
    this.#scan().lines(this.taskInput());
  }

  /** Scans the rows of an input. Cached partitions are read as batches. */
  scanInput(input: number, next: EmitNext): void {
    if (this.#fn.isAsync) return this.iterate(this.input(input), next);
    const part = this.fresh("part");
    this.w.block(`for (const ${part} of ${ROW_SCAN}.parts(${this.blockInput(input)}))`, () =>
      this.w.branch(
        `${part}.kind === "cached"`,
        () => this.scanBatches(`t.blocks.cachedBatches(${part})`),
        () => this.iterate(`t.inputs.open(${part})`, next),
      ),
    );
  }

  /**
   * @internal Scans the partitions of an input. The user's functions see each as a task of its own, with its `partitionId`
   * and a new copy of their variables.
   */
  scanInputAsTasks(input: number, next: EmitNext): void {
    const part = this.fresh("part");
    this.w.block(`for (const ${part} of t.inputs.asTasks(${this.#input({ kind: "input", input })}))`, () =>
      this.iterate(`t.inputs.open(${part})`, next),
    );
  }

  /** @internal Tells the task's progress that the next `rows` rows end at this share of the input. Without it, the source has said so. */
  announceBatch(rows: string, share?: string): void {
    if (share !== undefined) this.w.line(`${ROW_SCAN}.reach(${share});`);
    this.w.line(`${ROW_SCAN}.startBatch(${rows});`);
  }

  #scan(): Scanner {
    assert(this.#scanner !== undefined, "only the first operator of a pipeline can scan");
    return this.#scanner;
  }

  // Loops

  /** Whether the pipeline is an async function. */
  get isAsync(): boolean {
    return this.#fn.isAsync;
  }

  /** Writes a loop whose iterations are rows. `tail` replaces the closing brace. */
  loop(head: string, body: () => void, tail?: string): void {
    this.#fn.loop(head, body, tail);
  }

  /** Returns the head of a `for...of` loop, which awaits each element if the pipeline is asynchronous. */
  forOf(name: string, iterable: string): string {
    return this.#fn.forOf(name, iterable);
  }

  /** Loops over an iterable of rows, and attributes the iterable's errors to this operator. */
  iterate(iterable: string, next: EmitNext): void {
    this.#iterateAs(this.fresh("row"), iterable, next);
  }

  /**
   * Scans the rows of a reader that can leave out fields. `iterable` receives code for two arguments: the names of the
   * fields that are read, or undefined if any may be, and the `UsedParts` of the rows.
   */
  iterateRecords(iterable: (fields: string) => string): void {
    const row = this.fresh("row");
    const { fields, parts = "all", emitRow } = this.#scan().records(variable(row));
    const used = `${JSON.stringify(fields)}, t.builtinsAreUnmodified() ? ${JSON.stringify(parts)} : "all"`;
    this.#fn.rowPosition = `${ROW_SCAN}.locateRow?.()`;
    this.#iterateAs(row, iterable(used), emitRow);
    this.#fn.rowPosition = undefined;
  }

  #iterateAs(row: string, iterable: string, next: EmitNext): void {
    const mark = this.#fn.site(this.#owner);
    this.w.line(mark);
    this.loop(this.forOf(row, iterable), () => {
      next(variable(row));
      this.w.line(mark);
    });
  }

  /** Loops over a value that a user function returned. The task fails with NOT_ITERABLE if that is not possible. */
  unnest(source: Variable, next: EmitNext): void {
    const result = newVariable(this.#fn);
    emitUnnest(this.#fn, { owner: this.#owner, source, result, record: source }, () => next(result));
  }

  /** Loops over the rows of one batch of pairs. */
  forEachPair(batch: string, body: (key: Variable, value: Variable, index: string) => void): void {
    const keys = this.fresh("keys");
    const values = this.fresh("values");
    const index = this.fresh("i");
    this.w.line(`const ${keys} = t.batches.keysOf(${batch}), ${values} = t.batches.valuesOf(${batch});`);
    this.loop(`for (let ${index} = 0; ${index} < ${keys}.length; ${index}++)`, () =>
      body(this.assign(`${keys}[${index}]`), this.assign(`${values}[${index}]`), index),
    );
  }

  /** Says that the copy which `repeats` asks for is not needed for this value while `condition` holds. */
  skipCopyIf(condition: string, value: Variable): void {
    if (this.#fn.elidesCopies) this.#fn.variableToIsUnshared.set(value.name, condition);
  }

  /** Loops over the integers from `from` (inclusive) to `until` (exclusive). */
  forRange(from: string, until: string, body: (index: string) => void): void {
    const i = this.fresh("i");
    const loop = (start: string, end: string) =>
      this.loop(`for (let ${i} = ${start}; ${i} < ${end}; ${i}++)`, () => body(i));
    this.w.line(`${ROW_SCAN}.expect(${until} - ${from});`);
    const countsBatches = this.#fn.counting === "batches";
    if (!this.#fn.hasTotals && !countsBatches) return loop(from, until);
    const start = this.fresh("start");
    const end = this.fresh("end");
    this.w.block(`for (let ${start} = ${from}; ${start} < ${until}; ${start} += ${RANGE_CHUNK_ROWS})`, () => {
      this.w.line(`const ${end} = Math.min(${until}, ${start} + ${RANGE_CHUNK_ROWS});`);
      loop(start, end);
      if (countsBatches) this.w.line(`${ROW_SCAN}.skip(${end} - ${start});`);
    });
  }

  /** Returns a statement that ends the loop over rows. */
  stop(): string {
    return this.#fn.stop();
  }

  // Outputs

  /** Returns code for the group id of a key in the `KeyIndex` named `keys`, adding the key if it is new. */
  groupIdOf(keys: string, key: Expression): string {
    if (key.kind !== "word") return `${keys}.groupIdOf(${this.code(key)})`;
    this.#fn.beforeRows.add(`${keys}.locate(${SCAN.words});`);
    return `${keys}.groupIdOfView(${SCAN.words}, ${SCAN.index})`;
  }

  /** Writes a row to the `BlockWriter` named `writer`. */
  writeRow(writer: string, row: Expression): void {
    emitBlockWrite(this.#fn, writer, row);
  }

  /** Writes a row to one reduce partition of the `SegmentWriter` named `writer`. */
  writeSegment(writer: string, partition: string, row: Expression): void {
    emitSegmentWrite(this.#fn, writer, partition, row);
  }
}
