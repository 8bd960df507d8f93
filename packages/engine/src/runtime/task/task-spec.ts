/**
 * The description of a task: which program to run on which inputs. The driver plans it and a slot runs it. It contains
 * no rows and no code.
 */

import type { WarningCode } from "../../lib/warning-codes.js";
import type { BlockId } from "../../wire/block-id.js";
import type { FileSplit } from "./task-io.js";

/**
 * An input that a pipeline reads in one task. A task's inputs form a flat table whose entries refer to each other by
 * index, so that deeply nested pipelines do not produce deeply nested JSON and shared entries appear only once.
 */
export type TaskInput =
  /** Only the partition index (range, shuffle reads, ...). */
  | { readonly kind: "partition"; readonly partition: number }
  /** With `count`, that many consecutive blocks of a source. */
  | { readonly kind: "block"; readonly block: BlockId; readonly count?: number | undefined }
  | { readonly kind: "splits"; readonly splits: readonly FileSplit[] }
  /**
   * Another pipeline of the same stage, run as a row source: the input of a `cut` operator, the computation of a cached
   * partition, or one side of a zip.
   */
  | {
      readonly kind: "pipeline";
      readonly pipeline: number;
      readonly partition: number;
      readonly inputs: readonly number[];
      /** Names the partition if the action computes it more than once, and accumulators must count it once. */
      readonly repeated?: string | undefined;
    }
  /** A reduce partition of a shuffle. */
  | { readonly kind: "shuffle"; readonly shuffleId: number; readonly partition: number }
  /** A persisted partition. If the block is not cached anywhere, entry `compute` is run and cached at `level`. */
  | {
      readonly kind: "cached";
      readonly block: BlockId;
      readonly level: string;
      readonly compute: number;
      readonly kept?: KeptInput | undefined;
    }
  /** A concatenation of entries (coalesce). */
  | { readonly kind: "list"; readonly items: readonly number[] };

/** How other slots may steal rows from a pipeline. */
export interface StealingSpec {
  /** The pipeline that computes a chunk of them. */
  readonly pipeline: number;
  /** Which rows may be offered. Objects may not if two rows could share one. */
  readonly inputs: "any" | "primitives";
  /** Whether the user's code receives the outputs. */
  readonly isObserved: boolean;
  /** Whether the outputs need not be encodable, because they go to a function or into a file. The owner then looks at some first. */
  readonly needsTrial: boolean;
}

/** The steps of a chain, which run as several pipelines. See `rowChainOf`. */
export interface ChainSpec {
  readonly parts: readonly number[];
  /** The index of the part that gets the elements of a `flatMap`, if those may be offered too. */
  readonly firstPartOfElements?: number | undefined;
  /** The index of the last part that begins with an asynchronous operator, or -1. */
  readonly lastPartOfCalls: number;
  readonly isAsync: boolean;
  /** Its `pipeline` is that of the chain itself. */
  readonly stealing?: StealingSpec | undefined;
}

export interface PipelineSpec {
  readonly chain?: ChainSpec | undefined;
  readonly stealing?: StealingSpec | undefined;
  /** The index of the source code in `StageSpec.sources`. */
  readonly source: number;
  /** Indices into the stage's `bindings` for the source's `b[0]`, `b[1]`, ... */
  readonly bindings: readonly number[];
  /** The index of this pipeline's first site among the stage's sites. */
  readonly firstSite: number;
  /** Indices into the stage's `bindings`, whose envelopes define the classes of rows. By default, those of the consumer do. */
  readonly classes?: readonly number[] | undefined;
}

export const ROW_GRACE_MS = 5_000;

/** The driver's process state when an action was called. Executors on the driver's machine adopt it. */
export interface StageEnvironment {
  readonly variables: Readonly<Record<string, string>>;
  /** For each cached RDD that an earlier action has computed with other variables, by its id, those variables. */
  readonly ofCaches?: Readonly<Record<string, Readonly<Record<string, string>>>> | undefined;
  /** Undefined if the driver's working directory has been deleted. */
  readonly workingDirectory?: string | undefined;
  /** On a cluster, the number of `addFile` and `addPackage` calls so far. */
  readonly additions?: number | undefined;
  /** The blocks of the functions of `vc.setup`, in order. */
  readonly setups?: readonly number[] | undefined;
  /** Whether to send what tasks print to the driver, for the web UI. Executors on a cluster always do. */
  readonly recordsOutput?: boolean | undefined;
  /** The errors that the option `warnings` has lowered, at which tasks must not stop. */
  readonly loweredErrors?: readonly WarningCode[] | undefined;
  /** After a row has failed, the others that have begun get this long to end. The default is `ROW_GRACE_MS`. */
  readonly rowGraceMs?: number | undefined;
  /** Whether to sample tasks with the CPU profiler. */
  readonly profile?: boolean | undefined;
}

/**
 * The description of a stage that is sent to executors. Its bindings (user functions and constants) are sent separately
 * in closure envelopes: one for all functions of a job, captured when the action was called, and others for values
 * computed later, such as range bounds.
 */
export interface StageSpec {
  /** Unique in the application; a stage that is run again under other bindings has another key. */
  readonly stageKey: number;
  readonly sources: readonly string[];
  readonly pipelines: readonly PipelineSpec[];
  /** [envelopeId, index of the root in that envelope]. */
  readonly bindings: readonly (readonly [number, number])[];
  /** Whether other slots may call the `rowFunctions` of a library. */
  readonly sharesRowFunctions?: boolean | undefined;
  /** Set if tasks must draw the random numbers of an extra job, instead of their own. See `KeptRows`. */
  readonly randomStream?: number | undefined;
  /** Whether one task sees all rows of the stage, as a loop does. */
  readonly hasOnePartition?: boolean | undefined;
  /** Whether a call of a user's function may be unfinished between two rows, as with `mapAsync` or `foreachPartition`. */
  readonly hasOpenCalls?: boolean | undefined;
  /** Set on map stages. */
  readonly shuffleId?: number | undefined;
  readonly environment?: StageEnvironment | undefined;
}

export interface TaskSpec {
  readonly taskId: number;
  readonly jobId: number;
  readonly stageId: number;
  readonly stageKey: number;
  readonly partition: number;
  readonly attempt: number;
  /** The pipeline that produces the task's result. */
  readonly pipeline: number;
  /** The indices in `inputs` of that pipeline's direct inputs. */
  readonly roots: readonly number[];
  readonly inputs: readonly TaskInput[];
  /** The application's seed, from which the task derives its sequence of `Math.random`. */
  readonly seed: number;
  /** When recomputing a lost map output, the points at which the original attempt spilled (see SpillHistory). */
  readonly spills?: readonly number[] | undefined;
}

/** Marks a cached input as the rows that an extra job keeps. Its `compute` yields rows. See `KeptRows` and `PlannedKeeping`. */
export interface KeptInput {
  readonly state: "filling" | "filled" | "released";
  readonly randomStream?: number | undefined;
  readonly isObserved: boolean;
  readonly keepsAll: boolean;
}
