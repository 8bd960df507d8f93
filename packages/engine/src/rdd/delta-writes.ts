/** The interface by which the core, `volley/sql` and `volley/streaming` change Delta tables. `packages/formats` implements it. */

import type { CallSite } from "../lib/call-site.js";
import type { InputListing } from "../lineage/input-listings.js";
import type { DeltaCommit, DeltaHistoryEntry, SaveDeltaOptions } from "./file-formats.js";
import type { ContextOfRdds } from "./rdd-context.js";
import type { DataFile, DeltaSnapshot, TableField } from "./table-snapshot.js";

/** @internal One call of the user's on one table. */
export interface DeltaCall {
  readonly context: ContextOfRdds;
  readonly path: string;
  readonly site: CallSite;
  readonly signal: AbortSignal | undefined;
}

/** @internal The batch of a streaming query that a save writes. */
export interface DeltaBatch {
  readonly queryId: string;
  readonly batchId: number;
  readonly batchTimeMs: number;
}

/** @internal What a transaction does. The names are those that the table's history shows. */
export type DeltaOperation =
  | { readonly name: "WRITE"; readonly options: SaveDeltaOptions; readonly batch?: DeltaBatch | undefined }
  | { readonly name: "MERGE" | "DELETE" | "OPTIMIZE"; readonly parameters: Readonly<Record<string, string>> };

/** @internal What tasks must know to write data files. It is plain data. */
export interface DeltaFileLayout {
  /** The columns that the files store, in order. */
  readonly stored: readonly TableField[];
  readonly partitionColumns: readonly TableField[];
  /** The fields that get statistics, each after the structs that contain it. */
  readonly indexed: readonly (readonly TableField[])[];
  /** For each partition column, the only values that rows may have. Undefined allows any. */
  readonly allowed: readonly (readonly (string | null)[] | undefined)[];
}

/** @internal The statistics of one field in one file. Bounds are text, with times in ISO 8601. */
export interface FieldStatistics {
  readonly nullCount?: number | undefined;
  readonly min?: string | undefined;
  readonly max?: string | undefined;
}

/** @internal The partition of a data file. */
export interface DeltaPartitionOfFile {
  readonly directory: string;
  /** In the order of the partition columns, and in the form that the log has. */
  readonly values: readonly (string | null)[];
}

/** @internal A data file, as the task that wrote it describes it. */
export interface WrittenDeltaFile {
  /** Relative to the table. */
  readonly name: string;
  readonly rowCount: number;
  readonly partitionValues: DeltaPartitionOfFile["values"];
  /** One entry for each field of `DeltaFileLayout.indexed`. */
  readonly statistics: readonly FieldStatistics[];
}

/** @internal One commit in preparation. Call `begin`, then `layoutFor` if there are rows, and then `write` or `commit`. */
export interface DeltaTransaction {
  /** Reads the log, once. Resolves with false if the save has nothing to do, because of its mode or its batch. */
  begin(): Promise<boolean>;
  /** The version that the transaction starts from, with statistics. Not for "WRITE". */
  snapshot(): Promise<DeltaSnapshot>;
  /**
   * Decides the table's columns, given the fields of the rows. The name of a primitive type that Delta lacks may be any
   * other text, which an error then shows.
   */
  layoutFor(fields: readonly TableField[]): DeltaFileLayout;
  /** Call it in a task, with the text of a row's partition values. Throws INVALID_DATA if the save cannot store them. */
  readonly partitionOf: (layout: DeltaFileLayout, strings: readonly (string | null)[]) => DeltaPartitionOfFile;
  /** Makes the commit remove files of `snapshot`, which were chosen by reading `listings`. */
  replace(files: readonly DataFile[], listings: readonly InputListing[]): void;
  /** Saves an RDD with a function of `saveFiles`, and commits the files that it returns. */
  write(rdd: object, write: (batches: never, output: never) => Promise<WrittenDeltaFile[]>): Promise<DeltaCommit>;
  /** Commits without new files. If nothing changes, it returns the current version. */
  commit(): Promise<DeltaCommit>;
}

/** @internal The rows of an RDD as Parquet files, whose columns are `c0`, `c1` and so on. */
export interface EncodedDeltaRows {
  /** An RDD of `{ first: true, rows, bytes }`, one for each file. */
  readonly files: object;
  /**
   * The columns after those of the table. They are followed by a string with one character for each of the table's columns,
   * which is "1" if the row has that field.
   */
  readonly others: readonly TableField[];
}

/** @internal The Delta operations of `volley/formats`. */
export interface DeltaWrites {
  /** Throws INVALID_ARGUMENT for an invalid option, or a schema that Delta cannot store. */
  checkDeltaSave(method: string, options: SaveDeltaOptions): void;
  saveDelta(call: DeltaCall, rdd: object, options: SaveDeltaOptions, batch?: DeltaBatch): Promise<DeltaCommit>;
  deltaTransaction(call: DeltaCall, operation: DeltaOperation): DeltaTransaction;
  /** Checks rows as a save does. Besides the columns, they may have the fields `otherNames`, which are in lower case. */
  withEncodedDeltaRows<R>(
    call: DeltaCall,
    rows: { readonly rdd: object; readonly columns: readonly TableField[]; readonly otherNames: readonly string[] },
    use: (encoded: EncodedDeltaRows) => Promise<R>,
  ): Promise<R>;
  vacuumDelta(
    call: DeltaCall,
    options: { readonly retainHours?: number | undefined; readonly dryRun: boolean; readonly force: boolean },
  ): Promise<string[]>;
  deltaHistory(call: DeltaCall): Promise<DeltaHistoryEntry[]>;
}
