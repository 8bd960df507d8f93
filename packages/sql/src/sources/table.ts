/** The contract between a query and the tables that it reads. */

import type { RDD, VolleyContext } from "volley";
import { type CallSite, type InputFile, postEvent } from "volley/extend";
import type { CsvFindings, RefreshInput } from "volley/formats";
import type { InputListing, WarningCode } from "volley/internal";
import type { Analyzer } from "../analysis/analyzer.js";
import { selectList } from "../base/sql-text.js";
import type { ColumnBinding } from "../logical/nodes.js";
import type { ScanRequest } from "../logical/scan-requests.js";
import type { PlannerSettings } from "../planner/context.js";
import type { ScanSource } from "../planner/physical.js";
import type { InputSpec } from "../task/run-fragment.js";
import type { UserFunction } from "../task/user-functions.js";
import { decode } from "../types/exchange-encoding.js";
import type { SqlType, TableColumn } from "../types/sql-type.js";
import type { ZodColumns } from "../types/zod-columns.js";
import type { FileRead } from "./united-reads.js";

export interface SessionSettings
  extends Omit<PlannerSettings, "slots" | "slotMemory" | "broadcastShare" | "splitsSkew"> {
  readonly timeZone: string;
  readonly distribute: "auto" | "always";
}

/** What a query needs of a user-defined function. */
export interface RegisteredFunction extends Pick<UserFunction, "f" | "passNulls"> {
  readonly macro: string;
  /** The type of the result, and then those of the arguments. */
  readonly typeNames: readonly string[];
  declare(analyzer: Analyzer): Promise<UserFunction>;
}

/** The files that a stream has chosen for a batch. They take the place of a reader's listing. */
export interface FileBatch {
  readonly files: readonly InputFile[];
  /** What the CSV files of earlier batches have shown. */
  readonly findings: CsvFindings | undefined;
  /** It replaces the number of slots, so that a repeated batch has the same partitions on any cluster. */
  readonly numPartitions: number;
  readonly hasBadRecordSink: boolean;
  readonly signal: AbortSignal;
}

/** One call of an action. */
export interface Action {
  /** The functions that are registered in the session, by name in lower case. */
  readonly functions: ReadonlyMap<string, RegisteredFunction>;
  readonly context: VolleyContext;
  readonly settings: SessionSettings;
  readonly analyzer: Analyzer;
  /** The user's call. The RDDs and jobs of the action are attributed to it, in errors and in the web UI. */
  readonly site: CallSite;
  readonly signal: AbortSignal | undefined;
  /** Whether the query is only planned, as for `explain()`. */
  readonly isDryRun: boolean;
  /** Registers a function that runs when the action has ended, successfully or not. */
  readonly onEnd: (cleanup: () => void) => void;
  /** The files of the scans that have been planned, by path. */
  readonly scannedFiles: Map<string, object>;
  /** The keys of the inferred columns that its queries use as text. See sources/written-columns.ts. */
  readonly textColumns: Set<string>;
  /** Set if it reads a batch of a stream of files. */
  readonly batch?: FileBatch;
}

/** The schema that the user has passed: a zod schema, or DuckDB's type names by column, in the order of the columns. */
export type GivenSchema =
  ({ readonly kind: "zod" } & ZodColumns) | { readonly kind: "names"; readonly types: ReadonlyMap<string, string> };

/** The rows of a table that holds the result of a query. */
export interface StoredRows {
  /** Whether they come neither straight from a scan nor from a sort. */
  readonly isUnordered: boolean;
  /** See frame/varying-columns.ts. */
  readonly columns: readonly { readonly name: string; readonly variation: "fixed" | "shifting" | "random" }[];
}

