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

import { isReference } from "../../lib/values/plain-object.js";
import { PROGRESS, type RowScan } from "../task/task-progress.js";
import type { StealingSpec } from "../task/task-spec.js";
import { ChunkWorker, type Rows, RunningChunk, type StealingTask } from "./chunk-worker.js";
import { OfferPolicy } from "./offer-policy.js";
import { type Delivery, OpenOffer } from "./open-offer.js";
import { RowRun } from "./row-run.js";
import type { Work } from "./stealing-host.js";

export interface OwningTask extends StealingTask {
  /** Whether the functions have modified their captured state, which another slot would not see. */
  hasModifiedState(): boolean;
}

type Rules = Pick<StealingSpec, "inputs" | "needsTrial">;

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
  /** The input of an asynchronous operator, the number of rows taken from it, and one that has not been passed on. */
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
  offer(row: unknown): boolean {
    const offer = this.#offer as OpenOffer;
    offer.isOver ||= this.#rules.inputs === "primitives" && isReference(row);
    const isAdded = !offer.isOver && offer.add(row);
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
  async *rest(scan: RowScan): AsyncGenerator<unknown> {
    while (this.#held !== undefined) {
      if (this.#offer === undefined) {
        this.position = this.#rowsTaken - 2;
        yield* this.#task.compute(this.#work, this.#ownRows(), this);
        continue;
      }
      if (this.offer(this.#held.value)) {
        // The host subtracts the offered rows that are not finished.
        scan.skip(1);
        scan.finish(1);
        this.#held = this.#count(await this.#source?.next());
        this.#offer.isOver ||= this.#held === undefined;
      }
      if (this.mustDrain || this.#held === undefined) yield* this.#drainAsync();
    }
  }

  /** Closes the input of an asynchronous operator, if a failure has left it open. */
  async closeSource(): Promise<void> {
    if (this.#held !== undefined) await this.#source?.return?.();
  }

  #ownRows(): AsyncIterable<unknown> {
    const pass = (result: IteratorResult<unknown>): IteratorResult<unknown> => {
      const row = this.#count(result);
      const isOwn = row === undefined || this.#cells[PROGRESS.tick] === this.#seenTick;
      if (isOwn || !this.#isOffering(this.#rowsTaken - 1)) return result;
      this.#held = row;
      return { done: true, value: undefined };
    };
    const source = this.#source as Iterator<unknown> | AsyncIterator<unknown>;
    const iterator: AsyncIterator<unknown> = {
      next: async () => {
        const held = this.#held;
        this.#held = undefined;
        return held ?? pass(await source.next());
      },
      return: async () => (await source.return?.()) ?? { done: true, value: undefined },
    };
    return { [Symbol.asyncIterator]: () => iterator };
  }

  #count(result: IteratorResult<unknown> | undefined): IteratorYieldResult<unknown> | undefined {
    if (result === undefined || result.done === true) return undefined;
    this.#rowsTaken++;
    return result;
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
    const offer = { work: this.#work, position, warmUp: policy.warmUp ?? moment, concurrency };
    const worker = new ChunkWorker(this.#task, host, this.#work);
    this.#offer = new OpenOffer(worker, policy, offer, failures, this.#rules.needsTrial);
    this.#seenTick = Number.NaN;
    return true;
  }
}
