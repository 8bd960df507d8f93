import type { Partitioner, RDD } from "volley";
import type { Expiry } from "../state/keyed-updater.js";
import type { Meters } from "../state/meters.js";
import type { StateUpdater } from "../state/state-tasks.js";
import type { KeySample } from "./key-sample.js";

/**
 * The totals that an aggregation emits in a batch: windows once, when they close ("append"), the totals that received
 * rows ("update"), or all totals ("complete").
 *
 * @see Spark's OutputMode
 */
export type OutputMode = "append" | "update" | "complete";

/** The information about a batch that tasks need. */
export interface BatchInfo extends Expiry {
  readonly batchId: number;
  readonly outputMode: OutputMode;
  /** W(n), which closes windows and fires timeouts. */
  readonly watermark: number;
  /** W(n - 1), by which rows are late. */
  readonly lateWatermark: number;
  /** Whether the operator's windows feed a table, which keeps the latest window of each key. */
  readonly feedsTable: boolean;
}

export interface ShuffleTools {
  readonly batch: BatchInfo;
  readonly partitioner: Partitioner;
  readonly meters: Meters;
  /** The batch's RDDs whose event time comes from a window or a session. */
  readonly windowed: ReadonlySet<RDD<unknown>>;
  /** Returns the samples through which a join passes the keys of its two sides. */
  keySamples(): readonly [KeySample, KeySample];
  /** Declares which rows the operator drops as late. Returns the rows that it must read in place of `rows`. */
  watchLateRows(rows: RDD<[time: number, row: unknown]>, isLate: (time: number) => boolean): RDD<[number, unknown]>;
}

/** A stateful operator is a shuffle of the batch by key, followed by a function over the state store. */
export interface StatefulOperator {
  /** The method that the user called. */
  readonly name: string;
  /** The name and the settings that determine the meaning of the stored state. A restart must not change them. */
  readonly signature: string;
  /** Whether its output depends on the output mode. */
  readonly isAggregation: boolean;
  /** Whether each of its rows is an unchanged row of its input, which then keeps its column types. */
  readonly returnsInputRows: boolean;
  /** Whether its input must have event time. */
  readonly needsEventTime: boolean;
  /** How much older than its watermark the rows that it emits later can be. The default is 0. */
  readonly outputDelayMs?: number;
  /** How long the state of a key outlives its last row, in processing time. The default is forever. */
  readonly timeToLiveMs?: number;
  /** Whether its second input has the changes of a table. */
  readonly joinsTable?: boolean;
  /** Whether it passes on the rows of its first input. It then emits `[position, row]`, so that they keep their order. */
  readonly passesRowsOn?: boolean;
  /** Whether its result is the same for every order of its input. */
  readonly ignoresOrder?: boolean;
  /** Whether several of its output rows can share an object. Each then gets a copy, which later functions may modify. */
  readonly sharesValues?: boolean;
  readonly outputModes: readonly OutputMode[];
  /** Returns the input of each key. `parents` has the batch's rows, as `[time, row]` if the stream has event time. */
  shuffle(parents: readonly RDD<unknown>[], tools: ShuffleTools): RDD<[unknown, unknown]>;
  /** Returns a function that tasks call. */
  updater(batch: BatchInfo): () => StateUpdater;
}
