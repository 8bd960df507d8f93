/** What RDDs need from their context. The driver implements these services, and so does the testkit. */

import type { Table } from "apache-arrow";
import type { Sink } from "../compiler/operator.js";
import type { CallSite } from "../lib/call-sites/call-site.js";
import type { Parallelism } from "../lib/files/default-splits.js";
import type { Optimizations } from "../lib/optimizations.js";
import type { WarningCode } from "../lib/warning-codes.js";
import type { InputListing } from "../lineage/input-listings.js";
import type { RowKeeping } from "../lineage/kept-rows.js";
import type { NodeFactory, RddNode } from "../lineage/node.js";
import type { Partitioner } from "../lineage/partitioner.js";
import { StorageLevel } from "../lineage/storage-level.js";
import type { Memo } from "../runtime/calls/call-host.js";
import type { Formats } from "./file-formats.js";
import type { FileSystem } from "./file-system.js";
import type { SaveResult } from "./save-result.js";

/** The options that every action accepts as its last argument. */
export interface ActionOptions {
  /** Aborting it cancels the job on the executors; the action rejects with CANCELLED. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * What a save does if its target exists: fail with OUTPUT_EXISTS, replace it, replace the partitions that receive rows,
 * add files to it, or nothing.
 *
 * @see Spark's SaveMode
 */
export type SaveMode = "errorIfExists" | "overwrite" | "overwritePartitions" | "append" | "ignore";

/** The options that every save accepts. */
export interface SaveOptions extends ActionOptions {
  /** What to do if the target exists. The default is "errorIfExists". A save that fails leaves the target unchanged. */
  readonly mode?: SaveMode | undefined;
}

export interface JobRequest {
  readonly node: RddNode;
  readonly sink: Sink;
  /**
   * The partitions to compute; all of them if undefined. A function receives the number of partitions, which may not be
   * known until the job starts.
   */
  readonly partitions?: readonly number[] | ((numPartitions: number) => readonly number[]) | undefined;
  /** The action's call site. */
  readonly site: CallSite;
  readonly options?: ActionOptions | undefined;
  /** Cancels the job, like the user's signal, when the action no longer needs its result. */
  readonly abandoned?: AbortSignal | undefined;
  /** Why the job runs, if it does not compute the action's result. It is appended to the job's name in events. */
  readonly purpose?: string | undefined;
  /** The name of the last stage of such a job. */
  readonly stageName?: string | undefined;
  /**
   * A token shared by the jobs of one action, such as the rounds of `take` or the partitions of an iterator. Captured
   * variables are read when the first job is submitted, and later jobs reuse those values.
   */
  readonly action?: object | undefined;
  /**
   * Whether the action has irreversible side effects (`foreach`). If lost data is recomputed with different rows,
   * results based on the old rows are normally recomputed too. With this flag, the job fails instead.
   */
  readonly isFinal?: boolean | undefined;
  /** Whether an earlier run has computed the other partitions. */
  readonly continuesEarlierRun?: boolean | undefined;
  /**
   * The job waits for this before it starts, for example until an output directory exists. Captured variables are still
   * read immediately.
   */
  readonly after?: Promise<unknown> | undefined;
}

/** The mutable settings of an RDD. They are stored in the context because the node is immutable. */
export interface RddSettings {
  name: string | undefined;
  storageLevel: StorageLevel;
  /** The checkpoint requested by checkpoint() or localCheckpoint() but not yet written. */
  requestedCheckpoint: "no" | "reliable" | "local";
  /** Once the checkpoint is written, the node that reads it and its directory. */
  checkpointed: { readonly node: RddNode; readonly path: string | undefined } | undefined;
  /** The checkpoint has replaced the node's inputs, so the RDD can no longer be computed from its parents. */
  isLineageTruncated: boolean;
  /** Makes the RDD computable again, with the same rows, after a job on it has failed with BLOCK_LOST. */
  recover?: ((options: ActionOptions) => Promise<void>) | undefined;
}

/** Returns the default settings for a new RDD. */
export function defaultRddSettings(): RddSettings {
  return {
    name: undefined,
    storageLevel: StorageLevel.NONE,
    requestedCheckpoint: "no",
    checkpointed: undefined,
    isLineageTruncated: false,
  };
}

/**
 * Determines the public type of an RDD's context. This package cannot import the context class, so the package that
 * defines it adds a `context` property through declaration merging.
 */
// biome-ignore lint/suspicious/noEmptyInterface: extended by declaration merging
export interface ContextTypes {}

export type ContextOfRdds = ContextTypes extends { readonly context: infer Context } ? Context : object;

/** A stage of a query plan. */
export interface QueryStage {
  /** The position in the plan, from 1. */
  readonly number: number;
  /** The number of tasks. */
  readonly tasks: number;
  /** The numbers of the stages whose output it reads. */
  readonly inputs: readonly number[];
  /** The operators, from the bottom up. Each starts with its name, such as `Scan` or `BroadcastJoin`. */
  readonly steps: readonly string[];
  /** Where the rows go, such as `gather` or `result`. */
  readonly output: string;
  /** The step that runs in one task because it could not be distributed, if there is one. */
  readonly fallback?: string | undefined;
  /** Set once the stage has run: `rowsScanned`, `bytesScanned`, `spilledBytes`, `rows` and, for an exchange, `bytes`. */
  readonly metrics?: Readonly<Record<string, number>> | undefined;
}

/** An operator of a query that has run as one task. */
export interface QueryOperator {
  /** Such as `hash join`. */
  readonly name: string;
  /** The index of the operator that reads its output, or -1. */
  readonly parent: number;
  /** The number of rows that it has produced. */
  readonly rows: number;
  /** Its own time in milliseconds, summed over threads. */
  readonly timeMs: number;
  /** Lines of text, such as the condition of a join. */
  readonly details: readonly string[];
}

/** An event that a library adds to the application's event log, where listeners and the web UI see it. */
export type LibraryEvent =
  /** Is not logged. It hides these values, such as the parameters of a query, in the messages of later events. */
  | { readonly kind: "secrets"; readonly values: readonly string[] }
  | { readonly kind: "log"; readonly level: "debug" | "info" | "error"; readonly message: string }
  /** Posting it throws if it is an error, by default or through the option `warnings`. */
  | { readonly kind: "warning"; readonly code: WarningCode; readonly message: string }
  | {
      /** A recommendation about performance. It is reported once per rule and site. */
      readonly kind: "advice";
      /** The name of the rule, such as "skewed-key". */
      readonly rule: string;
      /** What was measured, and what to change. */
      readonly message: string;
      /** The user's call, such as `collect at report.ts:12`. */
      readonly site: string;
    }
  | {
      readonly kind: "libraryProgress";
      /** The library's name, such as "streaming". */
      readonly library: string;
      /** Identifies the computation that made progress, such as a streaming query. */
      readonly id: string;
      /** The name that the user gave the computation. */
      readonly name?: string;
      /** Finite numbers by name. */
      readonly metrics: Readonly<Record<string, number>>;
    }
  | {
      /** A step of the current computation has been running for a while, or has ended after that. */
      readonly kind: "libraryStep";
      /** The library's name, such as "streaming". */
      readonly library: string;
      /** What the step does, such as "polling its sources". */
      readonly step: string;
      /** When the step began, in epoch milliseconds. It is missing once the step has ended. */
      readonly startMs?: number;
    }
  | {
      readonly kind: "queryPlan";
      /** The library's name, such as "sql". */
      readonly library: string;
      /** Identifies the query. A later plan with the same id replaces this one. */
      readonly id: string;
      /** The user's call, such as `collect at report.ts:12`. */
      readonly site: string;
      /** The plan as preformatted text. */
      readonly plan: string;
      /** The same plan as data. The last stage produces the result. */
      readonly stages?: readonly QueryStage[] | undefined;
      /** The web UI shows these below the stages. */
      readonly operators?: readonly QueryOperator[] | undefined;
    };

/** See `ComputationOptions` of `volley/extend`. */
export interface ComputationInfo {
  readonly library: string;
  readonly name: string;
  readonly site: CallSite;
  readonly text: string | undefined;
}

/** Creates nodes, and holds their settings. */
export interface LineageServices {
  /** Returns a factory whose nodes all carry this call site, so a public method captures the site only once. */
  nodeFactoryAt(site: CallSite): NodeFactory;
  settingsOf(node: RddNode): RddSettings;
  /** Lets an action keep the costly rows of a node's input between its jobs. */
  keepInputOf(consumer: RddNode): RowKeeping;
  /** Returns the number of partitions if it is known without reading files or rows. */
  knownPartitions(node: RddNode): number | undefined;
}

/** Runs the jobs of actions. */
export interface JobServices {
  /** Runs a job and resolves with the decoded result rows of each partition, in the requested partition order. */
  runJob(request: JobRequest): Promise<readonly (readonly unknown[])[]>;
  /** Like `runJob`, but resolves with blocks, which take less memory than their rows. */
  runJobBlocks(request: JobRequest): Promise<readonly Uint8Array[]>;
  decodeResult(block: Uint8Array, site: CallSite): readonly unknown[];
  /** Like `runJob`, but passes each partition's result to `onResult` as soon as it arrives. */
  runJobEach(request: JobRequest, onResult: (partition: number, rows: readonly unknown[]) => void): Promise<void>;
  /** Runs a job and converts the rows of its results to an Arrow Table. Without a schema, one is inferred. */
  runJobAsTable(request: JobRequest, schema: unknown, rdd: object): Promise<Table>;
  /** Returns the number of slots that the executors have now. */
  slotCount(): number;
}

/** Answers questions about partitions and plans. */
export interface PlanServices {
  /** Prepares the node for planning (lists files, samples ranges) and returns its number of partitions. */
  numPartitions(node: RddNode, options?: ActionOptions): Promise<number>;
  /** Returns the preferred hosts or executors for a partition. */
  preferredLocations(node: RddNode, partition: number): Promise<readonly string[]>;
  /** Returns the bytes of each reduce partition of a shuffle, or undefined if a map output is missing. */
  shuffleSizes(shuffleId: number, numPartitions: number): number[] | undefined;
  /** Returns what each partition of a prepared source reads. */
  splitsOf(source: RddNode): readonly unknown[];
  /** Returns the bytes of each partition of the node that is cached now. */
  cachedSizes(node: RddNode): number[];
  /** Whether the partitioner, as called on the driver now, has the variables with which it has placed rows. */
  isUnchanged(partitioner: Partitioner, site: CallSite): boolean;
  toDebugString(node: RddNode): Promise<string>;
  explain(node: RddNode): Promise<string>;
}

/** Learns of changes to storage levels and of requests for checkpoints. */
export interface PersistenceServices {
  /** Directory for reliable checkpoints; undefined when unset. */
  readonly checkpointDir: string | undefined;
  /** Called when a storage level is set or a persisted RDD is renamed, so that getPersistentRDDs lists the RDD. */
  onPersisted(node: RddNode, rdd: object): void;
  /** Removes cached blocks of an RDD everywhere; resolves when they are gone. */
  unpersist(node: RddNode): Promise<void>;
  /**
   * Called when `requestedCheckpoint` is set, so that the next job over this node checks for it. If `wasMemoryOnly` is
   * true, partitions that are already cached must no longer be dropped.
   */
  onCheckpointRequested(node: RddNode, wasMemoryOnly?: boolean): void;
}

/** Reads and writes files. */
export interface FileServices {
  readonly fileSystem: FileSystem;
  /** Returns `volley/formats`, which is loaded on first use. */
  formats(): Formats;
  /**
   * Runs the output tasks for `sink` and commits their files to `path` with the two-phase commit protocol. Rejects with
   * OUTPUT_EXISTS before any task runs if `path` exists.
   */
  saveOutput(request: SaveRequest): Promise<SaveResult>;
  /** Implements `RDD.durable`, and resolves with the node that reads the directory. */
  durable(request: DurableRequest): Promise<RddNode>;
  /** Takes over a directory of memoized results for the operator at `site`. `f` is its function. */
  openMemo(
    memoize: { readonly path: string | URL; readonly revision?: string | number | undefined },
    f: unknown,
    site: CallSite,
  ): Promise<Memo>;
}

/** Adds the events of libraries to the application's log. */
export interface EventServices {
  postEvent(event: LibraryEvent): void;
  runComputation<T>(info: ComputationInfo, body: (isRecorded: boolean) => Promise<T>): Promise<T>;
}

/** The services of a context, by subject. A function that needs one subject takes only that. */
export interface RddServices {
  readonly lineage: LineageServices;
  readonly jobs: JobServices;
  readonly plans: PlanServices;
  readonly persistence: PersistenceServices;
  readonly files: FileServices;
  readonly events: EventServices;
  /** The user's context, which `rdd.context` returns. */
  readonly context: ContextOfRdds;
  readonly defaultParallelism: number;
  /** What sources are split for by default. Its `slots` are the `defaultParallelism`. */
  readonly parallelism: Parallelism;
  readonly optimizations: Optimizations;
  /** Spark's min(defaultParallelism, 2). */
  readonly defaultMinPartitions: number;
  /** Copies a value as if it were sent to an executor and back. Used to clone zero values. */
  cloneValue<T>(value: T): T;
  /** Schedules a callback after a delay and returns a function that cancels it. */
  after(milliseconds: number, call: () => void): () => void;
  /** Returns a seed for sampling when the caller does not provide one. */
  nextSeed(): number;
  /** Throws CONTEXT_STOPPED if the context has been stopped. */
  assertRunning(): void;
}

/** @internal The log of a table, which decides whether a save may begin and makes its files visible. */
export interface TableLog {
  /** Runs before any task, and before anything is written. */
  begin(): Promise<void>;
  /** Runs when the files are durable under their final names, which are relative to the table. */
  commit(files: readonly { readonly name: string; readonly bytes: number }[]): Promise<void>;
}

export interface SaveRequest {
  /** Whether `path` names one ordinary file, which the only task writes. */
  readonly singleFile?: boolean | undefined;
  /** @internal Takes the place of `mode` and of the commit protocol of plain directories. */
  readonly log?: TableLog | undefined;
  /** @internal May refuse the commit. It receives the listings of the job's input whose files the save replaces. */
  readonly check?: ((replaced: readonly InputListing[]) => Promise<void>) | undefined;
  /** A function receives the directory that tasks write to. */
  readonly node: RddNode | ((directory: string) => RddNode);
  readonly path: string;
  readonly mode?: SaveMode | undefined;
  /**
   * Creates the sink for the directory that tasks write to. Each task returns one row, `[file name, bytes, crc32,
   * rows]`, with the file name from `attemptOutputName`.
   */
  readonly sink: (directory: string) => Sink;
  /**
   * Extracts the rows that describe files from a task's result, for tasks that write any number of files. Such a row has
   * a fifth element, the file's path in the target.
   */
  readonly filesOf?: (result: readonly unknown[], partition: number) => readonly unknown[];
  readonly site: CallSite;
  readonly options?: ActionOptions | undefined;
  /** See `JobRequest.action`. */
  readonly action?: object | undefined;
}

/** The options of `RDD.durable`. */
export interface DurableOptions extends ActionOptions {
  /** Identifies the code, in place of its fingerprint. Change it whenever the code would return other rows. */
  readonly revision?: string | undefined;
}

export interface DurableRequest extends Pick<JobRequest, "node" | "site" | "options"> {
  readonly path: string;
  readonly revision: string | undefined;
}
