/** The records of a checkpoint's offset log and commit log. They are JSON, so null represents an infinite time. */

/** A source's position: any JSON value. null is the position before the first row. */
export type Offset = unknown;

/** The record `offsets/<batchId>`. It has everything that is needed to repeat the batch with the same result. */
export interface BatchPlan {
  readonly batchId: number;
  /** The batch reads each source from `start`, exclusive, to `end`, inclusive. */
  readonly start: readonly Offset[];
  readonly end: readonly Offset[];
  /** The least watermark of the query's inputs. */
  readonly watermark: number | null;
  /** For each stateful operator, W(n), which closes windows and fires timeouts. */
  readonly stateWatermarks: readonly (number | null)[];
  /** For each stateful operator, W(n - 1), by which rows are late. */
  readonly lateWatermarks: readonly (number | null)[];
  /** The batch's processing time, in epoch milliseconds. */
  readonly clockMs: number;
  /** A repeated batch gives its sink this number, even if the query's has changed. */
  readonly numPartitions: number;
}

/** How far an input or a Kafka partition has come. */
export interface TimeProgress {
  /** The largest event time so far minus the delay. */
  readonly watermark: number | null;
  /** The processing times of the last batch that had rows, and of the last that read new offsets. */
  readonly lastRowMs: number;
  readonly lastReadMs: number;
  /** The batches since the last row that read new offsets. */
  readonly emptyReads: number;
}

export interface InputProgress extends TimeProgress {
  readonly partitions: Readonly<Record<string, TimeProgress>>;
}

/** The state of one operator after a batch. */
export interface OperatorState {
  readonly numPartitions: number;
  /** Directories of `state`, with their sizes: a snapshot, and then the log of changes from oldest to newest. */
  readonly segments: readonly { readonly name: string; readonly bytes: number }[];
  readonly numRows: number;
  readonly snapshotRows: number;
  /** The timers before these times have fired, except those that the last batch has set. */
  readonly watermark: number | null;
  readonly clockMs: number;
  /** The earliest timer in event time that has not fired. Format 3 does not have it. */
  readonly nextEventTimer?: number | null;
  readonly timeToLiveMs: number | null;
  /** The types that keys and values have had. */
  readonly types: readonly string[];
}

/** The record `commits/<batchId>`. It has everything that is needed to plan the next batch. */
export interface BatchCommit {
  readonly batchId: number;
  readonly end: readonly Offset[];
  readonly watermark: number | null;
  readonly stateWatermarks: readonly (number | null)[];
  /** One for each `withWatermark`. It is undefined for one that a restart has added. */
  readonly inputs: readonly (InputProgress | undefined)[];
  /** The earliest processing-time timeout in the state. */
  readonly nextTimeoutMs: number | null;
  /** One for each stateful operator. It is undefined for one that a restart has added. */
  readonly states: readonly (OperatorState | undefined)[];
}

export function sameOffset(a: Offset, b: Offset): boolean {
  return JSON.stringify(a, sortKeys) === JSON.stringify(b, sortKeys);
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function finiteOrNull(time: number): number | null {
  return Number.isFinite(time) ? time : null;
}
