/**
 * A run whose rows other slots may steal. Its pipeline keeps its fused loop, and leaves it only for rows that have turned
 * out to be slow:
 *
 *     const isOffered = $run.begin() && $run.offer(row);
 *     if ($run.mustDrain) for (const output of $run.drain()) sink(output);
 *     if (!isOffered) sink(steps(row));
 *
 * After the loop, `$run.finish()` yields the remaining outputs.
 */

import type { InputPosition } from "../task/input-position.js";
import { PROGRESS, type RowScan } from "../task/task-progress.js";
import { ChunkWorker, type Rows, RunningChunk, type StealingTask } from "./chunk-worker.js";
import { OfferPolicy } from "./offer-policy.js";
import { type Delivery, OpenOffer } from "./open-offer.js";
import { RowRun } from "./row-run.js";
import type { Work } from "./stealing-host.js";

export interface OwningTask extends StealingTask {
  /** Whether the functions have modified their captured state, which another slot would not see. */
  hasModifiedState(): boolean;
}

interface Rules {
  /** See `StealingSpec`. */
  readonly needsTrial: boolean;
  /** Whether a row may be offered. By default, all may. */
  readonly admits?: (row: unknown) => boolean;
  /** Whether an offer may begin at the current row, if the rows before it call for one. */
  readonly mayOpen?: () => boolean;
}

/** How the rows after those of `until` are computed and offered. */
export interface RestOfRows<R extends Rows> {
  /** Returns the outputs of rows that the task keeps. */
  compute(rows: R): R;
  /** Returns what to offer for the current row. */
  pack(row: unknown): unknown;
  /** Follows each row that has been offered. */
  onOffered?(): void;
}

const DONE: IteratorReturnResult<undefined> = { done: true, value: undefined };

export class OwnedRun extends RowRun {
  /** Whether the outputs of offered rows must reach the sink before the loop goes on. */
  mustDrain = false;
  readonly #task: OwningTask;
  readonly #work: Work;
  readonly #rules: Rules;
  readonly #cells: Float64Array;
  readonly #policy = new OfferPolicy();
  /** NaN equals no tick, so that every row is looked at. */
  #seenTick = Number.NaN;
  #offer: OpenOffer | undefined;
  /** The input of an asynchronous operator or a chain, the number of rows taken from it, and one that has not been passed on. */
  #source: Iterator<unknown> | AsyncIterator<unknown> | undefined;
  #rowsTaken = 0;
  #held: IteratorYieldResult<unknown> | undefined;

  constructor(task: OwningTask, work: Work, rules: Rules) {
    super(work.seed, 0);
    this.#task = task;
    this.#work = work;
    this.#rules = rules;
    this.#cells = task.io.progress.cells;
    this.calls = { idleMs: task.io.stealing?.idleMs };
  }

  override begin(): boolean {
    this.position++;
    return this.#cells[PROGRESS.tick] !== this.#seenTick && this.#isOffering(this.position);
  }

  /** Returns false if the loop must compute the row itself. */
  offer(row: unknown, position?: InputPosition): boolean {
    const offer = this.#offer as OpenOffer;
    offer.isOver ||= this.#rules.admits?.(row) === false;
    const isAdded = !offer.isOver && offer.add(row, position);
    this.mustDrain = offer.hasReadEnough;
    return isAdded;
  }

  /** Yields the outputs whose turn has come, or with `all` those of all offered rows. */
  *drain(all = false): Generator<unknown> {
    const { now } = this.#task.io;
    for (const delivery of this.#deliveries(all)) {
      if (!(delivery instanceof RunningChunk)) {
        yield* delivery as readonly unknown[];
        continue;
      }
      for (const output of delivery.outputs as Iterable<unknown>) {
        const startMs = now();
        this.#offer?.inspect(output);
        yield output;
        delivery.sinkMs += now() - startMs;
      }
    }
  }

  /** The mean time of the rows that are being offered, or 0 if there are none. */
  get offeredRowMs(): number {
    return this.#offer === undefined ? 0 : this.#policy.rowMs;
  }

  keepRows(): void {
    this.#policy.giveUp();
  }