export interface Table {
  readonly columns: readonly TableColumn[];
  readonly estimatedRows: number;
  /** Describes the source in messages. */
  readonly label?: string;
  /** Set for the table of `session.read.delta`. */
  readonly delta?: RefreshInput;
  /** Whether two scans may return different rows. */
  readonly mayVary?: boolean;
  /** Set if it holds the result of a query. By default, the order of its rows and all of its columns are fixed. */
  readonly rows?: () => Promise<StoredRows>;
  /** Set if it has the rows and the columns of an earlier `Frame` of the same query, a type of a higher layer. */
  readonly input?: object;
  /** The RDD that the rows come from, which `durable` compares between runs. */
  readonly origin?: RDD<unknown>;
  /** What else decides the rows of the table's files, such as the options of its reader. */
  readonly definition?: unknown;
  /** Set for files. Returns a table that also has the path of each row's file, and the name of that column. */
  readonly withPaths?: () => Promise<{ readonly table: Table; readonly pathColumn: string }>;
  /** Set for files that DuckDB reads. See united-reads.ts. */
  readonly read?: FileRead;
  /** Set if it only stands for other tables of the query. */
  readonly isUnited?: boolean;
  /** With `mayEnlargeSplits`, a split of files counts only the bytes of the columns that the request reads. */
  scan(request: ScanRequest, mayEnlargeSplits?: boolean): Promise<TableScan>;
  /** How one task reads all of the table, or else the reason for which a query of it is distributed. */
  readonly whole: WholeTable | string;
  /** Returns the listings of the files that the rows come from, once the scans have been planned. */
  readonly listings?: () => readonly InputListing[];
}

export interface WholeTable {
  /** Whether `scan` needs the requests of the query's scans, for which the query has to be optimized on the driver. */
  readonly needsRequests: boolean;
  /** Returns one partition that has all columns, and serves all `requests`. */
  scan(bindings: readonly ColumnBinding[], requests: readonly ScanRequest[] | undefined): Promise<TableScan>;
}

/** A parent RDD of a fragment, and how the task reads it. */
export interface TaskInput extends Omit<InputSpec, "name"> {
  readonly rdd: RDD<unknown>;
}

export interface TableScan {
  readonly source: ScanSource;
  /** Absent if the planner reads the source through an exchange. */
  readonly input?: TaskInput;
}

/** The type of a column in Parquet pieces. `restore` turns the decoded value into an aggregate state. */
export interface StoredColumn {
  readonly type: SqlType;
  readonly restore?: (sql: string) => string;
}

/** Returns the input that reads Parquet pieces whose columns are `c0`, `c1` and so on. */
export function piecesInput(
  rdd: RDD<unknown>,
  columns: readonly StoredColumn[],
  bindings: readonly ColumnBinding[],
): TaskInput {
  const { select, empty } = piecesSelect(columns, bindings);
  return { rdd, empty, reader: { kind: "pieces", select } };
}

/** Returns the input that reads the vectors of `ingestRows`. */
export function vectorsInput(
  rdd: RDD<unknown>,
  columns: readonly StoredColumn[],
  bindings: readonly ColumnBinding[],
): TaskInput {
  const types = columns.map(({ type }) => type);
  return { rdd, empty: emptyQuery(columns, bindings), reader: { kind: "vectors", types, bindings } };
}

/** Returns the select list that decodes Parquet pieces, and a query for when there are none. By default, it reads all columns. */
export function piecesSelect(
  columns: readonly StoredColumn[],
  bindings: readonly ColumnBinding[] = columns.map((_, index) => ({ name: `_${index}`, index })),
): { select: string; empty: string } {
  const items = bindings.map(({ name, index }) => {
    const { type, restore = (sql: string) => sql } = columns[index]!;
    return `${restore(decode(`c${index}`, type))} AS ${name}`;
  });
  return { select: selectList(items), empty: emptyQuery(columns, bindings) };
}

/** Returns a query that has the bound columns and no rows. */
export function emptyQuery(columns: readonly StoredColumn[], bindings: readonly ColumnBinding[]): string {
  const bound = bindings.map(({ name, index }) => ({ ...columns[index]!, name }));
  const nulls = bound.map(({ name, type }) => `CAST(NULL AS ${type.sql}) AS ${name}`);
  const items = bound.map(({ name, restore }) => (restore === undefined ? name : `${restore(`e.${name}`)} AS ${name}`));
  return `SELECT ${selectList(items)} FROM (SELECT ${selectList(nulls)} WHERE FALSE) AS e`;
}

/** Returns the estimated size of some of a table's columns. */
export function bytesOfColumns(tableBytes: number, read: readonly unknown[], all: readonly unknown[]): number {
  return (tableBytes * Math.max(1, read.length)) / all.length;
}

export function warn({ context }: Pick<Action, "context">, code: WarningCode, message: string): void {
  postEvent(context, { kind: "warning", code, message });
}
