import { crc32 } from "node:zlib";
import { assert } from "@volley/engine/lib/assert.js";
import { VolleyError } from "@volley/engine/lib/errors.js";
import type { KeyType } from "@volley/engine/lib/keys/key-types.js";
import type { Finding } from "@volley/engine/lib/task-warnings.js";
import type { Warn } from "@volley/engine/lib/warning-codes.js";
import type { PlannedJob, PlannedStage } from "@volley/engine/plan/planned-job.js";
import type { JobShape, StageShape } from "../core/events.js";
import type { CallTally } from "../observe/jobs/call-tally.js";

export interface RunJobOptions {
  /** Shared by the jobs of one action. */
  readonly callTally?: CallTally | undefined;
  readonly signal?: AbortSignal | undefined;
  /** The job's name in events. The default is the plan's description. */
  readonly name?: string | undefined;
  readonly pool: string;
  readonly group: string | undefined;
  readonly tags: readonly string[];
  readonly computationId?: number | undefined;
  readonly isInStream?: boolean | undefined;
  /**
   * Called for each requested partition, in order of arrival. An exception fails the job. Unless `isFinal` is set, a
   * partition may be delivered again, and the last delivery wins.
   */
  readonly onResult: (partition: number, bytes: Uint8Array) => void;
  /** Called with the accumulator updates of an accepted task, its partition, and its stage if that is a map stage. */
  readonly onAccumulators: (bytes: Uint8Array, partition: number, mapStageId: number | undefined) => void;
  /** Called with each warning of an accepted task. */
  readonly onKeyTypes?: ((stageId: number, types: readonly KeyType[]) => void) | undefined;
  readonly onFinding?: ((finding: Finding) => void) | undefined;
  readonly onWarning?: Warn | undefined;
  /** Set if handling a result cannot be undone. Each result is then delivered exactly once, or the job fails. */
  readonly isFinal?: boolean | undefined;
}

/** The driver's state for a job between its submission and its end. */
export class RunningJob {
  readonly jobId: number;
  readonly plan: PlannedJob;
  readonly options: RunJobOptions;
  readonly finished: Promise<void>;
  /** The error that the driver cancelled the job with, which takes precedence over the failure reported by the core. */
  cancellationError: VolleyError | undefined;
  /** The total size in bytes of the results received or being fetched. */
  resultBytes = 0;
  #results = 0;
  /** A checksum of each result partition's accumulator updates, for partitions that had any. */
  readonly #accumulatorChecksums = new Map<number, number>();
  #resolve!: () => void;
  #reject!: (error: VolleyError) => void;
  readonly #stageIdToStage = new Map<number, PlannedStage>();

  constructor(jobId: number, plan: PlannedJob, options: RunJobOptions) {
    this.jobId = jobId;
    this.plan = plan;
    this.options = options;
    this.finished = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    for (const stage of plan.stages) this.#stageIdToStage.set(stage.stageId, stage);
  }

  stage(stageId: number): PlannedStage | undefined {
    return this.#stageIdToStage.get(stageId);
  }

  get resultStage(): PlannedStage {
    const last = this.plan.stages.at(-1);
    assert(last !== undefined, "a job has a result stage");
    return last;
  }

  label(): {
    readonly description: string;
    readonly stageIds: readonly number[];
    readonly group: string | undefined;
    readonly tags: readonly string[];
    readonly computationId: number | undefined;
  } {
    const { group, tags, computationId } = this.options;
    return {
      description: this.options.name ?? this.plan.description,
      stageIds: this.plan.stages.map((stage) => stage.stageId),
      group,
      tags,
      computationId,
    };
  }

  acceptResult(partition: number, bytes: Uint8Array): void {
    this.#results++;
    this.options.onResult(partition, bytes);
  }

  /** Resets the result counts, because all results will be delivered again. */
  invalidateResults(): void {
    this.#results = 0;
    this.resultBytes = 0;
  }

  /**
   * Returns false if this partition's accumulator updates have already been merged. Updates are merged once and cannot
   * be undone, so this throws if the new updates differ: the accumulators would reflect rows that are not in the
   * result.
   */
  isFirstAccumulatorUpdate(partition: number, accumulators: Uint8Array): boolean {
    const digest = crc32(accumulators);
    const before = this.#accumulatorChecksums.get(partition);
    this.#accumulatorChecksums.set(partition, digest);
    if (before === undefined) return true;
    if (before === digest) return false;
    throw new VolleyError(
      "NONDETERMINISTIC_OUTPUT",
      `partition ${partition} of ${this.plan.description} was recomputed and its accumulators counted different rows; make the functions before the last shuffle depend only on their input rows, or checkpoint`,
    );
  }

  succeed(): void {
    assert(
      this.#results === this.resultStage.partitions.length,
      `job ${this.jobId} has each of its ${this.resultStage.partitions.length} results, not ${this.#results}`,
    );
    this.#resolve();
  }

  fail(error: VolleyError): void {
    this.#reject(error);
  }

  /** Returns the description of the job that is passed to the scheduler core. */
  shape(): JobShape {
    const { pool, group, tags, isFinal, isInStream } = this.options;
    return {
      jobId: this.jobId,
      stages: this.plan.stages.map(stageShape),
      pool,
      group,
      tags,
      description: this.plan.description,
      isFinal,
      isInStream,
    };
  }
}

function stageShape(stage: PlannedStage): StageShape {
  return {
    stageId: stage.stageId,
    ...(stage.shuffleId === undefined ? {} : { shuffleId: stage.shuffleId }),
    parentShuffleIds: stage.parentShuffleIds,
    partitions: stage.partitions,
    cachedBlocks: (partition) => stage.task(partition).cachedBlocks,
    hosts: (partition) => stage.task(partition).hosts,
    barrier: stage.barrier,
    cachedRddIds: () => keptRddIds(stage),
  };
}

/** All partitions have the same input structure, so it is enough to inspect the first. */
function keptRddIds({ partitions: [first], task }: PlannedStage): number[] {
  const inputs = first === undefined ? [] : task(first).inputs;
  const readsShuffle = (from: number): boolean => {
    const reached = new Set([from]);
    for (const at of reached) {
      const input = inputs[at];
      if (input?.kind === "shuffle") return true;
      if (input?.kind === "pipeline") {
        for (const next of input.inputs) reached.add(next);
      }
      if (input?.kind === "list") {
        for (const next of input.items) reached.add(next);
      }
      if (input?.kind === "cached") reached.add(input.compute);
    }
    return false;
  };
  return inputs.flatMap((input) =>
    input.kind === "cached" && input.block.kind === "rdd" && readsShuffle(input.compute) ? [input.block.rddId] : [],
  );
}
