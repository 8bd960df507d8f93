/** The plain data that a change to a Delta table passes between the driver, its tasks and `volley/sql`. */

import type { SaveDeltaOptions, VolleyContext } from "volley";
import type { CallSite } from "volley/extend";
import type { TableField } from "../table/table-snapshot.js";
import type { FileAction, Txn } from "./log-actions.js";

/** One call of the user's on one table. */
export interface DeltaCall {
  readonly context: VolleyContext;
  readonly path: string;
  readonly site: CallSite;
  readonly signal: AbortSignal | undefined;
  /** Receives the files that a commit has added, and the number of their rows. */
  readonly onCommit?: ((adds: readonly FileAction[], rowCount: number) => void) | undefined;
}

/** The batch of a streaming query that a save writes. */
export interface DeltaBatch {
  readonly queryId: string;
  readonly batchId: number;
  readonly batchTimeMs: number;
  /** Receives the query's last batch in the table, or -1, and throws if the table has lost a later one. */
  readonly checkLastBatch?: ((batchId: number) => void) | undefined;
}

/** What CREATE TABLE states besides the columns. It replaces the properties of an existing table. */
export interface TableDeclaration {
  readonly comment: string | undefined;
  readonly properties: Readonly<Record<string, string>>;
}

/** What a transaction does. The names are those that the table's history shows. */
export type DeltaOperation =
  | {
      readonly name: "WRITE";
      readonly options: SaveDeltaOptions;
      readonly batch?: DeltaBatch | undefined;
      readonly declaration?: TableDeclaration;
      /** Whether an overwrite warns of the partitions that it leaves without rows. */
      readonly warnsOfEmptied?: boolean;
    }
  | {
      readonly name:
        | "MERGE"
        | "UPDATE"
        | "DELETE"
        | "OPTIMIZE"
        | "RESTORE"
        | "SET TBLPROPERTIES"
        | "ADD COLUMNS"
        | "ADD CONSTRAINT"
        | "DROP CONSTRAINT"
        | "DROP TABLE";
      readonly parameters: Readonly<Record<string, string>>;
      /** Whether a merge has no clause that updates or deletes. */
      readonly onlyInserts?: boolean;
      /** Only for "MERGE", like `batch`. */
      readonly options?: Pick<SaveDeltaOptions, "mergeSchema" | "partitionBy"> | undefined;
      readonly batch?: DeltaBatch | undefined;
    }
  | {
      readonly name: "REFRESH";
      readonly parameters: Readonly<Record<string, string>>;
      /** See refresh-record.ts. */
      readonly txns: readonly Txn[];
      readonly options?: SaveDeltaOptions | undefined;
      readonly batch?: undefined;
    };

/** What tasks must know to write data files. It is plain data. */
export interface DeltaFileLayout {
  /** The columns that the files store, in order. */
  readonly stored: readonly TableField[];
  readonly partitionColumns: readonly TableField[];
  /** The fields that get statistics, each after the structs that contain it. */
  readonly indexed: readonly (readonly TableField[])[];
  /** For each partition column, the only values that rows may have. Undefined allows any. */
  readonly allowed: readonly (readonly (string | null)[] | undefined)[];
  /** Whether a query starts another file after each row group, which has about 120,000 rows. */
  readonly hasOneRowGroupPerFile?: boolean;
  /** Set if the rows have this further column. Those in which it is not null go to the files of the change feed. */
  readonly changeType?: TableField | undefined;
}

/** The statistics of one field in one file. Bounds are text, with times in ISO 8601. A string may be cut after 257 characters. */
export interface FieldStatistics {
  readonly nullCount?: number | undefined;
  readonly min?: string | undefined;
  readonly max?: string | undefined;
}

/** The partition of a data file. */
export interface DeltaPartitionOfFile {
  /** Relative to the table. */
  readonly directory: string;
  /** In the order of the partition columns, and in the form that the log has. */
  readonly values: readonly (string | null)[];
}

/** A data file, as the task that wrote it describes it. */
export interface WrittenDeltaFile {
  /** Relative to the table. */
  readonly name: string;
  readonly rowCount: number;
  readonly partitionValues: DeltaPartitionOfFile["values"];
  /** One entry for each field of `DeltaFileLayout.indexed`. */
  readonly statistics: readonly FieldStatistics[];
}
