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
}

/** The record `commits/<batchId>`. It has everything that is needed to plan the next batch. */
export interface BatchCommit {
  readonly batchId: number;
  readonly end: readonly Offset[];
  readonly watermark: number | null;
  readonly stateWatermarks: readonly (number | null)[];
  /** For each `withWatermark`, the largest event time so far minus the delay. */
  readonly operatorWatermarks: readonly (number | null)[];
  /** The earliest processing-time timeout in the state. */
  readonly nextTimeoutMs: number | null;
  /** The directories that make up the state: a snapshot, unless the query is young, and the deltas after it. */
  readonly stateVersions: readonly string[];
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