  finish(): Iterable<unknown> {
    if (this.#offer === undefined) return [];
    this.#offer.isOver = true;
    return this.drain();
  }

  /** Returns the input of an asynchronous operator, up to the first row that should be offered. `rest` goes on from there. */
  until(rows: Rows): AsyncIterable<unknown> {
    this.#source = Symbol.iterator in rows ? rows[Symbol.iterator]() : rows[Symbol.asyncIterator]();
    return this.#ownRows();
  }

  /** Yields the outputs of the rows after those of `until`. */
  rest(scan: RowScan): AsyncIterable<unknown> {
    return this.#rest({
      compute: (rows) => {
        this.position = this.#rowsTaken - 2;
        return this.#task.compute(this.#work, rows, this);
      },
      pack: (row) => row,
      onOffered() {
        // The host subtracts the offered rows that are not finished.
        scan.skip(1);
        scan.finish(1);
      },
    });
  }

  /** Yields the outputs of all rows, for steps that have no fused loop. */
  *share(rows: Iterable<unknown>, steps: RestOfRows<Iterable<unknown>>): Generator<unknown> {
    const source = rows[Symbol.iterator]();
    const iterator: Iterator<unknown> = {
      next: () => this.#takeHeld() ?? this.#pass(source.next()),
      return: () => source.return?.() ?? DONE,
    };
    const ownRows = { [Symbol.iterator]: () => iterator };
    try {
      yield* steps.compute(ownRows);
      while (this.#held !== undefined) {
        if (this.#offer === undefined) {
          yield* steps.compute(ownRows);
          continue;
        }
        if (this.offer(steps.pack(this.#held.value))) this.#hold(source.next());
        if (this.mustDrain || this.#held === undefined) yield* this.drain();
      }
    } finally {
      if (this.#held !== undefined) source.return?.();
    }
  }

  /** Like `share`, for asynchronous steps. */
  async *shareAsync(rows: Rows, steps: RestOfRows<Rows>): AsyncGenerator<unknown> {
    try {
      yield* steps.compute(this.until(rows));
      yield* this.#rest(steps);
    } finally {
      await this.closeSource();
    }
  }

  async *#rest(steps: RestOfRows<Rows>): AsyncGenerator<unknown> {
    while (this.#held !== undefined) {
      if (this.#offer === undefined) {
        yield* steps.compute(this.#ownRows());
        continue;
      }
      if (this.offer(steps.pack(this.#held.value))) {
        steps.onOffered?.();
        this.#hold(await this.#source?.next());
      }
      if (this.mustDrain || this.#held === undefined) yield* this.#drainAsync();
    }
  }

  /** Closes the input of an asynchronous operator, if a failure has left it open. */
  async closeSource(): Promise<void> {
    if (this.#held !== undefined) await this.#source?.return?.();
  }

  #ownRows(): AsyncIterable<unknown> {
    const source = this.#source as Iterator<unknown> | AsyncIterator<unknown>;
    const iterator: AsyncIterator<unknown> = {
      next: async () => this.#takeHeld() ?? this.#pass(await source.next()),
      return: async () => (await source.return?.()) ?? DONE,
    };
    return { [Symbol.asyncIterator]: () => iterator };
  }

  /** Passes on a row that the task computes itself. At one that should be offered, it reports the end of the rows instead. */
  #pass(result: IteratorResult<unknown>): IteratorResult<unknown> {
    if (result.done === true) return result;
    this.#rowsTaken++;
    if (this.#cells[PROGRESS.tick] === this.#seenTick || !this.#isOffering(this.#rowsTaken - 1)) return result;
    this.#held = result;
    return DONE;
  }

  #hold(result: IteratorResult<unknown> | undefined): void {
    if (result === undefined || result.done === true) {
      this.#held = undefined;
      (this.#offer as OpenOffer).isOver = true;
      return;
    }
    this.#held = result;
    this.#rowsTaken++;
  }

  #takeHeld(): IteratorResult<unknown> | undefined {
    const held = this.#held;
    this.#held = undefined;
    return held;
  }

  async *#drainAsync(): AsyncGenerator<unknown> {
    for (const delivery of this.#deliveries(false)) {
      if (delivery instanceof Promise) {
        await delivery;
      } else if (delivery instanceof RunningChunk) {
        for await (const output of delivery.outputs) {
          const startMs = this.#task.io.now();
          this.#offer?.inspect(output);
          yield output;
          delivery.sinkMs += this.#task.io.now() - startMs;
        }
      } else {
        yield* delivery;
      }
    }
  }

  *#deliveries(all: boolean): Generator<Delivery> {
    const offer = this.#offer;
    this.mustDrain = false;
    if (offer === undefined) return;
    yield* offer.deliver(all);
    if (!offer.isOver) return;
    this.#offer = undefined;
    offer.close();
    this.calls.failures?.report();
    this.#policy.pause(this.#task.io.now());
  }

  /** Opens an offer at this row, if the rows before it call for one. */
  #isOffering(position: number): boolean {
    if (this.#offer !== undefined) return true;
    this.#seenTick = this.#cells[PROGRESS.tick] as number;
    const { stealing: host, now } = this.#task.io;
    const { concurrency, failures } = this.calls;
    if (host === undefined || concurrency === 1) return false;
    const policy = this.#policy;
    const moment = { ms: now(), idleMs: host.idleMs(), runQueueMs: host.runQueueMs(), rows: position };
    if (!policy.shouldOffer(moment, this.#cells[PROGRESS.freeSlots] !== 0)) return false;
    if (this.#task.hasModifiedState()) {
      policy.giveUp();
      return false;
    }
    if (this.#rules.mayOpen?.() === false) return false;
    const offer = { work: this.#work, position, warmUp: policy.warmUp ?? moment, concurrency };
    const worker = new ChunkWorker(this.#task, host, this.#work);
    this.#offer = new OpenOffer(worker, policy, offer, failures, this.#rules.needsTrial);
    this.#seenTick = Number.NaN;
    return true;
  }
}
