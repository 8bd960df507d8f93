/** The services available to an operator's `prepare`: listing files on the driver and running jobs on its parents. */

import type { Parallelism } from "../lib/files/default-splits.js";
import type { RddNode } from "../lineage/node.js";
import type { InputFile } from "../runtime/files/stored-files.js";
import type { FileSplit } from "../runtime/task/task-io.js";
import type { Sink } from "./operator.js";
import type { PlanMetadata } from "./plan-metadata.js";

/**
 * The approximate minimum total number of splits for uncompressed files, where 0 disables splitting. With a `Parallelism`, it
 * depends on the size of the files (`defaultSplitCount`).
 */
export type MinPartitions = number | Parallelism;

/** Implements `SourceOperator.withParallelism` for the sources of files. */
export function withDefaultSplits<P extends { readonly minPartitions: MinPartitions }>(
  params: P,
  parallelism: Parallelism,
): P {
  return typeof params.minPartitions === "number" ? params : { ...params, minPartitions: parallelism };
}

export interface ListOptions {
  /** The files of the paths, if they have been listed already. */
  readonly listed?: readonly InputFile[] | undefined;
  readonly minPartitions: MinPartitions;
  /** Read whole files and let small ones share a partition (wholeTextFiles). Nested directories are skipped. */
  readonly combineSmall: boolean;
  /**
   * With `combineSmall`, size partitions as Spark's binaryFiles does, adding this many bytes to each file's cost (4 MiB
   * in Spark).
   */
  readonly openCostBytes?: number | undefined;
  /** Read raw bytes: an extension such as .gz does not select a codec (binaryFiles, binaryRecords). */
  readonly raw?: boolean | undefined;
  /** Also reads the files and directories whose names begin with `_` or `.`, except the metadata of Volley, Spark and Delta. */
  readonly includeHidden?: boolean | undefined;
  /** Reject compressed files with FILE_UNSUPPORTED (binaryRecords, as in Spark). */
  readonly rejectCompressed?: boolean | undefined;
}

export interface PrepareTools {
  readonly metadata: PlanMetadata;
  /** Aborted when the action is cancelled. Its reason is the error to reject with. */
  readonly signal?: AbortSignal | undefined;
  /** Prepares a node, which need not be in the current lineage, and returns its number of partitions. */
  prepared(node: RddNode): Promise<number>;
  /**
   * Lists the splits of the files matched by paths, globs and directories, grouped by partition and sorted by name.
   * Rejects with FILE_NOT_FOUND.
   */
  listFiles(paths: readonly string[], options: ListOptions): Promise<readonly (readonly FileSplit[])[]>;
  /**
   * Runs a sink on some partitions (all by default) of a prepared node. Returns each partition's decoded result.
   * `purpose` is appended to the job's name, and by default names the operator that is being prepared.
   */
  run(
    node: RddNode,
    sink: Sink,
    partitions?: readonly number[],
    purpose?: string,
  ): Promise<readonly (readonly unknown[])[]>;
  /**
   * Computes partitions of the node's input now, each in a task of its own, and keeps their rows for the node until the
   * action ends. It does nothing if their functions provably take no time, or if the node could tell a row from its copy.
   */
  precompute?(partitions: readonly number[]): Promise<void>;
  /** Registers rows held by the driver as the node's source blocks, one block per partition. */
  putSource(node: RddNode, slices: readonly (readonly unknown[])[]): void;
}
