/**
 * Runs a chain in the task that owns its partition. It offers the rows of its input, or, if there are only a few, the elements that
 * a `flatMap` makes of them. Either kind goes through all later parts in the slot that claims it.
 */

import { isReference } from "../../lib/values/plain-object.js";
import { areSeparateData } from "../../lib/values/separate-elements.js";
import type { CallScope } from "../calls/caller.js";
import { unreadScan } from "../task/task-progress.js";
import type { ChainSpec } from "../task/task-spec.js";
import { connectParts, type NextPosition, type PartRun, type PlacedInput } from "./chain-parts.js";
import { ChainProgress } from "./chain-progress.js";
import type { Rows } from "./chunk-worker.js";
import { OwnedRun, type OwningTask } from "./owned-run.js";
import type { Work } from "./stealing-host.js";

/** Returns the outputs of a chain. Like any pipeline, it starts, and calls `newWork`, when the first is asked for. */
export function runChain(task: OwningTask, spec: ChainSpec, newWork: () => Work, input: Rows): Rows {
  function* outputs(): Generator<unknown> {
    const chain = new OwnedChain(task, spec, newWork());
    try {
      yield* chain.outputsOf(input) as Iterable<unknown>;
    } finally {
      chain.end();
    }
  }
  async function* asyncOutputs(): AsyncGenerator<unknown> {
    const chain = new OwnedChain(task, spec, newWork());
    try {
      yield* chain.outputsOf(input);
    } finally {
      chain.end();
    }
  }
  return spec.isAsync ? asyncOutputs() : outputs();
}

class OwnedChain {
  readonly #task: OwningTask;
  readonly #spec: ChainSpec;
  readonly #work: Work;
  readonly #progress: ChainProgress;
  /** The scope of the last asynchronous operator, whose failures count across all chunks. */
  readonly #calls: CallScope;
  readonly #inputs: OwnedRun;
  readonly #elements: OwnedRun;
  #elementPosition = 0;
  /** When the latest input row was taken, and how long it took to make its first element. */
  #takenAtMs = 0;
  #fanOutMs = 0;
  #checked: { readonly array: unknown; readonly isSeparate: boolean } | undefined;

  constructor(task: OwningTask, spec: ChainSpec, work: Work) {
    this.#task = task;
    this.#spec = spec;
    this.#work = work;
    this.#progress = new ChainProgress(task.io.progress);
    this.#calls = this.#newScope();
    const { needsTrial = false, inputs } = spec.stealing ?? {};
    const admitsInput = (offered: unknown) => inputs === "any" || !isReference((offered as PlacedInput)[1]);
    this.#inputs = new OwnedRun(task, work, { needsTrial, admits: admitsInput, mayOpen: () => this.#opensInputs() });
    this.#elements = new OwnedRun(
      task,
      { ...work, firstPart: spec.firstPartOfElements },
      {
        needsTrial,
        admits: (offered) => admitsInput(offered) && this.#hasSeparateElements(),
        mayOpen: () => this.#progress.hasFewInputs && this.#hasSeparateElements(),
      },
    );
    for (const run of [this.#inputs, this.#elements]) {
      run.calls = this.#calls;
      if (spec.stealing === undefined) run.keepRows();
    }
  }

  outputsOf(input: Rows): Rows {
    const position = () => this.#progress.inputsTaken - 1;
    const rows = watched(input, () => this.#onInput());
    return this.#shared(this.#inputs, rows, position, (own) => this.#computeInputs(own, position));
  }

  end(): void {
    this.#calls.failures?.report();
    this.#progress.end();
  }

  #computeInputs(rows: Rows, position: NextPosition): Rows {
    const { firstPartOfElements: first, parts } = this.#spec;
    if (first === undefined) return this.#connect(0, parts.length, rows, position).outputs;
    const { outputs, run } = this.#connect(0, first, rows, position);
    this.#progress.fanOut = run;
    const elementPosition = () => this.#elementPosition;
    const computeElements = (own: Rows) => this.#connect(first, parts.length, own, elementPosition).outputs;
    const elements = watched(outputs, () => this.#onElement(run));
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

  #newScope(): CallScope {
    const idleMs = this.#spec.stealing && this.#task.io.stealing?.idleMs;
    return { scan: unreadScan(), idleMs, onPending: this.#progress.onPending };
  }

  #onInput(): void {
    this.#progress.onInput(this.#spec.isAsync);
    if (this.#progress.countsElements) this.#takenAtMs = this.#task.io.now();
  }

  #onElement(fanOut: PartRun): void {
    this.#elementPosition = fanOut.nextOutput();
    if (fanOut.outputIndex === 0 && this.#progress.countsElements)
      this.#fanOutMs = this.#task.io.now() - this.#takenAtMs;
    this.#progress.onElement();
  }

  /** Elements are shared instead if this task makes all that are left in less time than one input row takes. */
  #opensInputs(): boolean {
    const { fanOut, hasFewInputs, expectedInputs, inputsTaken } = this.#progress;
    const elementsMs = Array.isArray(fanOut?.iterable) ? fanOut.iterable.length * this.#elements.offeredRowMs : 0;
    const inputsLeft = Math.round(expectedInputs) - inputsTaken + 1;
    if (hasFewInputs && (inputsLeft <= 1 || elementsMs > inputsLeft * this.#fanOutMs)) return false;
    this.#progress.countInputs();
    return true;
  }

  /** A generator may hold a resource for its current element. */
  #hasSeparateElements(): boolean {
    const array = this.#progress.fanOut?.iterable;
    if (this.#checked === undefined || this.#checked.array !== array)
      this.#checked = { array, isSeparate: Array.isArray(array) && areSeparateData(array) };
    return this.#checked.isSeparate;
  }
}

/** Calls `onRow` before each row is passed on. */
function watched(rows: Rows, onRow: () => void): Rows {
  const pass = (result: IteratorResult<unknown>) => {
    if (result.done !== true) onRow();
    return result;
  };
  const done = { done: true, value: undefined } as const;
  if (Symbol.iterator in rows) {
    const source = rows[Symbol.iterator]();
    return { [Symbol.iterator]: () => ({ next: () => pass(source.next()), return: () => source.return?.() ?? done }) };
  }
  const source = rows[Symbol.asyncIterator]();
  const close = async () => (await source.return?.()) ?? done;
  return { [Symbol.asyncIterator]: () => ({ next: () => source.next().then(pass), return: close }) };
}
