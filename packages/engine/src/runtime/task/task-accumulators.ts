/**
 * A task's accumulators. The task says for which partition each update was made, because only the driver knows whether
 * another task has counted that partition already.
 */

import { markStandIn } from "../../closure/stand-ins.js";
import { DoubleAccumulator, LongAccumulator } from "../../lineage/accumulator.js";
import { failTask } from "./fail-task.js";
import { runningTaskIo } from "./task-context.js";

/** The members of Volley's accumulators that return the result. */
const RESULTS: ReadonlySet<PropertyKey> = new Set(["value", "sum", "count", "avg"]);

/** The part of Spark's AccumulatorV2 interface that a task needs. */
export interface AccumulatorLike {
  readonly isZero: boolean | (() => boolean);
  add(...values: unknown[]): unknown;
  copy(): AccumulatorLike;
  merge(other: AccumulatorLike): void;
  reset(): void;
}

/**
 * What a task has added to an accumulator. `block` names the cached partition that it was computing, and `repeated` the
 * partition of an RDD that the action computes more than once.
 */
export type AccumulatorUpdate = [id: number, fields: object, block?: string | undefined, repeated?: string | undefined];

/**
 * Updates with these ids belong to no accumulator. They tell `durable` that a task has read `partitionId`, or has drawn from
 * `Math.random`, in its own slot or in another.
 */
export const READ_PARTITION_ID = -1;
export const DREW_RANDOM = -2;

/** The updates of one computation of a partition. */
interface Tally {
  readonly idToTotal: Map<number, AccumulatorLike>;
  readonly block: string | undefined;
  repeated?: string;
}

export class TaskAccumulators {
  readonly #idToAccumulator = new Map<number, AccumulatorLike>();
  readonly #idToZero = new Map<number, AccumulatorLike>();
  /** Updates from other slots, of repeated partitions or of accumulators that this task has not met itself. */
  readonly #foreign: AccumulatorUpdate[] = [];
  readonly #tallies: Tally[] = [];
  readonly #marks = new Set<number>();
  #current = this.#newTally(undefined);
  /** The task and the partitions that are being computed, with the innermost last. */
  readonly #open: Tally[] = [this.#current];
  #servesLaterTasks = false;

  /** Call it if the slot keeps something that may hold these accumulators. They then add to whichever task is running. */
  serveLaterTasks(): void {
    this.#servesLaterTasks = true;
  }

