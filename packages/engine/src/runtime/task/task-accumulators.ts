/**
 * A task's accumulators. The task says for which partition each update was made, because only the driver knows whether
 * another task has counted that partition already.
 */

/** The part of Spark's AccumulatorV2 interface that a task needs. */
export interface AccumulatorLike {
  readonly isZero: boolean | (() => boolean);
  copy(): AccumulatorLike;
  merge(other: AccumulatorLike): void;
  reset(): void;
}

/**
 * What a task has added to an accumulator. `block` names the cached partition that it was computing, and `repeated` the
 * partition of an RDD that the action computes more than once.
 */
export type AccumulatorUpdate = [id: number, fields: object, block?: string | undefined, repeated?: string | undefined];

/** The updates of one computation of a partition. */
interface Tally {
  readonly idToTotal: Map<number, AccumulatorLike>;
  readonly block: string | undefined;
  repeated?: string;
}

export class TaskAccumulators {
  readonly #idToAccumulator = new Map<number, AccumulatorLike>();
  readonly #tallies: Tally[] = [];
  readonly #ofTask = this.#newTally(undefined);
  /** The partitions that are being computed, with the innermost last. */
  readonly #open: Tally[] = [];

  /** Returns the one instance that all functions of the task add to. */
  instanceOf(id: number, zero: AccumulatorLike): AccumulatorLike {
    const accumulator = this.#idToAccumulator.get(id) ?? zero;
    this.#idToAccumulator.set(id, accumulator);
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
    const tally = this.#newTally(this.#open.at(-1)?.block);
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

  /** Returns the updates when the task has ended. */
  updates(): AccumulatorUpdate[] {
    const last: Tally = { idToTotal: this.#idToAccumulator, block: undefined };
    return [...this.#tallies, last].flatMap(({ idToTotal, block, repeated }) =>
      [...idToTotal]
        .filter(([, total]) => !isZero(total))
        .map(([id, total]): AccumulatorUpdate => [id, ownFields(total), block, repeated]),
    );
  }

  #newTally(block: string | undefined): Tally {
    const tally = { idToTotal: new Map(), block };
    this.#tallies.push(tally);
    return tally;
  }

  #enter(tally: Tally): void {
    this.#flush();
    this.#open.push(tally);
  }

  #leave(tally: Tally): void {
    this.#flush();
    this.#open.splice(this.#open.lastIndexOf(tally), 1);
  }

  /** Moves what the functions have added to the innermost tally. */
  #flush(): void {
    const { idToTotal } = this.#open.at(-1) ?? this.#ofTask;
    for (const [id, accumulator] of this.#idToAccumulator) {
      if (isZero(accumulator)) continue;
      // `reset` may clear a collection in place.
      const added = accumulator.copy();
      const total = idToTotal.get(id);
      if (total === undefined) idToTotal.set(id, added);
      else total.merge(added);
      accumulator.reset();
    }
  }
}

function isZero(accumulator: AccumulatorLike): boolean {
  return typeof accumulator.isZero === "function" ? accumulator.isZero() : accumulator.isZero;
}

/** A plain object with the same own properties, including those that spreading would skip. */
function ownFields(accumulator: object): object {
  return Object.defineProperties({}, Object.getOwnPropertyDescriptors(accumulator));
}
