/**
 * Some actions read an RDD twice: an extra job samples, counts or examines its rows before the job that uses them. The extra
 * job keeps the rows that were costly to compute, for one consumer and until the action ends. See
 * docs/internals/work-stealing.md.
 */

export interface KeptRows {
  /** Names the blocks. No RDD has this id. */
  readonly rddId: number;
  /**
   * Seeds `Math.random` wherever these rows are computed. In `map(() => Math.random()).sortBy((x) => x)`, the job that sorts must
   * see the numbers that the extra job has sampled, even if they were not kept. It is undefined for a consumer such as
   * `zipWithIndex`, which seeds its input itself.
   */
  readonly randomStream: number | undefined;
  /** Whether the user's code receives the rows, and so could tell some of them from their copies. */
  readonly isObserved: boolean;
  /** Set if the extra job has no other purpose, so that even cheap rows are kept. */
  readonly keepsAll: boolean;
  state: "filling" | "filled" | "released";
  /** Set once the extra job has ended without keeping a partition, because all rows were cheap. */
  isEmpty: boolean;
}

/** The kept input of a node, or of the sink of its extra job. */
export const consumerToKeptRows = new WeakMap<object, KeptRows>();

export interface RowKeeping {
  /** Runs the extra jobs. Only their tasks store rows. `sink` is given if they read the consumer's input without the consumer. */
  fill<T>(run: () => Promise<T>, sink?: object): Promise<T>;
  /** Frees the rows. */
  release(): void;
}
