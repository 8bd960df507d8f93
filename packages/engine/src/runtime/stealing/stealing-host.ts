/**
 * What work stealing needs from the host of a task. The task that owns a partition offers rows. Slots claim chunks of them,
 * as the owner does itself, and the owner receives the outputs in the order of the rows. See
 * docs/internals/work-stealing.md.
 */

import type { Finding, TaskWarning } from "../../lib/task-warnings.js";
import type { CallJournal } from "../calls/call-failures.js";
import type { InputPosition } from "../task/input-position.js";

/** Names the code that computes offered rows: a pipeline of the stage, or a function among its bindings. */
export interface Work {
  readonly kind: "pipeline" | "function";
  readonly index: number;
  /** Set for a chain: the index of the part that gets the rows. */
  readonly firstPart?: number | undefined;
  /** The bindings that define the classes of rows. See `PipelineSpec`. */
  readonly classes: readonly number[];
  /** The state from which each row's random numbers are derived. */
  readonly seed: readonly number[];
  /** The `partitionId` that the owner's functions see. */
  readonly partition: number;
  /** Whether the user's code receives the outputs, and so could tell some of them from their copies. */
  readonly isObserved: boolean;
}

export interface Offer {
  readonly work: Work;
  /** The position of the first row in its partition. */
  readonly position: number;
  /** The time of the owner's first rows, which a slot that must load the same packages or models may need too. */
  readonly warmUp: { readonly ms: number; readonly rows: number };
  /** The limit that the user has set on concurrent calls. */
  readonly concurrency: number | undefined;
}

/** Consecutive rows, each encoded by itself. */
export interface EncodedRows {
  readonly bytes: Uint8Array;
  /** The end of each row in `bytes`. */
  readonly ends: Uint32Array;
  /** The file that errors name. */
  readonly inputFile: string | undefined;
  /** The position of each row in that file, if its reader knows them. */
  readonly inputPositions?: { readonly unit: InputPosition["unit"]; readonly offsets: Float64Array } | undefined;
}

export interface Chunk extends EncodedRows {
  readonly position: number;
  /** This chunk's part of the offer's `concurrency`. */
  readonly concurrency: number | undefined;
}

/** What has become of the first `rows` rows of a chunk. The others can be claimed again. */
export type ChunkResult = { readonly rows: number } & (
  | {
      readonly kind: "computed";
      /** The encoded outputs and updates of accumulators. */
      readonly bytes: Uint8Array;
      readonly calls: CallJournal;
      readonly workMs: number;
      readonly transferMs: number;
    }
  /** The owner has passed the outputs straight to its sink. */
  | { readonly kind: "consumed" }
  | { readonly kind: "failed"; readonly error: unknown }
  /** The outputs cannot be transferred, so the owner must compute these rows when their turn comes. */
  | { readonly kind: "refused" }
);

/** When the owner would read more rows: before it computes any, only if there are none to compute, or not at all. */
export type Reading = "first" | "last" | "never";

export type OwnerStep =
  | { readonly kind: "result"; readonly result: ChunkResult; readonly isStolen: boolean }
  /** With `isNext`, all earlier rows have reached the sink. */
  | { readonly kind: "compute"; readonly chunk: Chunk; readonly isNext: boolean }
  /** With the reading `never`, all offered rows have reached the sink. */
  | { readonly kind: "read"; readonly bytesMax: number };

/** What a slot has to report after its last chunk, when its completion listeners have run. */
export interface ThiefReport {
  readonly warnings?: readonly TaskWarning[] | undefined;
  readonly findings?: readonly Finding[] | undefined;
  readonly accumulators?: Uint8Array | undefined;
}

/** The calls that wait throw if the task is cancelled, or if a slot that had some of its rows has been lost. */
export interface StealingHost {
  /** Returns the time for which this thread's event loop has had nothing to do. */
  idleMs(): number;
  /** Returns the time for which this thread has waited for a core, or 0 if that is not known. */
  runQueueMs(): number;
  /** Returns the id of the offer. */
  open(offer: Offer): number;
  add(offerId: number, rows: readonly EncodedRows[]): void;
  /** Waits until the owner has something to do. */
  next(offerId: number, rowsMax: number, reading: Reading): OwnerStep;
  /** For a thief. Waits for rows, and returns undefined when the slot should leave. */
  claim(offerId: number, rowsMax: number): Chunk | undefined;
  finish(offerId: number, result: ChunkResult): void;
  /** Waits until the thieves have left. */
  close(offerId: number): readonly ThiefReport[];
}

/** Calls a function for the rows that a native engine hands over, one vector at a time. */
export interface RowMapper {
  /** Yields one output for each row. */
  map(rows: Iterable<unknown>): Iterable<unknown>;
  /** Call it after the last vector, unless the task has failed. */
  close(): void;
}

/** Tells a slot which offer to steal from. */
export interface Theft {
  readonly offerId: number;
  readonly work: Work;
}
