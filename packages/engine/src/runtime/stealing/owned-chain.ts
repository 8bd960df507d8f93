/**
 * Runs a chain in the task that owns its partition. It offers the rows of its input, or, while only a few of them are left, the
 * elements that a `flatMap` makes of them. Either kind goes through all later parts in the slot that claims it.
 */

import { isReference } from "../../lib/values/plain-object.js";
import { areSeparateData } from "../../lib/values/separate-elements.js";
import type { CallScope } from "../calls/caller.js";
import { ROW_COST, type RowScan, unreadScan } from "../task/task-progress.js";
import type { ChainSpec } from "../task/task-spec.js";
import { connectParts, type NextPosition, type PartRun, type PlacedInput } from "./chain-parts.js";
import type { Rows } from "./chunk-worker.js";
import { OwnedRun, type OwningTask } from "./owned-run.js";
import type { Work } from "./stealing-host.js";

/** More input rows than this keep the slots busy without their elements. */
const FEW_INPUTS = 16;

export class OwnedChain {
  readonly #task: OwningTask;
  readonly #spec: ChainSpec;
  readonly #work: Work;
  readonly #scan: RowScan;
  /** The scope of the last asynchronous operator, whose failures count across all chunks. */
  readonly #calls: CallScope;
  readonly #inputs: OwnedRun;
  readonly #elements: OwnedRun;
  #inputsTaken = 0;
  #pendingCalls = 0;
  /** The run of the part that makes the elements, and the position of the latest one. */
  #fanOut: PartRun | undefined;
  #elementPosition = 0;
  /** When the latest input row was taken, and how long it took to make its first element. */
  #takenAtMs = 0;
  #fanOutMs = 0;
  #checked: { readonly array: unknown; readonly isSeparate: boolean } | undefined;
  /** Whether the progress counts elements instead of input rows, and the share of the input at which it began to do either. */
  #countsElements = false;
  #shareAtRestart = 0;

  static *run(start: () => OwnedChain, input: Iterable<unknown>): Generator<unknown> {
    const chain = start();
    try {
      yield* chain.#outputsOf(input) as Iterable<unknown>;
    } finally {
      chain.#end();
    }
  }

  static async *runAsync(start: () => OwnedChain, input: Rows): AsyncGenerator<unknown> {
    const chain = start();
    try {
      yield* chain.#outputsOf(input);
    } finally {
      chain.#end();
    }
  }

  constructor(task: OwningTask, spec: ChainSpec, work: Work) {
    this.#task = task;
    this.#spec = spec;
    this.#work = work;
    const { needsTrial = false, inputs } = spec.stealing ?? {};
    const admitsInput = (offered: unknown) => inputs === "any" || !isReference((offered as PlacedInput)[1]);
    this.#inputs = new OwnedRun(task, work, { needsTrial, admits: admitsInput, mayOpen: () => this.#opensInputs() });
    this.#elements = new OwnedRun(
      task,
      { ...work, firstPart: spec.firstPartOfElements },
      {
        needsTrial,
        admits: (offered) => admitsInput(offered) && this.#hasSeparateElements(),
        mayOpen: () => this.#hasFewInputs && this.#hasSeparateElements(),
      },
    );
    this.#calls = this.#newScope();
    for (const run of [this.#inputs, this.#elements]) {
      run.calls = this.#calls;
      if (spec.stealing === undefined) run.keepRows();
    }
    this.#scan = task.io.progress.startScan({ cost: ROW_COST.calls, knowsSize: true });
    this.#scan.follow(() => (this.#share() - this.#shareAtRestart) / (1 - this.#shareAtRestart));
  }