  /**
   * Returns the object that all functions of the task add to. It forwards to the instance of the innermost tally, so
   * nothing is copied when a row passes from one partition's functions to another's.
   */
  instanceOf(id: number, zero: AccumulatorLike): AccumulatorLike {
    const target = () =>
      ((this.#servesLaterTasks && runningTaskIo()?.state.hooks.accumulators) || this).#totalOf(id, zero);
    const accumulator = this.#idToAccumulator.get(id) ?? forwardingTo(zero, target);
    this.#idToAccumulator.set(id, accumulator);
    this.#idToZero.set(id, zero);
    return accumulator;
  }

  /** Attributes updates to a cached partition, until the returned function is called. */
  countForBlock(block: string): () => void {
    const tally = this.#newTally(block);
    this.#enter(tally);
    return () => this.#leave(tally);
  }

  /** Passes on the rows of a repeated partition, and attributes to it the updates that are made while they are computed. */
  *countForRepeated(name: string, rows: Iterable<unknown>): Generator<unknown> {
    const tally = this.#newTally(this.#current.block);
    this.#enter(tally);
    try {
      for (const row of rows) {
        this.#leave(tally);
        try {
          yield row;
        } finally {
          this.#enter(tally);
        }
      }
      // A use that stops early must not replace the count of one that reads all rows.
      tally.repeated = name;
    } finally {
      this.#leave(tally);
    }
  }

  /** Keeps updates apart from the task's, until the returned function is called. That returns them. */
  countApart(): () => AccumulatorUpdate[] {
    const tally: Tally = { idToTotal: new Map(), block: undefined };
    this.#enter(tally);
    return () => {
      this.#leave(tally);
      return updatesOf(tally);
    };
  }

  /** Adds the updates for stolen or kept rows, as if they had been made here and now. */
  add(updates: readonly AccumulatorUpdate[]): void {
    for (const [id, fields, , repeated] of updates) {
      const zero = this.#idToZero.get(id);
      if (id < 0) this.mark(id);
      else if (zero === undefined || repeated !== undefined)
        this.#foreign.push([id, fields, this.#current.block, repeated]);
      else
        this.#totalOf(id, zero).merge(Object.defineProperties(zero.copy(), Object.getOwnPropertyDescriptors(fields)));
    }
  }

  /** Reports `READ_PARTITION_ID` or `DREW_RANDOM`. */
  mark(id: number): void {
    this.#marks.add(id);
  }

  /** Returns the updates when the task has ended. */
  updates(): AccumulatorUpdate[] {
    const marks = [...this.#marks].sort().map((id): AccumulatorUpdate => [id, {}]);
    return [...this.#tallies.flatMap(updatesOf), ...this.#foreign, ...marks];
  }

  #newTally(block: string | undefined): Tally {
    const tally = { idToTotal: new Map(), block };
    this.#tallies.push(tally);
    return tally;
  }

  #enter(tally: Tally): void {
    this.#open.push(tally);
    this.#current = tally;
  }

  #leave(tally: Tally): void {
    if (this.#current === tally) this.#open.pop();
    else this.#open.splice(this.#open.lastIndexOf(tally), 1);
    this.#current = this.#open[this.#open.length - 1] as Tally;
  }

  #totalOf(id: number, zero: AccumulatorLike): AccumulatorLike {
    let total = this.#current.idToTotal.get(id);
    if (total === undefined) {
      total = zero.copy();
      total.reset();
      this.#current.idToTotal.set(id, total);
    }
    return total;
  }
}

/** `add` is called for each row, so it bypasses the proxy, through which a user's other methods and fields work. */
function forwardingTo(zero: AccumulatorLike, target: () => AccumulatorLike): AccumulatorLike {
  const proxy = new Proxy(zero, {
    get(_, key) {
      if (RESULTS.has(key) && isResult(zero, key)) failTask("ACCUMULATOR_READ", readInTask(key));
      const value: unknown = Reflect.get(target(), key);
      if (typeof value !== "function" || key === "constructor") return value;
      return (...args: unknown[]) => value.apply(target(), args);
    },
    set: (_, key, value) => Reflect.set(target(), key, value),
  });
  const add = (...args: unknown[]) => target().add(...args);
  return markStandIn(Object.create(proxy, { add: { value: add } }), target);
}

/** In a user's own class, the other names may be fields that its functions update with `+=`. */
function isResult(accumulator: AccumulatorLike, key: PropertyKey): boolean {
  return key === "value" || accumulator instanceof LongAccumulator || accumulator instanceof DoubleAccumulator;
}

function readInTask(key: PropertyKey): string {
  return `a task reads \`${String(key)}\` of an accumulator, which has only that task's part. Read it on the driver, after the action. To number rows, use zipWithIndex()`;
}

function updatesOf({ idToTotal, block, repeated }: Tally): AccumulatorUpdate[] {
  return [...idToTotal]
    .filter(([, total]) => !isZero(total))
    .map(([id, total]) => [id, ownFields(total), block, repeated]);
}

function isZero(accumulator: AccumulatorLike): boolean {
  return typeof accumulator.isZero === "function" ? accumulator.isZero() : accumulator.isZero;
}

/** A plain object with the same own properties, including those that spreading would skip. */
function ownFields(accumulator: object): object {
  return Object.defineProperties({}, Object.getOwnPropertyDescriptors(accumulator));
}
