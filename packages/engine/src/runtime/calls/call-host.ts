/** What the asynchronous operators need from the host of their task: timers, rate limits and stored results. */

import type { RetryHost } from "../../lib/retry.js";
import type { DirectoryHandle } from "../files/stored-files.js";
import type { FieldHash } from "./repeated-fields.js";

/** A limit that is shared by all calls with the same `limitId`. */
export interface RateLimit {
  readonly limitId: number;
  readonly calls: number;
  readonly perMs: number;
  readonly weight?: ((row: never) => number) | undefined;
}

/** The share of a limit that one call uses. */
export interface LimitUse extends Omit<RateLimit, "weight"> {
  readonly weight: number;
}

/** A directory of memoized results that the driver has opened. */
export interface Memo {
  readonly memoId: number;
  /** The subdirectory that holds the files of results. */
  readonly directory: DirectoryHandle;
  /** The fingerprint under which results are stored: a hash of the function or of its revision, as eight hexadecimal digits. */
  readonly source: string;
  /** The fingerprints whose results are used. Undefined stands for all. */
  readonly usedSources: readonly string[] | undefined;
}

/** The key hashes from `from` (inclusive) to `until` (exclusive). */
export interface HashRange {
  readonly from: number;
  readonly until: number;
}

/**
 * `reducedBy` is the kind of the operator, if it has stored only the part of the result that it uses. `repeated` lists
 * the fields that the result has in common with the row that it was made for. A key that is an object and lacks
 * `isExact` is from Volley 0.1, which dropped the digits of Dates below a millisecond.
 */
export type StoredResult = readonly [
  key: unknown,
  value: unknown,
  reducedBy?: string | undefined,
  repeated?: readonly FieldHash[],
  isExact?: true,
];

/** A task's access to the memoized results of one range of key hashes. */
export interface MemoStore {
  /** The average size of a stored result in bytes, or undefined if there is none. */
  averageBytes(): number | undefined;
  /** Visits the stored results that have one of the wanted hashes, all of which are in `range`. */
  find(
    range: HashRange,
    wanted: ReadonlyMap<number, unknown>,
    visit: (hash: number, result: StoredResult) => void,
  ): void;
  /** Stores a result within about a second. Throws if it cannot be serialized, or if an earlier write failed. */
  add(hash: number, result: StoredResult): void;
  /** Stores the added results now. */
  flush(): void;
  /** Merges small files. */
  compact(): void;
}

/** The services for one operator in one task. Its waits reject when the task is cancelled. */
export interface CallSession extends RetryHost {
  /** Starts `call` at a moment that the limit allows, and returns its result. `call` must not throw synchronously. */
  withPermit<T>(limit: RateLimit, call: () => Promise<T>): Promise<T>;
  /** Like `withPermit`, for a call that has weights or several limits. */
  withBooking<T>(uses: readonly LimitUse[], call: () => Promise<T>): Promise<T>;
  /** Delays all calls that share one of the limits. */
  pause(limits: readonly RateLimit[], delayMs: number): void;
  /** Calls `expire` after a delay, and returns a function that cancels it. */
  deadline(milliseconds: number, expire: () => void): () => void;
  /** Aborted when the task is cancelled. */
  readonly signal: AbortSignal;
  /** Counts an attempt against the action's budget. Returns false if that is used up. */
  spend(operatorId: number, maxCalls: number): boolean;
  /** Tells the driver how many rows have ended in `onError` so far, and the first error. */
  reportFailures(site: string, rows: number, error: string): void;
  /**
   * Tells the driver that the task's first `rows` rows have failed, or with 0 that a row has succeeded. Returns false
   * once the action's tasks have `limit` such rows since the last success.
   */
  reportSeries(site: string, rows: number, limit: number): boolean;
  /** Waits until no other task uses the range. */
  openMemo(memo: Memo, range: HashRange): Promise<MemoStore>;
  /** Rejects the current waits and all later ones. */
  close(): void;
}