  #outputsOf(input: Rows): Rows {
    const position = () => this.#inputsTaken - 1;
    const rows = this.#watched(input, () => this.#onInput());
    return this.#shared(this.#inputs, rows, position, (own) => this.#computeInputs(own, position));
  }

  #computeInputs(rows: Rows, position: NextPosition): Rows {
    const { firstPartOfElements: first, parts } = this.#spec;
    if (first === undefined) return this.#connect(0, parts.length, rows, position).outputs;
    const { outputs, run } = this.#connect(0, first, rows, position);
    this.#fanOut = run;
    const elementPosition = () => this.#elementPosition;
    const computeElements = (own: Rows) => this.#connect(first, parts.length, own, elementPosition).outputs;
    const elements = this.#watched(outputs, () => this.#onElement(run));
    return this.#shared(this.#elements, elements, elementPosition, computeElements);
  }

  #connect(from: number, until: number, rows: Rows, position: NextPosition) {
    const scopeOf = (part: number) => (part === this.#spec.lastPartOfCalls ? this.#calls : this.#newScope());
    return connectParts(this.#task, { spec: this.#spec, work: this.#work, from, until, scopeOf }, rows, position);
  }

  #shared(run: OwnedRun, rows: Rows, position: NextPosition, compute: (rows: Rows) => Rows): Rows {
    const pack = (row: unknown): PlacedInput => [position(), row];
    if (this.#spec.isAsync) return run.shareAsync(rows, { compute, pack });
    return run.share(rows as Iterable<unknown>, { compute: (own) => compute(own) as Iterable<unknown>, pack });
  }

  /** Calls `onRow` before each row is passed on. */
  #watched(rows: Rows, onRow: () => void): Rows {
    const pass = (result: IteratorResult<unknown>) => {
      if (result.done !== true) onRow();
      return result;
    };
    const done = { done: true, value: undefined } as const;
    if (Symbol.iterator in rows) {
      const source = rows[Symbol.iterator]();
      return {
        [Symbol.iterator]: () => ({ next: () => pass(source.next()), return: () => source.return?.() ?? done }),
      };
    }
    const source = rows[Symbol.asyncIterator]();
    const close = async () => (await source.return?.()) ?? done;
    return { [Symbol.asyncIterator]: () => ({ next: () => source.next().then(pass), return: close }) };
  }

  #newScope(): CallScope {
    const onPending = (change: number) => {
      this.#pendingCalls += change;
      this.#scan.setRunningRows(this.#pendingCalls);
      this.#task.io.progress.onTick?.();
    };
    return { scan: unreadScan(), idleMs: this.#spec.stealing && this.#task.io.stealing?.idleMs, onPending };
  }

  #onInput(): void {
    this.#inputsTaken++;
    const hasElements = this.#spec.firstPartOfElements !== undefined;
    // Calls wait for one another, so the rows that they have come from would show little.
    if (this.#inputsTaken === 1)
      this.#countsElements = hasElements && (this.#spec.isAsync || this.#expectedInputs <= FEW_INPUTS);
    if (this.#countsElements) this.#takenAtMs = this.#task.io.now();
    else this.#scan.next();
  }

  #onElement(fanOut: PartRun): void {
    this.#elementPosition = fanOut.nextOutput();
    if (!this.#countsElements) return;
    if (fanOut.outputIndex === 0) this.#fanOutMs = this.#task.io.now() - this.#takenAtMs;
    this.#scan.next();
  }

  /** Elements are shared instead if this task makes all that are left in less time than one input row takes. */
  #opensInputs(): boolean {
    const iterable = this.#fanOut?.iterable;
    const elementsMs = Array.isArray(iterable) ? iterable.length * this.#elements.offeredRowMs : 0;
    const inputsLeft = Math.round(this.#expectedInputs) - this.#inputsTaken + 1;
    if (this.#hasFewInputs && (inputsLeft <= 1 || elementsMs > inputsLeft * this.#fanOutMs)) return false;
    if (this.#countsElements) this.#countInputs();
    return true;
  }

  #countInputs(): void {
    const share = (this.#inputsTaken - 1) / this.#expectedInputs || 0;
    this.#scan.restartAt(share);
    this.#shareAtRestart = share;
    this.#countsElements = false;
    this.#scan.next();
  }

  /** A generator may hold a resource for its current element. */
  #hasSeparateElements(): boolean {
    const array = this.#fanOut?.iterable;
    if (this.#checked === undefined || this.#checked.array !== array)
      this.#checked = { array, isSeparate: Array.isArray(array) && areSeparateData(array) };
    return this.#checked.isSeparate;
  }

  /** NaN if the size of the input is not known. */
  get #expectedInputs(): number {
    return this.#inputsTaken / this.#scan.shareOfInputBegun;
  }

  get #hasFewInputs(): boolean {
    return this.#countsElements && this.#expectedInputs <= FEW_INPUTS;
  }

  /** Returns the share of the input that the counted rows have come from. */
  #share(): number {
    const fanOut = this.#fanOut;
    if (!this.#countsElements || fanOut === undefined) return this.#scan.shareOfInputBegun;
    const { position, outputIndex, iterable } = fanOut;
    const ofRow = Array.isArray(iterable) ? (outputIndex + 1) / Math.max(1, iterable.length) : 0;
    return (position + Math.min(1, ofRow)) / this.#expectedInputs;
  }

  #end(): void {
    this.#calls.failures?.report();
    this.#scan.end();
  }
}
