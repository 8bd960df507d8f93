import { ROW_COST, type RowScan, type TaskProgress } from "../task/task-progress.js";
import type { PartRun } from "./chain-parts.js";

/** More input rows than this keep the slots busy without their elements. */
const FEW_INPUTS = 16;

/**
 * How far a chain is. It counts the rows of its input, or the elements that a `flatMap` makes of them if those say more. The host
 * subtracts the offered rows, so the count must be of the kind of rows that is offered.
 */
export class ChainProgress {
  inputsTaken = 0;
  countsElements = false;
  /** The run of the part that makes the elements. */
  fanOut: PartRun | undefined;
  readonly #scan: RowScan;
  #pendingCalls = 0;
  /** The share of the input at which the count changed from elements to input rows. */
  #shareAtRestart = 0;

  constructor(task: TaskProgress) {
    this.#scan = task.startScan({ cost: ROW_COST.calls, knowsSize: true });
    this.#scan.follow(() => (this.#share() - this.#shareAtRestart) / (1 - this.#shareAtRestart));
  }

  /** NaN if the size of the input is not known. */
  get expectedInputs(): number {
    return this.inputsTaken / this.#scan.shareOfInputBegun;
  }

  /** Whether elements may be offered. */
  get hasFewInputs(): boolean {
    return this.countsElements && this.expectedInputs <= FEW_INPUTS;
  }

  /** With `isAsync`, the calls of many input rows overlap, so those rows would show little. */
  onInput(isAsync: boolean): void {
    this.inputsTaken++;
    if (this.inputsTaken === 1)
      this.countsElements = this.fanOut !== undefined && (isAsync || this.expectedInputs <= FEW_INPUTS);
    if (!this.countsElements) this.#scan.next();
  }

  onElement(): void {
    if (!this.countsElements) return;
    this.#scan.next();
    // The length of a new array changes the estimate.
    if (this.fanOut?.outputIndex === 0) this.#scan.lead();
  }

  readonly onPending = (change: number): void => {
    this.#pendingCalls += change;
    this.#scan.setRunningRows(this.#pendingCalls);
  };

  /** Counts input rows from the current one on. */
  countInputs(): void {
    if (!this.countsElements) return;
    this.countsElements = false;
    this.#shareAtRestart = (this.inputsTaken - 1) / this.expectedInputs || 0;
    this.#scan.restartAt(this.#shareAtRestart);
    this.#scan.next();
  }

  end(): void {
    this.#scan.end();
  }

  /** Returns the share of the input that the counted rows have come from. */
  #share(): number {
    if (!this.countsElements || this.fanOut === undefined) return this.#scan.shareOfInputBegun;
    const { position, outputIndex, iterable } = this.fanOut;
    if (!Array.isArray(iterable)) return position / this.expectedInputs;
    const { rows } = this.#scan;
    const rowsToEndOfArray = rows + Math.max(0, iterable.length - outputIndex - 1);
    return ((rows / rowsToEndOfArray) * (position + 1)) / this.expectedInputs;
  }
}
