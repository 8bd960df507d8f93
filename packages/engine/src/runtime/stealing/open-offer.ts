/** The owner's side of one offer: it adds rows, computes some of them, and receives all outputs in order. */

import { decodeRows } from "../../columnar/block-reader.js";
import { decodeValue } from "../../columnar/values/value-codec.js";
import { warnOnce } from "../../lib/task-warnings.js";
import { type CallFailures, replayCalls } from "../calls/call-failures.js";
import type { InputPosition } from "../task/input-position.js";
import type { AccumulatorUpdate } from "../task/task-accumulators.js";
import { PROGRESS } from "../task/task-progress.js";
import { type ChunkWorker, RunningChunk } from "./chunk-worker.js";
import type { OfferPolicy } from "./offer-policy.js";
import type { Chunk, ChunkResult, Offer, Reading } from "./stealing-host.js";

/** The owner reads ahead for this long, or for half the time of a row, before it computes again. */
const READ_MS = 20;
const FIRST_READ_BYTES = 4 << 20;
/** A search that finds few rows must not stay in one slot. */
const TRIAL_ROWS_MAX = 8;

const REPEATED_ROWS =
  "a function was called again for a few rows, because their outputs were too large to pass between threads, or were not plain data. That repeats its side effects. To avoid it, call repartition on its input, which keeps each row in its task";

/** What the caller must do next: pass outputs to the sink, read them from a chunk as they are computed, or wait. */
export type Delivery = readonly unknown[] | RunningChunk | Promise<void>;

export class OpenOffer {
  /** Whether the owner should go back to its own loop. */
  isOver = false;
  readonly #worker: ChunkWorker;
  readonly #policy: OfferPolicy;
  readonly #offer: Offer;
  readonly #failures: CallFailures | undefined;
  #id: number | undefined;
  /** An output that cannot leave a thief must be computed again, so the owner works alone until it has seen one. */
  #isOnTrial: boolean;
  #trialRows = 0;
  #hasSeenOutput = false;
  #bytesMax = FIRST_READ_BYTES;
  #readUntilMs = 0;
  #unsentRows = 0;

  constructor(
    worker: ChunkWorker,
    policy: OfferPolicy,
    offer: Offer,
    failures: CallFailures | undefined,
    needsTrial: boolean,
  ) {
    this.#worker = worker;
    this.#policy = policy;
    this.#offer = offer;
    this.#failures = failures;
    this.#isOnTrial = needsTrial;
    this.#startReading();
  }

  /** Returns false if the row must stay with the owner, after all rows before it. */
  add(row: unknown, position?: InputPosition): boolean {
    const { transfer, task } = this.#worker;
    const isAdded = transfer.add(row, position?.path ?? task.io.state.inputFile, true, position);
    this.isOver ||= !isAdded;
    if (isAdded) this.#countUnsent(1);
    return isAdded;
  }

  get hasReadEnough(): boolean {
    const { transfer, task } = this.#worker;
    return this.isOver || this.#isOnTrial || transfer.bytes >= this.#bytesMax || task.io.now() >= this.#readUntilMs;
  }

  /** Call it with each output of a `RunningChunk`, before the sink has it. */
  inspect(output: unknown): void {
    if (!this.#isOnTrial || output === null || output === undefined) return;
    const { transfer, work } = this.#worker;
    this.#hasSeenOutput = true;
    if (transfer.encode(output, work.isObserved) === undefined) this.#giveUp();
  }

  /** Works until more rows should be read. With `all`, or once the offer is over, it works until no row is left. */
  *deliver(all: boolean): Generator<Delivery> {
    const { host, transfer } = this.#worker;
    const { position, concurrency } = this.#offer;
    if (this.#isOnTrial) {
      this.#countUnsent(-this.#unsentRows);
      for (const rows of transfer.take())
        this.#trialRows += yield* this.#computeNext({ ...rows, position: position + this.#trialRows, concurrency });
      this.#isOnTrial = !this.#hasSeenOutput && this.#trialRows < TRIAL_ROWS_MAX;
      return this.#startReading();
    }
    this.#id ??= host.open({ ...this.#offer, position: position + this.#trialRows });
    const id = this.#id;
    host.add(id, transfer.take());
    this.#countUnsent(-this.#unsentRows);
    // Large rows fill the first reading before the other slots have one each.
    let reading: Reading = this.#worker.task.io.now() < this.#readUntilMs ? "first" : "last";
    for (;;) {
      const step = host.next(id, this.#worker.rowsWanted, all || this.isOver ? "never" : reading);
      if (step.kind === "read") {
        this.#bytesMax = step.bytesMax;
        return this.#startReading();
      }
      if (step.kind === "result") {
        yield this.#outputsOf(step.result, step.isStolen);
        continue;
      }
      reading = "first";
      if (step.isNext) {
        host.finish(id, { kind: "consumed", rows: yield* this.#computeNext(step.chunk) });
        continue;
      }
      const result = this.#worker.collect(step.chunk);
      if (result instanceof Promise) yield result.then((value) => host.finish(id, value));
      else host.finish(id, result);
    }
  }

  /** Takes over what the thieves have to report, as if this task had computed their rows. */
  close(): void {
    const { host, task } = this.#worker;
    for (const { warnings = [], findings = [], accumulators } of this.#id === undefined ? [] : host.close(this.#id)) {
      for (const [message, code] of warnings) warnOnce(code, message);
      for (const finding of findings) task.io.state.findings.add(finding);
      if (accumulators !== undefined)
        task.accumulators.add(decodeRows(accumulators, task.classes) as AccumulatorUpdate[]);
    }
  }

  *#computeNext(chunk: Chunk): Generator<Delivery, number> {
    const running = new RunningChunk(this.#worker, chunk, this.#failures);
    yield running;
    const { rows, workMs } = running.end();
    this.isOver ||= !this.#policy.record(rows, workMs, running.decodeMs);
    return rows;
  }

  #outputsOf(result: ChunkResult, isStolen: boolean): readonly unknown[] {
    const { io, classes, accumulators } = this.#worker.task;
    if (result.kind === "failed") throw result.error;
    if (result.kind === "refused") {
      warnOnce("RETRYING", REPEATED_ROWS);
      this.#giveUp();
    }
    if (result.kind !== "computed") return [];
    const { rows, bytes, calls, workMs, transferMs } = result;
    this.isOver ||= !this.#policy.record(rows, workMs, transferMs);
    if (isStolen) {
      io.metrics.stolenRows = (io.metrics.stolenRows ?? 0) + rows;
      io.metrics.stolenMs = (io.metrics.stolenMs ?? 0) + workMs + transferMs;
    }
    if (this.#failures !== undefined) replayCalls(calls, this.#failures);
    const [outputs, updates] = decodeValue(bytes, classes) as [unknown[], AccumulatorUpdate[]];
    accumulators.add(updates);
    return outputs;
  }

  /** Without this count, rows that have been read ahead would look finished. */
  #countUnsent(change: number): void {
    const { cells } = this.#worker.task.io.progress;
    this.#unsentRows += change;
    cells[PROGRESS.rowsUnsent] = (cells[PROGRESS.rowsUnsent] as number) + change;
  }

  #startReading(): void {
    this.#readUntilMs = this.#worker.task.io.now() + Math.max(READ_MS, this.#policy.rowMs / 2);
  }

  #giveUp(): void {
    this.isOver = true;
    this.#policy.giveUp();
  }
}
