/**
 * The invariants of a run, whatever faults occurred. Each partition of a finished job was accepted once. Its direct and
 * indirect inputs are consistent: one content per map output, and the expected one if all stages are deterministic. A
 * job that failed had a valid reason.
 */

import type { TaskDescription } from "@volley/driver/internal/core/events.js";
import { assert } from "@volley/engine/lib/assert.js";
import type { Failure } from "@volley/engine/lib/errors.js";
import {
  expectedContents,
  type JobWork,
  RESULT_TAG,
  type ShuffleWork,
  type StageWork,
  type Value,
  valueOf,
} from "./workload.js";

/** An upper bound on partition, attempt and run numbers. */
const KEY_PART = 2 ** 14;

interface Reasons {
  /** By partition: counted failures, and executors lost while running it. */
  readonly byPartition: Map<string, number>;
  /** Fetch failures by job. */
  readonly fetchFailures: Map<number, number>;
  /** Codes that are not retried, by job. */
  readonly misuses: Set<number>;
  readonly cancelled: Set<number>;
}

export class Oracle {
  readonly #jobs: ReadonlyMap<number, JobWork>;
  readonly #stages = new Map<number, StageWork>();
  readonly #hasNondeterminism: boolean;
  /** By `keyOf` a partition and an attempt. */
  readonly #launched = new Set<number>();
  /** By `keyOf` a partition and a run. */
  readonly #accepted = new Set<number>();
  /** Results by job, then partition. */
  readonly #results = new Map<number, Map<number, Value>>();
  readonly #reasons: Reasons = {
    byPartition: new Map(),
    fetchFailures: new Map(),
    misuses: new Set(),
    cancelled: new Set(),
  };
  readonly #jobIdToMostResults = new Map<number, number>();
  /** The fetch failures that the driver has seen since a result stage last had more results than ever before. */
  readonly #stageIdToStalledFetches = new Map<number, number>();
  readonly #memo = new Map<ShuffleWork, readonly Value[]>();
  readonly outcomes = new Map<number, string>();

  constructor(jobs: readonly JobWork[]) {
    this.#jobs = new Map(jobs.map((job) => [job.jobId, job]));
    for (const job of jobs) for (const stage of job.stages) this.#stages.set(stage.stageId, stage);
    this.#hasNondeterminism = jobs.some((job) => job.stages.some((stage) => !stage.isDeterministic));
  }

  stage(stageId: number): StageWork {
    const stage = this.#stages.get(stageId);
    assert(stage !== undefined, "a task belongs to a stage of a job");
    return stage;
  }

  /** Attempts of one partition never share a number, or their blocks would share a name. */
  launched(order: TaskDescription): void {
    const key = keyOf(this.stage(order.stageId), order.partition, order.attempt);
    if (this.#launched.has(key)) throw new Error(`${JSON.stringify(order)} is launched twice`);
    this.#launched.add(key);
  }

  accepted(order: TaskDescription, jobIds: readonly number[], run: number, value: Value): void {
    const stage = this.stage(order.stageId);
    const key = keyOf(stage, order.partition, run);
    if (this.#accepted.has(key)) throw new Error(`${JSON.stringify(order)} is accepted twice in run ${run}`);
    this.#accepted.add(key);
    if (stage.shuffle !== undefined) return;
    for (const jobId of jobIds) {
      assert(
        jobId === stage.jobId && !this.outcomes.has(jobId),
        "a result goes to its own job, which is still running",
      );
      const results = this.#results.get(jobId) ?? new Map<number, Value>();
      assert(!results.has(order.partition), `partition ${order.partition} of job ${jobId} is delivered once`);
      this.#results.set(jobId, results.set(order.partition, value));
      if (results.size <= (this.#jobIdToMostResults.get(jobId) ?? 0)) continue;
      this.#jobIdToMostResults.set(jobId, results.size);
      this.#stageIdToStalledFetches.delete(order.stageId);
    }
  }

  /** All results will be delivered again, under new run numbers. */
  resultsRetracted(jobId: number): void {
    assert(this.#jobs.get(jobId)?.shape.isFinal !== true, "the results of a final job are not retracted");
    assert(this.#hasNondeterminism, "results are retracted only because rows have changed");
    assert((this.#results.get(jobId)?.size ?? 0) > 0, "retracted results were delivered before");
    this.#results.delete(jobId);
  }

  failureReported(order: TaskDescription, failure: Failure): void {
    const stage = this.stage(order.stageId);
    const jobs = this.#jobsOf(stage);
    if (failure.fetch !== undefined) for (const jobId of jobs) count(this.#reasons.fetchFailures, jobId);
    else if (failure.code === "NOT_A_PAIR") for (const jobId of jobs) this.#reasons.misuses.add(jobId);
    else this.charge(order);
  }

  fetchFailed({ stageId }: TaskDescription): void {
    count(this.#stageIdToStalledFetches, stageId);
  }

  charge(order: TaskDescription): void {
    count(this.#reasons.byPartition, this.#partitionKey(this.stage(order.stageId), order.partition));
  }

  cancelled(jobId: number): void {
    this.#reasons.cancelled.add(jobId);
  }

  finished(jobId: number): void {
    this.#end(jobId, "finished");
    const job = this.#jobs.get(jobId) as JobWork;
    const final = job.stages.at(-1) as StageWork;
    if (final.shuffle !== undefined) return;
    const results = this.#results.get(jobId) ?? new Map<number, Value>();
    assert(
      results.size === final.partitions.length,
      `job ${jobId} finished with ${results.size} of ${final.partitions.length} partitions`,
    );
    for (const partition of final.partitions)
      assert(results.has(partition), `partition ${partition} of job ${jobId} was delivered`);
    this.#checkConsistentInputs(jobId, [...results.values()]);
    if (job.stages.every((stage) => stage.isDeterministic)) this.#checkContents(final, results);
  }

  failed(jobId: number, failure: Failure, executorCount: number): void {
    this.#end(jobId, failure.code);
    assert(
      this.#isReason(jobId, failure, executorCount),
      `job ${jobId} failed without a reason: ${failure.code} ${failure.message}`,
    );
  }

  /** While one healthy host remains, only a job whose tasks must all run at once may fail because of the broken ones. */
  requireBarrier(jobId: number, { message }: Failure): void {
    const hasBarrier = this.#jobs.get(jobId)?.shape.stages.some(({ barrier }) => barrier);
    assert(hasBarrier, `job ${jobId} failed although a healthy host remains: ${message}`);
  }

  #isReason(jobId: number, failure: Failure, executorCount: number): boolean {
    switch (failure.code) {
      case "CANCELLED":
        return this.#reasons.cancelled.has(jobId);
      case "NOT_A_PAIR":
        return this.#reasons.misuses.has(jobId);
      case "STAGE_ABORTED": {
        // A stage that makes progress survives any number of losses.
        const stageId = failure.details.stageId as number;
        if (this.stage(stageId).shuffle === undefined) return (this.#stageIdToStalledFetches.get(stageId) ?? 0) >= 4;
        return (this.#reasons.fetchFailures.get(jobId) ?? 0) >= 4;
      }
      case "NONDETERMINISTIC_OUTPUT":
        return this.#hasNondeterminism && this.#cannotRetract(jobId);
      case "NO_EXECUTORS":
        // The other valid case is a barrier stage that had too few slots for a minute.
        return executorCount === 0 || failure.message.startsWith("a barrier stage");
      case "USER_FUNCTION_FAILED":
      case "EXECUTOR_LOST":
        return this.#failuresOf(failure) >= 4;
      case "OUTPUT_FAILED":
      case "FILE_UNREADABLE":
      case "FILE_NOT_FOUND":
        // Other faults may take the healthy hosts away, or use up the attempts. `requireBarrier` covers runs without them.
        return this.#failuresOf(failure) >= (failure.code === "FILE_NOT_FOUND" ? 1 : 4);
      case "OUT_OF_MEMORY":
        // Once alongside other tasks, and once alone.
        return this.#failuresOf(failure) >= 2;
      default:
        return false;
    }
  }

  #cannotRetract(jobId: number): boolean {
    const { shape, stages } = this.#jobs.get(jobId) as JobWork;
    const isDelivered = (this.#results.get(jobId)?.size ?? 0) > 0;
    return (shape.isFinal === true && isDelivered) || stages.some(cachesShuffleInput);
  }

  #failuresOf({ details: { stageId, partition } }: Failure): number {
    const key = this.#partitionKey(this.stage(stageId as number), partition as number);
    return this.#reasons.byPartition.get(key) ?? 0;
  }

  #end(jobId: number, outcome: string): void {
    assert(!this.outcomes.has(jobId), `job ${jobId} ends once`);
    this.outcomes.set(jobId, outcome);
  }

  /** Checks that all direct and indirect inputs of the results agree on one content for each map output. */
  #checkConsistentInputs(jobId: number, results: readonly Value[]): void {
    const contents = new Map<string, number>();
    const seen = new Set<Value>(results);
    for (const value of seen) {
      for (const input of value.inputs) seen.add(input);
      if (value.shuffleId === RESULT_TAG) continue;
      const key = `${value.shuffleId}/${value.mapPartition}`;
      const content = contents.get(key);
      assert(
        content === undefined || content === value.content,
        `job ${jobId} mixes two contents of map output ${key}`,
      );
      contents.set(key, value.content);
    }
  }

  #checkContents(final: StageWork, results: ReadonlyMap<number, Value>): void {
    const inputs = final.parents.flatMap((parent) => expectedContents(parent, this.#memo));
    for (const [partition, value] of results) {
      assert(
        value.content === valueOf(RESULT_TAG, partition, inputs, 0),
        `partition ${partition} of job ${final.jobId} is right`,
      );
    }
  }

  #partitionKey(stage: StageWork, partition: number): string {
    return stage.shuffle === undefined
      ? `result ${stage.stageId}/${partition}`
      : `shuffle ${stage.shuffle.shuffleId}/${partition}`;
  }

  #jobsOf(stage: StageWork): number[] {
    if (stage.shuffle === undefined) return [stage.jobId];
    const { shuffle } = stage;
    return [...this.#jobs.values()]
      .filter((job) => job.stages.some((one) => one.shuffle === shuffle))
      .map((job) => job.jobId);
  }
}

/** Packs a result or shuffle partition and a small number (an attempt or run) into one key. */
function keyOf({ shuffle, stageId }: StageWork, partition: number, part: number): number {
  assert(partition < KEY_PART && part < KEY_PART, "partitions, attempts and runs fit into a key");
  const ownerId = shuffle === undefined ? stageId * 2 : shuffle.shuffleId * 2 + 1;
  return (ownerId * KEY_PART + partition) * KEY_PART + part;
}

/**
 * Whether the stage caches partitions computed from a shuffle. If those rows change, old and new data cannot be
 * distinguished.
 */
function cachesShuffleInput({ rddId, parents }: StageWork): boolean {
  return rddId !== undefined && parents.length > 0;
}

function count<K>(counts: Map<K, number>, key: K): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}
